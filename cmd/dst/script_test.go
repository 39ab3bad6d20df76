package main

import (
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/dstkit/dst/internal/gocmd/cmdtest"
)

func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){"dst": main})
}

func TestScript(t *testing.T) {
	cmdtest.Run(t, map[string]func(ts *testscript.TestScript, neg bool, args []string){
		"publish": publishCmd, "reader": readerCmd, "follow": followCmd, "kinds": kindsCmd,
	})
}
