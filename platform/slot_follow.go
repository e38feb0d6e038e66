package platform

import (
	"slices"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// Varying is a setting that may depend on time: a Number or a Formula.
type Varying interface{ expression() *script.Expr }

func (n Number) expression() *script.Expr     { return n.expr }
func (f Formula[T]) expression() *script.Expr { return f.number.expr }

// follower is a setting whose steps wake a part. It has no state, so that a checkpoint fits a
// program whether or not that program follows the setting.
type follower struct {
	value   *script.Expr
	stepped func(*Platform)
}

// Follow calls stepped at each time at which a setting may step to another value, as one that is
// computed from step tables of the time does. The part reads the first value in OnStart. A change
// of a variable is no step. Steps come before the rules with at or every of the same instant.
//
// Follow does nothing and returns false unless the setting depends on time, and only in steps. A
// fork cannot change a setting that is followed.
func (s *Slot) Follow(setting string, value Varying, stepped func(p *Platform)) bool {
	s.mustBePart("Follow")
	s.mustHaveSetting(setting)
	e := value.expression()
	if e == nil || !e.Drifts || !e.Clocked || e.Next == nil {
		return false
	}
	w := s.compiler.world
	number := len(w.followers)
	w.followers = append(w.followers, follower{e, timed(s.label(), stepped)})
	s.followed = append(s.followed, setting)
	s.OnStart(func(p *Platform) { p.awaitStep(number) })
	return true
}

// BeginsRow reports whether a step table in the number reaches another row at this instant, even
// if that row has the same value.
func (n Number) BeginsRow(p *Platform) bool {
	now := p.Now()
	p.frame.Now--
	begins := n.expr != nil && slices.ContainsFunc(n.expr.RowEnds,
		func(end func(*script.Frame) sim.Time) bool { return end(&p.frame) == now })
	p.frame.Now = now
	return begins
}

// follows reports whether Follow has accepted a setting.
func (s *Slot) follows(setting string) bool { return slices.Contains(s.followed, setting) }

// awaitStep schedules the next step of the follower with a number.
func (p *Platform) awaitStep(number int) {
	w := p.world
	if next := w.followers[number].value.Next(&p.frame); next != sim.Never {
		w.step.ScheduleAt(p.context, max(next, p.Now()+1), number)
	}
}

// defineStep declares the event of all followers. It is the last event, so that the others have
// the same numbers with and without it.
func (c *compiler) defineStep() {
	w := c.world
	if w.followers == nil {
		return
	}
	w.step = sim.DefineEvent[int](c.builder, "setting-step", sim.State)
	for _, t := range w.templates {
		handleIn(t, w.step, func(p *Platform, number int) {
			w.followers[number].stepped(p)
			p.awaitStep(number)
		})
	}
}
