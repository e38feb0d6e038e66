package sim

// ResultTitle says how a result is shown to people. A model lists its titles in Model.Titles, and a
// scenario can add to them. Titles change no value, key or digest.
type ResultTitle struct {
	// Result is the path of a result or of a group of results, such as "lole" or "wait.mean". A
	// step "*" stands for any one key, as in "stations.*.wait".
	Result string `json:"result"`
	// Title is a few words that are shown in place of the path, such as "Loss of load".
	Title string `json:"title,omitempty"`
	// Unit is shown after the value, such as "hours a year". The value is not converted.
	Unit string `json:"unit,omitempty"`
	// Doc is a sentence that says what the result means.
	Doc string `json:"doc,omitempty"`
	// Rank, if positive, makes the result one of the answers with which summaries and reports
	// begin. Rank 1 comes first.
	Rank int `json:"rank,omitempty"`
	// Better says which values are preferred, so that a sweep can mark its best alternative. Leave
	// it empty if that depends on the viewpoint, as for a utilisation.
	Better Better `json:"better,omitempty"`
}

// Better says whether lower or higher values of a result are preferred.
type Better string

const (
	// LowerIsBetter suits a wait, a loss or a cost.
	LowerIsBetter Better = "lower"
	// HigherIsBetter suits a throughput or a service level.
	HigherIsBetter Better = "higher"
	// NeitherIsBetter overrides the title of a group, or that of the model. A summary has an empty
	// Better in its place.
	NeitherIsBetter Better = "neither"
)
