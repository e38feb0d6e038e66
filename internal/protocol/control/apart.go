package control

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/label"
	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
)

// Apart is what the coordinator knows of a set of entities that a scenario keeps in regions of its
// own; see sim.Apart. The set at index i of a job has sheet i+1 of the map, and the rest sheet 0.
type Apart struct {
	// Regions is the largest number of regions that the set gets, or 0 for no limit.
	Regions int `json:"regions,omitempty"`
	// Label, unless empty, is the label of the nodes that are to run those regions.
	Label string `json:"label,omitempty"`
}

// ApartOf returns the sets that a program keeps apart.
func ApartOf(p *sim.Program) (sets []Apart) {
	for _, set := range p.Apart {
		sets = append(sets, Apart{Regions: set.Regions, Label: set.Label})
	}
	return sets
}

// Labels returns the labels that the sets ask for, each once.
func Labels(sets []Apart) (labels []string) {
	for _, set := range sets {
		if set.Label != "" {
			labels = appendNew(labels, set.Label)
		}
	}
	return labels
}

func checkApart(sets []Apart) error {
	if len(sets) >= partition.MaxSheets {
		return fmt.Errorf("%d sets are kept apart: the limit is %d", len(sets), partition.MaxSheets-1)
	}
	for _, set := range sets {
		if set.Regions < 0 {
			return fmt.Errorf("a set that is kept apart has %d regions", set.Regions)
		}
	}
	for _, l := range Labels(sets) {
		if err := label.Check(l); err != nil {
			return err
		}
	}
	return nil
}

// checkSheets returns an error unless sheets and lacking suit an epoch of the job with the given
// number of regions.
func (j *Job) checkSheets(sheets []int, lacking []string, regions int) error {
	counts, err := partition.CountSheets(sheets)
	if err != nil {
		return fmt.Errorf("%.64q: %w", j.ID, err)
	}
	want := len(j.Apart) + 1
	if regions < 2 || len(j.Apart) == 0 {
		regions, want = 0, 0
	}
	if len(sheets) != regions || len(counts) != want {
		return fmt.Errorf("%.64q has %d regions in %d sheets: expected %d in %d", j.ID, len(sheets), len(counts), regions, want)
	}
	labels := Labels(j.Apart)
	if len(lacking) > len(labels) || slices.ContainsFunc(lacking, func(l string) bool { return !slices.Contains(labels, l) }) {
		return fmt.Errorf("%.64q lists missing labels that it does not require", j.ID)
	}
	return nil
}

// Untied says that regions run on nodes without their label. It returns "" if lacking, which is a
// Job.Lacking, is empty.
func Untied(lacking []string) string {
	if len(lacking) == 0 {
		return ""
	}
	return fmt.Sprintf("no usable node has the label %s, so those regions run on other nodes until one with --label %s joins, "+
		"or another job can spare it",
		strings.Join(lacking, " or "), lacking[0])
}

func (n Node) has(l string) bool { return label.Has(n.Labels, l) }

// withLabels returns names and, for each of the job's labels that none of those has, the first of
// the nodes that has it. It also returns the labels that no node has.
func (j *Job) withLabels(nodes []Node, names []string) (needed, lacking []string) {
	needed = slices.Clip(names)
	for _, l := range Labels(j.Apart) {
		switch i := slices.IndexFunc(nodes, func(n Node) bool { return n.has(l) }); {
		case i < 0:
			lacking = append(lacking, l)
		case !slices.ContainsFunc(nodes, func(n Node) bool { return n.has(l) && slices.Contains(needed, n.Name) }):
			needed = append(needed, nodes[i].Name)
		}
	}
	return needed, lacking
}

// dealer gives out the regions of an epoch, one by one.
type dealer struct {
	job   *Job
	nodes []Node
	// sets describes each sheet.
	sets []Apart
	// suits says, by sheet and node, whether the node is meant for the sheet.
	suits [][]bool
	// shares counts the regions by node and sheet, byNode by node, and bySheet by sheet.
	shares          [][]int
	byNode, bySheet []int
}

// newDealer returns a dealer for the members of an epoch. A set with a label suits the nodes that
// have it. The other sheets suit the nodes that are left, or all if none is.
func newDealer(j *Job, nodes []Node, apart []Apart) *dealer {
	d := &dealer{job: j, nodes: nodes, sets: append([]Apart{{}}, apart...), byNode: make([]int, len(nodes))}
	d.bySheet = make([]int, len(d.sets))
	left, labels := make([]bool, len(nodes)), Labels(apart)
	for i, n := range nodes {
		left[i] = !slices.ContainsFunc(labels, n.has)
		d.shares = append(d.shares, make([]int, len(d.sets)))
	}
	if !slices.Contains(left, true) {
		left = slices.Repeat([]bool{true}, len(nodes))
	}
	for _, set := range d.sets {
		suits := make([]bool, len(nodes))
		for i, n := range nodes {
			suits[i] = n.has(set.Label)
		}
		if !slices.Contains(suits, true) {
			suits = left
		}
		d.suits = append(d.suits, suits)
	}
	return d
}

// deal gives a region to every sheet and every node, and then more until there are as many as
// wanted. It returns the owner and the sheet of each.
func (d *dealer) deal(regions int) (owner, sheets []int) {
	// Sheets with a label choose first, so that the others use the nodes that those leave.
	for _, tied := range []bool{true, false} {
		for sheet, set := range d.sets {
			if tied == (set.Label != "") {
				d.give(d.leastLoaded(d.suits[sheet], true), sheet)
			}
		}
	}
	given := len(d.sets)
	for node, n := range d.byNode {
		if n == 0 {
			d.give(node, d.neediest(node))
			given++
		}
	}
	for ; given < regions; given++ {
		node := d.leastLoaded(nil, false)
		d.give(node, d.neediest(node))
	}
	for node, shares := range d.shares {
		for sheet, n := range shares {
			owner, sheets = append(owner, slices.Repeat([]int{node}, n)...), append(sheets, slices.Repeat([]int{sheet}, n)...)
		}
	}
	if len(d.sets) == 1 {
		return owner, nil
	}
	return owner, sheets
}

func (d *dealer) give(node, sheet int) {
	d.shares[node][sheet]++
	d.byNode[node]++
	d.bySheet[sheet]++
}

// leastLoaded returns the node that has the least load with one more region, of those that among
// allows, or of all if it is nil. With idleFirst, any node without a region goes before the others.
func (d *dealer) leastLoaded(among []bool, idleFirst bool) int {
	load := func(i int) float64 { return float64(d.byNode[i]+1) / d.job.weight(d.nodes[i]) }
	best := -1
	for i := range d.nodes {
		switch {
		case among != nil && !among[i]:
		case best < 0:
			best = i
		case idleFirst && (d.byNode[i] == 0) != (d.byNode[best] == 0):
			if d.byNode[i] == 0 {
				best = i
			}
		case load(i) < load(best):
			best = i
		}
	}
	return best
}

// neediest returns the sheet for a node's next region: of those that suit it and may have more, the
// one with the fewest regions there and then in all. If there is none, the node helps the rest.
func (d *dealer) neediest(node int) int {
	best, shares := -1, d.shares[node]
	for sheet, set := range d.sets {
		if !d.suits[sheet][node] || (set.Regions > 0 && d.bySheet[sheet] >= set.Regions) {
			continue
		}
		if best < 0 || cmp.Or(shares[sheet]-shares[best], d.bySheet[sheet]-d.bySheet[best]) < 0 {
			best = sheet
		}
	}
	return max(best, 0)
}
