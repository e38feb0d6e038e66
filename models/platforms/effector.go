package platforms

import (
	"cmp"
	"go/token"
	"slices"

	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

type effectorSettings struct {
	Reach   platform.Number                    `unit:"m" above:"0 m" read:"use" doc:"how near the target must be when a use starts, altitude included"`
	Takes   platform.Formula[platform.Contact] `unit:"s" min:"0 s" default:"0 s" doc:"how long a use on the target \"it\" lasts; at least two lookaheads, or four if it is exclusive"`
	Stay    bool                               `default:"false" doc:"whether the target must be in reach at the end too"`
	Effect  string                             `optional:"yes" names:"event" doc:"the name of the event at the target; by default that of the part"`
	Targets platform.Selection                 `optional:"yes" doc:"the templates, sides, groups and relations that it can act on; all by default"`

	Removes bool                               `default:"false" doc:"whether it takes the target out of the run"`
	Damage  platform.Formula[platform.Contact] `min:"0" optional:"yes" doc:"the strength that it takes from the target, which is \"it\""`
	Gives   platform.Number                    `unit:"own" min:"0" optional:"yes" read:"use" doc:"the most that it hands over from its store to that of the target"`
	Into    string                             `optional:"yes" names:"part" doc:"the target's store that receives it; by default the only one of that unit"`

	Store string        `optional:"yes" doc:"the store for uses and gives, if there are several"`
	Uses  scenario.Node `optional:"yes" read:"use" doc:"what a use takes from that store, such as ammunition"`

	Exclusive   bool                               `optional:"yes" doc:"whether only one at a time can work on a target with this effect; by default if it removes"`
	Probability platform.Formula[platform.Contact] `min:"0" max:"1" optional:"yes" doc:"the chance of success; \"it\" is the target. Without it, an outcome service decides, if there is one"`
	Outcome     string                             `optional:"yes" doc:"that service, if there are several"`

	Every platform.Number `unit:"s" min:"0 s" optional:"yes" read:"wait" doc:"the period at which it uses itself on one of its targets in reach, unless it is busy"`
	Pick  string          `enum:"nearest,random" default:"nearest" doc:"which of them it takes; if it is exclusive, nearest passes over those that are taken"`
}

// effector is one slot of that part. effector_use.go has the course of a use, and effect.go what
// happens at the target.
type effector struct {
	*effectorSettings
	slot  *platform.Slot
	state platform.State[effectorState]
	// next is the event of Every. Only an effector that repeats has that state.
	next   platform.State[sim.Ref]
	effect *effect

	uses    platform.Number
	store   platform.Store
	outcome platform.Outcome
	// receivers holds the store that Gives fills, for each template that has one.
	receivers map[platform.Template]platform.Store
	// givers are the effectors of the template that give from the same store, with this one.
	givers []*effector
	// rivals lists the template's other effectors whose work on a target would make this effector's
	// work pointless.
	rivals []*effector

	repeat, due, end sim.Event[sim.None]
	stroke           sim.Event[stroke]
	receipt          sim.Event[receipt]
	ask, present     sim.Event[sim.Ref]
	silence          sim.Event[sim.EntityID]

	done    platform.Signal[effectDone]
	missed  platform.Signal[effectMissed]
	felt    platform.Signal[effectFelt]
	reasons [missedByChance + 1]platform.Text
	// witness, unless nil, writes a row of the table interactions.
	witness func(target *platform.Platform, r receipt)
}

type effectDone struct {
	Target sim.EntityID `param:"target" doc:"the platform that it has acted on"`
	Amount float64      `param:"amount" unit:"own" doc:"the strength that it has taken or removed, or what it has handed over"`
}

type effectMissed struct {
	Target sim.EntityID  `param:"target" doc:"the platform that it was to act on"`
	Reason platform.Text `param:"reason" enum:"busy,stopped,empty,unfit,out_of_reach,gone,taken,chance" doc:"stopped is also a part that is not working, empty is its store, unfit is none of its targets or one without a store to fill, gone is also dormant, and taken is by another effector"`
}

type effectFelt struct {
	By       sim.EntityID      `param:"by" doc:"the platform that has acted"`
	Template platform.Template `param:"template" doc:"its template"`
	Side     platform.Side     `param:"side" doc:"its side"`
	Amount   float64           `param:"amount" unit:"own" doc:"the strength that was taken or removed, or what was handed over"`
}

func effectorPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "effector", Author: author, Version: 1,
		Summary: "acts on another platform: rescues, destroys, damages or refuels it",
		Doc: "A use ends with done, when its time is over, or with missed. Reach, chance and damage are computed when it starts. " +
			"One lookahead before done, the target gets the event that effect names, and what one of removes, damage and gives says. " +
			"Damage from many adds up, and a target whose strength is used up is removed. " +
			"An exclusive use first claims its target: of simultaneous claims one wins by lot, and others miss until that use has ended. " +
			"With every and pick: nearest, the loser claims the next nearest at once, and misses only if all are taken. " +
			"Each claim lasts two lookaheads, which count towards takes. Effectors on different platforms share out their targets " +
			"only if they are exclusive and have the same effect. " +
			"A use stops if the part ceases to work, except in its last two lookaheads. " +
			"The share from an outcome service scales damage and gives, and is the chance of any other effect.",
		Example: "{is: effector, reach: 30 m, takes: 4 min, effect: rescued, removes: true}",
	}, installEffector)
}

func installEffector(slot *platform.Slot, set *effectorSettings) {
	e := &effector{effectorSettings: set, slot: slot, state: platform.DefineState[effectorState](slot)}
	set.Effect = cmp.Or(set.Effect, slot.Name())
	set.Exclusive = set.Exclusive || set.Removes && !slot.Setting("exclusive").Exists()
	e.declareNames()
	e.declareEvents()
	e.checkSettings()
	e.findStores()
	if !set.Probability.Given() {
		e.outcome, _ = platform.Find[platform.Outcome](slot, platform.OutcomeRole, "outcome")
	}
	e.effect = joinEffect(e)
	slot.Looks(set.Reach.Highest())
	for _, n := range []interface{ Range() (low, high float64) }{set.Takes, set.Every} {
		if least, _ := n.Range(); least > 0 {
			slot.Delays(max(sim.FromSeconds(least)/e.lookaheads(), 1))
		}
	}
	slot.OnSwitch(func(p *platform.Platform, working bool) {
		if !working {
			e.stop(p, sim.None{})
		}
	})
	if set.Every.Given() {
		e.installRepeat()
	}
	if slot.Setting("targets").Exists() {
		slot.Meets(set.Targets, e.checkTargets)
	}
	slot.Draw(func(p *platform.Platform) []platform.Figure {
		if target := e.state.Of(p).Target; target != 0 {
			return []platform.Figure{{Layer: "links", To: target}}
		}
		return nil
	})
	e.declareForks()
}

// lookaheads returns how many a use needs: there and back for the effect, and for a claim.
func (e *effector) lookaheads() sim.Duration {
	if e.Exclusive {
		return 4
	}
	return 2
}

func (e *effector) declareNames() {
	type target struct {
		Target sim.EntityID `param:"target"`
	}
	slot := e.slot
	e.done = platform.DefineSignal[effectDone](slot, "done", "a use has had its effect")
	e.missed = platform.DefineSignal[effectMissed](slot, "missed", "a use has had no effect")
	e.felt = platform.DefineCommonSignal[effectFelt](slot, e.Effect, "an effector has acted on the platform")
	for i := range e.reasons {
		e.reasons[i] = slot.World().Text(missReason(i).String())
	}
	platform.Command(slot, "use", "starts to act on a platform", func(p *platform.Platform, a target) { e.use(p, a.Target) })
	platform.Command(slot, "stop", "gives up the use", e.stop)
	platform.Attribute(slot, "busy", "", "whether a use is going on", e.busy)
	platform.Attribute(slot, "target", "", "the target of that use, or nobody",
		func(p *platform.Platform) sim.EntityID { return e.state.Of(p).Target })
}

func (e *effector) checkSettings() {
	written := func(name string) bool { return e.slot.Setting(name).Exists() }
	actions := slices.DeleteFunc([]string{"removes", "damage", "gives"}, func(name string) bool {
		return !written(name) || name == "removes" && !e.Removes
	})
	if len(actions) > 1 {
		e.slot.Setting(actions[1]).Key().Errorf("keep one", "an effector cannot have both %s and %s", actions[0], actions[1])
	}
	if written("effect") && !token.IsIdentifier(e.Effect) && !token.IsKeyword(e.Effect) {
		e.slot.Setting("effect").Errorf("use letters, digits and _", "%q cannot name an event", e.Effect)
	}
	if written("probability") && written("outcome") {
		e.slot.Setting("outcome").Key().Errorf("keep one", "an effector cannot have both probability and outcome")
	}
	if written("every") && !written("targets") {
		e.slot.Setting("every").Key().Errorf("add, for example, \"targets: hostile\"", "it does not say what to act on")
	}
	if _, most := e.Every.Range(); e.Every.Given() && most == 0 {
		e.slot.Setting("every").Errorf("", "expected more than 0 s")
	}
	for _, pair := range [][2]string{{"into", "gives"}, {"pick", "every"}} {
		if written(pair[0]) && !written(pair[1]) {
			e.slot.Setting(pair[0]).Key().Warnf("add "+pair[1]+", or remove it", "not used")
		}
	}
	if written("store") && !written("uses") && !written("gives") {
		e.slot.Setting("store").Key().Warnf("add uses or gives, or remove it", "not used")
	}
}

// checkTargets warns of targets that are too high or too low, and of targets that the effectors of
// several platforms would work on at the same time.
func (e *effector) checkTargets(target platform.Template, height, _ float64) {
	all, name := platform.Shared[effects](e.slot), e.slot.World().TemplateName(target)
	if _, reach := e.Reach.Range(); height > reach {
		e.slot.Setting("reach").Warnf("raise it, or narrow targets", "the altitudes that the scenario gives %s and %s differ by "+
			"a height of at least %.7g m, which is more than the reach of %.7g m", e.slot, name, height, reach)
	}
	if !e.seeks() || !e.Removes {
		return
	}
	for _, o := range all.removers[target] {
		named := e.slot.Setting("effect").Exists() && o.slot.Setting("effect").Exists()
		if o.Effect != e.Effect && !named && (o.slot.Template() != e.slot.Template() || !e.slot.Single()) {
			e.slot.Setting("removes").Warnf("give both the same effect, as in \"effect: "+o.Effect+"\"",
				"%s and %s may spend their time on the same %s, because their effects have different names", o.slot, e.slot, name)
			break
		}
	}
	all.removers[target] = append(all.removers[target], e)
}

// findStores finds the effector's own store, and those of its targets.
func (e *effector) findStores() {
	if !e.Uses.Exists() && !e.Gives.Given() {
		return
	}
	var ok bool
	if e.store, ok = platform.Need[platform.Store](e.slot, platform.StoreRole, "store"); !ok {
		return
	}
	e.uses = e.slot.Number(e.Uses, e.store.Unit())
	if _, most := e.uses.Range(); most < 0 {
		e.Uses.Errorf("", "expected at least 0")
	}
	switch {
	case !e.Gives.Given():
	case e.slot.Unit() != e.store.Unit():
		e.slot.Setting("gives").Errorf("write it in a unit like that of the store's capacity", "the store holds another quantity")
	default:
		e.findReceivers()
	}
}

func (e *effector) installRepeat() {
	e.next = platform.DefineState[sim.Ref](e.slot)
	wait := func(p *platform.Platform) {
		at := sim.Never
		if e.slot.Working(p) {
			at = p.Now().Add(max(e.Every.Duration(p), 1))
		}
		platform.Reschedule(p, e.repeat, e.next.Of(p), at)
	}
	// Its class lets it follow the end of a use at the same time.
	e.repeat = platform.DefineEvent(e.slot, "repeat", sim.Planned, func(p *platform.Platform, _ sim.None) {
		*e.next.Of(p) = sim.Ref{}
		if wait(p); !e.busy(p) {
			e.useOnAny(p)
		}
	})
	e.slot.OnStart(wait)
	if e.Every.Exponential() {
		e.slot.Follow("every", e.Every, wait)
	}
	e.slot.OnSwitch(func(p *platform.Platform, _ bool) { wait(p) })
}

// inReach returns the fit targets in reach, the nearest first.
func (e *effector) inReach(p *platform.Platform) []sim.Seen {
	reach := bounded(e.Reach.Of(p), e.Reach)
	return slices.DeleteFunc(p.Near(reach, e.Targets), func(s sim.Seen) bool { return slant(p, &s) > reach || !e.canFill(p, &s) })
}

func (e *effector) useOnAny(p *platform.Platform) {
	switch near := e.inReach(p); {
	case len(near) == 0:
	case e.Pick == "random":
		e.start(p, &near[p.Rand().IntN(int64(len(near)))], p.Now())
	default:
		e.start(p, &near[max(e.firstFree(p, near), 0)], p.Now())
	}
}

// seeks reports whether the effector passes over targets that are taken.
func (e *effector) seeks() bool { return e.Exclusive && e.Every.Given() && e.Pick != "random" }

// firstFree returns the index of the first target that no rival is working on, or -1.
func (e *effector) firstFree(p *platform.Platform, targets []sim.Seen) int {
	return slices.IndexFunc(targets, func(target sim.Seen) bool {
		return !slices.ContainsFunc(e.rivals, func(o *effector) bool { return o.state.Of(p).Target == target.ID })
	})
}

// claimNext claims the next nearest target after a claim was lost, and reports whether such a
// target exists. Only the target itself knows whether it is taken.
func (e *effector) claimNext(p *platform.Platform) bool {
	s, near := e.state.Of(p), e.inReach(p)
	lost, began := slices.IndexFunc(near, func(target sim.Seen) bool { return target.ID == s.Target }), s.Began
	next := e.firstFree(p, near[lost+1:])
	// Moving targets could change their order forever, so allow only as many claims as there are
	// targets.
	if lost < 0 || next < 0 || p.Now().Sub(began)/(2*p.World().Lookahead()) >= sim.Duration(len(near)) {
		return false
	}
	*s = effectorState{}
	e.start(p, &near[lost+1+next], began)
	return true
}
