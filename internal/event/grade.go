package event

// A Grade says how little a failure depends on the conditions that the test has set up. The further
// a run that dst adds departs from those, the higher the grade that its failures need to count.
type Grade uint8

// The grades, from the lowest.
const (
	// GradeScript is for timeouts, exits, and whatever the body checks itself or through Host.Do.
	// The body may demand that a fault has had an effect.
	GradeScript Grade = iota

	// GradeCheck is for the checks of operations, services, invariants and oracles, and for a panic
	// in a function that the body has passed to a host.
	GradeCheck

	GradePanic        // a service or an operation has called panic, perhaps after a timeout
	GradeRuntimeError // it has a runtime error
)
