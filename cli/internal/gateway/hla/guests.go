package hla

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/cli/internal/gateway/exchange"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fom"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// guest is a federate's object, which an entity of the run follows.
type guest struct {
	class uint32
	name  string
	// isUpdated belongs to the mailbox, and the fields below it to the receiver.
	isUpdated bool
	// key is 0 until it has a position. Keys follow the order of the inputs, as handles do not.
	key    int64
	state  exchange.State
	since  sim.Time
	isGone bool
	// mark is the object's position at the time marked, and covered is its speed on the way there.
	mark    sim.Vec
	marked  sim.Time
	covered float64
}

// inlet is a class whose objects become entities.
type inlet struct {
	*exchange.Inlet
	class   *class
	fastest *topSpeed
}

// openInlets subscribes to the classes of guests, and removes those from before a resume.
func (r *receiver) openInlets(m *model) error {
	inlets, err := exchange.Connect(r.link.ctx, r.run)
	if err != nil || len(inlets) == 0 {
		return err
	}
	r.connected = inlets
	reader := exchange.NewReader(r.run.Description)
	byKind := map[int]*exchange.Inlet{}
	reader.Question.Kinds, reader.Question.Shown = 0, false
	for _, in := range inlets {
		c := m.kinds[slices.IndexFunc(m.kinds, func(c *class) bool { return c.index == in.Kind })]
		r.link.call(&fedpb.CallRequest_SubscribeObjectClassAttributes{SubscribeObjectClassAttributes: &fedpb.Subscribe{
			Subject: fedpb.NewHandle(c.handle), Members: fedpb.NewHandleSet(c.handles[sideAt : velocityAt+1]...)}})
		r.inlets[c.handle] = inlet{in, c, &topSpeed{}}
		r.taken = append(r.taken, fom.ObjectRoot+"."+c.name)
		byKind[in.Kind] = in
		reader.Question.Kinds |= 1 << in.Kind
	}
	step, err := r.run.AdvanceTo(r.link.ctx, r.run.Now(), reader.Question)
	if err != nil || r.run.Over() {
		return err
	}
	entities, err := reader.Entities(step.Read)
	r.lastKey = r.run.Description.LeastKey // the table may replay the guests of another federation
	for _, e := range entities {
		if e.Key < r.run.Description.LeastKey {
			r.run.Send(byKind[e.Kind].Drop(e.Key))
			r.lastKey = min(r.lastKey, e.Key)
		}
	}
	return err
}

func (r *receiver) inletHelp() string {
	var list []string
	for _, in := range r.inlets {
		list = append(list, in.class.name)
	}
	slices.Sort(list)
	if len(list) == 0 {
		return "to accept objects, " + exchange.NoInletHelp
	}
	return "it accepts objects of " + strings.Join(list, ", ")
}

// follow returns the input for an update or a removal, or nil while the guest has no position.
func (r *receiver) follow(m *message, at sim.Time) (*participant.Input, error) {
	g := m.guest
	in, ok := r.inlets[g.class]
	if !ok || g.isGone {
		return nil, fmt.Errorf("object %.70q was deleted, or has a class that the run does not accept", g.name)
	}
	if g.isGone = m.removes; g.isGone && g.key != 0 {
		return new(in.Drop(g.key)), nil
	}
	state, isPlaced := g.state, false
	for _, v := range m.values {
		var err error
		i := slices.Index(in.class.handles, v.Handle.ID())
		switch i {
		case sideAt:
			state.Side, err = decodeText(v.Value)
		case positionAt:
			state.Position, err = decodeVector(v.Value)
			isPlaced = true
		case velocityAt:
			state.Velocity, err = decodeVector(v.Value)
		}
		if err != nil {
			return nil, fmt.Errorf("attribute %s of object %.70q: %w", in.class.members[i], g.name, err)
		}
	}
	if !isPlaced {
		state.Position = g.reckon(at, r.run.Description.Space == "earth")
	}
	if err := in.check(state, isPlaced); err != nil {
		return nil, fmt.Errorf("object %.70q: %w", g.name, err)
	}
	if isPlaced && g.key == 0 {
		r.lastKey--
		g.key = r.lastKey
		g.mark = state.Position
		g.marked = at
	}
	g.state, g.since = state, at
	if g.key == 0 {
		return nil, nil
	}
	in.noteSpeed(g, r.run.Description.Space == "earth")
	return new(in.Report(g.key, state)), nil
}

// check finds what the run would refuse, before it is kept and spoils the later updates too.
func (in inlet) check(state exchange.State, isPlaced bool) error {
	values := in.Report(-1, state).Values
	for _, f := range in.Input.Fields {
		var err error
		if text, ok := values[f.Name].(string); ok && f.Type == sim.TextInput && (isPlaced || text != "") {
			err = f.Check(sim.InputValue{Text: text})
		} else if x, ok := values[f.Name].(float64); ok && f.Type == sim.NumberInput && (isPlaced || f.Name == "speed" || f.Name == "climb") {
			err = f.Check(sim.InputValue{Number: x})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// reckon returns where its last state has taken it, for an update that does not say.
func (g *guest) reckon(at sim.Time, onEarth bool) sim.Vec {
	return g.state.After(at.Sub(g.since), onEarth)
}

// topSpeed is the highest speed of an inlet's objects, and the name of the object that had it.
type topSpeed struct {
	name    string
	speed   float64
	isNamed bool
}

// noteSpeed takes the speed of an object without a velocity from its positions. That speed must
// last for two intervals of a second or more, since an object may jump.
func (in inlet) noteSpeed(g *guest, onEarth bool) {
	v := g.state.Velocity
	if !in.Climbs() {
		v.Z = 0
	}
	speed := v.Length()
	if interval := g.since.Sub(g.marked); interval >= sim.Second {
		covered := exchange.Distance(g.mark, g.state.Position, onEarth) / interval.Seconds()
		speed = cmp.Or(speed, min(covered, g.covered))
		g.mark = g.state.Position
		g.marked = g.since
		g.covered = covered
	}
	if speed > in.fastest.speed {
		in.fastest.name, in.fastest.speed = g.name, speed
	}
}

// nameTooFast warns, once for each class, of an object that the run cannot keep up with.
func (r *receiver) nameTooFast() error {
	for _, class := range slices.Sorted(maps.Keys(r.inlets)) {
		in := r.inlets[class]
		if in.fastest.speed == 0 || in.fastest.isNamed {
			continue
		}
		limit, err := in.MaxSpeed(r.link.ctx, r.run)
		if err != nil {
			return err
		}
		if in.fastest.isNamed = in.fastest.speed > limit*(1+1e-6); in.fastest.isNamed {
			r.tally.name("objects that are too fast", "object %.70q moves at %.4g m/s and falls behind in the run: "+
				"raise the max_speed of %s, which is %.4g m/s",
				in.fastest.name, in.fastest.speed, in.KindName, limit)
		}
	}
	return nil
}
