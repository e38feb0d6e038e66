package view

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

type walker struct {
	Steps int
	Saw   int
}

type stride struct {
	N    int32
	Wide [10]int64
}

// walkers are three entities 10 m apart that move along x at 1 m/s. Walker i strides at i seconds
// and every 10 s after, and greets the next one 2 s later.
func walkers(extra func(b *sim.Builder, c *sim.Context)) setup {
	return custom(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 100, Y: 100}}}, 100*sim.Second, func(b *sim.Builder) {
		b.SetLimits(sim.Limits{Lookahead: sim.Second, Range: 15, Speed: 1})
		b.SetStopEvery(20 * sim.Second)
		k := sim.DefineKind[walker](b, "walker", "")
		sim.Draw(k, sim.Style[walker]{Colour: "steps"})
		step, greet := sim.DefineEvent[stride](b, "stride", sim.Planned), sim.DefineEvent[int64](b, "greet", sim.Interaction)
		strides := sim.DefineCounter(b, "strides", "", "")
		rows := sim.DefineTable[struct {
			N int32 `col:"n"`
		}](b, "rows", "")
		sim.OnStart(k, func(c *sim.Context, _ *walker) {
			c.Publish(sim.Motion{Stop: sim.Never, From: c.Position(), Vel: sim.Vec{X: 1}})
			c.Cancel(step.Schedule(c, 50*sim.Second, stride{N: -1}))
			step.Schedule(c, sim.Second.Mul(int64(c.Self())), stride{N: 1})
		})
		sim.Handle(k, step, func(c *sim.Context, w *walker, s stride) {
			w.Steps, w.Saw = w.Steps+1, len(c.Near(15, sim.AnyKind))
			strides.Add(c, 1)
			c.Logf("stride %d", s.N)
			greet.Send(c, c.Self()%3+1, 2*sim.Second, int64(s.N))
			step.Schedule(c, 10*sim.Second, stride{N: s.N + 1})
			if rows.Write(c, struct {
				N int32 `col:"n"`
			}{s.N}); extra != nil {
				extra(b, c)
			}
		})
		sim.Handle(k, greet, func(*sim.Context, *walker, int64) {})
		for i := range 3 {
			sim.Add(k, sim.Vec{Y: float64(10 * i)}, walker{})
		}
	})
}

func second(s int) sim.Time { return sim.Time(s) * sim.Time(sim.Second) }

func brief(s *State) string {
	text := fmt.Sprintf("%s %s+%d", s.Phase, s.Now.Text, s.Done)
	if s.Last != nil {
		text += fmt.Sprintf(" %s of %d", s.Last.Event, s.Last.Entity)
	}
	if s.Hit != 0 {
		text += fmt.Sprintf(" hit %d", s.Hit)
	}
	return text + " run " + s.Reached.Text
}

type expected struct {
	command Command
	state   string
}

func script(t *testing.T, s setup, lines []expected) {
	t.Helper()
	for _, regions := range []int{1, 3} {
		b := watch(t, s, regions)
		for i, line := range lines {
			if got := brief(b.do(line.command)); got != line.state {
				t.Fatalf("%d regions, line %d, %+v:\n got %s\nwant %s", regions, i, line.command, got, line.state)
			}
		}
	}
}

func TestSteps(t *testing.T) {
	script(t, walkers(nil), []expected{
		{Command{Action: "pause"}, "paused 0s+0 run 0s"},
		{Command{Action: "step", Count: -1}, "paused 0s+0 run 0s"},
		{Command{Action: "step"}, "paused 0s+1 start of 1 run 0s"},
		{Command{Action: "step", Count: 3}, "paused 1s+1 stride of 1 run 1s"},
		{Command{Action: "step", Count: 2}, "paused 3s+1 greet of 2 run 3s"},
		{Command{Action: "step"}, "paused 3s+2 stride of 3 run 3s"},
		{Command{Action: "step", Count: -1}, "paused 3s+1 greet of 2 run 3s"},
		{Command{Action: "step", By: "lookahead"}, "paused 4s+0 run 4s"},
		{Command{Action: "step", By: "500 ms", Count: 6}, "paused 7s+0 run 7s"}, // no event is near
		{Command{Action: "step", Count: -1}, "paused 4s+1 greet of 3 run 7s"},
		{Command{Action: "step", By: "2s", Count: -1}, "paused 2s+0 run 7s"},
		{Command{Action: "step", Count: -100}, "paused 0s+0 run 7s"},
		{Command{Action: "goto", To: "0:01"}, "paused 1m+0 run 1m"},
		{Command{Action: "step", By: "1h"}, "ended 1m40s+0 run 1m40s"},
		{Command{Action: "step"}, "ended 1m40s+0 run 1m40s"},
		{Command{Action: "goto", To: "start"}, "paused 0s+0 run 1m40s"},
		{Command{Action: "continue"}, "ended 1m40s+0 run 1m40s"},
	})
}

func TestBreakpoints(t *testing.T) {
	add := func(b Breakpoint) Command { return Command{Action: "break", Breakpoint: &b} }
	next, none := Command{Action: "continue"}, Command{Action: "unbreak"}
	script(t, walkers(nil), []expected{
		{add(Breakpoint{Time: "7.5s"}), "paused 0s+0 run 0s"},
		{next, "paused 7.5s+0 hit 1 run 7.5s"},
		{add(Breakpoint{When: "Strides >= 5"}), "paused 7.5s+0 hit 1 run 7.5s"},
		{next, "paused 12s+1 stride of 2 hit 2 run 12s"},
		{add(Breakpoint{When: "walker.steps=3", Entity: 3}), "paused 12s+1 stride of 2 hit 2 run 12s"},
		{next, "paused 23s+2 stride of 3 hit 3 run 23s"}, // the series stays above 5
		{add(Breakpoint{Event: "GREET", Entity: 1, Kind: "walker"}), "paused 23s+2 stride of 3 hit 3 run 23s"},
		{next, "paused 25s+1 greet of 1 hit 4 run 25s"},
		{next, "paused 35s+1 greet of 1 hit 4 run 35s"},
		{Command{Action: "goto", To: "6s"}, "paused 6s+0 run 35s"},
		{next, "paused 7.5s+0 hit 1 run 35s"},
		{next, "paused 12s+1 stride of 2 hit 2 run 35s"},
		{none, "paused 12s+1 stride of 2 hit 2 run 35s"},
		{add(Breakpoint{Time: "50s"}), "paused 12s+1 stride of 2 hit 2 run 35s"},
		{next, "paused 50s+0 hit 5 run 50s"},
		{add(Breakpoint{When: "strides < 0"}), "paused 50s+0 hit 5 run 50s"},
		{next, "ended 1m40s+0 run 1m40s"},
	})
}

func TestARunThatItsEntitiesStop(t *testing.T) {
	s := walkers(func(_ *sim.Builder, c *sim.Context) {
		if c.Now() == second(22) {
			c.Stop()
		}
	})
	script(t, s, []expected{
		{Command{Action: "goto", To: "90s"}, "ended 40s+0 run 40s"},
		{Command{Action: "goto", To: "30s"}, "paused 30s+0 run 40s"},
		{Command{Action: "goto", To: "90s"}, "ended 40s+0 run 40s"},
	})
	script(t, s, []expected{
		{Command{Action: "break", Breakpoint: &Breakpoint{When: "steps > 100"}}, "paused 0s+0 run 0s"},
		{Command{Action: "continue"}, "ended 40s+0 run 40s"},
	})
}

// The view of a failed run can go back to any time before the failure.
func TestAFailingModel(t *testing.T) {
	s := walkers(func(_ *sim.Builder, c *sim.Context) {
		if c.Now() == second(22) {
			panic("tripped")
		}
	})
	for _, commands := range [][]Command{
		{{Action: "continue"}}, {{Action: "step", Count: 1000}},
		{{Action: "break", Breakpoint: &Breakpoint{When: "steps > 100"}}, {Action: "continue"}},
	} {
		b := watch(t, s, 2)
		for _, c := range commands {
			b.give(c)
		}
		if got := b.await(func(s *State) bool { return s.Phase == Paused || s.Phase == Ended }); !strings.Contains(got.Problem+got.Failure, "tripped") {
			t.Errorf("%+v: %+v", commands, got)
		}
		last := ask[Trace](b, "trace", "id=2&limit=1").Events[0]
		if got := fmt.Sprintln(last.Time.Text, last.Payload[0].Value, last.Log, last.Failure); got != "22s 3 [stride 3] the model panicked: tripped\n" {
			t.Errorf("%+v: the trace ends with %s", commands, got)
		}
		if e := ask[Entity](b, "entity", "id=2"); e.PendingCount != 2 {
			t.Errorf("%+v: pending after the failure: %+v", commands, e.Pending)
		}
		b.give(Command{Action: "goto", To: "21.5s"})
		b.await(func(s *State) bool { return s.Now.Text == "21.5s" && s.Phase == Paused })
		if e := ask[Entity](b, "entity", "id=2"); e.Pending[0].Time.Text != "22s" {
			t.Errorf("pending: %+v", e.Pending)
		}
	}
}

func TestEntityAndTrace(t *testing.T) {
	b := watch(t, walkers(nil), 3)
	b.goTo(second(12))
	e := ask[Entity](b, "entity", "id=2")
	got := fmt.Sprintln(e.Kind, e.Position, e.Region != nil, e.State[0].Name, e.State[0].Value, e.Motion[0].Value, e.PendingCount, e.SeesCount, e.Sees[0].ID, e.Sees[0].Distance)
	for _, p := range e.Pending {
		got += fmt.Sprintln(p.Time.Text, p.Event, p.Source, p.Payload[0].Name, p.Payload[0].Value)
	}
	if want := "walker [12 10 0] true Steps 1 1 2 2 1 10\n12s stride 2 N 2\n13s greet 1 value 2\n"; got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	b.do(Command{Action: "step"})
	trace := ask[Trace](b, "trace", "id=2&limit=2")
	got = fmt.Sprintln(trace.From.Text, trace.To.Text, trace.Count)
	for _, p := range trace.Events {
		got += fmt.Sprintln(p.Time.Text, p.Event.Event, p.Source, p.Payload[0].Value, p.Log, p.State[0].Value, len(p.Effects))
	}
	if want := "0s 12s 4\n3s greet 1 1 [] 1 0\n12s stride 2 2 [stride 2] 2 4\n"; got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	if trace = ask[Trace](b, "trace", "id=2&from=3s"); trace.Count != 2 || trace.From.Text != "3s" {
		t.Errorf("from 3s: %+v", trace)
	}
}

// frame is a decoded frame.
type frame struct {
	FrameHeader
	ids     []sim.EntityID
	columns [7][]float32
	links   []float32
	density []uint32
	kinds   []byte
}

func decodeFrame(t testing.TB, data []byte) (f frame) {
	t.Helper()
	n := 4 + binary.LittleEndian.Uint32(data)
	if err := json.Unmarshal(data[4:n], &f.FrameHeader); err != nil || n%8 != 0 {
		t.Fatalf("header of %d bytes: %v", n, err)
	}
	data = data[n:]
	read := func(into any) {
		data = data[must(binary.Decode(data, binary.LittleEndian, into))(t):]
	}
	f.ids, f.links, f.density = make([]sim.EntityID, f.Count), make([]float32, 4*f.Links), make([]uint32, f.Width*f.Height)
	read(f.ids)
	for i := range f.columns {
		f.columns[i] = make([]float32, f.Count)
		read(f.columns[i])
	}
	read(f.links)
	read(f.density)
	if f.kinds = data; len(data) != f.Count {
		t.Fatalf("%d kinds for %d entities", len(data), f.Count)
	}
	return f
}

func (f frame) sample(n int) (ids []sim.EntityID) {
	for i := range min(n, f.Count) {
		ids = append(ids, f.ids[i*f.Count/min(n, f.Count)])
	}
	return ids
}

//simnode:race
func TestFrames(t *testing.T) {
	b := watch(t, walkers(nil), 3)
	b.goTo(second(12))
	get := func(query string) frame {
		return decodeFrame(t, must(b.Serve(t.Context(), Call{Name: FrameCall, Query: query}))(t))
	}
	f := get("colour=style&size=y&links=1")
	if got, want := fmt.Sprint(f.ids, f.columns[:4], f.columns[5:], f.Colour, f.links), "[1 2 3] [[12 12 12] [0 10 20] [1 1 1] [0 0 0]] [[2 1 1] [0 10 20]] [1 2] [12 0 12 10]"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if f = get("box=0,5,50,15"); !slices.Equal(f.ids, []sim.EntityID{2}) || f.Kinds[0] != 3 || !math.IsNaN(float64(f.columns[5][0])) {
		t.Errorf("in a box: %+v", f)
	}
	f = get("limit=2")
	if cell := 10*f.Height/100*f.Width + 12*f.Width/100; f.Count != 0 || f.density[cell] != 1 || len(slices.DeleteFunc(f.density, func(n uint32) bool { return n == 0 })) != 3 {
		t.Errorf("as density: %+v", f.FrameHeader)
	}
}

func TestEmptyCellsAreNotInFrames(t *testing.T) {
	b := watch(t, example("life-r-pentomino", shipped()["life-r-pentomino"]), 2)
	if f := decodeFrame(t, must(b.Serve(t.Context(), Call{Name: FrameCall, Query: "colour=style"}))(t)); f.Count != 5 {
		t.Errorf("the r-pentomino has 5 cells: %+v", f.FrameHeader)
	}
}

func TestSeriesAndMarks(t *testing.T) {
	s := walkers(nil)
	live := watch(t, s, 2)
	live.do(Command{Action: "continue"})
	stored := &bench{Viewer: New(Source{Setup: s, Reached: second(100)}), t: t}
	defer stored.Close()
	if e := ask[Entity](stored, "entity", "id=1"); e.Time.Text != "1m40s" || e.Region != nil {
		t.Errorf("a stored run begins at its end: %+v", e)
	}
	for _, b := range []*bench{live, stored} {
		b.goTo(second(5)) // going back keeps the known series
		sum := 0.0
		for _, v := range ask[Series](b, "series", "").Values["strides"] {
			sum += *v
		}
		rows := ask[Marks](b, "marks", "from=11s&to=21s").Tables[0]
		if got := fmt.Sprint(sum, rows.Count, rows.Rows[3].Time.Text, rows.Rows[3].Fields[0].Value); got != "30 421s3" {
			t.Errorf("got %s", got)
		}
	}
}

func TestAStoredRunIsVerified(t *testing.T) {
	s := walkers(nil)
	digest := undisturbed(t, s, sim.Never).Digest
	for _, stored := range []uint64{digest, digest + 1} {
		b := &bench{Viewer: New(Source{Setup: s, Reached: second(100), Digest: stored}), t: t}
		defer b.Close()
		ask[Entity](b, "entity", "id=1")
		if problem := must(b.State(t.Context()))(t).Problem; strings.Contains(problem, "the replay differs") != (stored != digest) {
			t.Errorf("digest %x for %x: %q", stored, digest, problem)
		}
	}
}

func TestAReplayThatCannotFitIsRefused(t *testing.T) {
	const huge = 1 << 60
	if footprint.Free() > huge {
		t.Skip("the free memory is not known")
	}
	b := watch(t, walkers(nil), 2)
	must(b.program())(t).bytes = huge
	b.goTo(second(10))
	b.give(Command{Action: "goto", To: "5s"})
	s := b.await(func(s *State) bool { return s.Phase == Paused })
	if s.Replay || !strings.Contains(s.Problem, "the whole model needs") {
		t.Errorf("after going back: %+v", s)
	}
	b.goTo(second(20))
	ask[Entity](b, "entity", "id=1")
}

func TestASlowRunIsBehind(t *testing.T) {
	release := make(chan struct{})
	b := watch(t, walkers(func(*sim.Builder, *sim.Context) { <-release }), 1)
	defer close(release)
	b.give(Command{Action: "pace", Pace: 100})
	b.give(Command{Action: "continue"})
	b.await(func(s *State) bool { return s.Behind >= (time.Second / 4).Seconds() })
}

func TestBadCalls(t *testing.T) {
	b := watch(t, walkers(nil), 1)
	for call, want := range map[[2]string]string{
		{"nothing", ""}:                                                           "unknown view call",
		{"entity", "id=x"}:                                                        "not a valid entity id",
		{"entity", "id=4"}:                                                        "entities have ids 1 to 3",
		{"entity", "%"}:                                                           "invalid URL escape",
		{"entity", fmt.Sprint("id=", 1<<60+5)}:                                    "does not exist at 0s",
		{"trace", "id=1&limit=0"}:                                                 "from 1 to 10000",
		{"trace", "id=1&from=5s"}:                                                 "go to a later time first",
		{"frame", "kinds=bird"}:                                                   `no kind "bird"; it has walker`,
		{"frame", "colour=hue"}:                                                   "it has Saw, Steps, region, speed, x, y",
		{"frame", "box=1,2,NaN,4"}:                                                "expected minimum x",
		{"search", "text=+"}:                                                      "expected an id",
		{"control", `{"action":"fly"}`}:                                           "unknown action",
		{"control", `{"act":"pause"}`}:                                            "unknown field",
		{"control", `{"action":"goto","to":"2m"}`}:                                "after the end of the run at 1m40s",
		{"control", `{"action":"goto","to":"12"}`}:                                "needs a unit",
		{"control", `{"action":"step","by":"0s"}`}:                                "above 0",
		{"control", `{"action":"pace","pace":-1}`}:                                "must be positive",
		{"control", `{"action":"unbreak","id":9}`}:                                "no breakpoint 9",
		{"control", `{"action":"break"}`}:                                         "needs a time",
		{"control", `{"action":"break","breakpoint":{"event":"x"}}`}:              "it has greet, start, stride",
		{"control", `{"action":"break","breakpoint":{"when":"steps"}}`}:           "cannot read the condition",
		{"control", `{"action":"break","breakpoint":{"when":"region>1"}}`}:        "cannot use the region",
		{"control", `{"action":"break","breakpoint":{"when":"x>nan"}}`}:           "is not a number",
		{"control", `{"action":"break","breakpoint":{"time":"1s","entity":"1"}}`}: "cannot have other criteria",
	} {
		c := Call{Name: call[0], Query: call[1]}
		if c.Name == ControlCall {
			c.Query, c.Body = "", []byte(call[1])
		}
		if _, err := b.Serve(t.Context(), c); !errors.As(err, new(*Error)) || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: %v; want %q", call, err, want)
		}
	}
}

func FuzzServe(f *testing.F) {
	f.Add("frame", "box=0,0,1,1&limit=1&colour=x")
	f.Add("trace", "id=1&from=0:00:05.5")
	f.Add("closest", "kind=walker&limit=2")
	f.Add("control", `{"action":"break","breakpoint":{"when":"walker.x >= 1d 2:00"}}`)
	f.Add("control", `{"action":"step","by":"100week","count":-999999999}`)
	f.Fuzz(func(t *testing.T, name, text string) {
		b, c := watch(t, walkers(nil), 2), Call{Name: name, Query: text}
		if name == ControlCall {
			c.Query, c.Body = "", []byte(text)
		}
		if _, err := b.Serve(t.Context(), c); err != nil && !errors.As(err, new(*Error)) {
			t.Fatal(err)
		}
		b.do(Command{Action: "pause"})
	})
}

func TestClosestPairsEqualBruteForce(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		space, err := spatial.New(sim.Space{Kind: sim.Torus, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 20, Y: 20}}, Periodic: [3]bool{true, true}})
		if err != nil {
			t.Fatal(err)
		}
		var dots node.Dots
		var all []float64
		for i := range rapid.IntRange(0, 40).Draw(t, "dots") {
			d := node.Dot{ID: sim.EntityID(i + 1), X: float64(rapid.IntRange(0, 19).Draw(t, "x")), Y: float64(rapid.IntRange(0, 19).Draw(t, "y"))}
			for j := range dots {
				all = append(all, space.Distance(placeOf(&d), placeOf(&dots[j])))
			}
			dots = append(dots, d)
		}
		slices.Sort(all)
		n := rapid.IntRange(1, 12).Draw(t, "n")
		var got []float64
		for _, p := range closestPairs(space, dots, n) {
			got = append(got, p.distance)
		}
		if want := all[:min(n, len(all))]; !slices.Equal(got, want) {
			t.Fatalf("got %v, want %v", got, want)
		}
	})
}

func TestClosestInSpaceEqualsBruteForce(t *testing.T) {
	space := must(spatial.New(sim.Space{Kind: sim.Earth, Dims: 3, Bounds: sim.Box{Max: sim.Vec{X: 1, Y: 1}}}))(t)
	rapid.Check(t, func(t *rapid.T) {
		var dots node.Dots
		var all, got []float64
		draw := func(name string) float64 { return float64(rapid.IntRange(0, 9).Draw(t, name)) }
		for i := range rapid.IntRange(0, 30).Draw(t, "dots") {
			d := node.Dot{ID: sim.EntityID(i + 1), X: draw("x") / 100, Y: draw("y") / 100, Z: 1000 * draw("z")}
			for j := range dots {
				all = append(all, math.Hypot(space.Distance(placeOf(&d), placeOf(&dots[j])), d.Z-dots[j].Z))
			}
			dots = append(dots, d)
		}
		slices.Sort(all)
		n := rapid.IntRange(1, 12).Draw(t, "n")
		for _, p := range closestInSpace(space, dots, closestPairs(space, dots, n)) {
			got = append(got, p.inSpace(space))
		}
		if want := all[:min(n, len(all))]; !slices.EqualFunc(got, want, func(a, b float64) bool { return math.Abs(a-b) < 1e-3 }) {
			t.Fatalf("got %v, want %v", got, want)
		}
	})
}

func TestSearchAndBreakpointsKnowTheKinds(t *testing.T) {
	b := watch(t, example("airspace-us", shipped()["airspace-us"]), 2)
	b.goTo(second(60))
	if found := ask[Found](b, "search", "text=ord+to").Entities; found[0].Kind != "aircraft" || found[len(found)-1].Kind != "route" {
		t.Errorf("hidden kinds come last: %+v", found)
	}
	if found := ask[Found](b, "search", "text=ord+to+lax").Entities; !strings.HasPrefix(found[0].Label, "ORD to LAX") {
		t.Errorf("%+v", found)
	}
	_, err := b.Control(t.Context(), Command{Action: "break", Breakpoint: &Breakpoint{Kind: "radar", Event: "arrive"}})
	if err == nil || !strings.Contains(err.Error(), "radar has no handler for event arrive") {
		t.Error(err)
	}
	twice := Command{Action: "break", Breakpoint: &Breakpoint{Kind: "aircraft", Event: "arrive"}}
	if b.give(twice); len(b.do(twice).Breakpoints) != 1 {
		t.Error("the same breakpoint is there twice")
	}
}

func TestAboutGivesTheLongestRangeOfAnyKind(t *testing.T) {
	plane := sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 100, Y: 100}}}
	b := watch(t, custom(plane, sim.Second, func(b *sim.Builder) {
		b.SetLimits(sim.Limits{Lookahead: sim.Second, Range: 15, Speed: 1})
		tower := sim.DefineKind[walker](b, "tower", "")
		tower.SetRange(300)
		sim.Add(tower, sim.Vec{}, walker{})
	}), 1)
	if got := ask[About](b, "about", "").Range; got != 300 {
		t.Errorf("got a range of %g m, want 300 m", got)
	}
}
