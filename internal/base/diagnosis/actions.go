package diagnosis

// An Action is what a remedy asks of the user. The values pass between releases, so they never
// change, and a reader keeps the text of those that it does not know.
type Action string

const (
	// StartOver discards the stored work.
	StartOver Action = "start-over"
	// OtherOutput writes the results to another place.
	OtherOutput Action = "other-output"
	// SetValue overrides a key of the scenario. The detail is PATH=VALUE.
	SetValue Action = "set-value"
)
