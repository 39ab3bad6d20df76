// Package portable tests that a seed gives the same run on every supported CPU. The command
// ".ci/long arch" runs its workloads on both architectures.
package portable
