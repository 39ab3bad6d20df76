//go:build dstsim

package inhost

import _ "unsafe" // for linkname

//go:linkname runTestsOnHosts runtime.dst_runTestsOnHosts
func runTestsOnHosts()

// Existing tests expect testing.Testing to be true, as it is under go test.
func init() { runTestsOnHosts() }
