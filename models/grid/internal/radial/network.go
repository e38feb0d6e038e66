// Package radial decides who has supply in a distribution network with faults. It takes faults and
// times, and knows nothing of entities or random streams.
//
// Devices divide the network into sections. A fault blocks the sections behind the device that
// clears it. Each is released when the fastest switch between it and the fault has opened, or else
// when the fault ends. A section has supply if a path of free sections leads to it from a source,
// over ties that have had time to close. All work is confined to the sections that lose or regain
// their normal supply.
package radial

import (
	"slices"

	"github.com/simnode/simnode/sim"
)

// Device is what can open a line at one of its ends.
type Device string

// The devices.
const (
	None     Device = ""
	Breaker  Device = "breaker"
	Recloser Device = "recloser"
	Fuse     Device = "fuse"
	Switch   Device = "switch"
	// Tie makes a line normally open at both ends.
	Tie Device = "tie"
	// Removed is a tie that never closes.
	Removed Device = "removed"
)

func (d Device) clearsFaults() bool { return d == Breaker || d == Recloser || d == Fuse }

// NormallyOpen reports whether a line with this device carries no power while nothing has failed.
func (d Device) NormallyOpen() bool { return d == Tie || d == Removed }

// Line holds the devices of an edge.
type Line struct {
	// Near is at the end towards the source.
	Near Device
	Far  Device
	// Switching is the time from an interruption until the devices have been operated.
	Switching sim.Duration
	DeadTime  sim.Duration
	// Failure is the probability that a device does not work when a fault calls for it.
	Failure float64
	// Key makes the failures of these devices independent of those on other lines.
	Key uint64
}

const (
	// sourceSection holds all sources, and never fails.
	sourceSection = 0
	// none stands for no link, line or section.
	none = -1
)

// link is a device between two sections.
type link struct {
	line   int
	device Device
	// upper is nearer to the source than lower, unless the link is a tie.
	upper, lower int
}

func (l link) across(section int) int { return l.upper + l.lower - section }

// section is a part of the network that no device can divide.
type section struct {
	// up is the link that normally feeds the section.
	up    int
	links []int
	buses []int
	// head is the first section of its feeder.
	head int
	// leadsToTie is set if a tie ends here or further downstream.
	leadsToTie bool
	// slowest is, for a head, the longest switching time in the feeder.
	slowest sim.Duration
}

// Network is a radial network, divided into sections. It does not change after New.
type Network struct {
	// Unprotected lists the lines that leave a source without a device that clears faults. Each has
	// been given a breaker.
	Unprotected []int

	lines    []Line
	links    []link
	sections []section
	// sectionOf is indexed by line. It is none for a line that is normally open.
	sectionOf []int
	// tieOf holds the link of each line that is a tie.
	tieOf map[int]int
}

// Flaw says why a network is not radial. One of its lists is set.
type Flaw struct {
	// Loop holds the lines of a loop in order.
	Loop []int
	// BetweenSources holds the lines that lead from one source to another.
	BetweenSources []int
	// Unsupplied holds the buses that no closed lines join to a source.
	Unsupplied []int
}

// New divides a network into sections. lines is indexed by edge, and the sources are distinct.
func New(graph *sim.Network, lines []Line, sources []int) (*Network, *Flaw) {
	arcs, flaw := orient(graph, lines, sources)
	if flaw != nil {
		return nil, flaw
	}
	n := &Network{
		lines:     lines,
		sections:  []section{{up: none}},
		sectionOf: slices.Repeat([]int{none}, len(lines)),
		tieOf:     map[int]int{},
	}
	sectionOfBus := make([]int, graph.Nodes())
	for _, a := range arcs {
		near := lines[a.Edge].Near
		if sectionOfBus[a.From] == sourceSection && !near.clearsFaults() {
			near = Breaker
			n.Unprotected = append(n.Unprotected, a.Edge)
		}
		n.sectionOf[a.Edge] = n.behind(sectionOfBus[a.From], a.Edge, near)
		far := n.behind(n.sectionOf[a.Edge], a.Edge, lines[a.Edge].Far)
		sectionOfBus[a.To] = far
		n.sections[far].buses = append(n.sections[far].buses, a.To)
	}
	for line, e := range graph.Edges() {
		if lines[line].Near == Tie {
			n.addTie(link{line, Tie, sectionOfBus[e.From], sectionOfBus[e.To]})
		}
	}
	return n, nil
}

// behind returns the section behind a device, which is a new one unless the device is None.
func (n *Network) behind(upper, line int, device Device) int {
	if device == None {
		return upper
	}
	lower := len(n.sections)
	head := n.sections[upper].head
	if upper == sourceSection {
		head = lower
	}
	n.sections = append(n.sections, section{up: len(n.links), head: head})
	n.addLink(link{line, device, upper, lower})
	return lower
}

func (n *Network) addLink(l link) {
	for _, end := range []int{l.upper, l.lower} {
		s := &n.sections[end]
		s.links = append(s.links, len(n.links))
		head := &n.sections[s.head]
		head.slowest = max(head.slowest, n.lines[l.line].Switching)
	}
	n.links = append(n.links, l)
}

func (n *Network) addTie(tie link) {
	n.tieOf[tie.line] = len(n.links)
	n.addLink(tie)
	for _, at := range []int{tie.upper, tie.lower} {
		for at != sourceSection && !n.sections[at].leadsToTie {
			n.sections[at].leadsToTie = true
			at = n.parent(at)
		}
	}
}

func (n *Network) parent(section int) int { return n.links[n.sections[section].up].upper }

// SlowestSwitching returns the longest switching time in the feeder of a line, with its ties.
func (n *Network) SlowestSwitching(line int) sim.Duration {
	if n.sectionOf[line] == none {
		return n.lines[line].Switching
	}
	return n.sections[n.sections[n.sectionOf[line]].head].slowest
}

// works reports whether a device does its job in the fault that has drawn luck.
func (n *Network) works(l link, luck uint64) bool {
	line := &n.lines[l.line]
	if line.Failure == 0 {
		return true
	}
	stream := sim.NewRand(luck, sim.EntityID(line.Key))
	return !stream.Bernoulli(line.Failure)
}

// orient returns the closed lines as arcs that lead away from the sources, nearest first.
func orient(graph *sim.Network, lines []Line, sources []int) ([]sim.Arc, *Flaw) {
	var arcs []sim.Arc
	reached := make([]bool, graph.Nodes())
	feeds := slices.Repeat([]sim.Arc{{Edge: none}}, graph.Nodes())
	for _, bus := range sources {
		reached[bus] = true
	}
	queue := slices.Clone(sources)
	for i := 0; i < len(queue); i++ {
		for _, a := range graph.Arcs(queue[i]) {
			if lines[a.Edge].Near.NormallyOpen() || a.Edge == feeds[a.From].Edge {
				continue
			}
			if reached[a.To] {
				return nil, secondPath(feeds, a)
			}
			reached[a.To] = true
			feeds[a.To] = a
			arcs = append(arcs, a)
			queue = append(queue, a.To)
		}
	}
	if len(queue) == len(reached) {
		return arcs, nil
	}
	flaw := &Flaw{}
	for bus := range reached {
		if !reached[bus] {
			flaw.Unsupplied = append(flaw.Unsupplied, bus)
		}
	}
	return nil, flaw
}

// secondPath describes an arc whose two ends both have supply already.
func secondPath(feeds []sim.Arc, closing sim.Arc) *Flaw {
	pathTo := func(bus int) (lines []int, source int) {
		for ; feeds[bus].Edge != none; bus = feeds[bus].From {
			lines = append(lines, feeds[bus].Edge)
		}
		slices.Reverse(lines)
		return lines, bus
	}
	out, source := pathTo(closing.From)
	back, otherSource := pathTo(closing.To)
	for len(out) > 0 && len(back) > 0 && out[0] == back[0] {
		out, back = out[1:], back[1:]
	}
	slices.Reverse(back)
	lines := slices.Concat(out, []int{closing.Edge}, back)
	if source != otherSource {
		return &Flaw{BetweenSources: lines}
	}
	return &Flaw{Loop: lines}
}
