package seam

// httpPatch reports a graceful shutdown and its timeout, since many programs do not wait for it, or only log its error.
func httpPatch() Patch {
	return Patch{File: "net/http/server.go", Edits: []Edit{
		{In: "func (s *Server) Shutdown(", Find: "\tlnerr := s.closeListenersLocked()\n", Replace: "\tdstTimedOut := s.dstReportShutdownLocked()\n$0"},
		{In: "func (s *Server) Shutdown(", Find: "\t\t\treturn ctx.Err()\n", Replace: "\t\t\tdstTimedOut()\n$0"},
	}}
}
