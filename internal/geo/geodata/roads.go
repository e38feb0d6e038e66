package geodata

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/reading/flaw"
	"github.com/simnode/simnode/sim"
)

// MaxRoadNodes bounds the nodes of a road graph.
const MaxRoadNodes = 1_000_000

// Roads is the graph of the lines in a file.
type Roads struct {
	// Spec has the nodes, their positions and the edges. An edge is one straight piece of a line.
	Spec sim.NetworkSpec
	// Limits holds the speed limit of each edge in m/s, or 0 if it has none.
	Limits   []float64
	Warnings []*Problem
}

// Roads joins the lines of the file where they share a vertex, to 1e-7 degrees or a millimetre and
// whatever its altitude. Lines that merely cross are not joined, as at a bridge. The properties
// oneway, junction, highway and maxspeed mean what they do in OpenStreetMap. The error is a
// *Problem.
func (f *File) Roads() (*Roads, error) {
	b := roadBuilder{nodes: map[[2]int64]int{}, earth: f.earth}
	var others, ways, speeds tally
	for i := range f.Features {
		feature := &f.Features[i]
		if len(feature.Lines) == 0 {
			others.note(feature.Problemf("remove it, or draw it as a line", "it is not a line, and is not used as a road"))
			continue
		}
		way, ok := Direction(feature.Tag)
		if !ok {
			ways.note(feature.Problemf("expected yes, no or -1", "oneway is %s, so the road is open in both directions", flaw.Quote(feature.Properties["oneway"])))
		}
		limit, ok := SpeedLimit(feature.Properties["maxspeed"])
		if !ok {
			speeds.note(feature.Problemf(`expected km/h as in 50, or "30 mph"`, "maxspeed is %s, so the road has no speed limit", flaw.Quote(feature.Properties["maxspeed"])))
		}
		for _, line := range feature.Lines {
			if !b.addLine(line, way, limit) {
				return nil, problemf(0, "cut the file to the area of the scenario, or simplify its lines", "the roads have more than %d vertices", MaxRoadNodes)
			}
		}
	}
	if len(b.Spec.Edges) == 0 {
		return nil, problemf(0, "roads are features of the type LineString or MultiLineString", "the file has no lines")
	}
	b.Warnings = speeds.appendTo(ways.appendTo(others.appendTo(nil)))
	return &b.Roads, nil
}

type roadBuilder struct {
	Roads
	// nodes finds a node by its rounded position.
	nodes map[[2]int64]int
	earth bool
}

// addLine reports whether the graph has room for the line.
func (b *roadBuilder) addLine(line []sim.Vec, way int, limit float64) bool {
	if way == Backward {
		line = slices.Clone(line)
		slices.Reverse(line)
	}
	for i := 1; i < len(line); i++ {
		if VertexKey(line[i-1], b.earth) == VertexKey(line[i], b.earth) {
			continue
		}
		b.Spec.Edges = append(b.Spec.Edges, sim.Edge{From: b.node(line[i-1]), To: b.node(line[i]), OneWay: way != BothWays})
		b.Limits = append(b.Limits, limit)
		if len(b.nodes) > MaxRoadNodes {
			return false
		}
	}
	return true
}

// VertexKey is equal for positions at which lines are joined.
func VertexKey(p sim.Vec, earth bool) [2]int64 {
	if earth {
		const turn = 360e7
		return [2]int64{(fp.Int64(math.Round(p.X*1e7)) + turn) % turn, fp.Int64(math.Round(p.Y * 1e7))}
	}
	return [2]int64{fp.Int64(math.Round(p.X * 1e3)), fp.Int64(math.Round(p.Y * 1e3))}
}

// node returns the name of the node at p, which it adds if there is none.
func (b *roadBuilder) node(p sim.Vec) string {
	key := VertexKey(p, b.earth)
	n, ok := b.nodes[key]
	if !ok {
		n = len(b.nodes)
		if b.earth {
			p.X = math.Remainder(p.X, 360)
		}
		b.nodes[key] = n
		b.Spec.Nodes = append(b.Spec.Nodes, strconv.Itoa(n+1))
		b.Spec.Positions = append(b.Spec.Positions, p)
	}
	return b.Spec.Nodes[n]
}

// Tag returns a property, or "".
func (f *Feature) Tag(key string) string { return f.Properties[key] }

// The directions in which a line may be driven.
const (
	BothWays = iota
	Forward
	Backward
)

// Direction reads the tags that make a road one-way. It also knows F, T and B, from the shapefiles
// of Geofabrik.
func Direction(tag func(key string) string) (way int, ok bool) {
	switch strings.ToLower(strings.TrimSpace(tag("oneway"))) {
	case "yes", "true", "1", "f":
		return Forward, true
	case "-1", "reverse", "t":
		return Backward, true
	case "no", "false", "0", "b":
		return BothWays, true
	case "":
		if j := tag("junction"); j == "roundabout" || j == "circular" || tag("highway") == "motorway" {
			return Forward, true
		}
		return BothWays, true
	}
	return BothWays, false
}

var speedPattern = regexp.MustCompile(`^(\d{1,4}(?:\.\d+)?) ?(|km/h|kmh|kph|mph|knots|kt|m/s)$`)

// SpeedLimit returns m/s, or 0 for no limit.
func SpeedLimit(text string) (limit float64, ok bool) {
	text = strings.ToLower(strings.TrimSpace(text))
	m := speedPattern.FindStringSubmatch(text)
	if m == nil {
		return 0, text == "" || text == "none"
	}
	limit, _ = strconv.ParseFloat(m[1], 64)
	switch m[2] {
	case "m/s":
		return limit, true
	case "mph":
		return limit * 1609.344 / 3600, true
	case "knots", "kt":
		return limit * 1852 / 3600, true
	}
	return limit * 1000 / 3600, true
}
