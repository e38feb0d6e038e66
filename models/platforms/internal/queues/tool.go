package queues

import (
	"cmp"

	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

type toolSettings struct {
	Open      platform.Number `min:"0" default:"1" read:"steps" doc:"0 outside its shifts, and any other number during them"`
	ShiftEnd  string          `param:"shift_end" enum:"finish,resume,restart" default:"finish" doc:"whether work under way is finished when it closes or is switched off, or is interrupted and later resumes or restarts"`
	OnFailure string          `param:"on_failure" enum:"finish,resume,restart" optional:"yes" doc:"the same for a failure; resume by default"`
}

type toolState struct {
	// Whole is the time that the work takes, and Left what remained when it last stopped.
	Whole, Left sim.Duration
	// End is zero unless the work is under way.
	End          sim.Ref
	Loaded, Open bool
}

// toolStop is the record of the event interrupted.
type toolStop struct {
	Reason platform.Text `param:"reason" enum:"shift,failure" doc:"why the work has stopped"`
}

// tool is a resource and its only ticket in one, and so needs no queue.
type tool struct {
	*toolSettings
	slot               *platform.Slot
	state              platform.State[toolState]
	end                sim.Event[sim.None]
	done, dropped      platform.Signal[sim.None]
	interrupted        platform.Signal[toolStop]
	byShift, byFailure platform.Text
	busy               lineSeries
	// takes is nil unless the time of some work is random.
	takes *platform.Redraw
	// unawaited is nil unless a process gives work that no script follows.
	unawaited *platform.Unawaited
}

func ToolPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "tool", Author: builtin.Author, Version: 1,
		Summary: "times the work of its own platform, which shifts and failures interrupt",
		Doc: "A tool works on one piece at a time. Work starts as soon as the tool is open and " +
			"working. For something that several users share, use a resource.",
		Example: "{is: tool, on_failure: resume}",
	}, installTool)
}

type toolWork struct {
	Takes sim.Duration `param:"takes" min:"0 s" doc:"how long the work takes without interruptions"`
}

func installTool(slot *platform.Slot, set *toolSettings) {
	t := &tool{
		toolSettings: set,
		slot:         slot,
		state:        platform.DefineState[toolState](slot),
		done:         platform.DefineSignal[sim.None](slot, "done", "the work is finished"),
		dropped:      platform.NewSignal[sim.None](),
		interrupted:  platform.DefineSignal[toolStop](slot, "interrupted", "work under way has stopped"),
		byShift:      slot.World().Text("shift"),
		byFailure:    slot.World().Text("failure"),
	}
	shop := platform.Shared[toolShop](slot)
	*shop = append(*shop, t)
	// The event follows the steps and failures of its instant, so that those hold the next piece up.
	t.end = platform.DefineEvent(slot, "end", sim.Planned, func(p *platform.Platform, _ sim.None) {
		state := t.state.Of(p)
		*state = toolState{Open: state.Open}
		t.busy.write(p, -1)
		t.done.Raise(p, sim.None{})
	})
	slot.OnStart(t.applyOpen)
	slot.Follow("open", set.Open, t.applyOpen)
	slot.OnOffOrFailed(t.update)
	work := platform.Command(slot, "work", "works on a piece for a time", t.work)
	platform.EndsWith(work, t.done, t.dropped)
	platform.Command(slot, "cancel", "drops its piece, if it has one",
		func(p *platform.Platform, _ sim.None) { t.cancel(p) })
	isLoaded := func(p *platform.Platform) bool { return t.state.Of(p).Loaded }
	platform.Attribute(slot, "loaded", "", "whether it has a piece that is not finished", isLoaded)
	slot.UnderWay(isLoaded)
	platform.Attribute(slot, "busy", "", "whether work is under way", t.isBusy)
	builtin.Removal(slot).Listen(slot, t.leave)
	attention := slot.Attention()
	slot.Later(func() {
		t.unawaited = attention.Unawaited(work, func(platform.Use) bool { return true })
		t.busy = defineBusyTools(slot)
		t.declareForks(work)
		t.watchRestarts()
	})
}

// defineBusyTools gives the gauge a label for each platform, unless there may be too many of them.
func defineBusyTools(slot *platform.Slot) lineSeries {
	const mostLabels = 1000
	define := defineLineSeries
	if slot.Spawned() || slot.Listed() > mostLabels {
		define = defineTotalSeries
	}
	slot.Titles(sim.ResultTitle{Result: "busy", Title: "Tools at work", Rank: 3})
	return define(slot, sim.GaugeSeries, "busy", "", "the tools that are at work")
}

func (t *tool) isBusy(p *platform.Platform) bool { return t.state.Of(p).End != sim.Ref{} }

func (t *tool) applyOpen(p *platform.Platform) {
	t.state.Of(p).Open = t.Open.Of(p) != 0
	t.update(p)
}

func (t *tool) work(p *platform.Platform, a toolWork) {
	switch state := t.state.Of(p); {
	case p.Removed():
	case state.Loaded:
		p.Decline("%s: %s has not finished its piece: go on in a rule on done, or cancel it first",
			t.slot.Setting("is").Where(), t.slot)
	default:
		t.takes.Ended(p, 0)
		*state = toolState{Whole: a.Takes, Left: a.Takes, Loaded: true, Open: state.Open}
		t.update(p)
	}
}

// update starts or interrupts the work.
func (t *tool) update(p *platform.Platform) {
	onFailure := cmp.Or(t.OnFailure, resumeHold)
	switch state := t.state.Of(p); {
	case !t.isBusy(p):
		if state.Loaded && state.Open && t.slot.Working(p) {
			state.End = t.end.Schedule(p.Context(), state.Left, sim.None{})
			t.busy.write(p, 1)
		}
	case state.End.At == p.Now():
	case t.slot.Failed(p) && interrupts(onFailure):
		t.interrupt(p, onFailure, t.byFailure)
	case !(state.Open && t.slot.On(p)) && interrupts(t.ShiftEnd):
		t.interrupt(p, t.ShiftEnd, t.byShift)
	}
}

func (t *tool) interrupt(p *platform.Platform, manner string, reason platform.Text) {
	state := t.state.Of(p)
	state.Left = state.Whole
	if manner == resumeHold {
		state.Left = state.End.At.Sub(p.Now())
	} else {
		t.takes.Outlasted(p, 0, state.Whole-state.End.At.Sub(p.Now()))
	}
	t.stop(p)
	t.interrupted.Raise(p, toolStop{reason})
}

// leave drops the piece of a platform that leaves the run.
func (t *tool) leave(p *platform.Platform, _ *sim.None) {
	if state := t.state.Of(p); state.Loaded && t.unawaited.IsLeft(p) && !(t.isBusy(p) && state.End.At == p.Now()) {
		t.unawaited.FailAsLeft(p, "cancel")
	}
	t.cancel(p)
}

func (t *tool) cancel(p *platform.Platform) {
	t.stop(p)
	if state := t.state.Of(p); state.Loaded {
		state.Loaded = false
		t.dropped.Raise(p, sim.None{})
	}
}

func (t *tool) stop(p *platform.Platform) {
	if t.isBusy(p) {
		platform.Reschedule(p, t.end, &t.state.Of(p).End, sim.Never)
		t.busy.write(p, -1)
	}
}
