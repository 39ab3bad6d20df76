//go:build linux && (amd64 || arm64)

package native

import (
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/kernel"
)

// A pointer without a description would reach the kernel as nil, and the call would fail or
// misbehave without a report.
func TestSignaturesCoverTheKernel(t *testing.T) {
	// Package native serves these itself, or the kernel refuses them whatever their arguments.
	elsewhere := strings.Fields(`execve getgroups setgroups mincore rt_sigaction rt_sigprocmask sigaltstack adjtimex getdents memfd_create
		getxattr setxattr listxattr removexattr fgetxattr fsetxattr flistxattr fremovexattr lgetxattr lsetxattr llistxattr lremovexattr`)
	for nr, bits := range kernel.Traps {
		name := kernel.Name(uintptr(nr))
		for i, p := range signatures[nr] {
			if pointer := bits>>i&1 != 0; pointer != (p.kind != number) && !slices.Contains(elsewhere, name) {
				t.Errorf("%s: argument %d is a pointer for the kernel: %v; its signature disagrees", name, i, pointer)
			}
		}
	}
}
