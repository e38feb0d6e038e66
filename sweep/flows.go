package sweep

import (
	"bytes"
	"compress/flate"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/sim"
)

const (
	// maxFlowValues is how many totals of links the rows of one sweep hold together.
	maxFlowValues = 20_000_000
	// maxFlowBytes limits the totals of one row, so that the row fits into a message of a cluster.
	maxFlowBytes = 160_000
)

// RunFlows is the traffic of one network in one run. Rows have it also in a sweep without a
// baseline, so that adding a baseline repeats no run.
type RunFlows struct {
	Network string `json:"network"`
	Links   int    `json:"links"`
	// Keys is a hash of the keys of the links, in their order. It is empty in a replication that
	// keeps no totals.
	Keys string `json:"keys,omitempty"`
	// Totals holds a deflated varint for each link. It is empty if it would be too large.
	Totals []byte `json:"totals,omitempty"`
	// Scale is the factor by which the totals were made whole.
	Scale float64 `json:"scale,omitempty"`
	// Trips is zero if the model reports none, or none has arrived.
	Trips replicate.Trips `json:"trips,omitzero"`
	// Margin is that of the mean time of the trips. It is nil if the model reports no margins.
	Margin *sim.Margin `json:"margin,omitempty"`
	// LinkMargins is like Totals, with the margins of the links rounded up to whole numbers.
	LinkMargins []byte `json:"link_margins,omitempty"`
}

// runsWithFlows returns how many of the first replications of a point keep their totals, given the
// flows of any of them. The number is even, so that antithetic pairs stay whole.
func (s *Sweep) runsWithFlows(flows []RunFlows) int {
	links := 0
	for _, f := range flows {
		links += f.Links
	}
	return maxFlowValues / max(links, 1) / s.Template.Points &^ 1
}

// setFlows keeps the totals that a run of p has had, by network.
func (s *Sweep) setFlows(row *Row, p *sim.Program, result replicate.Result) error {
	totals := result.Flows
	if len(totals) == 0 || len(s.Template.Factors) == 0 {
		return nil
	}
	networks := networksWithFlows(p)
	flows := make([]RunFlows, len(networks))
	for i, n := range networks {
		flows[i] = RunFlows{Network: n.Title, Links: len(totals[n.Title]), Trips: result.Trips[n.Title]}
		if m, has := result.FlowMargins[n.Title]; has {
			flows[i].Margin = &m.Seconds
		}
	}
	if row.Replication >= s.runsWithFlows(flows) {
		row.Flows = flows
		return nil
	}
	room := maxFlowBytes
	for i, n := range networks {
		f := &flows[i]
		links := n.Flows().Links()
		if len(links) != f.Links {
			return fmt.Errorf("model %s: network %s has %d links and %d flows: expected one flow per link",
				p.Model.Name, n.Title, len(links), f.Links)
		}
		f.Keys = hashOfKeys(links)
		if f.setTotals(totals[n.Title]); len(f.Totals) > room {
			f.Totals = nil
		}
		room -= len(f.Totals)
	}
	for i := range flows {
		if f := &flows[i]; f.Margin != nil && f.Totals != nil {
			if f.setLinkMargins(result.FlowMargins[f.Network].Links); len(f.LinkMargins) > room {
				f.LinkMargins = nil
			}
			room -= len(f.LinkMargins)
		}
	}
	row.Flows = flows
	return nil
}

func networksWithFlows(p *sim.Program) []sim.DrawnNetwork {
	hasNone := func(n sim.DrawnNetwork) bool { return n.Flows() == nil }
	return slices.DeleteFunc(p.DrawnNetworks(), hasNone)
}

func hashOfKeys(links []sim.FlowLink) string {
	keys := make([]string, len(links))
	for i, l := range links {
		keys[i] = l.Key
	}
	return fingerprint(keys)
}

func hasTotals(flows []RunFlows) bool {
	return slices.ContainsFunc(flows, func(f RunFlows) bool { return len(f.Totals) > 0 })
}

func hasMargins(flows []RunFlows) bool {
	return slices.ContainsFunc(flows, func(f RunFlows) bool { return f.Margin != nil })
}

// setLinkMargins takes nil for margins of 0.
func (f *RunFlows) setLinkMargins(sizes []float64) {
	whole := make([]float64, f.Links)
	for i, size := range sizes {
		whole[i] = math.Ceil(size)
	}
	f.LinkMargins = packLinks(whole, 1)
}

func (f *RunFlows) setTotals(totals []float64) {
	f.Scale = 1
	if slices.ContainsFunc(totals, func(x float64) bool { return x != math.Trunc(x) }) {
		f.Scale = 100
	}
	f.Totals = packLinks(totals, f.Scale)
}

func packLinks(values []float64, scale float64) []byte {
	var plain []byte
	for _, x := range values {
		plain = binary.AppendUvarint(plain, uint64(math.Round(x*scale)))
	}
	// The level is valid, and a Buffer does not fail. Lower levels take a tenth more for a large city.
	var packed bytes.Buffer
	w, _ := flate.NewWriter(&packed, flate.BestCompression)
	_, _ = w.Write(plain)
	_ = w.Close()
	return packed.Bytes()
}

// totals returns the total of each link, or nil if the row has none or they cannot be read.
func (f *RunFlows) totals() []float64 { return f.unpackLinks(f.Totals, f.Scale) }

// unpackLinks is the inverse of packLinks. It returns nil if it fails.
func (f *RunFlows) unpackLinks(packed []byte, scale float64) []float64 {
	limit := binary.MaxVarintLen64 * int64(min(f.Links, maxFlowValues))
	plain, err := io.ReadAll(io.LimitReader(flate.NewReader(bytes.NewReader(packed)), limit))
	if err != nil || f.Links < 0 || len(plain) < f.Links || !(scale > 0) {
		return nil
	}
	totals := make([]float64, f.Links)
	for i := range totals {
		x, size := binary.Uvarint(plain)
		if size <= 0 {
			return nil
		}
		totals[i] = float64(x) / scale
		plain = plain[size:]
	}
	return totals
}

// pointFlows is the traffic of one network in the runs of a point.
type pointFlows struct {
	point int
	// keys is the RunFlows.Keys of all runs.
	keys string
	runs []runTotals
	// arrived and tripTime observe the runs that have trips, with or without totals.
	arrived, tripTime *observed
	// succeeded counts all successful runs of the point, also those without totals.
	succeeded int
	// unkept counts the runs whose rows should have totals, but were stored by another program or
	// for a larger design. tooLarge counts those whose totals exceed a limit.
	unkept, tooLarge int
	// unbounded counts the runs with totals that lack the margins of their links.
	unbounded int
}

type runTotals struct {
	replication int
	byLink      []float64
	// margins is nil if the row has none. margin gives their setting.
	margins []float64
	margin  *sim.Margin
}

// readFlows returns the traffic of a network at a point. It ignores totals that a smaller design
// has kept beyond runsWithFlows, so that results do not depend on the history of the ledger.
func (d *Drive) readFlows(ctx context.Context, point int, network string) (*pointFlows, error) {
	p := &pointFlows{point: point, arrived: d.Sweep.newObserved(), tripTime: d.Sweep.newObserved()}
	return p, d.eachRow(ctx, point, int(d.counts[point]), func(r Row) error {
		if r.Error != "" {
			return nil
		}
		p.succeeded++
		i := slices.IndexFunc(r.Flows, func(f RunFlows) bool { return f.Network == network })
		if i < 0 {
			p.unkept++
			return nil
		}
		if trips := r.Flows[i].Trips; trips.Arrived > 0 {
			p.arrived.observe(r.Replication, trips.Arrived)
			p.tripTime.observe(r.Replication, trips.Seconds)
			if m := r.Flows[i].Margin; m != nil {
				p.tripTime.margins.add(*m)
			}
		}
		p.add(r.Replication, &r.Flows[i], d.Sweep.runsWithFlows(r.Flows))
		return nil
	})
}

// add adds a successful run of a point at which the first keeping replications keep their totals.
func (p *pointFlows) add(replication int, f *RunFlows, keeping int) {
	switch {
	case keeping == 0:
		p.tooLarge++
	case replication >= keeping:
	case f.Keys != "" && len(f.Totals) == 0:
		p.tooLarge++
	default:
		totals := f.totals()
		otherLinks := len(p.runs) > 0 && (f.Keys != p.keys || f.Links != len(p.runs[0].byLink))
		if totals == nil || otherLinks {
			p.unkept++
			return
		}
		p.keys = f.Keys
		run := runTotals{replication: replication, byLink: totals, margin: f.Margin}
		if f.Margin != nil {
			run.margins = f.unpackLinks(f.LinkMargins, 1)
		}
		if run.margins == nil {
			p.unbounded++
		}
		p.runs = append(p.runs, run)
	}
}

// observeLink returns the observations of a link. A link of -1 is one that the point does not
// have, and carries nothing.
func (s *Sweep) observeLink(p *pointFlows, link int) *observed {
	o := s.newObserved()
	for _, run := range p.runs {
		total := 0.0
		if link >= 0 {
			total = run.byLink[link]
		}
		o.observe(run.replication, total)
		if link >= 0 && run.margins != nil {
			m := *run.margin
			m.Size = run.margins[link]
			o.margins.add(m)
		}
	}
	return o
}
