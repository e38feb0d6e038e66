// Package choice decides how many regions a run has, and whether they speculate. It is used by
// single-process runs, by the coordinator of a cluster and by the plan command. The package only
// computes: its callers measure the run.
package choice

import (
	"time"

	"github.com/simnode/simnode/internal/base/tree"
)

// Costs holds the time costs of the engine's own operations.
type Costs struct {
	// Latency is the round trip between two hosts.
	Latency time.Duration
	// Message is the time from sending a small message until a worker can act on it, besides the
	// latency.
	Message time.Duration
	// Report is the processor time for sending or receiving one report or frame.
	Report time.Duration
	// Meeting is what the workers of one process lose by waiting for each other in a window.
	Meeting time.Duration
	// Round is what the workers lose in a round of speculation.
	Round time.Duration
	// Log is the time to log an event so that it can be undone, besides Copy.
	Log time.Duration
	// Copy is the time to copy 1,000 bytes of state.
	Copy time.Duration
	// Item is the time to encode, carry and decode one event or publication.
	Item time.Duration
	// Decode is the time in which the recorder receives and decodes one observation.
	Decode time.Duration
	// Ghost is the time to apply one publication to a ghost.
	Ghost time.Duration
	// Slice is the overhead of a time slice, not counting its events and Lock.
	Slice time.Duration
	// Lock is the time for which a time slice holds the scheduler's lock.
	Lock time.Duration
	// Survey is the time that a cut takes for each entity that has published, besides the time to
	// locate the entity.
	Survey time.Duration
	// Merge is the extra time for each observation if there are several regions.
	Merge time.Duration
	// Row is the time to write one row of a file.
	Row time.Duration
	// Crowding is the share by which handlers are slower in several regions, whose time slices are
	// short and whose processors share caches.
	Crowding float64
	// Straggling is the share by which the slowest worker of a window exceeds the mean, beyond what
	// its number of events explains.
	Straggling float64
	// ParallelCuts is the share of a cut that divides among the workers of a process.
	ParallelCuts float64
	// ParallelRecording is the share of merging and recording that divides among the workers.
	ParallelRecording float64
}

// Usual returns the costs on an ordinary server. They are the defaults for unmeasured costs.
func Usual(latency time.Duration) Costs {
	return Costs{
		Latency:      latency,
		Message:      140 * time.Microsecond,
		Report:       10 * time.Microsecond,
		Meeting:      8 * time.Microsecond,
		Round:        10 * time.Microsecond,
		Log:          30 * time.Nanosecond,
		Copy:         100 * time.Nanosecond,
		Item:         400 * time.Nanosecond,
		Decode:       60 * time.Nanosecond,
		Ghost:        250 * time.Nanosecond,
		Lock:         time.Microsecond,
		Survey:       250 * time.Nanosecond,
		Row:          600 * time.Nanosecond,
		Crowding:     0.2,
		ParallelCuts: 0.9,
	}
}

// OneWay returns the time that a small message takes between two nodes.
func (c Costs) OneWay() time.Duration { return c.Message + c.Latency/2 }

// Promises returns how long a node loses in each window by exchanging promises with its neighbours.
func (c Costs) Promises(neighbours int) time.Duration {
	return c.OneWay() + time.Duration(2*neighbours)*c.Report
}

// Poll returns the same for a poll, which goes up a tree and down again. Meanwhile each node sends
// frames to so many partners.
func (c Costs) Poll(nodes, partners int) time.Duration {
	links, children := tree.Of(nodes).Path()
	return time.Duration(2*links)*c.OneWay() + time.Duration(2*(links*children+partners))*c.Report
}

// saving returns the time needed to save the given number of bytes of state.
func (c Costs) saving(bytes uint64) time.Duration { return time.Duration(bytes/1000) * c.Copy }

// SavesCheaply reports whether speculation could beat one region that has done the given work,
// although it must save a state for each event.
func (c Costs) SavesCheaply(w Work, stateBytes uint64) bool {
	waiting := time.Duration(w.Events) * waitingEventTime
	return c.saving(w.Events*stateBytes) <= max(waiting, w.Busy/4)
}
