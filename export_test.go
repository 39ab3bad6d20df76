package dst

// These are called in kernel context.
var (
	TimeoutsOf   = (*Host).timeouts
	EndsSessions = (*Host).endsSessions
	EndSession   = (*Host).endSession
)
