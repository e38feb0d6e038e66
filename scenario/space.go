package scenario

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

func spaceKinds() []string { return []string{"plane", "torus", "earth"} }

func spaceKeys(kind string) []string {
	switch kind {
	case "plane":
		return []string{"kind", "min", "max"}
	case "torus":
		return []string{"kind", "size", "min", "periodic"}
	}
	return []string{"kind", "west", "east", "south", "north"}
}

// spaceReader fills in a space.
type spaceReader struct {
	*binder
	space *sim.Space
}

// readSpace reads the space of the file, if it gives one.
func (sr spaceReader) readSpace() {
	before := sr.count
	n := sr.section("space")
	if len(n.Entries) == 0 {
		return
	}
	e := n.Get("kind")
	if e == nil {
		sr.add(n.At, "space.kind", faultf(choiceHelp("", "kinds", spaceKinds()), "missing"))
		return
	}
	kind, ok := sr.text(e, "space.kind")
	if !ok {
		return
	}
	if !slices.Contains(spaceKinds(), kind) {
		sr.add(e.Value.At, "space.kind", faultf(choiceHelp(kind, "kinds", spaceKinds()), "unknown kind of space %s", quote(kind)))
		return
	}
	sr.knownKeys(n, "space", spaceKeys(kind))
	switch kind {
	case "plane":
		sr.readPlane(n)
	case "torus":
		sr.readTorus(n)
	default:
		sr.readEarth(n)
	}
	if _, err := spatial.New(*sr.space); err != nil && sr.count == before {
		path, reason := spaceFault(*sr.space, err)
		sr.reject(path, "", "%s", reason)
	}
}

// isAboutSpace reports whether an error is one of spatial.New, and not one of a position or shape.
func isAboutSpace(err error) bool {
	e, ok := errors.AsType[*spatial.Error](err)
	return ok && (slices.Contains([]string{"kind", "dims", "periodic"}, e.Field) || strings.HasPrefix(e.Field, "bounds."))
}

// rejectModelSpace reports an error of spatial.New that setup has met or caused. The scenario's own
// space has passed that check before.
func (l *loader) rejectModelSpace(err error) {
	help := "correct the sim.Space in the model's setup, or the parameters from which setup computes it"
	if e, ok := errors.AsType[*spatial.Error](err); ok && e.Field == "kind" && l.space.Kind == sim.NoSpace {
		help = "the model must call SetSpace with a Kind before spatial.New, unless the scenario has a space"
	}
	l.reject("model", help, "model %s uses an invalid space: %v", l.scenario.Model.Name, err)
}

// spaceFault returns the scenario key that an error from package spatial refers to, and its reason.
func spaceFault(s sim.Space, err error) (path, reason string) {
	var e *spatial.Error
	if !errors.As(err, &e) {
		return "space", err.Error()
	}
	switch {
	case e.Field == "periodic":
		return "space.periodic", e.Reason
	case s.Kind == sim.Earth && e.Field == "bounds.x":
		return "space.west", e.Reason
	case s.Kind == sim.Earth && e.Field == "bounds.y":
		return "space.south", e.Reason
	case s.Kind == sim.Torus:
		return "space.size", e.Error()
	case s.Kind == sim.Plane:
		return "space.max", e.Error()
	}
	return "space", e.Error()
}

// lengths reads a list of two or three lengths from the space section. It returns nil if the list
// is missing or invalid.
func (sr spaceReader) lengths(n *node, key string, required bool) []float64 {
	path := "space." + key
	if required && n.Get(key) == nil {
		sr.add(n.At, path, faultf("expected two or three lengths, such as [100 km, 100 km]", "missing"))
	}
	var list []float64
	if !sr.bindKey(n, "space", key, lengthsField(), &list) {
		return nil
	}
	if len(list) != 2 && len(list) != 3 {
		sr.add(n.Child(key).At, path, faultf("expected two or three, such as [100 km, 100 km]", "%d lengths", len(list)))
		return nil
	}
	return list
}

func lengthField() *field {
	return &field{kind: floatField, typ: reflect.TypeFor[float64](), measure: quantity.NewMeasure("m")}
}

func lengthsField() *field {
	return &field{kind: listField, typ: reflect.TypeFor[[]float64](), elem: lengthField()}
}

// angleField returns a field for an angle from -most to most degrees.
func angleField(most float64) *field {
	degrees := quantity.NewMeasure("deg")
	degrees.Compass = quantity.EastWest
	if most == 90 {
		degrees.Compass = quantity.NorthSouth
	}
	return &field{kind: floatField, typ: reflect.TypeFor[float64](), measure: degrees,
		min: &limit{fmt.Sprint(-most), -most}, max: &limit{fmt.Sprint(most), most}}
}

// corner reads space.min, which must have dims axes.
func (sr spaceReader) corner(n *node, dims int) (sim.Vec, bool) {
	if n.Get("min") == nil {
		return sim.Vec{}, true
	}
	low := sr.lengths(n, "min", false)
	if low == nil {
		return sim.Vec{}, false
	}
	if len(low) != dims {
		sr.reject("space.min", fmt.Sprintf("specify %d", dims), "%d lengths, but the space has %d axes", len(low), dims)
		return sim.Vec{}, false
	}
	return vec(low), true
}

func vec(x []float64) sim.Vec {
	v := sim.Vec{X: x[0], Y: x[1]}
	if len(x) == 3 {
		v.Z = x[2]
	}
	return v
}

func (sr spaceReader) readPlane(n *node) {
	high := sr.lengths(n, "max", true)
	if high == nil {
		sr.lengths(n, "min", false)
		return
	}
	low, ok := sr.corner(n, len(high))
	if ok {
		*sr.space = sim.Space{Kind: sim.Plane, Dims: len(high), Bounds: sim.Box{Min: low, Max: vec(high)}}
	}
}

func (sr spaceReader) readTorus(n *node) {
	length := sr.lengths(n, "size", true)
	if length == nil {
		sr.lengths(n, "min", false)
		return
	}
	dims := len(length)
	low, ok := sr.corner(n, dims)
	periodic, ok2 := sr.periodic(n, dims)
	if !ok || !ok2 {
		return
	}
	s := vec(length)
	*sr.space = sim.Space{Kind: sim.Torus, Dims: dims, Periodic: periodic,
		Bounds: sim.Box{Min: low, Max: sim.Vec{X: low.X + s.X, Y: low.Y + s.Y, Z: low.Z + s.Z}}}
}

// periodic reads which axes wrap around; by default all.
func (sr spaceReader) periodic(n *node, dims int) (p [3]bool, ok bool) {
	axes := []string{"x", "y", "z"}[:dims]
	list := axes
	if n.Get("periodic") != nil && !sr.bindKey(n, "space", "periodic", textList(axes), &list) {
		return p, false
	}
	for i, axis := range axes {
		p[i] = slices.Contains(list, axis)
	}
	return p, true
}

func (sr spaceReader) readEarth(n *node) {
	before := sr.count
	box := sim.Box{}
	longitude, latitude := angleField(180), angleField(90)
	for _, side := range []struct {
		key   string
		to    *float64
		whole float64
		field *field
	}{
		{"west", &box.Min.X, -180, longitude}, {"east", &box.Max.X, 180, longitude},
		{"south", &box.Min.Y, -90, latitude}, {"north", &box.Max.Y, 90, latitude},
	} {
		*side.to = side.whole
		sr.bindKey(n, "space", side.key, side.field, side.to)
	}
	if sr.count == before {
		*sr.space = sim.Space{Kind: sim.Earth, Dims: 3, Bounds: box}
	}
}
