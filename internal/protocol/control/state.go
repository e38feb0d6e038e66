package control

import "github.com/simnode/simnode/internal/protocol/team"

// State is the state that the Raft log replicates to every node. Only commands change it.
type State struct {
	// Applied counts the commands that have been applied, including those answered with an error
	// but not repeats of a key.
	Applied uint64 `json:"applied"`
	// Cluster is the name of the cluster. It is empty until a Found command sets it.
	Cluster string `json:"cluster"`
	// ID distinguishes the cluster from others with the same name. Found sets it.
	ID string `json:"id,omitempty"`
	// NextJob is the number of the most recently submitted job. It never decreases.
	NextJob uint64 `json:"next_job"`
	// LastEpoch is the highest epoch of any job. It never decreases.
	LastEpoch uint64 `json:"last_epoch"`
	// Jobs holds all jobs that have neither expired nor been deleted, in order of submission.
	Jobs []*Job `json:"jobs"`
	// Bundles holds the jobs' bundles, both complete and partly uploaded. The bundle of an ended
	// job is dropped once the nodes have it on disk.
	Bundles []*Bundle `json:"bundles"`
	// Keys holds the keys and answers of the most recent commands, so that a repeated command gets
	// its first answer and is not applied twice.
	Keys []Answered `json:"keys"`
	// Outcomes counts the jobs that have ended.
	Outcomes Outcomes `json:"outcomes,omitzero"`
	// Team holds the owners' limits and use, and what finished jobs have measured.
	Team team.State `json:"team,omitzero"`
}

// Bundle is a compressed scenario with all its input files. It is uploaded in pieces.
type Bundle struct {
	// Hash is the SHA-256 of the data, in hexadecimal.
	Hash string `json:"hash"`
	// Size is the length in bytes of the complete bundle, of which len(Data) have been uploaded.
	Size     int    `json:"size"`
	Data     []byte `json:"data"`
	Complete bool   `json:"complete"`
}

// Answered is the answer to a command that was applied.
type Answered struct {
	Key   string `json:"key"`
	Job   string `json:"job,omitempty"`
	Error string `json:"error,omitempty"`
}

// Limits of the replicated state.
const (
	// KeptJobs is the number of ended jobs that a log before version 12 retained.
	KeptJobs = 64
	// MaxJobs is the maximum number of jobs that have not ended.
	MaxJobs = 1024
	// MaxIdle is the maximum number of retained bundles that no job needs.
	MaxIdle = 16
	// MaxRegions is the maximum number of regions of a job.
	MaxRegions = 4096
	// MaxMembers is the maximum number of members of a job.
	MaxMembers = 4096
	// MaxResult is the maximum size of a job's result in bytes.
	MaxResult = 1 << 20
	// MaxBundle is the maximum size of a bundle in bytes.
	MaxBundle = 64 << 20
	// MaxPiece is the maximum number of bytes in one Upload.
	MaxPiece = 256 << 10
	// MaxKey is the maximum length of a job's key in bytes.
	MaxKey = 200
	// MaxUser is the maximum length of a user's name in bytes.
	MaxUser = 64
	// maxListedJobs is the length of State.Jobs at which submissions are refused.
	maxListedJobs = 10_000
	// maxEndedBytes is the total size of the ended jobs' bundles and results at which submissions
	// are refused.
	maxEndedBytes = 512 << 20
	// keptKeys is the maximum length of State.Keys.
	keptKeys = 4096
	// maxText is the maximum length in bytes of a reason, and of a job's settings together.
	maxText = 64 << 10
)

// Command changes the State. Exactly one of the pointers after Turn is set.
type Command struct {
	// Key makes the command idempotent: a command whose key is in State.Keys is not applied again.
	Key string `json:"key"`
	// At is the proposer's wall time in Unix milliseconds. No result depends on it.
	At int64 `json:"at,omitempty"`
	// Unordered marks an End or Move from a log that dropped jobs in order of submission. A replay
	// must drop the same jobs, because that frees their keys and so decides the IDs of later jobs.
	Unordered bool `json:"unordered,omitempty"`
	// Before12 marks a command from a log that did not keep all ended jobs; see history_before12.go.
	Before12 bool `json:"before_12,omitempty"`
	// Before13 marks a command from a log in which the date of expiry of an ended job never
	// changed; see history_before13.go.
	Before13 bool `json:"before_13,omitempty"`

	// Turn accompanies a Start, Recover or Sweep that lets its job run beside others. Without it, as
	// in a log before version 11, a job can leave the queue only if it is State.Current.
	Turn *team.Turn `json:"turn,omitempty"`

	Team   *team.Command `json:"team,omitempty"`
	Found  *Found        `json:"found,omitempty"`
	Upload *Upload       `json:"upload,omitempty"`
	Submit *Submit       `json:"submit,omitempty"`
	Start  *Start        `json:"start,omitempty"`
	Move   *Move         `json:"move,omitempty"`
	End    *End          `json:"end,omitempty"`

	Begin   *Begin   `json:"begin,omitempty"`
	Commit  *Commit  `json:"commit,omitempty"`
	Save    *Save    `json:"save,omitempty"`
	Recover *Recover `json:"recover,omitempty"`

	Archived  *Archived    `json:"archived,omitempty"`
	Rebalance *Rebalance   `json:"rebalance,omitempty"`
	SetPace   *SetPace     `json:"set_pace,omitempty"`
	SetSample *SetSample   `json:"set_sample,omitempty"`
	Correct   *Correct     `json:"correct,omitempty"`
	Sweep     *Sweep       `json:"sweep,omitempty"`
	NoteStop  *NoteStop    `json:"note_stop,omitempty"`
	Defer     *Defer       `json:"defer,omitempty"`
	Spend     *Spend       `json:"spend,omitempty"`
	Take      *Take        `json:"take,omitempty"`
	SetAside  *SetAside    `json:"set_aside,omitempty"`
	Resume    *team.Resume `json:"resume,omitempty"`
}

type (
	// Found sets the name and ID of the cluster. Changing the name is an error, and the first ID is
	// kept.
	Found struct {
		Cluster string `json:"cluster"`
		ID      string `json:"id,omitempty"`
	}
	// Upload adds a piece to a bundle at Offset. Pieces must come in order; a duplicate succeeds
	// without effect. In an incomplete bundle, a piece that differs replaces all from Offset on.
	Upload struct {
		Hash   string `json:"hash"`
		Size   int    `json:"size"`
		Offset int    `json:"offset"`
		Data   []byte `json:"data"`
	}
	// Submit adds a job, whose bundle must be complete. If From is set, the job resumes from that
	// archived checkpoint. If a job with the same Key exists, Submit returns that job instead.
	Submit struct {
		Key         string  `json:"key,omitempty"`
		From        *Origin `json:"from,omitempty"`
		Name        string  `json:"name"`
		Bundle      string  `json:"bundle"`
		Spec        Spec    `json:"spec"`
		MostRegions int     `json:"most_regions"`
		Pace        float64 `json:"pace,omitempty"`
		Apart       []Apart `json:"apart,omitempty"`
		// WithinGhosts becomes Job.WithinGhosts.
		WithinGhosts int `json:"within_ghosts,omitempty"`
		// Programs becomes Job.Programs.
		Programs team.Programs `json:"programs,omitempty"`
		// Closing becomes Job.Closing.
		Closing bool `json:"closing,omitempty"`
		// After is the highest checkpoint number already used in the store that the job writes to.
		// The job uses higher numbers.
		After uint64 `json:"after,omitempty"`
		// User is who submits the job, or empty.
		User string `json:"user,omitempty"`
		// Written becomes Job.Written.
		Written string `json:"written,omitempty"`
		// Client becomes Job.Client.
		Client string `json:"client,omitempty"`
		// Gate, unless empty, is the hash of a bundle with the packed gate of the run that the job
		// resumes. It may be too large for a command.
		Gate string `json:"gate,omitempty"`
		// Team becomes part of Job.Team.
		Team team.Request `json:"team,omitzero"`
	}
	// Start gives an initialising job its first epoch, members and region owners. Restore is the
	// checkpoint that it resumes from, if any.
	Start struct {
		Restore  *Restore `json:"restore,omitempty"`
		Job      string   `json:"job"`
		Members  []string `json:"members"`
		Boots    []string `json:"boots"`
		Owner    []int    `json:"owner"`
		Sheets   []int    `json:"sheets,omitempty"`
		Lacking  []string `json:"lacking,omitempty"`
		Recorder int      `json:"recorder"`
	}
	// Move changes the phase of a job. Only these transitions are allowed:
	//   - to Running from Paused or Suspended, or by the coordinator from Initialising;
	//   - to Paused from Running;
	//   - to Stopping from any other phase that is not final;
	//   - to Suspending from Running or Paused, or by a user while the job is Outranked or
	//     LacksNodes;
	//   - to Suspended from Suspending, by the coordinator. An Outranked job is resumed at once.
	//   - to Suspended by a member, if the move is Overdue.
	//
	// A job that is stopped while no node runs it is done at once. So is a sweep, unless the stop
	// has a Cause and there may be rows to write results from.
	Move struct {
		Job string `json:"job"`
		To  Phase  `json:"to"`
		// Epoch is 0 for a user's move, and the job's epoch for the coordinator's: to Running once
		// every member has set the job up, or to Suspended after the final checkpoint.
		Epoch uint64 `json:"epoch,omitempty"`
		// Cause and By become those of the job.
		Cause Cause  `json:"cause,omitempty"`
		By    string `json:"by,omitempty"`
		// Overdue is set for a suspension without a final checkpoint, because a call of the model has
		// not returned. It also returns a job to the queue that is still being set up.
		Overdue bool `json:"overdue,omitempty"`
	}
	// End moves a job to Done or Failed. Unreadable is set if the job fails because none of its
	// checkpoints can be read; Damaged then lists the newly found bad copies. An End with
	// Unreadable is refused if the archive holds a retained checkpoint with no known damage.
	End struct {
		Unreadable bool     `json:"unreadable,omitempty"`
		Damaged    []Damage `json:"damaged,omitempty"`
		Job        string   `json:"job"`
		// Epoch must be the job's epoch, so that a delayed End from an earlier epoch has no effect.
		Epoch  uint64 `json:"epoch"`
		Phase  Phase  `json:"phase"`
		Reason string `json:"reason,omitempty"`
		Result []byte `json:"result,omitempty"`
		// Outcome is what State.Outcomes counts. It depends on Result, which only the server reads.
		Outcome Outcome `json:"outcome,omitempty"`
	}
)
