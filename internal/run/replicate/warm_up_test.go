package replicate_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/run/replicate"
)

func TestAForkCountsFromAWarmUpAtOrAfterItsCheckpoint(t *testing.T) {
	from := snapshot(t, save(t, clocks, "")) // at 5 s
	for warmUp, ticks := range map[string]float64{"5 s": 5, "7.5 s": 2} {
		setup := load(t, clocks, "warm_up="+warmUp)
		whole, fork := run(t, setup, replicate.Options{}), run(t, setup, replicate.Options{From: from})
		if got := fork.Series["ticks"].Sum; got != ticks || fork.Logged != ticks {
			t.Errorf("after %s: got %g ticks and %g rows, want %g", warmUp, got, fork.Logged, ticks)
		}
		for _, name := range []string{"level", "sides", "log"} {
			got, want := fork.Series[name], whole.Series[name]
			got.Bins, want.Bins = nil, nil // the checkpoint's run has another end
			if !reflect.DeepEqual(got, want) {
				t.Errorf("%s after %s: got %v, want %v", name, warmUp, got, want)
			}
		}
	}
	wantError(t, from.Check(load(t, clocks, "warm_up=3 s")), "that time has passed")
}

func TestARunThatStopsWithinItsWarmUpSaysSo(t *testing.T) {
	r := run(t, load(t, clocks, "params.quirk=stop", "warm_up=6 s"), replicate.Options{})
	const want = "stopped at 4s, before the end of its warm-up at 6s"
	if !strings.Contains(fmt.Sprint(r.Warnings), want) || r.Series["ticks"].Sum != 0 {
		t.Errorf("got %g ticks and the warnings %q, want none and %q", r.Series["ticks"].Sum, r.Warnings, want)
	}
}
