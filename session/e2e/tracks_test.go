package e2e

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

const allTracks = "record.tracks=[geojson, czml, kml, play]"

// tracked waits for a run, and returns its summary and the files of tracks that it lists.
func tracked(t *testing.T, run session.Run) (*summary.Summary, map[string]string) {
	t.Helper()
	s, err := run.Wait(t.Context())
	check(t, err)
	if job, ok := run.(*session.Job); ok {
		s, err = job.Results(t.Context(), t.TempDir())
		check(t, err)
	}
	files := map[string]string{}
	for _, path := range s.Outputs {
		if name := filepath.Base(path); strings.HasPrefix(name, "tracks.") {
			data, err := os.ReadFile(path)
			check(t, err)
			files[name] = string(data)
		}
		if left, _ := filepath.Glob(filepath.Join(filepath.Dir(path), "*.partial")); len(left) > 0 {
			t.Fatalf("%q are left", left)
		}
	}
	return s, files
}

func scenarioFile(t *testing.T, text string) string {
	file := filepath.Join(t.TempDir(), "s.yaml")
	check(t, os.WriteFile(file, []byte(text), 0o666))
	return file
}

func TestTracksAreTheSameInEveryBackend(t *testing.T) {
	tier.Full(t)
	if testing.Short() {
		t.Skip("starts nodes")
	}
	airspace := session.Options{Models: models.All(), File: "../../scenarios/airspace-us.yaml", End: "1 h", Record: "summary",
		Set: []string{"params.traffic=0.05", "record.report=false", allTracks}}
	// Its jumps make several regions roll back.
	jumps := session.Options{Models: []sim.Model{hoppers(new(atomic.Int64))},
		File: scenarioFile(t, "model: hoppers\nend: 70 s\nrecord: {level: summary, report: false}\n"), Set: []string{allTracks}}
	for _, base := range []session.Options{airspace, jumps} {
		start := func(change func(*session.Options)) session.Run {
			o := base
			o.Out, o.Regions = t.TempDir(), 4
			change(&o)
			return session.Start(t.Context(), o)
		}
		plain, none := tracked(t, start(func(o *session.Options) { o.Regions, o.Set = 1, o.Set[:len(o.Set)-1] }))
		s, want := tracked(t, start(func(o *session.Options) { o.Regions = 1 }))
		if len(none) != 0 || len(want) != 4 || s.Digest != plain.Digest || strings.Count(want["tracks.czml"], `"path"`) < 20 {
			t.Fatalf("%s: %d and %d files, digests %s and %s", base.File, len(none), len(want), plain.Digest, s.Digest)
		}
		same := func(name string, run session.Run) {
			if s, got := tracked(t, run); !maps.Equal(got, want) || s.Digest != plain.Digest {
				t.Errorf("%s %s: other tracks or another digest", base.File, name)
			}
		}
		same("with balancing", start(func(o *session.Options) { o.Balance = "every=" + (s.End / 7).String() }))
		same("on nodes", start(func(o *session.Options) { o.Nodes = 2 }))
		if base.File == airspace.File {
			job, err := session.Submit(t.Context(), standingCluster(t), "", base)
			check(t, err)
			same("on a cluster", job)
		}
	}
}

// beacons returns a model without series. Each second a beacon publishes in two events,
// whose order is the reverse of that in which they run. It hides from 4 s to 6 s.
func beacons() sim.Model {
	return sim.Define(sim.Model{Name: "beacons", Version: 1}, func(b *sim.Builder, _ *struct{}) error {
		b.SetSpace(sim.Space{Kind: sim.Earth, Dims: 3, Bounds: sim.Box{Max: sim.Vec{X: 10, Y: 10}}})
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		k := sim.DefineKind[int](b, "beacon", "")
		masts := sim.DefineKind[int](b, "mast", "")
		sim.Add(masts, sim.Vec{X: 7}, 0)
		sim.Draw(k, sim.Style[int]{Label: func(_ sim.EntityID, n *int) string { return "after " + strings.Repeat("I", *n) }})
		tick, settle := sim.DefineEvent[sim.None](b, "tick", sim.Statistics), sim.DefineEvent[sim.None](b, "settle", sim.Planned)
		sim.OnStart(k, func(c *sim.Context, _ *int) { tick.Schedule(c, sim.Second, sim.None{}) })
		sim.OnStart(masts, func(c *sim.Context, _ *int) { tick.Schedule(c, sim.Minute, sim.None{}) })
		sim.Handle(masts, tick, func(c *sim.Context, _ *int, _ sim.None) { c.Again(sim.Minute) })
		sim.Handle(k, tick, func(c *sim.Context, n *int, _ sim.None) {
			*n++
			c.Publish(sim.At(sim.Vec{X: 9}))
			settle.Schedule(c, 0, sim.None{})
			c.Again(sim.Second)
		})
		sim.Handle(k, settle, func(c *sim.Context, n *int, _ sim.None) {
			c.Publish(sim.At(sim.Vec{X: 8}))
			c.Publish(sim.At(sim.Vec{X: 1, Y: 2, Z: 3}))
			switch *n {
			case 4, 5:
				c.Hide()
			case 9:
				c.Remove()
			}
		})
		sim.Add(k, sim.Vec{}, 0)
		return nil
	})
}

func TestTracksFollowTheOrderInWhichEventsRan(t *testing.T) {
	o := session.Options{Models: []sim.Model{beacons()}, Out: t.TempDir(), File: scenarioFile(t,
		"model: beacons\nstart: 2001-09-09 01:46:40\nend: 12 s\nrecord: {tracks: [geojson], level: raw, formats: [csv, parquet]}\n")}
	s, files := tracked(t, session.Start(t.Context(), o))
	var doc struct {
		Features []struct {
			Properties struct{ Kind, Label string }
			Geometry   struct{ Coordinates json.RawMessage }
		}
	}
	check(t, json.Unmarshal([]byte(files["tracks.geojson"]), &doc))
	var got []string
	for _, f := range doc.Features {
		got = append(got, f.Properties.Kind+" "+f.Properties.Label+string(f.Geometry.Coordinates))
	}
	want := []string{"beacon after I[[1,2,3,1000000001],[1,2,3,1000000004]]", "beacon after I[[1,2,3,1000000006],[1,2,3,1000000009]]",
		"mast [[7,0,0,1000000000],[7,0,0,1000000012]]"}
	if !slices.Equal(got, want) || len(s.Warnings) > 0 {
		t.Errorf("got %q and warnings %q, want %q", got, s.Warnings, want)
	}
	events, err := os.ReadFile(filepath.Join(o.Out, "events.csv"))
	if rows := strings.Count(string(events), "\n") - 1; err != nil || rows != int(s.Events) {
		t.Errorf("%d rows for %d events: %v", rows, s.Events, err)
	}
	o.Record = "off"
	o.Out = t.TempDir()
	s, _ = tracked(t, session.Start(t.Context(), o))
	if left, _ := filepath.Glob(filepath.Join(o.Out, "tracks*")); len(left) > 0 || len(s.Warnings) != 1 {
		t.Errorf("at level off: files %q, warnings %q", left, s.Warnings)
	}
}

func TestAResumeMayChangeTheFilesOfTracksButNotTheKinds(t *testing.T) {
	ctx := t.Context()
	o := session.Options{Models: []sim.Model{beacons()}, Out: t.TempDir(), Set: []string{allTracks},
		File: scenarioFile(t, "model: beacons\nend: 10 h\nrecord: {report: false}\n")}
	_, want := tracked(t, session.Start(ctx, o))
	stopped := func(set ...string) string {
		o.Data, o.Out, o.Set, o.Pace = t.TempDir(), t.TempDir(), set, "10"
		run := session.Start(ctx, o)
		until(t, run, func(p session.Progress) bool { return p.Now > sim.Time(sim.Second) })
		check(t, run.Stop(ctx))
		if _, err := run.Wait(ctx); err == nil {
			t.Fatal("the run was not stopped")
		}
		return o.Data
	}
	resume := func(data string, set ...string) session.Run {
		return session.Start(ctx, session.Options{Models: o.Models, Data: data, Set: set, Pace: "none", Regions: 2})
	}
	refused := func(data, set, want string) {
		if _, err := resume(data, set).Wait(ctx); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", set, err, want)
		}
	}
	refused(stopped(), allTracks, "tracks was off and is now on")
	data := stopped("record.tracks=[kml]", "record.track_tolerance=1 km", "record.level=raw", "record.formats=[parquet]")
	refused(data, "record.tracks=[]", "tracks was on and is now off")
	refused(data, "record.track_kinds=[mast]", "was [beacon, mast] and is now [mast]")
	if _, got := tracked(t, resume(data, allTracks, "record.track_tolerance=10 m")); !maps.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAGridHasNoTracks(t *testing.T) {
	_, err := session.Load(t.Context(), session.Options{Models: models.All(), File: "../../scenarios/wolf-sheep.yaml", Set: []string{allTracks}})
	if err == nil || !strings.Contains(err.Error(), "entities on a grid publish no positions (kind sheep, wolf)") {
		t.Error(err)
	}
}
