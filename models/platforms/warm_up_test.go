package platforms_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
)

// warmWard has 20 beds occupied in its first two hours, and then 8. It admits a patient at half
// past each hour, whose stay in minutes is the number of the hour.
const warmWard = `
end: 10 h
warm_up: 5 h
templates:
  ward:
    rules:
      - {on: start, do: "gauge(beds, 20)"}
      - {at: 2 h, do: "gauge(beds, 8)"}
      - at: 30 min
        every: 1 h
        do: [count(admitted), "observe(stay, (now - 30 min) / 60, label=now > 7 h)"]
platforms: [{template: ward}]
`

func wantWarmUpWarning(t *testing.T, r *platformtest.Result, want string) {
	t.Helper()
	got := r.Final.Warnings()
	if (want == "") != (len(got) == 0) || !strings.Contains(fmt.Sprint(got), want) {
		t.Errorf("got the warnings %q, want %q", got, want)
	}
}

func TestStatisticsCountFromTheWarmUp(t *testing.T) {
	r := platformtest.New(t, platforms.Model(), warmWard+`
results:
  spread: beds.sd
  rate: admitted / (end - warm_up) in 1/h
  middle: stay.median in min
  early: stay.of(false).mean in min
`).Run(2)
	for path, want := range map[string]float64{
		"beds.mean": 8, "beds.min": 8, "beds.max": 8, "spread": 0,
		"admitted": 5, "rate": 1, "stay.count": 5, "stay.min": 300, "middle": 7, "early": 5.5,
	} {
		r.Expect(path, want, 1e-9)
	}
	wantWarmUpWarning(t, r, "")
}

func TestARateOverTheWholeRunIsRefused(t *testing.T) {
	for formula, isRefused := range map[string]bool{
		"admitted / end in 1/h":               true,
		"end / stay.count":                    true,
		"stay.sum / (2 * end)":                true,
		"(admitted + stay.count) / end":       true,
		"1 - min(stay.of(true).sum / end, 1)": true,
		"end":                                 false,
		"admitted / (end - 5 h)":              false,
		"stay.max / end":                      false,
		"stay.sum / stay.count / end":         false,
		"beds.mean * end":                     false,
		"admitted / (end - warm_up) * end":    false,
	} {
		c := platformtest.New(t, platforms.Model(), warmWard+fmt.Sprintf("results: {rate: %q}", formula))
		if isRefused {
			c.Refused("write (end - warm_up) in place of end")
			c.Set = []string{"warm_up=0 s"}
		}
		wantWarmUpWarning(t, c.Run(), "")
	}
}

func TestARateIsRefusedAfterAWarmUpThatEndsAtADate(t *testing.T) {
	text := strings.Replace(warmWard, "warm_up: 5 h", "start: 2025-01-06\nwarm_up: 2025-01-06 05:00", 1)
	_, err := platformtest.New(t, platforms.Model(), text+"results: {rate: admitted / end}").Try(node.Options{})
	if err == nil || !strings.Contains(err.Error(), "results.rate relates a total to end") {
		t.Errorf("got %v", err)
	}
}

func TestASeriesKeepsTheNameWarmUp(t *testing.T) {
	text := strings.ReplaceAll(warmWard, "admitted", "warm_up") + "results: {twice: 2 * warm_up}"
	platformtest.New(t, platforms.Model(), text).Run().Expect("twice", 10, 0)
}
