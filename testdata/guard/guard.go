// Package guard ends a process that initializes it on a host named "untouched" or "setup". It is
// here because hosts do not run the init functions of test files, or of dst's own packages.
package guard

import (
	"log"
	"os"

	"github.com/dstkit/dst/sched"
)

func init() {
	if name, _ := os.Hostname(); (name == "untouched" || name == "setup") && sched.OnHost() {
		log.Fatal("the test's packages were initialized on host ", name)
	}
}
