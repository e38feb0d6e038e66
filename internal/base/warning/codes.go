package warning

// The codes are stable: scenarios and users' programs name them. Kinds explains them.
const (
	// Refused marks a finding that is an error in new work. It is only a warning in work that an
	// earlier release has stored, which must open all the same.
	Refused = "refused"

	UnusedInput       = "unused-input"
	UnknownName       = "unknown-name"
	AssumedUnit       = "assumed-unit"
	AssumedTime       = "assumed-time"
	AssumedValue      = "assumed-value"
	MissingValue      = "missing-value"
	RowsLeftOut       = "rows-left-out"
	AfterEnd          = "after-end"
	DoubtfulValue     = "doubtful-value"
	DoubtfulGeography = "doubtful-geography"
	Unreachable       = "unreachable"
	DoubtfulCounts    = "doubtful-counts"

	WarmUp           = "warm-up"
	ShortRun         = "short-run"
	Unserved         = "unserved"
	StillWaiting     = "still-waiting"
	Deadlock         = "deadlock"
	EndlessRestart   = "endless-restart"
	LookaheadDelay   = "lookahead-delay"
	NoEquilibrium    = "no-equilibrium"
	Gridlock         = "gridlock"
	UnfinishedTrips  = "unfinished-trips"
	RoughClosure     = "rough-closure"
	OverloadedLight  = "overloaded-light"
	NotFinite        = "not-finite"
	ReducedDetail    = "reduced-detail"
	IncompleteOutput = "incomplete-output"
	Speed            = "speed"

	OtherProgram = "other-program"
	EarlierRules = "earlier-rules"
	EditedModel  = "edited-model"
	ForkInPart   = "fork-in-part"
	ForkStart    = "fork-start"

	Unrepeatable    = "unrepeatable"
	RefusedSweep    = "refused-sweep"
	PartialSweep    = "partial-sweep"
	FailedRuns      = "failed-runs"
	Imprecise       = "imprecise"
	UnstableStreams = "unstable-streams"
	DoubtfulDesign  = "doubtful-design"
	DoubtfulFit     = "doubtful-fit"

	Other = "other"
)

// Kind describes the warnings that have one code.
type Kind struct {
	Code string
	// CanBias is false only if no result can be wrong, or mean something else, for this reason.
	CanBias bool
	Meaning string
}

const (
	biasing  = true
	harmless = false
)

// Kinds lists all codes, in the order of the manual.
func Kinds() []Kind {
	return []Kind{
		{UnusedInput, harmless, "A key, parameter, column, template, part or setting has no effect."},
		{UnknownName, biasing, "A name, heading or text matches nothing, and may be misspelt."},
		{AssumedUnit, biasing, "A number has no unit, or an unclear one."},
		{AssumedTime, biasing, "A date or a time could be read in another way."},
		{AssumedValue, biasing, "Another value is read under an assumption, or is filled in."},
		{MissingValue, biasing, "A table has no rows, or a value is unknown or has no row."},
		{RowsLeftOut, biasing, "Rows, points or features of a file are not used."},
		{AfterEnd, biasing, "Something is planned for a time that the run does not reach."},
		{DoubtfulValue, biasing, "A value is valid, but implausible or at odds with another."},
		{DoubtfulGeography, biasing, "A geographic file or its coordinates are read under an assumption."},
		{Unreachable, biasing, "Part of a network is cut off, or some trips have no route."},
		{DoubtfulCounts, biasing, "Traffic counts are ignored, or compared under an assumption."},

		{WarmUp, biasing, "A result includes the warm-up, or covers another time than warm_up says."},
		{ShortRun, biasing, "The run is too short for a result."},
		{Unserved, biasing, "Many have given up or were refused, and an answer uses times that leave them out."},
		{StillWaiting, biasing, "Many still wait at the end, so a queue may keep growing."},
		{Deadlock, biasing, "Requests wait for ever."},
		{EndlessRestart, biasing, "Work needs longer than any stretch between its interruptions."},
		{LookaheadDelay, biasing, "The lookahead that the scenario sets is a noticeable share of a time at a queue."},
		{NoEquilibrium, biasing, "The allowed iterations have not brought the drivers' routes into equilibrium."},
		{Gridlock, biasing, "Road traffic has locked up."},
		{UnfinishedTrips, biasing, "Trips have not started or arrived by the end."},
		{RoughClosure, biasing, "The effect of a timed change of roads is rough, or consists of waiting for its end."},
		{OverloadedLight, biasing, "A traffic light whose plan is only assumed holds up the traffic."},
		{NotFinite, biasing, "A result is infinite, not a number, or missing in some runs."},
		{ReducedDetail, biasing, "A paced run has stretched periods or skipped steps, or the run repeats one that has."},
		{IncompleteOutput, harmless, "Tracks, files of agents, curves or maps lack something, or a column has another name. The results are whole."},
		{Speed, harmless, "The run is slower than it could be, or cannot have the layout that was asked for."},

		{OtherProgram, biasing, "Different programs have computed the results."},
		{Refused, biasing, "Work that an earlier release has stored has a fault for which new work is refused."},
		{EarlierRules, biasing, "A stored run keeps defaults or a scenario that have since changed, or lacks a correction of your own model."},
		{EditedModel, biasing, "An edit does not take full effect in a stored run."},
		{ForkInPart, biasing, "A fork's change applies only in part."},
		{ForkStart, harmless, "Forks start at another time, or with other files, than expected."},

		{Unrepeatable, biasing, "A repeated run gives another answer."},
		{RefusedSweep, harmless, "A single run is valid, but its sweep is not."},
		{PartialSweep, biasing, "The sweep has ended early."},
		{FailedRuns, biasing, "Runs have failed, and are left out."},
		{Imprecise, biasing, "An estimate lacks the requested precision, or its precision is unknown."},
		{UnstableStreams, harmless, "Runs that share a seed draw different numbers, which widens intervals."},
		{DoubtfulDesign, biasing, "A design or a sensitivity index may mislead."},
		{DoubtfulFit, biasing, "A fit has not converged, or has no single optimum."},

		{Other, biasing, "The warning has no code: a Go model gave it with Warnf, or it was stored without one."},
	}
}

// retired lists the codes that simnode has stopped giving. Stored work still has such warnings, and
// scenarios still accept them.
func retired() []Kind {
	return []Kind{
		{Code: "ambiguous-name", CanBias: biasing},
		{Code: "changed-test", CanBias: biasing},
		{Code: "doubtful-call", CanBias: biasing},
		{Code: "endless-wait", CanBias: biasing},
		{Code: "failing-script", CanBias: biasing},
		{Code: "idle-part", CanBias: biasing},
		{Code: "imperfect-map", CanBias: harmless},
		{Code: "incomplete-result", CanBias: biasing},
		{Code: "labels-left-out", CanBias: harmless},
		{Code: "missed-change", CanBias: biasing},
		{Code: "overdrawn-field", CanBias: biasing},
		{Code: "renamed-column", CanBias: harmless},
		{Code: "shared-draws", CanBias: biasing},
		{Code: "shared-gauge", CanBias: biasing},
		{Code: "still-true", CanBias: biasing},
		{Code: "stretched-sum", CanBias: biasing},
		{Code: "total-as-data", CanBias: biasing},
		{Code: "split-time", CanBias: biasing},
		{Code: "outside-range", CanBias: biasing},
		{Code: "stale-formula", CanBias: biasing},
		{Code: "wrong-tag", CanBias: biasing},
	}
}
