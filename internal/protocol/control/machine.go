package control

import "github.com/simnode/simnode/internal/protocol/team"

// Input is an event that is passed to a Coordinator or an Agent.
type Input interface{ input() }

// Inputs of both the Coordinator and the Agent.
type (
	// Applied delivers a new version of the replicated state. State is immutable.
	Applied struct{ State *State }
	// Heard delivers a received message, with the sender's node name and boot ID.
	Heard struct {
		From, Boot string
		Message    Message
	}
	// Tick signals that wall time has passed. A Coordinator and an Agent each need several ticks
	// per second.
	Tick struct{}
)

// Inputs of a Coordinator.
type (
	// Lead signals that this node has become the leader and has applied the whole log. Term is the
	// Raft term.
	Lead struct{ Term uint64 }
	// Follow signals that this node is no longer the leader.
	Follow struct{}
	// Members lists the nodes that gossip knows, sorted by name.
	Members struct{ Nodes []Node }
	// Shrunk gives the number of worker nodes of a cluster that has been made smaller. It limits
	// Config.ExpectedNodes.
	Shrunk struct{ Workers int }
)

// Inputs of an Agent, which report on the executor's background operations. Epoch is the epoch in
// which the operation was started.
type (
	// Prepared completes Executor.Prepare. Err is empty on success. Elsewhere is set if another
	// node might succeed.
	Prepared struct {
		Epoch     uint64
		Err       string
		Elsewhere bool
	}
	// Progress signals that Executor.Collect has something to return, usually because regions have
	// run.
	Progress struct{ Epoch uint64 }
	// FinalPart is a piece of this member's part of the result.
	FinalPart struct {
		Epoch uint64
		Data  []byte
		Last  bool
	}
	// Recording completes the recorder's work with the job's result or at any time with an error.
	// Elsewhere is set if another node might succeed.
	Recording struct {
		Epoch     uint64
		Result    []byte
		Err       string
		Elsewhere bool
	}
	// RestorePiece is a piece of the data that Executor.Retrieve has read for the regions of member
	// To. Last marks the final piece.
	RestorePiece struct {
		Epoch uint64
		To    int
		Data  []byte
		Last  bool
	}
	// RestoreEnded reports that all of this member's regions are restored, unless Err is set.
	RestoreEnded struct {
		Epoch     uint64
		Err       string
		Elsewhere bool
	}
	// Unreadable reports that this member cannot read a checkpoint part from its assigned source.
	// Number is 0 if the source has not answered, which says nothing about its copy.
	Unreadable struct {
		Epoch, Number uint64
		Part          int
		Reason        string
	}
	// Saved completes Executor.Checkpoint: the part and its copy are durable, unless Err is set.
	// The agent fills in Part.Member and Part.Boot.
	Saved struct {
		Epoch, Number uint64
		Part          CheckpointPart
		Err           string
	}
)

// Node is a node as gossip knows it.
type Node struct {
	Name, Boot string
	Role       Role
	// Workers is the number of regions that the node can run concurrently.
	Workers int
	// Alive is false if gossip suspects that the node is dead.
	Alive bool
	// Leaving is set if the node has announced that it is leaving the cluster.
	Leaving bool
	// Draining is set if the node still works but wants to give up its regions.
	Draining bool
	// Capacity is the relative speed of one of the node's workers, 0 if unspecified, or NoCapacity.
	Capacity float64
	// Labels holds the node's labels, separated by commas; see Apart.
	Labels string
	// Program identifies the node's program, or is empty; see Job.Programs.
	Program team.Program
	Health
}

// NoCapacity is the capacity of a node that takes no regions. MinCapacity and MaxCapacity bound the
// capacity of any other node.
const (
	NoCapacity  = -1
	MinCapacity = 0.001
	MaxCapacity = 1000
)

// ValidCapacity reports whether x can be a Node's Capacity.
func ValidCapacity(x float64) bool {
	return x == 0 || x == NoCapacity || (x >= MinCapacity && x <= MaxCapacity)
}

// Role determines whether a node votes in Raft, owns regions, or both.
type Role string

// The roles of a node. By default it both coordinates (votes in Raft) and works (owns regions).
const (
	Both        Role = "both"
	Coordinates Role = "coordinator"
	Works       Role = "worker"
)

// Output is an action that a Coordinator or an Agent asks its caller to perform.
type Output interface{ output() }

type (
	// Send puts a message on the link to a node, which may be the local one. If Boot is not empty,
	// the message waits until the link is connected to the process with that boot ID. Otherwise it
	// could be lost: a link that connects to a new process drops the messages that the old one had
	// not received, and they are never resent.
	Send struct {
		To, Boot string
		Message  Message
	}
	// Propose asks to append a command to the log. The proposal may be lost, or be applied after it
	// seemed lost; the command's Key makes it idempotent.
	Propose struct{ Command Command }
	// Note is a log message for the operator. Fields holds alternating keys and values.
	Note struct {
		Level  Level
		Text   string
		Fields []string
	}
)

// Level is the severity of a Note.
type Level byte

// Levels of notes.
const (
	Info Level = iota
	Warn
	Alarm
)

func (Applied) input()   {}
func (Heard) input()     {}
func (Tick) input()      {}
func (Lead) input()      {}
func (Follow) input()    {}
func (Members) input()   {}
func (Shrunk) input()    {}
func (Prepared) input()  {}
func (Progress) input()  {}
func (FinalPart) input() {}
func (Recording) input() {}

func (RestorePiece) input() {}
func (RestoreEnded) input() {}
func (Unreadable) input()   {}
func (Saved) input()        {}

func (Send) output()    {}
func (Propose) output() {}
func (Note) output()    {}
