package summary

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/node"
)

// Limit says what limited the speed of a run, since it started or was last resumed or handed over.
// It depends on wall time, so it differs from run to run.
type Limit struct {
	// By is "handlers" if they have at least two thirds of the time, and otherwise the largest of
	// the other shares: "ghosts", "cuts", "recording", "waiting" or "pages".
	By string `json:"by"`
	// WaitingFor is what most of the waiting was for: "pace", "participants", "regions" of the one
	// process, "messages" between nodes, or "node". It is empty if nothing was waited for.
	WaitingFor string `json:"waiting_for,omitempty"`
	// Node is the node that was waited for, if WaitingFor is "node".
	Node string `json:"node,omitempty"`
	// Ordered names the busiest gauges and tables if By is "recording", or that has a quarter of the
	// time. One core puts all their changes and rows in order, whereas workers sum counters and samples.
	Ordered []string `json:"ordered,omitempty"`
	// Shares is the mean over the nodes.
	Shares
	// Nodes is empty for a run in one process.
	Nodes []NodeShares `json:"nodes,omitempty"`
	// Sync is set if the run has speculated or would gain from that, or --sync was given.
	Sync *Sync `json:"sync,omitempty"`
	// Pace is set if the run has had a pace.
	Pace *Pace `json:"pace,omitempty"`
	// Copies names the cause if the regions held several ghosts for each entity.
	Copies string `json:"copies,omitempty"`
	// FewerNodes is set if the run has had more nodes than its work can use.
	FewerNodes *FewerNodes `json:"fewer_nodes,omitempty"`
	// FewRegions is set if the run had no regions for more workers.
	FewRegions *FewRegions `json:"few_regions,omitempty"`
	// Rollback names the cause if the run has repeated work, for example because a hint was wrong.
	Rollback string `json:"rollback,omitempty"`
}

// Shares divides the wall time of the workers. The parts add up to 1, but for rounding.
type Shares struct {
	Handlers  float64 `json:"handlers"`
	Ghosts    float64 `json:"ghosts"`
	Cuts      float64 `json:"cuts"`
	Recording float64 `json:"recording"`
	Waiting   float64 `json:"waiting"`
	// Pages is the least share of waiting for pages. Handlers does not include it.
	Pages float64 `json:"pages,omitempty"`
}

// NodeShares is the Shares of one node.
type NodeShares struct {
	Name string `json:"name"`
	Shares
}

// handlersLimit is the share of handlers from which nothing else is worth naming: the run could
// not be more than half as fast again without it.
const handlersLimit = 2.0 / 3

// limit returns nil if the time was not measured.
func (r Run) limit() *Limit {
	spent, outside := r.Outcome.Spent, r.outside()
	if outside == "" && r.Workers == 1 && len(spent) == 1 && spent[0].Node == "" {
		// A single worker waits for no other, so the rest is the engine's loop around the handlers.
		s := spent[0]
		s.Handlers = max(s.Handlers, min(s.Wall, r.Wall)-s.Ghosts-s.Cuts-s.Recording)
		spent = []node.Spent{s}
	}
	return newLimit(spent, r.Wall, outside)
}

// outside names what the run has mostly waited for besides itself, or returns "".
func (r Run) outside() string {
	if l := newLimit(r.Outcome.Spent, r.Wall, ""); l != nil && r.Outcome.Timing.Pace > 0 {
		return awaited(r.Outcome.Timing, l.Waiting)
	}
	if r.Scenario.Program.Journal.Live() && !r.OnlyStretches {
		return "participants"
	}
	return ""
}

// newLimit judges the times of all processes. wall is that of the run without pauses, and outside
// names what the run waits for besides itself, if anything.
func newLimit(spent []node.Spent, wall time.Duration, outside string) *Limit {
	if len(spent) == 0 || slices.ContainsFunc(spent, func(s node.Spent) bool { return min(s.Wall, wall) <= 0 }) {
		return nil
	}
	l := &Limit{Copies: copies(spent)}
	for _, s := range spent {
		shares := sharesOf(s, min(s.Wall, wall))
		for i, part := range l.parts() {
			*part.share += *shares.parts()[i].share / float64(len(spent))
		}
		if shares.round(); s.Node != "" {
			l.Nodes = append(l.Nodes, NodeShares{s.Node, shares})
		}
	}
	l.round()
	l.By = "handlers"
	if l.Handlers < handlersLimit {
		l.By = slices.MaxFunc(l.parts()[1:], byShare).name
	}
	if l.Waiting > 0 {
		l.blame(outside)
	}
	return l
}

// copies returns Limit.Copies.
func copies(spent []node.Spent) string {
	const leastEach, leastInAll = 2, 10_000
	entities, ghosts := 0, 0
	because := ""
	for _, s := range spent {
		entities, ghosts = entities+s.Entities, ghosts+s.Copies
		because = cmp.Or(because, s.CopiesBecause)
	}
	if ghosts < max(leastEach*entities, leastInAll) {
		return ""
	}
	return fmt.Sprintf("%.1f of each entity in other regions, because %s", float64(ghosts)/float64(max(entities, 1)), because)
}

// sharesOf divides the wall time into shares. Some times are estimates or overlap, so each share is
// limited to what the others leave.
func sharesOf(s node.Spent, wall time.Duration) (shares Shares) {
	left := wall
	take := func(d time.Duration) float64 {
		d = min(max(d, 0), left)
		left -= d
		return d.Seconds() / wall.Seconds()
	}
	pages := min(s.Paging.Waited, s.Handlers)
	shares.Pages = take(pages)
	shares.Handlers = take(s.Handlers - pages)
	shares.Ghosts = take(s.Ghosts)
	shares.Cuts = take(s.Cuts)
	shares.Recording, shares.Waiting = take(s.Recording), take(wall)
	return shares
}

// blame sets WaitingFor. The time that even the busiest node waits is the cost of exchanging
// messages. Any longer wait of the other nodes is a wait for the busiest one.
func (l *Limit) blame(outside string) {
	if len(l.Nodes) <= 1 || outside != "" {
		l.WaitingFor = cmp.Or(outside, "regions")
		return
	}
	busiest := slices.MinFunc(l.Nodes, func(a, b NodeShares) int { return cmp.Compare(a.Waiting, b.Waiting) })
	l.WaitingFor = "messages"
	if busiest.Waiting < l.Waiting/2 {
		l.WaitingFor, l.Node = "node", busiest.Name
	}
}

type sharePart struct {
	name  string
	share *float64
}

func byShare(a, b sharePart) int { return cmp.Compare(*a.share, *b.share) }

func (s *Shares) parts() []sharePart {
	return []sharePart{
		{"handlers", &s.Handlers}, {"ghosts", &s.Ghosts}, {"cuts", &s.Cuts}, {"recording", &s.Recording}, {"waiting", &s.Waiting},
		{"pages", &s.Pages},
	}
}

func (s *Shares) round() {
	for _, p := range s.parts() {
		*p.share = math.Round(*p.share*1000) / 1000
	}
}

// String returns the verdict, and the shares of at least 1 % from the largest down.
func (l *Limit) String() string {
	waiting := "waiting for " + l.WaitingFor
	switch l.WaitingFor {
	case "node":
		waiting += " " + l.Node
	case "pace":
		waiting = "waiting for the pace"
	case "regions":
		waiting = "waiting for other regions"
	}
	parts := l.parts()
	slices.SortStableFunc(parts, func(a, b sharePart) int { return byShare(b, a) })
	longNames := map[string]string{"waiting": waiting, "pages": "waiting for pages"}
	var list []string
	for _, p := range parts {
		if p.name != l.By { // the verdict has the long name already
			p.name = cmp.Or(longNames[p.name], p.name)
		}
		if *p.share >= 0.01 {
			list = append(list, fmt.Sprintf("%s %.0f %%", p.name, 100**p.share))
		}
	}
	if l.FewRegions != nil { // handlers take all of one worker's time, whatever keeps the others idle
		longNames["handlers"] = l.FewRegions.name()
	}
	verdict := cmp.Or(longNames[l.By], l.By) + " (" + strings.Join(list, ", ") + ")"
	if len(l.Ordered) > 0 {
		verdict += fmt.Sprintf(": one core puts all of %s in order, unlike a counter or sample", strings.Join(l.Ordered, ", "))
	}
	return verdict
}
