// Package badinit exits during initialization if BAD_INIT is set.
package badinit

import (
	"log"
	"os"
)

func init() {
	if message := os.Getenv("BAD_INIT"); message != "" {
		log.Fatal(message)
	}
}
