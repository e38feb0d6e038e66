package harness

import (
	"time"

	"github.com/simnode/simnode/sim"
)

// Costs holds the times that a cluster takes besides its handlers. The zero value takes none. Those
// for each byte are in nanoseconds.
type Costs struct {
	// Latency is the time from the end of sending a message to its arrival.
	Latency time.Duration
	// Message and Byte are the processor time of a link at either end of a message.
	Message time.Duration
	Byte    float64
	// Cut is the time of a member's share of any cut, and Survey adds to it for each of its entities.
	Cut, Survey time.Duration

	// Protocol is the time of the state machines and the scheduler for a message that arrives.
	Protocol time.Duration
	// FrameByte is for encoding an event frame, and again for applying it. ParcelByte is the same
	// for a parcel.
	FrameByte, ParcelByte float64
	// Sample is the coordinator's time for each sample of a plan.
	Sample time.Duration
	// RecordedByte is the recorder's time for observations. If it is 0, none are made.
	RecordedByte float64
	// CheckpointEvery is the simulated time between checkpoints, or 0 for none.
	CheckpointEvery sim.Duration
	// Save is the time to write an entity and its copy, and Sync the wait for the disk afterwards.
	Save, Sync time.Duration
	// LeaderWorks puts the coordinator on a member, rather than on a node of its own.
	LeaderWorks bool
}

// Network returns the costs of the links and of surveying entities at a cut, and no others.
func Network() Costs {
	return Costs{Latency: 100 * time.Microsecond, Message: 16 * time.Microsecond, Byte: 1.4, Survey: 800 * time.Nanosecond}
}

// Whole adds the engine's own time, recording, checkpoints and a leader that works to Network.
// These costs are from the benchmarks Tolls, Move, ObservationFrames and Checkpoint of package
// node, and Coordinator of package control.
func Whole(checkpointEvery sim.Duration) Costs {
	c := Network()
	c.Protocol = 4 * time.Microsecond
	c.FrameByte = 3  // 400 ns to carry a publication of about 110 bytes, and 260 to show it
	c.ParcelByte = 8 // 6 µs for a migration of about 380 bytes
	c.Sample = 1700 * time.Nanosecond
	c.RecordedByte = 47 // 455 ns for a value of 9.6 bytes
	c.CheckpointEvery = checkpointEvery
	c.Save, c.Sync = 2700*time.Nanosecond, 5*time.Millisecond
	c.LeaderWorks = true
	return c
}

// OfScenarios returns the costs for a Scenario: those of Whole, without the work that is then measured.
func OfScenarios() Costs {
	c := Whole(0)
	c.Survey = 0
	c.ParcelByte = 0
	c.RecordedByte = 0
	return c
}

// forBytes returns the time of so many bytes.
func forBytes(n int, each float64) time.Duration { return time.Duration(float64(n) * each) }
