package e2e

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/record/playback"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/swarm"
)

// frogPond returns a model in three dimensions whose results read no state. The swarm "frogs" has
// one tadpole, which swims east through a seam, becomes a frog in step 2, spawns a tadpole in step
// 3 and dies in step 4. The swarm "gnats" has 300 agents that rise, and one entity stands still.
func frogPond() sim.Model {
	type (
		turn  = swarm.Turn[int32]
		agent = swarm.Agent[int32]
	)
	return sim.Define(sim.Model{Name: "pond", Version: 1}, func(b *sim.Builder, _ *struct{}) error {
		b.SetSpace(sim.Space{Kind: sim.Torus, Dims: 3, Periodic: [3]bool{true, true, true},
			Bounds: sim.Box{Max: sim.Vec{X: 100, Y: 100, Z: 100}}})
		b.SetSteps(sim.Second, sim.AllAtOnce)
		b.SetFinalKinds(0)
		sim.Add(sim.DefineKind[int](b, "rock", ""), sim.Vec{X: 50, Y: 50}, 0)
		live := func(t *turn, a *agent) {
			if a.ID() != 1 {
				return
			}
			a.Position.X += 10
			switch t.Context().Step() {
			case 2:
				t.Become(1)
			case 3:
				t.Spawn(0, sim.Vec{X: 40, Z: 7}, 0)
			case 4:
				t.Remove()
			}
		}
		start := func(_ *turn, a *agent) { a.Position = sim.Vec{X: 85, Z: 3} }
		_, err := swarm.Define(b, swarm.Spec[int32]{Name: "frogs", Sight: 5, Blocks: 8,
			Kinds: []swarm.Kind[int32]{{Name: "tadpole", Count: 1, Start: start, Step: live}, {Name: "frog", Step: live}}})
		if err != nil {
			return err
		}
		rise := func(t *turn, a *agent) { a.Position.Z += t.Rand().Uniform(1, 2) }
		_, err = swarm.Define(b, swarm.Spec[int32]{Name: "gnats", Sight: 5, Blocks: 8, Colour: "height",
			Kinds:      []swarm.Kind[int32]{{Name: "gnat", Count: 297, Step: rise}, {Name: "queen", Count: 3, Step: rise}},
			Attributes: map[string]func(agent) float64{"height": func(a agent) float64 { return a.Position.Z }}})
		return err
	})
}

func pondOptions(t *testing.T, set ...string) session.Options {
	return session.Options{Models: []sim.Model{frogPond()}, Out: t.TempDir(), Regions: 1, Set: set,
		File: scenarioFile(t, "model: pond\nend: 7 s\nstart: 2001-09-09 01:46:40\nrecord: {level: summary}\n")}
}

// swarmTracks returns the parts in a GeoJSON file by ID: their kind, and x@second at their ends.
func swarmTracks(t *testing.T, text string) map[string][]string {
	var doc struct {
		Features []struct {
			Properties struct{ Entity, Kind string }
			Geometry   struct{ Coordinates [][4]float64 }
		}
	}
	check(t, json.Unmarshal([]byte(text), &doc))
	point := func(p [4]float64) string {
		return fmt.Sprintf("%.0f@%.0f", p[0]*math.Pi/180*spatial.EarthRadius, math.Floor(p[3]-1e9))
	}
	parts := map[string][]string{}
	for _, f := range doc.Features {
		points, id := f.Geometry.Coordinates, f.Properties.Entity
		parts[id] = append(parts[id], fmt.Sprint(f.Properties.Kind, " ", point(points[0]), " ",
			point(points[len(points)-1]), " z", points[0][2]))
	}
	return parts
}

func TestTheTracksOfASwarmAreThoseOfItsAgents(t *testing.T) {
	o := pondOptions(t, allTracks)
	s, files := tracked(t, session.Start(t.Context(), o))
	parts := swarmTracks(t, files["tracks.geojson"])
	want := []string{"tadpole 85@0 95@1 z3", "tadpole 5@1 5@2 z3", "frog 15@2 25@4 z3"}
	if got := parts["frogs:1"]; !slices.Equal(got, want) || len(parts) != 1+2+300 || len(s.Warnings) > 0 {
		t.Errorf("%q, want %q; %d tracks; warnings %q", got, want, len(parts), s.Warnings)
	}
	for id, got := range parts {
		isChild := strings.HasPrefix(id, "frogs:") && id != "frogs:1"
		if isChild && !slices.Equal(got, []string{"tadpole 40@3 40@7 z7"}) {
			t.Errorf("the child %s: %q", id, got)
		}
	}
	for name, text := range map[string]string{"tracks.czml": `"id":"frogs:1/3","name":"frog 1"`,
		"tracks.kml": `<Folder><name>gnats</name>`, "tracks.geojson": `"entity":"1","kind":"rock"`} {
		if !strings.Contains(files[name], text) || strings.Contains(files[name], "block") {
			t.Errorf("%s lacks %s, or has blocks", name, text)
		}
	}

	f, err := playback.Open(filepath.Join(o.Out, "tracks.play"))
	check(t, err)
	defer f.Close()
	// The counts are those of the kinds of entities, and then those of the agents.
	for at, want := range map[sim.Duration][]int{0: {1, 0, 0, 1, 0, 297, 3},
		3500 * sim.Millisecond: {1, 0, 0, 1, 1, 297, 3}, 7 * sim.Second: {1, 0, 0, 1, 0, 297, 3}} {
		colours := []string{"", "kind", "height"}
		a, err := f.Look(node.Question{At: sim.Time(at),
			Frame: &node.FrameQuestion{Kinds: 7, Limit: 1000, Colour: colours, Size: make([]string, 3)}})
		check(t, err)
		miscoloured := func(d node.Dot) bool { return d.Kind == 2 && d.Colour != float32(d.Z) }
		if dots := a.Frame.Dots; !slices.Equal(a.Frame.Kinds, want) || len(dots) != 302+want[4] ||
			slices.ContainsFunc(dots, miscoloured) {
			t.Errorf("at %v: %d dots and the counts %v, want %v", at, len(dots), a.Frame.Kinds, want)
		}
	}
}

func TestTracksOfSomeAgentsNameWhatTheyLack(t *testing.T) {
	s, files := tracked(t, session.Start(t.Context(), pondOptions(t, allTracks, "record.track_kinds=[queen, frog]")))
	ids := slices.Sorted(maps.Keys(swarmTracks(t, files["tracks.geojson"])))
	if !slices.Equal(ids, []string{"frogs:1", "gnats:298", "gnats:299", "gnats:300"}) || len(s.Warnings) > 0 {
		t.Errorf("%q, with warnings %q", ids, s.Warnings)
	}
	o := pondOptions(t, allTracks, "record.track_kinds=[gnats]", "record.track_agents=30")
	s, files = tracked(t, session.Start(t.Context(), o))
	n := len(swarmTracks(t, files["tracks.geojson"]))
	if n != 30 || len(s.Warnings) != 1 || !strings.Contains(s.Warnings[0], "gnats had up to 300 agents") {
		t.Errorf("%d tracks, with warnings %q", n, s.Warnings)
	}
}

// withPictures is tracked, with the pictures of swarms in the report as a further file.
func withPictures(t *testing.T, run session.Run) (*summary.Summary, map[string]string) {
	s, files := tracked(t, run)
	for _, path := range s.Outputs {
		if filepath.Base(path) == summary.Page {
			page, err := os.ReadFile(path)
			check(t, err)
			for _, figure := range regexp.MustCompile(`(?s)<figure.*?</figure>`).FindAllString(string(page), -1) {
				if strings.Contains(figure, "Swarm ") {
					files["pictures"] += figure
				}
			}
		}
	}
	return s, files
}

//simnode:race
func TestTracksAndPicturesOfSwarmsAreTheSameInEveryLayout(t *testing.T) {
	start := func(change func(*session.Options)) session.Run {
		o := pondOptions(t, allTracks, "record.track_agents=40")
		change(&o)
		return session.Start(t.Context(), o)
	}
	plain, untracked := withPictures(t, start(func(o *session.Options) { o.Set = nil }))
	s, want := withPictures(t, start(func(*session.Options) {}))
	pictures := want["pictures"]
	if s.Digest != plain.Digest || pictures != untracked["pictures"] ||
		!strings.Contains(pictures, "All 300 agents at 7s") || !strings.Contains(pictures, ">frog (0)<") {
		t.Fatalf("digests %s and %s, pictures %.2000s", plain.Digest, s.Digest, pictures)
	}
	same := func(name string, run session.Run) {
		if s, got := withPictures(t, run); !maps.Equal(got, want) || s.Digest != plain.Digest {
			t.Errorf("%s: other tracks or pictures, or another digest", name)
		}
	}
	same("in regions", start(func(o *session.Options) { o.Regions, o.Balance = 4, "every=2s" }))

	data := t.TempDir()
	tracked(t, start(func(o *session.Options) { o.Data, o.End, o.Regions = data, "3 s", 3 }))
	resume := func(set ...string) session.Run {
		return session.Start(t.Context(), session.Options{Models: []sim.Model{frogPond()}, Data: data, End: "7 s", Set: set})
	}
	_, err := resume("record.track_kinds=[rock, frogs, queen]").Wait(t.Context())
	if err == nil || !strings.Contains(err.Error(), "is now [rock, frogs, gnats (queen)]") {
		t.Errorf("a resume with other kinds of agents: %v", err)
	}
	same("resumed", resume())
}

func TestTracksAndPicturesOfALargeSwarmAreTheSameOnNodes(t *testing.T) {
	tier.Full(t)
	if testing.Short() {
		t.Skip("starts nodes")
	}
	o := session.Options{Models: models.All(), Out: t.TempDir(), Regions: 1, File: scenarioFile(t,
		"model: vicsek\nend: 2 s\nparams: {birds: 25000}\nrecord: {level: summary, track_agents: 200}\n"), Set: []string{allTracks}}
	_, want := withPictures(t, session.Start(t.Context(), o))
	if len(want) != 5 || !strings.Contains(want["pictures"], "10,000 of the 25,000 agents") {
		t.Fatalf("%d files, pictures %.500s", len(want), want["pictures"])
	}
	o.Out, o.Regions, o.Nodes = t.TempDir(), 4, 2
	if _, got := withPictures(t, session.Start(t.Context(), o)); !maps.Equal(got, want) {
		t.Error("other tracks or pictures")
	}
}
