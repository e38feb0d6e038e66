package streets

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"
	"sync"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/boxindex"
	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/geo/osm"
	"github.com/simnode/simnode/sim"
)

// isLink reports whether a feature is a link as simnode writes it to NAME_links.geojson.
func isLink(f geodata.Feature) bool {
	return f.Has("from") && f.Has("to") && f.Has("capacity_per_h") && f.Has("free_time_s")
}

// linkTurns is what a link's feature says about turns. Links have the numbers of the file.
type linkTurns struct {
	number       int64
	noTurnInto   []int64
	noRouteAlong [][]int64
}

// linkFeature reads the properties of a link, and keeps the first problem.
type linkFeature struct {
	*geodata.Feature
	err error
}

func (f *linkFeature) fail(key, expected string) {
	if f.err == nil {
		f.err = f.Problemf("expected "+expected, "%s is %s", key, flaw.Quote(f.Tag(key)))
	}
}

func (f *linkFeature) number(key string, usual float64) float64 {
	if !f.Has(key) {
		return usual
	}
	x, ok := numbers(f.Tag(key))
	if !ok || x[0] < 0 {
		f.fail(key, "a number from 0 to 1e12")
		return usual
	}
	return x[0]
}

func (f *linkFeature) flag(key string, usual bool) bool {
	value, err := strconv.ParseBool(cmp.Or(f.Tag(key), strconv.FormatBool(usual)))
	if err != nil {
		f.fail(key, "true or false")
	}
	return value
}

func (f *linkFeature) list(key, example string, into any) {
	if f.Has(key) && json.Unmarshal([]byte(f.Tag(key)), into) != nil {
		f.fail(key, "link numbers, as in "+example)
	}
}

// link returns the link without its junctions and turns. Its capacity is 0 if it is closed.
func (f *linkFeature) link(b *builder) Link {
	l := Link{
		Name:       f.Tag("name"),
		Shape:      slices.Concat(f.Lines...),
		Signal:     f.flag("signal", false) || f.flag("at_lights", false),
		B:          f.number("b", usualB),
		Power:      f.number("power", usualPower),
		Toll:       f.number("toll", 0),
		Ways:       waysOf(f.Tag),
		Island:     f.flag("island", false),
		NoFrontage: !f.flag("frontage", true),
		Local:      f.flag("local", false),
		OtherNames: f.Tag("other_names"),
		ferry:      f.flag("ferry", false),
	}
	l.Length = f.number("length_m", b.length(l.Shape...))
	l.FreeTime = f.number("free_time_s", l.Length/usualSpeed)
	lanes := f.number("lanes", 1)
	l.Lanes = min(max(lanes, 1), 1e6)
	l.Capacity = f.number("capacity_per_h", l.Lanes*laneCapacity*hour) / hour
	if lanes == 0 || f.flag("closed", false) {
		l.Capacity = 0
	}
	return l
}

func (f *linkFeature) turns() linkTurns {
	t := linkTurns{number: int64(f.number("link", 0))}
	f.list("no_turn_into", "[4, 7]", &t.noTurnInto)
	f.list("no_route_along", "[[4, 7]]", &t.noRouteAlong)
	slices.Sort(t.noTurnInto)
	return t
}

// readLinks reads the links that simnode has written, to which a user may have added lines.
func (b *builder) readLinks(features []geodata.Feature, joinWithin float64) error {
	junction := b.addJunctions()
	nameAt := b.junctionNames(features, joinWithin)
	var turns []linkTurns
	var others, closed, added int
	for i := range features {
		f := linkFeature{Feature: &features[i]}
		if len(f.Lines) == 0 || len(f.Lines[0]) < 2 {
			others++
			continue
		}
		l, t := f.link(b), f.turns()
		if f.err != nil {
			return f.err
		} else if l.Capacity == 0 {
			closed++
			continue
		} else if !isLink(features[i]) {
			added++
		}
		end := func(key string, at sim.Vec) int32 {
			known := len(b.Junctions)
			name := f.Tag(key)
			if name == "" {
				name = nameAt(at)
			}
			j := junction(name)
			if int(j) == known {
				b.Junctions[j].At = at
			}
			return j
		}
		l.From = end("from", l.Shape[0])
		l.To = end("to", l.Shape[len(l.Shape)-1])
		if len(l.Ways) > 0 {
			b.Credit = osm.Credit
		}
		b.Links = append(b.Links, l)
		turns = append(turns, t)
	}
	if others > 0 {
		b.losef("skipped %d of %d features that are not roads", others, len(features))
	}
	if closed > 0 {
		b.losef("skipped %s with a capacity or lanes of 0, or closed", wording.Counted(closed, "link"))
	}
	if added > 0 {
		b.losef("guessed from, to, free_time_s or capacity_per_h of %s, in the direction drawn",
			wording.Counted(added, "link"))
	}
	b.straighten()
	// A file that has neither property says nothing about turns, and gets the usual ones.
	hasTurns := func(f geodata.Feature) bool { return f.Has("key") || f.Has("no_turn_into") }
	if !slices.ContainsFunc(features, hasTurns) {
		return b.finish(false)
	}
	return b.finishLinks(turns)
}

// junctionNames returns a function that names the junction at the end of a line without names: the
// nearest that lies within so many metres, or else a new one.
func (b *builder) junctionNames(features []geodata.Feature, within float64) func(at sim.Vec) string {
	names := map[[2]int64]string{}
	var ends []sim.Vec
	for _, f := range features {
		if len(f.Lines) == 0 || len(f.Lines[0]) == 0 {
			continue
		}
		line := slices.Concat(f.Lines...)
		ends = append(ends, line[0], line[len(line)-1])
		if isLink(f) && len(f.Lines) == 1 {
			names[geodata.VertexKey(line[0], b.Earth)] = f.Tag("from")
			names[geodata.VertexKey(line[len(line)-1], b.Earth)] = f.Tag("to")
		}
	}
	index := sync.OnceValue(func() *boxindex.Index {
		return new(boxindex.New(len(ends), func(i int) boxindex.Box { return boxindex.At(ends[i].X, ends[i].Y) }))
	})
	return func(at sim.Vec) string {
		key := geodata.VertexKey(at, b.Earth)
		if names[key] != "" {
			return names[key]
		}
		nearest, least := "", math.Inf(1)
		visitAlong(index(), at, at, within, b.Earth, func(i int) {
			name, gap := names[geodata.VertexKey(ends[i], b.Earth)], fp.Norm(offset(at, ends[i], b.Earth))
			if name != "" && gap <= within && cmp.Or(cmp.Compare(gap, least), cmp.Compare(name, nearest)) < 0 {
				nearest, least = name, gap
			}
		})
		if nearest != "" {
			b.use(feature.JoinedEnds)
		}
		names[key] = cmp.Or(nearest, fmt.Sprintf("%.9g %.9g", at.X, at.Y))
		return names[key]
	}
}

// finishLinks gives the links the turns that the file states, and sets its islands aside.
func (b *builder) finishLinks(turns []linkTurns) error {
	exits, err := b.checkedExits()
	if err != nil {
		return err
	}
	b.eachLink(func(i int, l *Link) {
		b.allow(i, exits[l.To], func(next int32) bool {
			_, banned := slices.BinarySearch(turns[i].noTurnInto, turns[next].number)
			return !banned
		})
	})
	numbered := map[int64]int32{}
	for i, t := range slices.Backward(turns) {
		numbered[t.number] = int32(i)
	}
	for i, t := range turns {
		for _, numbers := range t.noRouteAlong {
			links := []int32{int32(i)}
			for _, number := range numbers {
				if link, exists := numbered[number]; exists {
					links = append(links, link)
				}
			}
			if len(numbers) < 2 {
				return problemf(0, "put a single link into no_turn_into",
					"no_route_along of link %d has a list of fewer than two links", t.number)
			} else if len(links) > len(numbers) { // No route can follow a link that is gone.
				b.forbid(links)
			}
		}
	}
	if !slices.ContainsFunc(b.Links, func(l Link) bool { return !l.Island }) {
		for i := range b.Links {
			b.Links[i].Island = false
		}
	}
	b.setIslandsAside()
	return nil
}
