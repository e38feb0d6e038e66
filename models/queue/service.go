package queue

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// service draws the service times of a station.
type service struct {
	// mean is exact without a formula, and otherwise an estimate that no result depends on.
	mean sim.Duration
	// formula gives seconds. Without one, the times are exponential.
	formula *script.Expr
	law     *script.Law
	text    string
	slots   int
	// usesValue is set if the station's value of service has an effect.
	usesValue bool
	doubts    []string
}

// newServices returns the service of each station.
func newServices(p *Params) ([]*service, error) {
	type key struct {
		text  string
		value sim.Duration
	}
	var list []*service
	known := map[key]*service{}
	for i, s := range p.allStations() {
		k := key{cmp.Or(s.ServiceTime, p.ServiceTime), s.Service}
		if known[k] == nil {
			var err error
			if known[k], err = newService(k.text, k.value); err != nil {
				if s.ServiceTime == "" && s.Service > 0 {
					return nil, sim.BadParam("params.service_time", "%v", err)
				}
				return nil, p.atStation(i, "service", err.Error())
			}
		}
		list = append(list, known[k])
	}
	return list, nil
}

// newService compiles a service_time, in which the name service stands for value.
func newService(text string, value sim.Duration) (s *service, err error) {
	s = &service{mean: value, text: text, usesValue: text == ""}
	if text != "" {
		describe := func(help, problem string) string { return fmt.Sprintf("%s: %s; %s", s.name(), problem, help) }
		var c script.Compiler
		source := script.Source{
			Text:   text,
			Report: func(_ int, help, problem string) { err = cmp.Or(err, errors.New(describe(help, problem))) },
			Warn: func(_ int, code, help, doubt string) {
				s.doubts = append(s.doubts, warning.Mark(code, "", describe(help, doubt)))
			},
			Where: func(int) string { return s.name() },
		}
		s.formula, s.law = c.Law(func() *script.Expr {
			return c.Expression(source, scope{value, &s.usesValue}, script.Want{Type: script.NumberOf("s")})
		})
		s.slots = c.Slots
	}
	switch {
	case s.usesValue && value <= 0:
		return nil, errors.New("the station has no service time: " +
			"set service above 0 s, or specify a service_time that does not use it")
	case err == nil && text != "":
		err = s.estimateMean()
	}
	return s, err
}

func (s *service) name() string { return fmt.Sprintf("service_time %.100q", s.text) }

// estimateMean tries the formula, which also shows most of its faults before the run.
func (s *service) estimateMean() (err error) {
	defer func() {
		switch fault := recover().(type) {
		case nil:
		case *sim.Breach:
			err = errors.New(fault.Reason)
		default:
			panic(fault)
		}
	}()
	const draws = 1000
	r, sum := sim.NewRand(0, 1), 0.0
	for range draws {
		sum += s.draw(&r).Seconds()
	}
	if s.mean = sim.FromSeconds(sum / draws); s.mean == 0 {
		// Customers could go round a network for ever while no time passes.
		return fmt.Errorf("%s takes no time: use a distribution whose mean is above 0 s", s.name())
	}
	return nil
}

func (s *service) draw(r *sim.Rand) sim.Duration {
	if s.formula == nil {
		return r.ExpDuration(s.mean)
	}
	seconds := s.formula.Number(&script.Frame{Rand: r, Slots: make([]uint64, s.slots)})
	if !(seconds >= 0) {
		panic(&sim.Breach{Reason: fmt.Sprintf(
			"%s returned %.3g s: use a distribution that is never negative, or max(0 s, ...)", s.name(), seconds)})
	}
	return sim.FromSeconds(seconds)
}

// noteBegan is the word of a service's note that tells when the service began.
const noteBegan = script.NoteValues

// hasMemory reports whether a fork must know the age of a service to draw its rest.
func (s *service) hasMemory() bool { return s.formula != nil && s.formula.Memoryless == nil }

// redraw returns the end of a service in a fork, and updates its note, which may be nil.
func (s *service) redraw(c *sim.Context, note script.Note, due sim.Time) sim.Time {
	switch {
	case !s.hasMemory():
		due = c.Now().Add(s.draw(c.Rand()))
	case note != nil:
		began := sim.Time(note[noteBegan])
		frame := &script.Frame{Rand: c.Rand(), Slots: make([]uint64, s.slots)}
		length, ok := s.law.Draw(frame, script.Drawing{Least: c.Now().Sub(began)})
		if !ok {
			c.RefuseFork("a service has lasted %v, which %s hardly ever does: use a single distribution",
				c.Now().Sub(began), s.name())
		}
		due = began.Add(length)
	case s.law.Draws:
		c.RefuseFork("the checkpoint does not tell when its services began, so %s cannot be drawn anew: repeat the run "+
			"with this program and such a service_time, and fork from one of the new checkpoints", s.name())
	}
	if note != nil {
		note[script.NoteDue] = uint64(due)
	}
	return due
}

// scope is a script.Scope with the one name service.
type scope struct {
	value sim.Duration
	used  *bool
}

func (s scope) Lookup(name string, _ script.Type) *script.Expr {
	if name != "service" {
		return nil
	}
	*s.used = true
	return script.Constant(script.NumberOf("s"), s.value.Seconds())
}

func (scope) Names() []string                                              { return []string{"service"} }
func (scope) Help(string) string                                           { return "" }
func (scope) Members(*script.Expr, script.Place) []script.Member           { return nil }
func (scope) Convert(*script.Expr, script.Type, script.Place) *script.Expr { return nil }
func (scope) Text(text string) uint64                                      { return sim.DigestBytes(0, []byte(text)) }
func (s scope) Compared(text string, _ script.Place) uint64                { return s.Text(text) }
