package view

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// pirates sail near the antimeridian. Each second one turns, changes its side, hides, spawns
// another or sinks. A lighthouse never publishes.
func pirates(space sim.Space, count int, end sim.Duration) setup {
	type flag struct {
		Side int32
		Gold float64 `unit:"kg"`
	}
	return custom(space, end, func(b *sim.Builder) {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		ships := sim.DefineKind[flag](b, "ship", "sails")
		flags := sim.DefinePublic[flag](b)
		sim.Add(sim.DefineKind[int](b, "lighthouse", ""), sim.Vec{X: 179, Y: 1}, 0)
		sim.Draw(ships, sim.Style[flag]{
			Colour: "public.Side",
			Label:  func(id sim.EntityID, _ *flag) string { return fmt.Sprint("<b>", id%1000) },
		})
		b.DrawCategories("Side", sim.Category{Value: 1, Name: "navy", Colour: "blue"},
			sim.Category{Value: 2, Name: "rogue", Colour: "red"})
		b.Draw(sim.Figure{
			Shape:  sim.LineFigure,
			Layer:  "routes",
			Points: []sim.Vec{{X: 178, Z: 5}, {X: 179, Y: 2}},
		})
		b.DrawBase("", sim.Figure{
			Shape:  sim.AreaFigure,
			Layer:  "water",
			Points: []sim.Vec{{X: 1}, {X: 2}, {Y: 3}},
		})
		b.DrawTerrain(sim.Terrain{
			Bounds:  sim.Box{Min: sim.Vec{X: 170}, Max: sim.Vec{X: 180, Y: 5}},
			Columns: 4,
			Rows:    3,
			Height:  func(at sim.Vec) float64 { return at.X * at.Y },
		})
		turns := sim.DefineCounter(b, "turns", "", "")
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		sail := func(c *sim.Context, s *flag) {
			r := c.Rand()
			vel := sim.Vec{X: 360 * r.Float64(), Y: 30e3 * r.Float64(), Z: r.Float64()}
			if space.Kind != sim.Earth {
				vel = sim.Vec{X: 9 * r.Float64(), Y: -9 * r.Float64()}
			}
			s.Gold += r.Float64()
			flags.Publish(c, sim.Motion{
				Start: c.Now(),
				Stop:  c.Now().Add(sim.FromSeconds(3 * r.Float64())),
				From:  c.Position(),
				Vel:   vel,
			}, *s)
			turns.Add(c, 1)
		}
		sim.OnStart(ships, func(c *sim.Context, s *flag) {
			sail(c, s)
			tick.Schedule(c, sim.Second, sim.None{})
		})
		sim.Handle(ships, tick, func(c *sim.Context, s *flag, _ sim.None) {
			c.Again(sim.Second)
			switch c.Rand().IntN(30) {
			case 0:
				c.Remove()
			case 1:
				sim.Spawn(c, ships, c.Position(), *s)
			case 2, 3:
				sail(c, s)
				c.Hide()
			case 4, 5:
				s.Side = 3 - s.Side
				sail(c, s)
			default:
				sail(c, s)
			}
		})
		for i := range count {
			sim.Add(ships, sim.Vec{X: 179.9, Y: float64(i % 80)}, flag{Side: int32(1 + i%2)})
		}
	})
}

func pacificSpace() sim.Space {
	return sim.Space{
		Kind:   sim.Earth,
		Dims:   3,
		Bounds: sim.Box{Min: sim.Vec{X: -180, Y: -90}, Max: sim.Vec{X: 180, Y: 90}},
	}
}

// recordingOf runs a scenario, and returns the path of its recording.
func recordingOf(t testing.TB, s setup, regions int) string {
	p, dir := must(s())(t), t.TempDir()
	p.SetTracks(sim.Tracks{Formats: []string{"play"}, Kinds: slices.Repeat([]bool{true}, len(p.Kinds))})
	recorder := must(record.New(p, record.Options{Level: record.Summary, Dir: dir}))(t)
	out := must(node.Run(t.Context(), p, node.Options{
		Regions: regions,
		Sink:    recorder,
		Tracks:  p.Tracks,
	}))(t)
	must(0, recorder.Finish(out.End))(t)
	return filepath.Join(dir, "tracks.play")
}

func playing(t testing.TB, path string) (*bench, error) {
	v, err := OpenRecording(path)
	if err != nil {
		return nil, err
	}
	b := &bench{Viewer: v, t: t, prog: v.source.recording.Program}
	t.Cleanup(b.Close)
	return b, nil
}

// answerTo returns an answer or its error. A frame lacks its counts, as hidden entities differ.
func (b *bench) answerTo(call string) string {
	name, query, _ := strings.Cut(call, "?")
	data, err := b.Serve(b.t.Context(), Call{Name: name, Query: query})
	if err != nil {
		return "error: " + err.Error()
	}
	if name != FrameCall {
		return string(data)
	}
	header := data[4 : 4+int(data[0])+int(data[1])<<8]
	_, rest, _ := bytes.Cut(header, []byte(`"width"`))
	return fmt.Sprintf("%s %x", bytes.TrimSpace(rest), data[4+len(header):])
}

func TestARecordingShowsWhatTheRunDoes(t *testing.T) {
	torus := sim.Space{
		Kind:     sim.Torus,
		Dims:     2,
		Bounds:   sim.Box{Max: sim.Vec{X: 180, Y: 80}},
		Periodic: [3]bool{true, true},
	}
	spaces := []sim.Space{pacificSpace(), torus}
	if tier.IsReduced() {
		spaces = spaces[1:]
	}
	for _, space := range spaces {
		s := pirates(space, 400, 30*sim.Second)
		path := recordingOf(t, s, 1)
		if !bytes.Equal(must(os.ReadFile(path))(t), must(os.ReadFile(recordingOf(t, s, 3)))(t)) {
			t.Error("the file depends on the regions")
		}
		run := watch(t, s, 2)
		played := must(playing(t, path))(t)
		chunks := played.source.recording.Chunks
		if len(chunks) < 2 {
			t.Fatalf("the chunks start at %v, want at least two chunks", chunks)
		}
		calls := []string{"frame?colour=style&size=gold&heights=1", "frame?limit=9", "frame?box=179,0,180,20&colour=speed&kinds=ship",
			"frame?where=side%3Drogue&where=gold>2&select=2,3,4,5", "closest", "figures?heights=1", "base", "terrain"}
		if space.Kind == sim.Earth {
			calls = append(calls, "frame?box=179.5,0,-179.5,40&size=altitude")
		}
		times := []sim.Time{1, second(3), second(3) + 1, chunks[1], chunks[1] + 1, second(29) + 5e8, second(30)}
		want := map[string]string{}
		slices.Sort(times)
		for _, at := range times {
			run.goTo(at)
			for _, call := range calls {
				want[at.String()+call] = run.answerTo(call)
			}
		}
		for _, at := range slices.Concat(times, times[2:5], times[:1]) {
			played.goTo(at)
			for _, call := range calls {
				if got := played.answerTo(call); got != want[at.String()+call] ||
					strings.HasPrefix(got, "error") {
					t.Fatalf("%s at %v:\ngot  %.600s\nwant %.600s", call, at, got, want[at.String()+call])
				}
			}
		}
		played.goTo(second(30))
		compareEntities(t, run, played)
	}
}

func compareEntities(t *testing.T, run, played *bench) {
	if got, want := ask[Series](played, "series", ""), ask[Series](run, "series", ""); !reflect.DeepEqual(got, want) {
		t.Errorf("series %+v, want %+v", got, want)
	}
	shown := decodeFrame(t,
		must(run.Serve(t.Context(), Call{Name: FrameCall, Query: "kinds=ship"}))(t)).sample(6)
	for _, id := range shown {
		got := ask[Entity](played, "entity", fmt.Sprint("id=", id))
		want := ask[Entity](run, "entity", fmt.Sprint("id=", id))
		if got.Brief != want.Brief || !reflect.DeepEqual(got.Motion, want.Motion) ||
			!reflect.DeepEqual(got.Public, want.Public) || got.Region != nil {
			t.Errorf("entity %+v, want %+v", got, want)
		}
		if found := ask[Found](played, "search", "text="+strings.ToUpper(want.Label)); found.Entities[0].Label != want.Label {
			t.Errorf("the search for %s finds %+v", want.Label, found)
		}
	}
	// Some of the first have sunk.
	for _, id := range append(shown, 1, 2, 3, 4, 5, 6) {
		track := func(b *bench) [][4]float64 {
			for {
				if track := ask[Tracks](b, "tracks", fmt.Sprint("entity=", id)).Tracks[0]; track.Reached == nil {
					return track.Points
				}
			}
		}
		near := func(a, b [4]float64) bool {
			return math.Abs(a[0]-b[0])+math.Abs(a[1]-b[1])+math.Abs(a[2]-b[2])+math.Abs(a[3]-b[3]) < 1e-6
		}
		if got, want := track(played), track(run); len(got) == 0 || !slices.EqualFunc(got, want, near) {
			t.Errorf("the track of %d is\n%v, want\n%v", id, got, want)
		}
	}
}

//simnode:race
func TestARecordingIsSteeredWithoutItsModel(t *testing.T) {
	b := must(playing(t, recordingOf(t, pirates(pacificSpace(), 2, 10*sim.Minute), 1)))(t)
	if s := b.do(Command{Action: "pause"}); s.Phase != Paused || s.Now.Seconds != 0 || s.Pace != 5 ||
		s.Live || s.Reached.Seconds != 600 {
		t.Errorf("at first: %+v, want a recording of 600 s, paused at 0 s, at pace 5", s)
	}
	about := ask[About](b, "about", "")
	if got := fmt.Sprint(about.Recording, about.Kinds[0].Attributes, about.Kinds[0].Colour, about.Named[0].Categories[1].Name); got != "true [gold side longitude latitude altitude speed region]siderogue" {
		t.Errorf("about: %s, want a recording with gold and side, coloured by side", got)
	}
	b.do(Command{Action: "step", By: "10s", Count: 3})
	if s := b.do(Command{Action: "step", By: "4s", Count: -1}); s.Now.Text != "26s" {
		t.Errorf("the steps lead to %s, want 26s", s.Now.Text)
	}
	b.give(Command{Action: "pace", Pace: 1e-3})
	b.give(Command{Action: "continue"})
	b.await(func(s *State) bool { return s.Phase == Running && s.Now.Seconds > 26 })
	if s := b.do(Command{Action: "pause"}); s.Phase != Paused {
		t.Errorf("after a pause: %+v, want the phase %v", s, Paused)
	}
	b.give(Command{Action: "pace", Pace: 1e9})
	if s := b.do(Command{Action: "continue"}); s.Phase != Ended || s.Now.Seconds != 600 {
		t.Errorf("at last: %+v, want the end at 600 s", s)
	}
	b.give(Command{Action: "step"})
	_, refused := b.Control(t.Context(), Command{Action: "break", Breakpoint: &Breakpoint{Time: "1s"}})
	problem := b.await(func(s *State) bool { return s.Phase != Moving }).Problem
	for i, got := range []string{fmt.Sprint(refused), problem, b.answerTo("trace?id=2"), b.answerTo("events"), b.answerTo("lanes?entity=2")} {
		if !strings.Contains(got, "--replay") {
			t.Errorf("refusal %d: %s, want advice to use --replay", i, got)
		}
	}
}

// members returns those of a recording: its only chunk, and its header.
func members(t testing.TB, path string) (data [][]byte) {
	r := must(zip.OpenReader(path))(t)
	defer r.Close()
	for _, f := range r.File {
		data = append(data, must(io.ReadAll(must(f.Open())(t)))(t))
	}
	return data
}

// repacked writes a recording with valid checksums.
func repacked(t testing.TB, comment string, chunk, header []byte) string {
	var file bytes.Buffer
	w := zip.NewWriter(&file)
	must(must(w.CreateHeader(&zip.FileHeader{Name: "chunk-0"}))(t).Write(chunk))(t)
	must(must(w.CreateHeader(&zip.FileHeader{Name: "header.json"}))(t).Write(header))(t)
	path := filepath.Join(t.TempDir(), "tracks.play")
	must(0, errors.Join(w.SetComment(comment), w.Close(), os.WriteFile(path, file.Bytes(), 0o666)))(t)
	return path
}

// everything returns all that a recording shows at its end, or why it does not.
func everything(t testing.TB, path string) (all string) {
	b, err := playing(t, path)
	if err != nil {
		return "error: " + err.Error()
	}
	defer b.Close()
	b.goTo(b.prog.End)
	for _, call := range []string{"about", "frame?colour=style&size=style&heights=1&edges=1", "frame?limit=1", "figures", "base", "terrain",
		"entity?id=2", "search?text=ship", "tracks?entity=2,3", "series", "marks", "closest", "load", "pictures"} {
		if answer := b.answerTo(call); call != "load" {
			all += answer
		}
	}
	return all
}

func TestADamagedOrNewerRecordingIsRefused(t *testing.T) {
	path := recordingOf(t, pirates(pacificSpace(), 2, 3*sim.Second), 1)
	whole := must(os.ReadFile(path))(t)
	want := everything(t, path)
	parts := members(t, path)
	for at := 0; at < len(whole); at += 13 {
		flipped := slices.Clone(whole)
		flipped[at] ^= 0x10
		for _, data := range [][]byte{flipped, whole[:at]} {
			must(0, os.WriteFile(path, data, 0o666))(t)
			if got := everything(t, path); got != want &&
				!strings.Contains(got, "if it is damaged or incomplete") {
				t.Fatalf("with damage at byte %d: %s, want the intact answers or an error about damage",
					at, got)
			}
		}
	}
	// The server hides the text of any error but an Error.
	b := must(playing(t, repacked(t, "simnode playback 1", []byte("no moves"), parts[1])))(t)
	defer b.Close()
	for _, call := range []Call{{Name: FrameCall}, {Name: "entity", Query: "id=2"}} {
		if _, err := b.Serve(t.Context(), call); !errors.As(err, new(*Error)) ||
			!strings.Contains(err.Error(), "damaged") {
			t.Errorf("%s of a damaged chunk: %#v, want an *Error about damage", call.Name, err)
		}
	}
	if _, err := playing(t, repacked(t, "simnode playback 3", parts[0], []byte("other"))); !errors.As(err, new(*stored.FormatError)) {
		t.Errorf("a newer version: %v, want a stored.FormatError", err)
	}
}

func FuzzRecording(f *testing.F) {
	parts := members(f, recordingOf(f, pirates(pacificSpace(), 2, 3*sim.Second), 1))
	f.Add(parts[0], parts[1])
	f.Add(parts[0][:50], []byte(`{"Chunks":[0],"Kinds":[{}],"Series":[null]}`))
	f.Add(parts[0], bytes.Replace(parts[1], []byte(`"End":`),
		[]byte(`"Chunks":[0,0,5],"Records":{"Tables":[{},{}]},"Terrain":{"Rows":9},"End":`), 1))
	f.Fuzz(func(t *testing.T, chunk, header []byte) {
		everything(t, repacked(t, "simnode playback 1", chunk, header))
	})
}
