package exchange

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// MaxKey bounds the magnitude of a key.
const MaxKey = 1e15

// NoInletHelp tells the user how a scenario gets an inlet.
const NoInletHelp = "accept the command update of a traffic part, as the scenario exercise does; " +
	"a model in Go declares an input with the fields kind, key, at and gone"

// Inlet is an input by which outside entities come in as those of one kind.
type Inlet struct {
	// Kind is an index of Description.Kinds, and KindName the name there.
	Kind     int
	KindName string
	form

	receiver     sim.EntityID
	keyAttribute string
	// maxSpeed is 0 until it has been read.
	maxSpeed float64
}

// Inlets returns at most one inlet for each kind, in the order of the inputs. Only those of Connect
// can make inputs.
func Inlets(d *participant.Description) (list []*Inlet) {
	for _, info := range d.Inputs {
		in := Inlet{form: formOf(info)}
		if !in.has("kind", "key", "gone") {
			continue
		}
		for _, kind := range Kinds(d) {
			in.Kind = kind
			in.KindName = d.Kinds[kind].Name
			in.keyAttribute = attribute(&d.Kinds[kind], "key")
			taken := slices.ContainsFunc(list, func(o *Inlet) bool { return o.Kind == kind })
			if !taken && slices.Contains(in.field("kind").Enum, in.KindName) {
				list = append(list, new(in))
			}
		}
	}
	return list
}

// Connect returns those Inlets whose input an entity takes; the one with the least ID gets it. It
// waits until the run is at c.Now and drops that Step, so call it before Send and Subscribe.
func Connect(ctx context.Context, c *participant.Client) ([]*Inlet, error) {
	d := c.Description
	inlets := Inlets(c.Description)
	q := &node.ReadQuestion{}
	for _, in := range inlets {
		if in.keyAttribute == "" {
			return nil, fmt.Errorf("input %s makes entities of kind %s, which would be sent back to their simulators: "+
				"keep the key in their state, as a field Key", in.Input.Name, in.KindName)
		}
		for i, k := range d.Kinds {
			if slices.Contains(k.Inputs, in.Input.Name) {
				q.Kinds |= 1 << i
			}
		}
	}
	step, err := c.AdvanceTo(ctx, c.Now(), q)
	if err != nil || step.Read == nil {
		return nil, err
	}
	for _, in := range inlets {
		takes := func(kind uint16) bool { return slices.Contains(d.Kinds[kind].Inputs, in.Input.Name) }
		if i := slices.IndexFunc(step.Read.Kinds, takes); i >= 0 {
			in.receiver = step.Read.IDs[i]
		}
	}
	return slices.DeleteFunc(inlets, func(in *Inlet) bool { return in.receiver == 0 }), nil
}

// form is an input, with the names that the coordinates of its field at would have.
type form struct {
	Input *sim.InputInfo
	axes  [3]string
}

func formOf(info *sim.InputInfo) form {
	in := form{info, [3]string{"at.x", "at.y", "at.z"}}
	if in.field("at.lon") != nil {
		in.axes = [3]string{"at.lon", "at.lat", "at.alt"}
	}
	return in
}

// has reports whether the input has the field at, and some others.
func (in form) has(fields ...string) bool {
	lacks := func(name string) bool { return in.field(name) == nil }
	return !slices.ContainsFunc(fields, lacks) && !slices.ContainsFunc(in.axes[:2], lacks)
}

func (in form) field(name string) *sim.InputField {
	if i := slices.IndexFunc(in.Input.Fields, func(f sim.InputField) bool { return f.Name == name }); i >= 0 {
		return &in.Input.Fields[i]
	}
	return nil
}

// Climbs reports whether the inlet's entities follow a reported height and climb.
func (in *Inlet) Climbs() bool { return in.field(in.axes[2]) != nil && in.field("climb") != nil }

// MaxSpeed returns the attribute max_speed of the inlet's entities. It is infinite if they lack the
// attribute, or the run has had none of them yet. Call it between two steps, before Send.
func (in *Inlet) MaxSpeed(ctx context.Context, c *participant.Client) (float64, error) {
	if name := attribute(&c.Description.Kinds[in.Kind], "max_speed"); name != "" && in.maxSpeed == 0 {
		step, err := c.AdvanceTo(ctx, c.Now(), &node.ReadQuestion{Kinds: 1 << in.Kind, Attributes: []string{name}, Shown: true})
		if err != nil {
			return 0, err
		}
		if x := step.Read; x != nil && len(x.IDs) > 0 && x.Values[0][0] > 0 {
			in.maxSpeed = x.Values[0][0]
		}
	}
	return cmp.Or(in.maxSpeed, math.Inf(1)), nil
}

// Report returns the input that adds or moves the entity with a key. What the input has no field
// for is left out. The run refuses an unknown side, and a position outside its space.
func (in *Inlet) Report(key int64, s State) participant.Input {
	values := map[string]any{"kind": in.KindName, "key": key, "gone": false}
	v := s.Velocity
	for name, x := range map[string]float64{
		in.axes[0]: s.Position.X, in.axes[1]: s.Position.Y, in.axes[2]: s.Position.Z,
		"speed": fp.Norm(v.X, v.Y), "course": math.Mod(fp.Atan2(v.X, v.Y)/degree+360, 360), "climb": v.Z,
	} {
		if in.field(name) != nil {
			values[name] = x
		}
	}
	if f := in.field("side"); f != nil && (s.Side != "" || f.Default == nil) {
		values["side"] = s.Side
	}
	return participant.Input{ID: in.receiver, Name: in.Input.Name, Values: values}
}

// Drop returns the input that removes the entity with a key, if there is one.
func (in *Inlet) Drop(key int64) participant.Input {
	out := in.Report(key, State{})
	out.Values["gone"] = true
	// The other values mean nothing, but must be allowed.
	for _, f := range in.Input.Fields {
		switch given := out.Values[f.Name]; {
		case given == 0.0 && f.Default != nil:
			delete(out.Values, f.Name)
		case given == 0.0 && f.Max != nil:
			out.Values[f.Name] = *f.Max
		case given == 0.0 && f.Min != nil:
			out.Values[f.Name] = *f.Min
		case given == "" && len(f.Enum) > 0:
			out.Values[f.Name] = f.Enum[0]
		}
	}
	return out
}
