package event

import "testing"

func TestOwnFrameSkipsLaunchOfProgram(t *testing.T) {
	library := func(function string) Frame {
		return Frame{Function: "example.org/lib." + function, File: "/lib@v1.0.0/lib.go"}
	}
	own := func(function string) Frame { return Frame{Function: "main." + function, File: "/src/main.go"} }
	for _, c := range []struct {
		stack []Frame
		want  int
	}{
		{[]Frame{library("write"), library("Main"), own("main")}, -1},
		{[]Frame{library("write"), library("(*CLI).Run"), own("realMain"), own("main")}, -1},
		{[]Frame{library("write"), library("Open"), own("main")}, 2},
		{[]Frame{library("(*Script).Run"), own("handle")}, 1},
	} {
		if got := OwnFrame(c.stack); got != c.want {
			t.Errorf("OwnFrame(%+v) = %d, want %d", c.stack, got, c.want)
		}
	}
}
