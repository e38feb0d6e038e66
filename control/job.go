package control

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/sim"
)

// Phase is where a job is in its life.
type Phase string

// The phases of a job. Initialising lasts from the submission until every member has set the job up, the
// wait for nodes and for earlier jobs included.
const (
	Initialising Phase = "initialising"
	Running      Phase = "running"
	Paused       Phase = "paused"
	Stopping     Phase = "stopping"
	// Suspending is a job that takes a last checkpoint, Suspended one that has and that nobody carries out.
	Suspending Phase = "suspending"
	Suspended  Phase = "suspended"
	Done       Phase = "done"
	Failed     Phase = "failed"
)

// Ended reports whether nothing follows the phase.
func (p Phase) Ended() bool { return p == Done || p == Failed }

// Job is a job as the replicated state knows it. It is never changed in place.
type Job struct {
	// ID is unique in the cluster: job-1, job-2 ...
	ID string `json:"id"`
	// Name of the scenario.
	Name string `json:"name"`
	// Key was chosen by the submitter, so that a repeated submission finds this job; it may be empty.
	Key string `json:"key,omitempty"`
	// From is the archived checkpoint that the job begins from; nil for the scenario's beginning.
	From *Origin `json:"from,omitempty"`
	// Bundle is the SHA-256 of the scenario with all its files, in hexadecimal: see State.Bundles.
	Bundle string `json:"bundle"`
	// Spec says how the bundle is to be run; it is the concern of who submits and who executes.
	Spec Spec `json:"spec"`
	// MostRegions is how many regions the program can be cut into: 1 with lookahead 0.
	MostRegions int `json:"most_regions"`
	// Pace is how many simulated seconds may pass in a second; 0 is as fast as possible. It changes no result.
	Pace float64 `json:"pace,omitempty"`
	// Submitted is the wall time of submission in Unix milliseconds: for people, never for results.
	Submitted int64 `json:"submitted"`

	Phase Phase `json:"phase"`
	// Epoch is that of the run of the job; 0 until it has members.
	Epoch uint64 `json:"epoch"`
	// Members by index: names of nodes. Boots tells the processes of one name apart.
	Members []string `json:"members,omitempty"`
	Boots   []string `json:"boots,omitempty"`
	// Owner of each region: an index in Members. Regions of a member are consecutive.
	Owner []int `json:"owner,omitempty"`
	// Recorder is the member that merges observations and writes results.
	Recorder int `json:"recorder"`
	// Balance is the last change of the map; nil if there was none.
	Balance *Rebalance `json:"balance,omitempty"`
	// Hop is the jump in metres that the ghost margins must allow for, after an entity has jumped
	// farther than its model declares; 0 until then. It changes no result.
	Hop float64 `json:"hop,omitempty"`

	// Checkpoints that are kept, in order of number; Begun is the highest number that one was begun with.
	Checkpoints []Checkpoint `json:"checkpoints,omitempty"`
	Begun       uint64       `json:"begun,omitempty"`
	// Asked says that a checkpoint is wanted now: by a user, or after a hand-over.
	Asked bool `json:"asked,omitempty"`
	// Restore is what the epoch began from; nil is the scenario's beginning.
	Restore *Restore `json:"restore,omitempty"`
	// Recoveries are the epochs that followed a loss. Fruitless are those since the last checkpoint was
	// committed, Losses the reasons for them, the last ones at least.
	Recoveries int      `json:"recoveries,omitempty"`
	Fruitless  int      `json:"fruitless,omitempty"`
	Losses     []string `json:"losses,omitempty"`
	// LastLoss is the reason for the last recovery that followed a loss, for people.
	LastLoss string `json:"last_loss,omitempty"`
	// Stops say when and why nodes were stopped, oldest first.
	Stops []string `json:"stops,omitempty"`
	// Excluded are processes that said that they cannot work for the job; Damaged are copies of parts of
	// checkpoints that were found bad.
	Excluded []string `json:"excluded,omitempty"`
	Damaged  []Damage `json:"damaged,omitempty"`
	// Away says that nobody carries the job out, since it was suspended.
	Away bool `json:"away,omitempty"`
	// Rows are batches of the finished runs of a sweep, as the server encodes them; nil once it has ended.
	Rows [][]byte `json:"rows,omitempty"`

	// Reason why it failed, empty otherwise.
	Reason string `json:"reason,omitempty"`
	// Unreadable says that it failed because none of its checkpoints could be read, which is no fault of the scenario.
	Unreadable bool `json:"unreadable,omitempty"`
	// Result as the recorder gave it, for a job that is done or failed; may be nil.
	Result []byte `json:"result,omitempty"`
}

// Unsaved reports whether the job has no checkpoints other than those of hand-overs.
func (j *Job) Unsaved() bool { return j.Spec.Checkpoints == (Checkpoints{}) && j.From == nil }

// Spec is what the user chose for a run.
type Spec struct {
	Seed string   `json:"seed,omitempty"`
	End  string   `json:"end,omitempty"`
	Set  []string `json:"set,omitempty"`
	// Record level, empty for the scenario's.
	Record string `json:"record,omitempty"`
	// Pace as it was given, empty for the scenario's: Job.Pace follows from it.
	Pace string `json:"pace,omitempty"`
	// Regions in all; 0 for the default (two a worker of every member).
	Regions int `json:"regions,omitempty"`
	// Nodes to wait for; 0 for the cluster's expected size.
	Nodes int `json:"nodes,omitempty"`
	// Workers on each node; 0 for as many as it has processors.
	Workers int `json:"workers,omitempty"`
	// Balance is the policy as it was given; see loadbalance.ParsePolicy.
	Balance string `json:"balance,omitempty"`
	// Checkpoints to take.
	Checkpoints Checkpoints `json:"checkpoints,omitzero"`
	// Sweep says that the bundle is a sweep. Regions are then those of each run, and Workers the runs at once on a node.
	Sweep bool `json:"sweep,omitempty"`
}

func (s *Spec) equal(t *Spec) bool {
	a, b := *s, *t
	a.Set, b.Set = nil, nil // an empty list comes back from a snapshot as none
	return reflect.DeepEqual(a, b) && slices.Equal(s.Set, t.Set)
}

// Shape is what the coordinator must know of a program. Every member derives it from the bundle.
type Shape struct {
	End sim.Time
	// CutEvery is the time between cuts, sim.Forever if none are needed.
	CutEvery sim.Duration
	// StopEvery is between the times at which entities may end the run; 0 if they may not.
	StopEvery sim.Duration
	// Lookahead between regions before it is closed, of (from, to) at to*regions+from; or one number
	// for all pairs; or nil where a message leaves it out.
	Lookahead []sim.Duration
	// Digest of the program and of how it is cut: members whose digests differ would compute
	// different things.
	Digest uint64
	// Map is the encoded map in use; nil without a space, or where a message leaves it out. Margin is how far ghosts reach.
	Map    []byte
	Margin float64
	// Workers and Capacity are those of the member; see loadbalance.Node.
	Workers  int
	Capacity float64
}

// IsJobID reports whether an id is one that the replicated state gives, and so may name a folder.
func IsJobID(id string) bool { return id == fmt.Sprintf("job-%d", JobNumber(id)) }

// JobNumber is the number in the id of a job, 0 if it is no id. Numbers rise and are not used twice.
func JobNumber(id string) uint64 {
	text, ok := strings.CutPrefix(id, "job-")
	n, err := strconv.ParseUint(text, 10, 64)
	if !ok || err != nil || strconv.FormatUint(n, 10) != text {
		return 0
	}
	return n
}
