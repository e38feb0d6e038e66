package view

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/simnode/simnode/scenario"
)

// BenchmarkWatched reports the fraction of its event rate that a run of 10,000 entities keeps while
// a page requests frames as fast as it gets them. Watched and unwatched half seconds alternate in
// one run; the result is the median of their ratios.
func BenchmarkWatched(b *testing.B) {
	v := watch(b, example("crowd", scenario.Options{End: "100 d", Set: []string{"params.people=10000"}}), 4)
	v.give(Command{Action: "continue"})
	frames := 0
	rate := func(watched bool) float64 {
		ctx, cancel := context.WithTimeout(b.Context(), time.Second/2)
		defer cancel()
		before, _ := v.run.lens.Progress()
		started := time.Now()
		var page sync.WaitGroup
		page.Go(func() {
			for watched && ctx.Err() == nil {
				if _, err := v.Serve(ctx, Call{Name: FrameCall, Query: "colour=style&size=style"}); err == nil {
					frames++
				}
				for _, call := range []string{"state", "load", "series"} {
					_, _ = v.Serve(ctx, Call{Name: call}) // the last ones are cancelled
				}
			}
		})
		<-ctx.Done()
		page.Wait()
		after, _ := v.run.lens.Progress()
		return float64(after.Events-before.Events) / time.Since(started).Seconds()
	}
	var kept []float64
	for b.Loop() {
		first, second := rate(len(kept)%2 == 0), rate(len(kept)%2 == 1)
		kept = append(kept, []float64{first / second, second / first}[len(kept)%2])
	}
	slices.Sort(kept)
	b.ReportMetric(kept[len(kept)/2], "kept")
	b.ReportMetric(2*float64(frames)/float64(len(kept)), "frames/s")
}
