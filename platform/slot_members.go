package platform

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// Member is an attribute, function or command of a part: a name that scripts write after its dot.
type Member struct {
	name, doc string
	slot      *Slot
	// result is the type of the value; its kind is Action for a command.
	result script.Type
	// args is nil for an attribute.
	args    []argument
	compile func(c *script.Call) *script.Expr
	// standard is set if every part has the member.
	standard bool
	// used is set if a script names it, and onDemand if it has a value only then.
	used, onDemand bool

	drifts  bool
	rate    func(*script.Frame) float64
	next    func(*script.Frame) sim.Time
	cross   func(highest float64) func(*script.Frame, float64) sim.Time
	keeps   func(*script.Frame) sim.Time
	length  func(*script.Frame) int
	choices script.Choices
	onUse   []func(Use)
	uses    []Use
	// waits holds the arguments of a command that are times, by name.
	waits map[string]*wait
	// makes is what Makes has set, or 0.
	makes Template
	// adds is set by Adds, and sets by Sets.
	adds, sets bool
	// lateChanges holds those from DefineLateChange.
	lateChanges []*LateChange
	// alwaysAccepted is set by AlwaysAccepted.
	alwaysAccepted bool
	// endings holds those from EndsWith, EndsLaterWith and MoveEnds.Add.
	endings []*ending

	// run carries out a command, whose arguments have size bytes. It is nil for other members.
	run  func(p *Platform, args unsafe.Pointer)
	size uintptr
}

// argument is a parameter of a command or function.
type argument struct {
	script.Field
	tag reflect.StructTag
	// given is the bool that tells whether it was written, or nil.
	given *script.Field
}

// Use is a place where a script uses a member, or a template accepts a command from outside.
type Use struct {
	// Message is the type of the argument that is a Message, if there is one.
	Message *MessageType
	name    string
	values  map[string]*script.Expr
	report  func(help, format string, args ...any)
	has     func(argument string) bool
	// rule is nil unless the use is in a rule or a process.
	rule *rule
	// trigger is nil unless that rule is on a signal.
	trigger *signal
	// at is the call, in a script.
	at script.Place
	// loops is the number of loops that repeat the call.
	loops int
	// isAwaited is set if the call is an argument of a wait.
	isAwaited bool
	// awaits is the signal of its success, if a process waits for the command and for nothing else.
	awaits *signal
	// boundHelp says how to bound an argument by a value.
	boundHelp func(argument, example string) string
}

// Errorf reports a problem at the call.
func (u Use) Errorf(help, format string, args ...any) { u.report(help, format, args...) }

// Has reports whether the call has an argument.
func (u Use) Has(argument string) bool { return u.has(argument) }

// Range returns the bounds of an argument that is a number, which may be infinite. They are 0 for
// one that was left out.
func (u Use) Range(argument string) (low, high float64) {
	if value := u.values[argument]; value != nil {
		return value.Range()
	}
	return 0, 0
}

// Lowest returns the lower bound of Range.
func (u Use) Lowest(argument string) (low float64) {
	low, _ = u.Range(argument)
	return low
}

// Highest is Number.Highest for an argument that is a number. It is 0 for one that was left out.
func (u Use) Highest(argument string) float64 {
	value := u.values[argument]
	if value == nil {
		return 0
	}
	_, high := value.Range()
	if math.IsInf(high, 1) {
		u.Errorf(u.boundHelp(argument, value.Type.Dim.Example()),
			"the maximum %s of %s must be known before the run", argument, u.name)
		return 0
	}
	return high
}

func (s *Slot) addMember(m *Member) *Member {
	if slices.ContainsFunc(s.members, func(o *Member) bool { return o.name == m.name }) {
		s.Errorf("choose another name", "%s has two attributes or commands called %q", s, m.name)
	}
	m.slot = s
	m.choices.Chosen = s.compiler.refs.chooser(s)
	s.members = append(s.members, m)
	return m
}

// Attribute declares a value that scripts can read. T is a value or a slice of records, and unit is
// that of a float64. The live view and participants call get too, without a Context.
//
// If the value changes between events, say so with Linear, Steps, Follows or Drifts, and take the time from
// Platform.Now. Breakpoints call the functions of Linear and Steps without a Context too.
func Attribute[T any](s *Slot, name, unit, doc string, get func(p *Platform) T) *Member {
	read := func(*script.Call) *script.Expr {
		e := computed(s, unit, func(f *script.Frame) T { return get(platformOf(f)) })
		e.Steady = true // unless the part says otherwise; see Member.expr
		return e
	}
	return s.addMember(&Member{name: name, doc: doc, result: read(nil).Type, compile: read})
}

// Function declares a value that has arguments: a record A, as the package comment describes. It
// changes nothing.
func Function[A, T any](s *Slot, name, unit, doc string, get func(p *Platform, args A) T) *Member {
	m := &Member{
		name:   name,
		doc:    doc,
		args:   s.arguments(reflect.TypeFor[A]()),
		result: computed[T](s, unit, nil).Type,
	}
	m.compile = func(c *script.Call) *script.Expr {
		args, values := passed[A](s, m, c)
		e := computed(s, unit, func(f *script.Frame) T { return get(platformOf(f), *args(f)) })
		e.DriftsWith(values...)
		e.Clocked = false // it also depends on the state
		return e
	}
	return s.addMember(m)
}

// Command declares something that scripts can make the part do, and inputs if a template accepts
// it. Its tags should allow only what it can take; see also Platform.Decline.
func Command[A any](s *Slot, name, doc string, run func(p *Platform, args A)) *Member {
	m := &Member{
		name:   name,
		doc:    doc,
		args:   s.arguments(reflect.TypeFor[A]()),
		result: script.Type{Kind: script.Action},
	}
	m.compile = func(c *script.Call) *script.Expr {
		s.template.mayPublish = true
		var args func(*script.Frame) *A
		s.compiler.scripts.Apart(func() { args, _ = passed[A](s, m, c) })
		call := script.NewAction(m.followed(func(f *script.Frame) { run(platformOf(f), *args(f)) }))
		call.Command = m
		call.Adds = m.adds
		return call
	}
	m.adds = s.part.Role == StoreRole && (name == "add" || name == "take")
	m.run = func(p *Platform, args unsafe.Pointer) { run(p, *(*A)(args)) }
	m.size = unsafe.Sizeof(*new(A))
	return s.addMember(m)
}

// Adds says that each call of the command at once raises or lowers a number of the part. A when rule
// that reads the number and gives the command runs again while its condition is true.
func (m *Member) Adds() *Member {
	m.adds = true
	return m
}

// Sets says that a second call of the command with the same arguments changes nothing. A LateChange
// then concerns only the calls whose arguments are computed.
func (m *Member) Sets() *Member {
	m.sets = true
	return m
}

// Linear says that the attribute changes by rate in a second, until the platform's next event.
// Conditions can then wait for it to pass a level.
func (m *Member) Linear(rate func(p *Platform) float64) *Member {
	m.drifts = true
	m.rate = func(f *script.Frame) float64 { return rate(platformOf(f)) }
	return m
}

// Steps says that the number keeps its value until the time that next returns, which may be
// sim.Never. Conditions can then wait for it to pass a level.
func (m *Member) Steps(next func(p *Platform) sim.Time) *Member {
	m.drifts = true
	m.next = func(f *script.Frame) sim.Time { return next(platformOf(f)) }
	m.cross = func(float64) func(*script.Frame, float64) sim.Time {
		return func(f *script.Frame, _ float64) sim.Time { return next(platformOf(f)) }
	}
	return m
}

// Follows says that the value is a record of something that follows a known motion, or a list of
// such records. until returns when it may be that of something else, as with Platform.NextNearer;
// it is nil if only events do that. A condition can then wait for the fields of an embedded Contact,
// whose position must follow its Motion, and for each other field with the tag
//
//	drift:"none"       it changes only at events
//	drift:"position"   in a record without a Contact; likewise "distance", "bearing", "speed", "course"
func (m *Member) Follows(until func(p *Platform) sim.Time) *Member {
	m.drifts = true
	m.keeps = func(f *script.Frame) sim.Time {
		p := platformOf(f)
		if until == nil {
			return p.afterNextReview()
		}
		return until(p)
	}
	return m
}

// Drifts says that the value changes between events, so that no condition can wait for it.
func (m *Member) Drifts() *Member {
	m.drifts = true
	return m
}

// Length gives an attribute that is a list a way to tell its length, so that len need not build it.
func (m *Member) Length(length func(p *Platform) int) *Member {
	m.length = func(f *script.Frame) int { return length(platformOf(f)) }
	return m
}

// Choices lists the values of a Text: that of an attribute, or the first argument of a command.
// Scripts may write them without quotes, and any other is a problem.
func (m *Member) Choices(texts ...string) *Member {
	m.choices.Texts = texts
	return m
}

// Makes says that the command keeps platforms of a template. Its input then has the field kind,
// with that name as its only value, from which other simulators learn what the input is for.
func (m *Member) Makes(of Template) *Member {
	m.makes = of
	return m
}

// AlwaysAccepted makes the command an input of every template that has the part, whether or not the
// template lists it under accepts.
func (m *Member) AlwaysAccepted() *Member {
	m.alwaysAccepted = true
	return m
}

// OnUse calls f during setup for each call of the command or function in a script, and for each
// template that accepts the command.
func (m *Member) OnUse(f func(Use)) *Member {
	m.onUse = append(m.onUse, f)
	return m
}

func (m *Member) addUse(use Use) {
	m.uses = append(m.uses, use)
	for _, f := range m.onUse {
		f(use)
	}
}

// OnDemand says that the part keeps what the attribute needs only if it is Used. The live view
// leaves it out otherwise.
func (m *Member) OnDemand() *Member {
	m.onDemand = true
	return m
}

// Used reports whether a script names the member. It is for handlers.
func (m *Member) Used() bool { return m.used }

// AwaitedWith reports whether a process waits for a call of the command that has an argument. It is
// for Slot.Later.
func (m *Member) AwaitedWith(argument string) bool {
	return slices.ContainsFunc(m.uses, func(u Use) bool { return u.isAwaited && u.Has(argument) })
}

// Accepts reports whether the template accepts anything from outside.
func (s *Slot) Accepts() bool { return s.template.accepts != nil }

// Uses reports whether a script or an input names a member of the part, such as "fail". It is for
// Slot.Later.
func (s *Slot) Uses(member string) bool {
	return slices.ContainsFunc(s.members, func(m *Member) bool { return m.name == member && m.used })
}

// expr compiles the member's name.
func (m *Member) expr() *script.Expr {
	complete := func(c *script.Call) *script.Expr {
		e := m.compile(c)
		if m.keeps != nil && (!e.Drifts() || e.Next != nil) {
			e.Keeps = earlier(m.keeps, e.Next)
		}
		if m.drifts {
			e.Steady, e.Next = false, nil
		}
		if c == nil {
			e.Rate = m.rate
			e.Cross = m.cross
			e.Next = m.next
			e.Length = m.length
			e.Choices = m.choices
		}
		return e
	}
	if m.args == nil {
		return complete(nil)
	}
	return script.NewFunction(complete)
}

// earlier returns the earlier of two times, of which the second may be nil.
func earlier(a, b func(*script.Frame) sim.Time) func(*script.Frame) sim.Time {
	if b == nil {
		return a
	}
	return func(f *script.Frame) sim.Time { return min(a(f), b(f)) }
}

func (s *Slot) arguments(t reflect.Type) []argument {
	layout, args := s.layoutOf(t), []argument{}
	eachField(t, 0, func(sf reflect.StructField) {
		if f, ok := layout.Field(sf.Tag.Get("param")); ok {
			args = append(args, argument{Field: f, tag: sf.Tag})
		}
	})
	eachField(t, 0, func(sf reflect.StructField) {
		if name := sf.Tag.Get("given"); name != "" {
			i := slices.IndexFunc(args, func(a argument) bool { return a.Name == name })
			if i < 0 || sf.Type.Kind() != reflect.Bool {
				panic(fmt.Sprintf("field %s of %v must be a bool, and its tag given must name an argument",
					sf.Name, t))
			}
			args[i].given = &script.Field{Type: boolType(), Offset: sf.Offset}
		}
	})
	return args
}

// passed compiles the arguments of a call, and also returns each of them.
func passed[A any](s *Slot, m *Member, c *script.Call) (compute func(*script.Frame) *A, values []*script.Expr) {
	memory, stores, values := s.compileArguments(m, c, unsafe.Sizeof(*new(A)))
	return func(f *script.Frame) *A {
		for _, store := range stores {
			store(f)
		}
		return (*A)(memory(f))
	}, values
}

// compileArguments returns the memory for a call's arguments, and the functions that fill it. It is
// not generic, so that the program has one copy of it instead of one for each type of arguments.
func (s *Slot) compileArguments(m *Member, c *script.Call, size uintptr) (
	memory script.Memory, stores []func(*script.Frame), values []*script.Expr,
) {
	c.Takes(namesOf(m.args, func(a argument) string { return a.Name })...)
	// Only this call writes to its memory, so an argument that is left out stays zero.
	memory = c.Reserve(int(size+7) / 8)
	use := Use{name: c.Name, at: c.Place, values: map[string]*script.Expr{}, has: c.Has}
	use.rule = s.compiler.currentRule
	use.loops = s.compiler.scripts.Loops()
	if r := use.rule; r != nil && r.triggers != nil {
		use.trigger = r.triggers[len(r.triggers)-1]
	}
	use.report = func(help, format string, args ...any) { c.Report(help, format, args...) }
	use.boundHelp = func(_, example string) string { return "limit it, as in min(..., " + example + ")" }
	for i, a := range m.args {
		value, law := s.argument(c, a, &use, i == 0, m)
		if value == nil || !value.OK() {
			continue
		}
		if m.takesTime(a) && c.Has(a.Name) {
			w := m.waitOf(a.Name)
			value = w.recording(value, law)
			if w.laws[len(w.laws)-1] == nil {
				stores = append(stores, w.forgetUnlessMany)
			}
		}
		use.values[a.Name] = value
		stores = append(stores, a.Store(memory, value))
		values = append(values, value)
		if a.Type == positionType() {
			stores = append(stores, func(f *script.Frame) {
				if math.IsNaN((*sim.Vec)(unsafe.Add(memory(f), a.Offset)).X) {
					c.Fail(f, "the position is unknown: test it with known(...) first")
				}
			})
		}
		if a.given != nil && c.Has(a.Name) {
			stores = append(stores, a.given.Store(memory, script.ConstantBool(true)))
		}
	}
	m.addUse(use)
	return memory, stores, values
}

// words splits the value of a tag at its commas.
func words(list string) []string {
	if list == "" {
		return nil
	}
	return strings.Split(strings.ReplaceAll(list, " ", ""), ",")
}
