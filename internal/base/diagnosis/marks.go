package diagnosis

// These are stored marks: words that a reader looks for where only a text is stored or sent. They
// must not change.
const (
	// WarningMark begins a notice that is a warning. python/src/simnode/_command.py reads it too.
	WarningMark = "warning: "
	// NoGoodCopyMark and NotRestoredMark are in a job's reason, which the cluster's log stores.
	NoGoodCopyMark  = "no good copy is left"
	NotRestoredMark = "cannot be restored"
	// LostMark and RollBackMark are in a coordinator's note about a silent node.
	LostMark     = " and is lost"
	RollBackMark = "rolls back to "
	// FullStoreMark is the remedy for a full store. k8s run finds it in the log and the summary of
	// a pod, and puts its own words in its place.
	FullStoreMark = "free some space in the store, or enlarge it"
	// RetryMark ends the line by which a rank's log says that checkpoints are not stored, and
	// RecoveredMark is the line that says that they are stored again.
	RetryMark     = "; the run continues and will retry"
	RecoveredMark = "checkpointing recovered"
)
