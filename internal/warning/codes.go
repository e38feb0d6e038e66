package warning

// The codes are stable: scenarios and users' programs name them. Kinds explains them.
const (
	// Refused marks a finding that is an error in new work. It is only a warning in work that an
	// earlier release has stored, which must open all the same.
	Refused = "refused"

	UnusedInput       = "unused-input"
	UnknownName       = "unknown-name"
	AmbiguousName     = "ambiguous-name"
	AssumedUnit       = "assumed-unit"
	AssumedTime       = "assumed-time"
	AssumedValue      = "assumed-value"
	MissingValue      = "missing-value"
	RowsLeftOut       = "rows-left-out"
	TotalAsData       = "total-as-data"
	OutsideRange      = "outside-range"
	StaleFormula      = "stale-formula"
	SplitTime         = "split-time"
	AfterEnd          = "after-end"
	DoubtfulValue     = "doubtful-value"
	DoubtfulGeography = "doubtful-geography"
	ImperfectMap      = "imperfect-map"
	Unreachable       = "unreachable"
	IdlePart          = "idle-part"
	MissedChange      = "missed-change"
	ChangedTest       = "changed-test"
	StretchedSum      = "stretched-sum"
	FailingScript     = "failing-script"
	DoubtfulCounts    = "doubtful-counts"

	WarmUp           = "warm-up"
	ShortRun         = "short-run"
	Unserved         = "unserved"
	StillWaiting     = "still-waiting"
	Deadlock         = "deadlock"
	EndlessWait      = "endless-wait"
	StillTrue        = "still-true"
	EndlessRestart   = "endless-restart"
	SharedGauge      = "shared-gauge"
	LabelsLeftOut    = "labels-left-out"
	LookaheadDelay   = "lookahead-delay"
	NoEquilibrium    = "no-equilibrium"
	Gridlock         = "gridlock"
	UnfinishedTrips  = "unfinished-trips"
	RoughClosure     = "rough-closure"
	OverloadedLight  = "overloaded-light"
	NotFinite        = "not-finite"
	IncompleteResult = "incomplete-result"
	ReducedDetail    = "reduced-detail"
	IncompleteOutput = "incomplete-output"
	RenamedColumn    = "renamed-column"
	Speed            = "speed"

	DoubtfulCall   = "doubtful-call"
	WrongTag       = "wrong-tag"
	OverdrawnField = "overdrawn-field"

	OtherProgram = "other-program"
	EarlierRules = "earlier-rules"
	EditedModel  = "edited-model"
	ForkInPart   = "fork-in-part"
	SharedDraws  = "shared-draws"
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
		{UnusedInput, harmless, "A key, parameter, column, template or setting has no effect."},
		{UnknownName, biasing, "A name, heading or text matches nothing, and may be misspelt."},
		{AmbiguousName, biasing, "A name or word could mean two things."},
		{AssumedUnit, biasing, "A number has no unit, or an unclear one."},
		{AssumedTime, biasing, "A date or a time could be read in another way."},
		{AssumedValue, biasing, "Another value is read under an assumption, or is filled in."},
		{MissingValue, biasing, "A table has no rows, or a value is unknown or has no row."},
		{RowsLeftOut, biasing, "Rows, points or features of a file are not used."},
		{TotalAsData, biasing, "A row that sums up other rows of its table is read as data."},
		{OutsideRange, biasing, "A row or column next to a named range of a workbook is not read."},
		{StaleFormula, biasing, "A workbook asks to be recalculated, so the values of its formulas may be out of date."},
		{SplitTime, biasing, "A table has days and times of day in two columns, of which only one is read."},
		{AfterEnd, biasing, "Something is planned for a time that the run does not reach."},
		{DoubtfulValue, biasing, "A value is valid, but implausible or at odds with another."},
		{DoubtfulGeography, biasing, "A geographic file or its coordinates are read under an assumption."},
		{ImperfectMap, harmless, "A street map has the flaws that every real map has."},
		{Unreachable, biasing, "Part of a network is cut off, or some trips have no route."},
		{IdlePart, biasing, "A part cannot do its work, since nothing uses or matches it."},
		{MissedChange, biasing, "A rule or part would not notice a change or an interruption."},
		{ChangedTest, biasing, "A rule changes what a later rule of the same event tests, so both may run."},
		{StretchedSum, biasing, "A rule adds an amount in each turn, so the sum is too small while its period is stretched."},
		{FailingScript, biasing, "A script fails whenever it is evaluated."},
		{DoubtfulCounts, biasing, "Traffic counts are ignored, or compared under an assumption."},

		{WarmUp, biasing, "A result includes the warm-up, or covers another time than warm_up says."},
		{ShortRun, biasing, "The run is too short for a result."},
		{Unserved, biasing, "Many have given up or were refused, and an answer uses times that leave them out."},
		{StillWaiting, biasing, "Many still wait at the end, so a queue may keep growing."},
		{Deadlock, biasing, "Requests wait for ever."},
		{EndlessWait, biasing, "A process waits for the end of a command that its part is not carrying out."},
		{StillTrue, biasing, "A rule has left its own condition true, and so has not run again."},
		{EndlessRestart, biasing, "Work needs longer than any stretch between its interruptions."},
		{SharedGauge, biasing, "Several platforms set one gauge, and replace each other's level."},
		{LabelsLeftOut, harmless, "A part's statistics have totals, but no label for each platform, or may get too many."},
		{LookaheadDelay, biasing, "The lookahead is a noticeable share of a measured time."},
		{NoEquilibrium, biasing, "The drivers' routes are not in equilibrium."},
		{Gridlock, biasing, "Road traffic has locked up."},
		{UnfinishedTrips, biasing, "Trips have not started or arrived by the end."},
		{RoughClosure, biasing, "The effect of a timed change of roads is rough, or consists of waiting for its end."},
		{OverloadedLight, biasing, "A traffic light whose plan is only assumed holds up the traffic."},
		{NotFinite, biasing, "A result is infinite, not a number, or missing in some runs."},
		{IncompleteResult, biasing, "A result covers only some of the time or of the rows."},
		{ReducedDetail, biasing, "A paced run has stretched periods or skipped steps, or the run repeats one that has."},
		{IncompleteOutput, harmless, "Tracks, files of agents, curves or maps lack something, but the results do not."},
		{RenamedColumn, harmless, "A column has another name than expected, because that name is taken."},
		{Speed, harmless, "The run is slower than it could be, or cannot have the layout that was asked for."},

		{DoubtfulCall, biasing, "A call to package sim does not do what its author expects."},
		{WrongTag, biasing, "A struct tag has no effect, or promises what the model does not do."},
		{OverdrawnField, biasing, "The model takes more from a field than it holds."},

		{OtherProgram, biasing, "Different programs have computed the results."},
		{Refused, biasing, "Work that an earlier release has stored has a fault for which new work is refused."},
		{EarlierRules, biasing, "A stored run keeps rules, defaults or a scenario that have since changed."},
		{EditedModel, biasing, "An edit does not take full effect in a stored run."},
		{ForkInPart, biasing, "A fork's change applies only in part."},
		{SharedDraws, biasing, "Forks share random times, and so vary too little."},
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
