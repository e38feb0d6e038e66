package platform

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"unsafe"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// This file turns the messages and commands that templates accept into inputs.

const (
	// outsideName takes the place of a part's name before the name of a message from outside.
	outsideName = "outside"
	// declinedName is the name of the counter that Platform.Decline increments.
	declinedName = "declined_inputs"
	// renameKey is the key that gives an input another name. It is a keyword of the script
	// language, so it cannot clash with the name of a field.
	renameKey = "as"
)

// acceptance is an entry of a template's accepts.
type acceptance struct {
	name string
	// at is the node of the name. limits is the node that follows the name, if there is one.
	at, limits scenario.Node
	// message is set for a message, unless there is a problem.
	message *Accepted
	// isImplied is set for a command that is always accepted, and that the template does not list.
	isImplied bool
}

// input is a type of input. All templates that accept the same name share one input.
type input struct {
	name, doc string
	// isImplied postpones its event; see defineImpliedInputs.
	isImplied bool
	// by is the first template that accepts the input.
	by    *template
	form  *form
	event sim.Event[[]sim.InputValue]
}

// Accepted is a type of message that a template takes from outside.
type Accepted struct {
	// Input is the event that carries the message. Arrived is raised for each message that arrives.
	Input   sim.Event[[]sim.InputValue]
	Arrived Signal[Message]
}

// Accepted returns the message that a setting names. It reports an error if the template does not
// accept the message.
func (s *Slot) Accepted(setting string) (Accepted, bool) {
	node := s.Setting(setting)
	t := s.template
	name := s.compiler.source.resolved(node).Text()
	s.compiler.refs.value(node, analysis.MessageKind.Named(name))
	switch i := slices.IndexFunc(t.accepts, func(a *acceptance) bool { return a.name == name }); {
	case !node.IsText():
	case s.compiler.messages.named(name) == nil:
		node.Errorf(s.compiler.messages.help(name, nil), "unknown message %q", name)
	case i < 0:
		node.Errorf(fmt.Sprintf("add \"accepts: [%s]\" to it", name),
			"%s does not accept %s from outside", t.name, name)
	case t.accepts[i].message != nil:
		return *t.accepts[i].message, true
	}
	return Accepted{}, false
}

// OnAdd calls f during setup for each platform of the template that the run starts with. name may
// be empty.
func (s *Slot) OnAdd(f func(id sim.EntityID, name string)) {
	s.template.added = append(s.template.added, f)
}

// readAccepts reads the key accepts of a template and its ancestors, and declares the messages. The
// commands must wait for the parts.
func (t *template) readAccepts() {
	add := func(a *acceptance) {
		t.accepts = slices.DeleteFunc(t.accepts, func(o *acceptance) bool { return o.name == a.name })
		if !a.limits.IsText() || a.limits.Text() != "none" {
			t.accepts = append(t.accepts, a)
		}
	}
	for _, d := range t.line {
		node := d.node.Get("accepts")
		if node.IsMapping() {
			for _, e := range node.Entries() {
				add(&acceptance{name: e.Key, at: e.Value.Key(), limits: e.Value})
			}
			continue
		}
		for _, item := range node.Items() {
			if !item.IsText() {
				item.Errorf("for bounds, write all of accepts as {NAME: {FIELD: {min: ..., max: ...}}, OTHER: {}}",
					"expected a name")
				continue
			}
			add(&acceptance{name: item.Text(), at: item, limits: item.Get("")})
		}
	}
	for _, a := range t.accepts {
		if m := t.compiler.messages.named(a.name); m != nil {
			t.acceptMessage(a, m)
		}
	}
}

func (t *template) acceptMessage(a *acceptance, m *MessageType) {
	c := t.compiler
	if t.outside == nil {
		t.outside = &Slot{compiler: c, template: t, name: outsideName, at: a.at}
		if s := t.slot(outsideName); s != nil {
			s.Errorf("choose another name",
				"%q is reserved for the messages that %s accepts", outsideName, t.name)
		}
	}
	f := newForm(c.common, a)
	// The rules get a layout of their own, with the bounds, from which limits can be derived.
	layout := *m.layout
	layout.Fields = slices.Clone(layout.Fields)
	for i := standardFields; i < len(layout.Fields); i++ {
		f.add(argument{Field: layout.Fields[i]}, nil).describe(&layout.Fields[i])
	}
	m.bounded = append(m.bounded, &layout)
	c.messages.noteSentByPart(m)
	arrived := Signal[Message]{t.outside.addSignal(m.Name, "this message has arrived as an external input", &layout)}
	arrived.Keep()
	c.deferred.last = append(c.deferred.last, func() {
		if !arrived.Heard(t.handle) && !c.doc.Failed() {
			a.at.Errorf(fmt.Sprintf("add a rule such as \"on: %s.%s\"", outsideName, m.Name),
				"%s does nothing with this message", t.name)
		}
	})
	in := t.defineInput(a, "the message "+m.Name, f, func(p *Platform, values []sim.InputValue) {
		message := (*Message)(f.record(p, unsafe.Sizeof(Message{}), values))
		message.Type = uint64(m.index)
		message.Sent = p.Now()
		arrived.Raise(p, *message)
	})
	if in != nil {
		a.message = &Accepted{in.event, arrived}
	}
}

// acceptCommands declares the entries of the key "accepts" that are not messages, and the commands
// that are always accepted.
func (t *template) acceptCommands() {
	for _, a := range t.accepts {
		if t.compiler.messages.named(a.name) != nil {
			continue
		}
		if s, m := t.command(a); m != nil {
			t.acceptCommand(a, s, m)
		}
	}
	for _, s := range t.slots {
		for _, m := range s.members {
			name := s.name + "." + m.name
			isListed := func(a *acceptance) bool { return a.name == name }
			if m.alwaysAccepted && !s.broken && !slices.ContainsFunc(t.accepts, isListed) {
				at := s.at.Key()
				t.acceptCommand(&acceptance{name: name, at: at, limits: at.Get(""), isImplied: true}, s, m)
			}
		}
	}
}

// command returns the command that an entry names, or nil after a problem.
func (t *template) command(a *acceptance) (*Slot, *Member) {
	part, _, dotted := strings.Cut(a.name, ".")
	var names, ofPart []string
	for _, s := range t.slots {
		for _, m := range s.members {
			switch full := s.name + "." + m.name; {
			case m.run == nil:
			case full == a.name && !s.broken:
				return s, m
			case m.name == a.name:
				a.at.Errorf(fmt.Sprintf("did you mean %q?", full), "unknown message %q", a.name)
				return nil, nil
			case s.name == part:
				ofPart = append(ofPart, full)
			case !m.standard:
				names = append(names, full)
			}
		}
	}
	switch s := t.slot(part); {
	case (s != nil && s.mayLackNames()) || t.incomplete():
	case !dotted && s == nil:
		a.at.Errorf(t.compiler.messages.help(a.name, names), "unknown message %q", a.name)
	case s != nil:
		a.at.Errorf(spelling.Help(a.name, "commands", ofPart), "%s has no command %q", t.name, a.name)
	default:
		a.at.Errorf(spelling.Help(a.name, "commands", names), "%s has no command %q", t.name, a.name)
	}
	return nil, nil
}

func (t *template) acceptCommand(a *acceptance, s *Slot, m *Member) {
	w := t.world
	f := newForm(s, a)
	// An argument that a released command has gained is no field unless the scenario names it, since
	// the fields of inputs are part of digests and journals.
	isField := func(arg argument) bool { return arg.tag.Get("added") != "yes" || a.limits.Get(arg.Name).Written() }
	use := Use{name: a.name, values: map[string]*script.Expr{}, report: a.at.Errorf,
		has: func(name string) bool {
			return slices.ContainsFunc(m.args, func(arg argument) bool { return arg.Name == name && isField(arg) })
		}}
	use.boundHelp = func(argument, example string) string {
		return fmt.Sprintf("set a limit, as in \"accepts: {%s: {%s: {max: %s}}}\"", a.name, argument, example)
	}
	for i, arg := range m.args {
		if arg.Type.Kind == script.Record {
			a.at.Errorf("accept a message, and call "+a.name+" in a rule on it",
				"the argument %s cannot be set by an external input", arg.Name)
			return
		}
		if !isField(arg) {
			f.keepDefault(arg)
			continue
		}
		choices := words(arg.tag.Get("enum"))
		if i == 0 && m.choices.Texts != nil {
			choices = m.choices.Texts
			limits := a.limits.Get(arg.Name)
			s.Refers(limits.Get("values"), string(analysis.ChoiceKind))
			s.Refers(limits.Get("default"), string(analysis.ChoiceKind))
		}
		allowed := f.add(arg, choices)
		if arg.Type.Kind == script.Number {
			use.values[arg.Name] = (&script.Expr{Type: arg.Type}).Within(min(allowed.low, allowed.high),
				allowed.high)
		}
	}
	if m.makes != 0 {
		kind := w.TemplateName(m.makes)
		f.fields = append(f.fields,
			sim.InputField{Name: "kind", Doc: "the template of the platform", Type: sim.TextInput,
				Enum: []string{kind}, Default: &sim.InputValue{Text: kind}})
	}
	m.used = true
	m.addUse(use)
	if w.declined == nil {
		w.declined = &series{name: declinedName, function: "count", kind: sim.CounterSeries, typ: plainType(),
			counter: sim.DefineCounter(t.compiler.builder, declinedName, "",
				"commands from outside that a part could not carry out")}
		w.series = append(w.series, w.declined)
	}
	t.defineInput(a, m.doc, f, func(p *Platform, values []sim.InputValue) {
		p.outside = true
		m.run(p, f.record(p, m.size, values))
		p.outside = false
	})
}

// defineInput makes the template handle an input. It returns nil after a problem.
func (t *template) defineInput(
	a *acceptance, doc string, f *form, handle func(*Platform, []sim.InputValue),
) *input {
	c := t.compiler
	name := a.name
	if node := a.limits.Get(renameKey); node.Written() {
		name = c.source.resolved(node).Text()
		ValidName(name, node)
	}
	if !f.complete() {
		return nil
	}
	i := slices.IndexFunc(c.inputs, func(o *input) bool { return o.name == name })
	if i < 0 {
		in := &input{name: name, doc: doc, by: t, form: f, isImplied: a.isImplied}
		if !in.isImplied {
			in.defineEvent(c.builder)
		}
		i = len(c.inputs)
		c.inputs = append(c.inputs, in)
	}
	in := c.inputs[i]
	if slices.Contains(t.inputs, in) || !reflect.DeepEqual(in.form.fields, f.fields) ||
		!slices.Equal(in.form.hidden, f.hidden) {
		other := map[bool]string{false: "with different fields or bounds",
			true: "already"}[slices.Contains(t.inputs, in)]
		a.at.Errorf(fmt.Sprintf("give it a different name, as in \"accepts: {%s: {%s: NAME}}\"",
			a.name, renameKey),
			"%s accepts an input called %s %s", in.by.name, name, other)
		return nil
	}
	t.inputs = append(t.inputs, in)
	c.deferred.handlers = append(c.deferred.handlers, func(of *template) {
		if of == t {
			handleIn(t, in.event, handle)
		}
	})
	return in
}

func (in *input) defineEvent(b *sim.Builder) {
	in.event = sim.DefineInputOf(b, in.name, in.doc, in.form.fields)
	if in.form.checks != nil { // a check copies the values of each input
		sim.CheckInput(b, in.event, in.form.check)
	}
}

// defineImpliedInputs follows all other events. Digests cover the numbers of events, so a part that
// only waits for such inputs leaves a scenario's digest as it was.
func (c *compiler) defineImpliedInputs() {
	for _, in := range c.inputs {
		if in.isImplied {
			in.defineEvent(c.builder)
		}
	}
}
