package platform

import (
	"fmt"
	"reflect"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/geo/orbit"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// roster reads the section platforms, and holds the platforms until they are added to the run.
type roster struct {
	*compilation
	compiler *compiler
	files    *geoFiles
	places   *placeReader

	batches []*batch
	// listsPlatforms is set unless the section is empty.
	listsPlatforms bool
	// keepsApart is set if the scenario has the key apart.
	keepsApart bool
	// usedAsPlaces holds the named platforms whose positions scripts use.
	usedAsPlaces map[sim.EntityID]bool
}

// maxPlatforms limits the platforms at the start.
const maxPlatforms = 10_000_000

// batch is the platforms of one entry of the section platforms.
type batch struct {
	// isKept is set if the world keeps where its platforms start; see roster.keepIfSeen.
	isKept   bool
	node     scenario.Node
	template *template
	// index is the index of the entry in the section.
	index int
	// unplaced is set if a problem has left the positions at the origin.
	unplaced bool
	// first is the ID of the first platform.
	first     sim.EntityID
	positions []sim.Vec
	// public is the public state of all the platforms, unless each has its own in publics.
	public  public
	publics []public
	// values set the variables that the entry gives, in the state that is Frame.Self.
	values []func(i int, f *script.Frame)
	random *sim.Rand
	// drawPlace is nil unless the positions are random.
	drawPlace func(*script.Frame) sim.Vec
	// tracks holds the recorded track of each platform, if they have any.
	tracks []*recorded
	// launches holds the time at which each satellite starts, if some start after time 0.
	launches []sim.Time
}

// read reads the section platforms and the variables of the templates. The initial value
// of a variable may be a named platform, and the columns of a table depend on the variables. So
// platforms from files come after the others.
func (ros *roster) read() {
	section := ros.doc.Section("platforms")
	entries := section.Items()
	ros.listsPlatforms = len(entries) > 0 || section.IsMapping()
	ros.keepsApart = ros.doc.Section("apart").Exists()
	*Shared[orbit.Fleet](ros.compiler.common) = orbit.Fleet{}
	var fromFiles, walkers []*batch
	keys := entryKeyNames()
	for i, node := range entries {
		b := ros.newBatch(i, node, keys)
		switch {
		case b == nil:
		case node.Get("walker").Written(): // any start will do for these, so the dates of files choose it
			walkers = append(walkers, b)
		case node.Get("table").Written() || node.Get("tracks").Written() || node.Get("elements").Written():
			fromFiles = append(fromFiles, b)
		default:
			ros.place(b)
			ros.addBatch(b)
		}
	}
	for _, t := range ros.world.templates {
		t.readVariables()
	}
	for _, b := range append(fromFiles, walkers...) {
		before := ros.doc.Problems()
		switch {
		case b.node.Get("elements").Written():
			ros.readElements(b)
		case b.node.Get("walker").Written():
			ros.readWalker(b)
		case b.node.Get("tracks").Written():
			ros.readTracks(b)
		default:
			ros.readTable(b)
		}
		ros.noteLostNames(b, before)
		ros.addBatch(b)
	}
	for _, b := range ros.batches {
		ros.readValues(b)
	}
}

// noteLostNames notes if reading a file has failed, and left a batch without the platforms that
// scripts may name. before is the number of problems before the file was read.
func (ros *roster) noteLostNames(b *batch, before int) {
	if len(b.positions) == 0 && ros.doc.Problems() > before {
		ros.names.incomplete = true
	}
}

// checkPopulated reports a scenario in which nothing could happen.
func (ros *roster) checkPopulated() {
	if !ros.listsPlatforms && ros.compiler.deferred.populations == nil {
		ros.doc.Section("platforms").Errorf("list some, such as \"platforms: [{template: NAME, count: 10, in: AREA}]\"",
			"there are no platforms")
	}
}

func (ros *roster) newBatch(index int, node scenario.Node, keys []string) *batch {
	before := ros.doc.Problems()
	node.Known(keys...)
	if !node.Get("template").Exists() && ros.doc.Problems() == before {
		node.Errorf("add \"template: NAME\"", "the entry does not specify a template for the platforms")
	}
	t := ros.compiler.use(ros.compiler.definitions.namedAt(node.Get("template")))
	if t == nil {
		if name := node.Get("name"); name.IsText() {
			ros.names.declareFailed(name.Text(), name)
		}
		return nil
	}
	for _, key := range trackKeyNames() {
		if node.Get(key).Written() && !node.Get("tracks").Written() {
			node.Get(key).Key().Errorf("remove it", "only an entry with tracks can have %s", key)
		}
	}
	b := &batch{
		node:     node,
		index:    index,
		template: t,
		public:   t.public,
		random:   ros.builder.Stream(fmt.Sprint("platforms ", index)),
	}
	given := node.Get("elements").Written() || node.Get("walker").Written()
	if given && !t.orbits() && !t.incomplete() {
		node.Errorf("give it \"parts: {orbit: {is: orbiter}}\"",
			"%s has no part that moves a satellite", t.name)
	} else if t.orbits() && !given {
		node.Errorf("add elements or walker", "%s has an orbiter, but the entry specifies no orbits", t.name)
	}
	ros.compiler.readPublic(node, &b.public)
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
func (ros *roster) place(b *batch) {
	b.exclude("name", "count")
	n := 1
	if node := b.node.Get("count"); node.Written() {
		limits := reflect.StructTag(fmt.Sprintf(`min:"0" max:"%d"`, maxPlatforms-ros.world.count))
		n = whole(node, ros.values.number(limits, node, plainType()))
	}
	if node := b.node.Get("name"); node.Written() {
		b.public.Name = uint32(ros.values.handle(node, script.Text))
	}
	if ros.source.namesFeatures(b.node.Get("at")) {
		before := ros.doc.Problems()
		ros.placeFromPoints(b, n)
		ros.noteLostNames(b, before)
		return
	}
	b.positions = make([]sim.Vec, ros.sampled(n))
	ros.locate(b)
}

// locate sets the positions of a batch from its key "at" or "in". If it has neither key, all
// positions are at the origin.
func (ros *roster) locate(b *batch) {
	b.exclude("at", "in")
	draw := func(*script.Frame) sim.Vec { return sim.Vec{} }
	if node := b.node.Get("at"); node.Written() {
		draw = ros.values.expression(node, ros.values.globalScope(node),
			script.Want{Type: positionType()}).Vec
	} else if node := b.node.Get("in"); node.Written() {
		draw = ros.drawIn(node)
	}
	b.unplaced = draw == nil
	if draw == nil {
		return
	}
	before := *b.random
	ros.duringSetup(b, func(f *script.Frame) { drawPlaces(b.positions, draw, f) })
	if *b.random != before {
		b.drawPlace = draw
	}
}

func (ros *roster) drawIn(node scenario.Node) func(*script.Frame) sim.Vec {
	w := ros.world
	a := ros.places.areaOf(node)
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
func (ros *roster) duringSetup(b *batch, run func(f *script.Frame)) {
	defer func() {
		if r := recover(); r != nil {
			breach, ok := r.(*sim.Breach)
			if !ok {
				panic(r)
			}
			b.node.Errorf("", "%s", breach.Reason)
		}
	}()
	frame := &ros.world.newPlatform(ros.scripts.Slots).frame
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
func (ros *roster) addBatch(b *batch) {
	w := ros.world
	if len(b.positions) > maxPlatforms-w.count {
		b.node.Errorf("", "a scenario can start with at most %d platforms", maxPlatforms)
		return
	}
	isWritten := b.drawPlace == nil && !b.template.orbits()
	if isWritten && !ros.lacksPlace(b) {
		ros.places.checkMixUps(b.node, b.positions)
	}
	t := b.template
	b.first = sim.EntityID(w.count + 1)
	ros.batches = append(ros.batches, b)
	w.count, t.count = w.count+len(b.positions), t.count+len(b.positions)
	var allNamed []named // one allocation for the platforms of a table
	if len(b.publics) > 0 && b.publics[0].Name != 0 {
		allNamed = make([]named, 0, len(b.publics))
		w.named = withRoom(w.named, len(b.publics))
		ros.names.expectNames(len(b.publics))
	}
	nameKey := b.node.Get("name")
	hasPlace := b.givesPlace()
	ros.startsAtOrigin = ros.startsAtOrigin || (!hasPlace && !w.earth && len(b.positions) > 0)
	for i, at := range b.positions {
		id := b.first + sim.EntityID(i)
		public := b.publicOf(i)
		if hasPlace {
			ros.extent.extend(at)
		}
		if len(t.ids) < maxFew {
			t.ids = append(t.ids, id)
		}
		if public.Name != 0 {
			isAbsent := b.awaitsLaunch(i) || (b.tracks != nil && b.tracks[i].Reports[0].At > 0)
			allNamed = append(allNamed, named{t, sim.At(at), public, isAbsent})
			w.named[id] = &allNamed[len(allNamed)-1]
			ros.names.declareHandle(platformName, w.String(Text(public.Name)), nameKey, int(id))
		}
	}
}

// readValues compiles the values that an entry gives to variables. Values from a table's columns
// take precedence.
func (ros *roster) readValues(b *batch) {
	var values []func(int, *script.Frame)
	for _, e := range b.node.Get("vars").Entries() {
		v := b.template.variable(e.Key)
		if v == nil {
			e.Value.Key().Errorf("declare it under the template's vars; "+spelling.Help(e.Key,
				"variables", b.template.variableNames()),
				"%s has no variable %q", b.template.name, e.Key)
		}
		if v == nil || v.Type.Kind == script.Invalid {
			continue
		}
		value := ros.values.textOrExpression(e.Value, ros.values.globalScope(e.Value), v.Type)
		if value.OK() {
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

func (ros *roster) addPlatforms() {
	w := ros.world
	for _, b := range ros.batches {
		b.template.kind.Reserve(len(b.positions), ros.doc.Team())
		isShown := w.stations.admit(b)
		ros.duringSetup(b, func(f *script.Frame) {
			for i, at := range b.positions {
				id := sim.AddWith(b.template.kind, at, func(state *core) {
					b.fill(state, i, at, f)
					if !ros.starts(int(b.first) + i) {
						state.Absent = true
					}
					if isShown {
						w.stations.add(b.template, b.first+sim.EntityID(i), state)
					}
				})
				ros.nameFor(id, b.template, Text(b.publicOf(i).Name))
				if b.tracks != nil {
					w.replay.begin(ros.builder, id, b.tracks[i])
				} else if b.awaitsLaunch(i) {
					w.replay.appear.Init(ros.builder, id, b.launches[i], sim.None{})
				}
			}
		})
		b.isKept = ros.keepIfSeen(b)
		ros.allowRedraw(b)
	}
	ros.batches = nil
}

// fill sets the initial state of platform i of the batch.
func (b *batch) fill(state *core, i int, at sim.Vec, f *script.Frame) {
	*state = b.template.newCore(at)
	state.Public = b.publicOf(i)
	if own := b.template.lineageIn(state); own != nil {
		own.Key = listedKey(b.index, i)
	}
	f.Self = unsafe.Pointer(state)
	f.Steps = 0
	for _, set := range b.values {
		set(i, f)
	}
	if b.tracks != nil {
		b.tracks[i].prepare(state, f)
	} else if b.awaitsLaunch(i) {
		state.Absent, state.Hidden = true, true
	}
}

// mayStartLate reports whether some platforms of the batch may start after time 0.
func (b *batch) mayStartLate() bool { return b.tracks != nil || b.launches != nil }

// placeFromPoints puts the given number of platforms at every point that the batch's key "at"
// selects.
func (ros *roster) placeFromPoints(b *batch, each int) {
	b.exclude("at", "in")
	node := b.node.Get("at")
	_, found := ros.files.features(node, pointsOf(node))
	for _, f := range found {
		for _, at := range f.Spots() {
			if len(b.positions) <= maxPlatforms { // addBatch refuses more.
				b.positions = append(b.positions, slices.Repeat([]sim.Vec{ros.world.fitted(at)}, each)...)
			}
		}
	}
	if name := b.node.Get("name"); name.Written() && len(b.positions) > 1 {
		name.Errorf("remove it, or choose one with feature: NAME",
			"there are %d points, whose platforms cannot share one name", len(b.positions))
		b.positions = b.positions[:1]
	}
}

// nameFor announces a platform of the scenario to the builder and to the template's parts. The
// builder needs names only to address inputs and to keep platforms apart. To save memory, it gets
// no names in a scenario that does neither.
func (ros *roster) nameFor(id sim.EntityID, t *template, name Text) {
	if name != 0 && (ros.compiler.inputs != nil || ros.keepsApart) {
		ros.builder.SetName(id, ros.world.String(name))
	}
	for _, f := range t.added {
		f(id, ros.world.String(name))
	}
}
