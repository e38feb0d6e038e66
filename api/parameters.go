package api

import "github.com/simnode/simnode/scenario"

// ParametersCall is the call of a job's view that returns Parameters.
const ParametersCall = "parameters"

// Parameters says how a run was made.
type Parameters struct {
	Parameters []scenario.Parameter `json:"parameters"`
	// Fixed says why the view cannot run it again. It is empty if the view can.
	Fixed string `json:"fixed,omitempty"`
	// Command gives the same run in a POSIX shell. It is empty if Fixed is not.
	Command string `json:"command,omitempty"`
	// Origin is the job from which this one was run again, if any.
	Origin string `json:"origin,omitempty"`
}
