package sweep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/record/mapdraw"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

const (
	// maxMapped is how many points have their links compared with the baseline's.
	maxMapped = 8
	// maxStreets is how many gains, and how many losses, a FlowComparison lists.
	maxStreets = 5
	// mapBytes is the share of pageBytes that the maps may take.
	mapBytes = 3_500_000
)

// FlowComparison compares the traffic of a network at a point with that at the baseline.
type FlowComparison struct {
	Point int `json:"point"`
	// Label has the settings of the point.
	Label   string `json:"label"`
	Network string `json:"network"`
	// Unit names what is counted.
	Unit string `json:"unit"`
	// Gains has, for the 5 streets that gain most, the link that gains most. It leaves out links
	// whose interval includes 0.
	Gains []LinkDifference `json:"gains"`
	// Losses is like Gains.
	Losses []LinkDifference `json:"losses"`
	// N counts the runs of the point that enter the differences.
	N int `json:"n"`
	// Delay is nil unless the runs of both points have stored the times of their trips.
	Delay *Delay `json:"delay,omitempty"`

	// figure is nil if the report has no map.
	figure *report.Figure
}

// LinkDifference is the mean traffic of a link at a point less that at the baseline.
type LinkDifference struct {
	Key  string `json:"key"`
	Name string `json:"name"`
	// Baseline is the mean traffic at the baseline.
	Baseline   Number   `json:"baseline"`
	Difference Estimate `json:"difference"`
	// Margin is nil unless the model says how far the traffic may be off.
	Margin *Margin `json:"margin,omitempty"`
}

// isClear reports whether the interval excludes 0.
func (d LinkDifference) isClear() bool {
	return d.Difference.Interval[0] > 0 || d.Difference.Interval[1] < 0
}

// flowComparer compares the traffic of links. It holds the runs of the baseline and of one other
// point at a time.
type flowComparer struct {
	*writer
	files       *linkFiles
	comparisons []FlowComparison
	notes       []string
	// room is what remains of mapBytes.
	room int
}

// compareFlows writes the files about links, unless there is nothing to compare. It must precede
// the start of summary.json, which lists the files.
func (w *writer) compareFlows(ctx context.Context, dir string) (*flowComparer, error) {
	c := &flowComparer{writer: w, files: &linkFiles{writer: w, dir: dir}, room: mapBytes}
	if w.Sweep.Baseline == nil || len(w.networks) == 0 {
		return c, nil
	}
	var points []int
	for _, p := range w.summary.Points {
		if p.Point != *w.Sweep.Baseline {
			points = append(points, p.Point)
		}
	}
	var err error
	for _, network := range slices.Sorted(maps.Keys(w.networks)) {
		if err == nil && len(points) > 0 {
			err = c.compareNetwork(ctx, network, points[:min(len(points), maxMapped)])
		}
	}
	if err := c.files.close(err); err != nil || len(c.comparisons) == 0 {
		return c, err
	}
	if len(points) > maxMapped {
		c.warnf("the traffic of links is compared at the first %d of %d points: "+
			"to map the others, sweep fewer points at a time", maxMapped, len(points))
	}
	// The CSV is last, since Python names a table by the stem of its file.
	w.summary.ExtraFiles = append(w.summary.ExtraFiles, linksMapFile, linksFile)
	return c, nil
}

func (c *flowComparer) warnf(format string, args ...any) {
	c.notes = append(c.notes, warning.Markf(warning.IncompleteOutput, linksFile, format, args...))
}

// finish completes a summary whose points have been compared.
func (c *flowComparer) finish() {
	if c.summary.Comparison != nil {
		c.summary.Comparison.Flows = c.comparisons
	}
	c.summary.AddWarnings(c.notes...)
}

func (c *flowComparer) compareNetwork(ctx context.Context, network string, points []int) error {
	base, err := c.load(ctx, *c.Sweep.Baseline, network, nil)
	if base == nil {
		return err
	}
	first := len(c.comparisons)
	var lists []mapdraw.Comparison
	for _, point := range points {
		here, err := c.load(ctx, point, network, base)
		if err != nil {
			return err
		}
		if here == nil {
			continue
		}
		list, err := c.comparePoint(here, base)
		if err != nil {
			return err
		}
		changes := differingChanges(here.network.Flows(), base.network.Flows())
		c.comparisons[len(c.comparisons)-1].Delay, err = c.Sweep.delayOf(ctx, here, base, changes)
		if err != nil {
			return err
		}
		lists = append(lists, mapdraw.Comparison{Links: list, Changes: marksOf(changes, here)})
	}
	id := fmt.Sprint("flows-", first)
	drawn, err := mapdraw.Differences(base.program, base.network, lists, id)
	for i, m := range drawn {
		c.addMap(&c.comparisons[first+i], m)
	}
	return err
}

// linkedFlows is the traffic of a network at a point, with the links to which it belongs.
type linkedFlows struct {
	*pointFlows
	program *sim.Program
	network sim.DrawnNetwork
	links   []sim.FlowLink
}

// load returns the traffic of a network at a point, or nil if there is none to compare. base is nil
// for the baseline itself.
func (c *flowComparer) load(
	ctx context.Context, point int, network string, base *linkedFlows,
) (*linkedFlows, error) {
	flows, err := c.readFlows(ctx, point, network)
	if err != nil {
		return nil, err
	}
	if c.warnOfGaps(flows, network); len(flows.runs) == 0 {
		return nil, nil
	}
	var linked *linkedFlows
	if base != nil && base.keys == flows.keys && base.network.Flows().Changes == nil {
		linked = &linkedFlows{flows, base.program, base.network, base.links}
	} else if linked, err = c.Sweep.setUpLinks(flows, network, 0); err != nil {
		c.warnf("the map of %s omits %s: %v", network, c.Sweep.label(point), err)
		return nil, nil
	}
	if linked.network.Flows().Margins != nil {
		c.warnOfMargins(flows, network)
	}
	return linked, nil
}

// warnOfMargins says if a point has no run with the margins that its network reports.
func (c *flowComparer) warnOfMargins(p *pointFlows, network string) {
	if p.unbounded < len(p.runs) {
		return
	}
	label := c.Sweep.label(p.point)
	subject := network + " with " + label
	text := warning.Markf(warning.IncompleteOutput, subject,
		"the runs with %s are from an earlier program, so no verdict on %s allows for their "+
			"remaining gaps: repeat them with sweep --fresh", label, network)
	if p.runs[0].margin != nil {
		text = warning.Markf(warning.IncompleteOutput, subject,
			"the runs with %s had no room for the margins of the links of %s, so the map does not "+
				"allow for their remaining gaps: name the streets that matter under flows", label, network)
	}
	c.notes = append(c.notes, text)
}

func (c *flowComparer) warnOfGaps(p *pointFlows, network string) {
	effect := "omits them"
	if len(p.runs) == 0 {
		effect = "is omitted"
	}
	const opening = "%d of %d runs with %s did not store the traffic of their links, so the " +
		"map of %s %s: "
	if p.unkept > 0 {
		c.warnf(opening+"if they are from an earlier program or a larger design, "+
			"repeat them with sweep --fresh", p.unkept, p.succeeded, c.Sweep.label(p.point), network, effect)
	}
	if p.tooLarge > 0 {
		c.warnf(opening+"a run stores at most %d kB, and a sweep %s links × points × runs; "+
			"use a smaller network or fewer points", p.tooLarge, p.succeeded, c.Sweep.label(p.point), network,
			effect, maxFlowBytes/1000, summary.Group(maxFlowValues))
	}
}

// setUpLinks repeats the setup of a run, because the names and courses of links are too large for
// a row. run is an index in flows.runs.
func (s *Sweep) setUpLinks(flows *pointFlows, network string, run int) (*linkedFlows, error) {
	v, err := s.Template.At(flows.point)
	if err != nil {
		return nil, err
	}
	p, err := v.Program(s.Seed(flows.point, flows.runs[run].replication))
	if err != nil {
		return nil, err
	}
	for _, n := range networksWithFlows(p) {
		if n.Title != network {
			continue
		}
		links := n.Flows().Links()
		if len(links) == len(flows.runs[0].byLink) && hashOfKeys(links) == flows.keys {
			return &linkedFlows{flows, p, n, links}, nil
		}
	}
	return nil, errors.New("its runs had different links from those that this program sets up; " +
		"repeat them with sweep --fresh")
}

// linkPair is a link with its index at a point and at the baseline, or -1 where it is missing.
type linkPair struct {
	*sim.FlowLink
	here, base int
}

// matchLinks pairs links by their keys. The baseline's links come first.
func matchLinks(here, base []sim.FlowLink) []linkPair {
	pairs := make([]linkPair, len(base))
	byKey := make(map[string]int, len(base))
	for i := range base {
		pairs[i] = linkPair{&base[i], -1, i}
		byKey[base[i].Key] = i
	}
	for i := range here {
		switch k, found := byKey[here[i].Key]; {
		case i < len(base) && base[i].Key == here[i].Key:
			pairs[i].here = i
		case found:
			pairs[k].here = i
		default:
			pairs = append(pairs, linkPair{&here[i], i, -1})
		}
	}
	return pairs
}

// comparePoint writes the links of a point, adds its comparison, and returns what its map shows.
func (c *flowComparer) comparePoint(here, base *linkedFlows) ([]mapdraw.Difference, error) {
	s, flows := c.Sweep, base.network.Flows()
	result := FlowComparison{
		Point:   here.point,
		Label:   s.label(here.point),
		Network: base.network.Title,
		Unit:    flows.Unit,
	}
	if err := c.files.startPoint(&result, base.program); err != nil {
		return nil, err
	}
	var drawn []mapdraw.Difference
	var listed []LinkDifference
	pairs := matchLinks(here.links, base.links)
	for _, pair := range pairs {
		was := s.observeLink(base.pointFlows, pair.base)
		now := s.observeLink(here.pointFlows, pair.here)
		d := LinkDifference{
			Key:        pair.Key,
			Name:       pair.Name,
			Baseline:   Number(was.runs.Mean),
			Difference: s.estimateOf(s.contrast(now, was)),
		}
		d.Margin = marginOf(now, was, d.Difference.Mean, d.Difference.Interval)
		result.N = d.Difference.N
		onEarth := flows.OnEarth
		if pair.base < 0 {
			onEarth = here.network.Flows().OnEarth
		}
		if err := c.files.add(pair.FlowLink, d, onEarth); err != nil {
			return nil, err
		}
		mean := float64(d.Difference.Mean)
		if mean == 0 || !finite(mean) {
			continue
		}
		isClear := d.isClear()
		drawn = append(drawn, mapdraw.Difference{
			Course: pair.Course, Value: mean, Clear: isClear && !d.Margin.isWithin(),
		})
		if hasInterval := finite(float64(d.Difference.Interval[0])); isClear || !hasInterval {
			listed = append(listed, d)
		}
	}
	if added, removed := len(pairs)-len(base.links), len(pairs)-len(here.links); added+removed > 0 {
		c.warnf("with %s, %s lacks %d of the baseline's links and has %d others; "+
			"a missing link counts as empty, even if its street is merely divided differently",
			c.Sweep.label(here.point), result.Network, removed, added)
	}
	result.Gains = leadingStreets(listed, 1)
	result.Losses = leadingStreets(listed, -1)
	c.comparisons = append(c.comparisons, result)
	return drawn, nil
}

// leadingStreets returns the greatest differences that have a sign, at most one for each street.
// The links along one street would otherwise fill the list. It reorders links.
func leadingStreets(links []LinkDifference, sign Number) []LinkDifference {
	// Means that differ only by rounding errors have one size.
	size := func(d LinkDifference) float64 {
		return math.Round(1e6 * float64(sign*d.Difference.Mean))
	}
	slices.SortFunc(links, func(a, b LinkDifference) int {
		return cmp.Or(cmp.Compare(size(b), size(a)), cmp.Compare(a.Key, b.Key))
	})
	leading := []LinkDifference{}
	for _, d := range links {
		if len(leading) == maxStreets || sign*d.Difference.Mean < 0 {
			break
		}
		sameStreet := func(other LinkDifference) bool { return other.Name == d.Name }
		if d.Name == "" || !slices.ContainsFunc(leading, sameStreet) {
			leading = append(leading, d)
		}
	}
	return leading
}
