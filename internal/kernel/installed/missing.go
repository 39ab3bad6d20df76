package installed

// MissingOnMachine marks the error for event.Failure.CausedBy.
func (*NotFoundError) MissingOnMachine() {}
