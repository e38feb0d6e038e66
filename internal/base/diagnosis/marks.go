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
)
