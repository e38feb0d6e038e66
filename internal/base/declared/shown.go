package declared

// Shown says how the results of a scenario's setup are shown. Title is sim.ResultTitle.
type Shown[Title any] struct {
	// Titles adds to those of the model. Their ranks count only if the scenario ranks nothing.
	Titles []Title
	// Repeats has, for each result whose formula only names another result, the path of that one.
	Repeats map[string]string
	// Unplotted names the series whose plot over time would mislead.
	Unplotted []string
}
