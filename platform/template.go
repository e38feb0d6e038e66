package platform

import (
	"reflect"
	"slices"

	"github.com/simnode/simnode/internal/program/schema"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// Limits on templates. Two of a model's 64 kinds are kept for groups and totals.
const (
	maxTemplates = 62
	maxAncestors = 32
	maxParts     = 32
	maxVariables = 64
	maxRules     = 64
	maxProcesses = 16
)

// template is a definition together with all that it inherits. Only definitions that can have
// platforms get one.
type template struct {
	// compiler is for setup only.
	compiler  *compiler
	world     *World
	name, doc string
	at        scenario.Node
	line      []*definition
	// number is the index in World.templates, and handle is one more.
	number int
	handle Template
	kind   sim.Kind[core]

	// settingsRead holds the variables and parts that the settings of its parts name.
	settingsRead []string

	public public
	vars   []*variable
	slots  []*Slot
	// startOrder holds the same slots in the order in which they start.
	startOrder []*Slot
	// followsInputs is set if a part follows a setting that reads a variable or an attribute.
	followsInputs bool
	// watchedSettings counts the first of conditions, which watch settings.
	watchedSettings int
	// guests holds the slots from Slot.Guests that must be told of starts and switches.
	guests []*Slot
	// announced holds the slots of which others see whether they work.
	announced    []*Slot
	crossSection Formula[Contact]
	// off has a bit for each part that starts switched off.
	off     uint32
	carries []cargo
	deck    State[deck]
	ride    State[ride]
	lineage State[lineage]
	pace    State[pace]
	hasPace bool
	ties    ties
	news    news
	repeats repeats
	// setters holds the calls of gauge that the run checks at its end.
	setters []*setter
	// birth is defined only if ordersByBirth.
	birth State[Birth]
	// machine is nil unless the run measures how its platforms spend their time.
	machine *Machine
	// isReadAtEnd is set if the results may read the states of its platforms. Otherwise sim.Final has
	// only the presence of each.
	isReadAtEnd bool
	// fields and size are those of the state after the core.
	fields []reflect.StructField
	size   uintptr
	// digestedFields counts the first of fields, which digests cover.
	digestedFields int

	accepts []*acceptance
	inputs  []*input
	// outside has the signals of the messages that it accepts. It is nil if there are none.
	outside *Slot
	added   []func(id sim.EntityID, name string)

	rules, conditions []*rule
	// tested holds the conditions that may become true. The others only await something.
	tested    []*rule
	processes []*process
	ruling    State[ruling]
	changed   []func(*Platform)
	watchers  []*watcher
	audience  audience
	watches   []*Watch
	// sightings holds the places where its scripts read the contacts of a sensor.
	sightings []sighting
	// readsParent is set if a script names parent.
	readsParent bool
	// waits holds the values that give the length of a wait. notes is defined if hasNotes is set.
	waits    []*wait
	notes    State[script.Notes]
	hasNotes bool
	// forked holds what its platforms do at a fork.
	forked []func(*Platform)
	// looks is how far its platforms can see. glances holds the ranges that its scripts need.
	looks   derived
	glances []*derived
	// sights says at whom they look.
	sights []look
	// listed is set if an entry of platforms names it, and spawned if a part or rule can make one.
	moves, listed, spawned bool
	// spawnedOften is set if a rule with rate or every makes them, or a while loop.
	spawnedOften bool
	// parents holds the templates that can spawn it. nil stands for any.
	parents []*template
	// spawnedFrom has a bit for each template from which it can descend.
	spawnedFrom uint64
	// hides is set by Slot.Hides.
	hides bool
	// unseen is set if its platforms do not publish; see findUnseen.
	unseen bool
	// removes is set if one of its scripts calls remove.
	removes bool
	// mayPublish is set if one of its scripts gives a command, or sets something that others see.
	mayPublish bool
	// spawnsFar is set if its platforms can spawn others away from themselves.
	spawnsFar bool
	// count is the number of its platforms at the start, and ids holds the first of them.
	count int
	ids   []sim.EntityID

	prospect prospect
}

// is reports whether t is a template or extends it.
func (t *template) is(name string) bool {
	return slices.ContainsFunc(t.line, func(d *definition) bool { return d.name == name })
}

func (t *template) slot(name string) *Slot {
	return firstWith(t.slots, func(s *Slot) bool { return s.name == name })
}

// addUndigestedFields adds the last fields of the state, whose names keep them out of the digest.
func (t *template) addUndigestedFields() {
	size := t.size
	t.digestedFields = len(t.fields)
	recorded := t.recordedWaits()
	t.hasNotes = t.hasNotes || slices.ContainsFunc(recorded, func(w *wait) bool { return w.isMany })
	if t.hasNotes {
		t.notes = State[script.Notes]{t, t.addField(schema.UndigestedList, reflect.TypeFor[script.Notes]())}
		t.fields[len(t.fields)-1].Tag = `default:""`
	}
	if t.ordersByBirth() {
		t.birth = State[Birth]{t, t.addField(schema.BirthField, reflect.TypeFor[Birth]())}
	}
	t.addStatistics(recorded)
	t.size = size // which reaches the digest in the payload that launches a passenger
}

// addStatistics adds one field that begins with a machineState and goes on with the states of
// the setters and the records of waits, as far as the template has these. It ends with the pace.
func (t *template) addStatistics(recorded []*wait) {
	var fields []reflect.StructField
	if t.machine != nil {
		fields = reflect.VisibleFields(reflect.TypeFor[machineState]())
	}
	level := reflect.TypeFor[setLevel]()
	if t.setters != nil {
		fields = append(fields, reflect.StructField{Name: "Levels", Type: reflect.ArrayOf(len(t.setters), level)})
	}
	var records []int
	for _, w := range recorded {
		records = append(records, len(fields))
		fields = append(fields, w.recordFields()...)
	}
	if t.hasPace {
		fields = append(fields, reflect.StructField{Name: "Pace", Type: reflect.TypeFor[pace](), Tag: `default:""`})
	}
	if fields == nil {
		return
	}
	all := reflect.StructOf(fields)
	offset := t.addField(schema.UndigestedField, all)
	if t.hasPace {
		t.pace = State[pace]{t, offset + all.Field(len(fields)-1).Offset}
	}
	for i, w := range recorded {
		w.record = State[waitRecord]{t, offset + all.Field(records[i]).Offset}
	}
	if t.machine != nil {
		t.machine.state = State[machineState]{t, offset}
	}
	levels, _ := all.FieldByName("Levels")
	for i, s := range t.setters {
		s.state = State[setLevel]{t, offset + levels.Offset + uintptr(i)*level.Size()}
	}
}

func (t *template) stateType() reflect.Type {
	first := reflect.StructField{
		Name:    "core",
		Type:    reflect.TypeFor[core](),
		PkgPath: reflect.TypeFor[core]().PkgPath(),
	}
	return reflect.StructOf(append([]reflect.StructField{first}, t.fields...))
}

func (t *template) newCore(at sim.Vec) core {
	return core{Motion: sim.At(at), Public: t.public, Off: t.off}
}

func (t *template) start(c *sim.Context, state *core) {
	if state.Absent {
		return
	}
	p := t.begin(c, state)
	p.startStream()
	state.Shown = c.Now()
	state.Started = true
	p.changed = true
	for _, v := range t.vars {
		if state.Given&v.bit == 0 {
			v.set(&p.frame)
		}
	}
	for _, cargo := range t.carries {
		*cargo.aboard(p) = cargo.initial
		if cargo.lives {
			p.stock(cargo)
		}
	}
	for _, slots := range [...][]*Slot{t.startOrder, t.guests} {
		for _, s := range slots {
			for _, start := range s.start {
				start(p)
			}
		}
	}
	for _, r := range t.rules {
		r.startTimer(p)
	}
	p.startReading()
	t.world.started.Raise(p, sim.None{})
	p.end()
}
