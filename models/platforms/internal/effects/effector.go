package effects

import (
	"cmp"
	"go/token"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

type effectorSettings struct {
	Reach   platform.Number                    `unit:"m" above:"0 m" read:"use" doc:"the maximum distance to the target when a use starts, including altitude"`
	Takes   platform.Formula[platform.Contact] `unit:"s" min:"0 s" default:"0 s" doc:"how long a use on the target \"it\" lasts; at least two lookaheads, or four if it is exclusive"`
	Stay    bool                               `default:"false" doc:"whether the target must still be within reach at the end"`
	Effect  string                             `optional:"yes" names:"event" doc:"the name of the event raised on the target; defaults to the part's name"`
	Targets platform.Selection                 `optional:"yes" doc:"the templates, sides, groups and relations that it can act on; all by default"`

	Removes bool                               `default:"false" doc:"whether it removes the target from the run"`
	Damage  platform.Formula[platform.Contact] `min:"0" optional:"yes" doc:"how much it reduces the strength of the target, which is \"it\""`
	Gives   platform.Number                    `unit:"own" min:"0" optional:"yes" read:"use" doc:"the maximum amount that it transfers from its store to the target's store"`
	Into    string                             `optional:"yes" names:"part" doc:"the target's store that receives the amount; defaults to the only store with that unit"`

	Store string        `optional:"yes" doc:"the store for \"uses\" and \"gives\", if there are several"`
	Uses  scenario.Node `optional:"yes" read:"use" doc:"the amount that each use takes from that store, such as ammunition"`

	Exclusive   bool                               `optional:"yes" doc:"whether only one effector at a time can apply this effect to a target; true by default if \"removes\" is set"`
	Probability platform.Formula[platform.Contact] `min:"0" max:"1" optional:"yes" doc:"the probability of success; \"it\" is the target. If omitted, the outcome service decides, if there is one"`
	Outcome     string                             `optional:"yes" doc:"the outcome service, if there are several"`

	Every platform.Number `unit:"s" min:"0 s" optional:"yes" read:"wait" doc:"the interval at which it automatically acts on a target within reach, unless it is busy"`
	Pick  string          `enum:"nearest,random" default:"nearest" doc:"which target it chooses; if it is exclusive, nearest skips targets that are already claimed"`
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
	// fills holds what a gift does to each of receivers, and drains what it does to store.
	fills  map[platform.Template]*platform.LateChange
	drains *platform.LateChange
	using  *platform.Member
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
	waits   useWaits
	// witness, unless nil, writes a row of the table interactions.
	witness func(target *platform.Platform, r receipt)
}

type effectDone struct {
	Target sim.EntityID `param:"target" doc:"the platform that it has acted on"`
	Amount float64      `param:"amount" unit:"own" doc:"the strength that it destroyed or removed, or the amount that it transferred"`
}

type effectMissed struct {
	Target sim.EntityID  `param:"target" doc:"the intended target"`
	Reason platform.Text `param:"reason" enum:"busy,stopped,empty,unfit,out_of_reach,gone,taken,chance" doc:"why it missed: stopped includes a part that is not working; empty means that its store is empty; unfit means that the platform is not among its targets or has no store to fill; gone includes dormant; taken means claimed by another effector"`
}

type effectFelt struct {
	By       sim.EntityID      `param:"by" doc:"the platform that acted on it"`
	Template platform.Template `param:"template" doc:"its template"`
	Side     platform.Side     `param:"side" doc:"its side"`
	Amount   float64           `param:"amount" unit:"own" doc:"the strength that was destroyed or removed, or the amount that was transferred"`
}

func EffectorPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "effector", Author: builtin.Author, Version: 1,
		Summary: "acts on another platform: rescues, destroys, damages or refuels it",
		Doc: "Each use ends with the done event when its time is up, or with the missed event. A process can wait for " +
			"it, as in wait(winch.use(buoy)); after a miss, the wait is false and it.reason says why. Reach, probability and " +
			"damage are computed when the use starts. One lookahead before done, the target receives the event named by " +
			"\"effect\", and whichever of \"removes\", \"damage\" and \"gives\" is set is applied. Damage from several " +
			"effectors adds up, and a target with no strength left is removed. A use is aborted if the part stops working, " +
			"except during the last two lookaheads of the use.\n\n" +
			"An exclusive use first claims its target. If several claims are simultaneous, a random one wins, and other " +
			"uses miss until the winning use has ended. With \"every\" and \"pick: nearest\", the loser immediately claims " +
			"the next nearest target, and misses only if all targets are taken. Each claim takes two lookaheads, which " +
			"count towards \"takes\". Effectors on different platforms divide the targets among themselves only if they " +
			"are exclusive and have the same effect.\n\n" +
			"The share returned by an outcome service scales \"damage\" and \"gives\". For any other effect, it is the " +
			"probability that the effect occurs.",
		Example: "{is: effector, reach: 30 m, takes: 4 min, effect: rescued, removes: true}",
	}, installEffector)
}

func installEffector(slot *platform.Slot, set *effectorSettings) {
	e := &effector{effectorSettings: set, slot: slot, state: platform.DefineState[effectorState](slot)}
	set.Effect = cmp.Or(set.Effect, slot.Name())
	set.Exclusive = set.Exclusive || (set.Removes && !slot.Setting("exclusive").Exists())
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
	e.done = platform.DefineSignal[effectDone](slot, "done", "a use has succeeded")
	e.missed = platform.DefineSignal[effectMissed](slot, "missed", "a use has ended without effect")
	e.felt = platform.DefineCommonSignal[effectFelt](slot, e.Effect, "an effector has acted on the platform")
	e.felt.Keep()
	for i := range e.reasons {
		e.reasons[i] = slot.World().Text(missReason(i).String())
	}
	use := platform.Command(slot, "use", "starts acting on a platform", func(p *platform.Platform, a target) { e.use(p, a.Target) })
	e.using = use
	e.declareWaits(use)
	platform.Command(slot, "stop", "aborts the current use", e.stop)
	slot.UnderWay(e.busy)
	platform.Attribute(slot, "busy", "", "whether a use is in progress", e.busy)
	platform.Attribute(slot, "target", "", "the target of the current use, or nobody",
		func(p *platform.Platform) sim.EntityID { return e.state.Of(p).Target })
}

func (e *effector) checkSettings() {
	written := func(name string) bool { return e.slot.Setting(name).Exists() }
	actions := slices.DeleteFunc([]string{"removes", "damage", "gives"}, func(name string) bool {
		return !written(name) || (name == "removes" && !e.Removes)
	})
	if len(actions) > 1 {
		e.slot.Setting(actions[1]).Key().Errorf("keep one", "an effector cannot have both %s and %s", actions[0], actions[1])
	}
	if written("effect") && !token.IsIdentifier(e.Effect) && !token.IsKeyword(e.Effect) {
		e.slot.Setting("effect").Errorf("use letters, digits and _", "%q is not a valid event name", e.Effect)
	}
	if written("probability") && written("outcome") {
		e.slot.Setting("outcome").Key().Errorf("keep one", "an effector cannot have both probability and outcome")
	}
	if written("every") && !written("targets") {
		e.slot.Setting("every").Key().Errorf("add, for example, \"targets: hostile\"", "this setting needs targets to act on")
	}
	if _, most := e.Every.Range(); e.Every.Given() && most == 0 {
		e.slot.Setting("every").Errorf("", "expected more than 0 s")
	}
	for _, pair := range [][2]string{{"into", "gives"}, {"pick", "every"}} {
		if written(pair[0]) && !written(pair[1]) {
			e.slot.Setting(pair[0]).Key().Warn(warning.UnusedInput,
				"add "+pair[1]+", or remove it", "not used")
		}
	}
	if written("store") && !written("uses") && !written("gives") {
		e.slot.Setting("store").Key().Warn(warning.UnusedInput,
			"add uses or gives, or remove it", "not used")
	}
}

// checkTargets warns of targets that are too high or too low, and of targets that the effectors of
// several platforms would work on at the same time.
func (e *effector) checkTargets(target platform.Template, height, _ float64) {
	all, name := platform.Shared[effects](e.slot), e.slot.World().TemplateName(target)
	if _, reach := e.Reach.Range(); height > reach {
		e.slot.Setting("reach").Warn(warning.UnusedInput,
			"increase it, or restrict the targets", "the scenario's altitudes for %s and %s differ by a "+
				"height of at least %.7g m, which is more than the reach of %.7g m", e.slot, name, height, reach)
	}
	if !e.seeks() || !e.Removes {
		return
	}
	for _, o := range all.removers[target] {
		named := e.slot.Setting("effect").Exists() && o.slot.Setting("effect").Exists()
		if o.Effect != e.Effect && !named && (o.slot.Template() != e.slot.Template() || !e.slot.Single()) {
			e.slot.Setting("removes").Warn(warning.Refused,
				"give both the same effect, as in \"effect: "+o.Effect+"\", or, if that is meant, name both effects",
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
		e.slot.Setting("gives").Errorf("use a unit that is compatible with the store's capacity",
			"the store holds a different kind of quantity")
	default:
		e.findReceivers()
	}
}

func (e *effector) installRepeat() {
	e.next = platform.DefineState[sim.Ref](e.slot)
	var every *platform.Standby
	wait := func(p *platform.Platform) {
		at := sim.Never
		if e.slot.Working(p) {
			at = p.Now().Add(max(every.Length(p), 1))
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
	every = e.slot.Standby("every", e.Every, wait)
	e.slot.OnStart(wait)
	if e.Every.Exponential() {
		e.slot.Follow("every", e.Every, wait)
	}
	e.slot.OnSwitch(func(p *platform.Platform, _ bool) { wait(p) })
}

// inReach returns the fit targets in reach, the nearest first.
func (e *effector) inReach(p *platform.Platform) []sim.Seen {
	reach := builtin.Bounded(e.Reach.Of(p), e.Reach)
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
	if next < 0 {
		return false
	}
	// While claims take time, moving targets could change their order forever, so allow only as many
	// claims as there are targets. Otherwise the winner may already have removed the lost target.
	claim := 2 * p.World().Lookahead()
	if claim > 0 && (lost < 0 || p.Now().Sub(began)/claim >= sim.Duration(len(near))) {
		return false
	}
	*s = effectorState{}
	e.start(p, &near[lost+1+next], began)
	return true
}

func (e *effector) declareForks() {
	e.slot.Adjustable("reach", "takes", "probability", "pick")
	// A fork may change damage or gives, but not add either, since that would change the meaning of
	// a use that is under way.
	if e.Damage.Given() {
		e.slot.Adjustable("damage")
	}
	if e.Gives.Given() {
		e.slot.Adjustable("gives")
	}
	if _, isFixed := e.Takes.Fixed(); !isFixed {
		e.slot.Retimes("takes", e.Takes, e.retimeUse)
	}
	e.slot.Retimes("every", e.Every, func(p *platform.Platform, to platform.Retime) {
		if e.slot.Working(p) {
			builtin.Retime(p, e.repeat, e.next.Of(p), to)
		}
	})
}
