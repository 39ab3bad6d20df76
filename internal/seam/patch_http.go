package seam

// httpPatch reports a graceful shutdown that gives up, whose error most programs only log.
func httpPatch() Patch {
	return Patch{File: "net/http/server.go", Edits: []Edit{
		{In: "func (s *Server) Shutdown(", Find: "\t\t\treturn ctx.Err()\n", Replace: "\t\t\ts.dstReportTimeout()\n$0"},
	}}
}
