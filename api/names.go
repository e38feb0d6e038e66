package api

import "github.com/simnode/simnode/internal/protocol/control"

// Phase is the phase of a job or a run. Its method Ended reports whether it is Done or Failed.
type Phase = control.Phase

// The phases. Initialising includes the wait for nodes and for other jobs. A Suspending job takes
// its final checkpoint, and a Suspended one has no nodes.
const (
	Initialising = control.Initialising
	Running      = control.Running
	Paused       = control.Paused
	Stopping     = control.Stopping
	Suspending   = control.Suspending
	Suspended    = control.Suspended
	Done         = control.Done
	Failed       = control.Failed
)

// Spec holds the settings of a job, as the message Spec of simnode.proto describes them.
type Spec = control.Spec

// Checkpoints is the type of Spec.Checkpoints, as the message Checkpoints describes it.
type Checkpoints = control.Checkpoints

// NodeRole is "both", "coordinator" or "worker".
type NodeRole = control.Role
