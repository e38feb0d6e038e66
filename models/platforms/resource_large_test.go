package platforms_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

const largeResource = "testdata/large-resource.yaml"

// The digests are those of release 714b5c41. The first ends amid long lists.
func TestGapsInTheListsOfAResourceChangeNoDigest(t *testing.T) {
	for setting, want := range map[string]string{
		"end=21 s":     "7ceb9762ea81fe95",
		"lookahead=0":  "1a425de4e867fc61",
		"params.n=130": "c04962baaf1ec1d3",
		"params.n=400": "1cbcc81570463866",
	} {
		c := platformtest.Open(t, platforms.Model(), largeResource, setting)
		p := c.Load().Program
		want = fmt.Sprintf("digest %s at %v", want, p.End)
		image := watchedUntil(t, c.Load().Program, sim.Time(15*sim.Second))
		for _, o := range []node.Options{{}, {Restore: image.Restore()}} {
			if got := answerIn(t, c.Load().Program, o); got.summary != want {
				t.Errorf("%s, resumed %v: %s%s, want %s", setting, o.Restore != nil, got.summary, got.failure, want)
			}
		}
	}
}

func TestALargeResourceHasOneAnswerInAllLayouts(t *testing.T) {
	for seed, end := tier.Seeds(tier.Sizes[uint64](1, 4, 20)); seed < end; seed++ {
		compareLayouts(t, rand.New(rand.NewPCG(seed, 0)), platformtest.Open(t, platforms.Model(), largeResource))
	}
}

// BenchmarkLargeResource should take about four times as long for four times the users.
func BenchmarkLargeResource(b *testing.B) {
	const scenario = `
end: 2 h
lookahead: 0
params: {n: %d}
templates:
  park: {parts: {places: {is: resource, %s}}}
  car:
    parts: {place: {is: ticket, for: places}}
    process: |
      while true:
        wait(exponential(10 min))
        %s
platforms: [{template: park}, {template: car, count: params.n}]
`
	for _, c := range []struct{ name, settings, visit string }{
		{"release", "capacity: params.n", "wait(place.request()); wait(exponential(1 h)); place.release()"},
		{"hold", "capacity: params.n", "wait(place.request(hold=exponential(1 h)))"},
		{"interruptible", "capacity: params.n, on_failure: resume", "wait(place.request(hold=exponential(1 h)))"},
		{"patience", "capacity: 10", "if not wait(place.request(hold=1 h, patience=exponential(1 h))): count(lost)"},
		{"leaving", "capacity: 10", "wait(place.request(hold=1 h), exponential(1 h)); place.release()"},
	} {
		for _, users := range []int{6000, 24000} {
			b.Run(fmt.Sprint(c.name, "/", users), func(b *testing.B) {
				park := platformtest.New(b, platforms.Model(), fmt.Sprintf(scenario, users, c.settings, c.visit))
				for b.Loop() {
					park.Run()
				}
			})
		}
	}
}
