package control

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/internal/sizing/stepclock"
	"github.com/simnode/simnode/sim"
)

// Phase is a stage in the life cycle of a job.
type Phase string

// The phases of a job. Initialising lasts from the submission until every member has set the job
// up, and includes the wait for nodes and for other jobs.
const (
	Initialising Phase = "initialising"
	Running      Phase = "running"
	Paused       Phase = "paused"
	Stopping     Phase = "stopping"
	// Suspending means that the job is taking its final checkpoint, and Suspended that the
	// checkpoint is committed and no node runs the job.
	Suspending Phase = "suspending"
	Suspended  Phase = "suspended"
	Done       Phase = "done"
	Failed     Phase = "failed"
)

// Ended reports whether the phase is final.
func (p Phase) Ended() bool { return p == Done || p == Failed }

// Job is the record of a job in the replicated state. It is never modified in place.
type Job struct {
	// ID is unique in the cluster: job-1, job-2 ...
	ID string `json:"id"`
	// Name is the name of the scenario.
	Name string `json:"name"`
	// User is who submitted the job. It is empty if the submission had no named credentials.
	User string `json:"user,omitempty"`
	// Key is an optional idempotency key: a repeated submission with the same key returns this job.
	Key string `json:"key,omitempty"`
	// From is the archived checkpoint that the job resumes from, or nil if it starts from the
	// scenario.
	From *Origin `json:"from,omitempty"`
	// Bundle is the SHA-256 of the job's bundle, in hexadecimal; see State.Bundles.
	Bundle string `json:"bundle"`
	// Spec holds the user's settings for the run.
	Spec Spec `json:"spec"`
	// Written stands for the scenario of a job with a key, if the bundle has been dropped; see
	// scenario.Written. Earlier releases did not set it.
	Written string `json:"written,omitempty"`
	// Client describes the program that submitted the job, as the server encodes it. It may be empty.
	Client string `json:"client,omitempty"`
	// Programs is empty for a built-in model, and in a log before version 12.
	Programs team.Programs `json:"programs,omitempty"`
	// Sample is the spot check of a run with the builds that have passed it, as the server encodes
	// it. It is empty until the first recorder has set the job up.
	Sample string `json:"sample,omitempty"`
	// MostRegions is the maximum number of regions that the program allows, or 0 for no limit. It
	// is 1 if the lookahead is 0.
	MostRegions int `json:"most_regions"`
	// WithinGhosts is the program's result of choice.WithinGhosts, which limits the default number of
	// regions.
	WithinGhosts int `json:"within_ghosts,omitempty"`
	// Apart lists the sets of entities that the scenario keeps in regions of their own.
	Apart []Apart `json:"apart,omitempty"`
	// Pace is the maximum number of simulated seconds per second of wall time, or 0 for no limit.
	// It does not affect results.
	Pace float64 `json:"pace,omitempty"`
	// Closing makes the run take a checkpoint at lbts.ClosingTime, from which it can continue to a
	// later end.
	Closing bool `json:"closing,omitempty"`
	// Submitted is the wall time of submission in Unix milliseconds. It is for display only.
	Submitted int64 `json:"submitted"`

	Phase Phase `json:"phase"`
	// Cause is why the job was stopped, or why the coordinator suspended it.
	Cause Cause `json:"cause,omitempty"`
	// By is the user, job or problem that Cause refers to, if any.
	By string `json:"by,omitempty"`
	// Deferred is set while the job lets others pass because it cannot start.
	Deferred bool `json:"deferred,omitempty"`
	// Team holds the job's greatest number of nodes and its account, and the nodes of a sweep.
	Team team.Job `json:"team,omitzero"`
	// Spent is the wall time in milliseconds for which the job has had nodes. With a time limit, it
	// lags by up to maxUnspent.
	Spent int64 `json:"spent,omitempty"`
	// Epoch is the job's current epoch, or 0 until it has members.
	Epoch uint64 `json:"epoch"`
	// Members holds the node name of each member.
	Members []string `json:"members,omitempty"`
	// Boots holds the boot ID of each member.
	Boots []string `json:"boots,omitempty"`
	// Owner holds each region's owner, as an index into Members. A member's regions are
	// consecutive.
	Owner []int `json:"owner,omitempty"`
	// Sheets holds each region's sheet; see Apart. It is nil without sets or with only one region.
	Sheets []int `json:"sheets,omitempty"`
	// Lacking lists the labels of Apart that no member has.
	Lacking []string `json:"lacking,omitempty"`
	// Recorder is the index of the member that merges observations and writes the results.
	Recorder int `json:"recorder"`
	// Balance is the latest change of the map, or nil if there was none.
	Balance *Rebalance `json:"balance,omitempty"`
	// Hop is the jump in metres that the ghost margins must allow for. It is 0 until an entity has
	// jumped farther than its model declares. It changes no result.
	Hop float64 `json:"hop,omitempty"`
	// Rollback says what has last required a Hop.
	Rollback diagnosis.Rollback `json:"rollback,omitempty"`

	// Checkpoints are the retained checkpoints, in order of number.
	Checkpoints []Checkpoint `json:"checkpoints,omitempty"`
	// Begun is the highest checkpoint number that has been reserved.
	Begun uint64 `json:"begun,omitempty"`
	// Asked is set while a checkpoint is requested, by a user or after a handover.
	Asked bool `json:"asked,omitempty"`
	// Restore is the checkpoint that the epoch resumed from, or nil if it started from the
	// scenario.
	Restore *Restore `json:"restore,omitempty"`
	// Recoveries counts the epochs that followed a loss.
	Recoveries int `json:"recoveries,omitempty"`
	// Fruitless counts the recoveries since the last committed checkpoint, except those that found
	// damaged copies. Config.MostRecoveries limits it.
	Fruitless int `json:"fruitless,omitempty"`
	// Losses holds the most recent reasons for recoveries since the last committed checkpoint.
	Losses []string `json:"losses,omitempty"`
	// LastLoss is the reason for the latest recovery from a loss, for display.
	LastLoss string `json:"last_loss,omitempty"`
	// Stops records when and why nodes were stopped, oldest first.
	Stops []string `json:"stops,omitempty"`
	// Excluded lists the processes, as "name/boot ID", that must not be members again.
	Excluded []string `json:"excluded,omitempty"`
	// Damaged lists the copies of checkpoint parts that were found to be unreadable.
	Damaged []Damage `json:"damaged,omitempty"`
	// Away is set from the job's suspension until it has the nodes again, and while a stopped sweep
	// writes its results. No node runs it meanwhile.
	Away bool `json:"away,omitempty"`
	// Rows holds batches of a sweep's finished runs, as the server encodes them. It is nil once the
	// job cannot run again.
	Rows [][]byte `json:"rows,omitempty"`
	// Gate holds the job's participants and their inputs. It is nil if there are none.
	Gate *gate.State `json:"gate,omitempty"`

	// EndOrder is higher for a job that ended later. It is 0 until the job ends, and if an Unordered
	// command has ended the job.
	EndOrder uint64 `json:"end_order,omitempty"`
	// Reason says why the job failed, or why it was done without running to a result.
	Reason string `json:"reason,omitempty"`
	// Unreadable is set if the job failed because none of its checkpoints could be read, which is
	// not the scenario's fault.
	Unreadable bool `json:"unreadable,omitempty"`
	// Result is the recorder's result for a job that has ended. It may be nil. A job that is
	// resumed keeps it until it has nodes.
	Result []byte `json:"result,omitempty"`
}

// Unsaved reports whether the job has no checkpoint settings and did not resume from an archive.
// Such a job can still have checkpoints, from a handover, a suspension or a user's request.
func (j *Job) Unsaved() bool { return j.Spec.Checkpoints == (Checkpoints{}) && j.From == nil }

// Spec holds the user's settings for a run.
type Spec struct {
	// Values holds the seed, the end and the other declared settings. Job.Pace derives from them.
	setting.Values
	Set []string `json:"set,omitempty"`
	// Regions is the total number of regions, or 0 for the default of two per worker.
	Regions int `json:"regions,omitempty"`
	// Nodes is the least number of nodes to start on. With 0, one is enough once the cluster has had
	// its expected size.
	Nodes int `json:"nodes,omitempty"`
	// Workers is the number of workers on each node, or 0 for one per processor.
	Workers int `json:"workers,omitempty"`
	// Rules is the rule version of the stored run that the job continues, or 0. No client sets it.
	Rules ruleset.Version `json:"rules,omitempty"`
	// Checkpoints is the checkpoint schedule and retention policy.
	Checkpoints Checkpoints `json:"checkpoints,omitzero"`
	// Sweep is set if the bundle is a sweep. Regions then applies to each run, and Workers is the
	// number of concurrent runs on a node.
	Sweep bool `json:"sweep,omitempty"`
	// Priority orders the queue, highest first. A job that lacks nodes suspends jobs with a lower
	// priority.
	Priority int `json:"priority,omitempty"`
	// TimeLimit is the wall time in milliseconds for which the job may have the nodes before it is
	// stopped, or 0 for no limit.
	TimeLimit int64 `json:"time_limit_ms,omitempty"`
	// Participants lists the outside programs that take part in the run.
	Participants []gate.Terms `json:"participants,omitempty"`
}

func (s *Spec) equal(t *Spec) bool {
	a, b := *s, *t
	a.Set, b.Set = nil, nil // a snapshot restores an empty list as nil
	a.Participants, b.Participants = nil, nil
	a.Extra, b.Extra = nil, nil
	a.Rules = b.Rules // not a choice of the user
	return reflect.DeepEqual(a, b) && maps.Equal(s.Extra, t.Extra) &&
		slices.Equal(s.Set, t.Set) && slices.Equal(s.Participants, t.Participants)
}

// Shape holds the properties of a program that the coordinator needs. Every member derives it from
// the bundle.
type Shape struct {
	End sim.Time
	// Clock tells how far the run is within a step.
	Clock stepclock.Clock
	// CutEvery is the simulated time between cuts, or sim.Forever if none are needed.
	CutEvery sim.Duration
	// StopEvery is the interval between the times at which entities may end the run, or 0 if they
	// may not.
	StopEvery sim.Duration
	// Lookahead is the lookahead between regions, before the closure over shortest paths, in a form
	// of lbts.Matrix.List. It is nil if the message omits it.
	Lookahead []sim.Duration
	// Digest is a hash of the program and its partition. Members whose digests differ would compute
	// different results.
	Digest uint64
	// Map is the encoded map in use. It is nil if there is no space, or if the message omits it.
	Map []byte
	// Margin is how far from a region an entity can be and still need a ghost there.
	Margin float64
	// Workers is the member's number of workers.
	Workers int
	// Capacity is the relative speed of the member's workers; see loadbalance.Node.
	Capacity float64
}

// IsJobID reports whether id has the form of a job ID, and is therefore safe as a directory name.
func IsJobID(id string) bool { return id == fmt.Sprintf("job-%d", JobNumber(id)) }

// JobNumber returns the number in a job ID, or 0 if id is not a job ID. Numbers increase and are
// never reused.
func JobNumber(id string) uint64 {
	text, ok := strings.CutPrefix(id, "job-")
	n, err := strconv.ParseUint(text, 10, 64)
	if !ok || err != nil || strconv.FormatUint(n, 10) != text {
		return 0
	}
	return n
}
