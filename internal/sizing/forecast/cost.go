package forecast

import (
	"math"
	"time"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/sim"
)

const (
	// cutMessages is the number of consecutive messages at a cut: a report, the order to cut, the
	// parcels, and the report that the parcels have been applied.
	cutMessages = 4
	// regionWeight is the cost of an empty region at a cut, expressed as a number of entities.
	regionWeight = 16
	// itemBytes is the size of writes that take as long as one Costs.Item.
	itemBytes = 48
	// tileOverlap is the number of tiles by which the part that a node holds exceeds its share, along
	// each axis.
	tileOverlap = 1.5
)

// Time is a breakdown of the computed wall time of a run, in seconds.
type Time struct {
	// Handlers is the time of the handlers if it were divided evenly.
	Handlers float64 `json:"handlers_s"`
	// Imbalance is the extra time that the busiest worker takes in each lookahead.
	Imbalance float64 `json:"imbalance_s"`
	// Waiting is the time of the meetings or exchanges, one in each lookahead.
	Waiting float64 `json:"waiting_s"`
	// Lock is the time that the scheduler's lock adds.
	Lock float64 `json:"lock_s"`
	// Messages is the time for events and publications that go to other nodes.
	Messages  float64 `json:"messages_s"`
	Ghosts    float64 `json:"ghosts_s"`
	Cuts      float64 `json:"cuts_s"`
	Recording float64 `json:"recording_s"`
}

// Term names one summand of a Time, such as Waiting, and points to its field.
type Term struct {
	Name    string
	Seconds *float64
}

// Terms returns the parts of t.
func (t *Time) Terms() []Term {
	return []Term{
		{"handlers", &t.Handlers}, {"imbalance", &t.Imbalance}, {"waiting", &t.Waiting}, {"messages", &t.Messages},
		{"ghosts", &t.Ghosts}, {"cuts", &t.Cuts}, {"recording", &t.Recording}, {"lock", &t.Lock},
	}
}

// Total returns the sum of the parts.
func (t Time) Total() (sum float64) {
	for _, term := range t.Terms() {
		sum += *term.Seconds
	}
	return sum
}

// Time returns the computed time of a whole conservative run, if each worker has its own processor.
func (s *Sample) Time(l Layout, c choice.Costs) (all Time) {
	e := s.even()
	for i, weight := range e.weights() {
		t := e.Periods[i].time(l, c)
		for k, term := range t.Terms() {
			*all.Terms()[k].Seconds += fp.Unfused(weight * *term.Seconds)
		}
	}
	return all
}

// MostlyWaits reports whether the workers spend most of the time waiting for each other.
func (t Time) MostlyWaits() bool { return 2*(t.Imbalance+t.Waiting+t.Lock) > t.Total() }

// inSlices returns the time for which the busiest workers run time slices.
func (t Time) inSlices() float64 { return t.Handlers + t.Ghosts + t.Imbalance }

// time is the cost model: the wall time of one period in a layout.
func (p *Period) time(l Layout, c choice.Costs) (t Time) {
	handlers := p.Handlers.Seconds()
	recording := p.Recording.Seconds() + each(float64(p.Rows), c.Row)
	if l.Regions == 1 {
		return Time{Handlers: handlers, Recording: recording}
	}
	d := p.Divisions[l]
	workers := float64(l.parallel())
	events, publications := float64(p.Events), float64(p.Publications)
	handlers += fp.Unfused(c.Crowding*handlers) + p.summing()
	recording -= p.summing()
	windows := p.windows(d)
	slices := p.slices(l, windows)
	handlers += each(slices, c.Slice)
	t.Handlers = handlers / workers
	t.Ghosts = each(publications*d.Ghosts, c.Ghost) / workers
	if workers > 1 {
		uneven := p.unevenness(d, workers) + c.Straggling/workers
		share := busiest(events/windows, workers)
		if d.PolledPhases > 0 && l.Nodes > 1 {
			share = min(share, p.shareOfTurns(workers))
		}
		t.Imbalance = fp.Unfused((min(share+uneven, 1) - 1/workers) * handlers)
		t.Waiting = each(windows, c.Meeting)
	}
	// One worker of a node has the lock at a time, while the others run time slices.
	lock := each(slices, c.Lock) / float64(l.Nodes)
	t.Lock = max(lock/float64(l.Workers), lock-t.inSlices())
	cuts := 0.0
	if d.CutEvery > 0 && d.CutEvery != sim.Forever {
		cuts = p.seconds() / d.CutEvery.Seconds()
		work := each(cuts*p.surveyed(l), c.Survey+d.Locating) / float64(l.Nodes)
		t.Cuts = onWorkers(work, c.ParallelCuts, l.Workers)
	}
	recording += each(float64(p.Observations), c.Merge)
	var shared, decoding float64
	if l.Nodes > 1 {
		t.Waiting = each(windows, d.exchange(l, events/windows, c))
		t.Messages = each(fp.Unfused(events*d.RemoteEvents)+fp.Unfused(publications*d.RemoteGhosts), c.Item) / workers
		t.Messages += each((p.Changes.sent(l.Nodes, d.Dims)+p.Patches.sent(l.Nodes, d.Dims))/itemBytes, c.Item) / workers
		t.Cuts += each(cuts, cutMessages*c.OneWay()+time.Duration(cutMessages*l.Nodes)*c.Report)
		shared, decoding, recording = p.recordingOnNodes(c)
	}
	// The recorder shares the processors of one node, and no worker can outrun it.
	recorder := onWorkers(recording, c.ParallelRecording, l.Workers) + decoding/float64(l.Workers)
	t.Recording = shared/workers + max((recording+decoding)/float64(l.Workers), recorder-t.Total())
	return t
}

// unevenness returns the share of the work that the busiest worker has beyond chance. The probes of an
// even load also seem uneven. With few probes for each worker, chance gives the busiest one about one
// probe more than the normal distribution says.
func (p *Period) unevenness(d Division, workers float64) float64 {
	probes := float64(max(p.Probes, 1))
	return max(d.Busiest-busiest(probes, workers)-1/probes, 0)
}

// summing returns the seconds of p.Recording that go into counters and samples. With several regions,
// workers sum those values in their time slices.
func (p *Period) summing() float64 {
	return each(float64(p.Summed)/float64(max(p.Observations, 1)), p.Recording)
}

// recordingOnNodes returns the seconds of recording that the nodes share, those in which the
// recorder's workers decode and merge, and the recorder's others. Each node formats its rows.
func (p *Period) recordingOnNodes(c choice.Costs) (shared, decoding, rest float64) {
	others := float64(p.Observations - p.Summed)
	return each(float64(p.Rows), c.Row), each(others, c.Decode+c.Merge), p.Recording.Seconds() - p.summing()
}

// sent returns the bytes that go to other nodes. Each node's share of the tiles is taken to be a
// square or a cube, so nearly all nodes hold each tile if there are few.
func (w Writes) sent(nodes, dims int) float64 {
	if w.Tiles == 0 || dims == 0 {
		return 0
	}
	side := math.Pow(float64(w.Tiles)/float64(nodes), 1/float64(dims))
	holders := min(math.Pow(1+tileOverlap/side, float64(dims)), float64(nodes))
	return fp.Unfused(float64(w.Bytes) * (holders - 1))
}

// exchange returns how long conservative nodes lose in a window with so many events.
func (d Division) exchange(l Layout, events float64, c choice.Costs) time.Duration {
	nodes := l.Nodes
	partners := min(d.Adjoining, (5*nodes+7)/8) // in a small grid, no node is an inner one
	if partners == 0 {
		partners = int(math.Ceil(min(events*d.RemoteEvents/float64(nodes), float64(nodes))))
	}
	births := min(events*d.Announced/float64(nodes), 1)
	partners = min(max(partners, int(births*float64(nodes))), nodes-1)
	neighbours := nodes - 1
	if d.IsLocal {
		neighbours = partners
	}
	if d.PolledPhases > 0 {
		return time.Duration(d.PolledPhases * float64(c.Poll(nodes, partners)))
	}
	// Each link has goroutines of its own, so the cores of a waiting node share its messages. Models
	// with steps show no such gain.
	c.Report /= time.Duration(max(l.Workers, 1))
	switch {
	case d.HasHub && choice.SuitsHub(nodes):
		return c.Promises(nodes - 1)
	case !d.HasHub && choice.SuitsPromises(neighbours, nodes):
		return c.Promises(neighbours)
	}
	return c.Poll(nodes, partners)
}

// each returns the seconds for n things of the given cost.
func each(n float64, cost time.Duration) float64 { return fp.Unfused(n * cost.Seconds()) }

// onWorkers returns the time that work takes if the fraction share of it is divided among the
// workers (Amdahl's law).
func onWorkers(work, share float64, workers int) float64 {
	return fp.Unfused(work * (1 - share + share/float64(workers)))
}

// shareOfTurns returns the share of the busiest worker in a model with steps. The same entities
// take turns in each step, so nodes get equal numbers of them and leave nothing to chance.
func (p *Period) shareOfTurns(workers float64) float64 {
	turns := float64(max(p.Entities, 1))
	if p.Holders > 0 {
		turns = float64(p.Holders)
	}
	return math.Ceil(turns/workers) / turns
}

// windows returns how often conservative regions wait for each other.
func (p *Period) windows(d Division) float64 {
	if d.Lookahead > 0 && p.To > p.From {
		return min(p.Windows, p.seconds()/d.Lookahead.Seconds())
	}
	return p.Windows
}

// slices returns the number of time slices: one for each region and window, if there is an event.
func (p *Period) slices(l Layout, windows float64) float64 {
	return min(windows*float64(l.Regions), float64(p.Events))
}

// surveyed returns the size of a cut, in entities.
func (p *Period) surveyed(l Layout) float64 { return float64(p.Published + regionWeight*l.Regions) }

// busiest returns the expected fraction of n events that the busiest worker gets, if each event
// goes to a random worker. It assumes that the loads are normally distributed, and that the largest
// load lies at Blom's plotting position (G. Blom, "Statistical Estimates and Transformed
// Beta-Variables", 1958).
func busiest(n, workers float64) float64 {
	if !(n > 1) {
		return 1
	}
	deviations := math.Sqrt2 * math.Erfinv(2*(workers-0.375)/(workers+0.25)-1)
	mean := n / workers
	return min(max(mean+fp.Unfused(deviations*math.Sqrt(mean)), 1)/n, 1)
}
