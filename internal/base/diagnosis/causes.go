package diagnosis

// A Cause says why something has failed, has ended or waits. The values pass between releases, so
// they never change, and a reader ignores those that it does not know.
type Cause string

// The causes in the status of a job, which docs/reference/json-output.md describes.
const (
	Queued             Cause = "queued"
	AwaitsParticipants Cause = "awaits-participants"
	SilentNodes        Cause = "silent-nodes"
	NoCoordinator      Cause = "no-coordinator"
	LacksNodes         Cause = "lacks-nodes"
	StuckCall          Cause = "stuck-call"
	Stopped            Cause = "stopped"
	OutOfMemory        Cause = "out-of-memory"
)

// The causes that only errors and pods have.
const (
	KilledForMemory Cause = "killed-for-memory"
	TooManyStarts   Cause = "too-many-starts"
	NothingStored   Cause = "nothing-stored"
	NoCheckpoint    Cause = "no-checkpoint"
)

// A Rollback says what has last made a run roll back and repeat work, although nothing had failed: a
// wrong hint, or an entity beyond the margins of its region. It is empty if nothing has.
type Rollback string

// A Reason is a text for users with its cause, which may be empty.
type Reason struct {
	Text  string
	Cause Cause
}
