package control

import (
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/results/sums"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/sim"
)

// Message is a protocol message about a job, sent between nodes. Append encodes it and Parse
// decodes it.
type Message interface {
	kind() byte
	// Head returns the header.
	Head() *Header
}

// Header is part of every message. A message whose Epoch is not the epoch of the receiver's job is
// refused and counted, except that an agent buffers those of an epoch it has not yet seen in the
// log. Ping and Pong also pass between the coordinator and nodes that have no job.
type Header struct {
	Epoch uint64
	// Term is the term of the coordinator that sends the message or is being answered. It is 0
	// between members.
	Term uint64
}

// Head implements Message for every type that embeds a Header.
func (h *Header) Head() *Header { return h }

// Messages from the coordinator to a member.
type (
	// Assume announces the sender as the coordinator, and requests Frozen. It is repeated until it
	// is answered.
	Assume struct{ Header }
	// Settle requests Full once Frames[m] event frames have been received from each member m.
	Settle struct {
		Header
		Frames []uint64
		// Shape requests that the Full message include Shape.Lookahead and Shape.Map.
		Shape bool
	}
	// Grants raises the bounds of regions, and lets the member run again after Full or CutDone.
	// Serial numbers the Grants messages of a term. Cut is the number of the preceding cut.
	Grants struct {
		Header
		Serial uint64
		Cut    uint64
		Grants []lbts.Grant
		// OnPace is set while the job has a pace and keeps it.
		OnPace bool
	}
	// Window lets the member advance up to End on its neighbours' promises, once the frames in Needs
	// have arrived. An End of 0 closes the last window. Cut is as in Grants.
	Window struct {
		Header
		Cut   uint64
		End   sim.Time
		Needs []lbts.Need
		// Speculative is set if the job's only member speculates instead.
		Speculative bool
	}
	// Release asks for the observations before Floor that the member has deferred.
	Release struct {
		Header
		Floor sim.Time
		// Summing says which of them sums may replace.
		Summing Summing
		// Grid is the recorder's Deferred.Grid.
		Grid sums.Grid
	}
	// Cut starts the cut with the given Number at time At, which every region has reached.
	Cut struct {
		Header
		Number uint64
		At     sim.Time
		Agenda
	}
	// Retrieve asks a member to read its assigned parts of the checkpoint that the epoch resumes
	// from, and to answer Retrieved. It is sent after all members have set the job up.
	Retrieve struct{ Header }
	// Abandon cancels a checkpoint that is not committed.
	Abandon struct {
		Header
		Number uint64
	}
	// Floor gives the recorder the floor, At. It takes effect once the recorder has received
	// Frames[m] observation frames from each member m.
	Floor struct {
		Header
		At     sim.Time
		Frames []uint64
	}
	// Finish ends the run at time At. Each member then sends its part of the result to the
	// recorder.
	Finish struct {
		Header
		At     sim.Time
		How    Ending
		Reason string
		// Timing covers the time since this coordinator started or took over the epoch.
		Timing lbts.Timing
	}
	// Survey requests load samples (Surveyed). Every region has reached time At, and the cut with
	// the number Cut is about to start.
	Survey struct {
		Header
		Cut uint64
		At  sim.Time
	}
	// Ping asks for a Pong.
	Ping struct{ Header }
)

// Messages from a member to the coordinator.
type (
	// Frozen answers Assume once no region of the member is running. The member has sent Sent[m]
	// event frames to each member m, and Observed observation frames. CutNumber and CutAt identify
	// the last cut that it started, and are 0 if there is none. If it has sent Stored for its last
	// checkpoint and has not abandoned that checkpoint, it repeats Stored after Frozen.
	Frozen struct {
		Header
		Sent      []uint64
		Observed  uint64
		CutNumber uint64
		CutAt     sim.Time
		// CutDone is set if the member has completed the last cut that it started.
		CutDone bool
		// CutAgenda is the agenda of the last cut that the member started.
		CutAgenda Agenda
		// Save is the number of the last checkpoint that the member started, or 0.
		Save uint64
		// SaveAt is the simulated time of the last checkpoint that the member started.
		SaveAt sim.Time
		// SaveGivenUp is set if the member has abandoned the last checkpoint that it started.
		SaveGivenUp bool
		// Restored is set if the member has completed Retrieve.
		Restored bool
		// Floor is the highest floor that the member has received as the recorder.
		Floor sim.Time
		// Finishing is the Finish that the member has received, or nil.
		Finishing *Finish
	}
	// Full answers Settle with the state of each of the member's regions, in region order.
	Full struct {
		Header
		Regions []RegionState
		Shape   Shape
		Asides
	}
	// Report holds the reports of the member's regions that changed since its last Report. They are
	// all taken at the same moment.
	Report struct {
		Header
		Regions []lbts.Report
		Asides
	}
	// CutDone reports that the member has completed a cut, with the next event time of each of its
	// regions.
	CutDone struct {
		Header
		Number uint64
		Next   []sim.Time
		// Lookahead is the new Shape.Lookahead. Only member 0 sends it, after a change of map.
		Lookahead []sim.Duration
		Asides
		// shape is set by member 0 if the members have dealt their entities out, or have undone that.
		shape *Shape
	}
	// Recorded is the recorder's report that the results are complete.
	Recorded struct {
		Header
		Result []byte
	}
	// Broken reports that the member cannot continue: setup failed, the engine violated an
	// invariant, or the results cannot be written. Elsewhere is set if another node might succeed;
	// the job then recovers from the last checkpoint without this process.
	Broken struct {
		Header
		Reason    string
		Elsewhere bool
	}
	// Retrieved answers Retrieve once all of the member's regions are restored.
	Retrieved struct{ Header }
	// Unfit reports that a checkpoint part which the member must read is unreadable at its source.
	// Number is 0 if the source has not answered.
	Unfit struct {
		Header
		Number uint64
		Part   int
		Reason string
	}
	// Stored reports that the member's checkpoint part and its copy are durable, unless Err is set.
	Stored struct {
		Header
		Number uint64
		Part   CheckpointPart
		Err    string
	}
	// Surveyed answers Survey with samples of each of the member's regions.
	Surveyed struct {
		Header
		Cut     uint64
		Samples [][]loadbalance.Sample
	}
	// Pong answers Ping. Busy describes what the agent is doing, for the coordinator's warnings.
	Pong struct {
		Header
		Busy string
	}
)

// Agenda is what members must do at a cut besides migrating entities.
type Agenda struct {
	// Save is the number of the checkpoint to take at the cut, 0 for none.
	Save uint64
	// Last is the last committed checkpoint of the epoch, or 0. Any checkpoint that was started
	// after Last and before this cut has been abandoned. Last tells a member the outcome of its
	// previous checkpoint if the cut overtakes the log or an Abandon.
	Last uint64
	// Map is the encoded map to adopt, empty for none.
	Map string
}

// Asides is the member-wide status that accompanies a member's reports. It holds a slice, so
// compare it with reflect.DeepEqual rather than ==.
type Asides struct {
	// StopAsked is set once an entity has requested the end of the run.
	StopAsked bool
	// StopAt, unless 0, is the end of the run, at which its only region has halted by itself.
	StopAt lbts.FirstStop
	// Backlog is set while the member needs back-pressure: its observations are waiting for a slow
	// disk, or its links are full. The coordinator raises no bound beyond the largest one granted
	// until the backlog clears.
	Backlog bool
	// Observed is the number of observation frames that the member has sent.
	Observed uint64
	// Events is the number of events that the member has handled.
	Events uint64
	// Counters holds the load counters of each of the member's regions.
	Counters []loadbalance.Counters
	// Failure is the earliest model failure on the member so far, or nil.
	Failure *Failure
	// Hop, if not 0, reports that an entity has jumped beyond the ghost margins. It is the value
	// that Job.Hop must take; see Collected.Hop.
	Hop float64
	// Rollback says what has required Hop, and is empty without one.
	Rollback diagnosis.Rollback
	// Window is the member's Executor.WindowWidth.
	Window sim.Duration
	// Speculated is the member's Executor.Speculated.
	Speculated Speculated
	// Deferred is the member's Collected.Deferred.
	Deferred Deferred
	// Labels holds the labels that the member has first observed since its last Asides, and in Full
	// all that it has observed.
	Labels []sums.Label
}

// RegionState is the state of one region in a Full message.
type RegionState struct {
	Region int
	Next   sim.Time
	// Held is the largest bound that the region was granted.
	Held sim.Time
}

// Messages between members.
type (
	// Batch is a frame of events and publications. Number counts the frames from one member to
	// another. Room is spare memory before Data for the header (see Outgoing.Room), and is not
	// transmitted.
	Batch struct {
		Header
		Number uint64
		Data   []byte
		Room   []byte
	}
	// Parcel holds the entities and ghost changes that one member sends another at a cut. It is never
	// empty.
	Parcel struct {
		Header
		Number uint64
		At     sim.Time
		Agenda
		Data []byte
	}
	// Restored is a piece of the checkpoint data that a member has read for another member's
	// regions. Last marks the final piece.
	Restored struct {
		Header
		Data []byte
		Last bool
	}
	// Observed is a frame of observations for the recorder. Number counts the sender's frames.
	Observed struct {
		Header
		Number uint64
		Data   []byte
	}
	// Final is a piece of a member's part of the result. Last marks the final piece.
	Final struct {
		Header
		Data []byte
		Last bool
	}
)

// Failure describes a model's violation of a rule, or an observation that the recorder has refused.
// Failures are ordered by Time, Depth, Key and Seq.
type Failure struct {
	Time sim.Time
	// Depth counts the zero-delay events and spawns that have led up to the failed event.
	Depth uint32
	// Key and Seq are those of the failed event.
	Key, Seq uint64
	Text     string
}

// Ending is how a run ends.
type Ending byte

const (
	// EndReached means that the run reached the scenario's end time.
	EndReached Ending = iota + 1
	// EndStopped means that an entity requested the end.
	EndStopped
	// EndInterrupted means that a user requested the end.
	EndInterrupted
	// EndFailed means that a model failure ended the run.
	EndFailed
)

// Kinds of messages on the wire.
const (
	kindAssume byte = iota + 1
	kindSettle
	kindGrants
	kindCut
	kindFloor
	kindFinish
	kindPing
	kindFrozen
	kindFull
	kindReport
	kindCutDone
	kindRecorded
	kindBroken
	kindPong
	kindBatch
	kindParcel
	kindObserved
	kindFinal
	kindRetrieve
	kindAbandon
	kindRetrieved
	kindUnfit
	kindStored
	kindRestored
	kindSurvey
	kindSurveyed
	kindWindow
	kindEnvelope
	kindRelease
	kindRollCall
)

func (*Assume) kind() byte    { return kindAssume }
func (*Settle) kind() byte    { return kindSettle }
func (*Grants) kind() byte    { return kindGrants }
func (*Cut) kind() byte       { return kindCut }
func (*Floor) kind() byte     { return kindFloor }
func (*Finish) kind() byte    { return kindFinish }
func (*Ping) kind() byte      { return kindPing }
func (*Frozen) kind() byte    { return kindFrozen }
func (*Full) kind() byte      { return kindFull }
func (*Report) kind() byte    { return kindReport }
func (*CutDone) kind() byte   { return kindCutDone }
func (*Recorded) kind() byte  { return kindRecorded }
func (*Broken) kind() byte    { return kindBroken }
func (*Pong) kind() byte      { return kindPong }
func (*Batch) kind() byte     { return kindBatch }
func (*Parcel) kind() byte    { return kindParcel }
func (*Observed) kind() byte  { return kindObserved }
func (*Final) kind() byte     { return kindFinal }
func (*Retrieve) kind() byte  { return kindRetrieve }
func (*Abandon) kind() byte   { return kindAbandon }
func (*Retrieved) kind() byte { return kindRetrieved }
func (*Unfit) kind() byte     { return kindUnfit }
func (*Stored) kind() byte    { return kindStored }
func (*Restored) kind() byte  { return kindRestored }
func (*Survey) kind() byte    { return kindSurvey }
func (*Surveyed) kind() byte  { return kindSurveyed }
func (*Window) kind() byte    { return kindWindow }
func (*Envelope) kind() byte  { return kindEnvelope }
func (*Release) kind() byte   { return kindRelease }
func (*rollCall) kind() byte  { return kindRollCall }
