package forecast

import (
	"math"
	"time"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// Costs holds what the engine's own work takes, which a sample in one region cannot show.
type Costs struct {
	// Latency is the round trip between two hosts.
	Latency time.Duration
	// Message is the time from sending a small message until a worker can act on it, besides the
	// latency.
	Message time.Duration
	// Report is the time to take in one node's report or promise, in each lookahead.
	Report time.Duration
	// Meeting is what the workers of one process lose by waiting for each other in a lookahead.
	Meeting time.Duration
	// Round is what they lose in a round of speculation.
	Round time.Duration
	// Log is the time to log an event so that it can be undone, besides Copy.
	Log time.Duration
	// Copy is the time to copy 1,000 bytes of state.
	Copy time.Duration
	// Item is the time to encode, carry and decode one event, publication or observation.
	Item time.Duration
	// Ghost is the time to apply one publication to a ghost.
	Ghost time.Duration
	// Survey is the time that a cut takes for each entity that has published, besides
	// Division.Locating.
	Survey time.Duration
	// Row is the time to write one row of a file.
	Row time.Duration
	// Crowding is the share by which handlers are slower in several regions, whose time slices are
	// short and whose processors share caches.
	Crowding float64
}

// Usual returns the costs on an ordinary server. docs/commands/plan.md gives their sources.
func Usual(latency time.Duration) Costs {
	return Costs{
		Latency: latency, Message: 140 * time.Microsecond, Report: 10 * time.Microsecond, Meeting: 8 * time.Microsecond,
		Item: 400 * time.Nanosecond, Ghost: 250 * time.Nanosecond, Survey: 250 * time.Nanosecond, Row: 600 * time.Nanosecond,
		Crowding: 0.2, Round: 10 * time.Microsecond, Log: 40 * time.Nanosecond, Copy: 100 * time.Nanosecond,
	}
}

const (
	// promisingNodes is the number of nodes up to which all are neighbours that advance on promises.
	promisingNodes = 7
	// cutMessages is that number at a cut: a report, the order to cut, the parcels and the report
	// that they have been applied.
	cutMessages = 4
)

// exchange returns the seconds for which nodes wait in each lookahead: for their neighbours'
// promises, or else for a report to the coordinator and its grant, as in each round.
func (c Costs) exchange(nodes int, speculative bool) float64 {
	messages := time.Duration(2)
	if nodes <= promisingNodes && !speculative {
		messages = 1
	}
	return (messages*c.oneWay() + time.Duration(nodes)*c.Report).Seconds()
}

func (c Costs) oneWay() time.Duration { return c.Message + c.Latency/2 }

// Time divides the expected wall time of a run, in seconds.
type Time struct {
	// Handlers is the time of the handlers if it were divided evenly.
	Handlers float64 `json:"handlers_s"`
	// Imbalance is the further time of the busiest worker in each lookahead.
	Imbalance float64 `json:"imbalance_s"`
	// Waiting is the time of the meetings or exchanges, one in each lookahead.
	Waiting float64 `json:"waiting_s"`
	// Messages is the time for events and publications that go to other nodes.
	Messages  float64 `json:"messages_s"`
	Ghosts    float64 `json:"ghosts_s"`
	Cuts      float64 `json:"cuts_s"`
	Recording float64 `json:"recording_s"`
}

// Term is a part of a Time.
type Term struct {
	Name    string
	Seconds *float64
}

// Terms returns the parts of t.
func (t *Time) Terms() []Term {
	return []Term{
		{"handlers", &t.Handlers}, {"imbalance", &t.Imbalance}, {"waiting", &t.Waiting}, {"messages", &t.Messages},
		{"ghosts", &t.Ghosts}, {"cuts", &t.Cuts}, {"recording", &t.Recording},
	}
}

// Total returns the sum of the parts.
func (t Time) Total() (sum float64) {
	for _, term := range t.Terms() {
		sum += *term.Seconds
	}
	return sum
}

// Time returns the expected time of the whole run, if each worker has a processor to itself.
func (s *Sample) Time(l Layout, c Costs) Time { return s.time(l, c, false) }

// SpeculativeTime is Time for regions that speculate. Imbalance includes what is undone, since a
// region runs too far only while it would otherwise wait.
func (s *Sample) SpeculativeTime(l Layout, c Costs) Time { return s.time(l, c, true) }

func (s *Sample) time(l Layout, c Costs, speculative bool) (all Time) {
	for i, weight := range s.weights() {
		t := s.Periods[i].time(l, c, speculative)
		for k, term := range t.Terms() {
			*all.Terms()[k].Seconds += fp.Unfused(weight * *term.Seconds)
		}
	}
	return all
}

// time is the cost model: the wall time of one period in a layout.
func (p *Period) time(l Layout, c Costs, speculative bool) (t Time) {
	d, workers := p.Divisions[l], float64(l.parallel())
	events, publications := float64(p.Events), float64(p.Publications)
	each := func(n float64, cost time.Duration) float64 { return fp.Unfused(n * cost.Seconds()) }

	handlers := p.Handlers.Seconds()
	if l.Regions > 1 {
		handlers += fp.Unfused(c.Crowding * handlers)
	}
	windows, meeting := p.windows(d), c.Meeting
	if speculative {
		handlers += each(events, c.Log) + each(events*p.StateBytes/1000, c.Copy)
		// Rounds that are hardly longer than a lookahead save nothing.
		if rounds := p.rounds(d); 2*rounds <= windows {
			windows, meeting = rounds, c.Round
		}
	}
	t.Handlers = handlers / workers
	t.Ghosts = each(publications*d.Ghosts, c.Ghost) / workers
	if workers > 1 {
		// The probes of an even load also seem uneven, by chance.
		uneven := max(d.Busiest-busiest(float64(p.Probes), workers), 0)
		t.Imbalance = (min(busiest(events/windows, workers)+uneven, 1) - 1/workers) * handlers
		t.Waiting = each(windows, meeting)
	}
	cuts := 0.0
	if l.Regions > 1 && d.CutEvery > 0 && d.CutEvery != sim.Forever {
		cuts = p.seconds() / d.CutEvery.Seconds()
		t.Cuts = each(cuts*float64(p.Published), c.Survey+d.Locating) / float64(l.Nodes)
	}
	recording := p.Recording.Seconds() + each(float64(p.Rows), c.Row)
	if l.Nodes > 1 {
		t.Waiting = windows * c.exchange(l.Nodes, speculative)
		t.Messages = each(fp.Unfused(events*d.RemoteEvents)+fp.Unfused(publications*d.RemoteGhosts), c.Item) / workers
		t.Cuts += each(cuts, cutMessages*c.oneWay())
		recording += each(float64(p.Observations), c.Item)
	}
	// One goroutine records. It shares the processors of one node, and no worker can outrun it.
	t.Recording = max(recording/float64(l.Workers), recording-t.Total())
	return t
}

// busiest returns the expected share of the busiest of some workers, if each of n events falls to
// one of them at random. It takes their loads to be normal, and the largest of k such values to lie
// at Blom's plotting position (G. Blom, "Statistical Estimates and Transformed Beta-Variables", 1958).
func busiest(n, workers float64) float64 {
	if !(n > 1) {
		return 1
	}
	deviations := math.Sqrt2 * math.Erfinv(2*(workers-0.375)/(workers+0.25)-1)
	mean := n / workers
	return min(max(mean+fp.Unfused(deviations*math.Sqrt(mean)), 1)/n, 1)
}
