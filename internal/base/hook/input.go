package hook

// An Input is a number that a test gets from World.Rand or World.Stream. A plan lists the inputs that
// differ from those of the seed.
type Input struct {
	Key   uint64 // the random bits that the seed gives to the draw, which identify it
	Bound uint64 // the number of choices, or 0 if Value is any 64 bits
	Value uint64
}
