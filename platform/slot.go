package platform

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/internal/base/profile"
	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// Slot is one named part of one template. During setup, the part declares itself through it.
type Slot struct {
	compiler *compiler
	template *template
	name     string
	part     Part
	// bit stands for the part in core.Off and core.Failed.
	bit uint32
	// at is where the part was written, and settings holds its keys, inherited ones included.
	at       scenario.Node
	settings []scenario.Entry
	// own is the dimension of the unit "own", and hasOwn is set once a setting has chosen it.
	own    units.Dim
	hasOwn bool
	// message is the type of the part's messages, if a setting has chosen one.
	message *MessageType
	stage   stage
	// broken is set if the part's names are unknown, so that their uses cannot be checked.
	broken bool
	// incomplete is set if a problem, in the part or in one that it needs, may have kept it from
	// defining some of its names.
	incomplete bool
	// moves is set if the part moves its platform, and so rests aboard another.
	moves bool

	members  []*Member
	signals  []*signal
	provided any
	gauges   []*series
	postings []*Posting
	// labelling is nil unless the part has a series with a label for each platform.
	labelling *labelling
	// sharesLabels is set by ShareLabels.
	sharesLabels bool
	// found is set once another part has looked up what it provides.
	found    bool
	start    []func(*Platform)
	switched []func(*Platform, bool)
	// offOrFailed holds the functions to call when a part that is off fails or is repaired, or a
	// part that has failed is switched.
	offOrFailed []func(*Platform)
	figures     []func(*Platform) []Figure
	// fixedFigures holds the functions of DrawFixed.
	fixedFigures []func(*Platform) []Figure
	// failed and repaired are raised by SetFailed.
	failed, repaired Signal[sim.None]
	// adjustable names the settings that a fork may change.
	adjustable []string
	// keptTimes follows the drawn times in its settings and arguments that are no lengths of waits.
	keptTimes []*script.Cell
	// followed names the settings that the part follows in time.
	followed []string
	// reads holds the parts and services whose members its numbers read.
	reads []*Slot
	// sources holds the parts and services that it has found, such as the sensors of a tracker.
	sources []*Slot
	// waits holds what Retimes has declared, by setting.
	waits map[string]*wait
	// profiled is the result of label.
	profiled *profile.Label
}

type stage uint8

const (
	declared stage = iota
	installing
	installed
)

// Name returns the name that the template gives the part.
func (s *Slot) Name() string { return s.name }

// About describes the part in the slot.
func (s *Slot) About() About { return s.part.About }

// Template returns the template that has the slot.
func (s *Slot) Template() Template { return s.template.handle }

// World returns the scenario.
func (s *Slot) World() *World { return s.compiler.world }

// Builder returns the builder of the run, for series, networks and groups. Limits are declared by
// this package, and so are kinds, but see Slot.Populate.
func (s *Slot) Builder() *sim.Builder { return s.compiler.builder }

// Unit returns the base unit that "own" stands for.
func (s *Slot) Unit() string { return s.own.Unit() }

// String names the part with its template, as in "drone.eye".
func (s *Slot) String() string { return strings.TrimPrefix(s.template.name+"."+s.name, ".") }

// Setting returns a setting as it was written, or a missing node at the place of the part.
func (s *Slot) Setting(name string) scenario.Node {
	if i := slices.IndexFunc(s.settings, func(e scenario.Entry) bool { return e.Key == name }); i >= 0 {
		return s.settings[i].Value
	}
	return s.at.Key().Get(name)
}

// Errorf reports a problem of the part as a whole. Help says what to do.
func (s *Slot) Errorf(help, format string, args ...any) { s.at.Key().Errorf(help, format, args...) }

// Note adds a line to what validate says of the scenario.
func (s *Slot) Note(format string, args ...any) {
	s.compiler.doc.Note("%s: %s", s, fmt.Sprintf(format, args...))
}

// Later calls f when all parts and rules of all templates are known.
func (s *Slot) Later(f func()) { s.compiler.deferred.later = append(s.compiler.deferred.later, f) }

// Populate lets a service have entities of its own, which are no platforms and must not publish. It
// calls add to declare and add them, unless the scenario has problems. The platforms have been added
// by then, and the lookahead is known.
func (s *Slot) Populate(add func()) {
	s.compiler.deferred.populations = append(s.compiler.deferred.populations, add)
}

// OnStart calls f when a platform starts, before its rules. Parts start in their order, but each
// after those that its settings read.
func (s *Slot) OnStart(f func(p *Platform)) { s.start = append(s.start, timed(s.label(), f)) }

// OnChange calls f after a platform has changed its motion or what else others can see of it.
func (s *Slot) OnChange(f func(p *Platform)) {
	s.template.changed = append(s.template.changed, timed(s.label(), f))
}

// Provide offers other parts the value of the part's role.
func (s *Slot) Provide(role any) { s.provided = role }

// Find returns what the part or service with a role provides. The setting, a string, may name it;
// otherwise it is the only one with that role, and there may be none.
func Find[T any](s *Slot, role, setting string) (provided T, ok bool) {
	all := FindAll[T](s, role, setting)
	if len(all) > 1 {
		s.Setting(setting).Errorf(fmt.Sprintf("choose one with %q", setting+": NAME"),
			"%s can use only one %s, but there are %d", s, role, len(all))
	}
	if len(all) != 1 {
		return provided, false
	}
	return all[0], true
}

// Need is like Find, but reports a problem if there is none.
func Need[T any](s *Slot, role, setting string) (provided T, ok bool) {
	before := s.compiler.doc.Problems()
	provided, ok = Find[T](s, role, setting)
	if !ok && s.compiler.doc.Problems() == before {
		s.Lacks(role)
	}
	return provided, ok
}

// Lacks reports that the part needs one with a role.
func (s *Slot) Lacks(role string) {
	for _, o := range slices.Concat(s.template.slots, s.compiler.services.slots) {
		if o != s && ((o.broken && o.mayHave(role)) || (o.incomplete && o.part.Role == role)) {
			s.incomplete = true
			return
		}
	}
	var names []string
	where := "the parts of " + s.template.name
	for _, part := range s.compiler.catalogue {
		if part.Role == role {
			names = append(names, part.Name)
			if part.service {
				where = "services"
			}
		}
	}
	help := fmt.Sprintf("add one of these to %s: %s", where, strings.Join(names, ", "))
	if names == nil {
		help = "this program has no part or service with that role"
	}
	s.Errorf(help, "%s needs a %s", s, role)
}

// mayHave reports whether a part with a problem, such as a misspelt kind, may be meant for a role.
func (s *Slot) mayHave(role string) bool {
	names := namesOf(s.compiler.catalogue, func(part Part) string { return part.Name })
	meant := slices.Index(names,
		spelling.Nearest(s.compiler.source.resolved(s.Setting("is")).Text(), names))
	return meant < 0 || s.compiler.catalogue[meant].Role == role
}

// FindAll is like Find for all parts that the setting names or, without it, that have the role.
func FindAll[T any](s *Slot, role, setting string) (all []T) {
	others := slices.Clone(s.compiler.services.slots)
	if !s.part.service {
		others = slices.Concat(s.template.slots, others)
	}
	others = slices.DeleteFunc(others, func(o *Slot) bool { return o == s || o.part.Role != role })
	s.suggestParts(setting, others)
	if s.Setting(setting).Exists() {
		others = s.named(s.Setting(setting), role+"s", others)
	}
	for _, o := range others {
		usable := o.install(s.at)
		s.incomplete = s.incomplete || o.mayLackNames()
		if !usable {
			continue
		}
		if provided, ok := o.provided.(T); ok {
			o.found = true
			s.sources = append(s.sources, o)
			all = append(all, provided)
		} else if !s.compiler.doc.Failed() {
			s.Errorf("this is a bug in one of the two",
				"%s is a %s, but does not provide a %v", o, role, reflect.TypeFor[T]())
		}
	}
	return all
}

// Parts returns the other parts of the template that a setting names or, without it, all of them.
func (s *Slot) Parts(setting string) []*Slot {
	others := slices.DeleteFunc(slices.Clone(s.template.slots), func(o *Slot) bool { return o == s })
	s.suggestParts(setting, others)
	if s.Setting(setting).Exists() {
		return s.named(s.Setting(setting), "other parts", others)
	}
	return others
}

func (s *Slot) named(list scenario.Node, what string, among []*Slot) (found []*Slot) {
	names := namesOf(among, (*Slot).Name)
	for _, item := range list.Items() {
		name := s.compiler.source.resolved(item).Text()
		if i := slices.Index(names, name); i >= 0 {
			found = append(found, among[i])
			s.compiler.refs.value(item, among[i].symbol())
		} else if o := cmp.Or(s.template.slot(name), s.compiler.services.slot(name)); o != nil && o.broken {
			s.incomplete = true
		} else {
			item.Errorf(spelling.Help(name, what, names),
				"%q is not among the %s of %s", name, what, s.template.name)
		}
	}
	return found
}

// WarnIfIdle gives a warning with a remedy if no other part and no rule makes use of the part.
func (s *Slot) WarnIfIdle(help string) {
	s.compiler.deferred.last = append(s.compiler.deferred.last, func() {
		used := func(m *Member) bool { return m.used }
		heard := func(sig *signal) bool { return len(sig.listeners[s.template.number]) > 0 }
		if !s.found && !slices.ContainsFunc(s.members, used) && !slices.ContainsFunc(s.signals, heard) {
			s.at.Key().Warn(warning.UnusedInput,
				help, "no part or rule of %s depends on this %s", s.template.name, s.part.Name)
		}
	})
}

// Shared returns the scenario's one value of type T, through which the parts of different templates
// can find each other during setup.
func Shared[T any](s *Slot) *T {
	t := reflect.TypeFor[T]()
	if s.compiler.shared[t] == nil {
		s.compiler.shared[t] = new(T)
	}
	return s.compiler.shared[t].(*T)
}

// install installs the part unless that is done, and reports whether it can be used by what is
// written at a place.
func (s *Slot) install(user scenario.Node) bool {
	switch {
	case s.stage == installing:
		user.Errorf("use a variable, and set it in a rule",
			"the settings of %s depend on the part itself", s)
		return false
	case s.stage == declared && !s.broken:
		s.stage = installing
		before := s.compiler.doc.Problems()
		scripts := &s.compiler.scripts
		scripts.Apart(func() { scripts.Under(script.Unguarded, s.runInstall) }) // the user may be under a guard
		s.incomplete = s.incomplete || s.compiler.doc.Problems() > before
		s.stage = installed
	}
	return !s.broken
}

// mayLackNames reports whether a name that the part does not have may yet be right. The problem
// that hides it has been reported, so its use is not another.
func (s *Slot) mayLackNames() bool { return s.broken || s.incomplete }

func (s *Slot) runInstall() {
	defer func() {
		if r := recover(); r != nil {
			s.broken = true
			if !s.compiler.doc.Failed() {
				s.Errorf("this is a bug in the part", "%s cannot be installed: %v", s.part.Name, r)
			}
		}
	}()
	s.compiler.doc.DependsOn(fmt.Sprint(s.part.Name, " ", s.part.Version))
	if !s.part.AllowSpeculation {
		s.compiler.limits.conservative = true
	}
	s.compiler.limits.sends = min(s.compiler.limits.sends, s.part.Sends)
	if !s.part.Reusable {
		s.compiler.singleUse = true
	}
	if !s.part.SkipsEach {
		s.compiler.keepsStates = true
	}
	settings := s.readSettings()
	for _, service := range s.namedServices() {
		if service.broken {
			s.broken = true // it would take the name for something else, such as a file
			return
		}
		s.incomplete = s.incomplete || service.incomplete
	}
	if !s.part.service {
		s.addSwitches()
	}
	s.part.install(s, settings)
}

// namedServices returns the services that the part's settings name.
func (s *Slot) namedServices() (services []*Slot) {
	for _, f := range settingFields(s.part.settings) {
		if node := s.Setting(settingName(f)); f.Tag.Get("names") == "service" && node.IsText() {
			if service := s.compiler.services.slot(node.Text()); service != nil {
				services = append(services, service)
			}
		}
	}
	return services
}

// State is where the platforms of a template hold an S for one part.
type State[S any] struct {
	template *template
	offset   uintptr
}

// DefineState declares a state of the part. Like that of a kind, S is plain data, and starts zero.
func DefineState[S any](s *Slot) State[S] {
	s.mustBePart("DefineState")
	return State[S]{s.template, s.template.addField(s.name, reflect.TypeFor[S]())}
}

// Of returns the state in a platform of the slot's template.
func (s State[S]) Of(p *Platform) *S {
	if p.template != s.template {
		panic(&sim.Breach{Reason: "a part has asked for its state in a platform of another template"})
	}
	return (*S)(unsafe.Add(unsafe.Pointer(p.core), s.offset))
}

func (s *Slot) mustBePart(function string) {
	if s.part.service {
		panic("a service cannot call " + function)
	}
}

// DefineEvent declares an event of the part, which it schedules or sends through Platform.Context.
// A platform of any template can handle it.
func DefineEvent[P any](
	s *Slot, name string, class sim.Priority, h func(p *Platform, payload P),
) sim.Event[P] {
	s.mustBePart("DefineEvent")
	return defineEvent(s.compiler, s.String()+"."+name, class, timedWith(s.label(), h))
}

func defineEvent[P any](
	c *compiler, name string, class sim.Priority, h func(p *Platform, payload P),
) sim.Event[P] {
	e := sim.DefineEvent[P](c.builder, name, class)
	c.deferred.handlers = append(c.deferred.handlers, func(t *template) { handleIn(t, e, h) })
	return e
}

func handleIn[P any](t *template, e sim.Event[P], h func(p *Platform, payload P)) {
	sim.Handle(t.kind, e, func(c *sim.Context, state *core, payload P) {
		if state.Absent {
			return
		}
		p := t.begin(c, state)
		h(p, payload)
		p.end()
	})
}

// OnCutOff is sim.OnCutOff for the platforms of the slot's template. One that has not started tells
// what idle holds.
func OnCutOff[O any](s *Slot, a sim.Agent[O], idle O, f func(p *Platform, asked bool) (O, float64)) {
	t := s.template
	s.compiler.deferred.handlers = append(s.compiler.deferred.handlers, func(of *template) {
		if of != t {
			return
		}
		sim.OnCutOff(t.kind, a, func(c *sim.Context, state *core, asked bool) (O, float64) {
			if !state.Started {
				return idle, 0
			}
			p := t.begin(c, state)
			defer p.putBack()
			return f(p, asked)
		})
	})
}

// DefineClaim declares a claim whose name is unique in the scenario. A platform of any template can
// make it, and can be its target; see sim.OnClaim and sim.OnAnswer.
func DefineClaim(
	s *Slot, name string, decide func(target *Platform) bool, answer func(p *Platform, a sim.Answer),
) *sim.Claim {
	decide = timedTest(s.label(), decide)
	answer = timedWith(s.label(), answer)
	claim := sim.DefineClaim(s.compiler.builder, name)
	s.compiler.limits.claims = append(s.compiler.limits.claims, claim)
	s.compiler.deferred.handlers = append(s.compiler.deferred.handlers, func(t *template) {
		sim.OnClaim(t.kind, claim, func(c *sim.Context, state *core) bool {
			if state.Absent {
				return false
			}
			p := t.begin(c, state)
			granted := decide(p)
			p.end()
			return granted
		})
		sim.OnAnswer(t.kind, claim, func(c *sim.Context, state *core, a sim.Answer) {
			p := t.begin(c, state)
			answer(p, a)
			p.end()
		})
	})
	return claim
}
