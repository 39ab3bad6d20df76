// This file makes dispatch a package with assembly.
