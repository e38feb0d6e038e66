package streets

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/geo/osm"
)

// mostMembers bounds the members of a turn restriction, and the steps at one of its vertices.
const mostMembers = 16

// restriction is a relation of OpenStreetMap that forbids a turn, or all turns but one.
type restriction struct {
	ban
	// viaWays is empty if the restriction leads via a node.
	viaWays []int64
}

// passage is a turn restriction via ways, as steps of the mesh.
type passage struct {
	// in holds the steps that lead to the first step of via, and out those after its last step.
	in, via, out []int32
	only         bool
}

// restrictions returns the turn restrictions that bind the profile, and pins their vertices.
func (b *builder) restrictions(
	d *osm.Data, m *mesh, vertexOf []int32,
) (bans []ban, passages []passage) {
	var used, timed, elsewhere int
	for i := range d.Relations {
		kind, binds := b.restrictionKind(d.Relations[i].Tag)
		if !binds {
			continue
		}
		r := restrictionOf(d, &d.Relations[i], vertexOf)
		r.only = strings.HasPrefix(kind, "only_")
		switch {
		case (!r.only && !strings.HasPrefix(kind, "no_")) || strings.HasSuffix(kind, "_on_red"):
			timed++
		case len(r.viaWays) > 0:
			found := m.passages(r, endsOf(d, r.viaWays, vertexOf))
			if len(found) == 0 {
				elsewhere++
				continue
			}
			used++
			for _, p := range found {
				start := m.steps[p.via[0]^1].to
				m.vertices[start].pinned = true
				m.vertices[m.steps[p.via[len(p.via)-1]].to].pinned = true
				if r.only {
					bans = append(bans, ban{from: r.from, to: r.viaWays, via: start, only: true})
				}
			}
			passages = append(passages, found...)
		case r.via < 0 || m.exitsOn(r.via, r.from) == nil || m.exitsOn(r.via, r.to) == nil:
			elsewhere++
		default:
			used++
			m.vertices[r.via].pinned = true
			bans = append(bans, r.ban)
		}
	}
	all := used + timed + elsewhere
	if all > 0 {
		b.notef("%d of %d turn restrictions are used; skipped %d with a condition, "+
			"and %d whose roads are closed or missing", used, all, timed, elsewhere)
	}
	if used < all {
		b.losef("skipped %d of %s", all-used, wording.Counted(all, "turn restriction"))
	}
	return bans, passages
}

// restrictionKind returns a value such as no_left_turn, and reports whether a relation is a turn
// restriction for the profile. The kind is empty if the restriction only has a condition.
func (b *builder) restrictionKind(tag tags) (kind string, binds bool) {
	forWhom, isRestriction := strings.CutPrefix(tag("type"), "restriction")
	if !isRestriction || b.Profile == Walking {
		return "", false
	}
	modes := accessKeys(b.Profile)
	isOurs := func(mode string) bool { return slices.Contains(modes, strings.Trim(mode, " :")) }
	if slices.ContainsFunc(strings.Split(tag("except"), ";"), isOurs) {
		return "", false
	}
	kind = first(tag, "restriction:"+modes[0], "restriction:"+modes[1])
	if kind == "" && forWhom != "" && !isOurs(forWhom) { // such as restriction:hgv
		return "", false
	} else if kind == "" {
		kind = first(tag, "restriction:vehicle", "restriction")
	}
	timed := first(tag, "restriction:conditional", "restriction:"+modes[0]+":conditional")
	return kind, kind != "" || timed != ""
}

func restrictionOf(d *osm.Data, relation *osm.Relation, vertexOf []int32) restriction {
	r := restriction{ban: ban{via: -1}}
	for _, member := range relation.Members[:min(len(relation.Members), mostMembers)] {
		switch member.Role + ":" + string(member.Type) {
		case "from:w":
			r.from = append(r.from, member.ID)
		case "to:w":
			r.to = append(r.to, member.ID)
		case "via:w":
			r.viaWays = append(r.viaWays, member.ID)
		case "via:n":
			if node := osm.Find(d.Nodes, member.ID); node >= 0 {
				r.via = vertexOf[node] - 1
			}
		}
	}
	return r
}

// endsOf returns the vertices at the ends of some ways.
func endsOf(d *osm.Data, ways []int64, vertexOf []int32) (ends []int32) {
	for _, id := range ways {
		way := osm.Find(d.Ways, id)
		if way < 0 || len(d.Ways[way].Nodes) == 0 {
			continue
		}
		nodes := d.Ways[way].Nodes
		for _, node := range []int64{nodes[0], nodes[len(nodes)-1]} {
			if node >= 0 && vertexOf[node] > 0 && !slices.Contains(ends, vertexOf[node]-1) {
				ends = append(ends, vertexOf[node]-1)
			}
		}
	}
	return ends
}

// wayOf returns the ID of a step's way, in a mesh from OpenStreetMap.
func (m *mesh) wayOf(s int32) int64 { return m.road(s).ways[0][0] }

// exitsOn returns the steps, open or not, that leave a vertex on one of some ways.
func (m *mesh) exitsOn(v int32, ways []int64) (steps []int32) {
	if exits := m.vertices[v].exits; len(exits) <= mostMembers {
		for _, s := range exits {
			if slices.Contains(ways, m.wayOf(s)) {
				steps = append(steps, s)
			}
		}
	}
	return steps
}

func (m *mesh) isClosed(s int32) bool { return m.lane(s).speed == 0 }

// passages returns the open courses of a restriction via ways that start at one of some vertices.
func (m *mesh) passages(r restriction, starts []int32) (found []passage) {
	for _, start := range starts {
		p := passage{only: r.only}
		for _, s := range m.exitsOn(start, r.from) {
			if !m.isClosed(s ^ 1) {
				p.in = append(p.in, s^1)
			}
		}
		if len(p.in) > 0 {
			p.via = m.follow(start, r.viaWays)
		}
		if len(p.via) == 0 {
			continue
		}
		end := m.steps[p.via[len(p.via)-1]].to
		p.out = slices.DeleteFunc(m.exitsOn(end, r.to), m.isClosed)
		if len(p.out) > 0 {
			found = append(found, p)
		}
	}
	return found
}

// follow returns the open steps that lead from a vertex along all of some ways, or nil. The ways
// may be in any order.
func (m *mesh) follow(v int32, ways []int64) (path []int32) {
	const mostSteps = 1024
	missed := slices.Clone(ways)
	for len(path) < mostSteps {
		ahead := slices.DeleteFunc(m.exitsOn(v, ways), func(s int32) bool {
			return len(path) > 0 && s == path[len(path)-1]^1
		})
		if len(ahead) == 0 && len(missed) == 0 {
			return path
		} else if len(ahead) != 1 || m.isClosed(ahead[0]) {
			return nil
		}
		s := ahead[0]
		path = append(path, s)
		missed = slices.DeleteFunc(missed, func(id int64) bool { return id == m.wayOf(s) })
		v = m.steps[s].to
	}
	return nil
}

// forbidPassage adds the sequences of links that a restriction via ways forbids. If the passage is
// the only one allowed, these are all that leave it early; a ban covers its first turn.
func (b *builder) forbidPassage(m *mesh, p passage) {
	linksOf := func(steps []int32) (links []int32) {
		for _, s := range steps {
			links = append(links, m.linkOf[s]-1)
		}
		return slices.Compact(links)
	}
	via, out := linksOf(p.via), linksOf(p.out)
	for _, in := range linksOf(p.in) {
		route := []int32{in}
		for i, link := range via {
			route = append(route, link)
			isLast := i == len(via)-1
			for _, next := range b.Links[link].Next {
				follows := (isLast && slices.Contains(out, next)) || (!isLast && next == via[i+1])
				if (p.only && !follows) || (!p.only && isLast && follows) {
					b.forbid(append(slices.Clone(route), next))
				}
			}
		}
	}
}

// forbid adds a sequence of links to those that are forbidden, unless Next rules it out already.
func (b *builder) forbid(links []int32) {
	for i := 1; i < len(links); i++ {
		if _, allowed := slices.BinarySearch(b.Links[links[i-1]].Next, links[i]); !allowed {
			return
		}
	}
	Forbid(&b.Network, links...)
}
