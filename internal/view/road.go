package view

import (
	"context"
	"math"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/geo/netdraw"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// maxCourse is the most edges on either side of the nearest edge that a road's course includes.
const maxCourse = 1000

// roadAnswer is the answer to "road?at=X,Y": the road nearest to a place, among the networks whose
// edges have details.
type roadAnswer struct {
	Time Moment `json:"time"`
	// Directions starts with the direction that has the place on its right side.
	Directions []direction `json:"directions"`
}

// direction is one direction of a road.
type direction struct {
	sim.DetailGroup
	// Course holds x and y of the road's points, in the direction of travel.
	Course [][2]float64 `json:"course"`
	// Heading is the direction of travel at the place, in degrees clockwise from north.
	Heading float64 `json:"heading_deg"`
}

func (v *Viewer) road(ctx context.Context, d *description, q url.Values) (*roadAnswer, error) {
	at, err := d.placeOf(q.Get("at"))
	if err != nil {
		return nil, err
	}
	arcs := at.nearestArcs(d.drawing().Networks)
	if len(arcs) == 0 {
		return nil, errorf(NotFound, "the model has no roads with details")
	}
	a, err := v.settledLook(ctx, node.Question{Arcs: arcs})
	if err != nil {
		return nil, err
	}
	road := &roadAnswer{Time: moment(a.At), Directions: []direction{}}
	for _, arc := range arcs {
		i := slices.IndexFunc(a.Arcs, func(x node.ArcDetails) bool { return x.ArcNumber == arc })
		if i < 0 { // its entity was removed, or is on its way to another node
			continue
		}
		n := d.drawing().Networks[arc.Network]
		from, to := at.ends(n, arc.Arc)
		details := a.Arcs[i].DetailGroup
		details.Fields = list(details.Fields)
		if n.Style.Closed != nil && n.Style.Closed(arcOf(n, arc.Arc), a.At) {
			details.Fields = slices.Insert(details.Fields, 0, sim.Field{Name: "closed", Value: "true"})
		}
		road.Directions = append(road.Directions, direction{
			DetailGroup: details,
			Course:      courseOf(n, arc.Arc),
			Heading:     math.Mod(math.Atan2(to.X-from.X, to.Y-from.Y)*180/math.Pi+360, 360),
		})
	}
	return road, nil
}

// place is a point on the map, around which distances are measured as on a plane.
type place struct {
	x, y    float64
	onEarth bool
	// squeeze is the length of a unit of x in units of y.
	squeeze float64
}

func (d *description) placeOf(text string) (place, error) {
	first, second, _ := strings.Cut(text, ",")
	x, errX := strconv.ParseFloat(first, 64)
	y, errY := strconv.ParseFloat(second, 64)
	if errX != nil || errY != nil || !(math.Abs(x)+math.Abs(y) <= math.MaxFloat32) {
		return place{}, errorf(Invalid, "at %q: expected x and y, such as 24.94,60.17", clip(text))
	}
	p := place{x: x, y: y, squeeze: 1}
	if d.drawing().Space.Kind == sim.Earth {
		p.onEarth = true
		p.squeeze = math.Cos(y * math.Pi / 180)
	}
	return p, nil
}

// arcOf returns the arc that has a number; see node.ArcNumber.
func arcOf(n netdraw.Network, number uint32) sim.Arc {
	a := n.Edges()[number/2]
	if number%2 == 1 {
		a.From, a.To = a.To, a.From
	}
	return a
}

// ends returns the offsets from the place to the ends of an arc.
func (p place) ends(n netdraw.Network, arc uint32) (from, to sim.Vec) {
	a := arcOf(n, arc)
	start, end := n.Points[a.From], n.Points[a.To]
	from = sim.Vec{X: p.east(start.X - p.x), Y: start.Y - p.y}
	return from, sim.Vec{X: from.X + p.east(end.X-start.X), Y: end.Y - p.y}
}

// east converts a difference of x into units of y.
func (p place) east(difference float64) float64 {
	if p.onEarth && math.Abs(difference) > 180 {
		difference = math.Remainder(difference, 360)
	}
	return difference * p.squeeze
}

// squaredDistance returns the square of the distance from the origin to a line. It is NaN for a
// line without a length or a place.
func squaredDistance(from, to sim.Vec) float64 {
	dx, dy := to.X-from.X, to.Y-from.Y
	share := min(max(-(from.X*dx+from.Y*dy)/(dx*dx+dy*dy), 0), 1)
	x, y := from.X+share*dx, from.Y+share*dy
	return x*x + y*y
}

// nearestArcs returns the arcs that lie on the nearest edge with details, in both directions.
func (p place) nearestArcs(networks []netdraw.Network) []node.ArcNumber {
	network, edge := -1, 0
	least := math.Inf(1)
	for i, n := range networks {
		if n.Style == nil || n.Style.Details == nil {
			continue
		}
		for e := range n.Edges() {
			if distance := squaredDistance(p.ends(n, uint32(2*e))); distance < least {
				network, edge = i, e
				least = distance
			}
		}
	}
	if network < 0 {
		return nil
	}
	n := networks[network]
	var onRight, onLeft []node.ArcNumber
	for _, arc := range arcsAlong(n, n.Edges()[edge]) {
		number := node.ArcNumber{Network: network, Arc: arc}
		if from, to := p.ends(n, arc); from.X*to.Y < from.Y*to.X {
			onRight = append(onRight, number)
		} else {
			onLeft = append(onLeft, number)
		}
	}
	return append(onRight, onLeft...)
}

// arcsAlong returns all arcs between the same two points as a.
func arcsAlong(n netdraw.Network, a sim.Arc) (arcs []uint32) {
	from, to := n.Points[a.From], n.Points[a.To]
	for e, other := range n.Edges() {
		start, end := n.Points[other.From], n.Points[other.To]
		if (start == from && end == to) || (start == to && end == from) {
			arcs = append(arcs, uint32(2*e))
			if n.TwoWay[e] {
				arcs = append(arcs, uint32(2*e+1))
			}
		}
	}
	return arcs
}

// courseOf returns the points of an arc and of the neighbouring edges that belong to the same road.
func courseOf(n netdraw.Network, arc uint32) (course [][2]float64) {
	edges := n.Edges()
	continues := func(e int) bool {
		a, b := edges[e], edges[e+1]
		return a.To == b.From && n.Holder(a) == n.Holder(b) &&
			reflect.DeepEqual(n.Style.Details(a, nil, 0), n.Style.Details(b, nil, 0))
	}
	nearest := int(arc / 2)
	first, last := nearest, nearest
	for first > max(nearest-maxCourse, 0) && continues(first-1) {
		first--
	}
	for last < min(nearest+maxCourse, len(edges)-1) && continues(last) {
		last++
	}
	add := func(node int) {
		if at := n.Points[node]; !math.IsNaN(at.X + at.Y) {
			course = append(course, [2]float64{at.X, at.Y})
		}
	}
	add(edges[first].From)
	for _, a := range edges[first : last+1] {
		add(a.To)
	}
	if arc%2 == 1 {
		slices.Reverse(course)
	}
	return course
}
