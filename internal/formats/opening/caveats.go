package opening

// Caveats is what the report of a run says about its answers, apart from the warnings above them.
type Caveats struct {
	// Notices are warnings that cannot change a result. They are shown below the results.
	Notices []string
	// SweepCommand, unless empty, makes the page call its results one random draw. It is the command
	// that gives their means.
	SweepCommand string
}
