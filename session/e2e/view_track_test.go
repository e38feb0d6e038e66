package e2e

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

//simnode:race
func TestAViewedRunGivesTracksWithoutHandlingAnEventAgain(t *testing.T) {
	var handled atomic.Int32
	model := sim.Define(sim.Model{Name: "walk"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second, Range: 1, Speed: 1})
		walker := sim.DefineKind[int](b, "walker", "")
		sim.OnStart(walker, func(c *sim.Context, _ *int) {
			handled.Add(1)
			c.Publish(sim.Motion{Stop: sim.Never, Vel: sim.Vec{X: 1}})
		})
		sim.Add(walker, sim.Vec{}, 0)
		return nil
	})
	o := viewedOptions(t)
	o.Models = []sim.Model{model}
	o.File = filepath.Join(t.TempDir(), "walk.yaml")
	o.Set = nil
	check(t, os.WriteFile(o.File, []byte("model: walk\nend: 5 s\nspace: {kind: plane, min: [0 m, 0 m], max: [9 m, 9 m]}\n"), 0o600))
	_, err := session.Start(t.Context(), o).Wait(t.Context())
	check(t, err)
	before := handled.Load()
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	request, err := http.NewRequest("GET", "http://"+o.View.Address+"/jobs/job-1/view/tracks?entity=1", nil)
	check(t, err)
	request.Header.Set("Authorization", "Bearer "+o.View.Token)
	response, err := client.Do(request)
	check(t, err)
	defer response.Body.Close()
	var got view.Tracks
	check(t, json.NewDecoder(response.Body).Decode(&got))
	if points := got.Tracks[0].Points; len(points) != 2 || points[1] != [4]float64{5, 5} || handled.Load() != before {
		t.Errorf("got %+v after %d more events, want two points, the second {5, 5}, and no more events",
			got, handled.Load()-before)
	}
}
