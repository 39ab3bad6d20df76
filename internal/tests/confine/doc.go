// Package confine imitates the environments of CI, for tests of determinism.
package confine
