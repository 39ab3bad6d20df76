// The linker gives this program a copy of package state.
package main

import (
	"log"
	"slices"

	"selftest/state"
)

func main() {
	if err := state.Claim(); err != nil {
		log.Fatal(err)
	}
	if slices.Contains(state.Errors(), nil) {
		log.Fatal("an error value of a program is not initialized")
	}
}
