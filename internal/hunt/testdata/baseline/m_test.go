package m

import (
	"math/rand/v2"
	"os"
	"testing"
)

func TestOld(t *testing.T) {
	if rand.N(3) == 0 {
		t.Fatal("unlucky")
	}
}

func TestNew(t *testing.T) {
	if rand.N(3) == 0 {
		t.Fatal("unlucky")
	}
	if rand.N(3) == 0 {
		t.Fatal("unlucky")
	}
}

func TestExit(t *testing.T) { os.Exit(7) }
