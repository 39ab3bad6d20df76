package sim

import "github.com/dstkit/dst"

func simulates() error { return dst.Run() } // ok: the simulator itself
