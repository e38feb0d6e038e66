// Package streets reads road networks as directed links between junctions, with the turns that are
// allowed among them. Positions are in the space of the run, as in package geodata.
package streets

import (
	"cmp"
	"slices"

	"github.com/simnode/simnode/internal/formats/crs"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/sim"
)

// Network is a road network. It does not change once it has been read, so handlers can share it.
type Network struct {
	Junctions []Junction
	Links     []Link
	// Backdrop holds the water, parks and other surroundings in the file, for Builder.DrawBase.
	Backdrop []sim.Figure
	// Credit is the line that the data's licence demands on every map, if any.
	Credit string
	// IsArranged is set if the positions are generated, so that directions mean nothing.
	IsArranged bool
	// Notes say what was kept and what was dropped.
	Notes    []string
	Warnings []*geodata.Problem

	conversion *crs.Conversion
	doubts     Doubts
	questions  []Question
	// formatName is that of a known format of tables, or "".
	formatName string
	zones      []Zone
	// features lists what the network uses, by the names of package feature.
	features []string
	// whole is nil unless links were dropped on islands and in one-way dead ends.
	whole *Network
	// forbidden holds the turn restrictions that Link.Next cannot express.
	forbidden [][]int32
}

// Whole returns a network with the links that n lacks because they lie on islands or in one-way
// dead ends. These links and their junctions follow those of n, which keep their indexes.
func Whole(n *Network) *Network { return cmp.Or(n.whole, n) }

// Forbidden lists the sequences of three or more links that no route may contain.
func Forbidden(n *Network) [][]int32 { return n.forbidden }

// Forbid adds a sequence to those that Forbidden lists.
func Forbid(n *Network, links ...int32) { n.forbidden = append(n.forbidden, links) }

// ConversionOf returns the conversion that was applied to a network's positions, or nil.
func ConversionOf(n *Network) *crs.Conversion { return n.conversion }

// FeaturesOf returns what setup must report about a network; see package feature.
func FeaturesOf(n *Network) []string { return n.features }

func (n *Network) use(feature string) {
	if !slices.Contains(n.features, feature) {
		n.features = append(n.features, feature)
	}
}

// Exits lists, by junction, the links that start there, in ascending order.
func Exits(n *Network) [][]int32 {
	return group(len(n.Junctions), len(n.Links), func(link int) int32 { return n.Links[link].From })
}

// Entries is like Exits for the links that end at each junction.
func Entries(n *Network) [][]int32 {
	return group(len(n.Junctions), len(n.Links), func(link int) int32 { return n.Links[link].To })
}

// group sorts the numbers from 0 to items-1 into groups, which share one allocation.
func group(groups, items int, groupOf func(item int) int32) [][]int32 {
	sizes := make([]int32, groups)
	owners := make([]int32, items)
	for i := range owners {
		owners[i] = groupOf(i)
		sizes[owners[i]]++
	}
	lists := make([][]int32, groups)
	room := make([]int32, items)
	for g, size := range sizes {
		lists[g] = room[:0:size]
		room = room[size:]
	}
	for i, g := range owners {
		lists[g] = append(lists[g], int32(i))
	}
	return lists
}

// Junction is a place where links meet or end.
type Junction struct {
	// Name is unique: the ID in the file, or else a number from 1.
	Name string
	At   sim.Vec
}

// Link is a road from one junction to the next, in one direction.
type Link struct {
	// From and To are indexes in Network.Junctions.
	From, To int32
	// Next lists the links into which a vehicle may turn at junction To, in ascending order.
	Next []int32
	// Name is the name of the street, and may be empty.
	Name string
	// Shape is the course from junction From to junction To, with the positions of both.
	Shape []sim.Vec
	// Length is in metres.
	Length float64
	// FreeTime is how many seconds the link takes without other traffic.
	FreeTime float64
	// Lanes is at least 1.
	Lanes float64
	// Capacity is the most vehicles that can leave in a second of green. It is above 0.
	Capacity float64
	// Signal is set if the link ends at traffic lights.
	Signal bool
	// B and Power define the link's travel-time function, which is that of the Bureau of Public
	// Roads: FreeTime × (1 + B × (flow / Capacity)^Power).
	B, Power float64
	// Toll is in the unit of the file.
	Toll float64
	// Closed is set only by the changes of a scenario. Readers leave closed roads out.
	Closed bool
	// Ways lists the IDs of the ways of OpenStreetMap along the link, if the file has them.
	Ways []int64
	// Island is set if the link lies outside the largest connected part of an extract.
	Island bool
	// NoFrontage is set if no trip starts or ends beside the link, as on a motorway or in a tunnel.
	NoFrontage bool
	// Local is set if the link is closed to through traffic. A route takes it only where the route
	// cannot avoid it.
	Local bool
	// OtherNames holds the numbers and further names of the road, with semicolons between them.
	OtherNames string

	// measured is set if Length is that of Shape, because the file gives none.
	measured bool
	// noSpeed is set if the file gives neither a speed nor a class, so that FreeTime is assumed.
	noSpeed bool
	// ferry is set for a ferry or a shuttle train.
	ferry bool
}

// IsFerry reports whether a link carries its travellers, so that their own speed does not matter.
func IsFerry(l *Link) bool { return l.ferry }

// IsMeasured reports whether the length of a link comes from its shape rather than from the file.
func IsMeasured(l *Link) bool { return l.measured }

// HasSpeed reports whether the free time of a link follows from the file or the profile.
func HasSpeed(l *Link) bool { return !l.noSpeed }

// HasUsualFunction reports whether a link has the B and Power that readers assume.
func HasUsualFunction(l *Link) bool { return l.B == usualB && l.Power == usualPower }
