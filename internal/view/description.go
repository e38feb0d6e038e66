package view

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/geo/netdraw"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/internal/reading/wallclock"
	"github.com/simnode/simnode/internal/record/playback"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// description is a program without its entities. It converts the user's names into the engine's
// indexes, and back.
type description struct {
	prog *sim.Program
	// entities is the number of entities in the scenario.
	entities int
	// kindRuns holds their kinds, in the order of IDs.
	kindRuns []kindRun
	// population also counts the agents at the start, and bytes is what all take in a replay.
	population int
	bytes      uint64
	// about lacks its Space, which may take a drawing.
	about  About
	series []answeredSeries
	// drawing is computed by the first call.
	drawing func() *netdraw.Drawing
	// agents describes the agents that entities hold.
	agents agents.Set
}

func describe(source *Source) (*description, error) {
	p, titled, err := source.outline()
	if err != nil {
		return nil, err
	}
	d := &description{prog: p, entities: len(p.EntityKind), bytes: footprint.InMemory(p)}
	d.population = footprint.Population(p)
	d.kindRuns = kindRuns(p.EntityKind)
	var starts []sim.Vec
	if len(p.Networks) > 0 {
		starts = p.EntityPos
	}
	d.drawing = sync.OnceValue(func() *netdraw.Drawing { return netdraw.New(p, d.entities, starts) })
	d.agents = p.Declared().Agents
	p.Release()
	d.about = About{
		Title: cmp.Or(p.Title, p.Model.Name), Model: p.Model.Name, Seed: p.Seed, End: moment(p.Horizon(0)), Start: p.Start,
		Lookahead: moment(sim.Time(p.Limits.Lookahead)), Range: p.LongestRange(), Pictures: p.HasPictures(),
		Events: []string{}, Series: []SeriesInfo{}, Plots: []sim.Plot{}, Networks: []Network{},
		Figures: len(p.DrawnFigures()), Named: list(p.NamedAttributes()), Recording: source.recording != nil,
		Base: len(p.BaseMap().Figures), Credit: strings.Join(p.BaseMap().Credits, " · "),
	}
	d.about.ClockChanges = clockChanges(p)
	if all := p.Iterations(); len(all) > 0 {
		d.about.Iterations = all[0].Count
		d.about.Period = all[0].Period.Seconds()
	}
	if ground := p.Terrain(); ground != nil {
		d.about.Terrain = new(Box(playback.ReliefBox(ground)))
	} else if f := source.recording; f != nil && f.Terrain != nil {
		d.about.Terrain = new(Box(f.Terrain.Box))
	}
	for _, n := range p.DrawnNetworks() {
		network := Network{Name: n.Title, Nodes: n.Nodes(), Edges: len(n.Edges())}
		if n.Style != nil {
			network.Value, network.Unit = n.Style.Name, n.Style.Unit
			network.Doc = n.Style.Meaning().Doc
			network.Max = n.Style.Max
			network.Details = n.Style.Details != nil
		}
		d.about.Networks = append(d.about.Networks, network)
	}
	for i, k := range p.Kinds {
		s := k.Style
		d.about.Kinds = append(d.about.Kinds, Kind{
			Name: k.Name, Doc: k.Doc, Attributes: node.Attributes(p, uint16(i)), Colour: s.Colour, Size: s.Size,
			Side: s.Side, Ring: cmp.Or(s.Ring, p.Range(uint16(i))), Hidden: s.Hidden, Tiles: k.Tiles, Figures: k.HasFigures(),
			Texts: k.TextAttributes(),
		})
		d.about.Kinds[i].explain(source.legend(p, uint16(i)))
		if d.about.Recording { // its range is that of the model as a whole
			d.about.Kinds[i].Ring = s.Ring
		}
		if t := d.agents[i]; t != nil {
			d.about.Kinds[i].Colour, d.about.Kinds[i].Size = t.ColumnOf(s.Colour), t.ColumnOf(s.Size)
		}
	}
	for _, f := range p.DrawnFields() {
		d.about.Kinds[f.Kind].Field = &Field{f.Width * f.Height, f.Size, list(f.Categories)}
	}
	for _, e := range p.Events {
		d.about.Events = append(d.about.Events, e.Name)
	}
	d.addSeries(source.captions(p, titled))
	return d, nil
}

// explain fills in what the legend says about a kind and its attributes.
func (k *Kind) explain(legend declared.Legend) {
	k.Internal = legend.Internal
	k.Units = map[string]string{}
	k.Docs = map[string]string{}
	k.Turns = map[string]float64{}
	for name, m := range legend.Meanings {
		k.Units[name] = m.Unit
		if m.Doc != "" {
			k.Docs[name] = m.Doc
		}
		if m.Turn > 0 {
			k.Turns[name] = m.Turn
		}
	}
}

// aboutRun returns the answer to "about".
func (d *description) aboutRun() About {
	about, space := d.about, d.drawing().Space
	about.Space = Space{
		Kind:   map[sim.SpaceKind]string{sim.NoSpace: "none", sim.Plane: "plane", sim.Torus: "torus", sim.Earth: "earth"}[space.Kind],
		Bounds: boxOf(node.Bounds(space, d.entities)), Periodic: [2]bool(space.Periodic[:2]), OnNetwork: d.drawing().Place != nil,
	}
	about.Roads = d.roadsBox()
	return about
}

// list replaces nil with an empty slice, so that JSON shows [] instead of null.
func list[T any](s []T) []T {
	if s == nil {
		return []T{}
	}
	return s
}

func boxOf(b sim.Box) Box { return Box{b.Min.X, b.Min.Y, b.Max.X, b.Max.Y} }

func (d *description) event(e *node.Event) Event {
	return Event{
		Time: moment(e.Time), Event: d.prog.EventName(e.Event), Entity: e.Entity, Kind: d.prog.Kinds[e.Kind].Name,
		Source: e.Source, Payload: list(e.Payload), Stamp: stampText(e.Stamp),
	}
}

func (d *description) brief(b node.Brief) Brief {
	if d.isAgent(b.ID) {
		b.Label = d.distinctLabel(int(b.Kind), b.Label)
	}
	kind := d.prog.Kinds[b.Kind].Name
	return Brief{b.ID, kind, node.Name(kind, b.ID, b.Label), b.Label, Point{b.Position.X, b.Position.Y, b.Position.Z}}
}

func clockChanges(p *sim.Program) (changes []ClockChange) {
	start, _ := wallclock.ParseStart(p.Start, p.Offsets) // Without a start, there are none.
	clock := wallclock.At(start)
	for t := clock.SpanAt(0).Until; t != sim.Never; t = clock.SpanAt(t).Until {
		changes = append(changes, ClockChange{At: t.Seconds(), Shift: clock.SpanAt(t).Shift.Seconds()})
	}
	return changes
}

var clockSyntax = regexp.MustCompile(`^(?:(\d+)\s*d\s*)?(\d+):([0-5]\d)(?::([0-5]\d(?:\.\d+)?))?$`)

// parseTime parses a duration, 0, or a clock time such as "14:00" or "1d 2:00:30.5".
func parseTime(text string) (sim.Time, error) {
	text = strings.ToLower(strings.TrimSpace(text))
	if c := clockSyntax.FindStringSubmatch(text); c != nil {
		text = cmp.Or(c[1], "0") + "d" + c[2] + "h" + c[3] + "m" + cmp.Or(c[4], "0") + "s"
	} else if text == "0" {
		return 0, nil
	}
	d, err := sim.ParseDuration(text)
	return sim.Time(d), err
}

var bareNumber = regexp.MustCompile(`^\d+(\.\d+)?$`)

// timeOf parses a time, which must lie within the run.
func (d *description) timeOf(text string) (sim.Time, error) {
	switch strings.ToLower(strings.TrimSpace(text)) {
	case "start":
		return 0, nil
	case "end":
		return d.prog.End, nil
	}
	t, err := parseTime(text)
	start, noStart := wallclock.ParseStart(d.prog.Start, d.prog.Offsets)
	date, doubt, dated := wallclock.ParseDate(strings.TrimSpace(text), start.Location())
	if _, _, isClock := quantity.ReadClock(strings.TrimSpace(text)); isClock {
		sinceStart, _, unclear := scenario.ParseInputTime(strings.TrimSpace(text), "", start)
		if unclear != nil {
			return 0, errorf(Invalid, "%v", unclear)
		}
		t, err = sim.Time(sinceStart), nil
	}
	switch number := strings.TrimSpace(text); {
	case doubt != nil:
		return 0, errorf(Invalid, "%s: %s", doubt.Text, doubt.Help)
	case dated && (noStart != nil || date.Before(start) || sim.Time(date.Sub(start)) > d.prog.End):
		return 0, errorf(Invalid, "%q is not a date in the run, which lasts %v and starts at %s",
			clip(text), d.prog.End, cmp.Or(d.prog.Start, "no particular date"))
	case dated:
		return sim.Time(date.Sub(start)), nil
	case err != nil && bareNumber.MatchString(number):
		return 0, errorf(Invalid, "cannot read the time %[1]q: it needs a unit, as in %[1]ss, %[1]smin or %[1]sh", clip(number))
	case err != nil:
		return 0, errorf(Invalid, "cannot read the time %q: "+
			"expected a duration such as 90s or 1h30m, a clock time such as 14:00, a date, or start or end", clip(text))
	case t > d.prog.End:
		return 0, errorf(Invalid, "%v is after the end of the run at %v", t, d.prog.End)
	}
	return t, nil
}

// kinds parses a comma-separated list of kind names.
func (d *description) kinds(text string) (set sim.KindSet, _ error) {
	var names []string
	for _, k := range d.prog.Kinds {
		names = append(names, k.Name)
	}
	if i := slices.Index(names, text); i >= 0 {
		return 1 << i, nil
	}
	for name := range strings.SplitSeq(text, ",") {
		i, err := find("kind", name, names)
		if err != nil {
			return 0, err
		}
		set |= 1 << i
	}
	return set, nil
}

// find returns the index of a name. It prefers an exact match, and otherwise ignores case.
func find(what, name string, names []string) (int, error) {
	i := slices.Index(names, name)
	if i < 0 {
		i = slices.IndexFunc(names, func(n string) bool { return strings.EqualFold(n, strings.TrimSpace(name)) })
	}
	if i < 0 {
		return 0, unknown(what, name, names)
	}
	return i, nil
}

func unknown(what, name string, names []string) error {
	const most = 40
	if names = slices.Compact(slices.Sorted(slices.Values(names))); len(names) > most {
		names = append(names[:most], "…")
	}
	return errorf(Invalid, "the model has no %s %q; it has %s", what, clip(name), cmp.Or(strings.TrimPrefix(strings.Join(names, ", "), ", "), "none"))
}

func (d *description) entityOf(text string) (sim.EntityID, error) {
	id, err := strconv.ParseUint(strings.TrimSpace(text), 10, 64)
	if err != nil {
		return 0, errorf(Invalid, "%q is not a valid entity id: expected a number", clip(text))
	}
	if !d.mayExist(sim.EntityID(id)) {
		return 0, d.noEntity(sim.EntityID(id))
	}
	return sim.EntityID(id), nil
}

// mayExist reports whether id belongs to the scenario, or has the form of a spawned entity's ID.
func (d *description) mayExist(id sim.EntityID) bool {
	return (id > 0 && (id <= sim.EntityID(d.entities) || d.about.Recording)) || id>>60 == 1
}

func (d *description) noEntity(id sim.EntityID) error {
	if d.isAgent(id) {
		return errorf(Refused, "%s has no events of its own: inspect it, and use the entity that holds it",
			d.agentName(id))
	}
	return errorf(NotFound, "there is no entity %d: the scenario's entities have ids 1 to %d, and spawned entities have 19-digit ids",
		id, d.entities)
}

// clip truncates user input for use in a message.
func clip(s string) string {
	const most = 60
	if len(s) <= most {
		return s
	}
	return strings.ToValidUTF8(s[:most], "") + "…"
}
