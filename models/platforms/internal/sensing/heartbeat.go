package sensing

import (
	"math"
	"slices"
	"sort"

	"github.com/simnode/simnode/internal/base/gaplist"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// beat is what a heartbeat tells of its platform.
type beat struct {
	period   sim.Duration
	name     platform.Text
	position sim.Vec
}

func (b beat) put(m *platform.Message) {
	at := b.position
	copy(m.Words[:], []uint64{uint64(b.period), uint64(b.name), math.Float64bits(at.X), math.Float64bits(at.Y), math.Float64bits(at.Z)})
}

func beatOf(m *platform.Message) beat {
	w := &m.Words
	return beat{sim.Duration(w[0]), platform.Text(w[1]), sim.Vec{X: math.Float64frombits(w[2]), Y: math.Float64frombits(w[3]), Z: math.Float64frombits(w[4])}}
}

// heartbeats is what the heartbeats and monitors of a scenario know of each other during setup.
type heartbeats struct{ sent, watched bool }

type heartbeatSettings struct {
	Every platform.Number `unit:"s" above:"0 s" read:"start" doc:"the time between beats"`
	First platform.Number `unit:"s" min:"0 s" default:"0 s" read:"initial" doc:"the time from the platform's start to the first beat"`
	Radio string          `optional:"yes" doc:"the radio that sends the beats, if there are several"`
}

func HeartbeatPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "heartbeat", Author: builtin.Author, Version: 1,
		Summary: "periodically signals to monitors by radio that its platform is alive",
		Doc:     "Beats are skipped while the part or its radio is not working. Later beats stay on the original schedule.",
		Example: "{is: heartbeat, every: 1 s}",
	}, installHeartbeat)
}

func installHeartbeat(slot *platform.Slot, set *heartbeatSettings) {
	kind, all := platform.DefineMessage(slot, "heartbeat"), platform.Shared[heartbeats](slot)
	slot.Sends(kind)
	all.sent = true
	through, _ := platform.Need[platform.Radio](slot, platform.RadioRole, "radio")
	var due sim.Event[sim.Duration]
	await := func(p *platform.Platform, wait, period sim.Duration) {
		if p.Now().Add(wait) != sim.Never {
			due.Schedule(p.Context(), wait, period)
		}
	}
	due = platform.DefineEvent(slot, "beat", sim.Planned, func(p *platform.Platform, period sim.Duration) {
		if await(p, period, period); slot.Working(p) {
			m := kind.New(p)
			beat{period, p.Name(), p.Position()}.put(&m)
			through.Send(p, m)
		}
	})
	slot.OnStart(func(p *platform.Platform) { await(p, set.First.Duration(p), max(set.Every.Duration(p), 1)) })
	slot.Later(func() {
		if !all.watched {
			slot.Errorf("add a radio and a monitor to another platform", "no monitor receives these heartbeats")
		}
	})
	if r, builtIn := through.(*radio); builtIn {
		r.needsListener(kind, "put a monitor's radio on that network", slot.Errorf)
	}
}

type monitorSettings struct {
	Missed int          `min:"1" max:"1000000" default:"3" doc:"the number of consecutive missed beats after which a platform is lost"`
	Grace  sim.Duration `min:"0 s" default:"0 s" doc:"the extra time to wait for the last of those beats, if delays vary"`
	Radio  string       `optional:"yes" doc:"the radio that receives the beats, if there are several"`
}

// monitored is a platform whose heartbeat a monitor has heard.
type monitored struct {
	ID       sim.EntityID  `param:"id" doc:"the platform"`
	Name     platform.Text `param:"name" doc:"its name"`
	Position sim.Vec       `param:"position" doc:"where it was at its last beat"`
	Heard    sim.Time      `param:"heard" doc:"when that beat arrived"`
	Lost     bool          `param:"lost" doc:"whether it is lost"`
	// Patience is how long it may be silent, and Due when that ends. Unless it is lost, one check
	// is scheduled, no later than that.
	Patience sim.Duration
	Due      sim.Time
}

type monitorState struct {
	// Platforms is ordered by ID. It is a list of package gaplist.
	Platforms []monitored
	Lost      int
}

func (o *monitored) IsGapInState() bool { return o.Patience == 0 }

func (o *monitored) BecomeGap() { o.Patience = 0 }

// find returns the index of a platform, or else the index at which to insert the platform.
func (s *monitorState) find(id sim.EntityID) (at int, known bool) {
	at = sort.Search(len(s.Platforms), func(i int) bool { return s.Platforms[i].ID > id })
	if at > 0 && s.Platforms[at-1].ID == id && !s.Platforms[at-1].IsGapInState() {
		return at - 1, true
	}
	return at, false
}

type monitor struct {
	slot              *platform.Slot
	set               *monitorSettings
	state             platform.State[monitorState]
	check             sim.Event[sim.EntityID]
	found, lost, back platform.Signal[monitored]
}

func MonitorPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "monitor", Author: builtin.Author, Version: 1,
		Summary: "detects when a platform's heartbeats stop, and when they resume",
		Doc: "The monitor watches each platform from the first beat that its radio receives. A platform is lost at the " +
			"time when the last missed beat should have arrived. While the monitor is not working, it receives no beats " +
			"and loses no platforms; afterwards, it restarts the count. If only its radio is not working, it loses all " +
			"platforms.",
		Example: "{is: monitor, missed: 3}",
	}, installMonitor)
}

func installMonitor(slot *platform.Slot, set *monitorSettings) {
	m := &monitor{slot: slot, set: set, state: platform.DefineState[monitorState](slot),
		found: platform.DefineSignal[monitored](slot, "found", "it has heard a platform for the first time"),
		lost:  platform.DefineSignal[monitored](slot, "lost", "a platform's beats have stopped arriving"),
		back:  platform.DefineSignal[monitored](slot, "back", "it has heard a platform that was lost")}
	// A check comes after a beat that arrives at the same time.
	m.check = platform.DefineEvent(slot, "check", sim.State, m.checkOn)
	kind, all := platform.DefineMessage(slot, "heartbeat"), platform.Shared[heartbeats](slot)
	all.watched = true
	if through, ok := platform.Need[platform.Radio](slot, platform.RadioRole, "radio"); ok {
		through.Inbox().Signal(kind).Listen(slot, m.hear)
	}
	slot.Later(func() {
		if !all.sent {
			slot.Errorf("add a radio and a heartbeat to another platform", "no platform sends heartbeats")
		}
	})
	slot.OnSwitch(func(p *platform.Platform, _ bool) {
		for i := range m.state.Of(p).Platforms {
			o := &m.state.Of(p).Platforms[i]
			o.Due = p.Now().Add(o.Patience)
		}
	})
	platform.Attribute(slot, "platforms", "", "all platforms that it has ever heard", m.heard).Length(m.count)
	platform.Attribute(slot, "missing", "", "the number of those platforms that are lost",
		func(p *platform.Platform) int { return m.state.Of(p).Lost })
	platform.Attribute(slot, "alive", "", "the number of those platforms that are not lost", func(p *platform.Platform) int {
		return m.count(p) - m.state.Of(p).Lost
	})
	platform.Function(slot, "hears", "", "whether it has heard a platform and has not lost it",
		func(p *platform.Platform, a builtin.Whom) bool {
			i, known := m.state.Of(p).find(a.ID)
			return known && !m.state.Of(p).Platforms[i].Lost
		})
}

// monitorIndex is the memo of a monitor whose list is long.
type monitorIndex struct {
	tally gaplist.Tally
	// unread counts the platforms that were found since a script last read the list.
	unread int
}

// fewUnread is how many plain insertions cost about as much as making gaps and closing them again.
const fewUnread = 16

// heard returns the list without gaps. It closes the gaps in the state, for the next reading.
func (m *monitor) heard(p *platform.Platform) []monitored {
	state := m.state.Of(p)
	if len(state.Platforms) < gaplist.Long {
		return state.Platforms
	}
	if p.Context() == nil { // the live view must change nothing
		return gaplist.Close(slices.Clone(state.Platforms))
	}
	index := sim.Memo[monitorIndex](p.Context(), m)
	index.unread = 0
	if gaplist.Count(state.Platforms, &index.tally) < len(state.Platforms) {
		state.Platforms = gaplist.Close(state.Platforms)
		index.tally = gaplist.Tally{}
	}
	return state.Platforms
}

func (m *monitor) count(p *platform.Platform) int {
	state := m.state.Of(p)
	if len(state.Platforms) < gaplist.Long {
		return len(state.Platforms)
	}
	return gaplist.Count(state.Platforms, &builtin.Memo[monitorIndex](p, m).tally)
}

// insert adds a platform where find has told, and returns the platform's index.
func (m *monitor) insert(p *platform.Platform, at int, o monitored) int {
	state := m.state.Of(p)
	if len(state.Platforms) >= gaplist.Long {
		index := sim.Memo[monitorIndex](p.Context(), m)
		index.unread++
		if index.unread > fewUnread {
			state.Platforms, at = gaplist.Insert(state.Platforms, &index.tally, at, o)
			return at
		}
	}
	state.Platforms = slices.Insert(state.Platforms, at, o)
	return at
}

func (m *monitor) hear(p *platform.Platform, message *platform.Message) {
	if !m.slot.Working(p) {
		return
	}
	state, b := m.state.Of(p), beatOf(message)
	patience := sim.Duration(sim.Time(b.period.Mul(int64(m.set.Missed))).Add(m.set.Grace))
	i, known := state.find(message.Sender)
	if !known {
		i = m.insert(p, i, monitored{ID: message.Sender, Name: b.name, Patience: patience})
	}
	o := &state.Platforms[i]
	// Of two heartbeats of one platform, the slower sets the patience.
	o.Patience = max(o.Patience, patience)
	o.Position = b.position
	o.Heard = p.Now()
	o.Due = p.Now().Add(o.Patience)
	switch {
	case !known:
		m.found.Raise(p, *o)
	case o.Lost:
		o.Lost, state.Lost = false, state.Lost-1
		m.back.Raise(p, *o)
	default:
		return
	}
	m.await(p, o)
}

func (m *monitor) await(p *platform.Platform, o *monitored) {
	if o.Due != sim.Never {
		m.check.ScheduleAt(p.Context(), o.Due, o.ID)
	}
}

func (m *monitor) checkOn(p *platform.Platform, id sim.EntityID) {
	state := m.state.Of(p)
	i, _ := state.find(id)
	o := &state.Platforms[i]
	if !m.slot.Working(p) {
		o.Due = p.Now().Add(o.Patience)
	}
	if o.Due > p.Now() {
		m.await(p, o)
		return
	}
	o.Lost, state.Lost = true, state.Lost+1
	m.lost.Raise(p, *o)
}
