// Package autocall tests a server by calling the methods of its Go client, so that the test needs no
// operations of its own:
//
//	func TestAPI(t *testing.T) {
//		dst.Run(t, func(w *dst.World) {
//			c := cluster.New(w, cluster.Spec[*kv.Client]{Main: dst.Main("../cmd/kv"), Open: dial})
//			c.Run(autocall.API[*kv.Client]{Ready: ping}.Workload())
//		})
//	}
//
// It suits a client of requests and responses, such as one that gRPC generates. It does not suit a
// library of callbacks, and it cannot tell a wrong response from a right one. It finds panics, exits, data
// races, hangs, leaks, and nodes that do not recover.
//
// Run the test once with -dst.calibrate, and commit the file that it writes. That file says which
// arguments work, and which methods block, crash or stop a node. A run depends only on its seed and that
// file. See docs/autocall.md.
package autocall
