package platform

import (
	"fmt"
	"reflect"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/orbit"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// maxPlatforms limits the platforms at the start.
const maxPlatforms = 10_000_000

// batch is the platforms of one entry of the section platforms.
type batch struct {
	node     scenario.Node
	template *template
	// index is that of the entry.
	index int
	// unplaced is set if a problem has left the positions at the origin.
	unplaced bool
	// first is the ID of the first.
	first     sim.EntityID
	positions []sim.Vec
	// public is that of all, unless each has its own in publics.
	public  public
	publics []public
	// values set the variables that the entry gives, in the state that is Frame.Self.
	values []func(i int, f *script.Frame)
	random *sim.Rand
	// tracks holds the recorded track of each platform, if they have any.
	tracks []*recorded
}

// named is a platform of the scenario that has a name, as it starts.
type named struct {
	template *template
	motion   sim.Motion
	public   public
	// absent is set if its recorded track begins later.
	absent bool
}

// readPlatforms reads the section platforms and the variables of the templates. The initial value
// of a variable may be a named platform, and the columns of a table depend on the variables. So
// platforms from files come after the others.
func (w *World) readPlatforms() {
	section := w.doc.Section("platforms")
	entries := section.Items()
	w.listsPlatforms = len(entries) > 0 || section.IsMapping()
	*Shared[orbit.Fleet](w.common) = orbit.Fleet{}
	var fromFiles, walkers []*batch
	keys := keyNames(entryKeys())
	for i, node := range entries {
		b := w.newBatch(i, node, keys)
		switch {
		case b == nil:
		case node.Get("walker").Written(): // any start will do for these, so the dates of files choose it
			walkers = append(walkers, b)
		case node.Get("table").Written() || node.Get("tracks").Written() || node.Get("elements").Written():
			fromFiles = append(fromFiles, b)
		default:
			w.place(b)
			w.addBatch(b)
		}
	}
	for _, t := range w.templates {
		t.readVariables()
	}
	for _, b := range append(fromFiles, walkers...) {
		switch {
		case b.node.Get("elements").Written():
			w.readElements(b)
		case b.node.Get("walker").Written():
			w.readWalker(b)
		case b.node.Get("tracks").Written():
			w.readTracks(b)
		default:
			w.readTable(b)
		}
		w.addBatch(b)
	}
	for _, b := range w.batches {
		w.readValues(b)
	}
}

// checkPopulated reports a scenario in which nothing could happen.
func (w *World) checkPopulated() {
	if !w.listsPlatforms && w.populations == nil {
		w.doc.Section("platforms").Errorf("list some, such as \"platforms: [{template: NAME, count: 10, in: AREA}]\"", "there are no platforms")
	}
}

func (w *World) newBatch(index int, node scenario.Node, keys []string) *batch {
	before := w.doc.Problems()
	if node.Known(keys...); !node.Get("template").Exists() && w.doc.Problems() == before {
		node.Errorf("add \"template: NAME\"", "it does not say what the platforms are made of")
	}
	t := w.use(w.definitionAt(node.Get("template")))
	if t == nil {
		if name := node.Get("name"); name.IsText() {
			w.declare(name.Text(), name, script.Failed())
		}
		return nil
	}
	for _, key := range keyNames(trackKeys()) {
		if node.Get(key).Written() && !node.Get("tracks").Written() {
			node.Get(key).Key().Errorf("remove it", "only an entry with tracks has %s", key)
		}
	}
	b := &batch{node: node, index: index, template: t, public: t.public, random: w.builder.Stream(fmt.Sprint("platforms ", index))}
	if given := node.Get("elements").Written() || node.Get("walker").Written(); given && !t.orbits() && !t.incomplete() {
		node.Errorf("give it \"parts: {orbit: {is: orbiter}}\"", "%s has no part that moves a satellite", t.name)
	} else if t.orbits() && !given {
		node.Errorf("add elements or walker", "%s has an orbiter, but the entry gives no orbits", t.name)
	}
	w.readPublic(node, &b.public)
	return b
}

// exclude reports the keys of an entry that make no sense beside another.
func (b *batch) exclude(key string, others ...string) {
	for _, other := range others {
		if b.node.Get(key).Written() && b.node.Get(other).Written() {
			b.node.Get(other).Key().Errorf("keep one", "an entry cannot have both %s and %s", key, other)
		}
	}
}

// place finds the positions of an entry that has a count or a name.
func (w *World) place(b *batch) {
	b.exclude("name", "count")
	n := 1
	if node := b.node.Get("count"); node.Written() {
		limits := reflect.StructTag(fmt.Sprintf(`min:"0" max:"%d"`, maxPlatforms-w.count))
		n = whole(node, w.common.fixedNumber(limits, node, plainType()))
	}
	if node := b.node.Get("name"); node.Written() {
		b.public.Name = uint32(w.handle(node, script.Text))
	}
	if w.namesFeatures(b.node.Get("at")) {
		w.placeFromPoints(b, n)
		return
	}
	b.positions = make([]sim.Vec, w.sampled(n))
	w.locate(b)
}

// locate sets the positions of a batch by its keys at and in. Without them, they are the origin.
func (w *World) locate(b *batch) {
	b.exclude("at", "in")
	draw := func(*script.Frame) sim.Vec { return sim.Vec{} }
	if node := b.node.Get("at"); node.Written() {
		draw = w.expression(node, &scope{world: w}, script.Want{Type: positionType()}).Vec
	} else if node := b.node.Get("in"); node.Written() {
		draw = w.drawIn(node)
	}
	if b.unplaced = draw == nil; draw != nil {
		w.duringSetup(b, func(f *script.Frame) {
			for i := range b.positions {
				b.positions[i], f.Steps = draw(f), 0
			}
		})
	}
}

func (w *World) drawIn(node scenario.Node) func(*script.Frame) sim.Vec {
	a := w.areaOf(node)
	if w.area(a) == nil {
		return nil
	}
	return func(f *script.Frame) sim.Vec {
		at, ok := w.Anywhere(a, f.Rand)
		if !ok {
			panic(&sim.Breach{Reason: tooThin})
		}
		return at
	}
}

// duringSetup runs compiled code with the random stream of a batch, and reports its failure.
func (w *World) duringSetup(b *batch, run func(f *script.Frame)) {
	defer func() {
		if r := recover(); r != nil {
			breach, ok := r.(*sim.Breach)
			if !ok {
				panic(r)
			}
			b.node.Errorf("", "%s", breach.Reason)
		}
	}()
	frame := &w.newPlatform().frame
	frame.Rand = b.random
	run(frame)
}

func (b *batch) publicOf(i int) public {
	if b.publics != nil {
		return b.publics[i]
	}
	return b.public
}

// addBatch gives the platforms their IDs, and declares their names.
func (w *World) addBatch(b *batch) {
	if len(b.positions) > maxPlatforms-w.count {
		b.node.Errorf("", "a scenario starts with at most %d platforms", maxPlatforms)
		return
	}
	w.warnIfSwapped(b)
	t := b.template
	b.first, w.batches = sim.EntityID(w.count+1), append(w.batches, b)
	w.count, t.count = w.count+len(b.positions), t.count+len(b.positions)
	for i, at := range b.positions {
		id, public := b.first+sim.EntityID(i), b.publicOf(i)
		if w.extend(at); len(t.ids) < maxFew {
			t.ids = append(t.ids, id)
		}
		if public.Name != 0 {
			w.named[id] = &named{t, sim.At(at), public, b.tracks != nil && b.tracks[i].Reports[0].At > 0}
			w.declareHandle(platformName, w.String(Text(public.Name)), b.node.Get("name"), int(id))
		}
	}
}

// warnIfSwapped warns of a position that is within the bounds of the space only if its latitude is
// taken for its longitude.
func (w *World) warnIfSwapped(b *batch) {
	for i := 0; w.earth && !b.template.orbits() && i < len(b.positions); i++ {
		at := b.positions[i]
		if everywhere := Area(1); !w.Contains(everywhere, at) && w.Contains(everywhere, sim.Vec{X: at.Y, Y: at.X}) {
			b.node.Warnf("are its latitude and longitude swapped?", "a platform starts at lat %g, lon %g, outside the space", at.Y, at.X)
			return
		}
	}
}

// readValues compiles the values that an entry gives to variables. Those of a table's columns win.
func (w *World) readValues(b *batch) {
	var values []func(int, *script.Frame)
	for _, e := range b.node.Get("vars").Entries() {
		v := b.template.variable(e.Key)
		if v == nil {
			e.Value.Key().Errorf("declare it under the template's vars; "+spelling.Help(e.Key, "variables", b.template.variableNames()),
				"%s has no variable %q", b.template.name, e.Key)
		}
		if v == nil || v.Type.Kind == script.Invalid {
			continue
		}
		if value := w.textOrExpression(e.Value, &scope{world: w}, v.Type); value.OK() {
			set := v.Variable().Assign(value)
			v.mayStartWith(value)
			values = append(values, func(_ int, f *script.Frame) {
				set(f)
				(*core)(f.Self).Given |= v.bit
			})
		}
	}
	b.values = append(values, b.values...)
}

func (w *World) addPlatforms() {
	for _, b := range w.batches {
		b.template.kind.Reserve(len(b.positions), w.Team())
		w.duringSetup(b, func(f *script.Frame) {
			for i, at := range b.positions {
				id := sim.AddWith(b.template.kind, at, func(state *core) {
					*state = b.template.newCore(at)
					state.Public, f.Self, f.Steps = b.publicOf(i), unsafe.Pointer(state), 0
					for _, set := range b.values {
						set(i, f)
					}
					if b.tracks != nil {
						b.tracks[i].prepare(state, f)
					}
					if w.sketch != nil && w.sketch.Start != nil && !slices.Contains(w.sketch.Start, fmt.Sprint(int(b.first)+i)) {
						state.Absent = true
					}
				})
				w.nameFor(id, b.template, Text(b.publicOf(i).Name))
				if b.tracks != nil {
					w.replay.begin(w.builder, id, b.tracks[i])
				}
			}
		})
	}
	w.batches = nil
}
