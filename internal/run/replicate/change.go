package replicate

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/paramstruct"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// A fork takes its states and events from the checkpoint, so a changed parameter has no effect
// through setup or start handlers. A Go model does not declare where it reads a parameter. To find
// out, the model is set up and started with both the old and the new values, and the two beginnings
// are compared.

// original is the program of the run that took a checkpoint. It is safe for concurrent use.
type original struct {
	shape shape
	// hooks lacks the handlers, which would keep all that their setup has made in memory.
	hooks sim.ForkHooks
	// timetables describes the events of its setup.
	timetables declared.Timetables
	// at is the time of the checkpoint.
	at        sim.Time
	beginning func() (beginning, error)
	// collect is Snapshot.collect.
	collect func()
	// plans maps the hash of the changed values to a func() (sim.ForkPlan, error).
	plans sync.Map
}

// newOriginal releases p.
func newOriginal(p *sim.Program, at sim.Time, collect func()) *original {
	o := &original{shape: shapeOf(p), timetables: p.Declared().Timetables, at: at, collect: collect}
	o.hooks = sim.ForkHooks{Params: p.Fork.Params, SetUp: p.Fork.SetUp, Planner: p.Fork.Planner}
	o.beginning = sync.OnceValues(func() (beginning, error) { return o.beginningWith(nil) })
	p.Release() // a planner may refer to it
	return o
}

// admit prepares p, whose shape is now, to continue the original run, or names the changes that
// keep it from doing so.
func (o *original) admit(p *sim.Program, now shape) error {
	hooks := &p.Fork
	misfit := o.shape.admits(now)
	plan, err := o.plan(hooks, misfit == nil)
	if err != nil {
		return err
	}
	if misfit != nil {
		if len(plan.Changed) == 0 {
			return fmt.Errorf("%w; since none has changed, keep the end and the space of the "+
				"checkpoint's run, or sweep from the start", misfit)
		}
		return fmt.Errorf("with the change of %s, %w", strings.Join(plan.Changed, ", "), misfit)
	}
	hooks.Adapters = plan.Adapters
	// The restore must not take the fork's parameters for an edit of setup.
	*p.Declared().Origin = declared.Origin{
		At:         int64(o.at),
		Timetables: o.timetables,
		SetUp:      func() (any, error) { return o.programWith(nil) },
	}
	findings := slices.Clone(plan.Warnings) // Other forks share the plan.
	if o.at > 0 {
		findings = append(findings, sharedWaits(p, fmt.Sprint("at ", o.at))...)
	}
	p.Warnings = append(p.Warnings, findings...)
	return refusal(p, findings)
}

// refusal returns the error for those findings about a program that make its results
// wrong. It returns nil if there are none, or if an earlier release has stored the work.
func refusal(p *sim.Program, findings []string) error {
	texts := warning.Refusals(findings)
	if len(texts) == 0 || p.Rules.IsSpared() {
		return nil
	}
	return usage.Errorf("%s", strings.Join(texts, "\n"))
}

// sharedWaits returns the finding about a Go model that does not say which waits its forks draw
// anew, or none. when names the time of the forks. A model with a planner sees to that itself, and
// one with steps draws anew in each step.
func sharedWaits(p *sim.Program, when string) []string {
	if p.Fork.Planner != nil || p.Fork.HasOwnHandler || p.Steps.Every > 0 {
		return nil
	}
	return []string{warning.Markf(warning.Refused, "sim.OnFork",
		"all forks share the waits in progress %s, because model %s has no handler of sim.OnFork: "+
			"add one that draws its random waits anew (simnode docs docs/reference/model-rules.md), "+
			"or, if nothing needs a new draw, sim.OnFork(KIND, func(*sim.Context, *STATE) {})",
		when, p.Model.Name)}
}

// plan checks the changes of a fork. If its shape fits, no setup has to look for one that does not.
func (o *original) plan(hooks *sim.ForkHooks, fits bool) (sim.ForkPlan, error) {
	if hooks.Planner != nil {
		return hooks.Planner.Plan(o.hooks.Planner, o.at)
	}
	changes := changesOf(o.hooks.Params, hooks.Params)
	if len(changes) == 0 {
		return sim.ForkPlan{}, nil
	}
	hash := sha256.New()
	for _, c := range changes {
		fmt.Fprintf(hash, "%s=%#v;", c.name(), contentOf(c.now))
	}
	compute := sync.OnceValues(func() (sim.ForkPlan, error) { return o.planChanges(changes, fits) })
	plan, _ := o.plans.LoadOrStore(string(hash.Sum(nil)), compute)
	return plan.(func() (sim.ForkPlan, error))()
}

func (o *original) planChanges(changes []change, fits bool) (sim.ForkPlan, error) {
	plan := sim.ForkPlan{Changed: namesOf(changes)}
	var undeclared []change
	for _, c := range changes {
		if err := c.check(o.at); err != nil {
			return plan, fmt.Errorf("a fork cannot change %s: %w", c.name(), err)
		}
		if rest, some := c.undeclared(); some {
			undeclared = append(undeclared, rest)
		}
	}
	if fits && len(undeclared) == 0 {
		return plan, nil
	}
	defer o.collect()
	if err := o.compareShapes(changes); err != nil {
		return plan, fmt.Errorf("a fork cannot change %s: %w",
			blame(changes, o.compareShapes, err), err)
	}
	if len(undeclared) == 0 {
		return plan, nil
	}
	err := o.compareBeginnings(undeclared)
	if err == nil {
		plan.Warnings = o.appliedInPart(undeclared)
		return plan, nil
	}
	names := blame(undeclared, o.compareBeginnings, err)
	if errors.Is(err, errPastTimes) {
		plan.Warnings = []string{warning.Markf(warning.Refused, "",
			"the fork changes %s: %v, and pending events keep their times unless the model moves "+
				"them with sim.OnFork: keep the value, or sweep from the start; %s", names, err, declareHelp)}
		return plan, nil
	}
	return plan, fmt.Errorf("a fork cannot change %s: %w: keep the value, or sweep from the start; %s",
		names, err, declareHelp)
}

// appliedInPart returns the finding about undeclared changes that leave the beginning of the run as
// it was, or none.
func (o *original) appliedInPart(changes []change) []string {
	if o.at == 0 { // no handler has read the old values
		return nil
	}
	// A point in time that lies ahead cannot have the tag, which would also admit one that has passed.
	code := warning.ForkInPart
	if slices.ContainsFunc(changes, func(c change) bool { return !c.isPointInTime() }) {
		code = warning.Refused
	}
	return []string{warning.Markf(code, "",
		"the change of %s applies only where handlers read it after the fork, while states and "+
			"waits in progress may reflect the old value: keep the value, or sweep from the start; %s",
		strings.Join(namesOf(changes), ", "), declareHelp)}
}

const declareHelp = `a model that applies the change declares this with the tag fork:"yes"`

// These errors describe how a change affects the beginning of a run.
var (
	errStates    = errors.New("the value affects the initial states, but a fork takes them from its checkpoint")
	errEvents    = errors.New("the value affects the first events, but a fork takes them from its checkpoint")
	errPastTimes = errors.New("the value sets the times of events before the checkpoint")
)

// blame names each change that makes compare fail with err on its own. If no single change does, it
// names all changes.
func blame(changes []change, compare func([]change) error, err error) string {
	var guilty []change
	for i := 0; i < len(changes) && len(changes) > 1; i++ {
		if own := compare(changes[i : i+1]); own != nil && own.Error() == err.Error() {
			guilty = append(guilty, changes[i])
		}
	}
	if len(guilty) == 0 {
		guilty = changes
	}
	return strings.Join(namesOf(guilty), ", ")
}

// programWith sets the original scenario up with some changes.
func (o *original) programWith(changes []change) (_ *sim.Program, err error) {
	defer func() {
		if v := recover(); v != nil {
			err = oserror.FromPanic(v, fmt.Errorf("the model's setup panicked: %v", v))
		}
	}()
	o.collect()
	was := reflect.ValueOf(o.hooks.Params).Elem()
	params := reflect.New(was.Type())
	params.Elem().Set(was)
	for _, c := range changes {
		params.Elem().FieldByIndex(c.field.Index).Set(c.now)
	}
	for _, p := range paramsOf(was) {
		paramstruct.Unshare(params.Elem().FieldByIndex(p.Index))
	}
	return o.hooks.SetUp(params.Interface())
}

// beginning is a node.Beginning in a few bytes.
type beginning struct {
	states, events uint64
	// untimed is events without the times that precede the checkpoint.
	untimed uint64
}

func (o *original) beginningWith(changes []change) (beginning, error) {
	p, err := o.programWith(changes)
	if err != nil {
		return beginning{}, err
	}
	var b beginning
	add := func(e sim.InitialEvent) { // a sum does not depend on the order
		b.events += digestOf(e)
		if e.At < o.at {
			e.At = 0
		}
		b.untimed += digestOf(e)
	}
	rest, err := node.StreamBeginning(context.Background(), p, add)
	if err != nil {
		return beginning{}, err
	}
	b.states = rest.States
	return b, nil
}

func digestOf(e sim.InitialEvent) uint64 {
	var h uint64
	for _, word := range [...]uint64{uint64(e.At), uint64(e.Event), e.Body.A, e.Body.B, e.Body.C, e.Body.D} {
		h = sim.Finish(h^word, e.Entity)
	}
	return h
}

func (o *original) compareShapes(changes []change) error {
	p, err := o.programWith(changes)
	if err != nil {
		return err
	}
	return o.shape.admits(shapeOf(p))
}

func (o *original) compareBeginnings(changes []change) error {
	was, failed := o.beginning()
	now, err := o.beginningWith(changes)
	switch err = cmp.Or(failed, err); {
	case err != nil:
		return fmt.Errorf("the original run could not start with the value (%w)", err)
	case was.states != now.states:
		return errStates
	case was.untimed != now.untimed:
		return errEvents
	case was.events != now.events:
		return errPastTimes
	}
	return nil
}

// change is a parameter of a Go model to which a fork gives another value.
type change struct {
	field    paramstruct.Param
	was, now reflect.Value
}

// changesOf returns the parameters that differ. was and now point to parameter structs.
func changesOf(was, now any) (changes []change) {
	if now == nil || reflect.TypeOf(was) != reflect.TypeOf(now) {
		return nil
	}
	old := reflect.ValueOf(was).Elem()
	for _, field := range paramsOf(old) {
		c := change{field: field, was: old.FieldByIndex(field.Index)}
		c.now = reflect.ValueOf(now).Elem().FieldByIndex(field.Index)
		if c.differs() {
			changes = append(changes, c)
		}
	}
	return changes
}

func paramsOf(params reflect.Value) []paramstruct.Param {
	list, _ := paramstruct.List(params.Type()) // Loading a scenario refuses a model with an error.
	return list
}

func namesOf(changes []change) (names []string) {
	for _, c := range changes {
		names = append(names, c.name())
	}
	return names
}

func (c change) name() string { return "params." + c.field.Path }

func (c change) differs() bool { return !reflect.DeepEqual(contentOf(c.was), contentOf(c.now)) }

// streamedTable is a sim.Rows of any type.
type streamedTable interface {
	RowType() reflect.Type
	Source() sim.RowSource
}

// contentOf returns the value of a parameter or, for a streamed table, a hash of its rows.
func contentOf(param reflect.Value) any {
	if file, ok := param.Interface().(sim.File); ok {
		return sim.File{Name: file.Name, Data: file.Data}
	}
	table, ok := param.Interface().(streamedTable)
	if !ok || table.Source() == nil {
		return param.Interface()
	}
	if file, ok := table.Source().(interface{ Sum() [32]byte }); ok {
		return file.Sum()
	}
	hash := sha256.New()
	row := reflect.New(table.RowType())
	err := table.Source().Each(row.Interface(), func() bool {
		fmt.Fprintf(hash, "%#v", row.Elem())
		return true
	})
	return fmt.Sprint(hash.Sum(nil), err)
}

// check returns an error if the tags of the parameter rule the change out.
func (c change) check(at sim.Time) error {
	switch c.field.Tag.Get("fork") {
	case "yes":
		return nil
	case "no":
		return errors.New("the model needs one value for the whole run: keep it, or sweep from the start")
	}
	if c.isPointInTime() {
		if first := sim.Time(min(c.was.Int(), c.now.Int())); first < at {
			return fmt.Errorf("the time %v has passed: keep the value, or choose an earlier checkpoint",
				first)
		}
	}
	return nil
}

func (c change) isPointInTime() bool { return c.field.Tag.Get("time") == "point" && c.was.CanInt() }

// undeclared returns the part of the change that is not tagged fork:"yes", and whether any is left.
func (c change) undeclared() (rest change, some bool) {
	if c.field.Tag.Get("fork") == "yes" {
		return c, false
	}
	t := c.field.Type
	if t.Kind() != reflect.Slice || t.Elem().Kind() != reflect.Struct || c.was.Len() != c.now.Len() {
		return c, true
	}
	c.now = reflect.AppendSlice(reflect.Zero(t), c.now)
	for column := range t.Elem().Fields() {
		if !column.IsExported() || column.Tag.Get("fork") != "yes" {
			continue
		}
		for row := range c.now.Len() {
			c.now.Index(row).FieldByIndex(column.Index).Set(c.was.Index(row).FieldByIndex(column.Index))
		}
	}
	return c, c.differs()
}
