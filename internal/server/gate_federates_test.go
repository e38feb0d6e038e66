package server

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/participant"
)

func TestAnyNodeShowsTheFederatesOfAJobWithinLimits(t *testing.T) {
	t.Parallel()
	variant(t)
	nodes := testCluster(t, 3, nil)
	allVote(t, nodes...)
	c, err := api.NewClient(api.ClientOptions{Address: leaderFirst(t, nodes)[2].API()})
	must(t, err)
	t.Cleanup(c.Close)
	job := submit(t, c, file(t, cartpoles), withPilot())
	p := newPilot(t, c, job)
	own := participant.Federate{Name: "run", Type: "carts", Regulating: true, Time: "1", Lookahead: "2", Request: "to 3", WaitsFor: []string{"tank"}}
	// JSON needs six bytes for each of these characters, and protobuf refuses the first.
	long := "\xff" + strings.Repeat("<", 500)
	flood := slices.Repeat([]participant.Federate{{Name: long, Type: long, WaitsFor: slices.Repeat([]string{long}, 100)}}, 5000)
	var shown []participant.Federate
	await(t, c, job, "its federates", func(j *api.JobStatus) bool {
		must(t, p.Show(p.ctx, append([]participant.Federate{own}, flood...)))
		if j.Progress == nil || j.Progress.Federation == nil {
			return false
		}
		shown = j.Progress.Federation.Federates
		return j.Progress.Reason == "waiting for participant pilot (federate tank)"
	})
	if !reflect.DeepEqual(shown[0], own) || len(shown[1].Name) != 128 || len(shown[1].WaitsFor) != 9 || shown[len(shown)-1].Name != "…" {
		t.Errorf("%d federates, beginning with %+v", len(shown), shown[:2])
	}
	must(t, p.Show(p.ctx, nil))
	waitsForPilot(t, c, job)
}
