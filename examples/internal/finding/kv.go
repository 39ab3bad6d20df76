//go:build dst

package finding

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst"
)

// A KV is a general workload for a library that can store values under keys: a [Service] whose
// clients put, delete and read eight keys each, with values of up to 16 KiB, and compare what they
// read with a model.
type KV struct {
	Clients int
	Open    func() (Store, error)

	// Durable means that acknowledged writes must survive a power loss. Otherwise a key may go back
	// to any earlier state then.
	Durable bool
}

// A Store adapts a library to [KV]. The empty value stands for a missing key.
type Store struct {
	Set      func(key, value string) error
	Read     func(keys []string) (map[string]string, error) // may return other keys too
	Maintain func() error                                   // optional; only one client calls it
	Close    func() error                                   // optional
}

// Each returns a [Store.Read] that gets one key at a time.
func Each(get func(key string) (string, error)) func([]string) (map[string]string, error) {
	return func(keys []string) (map[string]string, error) {
		values := make(map[string]string)
		for _, key := range keys {
			value, err := get(key)
			if err != nil {
				return nil, err
			}
			values[key] = value
		}
		return values, nil
	}
}

// Parts is the number of keys over which a store with transactions spreads each value, so that half
// a transaction reads as a value that was never written.
const Parts = 4

// Part returns the i-th of the [Parts] pieces of a value.
func Part(value string, i int) string {
	return value[i*len(value)/Parts : (i+1)*len(value)/Parts]
}

// A register is the model of one key. Only one client uses it.
type register struct {
	values []string // all that were ever set, starting with the empty one
	oldest int      // the index of the oldest value that a read may return
}

func (r *register) check(key, got string) error {
	switch {
	case slices.Contains(r.values[r.oldest:], got):
		return nil
	case !slices.Contains(r.values, got):
		return fmt.Errorf("corrupt value: %s has %d bytes that were never written", key, len(got))
	case r.values[r.oldest] == "":
		return fmt.Errorf("lost delete: %s is back", key)
	case got == "":
		return fmt.Errorf("lost write: %s is missing", key)
	}
	return fmt.Errorf("lost write: %s has an older value", key)
}

// Run runs the workload; see [Service.Run].
func (kv KV) Run(w *dst.World) error {
	var all []string
	owned := make([][]string, kv.Clients)
	model := make(map[string]*register)
	for i := range 8 * kv.Clients {
		key := fmt.Sprintf("key%02d", i)
		all = append(all, key)
		owned[i%kv.Clients] = append(owned[i%kv.Clients], key)
		model[key] = &register{values: []string{""}}
	}
	read := func(s Store, keys []string) error {
		got, err := s.Read(keys)
		for i := 0; i < len(keys) && err == nil; i++ {
			err = model[keys[i]].check(keys[i], got[keys[i]])
		}
		return within("read", err)
	}
	set := func(s Store, key, value string) error {
		r := model[key]
		r.values = append(r.values, value)
		if err := s.Set(key, value); err != nil {
			return within("set", err)
		}
		r.oldest = len(r.values) - 1
		return nil
	}
	step := func(s Store, client int) error {
		rng, keys := w.Rand(), owned[client]
		key := keys[rng.IntN(len(keys))]
		switch op := rng.IntN(10); {
		case op < 5:
			return set(s, key, Value(w))
		case op < 6:
			return set(s, key, "")
		case op == 9 && client == 0 && s.Maintain != nil:
			return within("maintain", s.Maintain())
		}
		return read(s, keys)
	}
	return Service{Clients: kv.Clients, Open: func(powerLoss bool) (Session, error) {
		if powerLoss && !kv.Durable {
			for _, key := range all {
				model[key].oldest = 0
			}
		}
		s, err := kv.Open()
		if err != nil {
			return Session{}, err
		}
		if s.Close == nil {
			s.Close = func() error { return nil }
		}
		session := Session{Step: func(client int) error { return step(s, client) }, Close: s.Close}
		return session, read(s, all)
	}}.Run(w)
}

// Value returns 8 bytes to 16 KiB of text, which differs from other values throughout.
func Value(w *dst.World) string {
	rng := w.Rand()
	return strings.Repeat(fmt.Sprintf("%08x", rng.Uint32()), logUniform(rng, 11))
}
