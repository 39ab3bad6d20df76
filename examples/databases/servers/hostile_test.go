//go:build dst

package servers_test

import (
	"log"
	"os"
	"testing"

	"github.com/dstkit/dst/internal/tests/confine"
)

// With HOSTILE set, the tests run as in a container, under a storm of signals: see the script replay.
func TestMain(m *testing.M) {
	if os.Getenv("HOSTILE") != "" {
		if err := confine.Refuse(confine.Container...); err != nil {
			log.Fatal(err)
		}
		go confine.Storm()
	}
	m.Run()
}
