// Package hook gives the simulator its own hooks in sched, simnet and simfs.
//
// The exported hooks of those packages, such as simnet.Network.Observe, belong to the test. The
// recorder, Chaos and the kernel use a second set, so neither side can replace the other's function.
// A type embeds that set as a [Private] under an unexported name, which adds nothing to its API:
//
//	hook.Of(network).Observe = recorder.packet
//
// Hooks are set and called in kernel context, or before the world runs.
package hook

// Private holds a struct of hooks. It has no exported fields or methods that embedding would promote.
type Private[H any] struct{ hooks H }

func (p *Private[H]) private() *H { return &p.hooks } //nolint:unused // Of calls it through a generic interface

// Of returns the hooks of a value that embeds a [Private].
func Of[H any](v interface{ private() *H }) *H { return v.private() }

// In is [Of] for the embedding package's hot paths. It compiles to a field access.
func In[H any](p *Private[H]) *H { return &p.hooks }

// Call passes e to the simulator's hook and then to the test's. Either may be nil.
func Call[E any](simulator, test func(E), e E) {
	if simulator != nil {
		simulator(e)
	}
	if test != nil {
		test(e)
	}
}

// Names is the state with which package track names the messages of a connection. The connection
// holds it, so that both are freed together.
type Names interface{ NamesMessages() }
