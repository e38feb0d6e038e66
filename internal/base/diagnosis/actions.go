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

// The actions on stored work.
const (
	// NewRun discards the stored run, or leaves it and starts another.
	NewRun       Action = "new-run"
	OtherArchive Action = "other-archive"
	// OmitResume leaves the work of another program aside.
	OmitResume Action = "omit-resume"
	// ResumeWith overrides a key of a stored run. The detail is PATH=VALUE, quoted for a shell.
	ResumeWith Action = "resume-with"
	// OtherCheckpoint has the number of the checkpoint as its detail.
	OtherCheckpoint Action = "other-checkpoint"
	TakeCheckpoints Action = "take-checkpoints"
	KeepCheckpoints Action = "keep-checkpoints"
)

// The actions on nodes and their machines.
const (
	MoreNodes        Action = "more-nodes"
	SameScenario     Action = "same-scenario"
	MorePagingSpace  Action = "more-paging-space"
	OtherPagingDisk  Action = "other-paging-disk"
	MoreOutputSpace  Action = "more-output-space"
	OtherDataDir     Action = "other-data-dir"
	OtherPort        Action = "other-port"
	AdvertiseAddress Action = "advertise-address"
	OtherCertificate Action = "other-certificate"
)

// The actions on a model and its input.
const (
	// OtherModel chooses one of the program's models in place of an unknown one.
	OtherModel   Action = "other-model"
	MapColumns   Action = "map-columns"
	UsePlainData Action = "use-plain-data"
)

// OtherOut returns the usual remedy for an output directory that cannot be used.
func OtherOut() Remedy { return OtherOutput.As("choose another directory with --out") }
