package control

import (
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/results/sums"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/sim"
)

// Executor runs a member's part of a job for the Agent. Its methods must not block: a long
// operation runs in the background, and its completion reaches the agent as an Input. Package node
// implements Executor and defines the contents of the frames.
//
// Calls come from one goroutine at a time.
type Executor interface {
	// Prepare starts setting up the job with the regions of member me, and completes with the input
	// Prepared. If Job.Restore is set, the regions are empty until Retrieve and TakeRestored fill
	// them.
	Prepare(job *Job, me int)
	// Retrieve starts reading the parts of Job.Restore that are assigned to this member. Data for
	// other members' regions is delivered as RestorePiece inputs. Retrieve completes with
	// RestoreEnded once the last pieces from all other members have arrived too, or with Unreadable
	// if a part is damaged.
	Retrieve()
	// TakeRestored accepts a piece of the data that another member has read for this member's
	// regions. It may be called before Retrieve. Each member's pieces come in order.
	TakeRestored(from int, data []byte, last bool) error
	// Grant raises the bounds of regions.
	Grant(grants []lbts.Grant) error
	// WindowWidth returns the width of the windows that the member can use until the next cut, or 0.
	// Within a window, 0 also asks for grants, which cross a gap between events at once.
	WindowWidth() sim.Duration
	// Open replaces the window. Until its regions reach the end, the member may delay its reports.
	// An end of 0 closes the window, and so does a cut.
	Open(end sim.Time, needs []lbts.Need) error
	// Speculate lets the only member of a job speculate up to the time end. Passing 0 closes the
	// window. A cut also closes the window.
	Speculate(end sim.Time)
	// Speculated describes the speculation so far.
	Speculated() Speculated
	// Release lets Collect return the deferred observations before the floor, and says which of
	// them may be summed. grid is the recorder's Deferred.Grid. While the executor is held, it defers
	// no observations.
	Release(floor sim.Time, summing Summing, grid sums.Grid)
	// SetOnPace is called before each Grant. While on is set, waiting for a higher bound only makes
	// events late.
	SetOnPace(on bool)
	// SetTiming is called before Finish.
	SetTiming(lbts.Timing)
	// Hold stops (on is true) or restarts the scheduling of regions. Time slices in progress run to
	// their end; Collected.Busy reports whether any remain.
	Hold(on bool)
	// Collect returns the frames and reports produced since the last call. The caller must send the
	// frames before the reports, which refer to them.
	Collect() Collected
	// Receive accepts event frame n from a member. Each member's frames come in order.
	Receive(from int, n uint64, data []byte) error
	// Counters returns the load counters of the member's regions, in region order.
	Counters() []loadbalance.Counters
	// Remap sets the encoded map that the next Cut adopts. Shape then describes the new map.
	Remap(encoded []byte) error
	// Samples returns load samples of each of the member's regions. It is called when all of the
	// regions have reached time t and none is running.
	Samples(t sim.Time) [][]loadbalance.Sample
	// Cut starts the member's part of a cut at time t, which every region has reached. It returns
	// the parcel for each member, with nil for this one. Empty parcels are not sent. No region runs during the call, nor until
	// the next Hold(false).
	Cut(t sim.Time) ([][]byte, error)
	// TakeParcel accepts another member's parcel for the current cut. Parcels are passed in member
	// order, regardless of the order of arrival.
	TakeParcel(from int, data []byte) error
	// EndCut completes the cut after all parcels have been taken. It returns the next event time of
	// each of the member's regions, in region order.
	EndCut() ([]sim.Time, error)
	// Shape returns the properties of the program that the coordinator needs.
	Shape() Shape
	// State returns the state of the member's regions, in region order.
	State() []RegionState
	// Checkpoint starts checkpoint n of the member's regions at the time of the cut that has just
	// ended. The part and its copy are written while the regions run, and the input Saved reports
	// completion. The copy goes to member partner. If that is -1, there is no other member, and the
	// executor may choose any node. The recorder's part holds the recording up to exactly time at:
	// Floor is called with that time before any later one.
	Checkpoint(n uint64, at sim.Time, partner int)
	// Abandon cancels checkpoint n, which was started and is not committed, whether or not it has
	// been written. The next checkpoint must include the changes that n would have held.
	Abandon(n uint64)
	// Committed reports that checkpoint n is committed, so that later ones may build on it.
	// Checkpoints that are neither in kept nor Needed by it may be removed. If the member does not
	// know the retained checkpoints yet, Committed is first called with kept nil.
	Committed(n uint64, kept []Checkpoint)
	// Finish starts ending the run at time at. The member's part of the result is delivered as
	// FinalPart inputs. A checkpoint whose Saved is still outstanding is abandoned beforehand.
	Finish(at sim.Time, how Ending, reason string)
	// Drop ends the job on this member at once and discards its state.
	Drop(reason string)

	// The remaining methods are called only on the recorder.

	// Record accepts observation frame n from a member, which may be the recorder itself.
	Record(from int, n uint64, data []byte) error
	// Floor reports that all events before time at have run. It takes effect once frames[m]
	// observation frames from each member m have been accepted.
	Floor(at sim.Time, frames []uint64) error
	// RecordFinal accepts a piece of a member's part of the result, including the recorder's own.
	// It is called after Finish. When all parts are complete, the input Recording follows.
	RecordFinal(from int, data []byte, last bool) error
}

// Collected is the output of an Executor since the last call of Collect.
type Collected struct {
	// Busy is set if a region is in a time slice.
	Busy bool
	// Batches are event frames, at most one for each member.
	Batches []Outgoing
	// Observations is a frame for the recorder, or nil.
	Observations []byte
	// Deferred describes the observations that the executor has kept back.
	Deferred Deferred
	// Labels holds the labels that the executor has first observed since the last call.
	Labels []sums.Label
	// Reports holds the reports of the regions that changed, all taken at the same moment. The
	// batch numbers in Sent and Received are the numbers of frames between members.
	Reports []lbts.Report
	// Changed is set if a Report message is needed: a region or the member's Asides changed.
	Changed bool
	// StopAsked is set if an entity has requested the end of the run.
	StopAsked bool
	// StopAt is Asides.StopAt.
	StopAt lbts.FirstStop
	// Backlog is set while the member needs the coordinator to withhold grants, so that its queued
	// output can drain. Data that waits for the floor to advance must not count, because only
	// grants advance the floor.
	Backlog bool
	// Events is the number of events handled so far.
	Events uint64
	// Failure is the earliest model failure on this member so far. The failed region runs no event
	// after the time of the failure. It reports a later next event time once it has no event left
	// to run at that time. The recorder also reports an observation that it has refused.
	Failure *Failure
	// Hop, if not 0, reports that an entity has jumped beyond the ghost margins. Its region has
	// stopped there, as after a Failure, and the job must roll back with this value as Job.Hop.
	Hop float64
	// Rollback says what has required Hop.
	Rollback diagnosis.Rollback
	// Fault is an error of the engine itself. If it wraps an *Unable, it affects only this node.
	Fault error
}

// Unable is an error that keeps this node from continuing a job, although another node could.
// Examples are a failing disk and a node that is shutting down.
type Unable struct{ Err error }

func (e *Unable) Error() string { return e.Err.Error() }

// Unwrap returns the error.
func (e *Unable) Unwrap() error { return e.Err }

// Outgoing is an event frame for a member.
type Outgoing struct {
	To     int
	Number uint64
	Data   []byte
	// Room is FrameRoom bytes of memory directly before Data, with a capacity that extends to the
	// end of Data. The message header is written there, so that Data is sent without a copy. If
	// Room is nil, Data is copied.
	Room []byte
}
