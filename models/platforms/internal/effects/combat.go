package effects

import (
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

type combatSettings struct {
	Radius    float64  `unit:"m" min:"0 m" default:"0 m" doc:"a detonation within this distance hits the platform, whatever its target"`
	Range     float64  `unit:"m" min:"0 m" default:"0 m" doc:"the distance within which it also notices the shots of other simulators at other targets"`
	Munitions []string `optional:"yes" doc:"names for the munitions of other simulators, which all combat parts share; any other is called other"`
}

// shot is a fire or a detonation, and a row of the table shots, which the gateways send.
type shot struct {
	Event    platform.Text `param:"event"`
	Target   sim.EntityID  `param:"target"`
	At       sim.Vec       `param:"at"`
	Munition platform.Text `param:"munition"`
	Result   platform.Text `param:"result"`
}

type fireOrder struct {
	Target   sim.EntityID  `param:"target" optional:"yes"`
	Munition platform.Text `param:"munition" optional:"yes"`
}

type detonationOrder struct {
	At sim.Vec `param:"at"`
	fireOrder
	Result platform.Text `param:"result" enum:"impact,burst,miss" optional:"yes" doc:"impact if there is a target, and otherwise burst"`
}

type shotReport struct {
	Munition platform.Text `param:"munition"`
	Event    platform.Text `param:"event" enum:"fire,detonation"`
	At       sim.Vec       `param:"at" doc:"where it was fired, or has detonated"`
	By       sim.EntityID  `param:"by" optional:"yes" doc:"the platform that fired"`
	Target   sim.EntityID  `param:"target" optional:"yes"`
	Result   platform.Text `param:"result" enum:"impact,burst,miss" default:"burst"`
}

type fireNoticed struct {
	By       sim.EntityID  `param:"by" doc:"the platform that fired, or nobody if the run does not have it"`
	Target   sim.EntityID  `param:"target" doc:"the intended target, or nobody"`
	Position sim.Vec       `param:"position" doc:"where it happened"`
	Distance float64       `param:"distance" unit:"m" doc:"how far away that is, including altitude"`
	Munition platform.Text `param:"munition" doc:"the name of the munition"`
}

type detonationNoticed struct {
	fireNoticed
	Result platform.Text `param:"result" enum:"impact,burst,miss" doc:"impact on its target, a burst elsewhere, or a miss without effect"`
}

// combats is what the combat parts of a scenario share.
type combats struct {
	byTemplate [64][]*combat
	reports    []*platform.Member
	munitions  []string
	// write and arrive are declared only if a platform can shoot, since a table is an output file.
	write  func(*platform.Platform, shot)
	arrive sim.Event[shot]
}

type combat struct {
	*combatSettings
	slot           *platform.Slot
	all            *combats
	fired          platform.Signal[fireNoticed]
	detonated, hit platform.Signal[detonationNoticed]
	words          struct{ fire, detonation, impact, burst, miss, other platform.Text }
}

// otherMunition is the name of a munition that has no other name.
const otherMunition = "other"

func CombatPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "combat", Author: builtin.Author, Version: 1,
		Summary: "exchanges fire and detonations with other simulators, by DIS or HLA",
		Doc: "The commands fire and detonate write the table shots, whose rows the gateways send. Within the run, only " +
			"the target notices them, one lookahead later. The shots of other simulators arrive as the command report, " +
			"which is always an input. The part does no damage itself: the target's rules decide what a hit does. While the " +
			"part is not working, it does not fire, but its platform can still be hit.",
		Example: "{is: combat, radius: 50 m, range: 10 km}",
	}, installCombat)
}

func installCombat(slot *platform.Slot, set *combatSettings) {
	slot.Adjustable("radius", "range")
	c := &combat{combatSettings: set, slot: slot, all: platform.Shared[combats](slot)}
	c.all.byTemplate[slot.Template()] = append(c.all.byTemplate[slot.Template()], c)
	w := slot.World()
	c.words.fire = w.Text("fire")
	c.words.detonation = w.Text("detonation")
	c.words.impact = w.Text("impact")
	c.words.burst = w.Text("burst")
	c.words.miss = w.Text("miss")
	c.words.other = w.Text(otherMunition)

	c.fired = platform.DefineSignal[fireNoticed](slot, "fired",
		"another platform has fired at this one, or within range")
	c.detonated = platform.DefineSignal[detonationNoticed](slot, "detonated",
		"a munition that was aimed at this platform, or is within range, has detonated or missed")
	c.hit = platform.DefineSignal[detonationNoticed](slot, "hit",
		"a detonation was an impact on this platform, or was within its radius and no miss")
	c.hit.Keep()
	fire := platform.Command(slot, "fire", "announces a shot from the platform's position", c.fire)
	detonate := platform.Command(slot, "detonate", "announces where and how a shot has ended", c.detonate)
	report := platform.Command(slot, "report", "reports a shot of another simulator", c.notice)
	c.all.addReport(report.AlwaysAccepted(), set.Munitions)
	platform.Attribute(slot, "notices_within", "m", "the greater of radius and range",
		func(*platform.Platform) float64 { return max(c.Radius, c.Range) })

	slot.Later(func() {
		if fire.Used() || detonate.Used() {
			c.all.declare(slot)
		}
	})
}

// addReport gives all reports the same munitions, so that templates can share one input.
func (all *combats) addReport(report *platform.Member, munitions []string) {
	names := slices.Concat(all.munitions, munitions, []string{otherMunition})
	slices.Sort(names)
	all.munitions = slices.Compact(names)
	all.reports = append(all.reports, report)
	for _, r := range all.reports {
		r.Choices(all.munitions...)
	}
}

func (all *combats) declare(slot *platform.Slot) {
	if all.write != nil {
		return
	}
	all.write = platform.DefineTable[shot](slot, "shots")
	all.arrive = platform.DefineEvent(slot, "shot", sim.Interaction, func(p *platform.Platform, s shot) {
		for _, c := range all.byTemplate[p.Template()] {
			c.notice(p, shotReport{s.Munition, s.Event, s.At, p.Context().Source(), s.Target, s.Result})
		}
	})
}

func (c *combat) fire(p *platform.Platform, a fireOrder) {
	if c.slot.Working(p) {
		c.announce(p, shot{Event: c.words.fire, Target: a.Target, At: p.Position(), Munition: a.Munition})
	}
}

func (c *combat) detonate(p *platform.Platform, a detonationOrder) {
	if a.Result == 0 && a.Target != 0 {
		a.Result = c.words.impact
	} else if a.Result == 0 {
		a.Result = c.words.burst
	}
	c.announce(p, shot{c.words.detonation, a.Target, a.At, a.Munition, a.Result})
}

func (c *combat) announce(p *platform.Platform, s shot) {
	if s.Munition == 0 {
		s.Munition = c.words.other
	}
	c.all.write(p, s)
	if s.Target != 0 {
		c.all.arrive.Send(p.Context(), s.Target, p.World().Lookahead(), s)
	}
}

// notice raises the events of a shot that concerns the platform.
func (c *combat) notice(p *platform.Platform, s shotReport) {
	space := p.World().Space()
	distance := space.Distance(p.Position(), s.At)
	if space.Spec().Kind == sim.Earth {
		distance = fp.Norm(distance, s.At.Z-p.Position().Z)
	}
	isTarget := s.Target == p.ID()
	if p.Hidden() || (!isTarget && distance > max(c.Radius, c.Range)) {
		return
	}
	noticed := fireNoticed{s.By, s.Target, s.At, distance, s.Munition}
	if s.Event == c.words.fire {
		c.fired.Raise(p, noticed)
		return
	}
	c.detonated.Raise(p, detonationNoticed{noticed, s.Result})
	if (isTarget && s.Result == c.words.impact) || (distance <= c.Radius && s.Result != c.words.miss) {
		c.hit.Raise(p, detonationNoticed{noticed, s.Result})
	}
}
