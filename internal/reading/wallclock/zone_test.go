package wallclock

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/simnode/simnode/sim"
)

func TestAStoredZoneAgreesWithPackageTime(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 0))
	for _, name := range []string{"Europe/Berlin", "Australia/Lord_Howe", "Pacific/Apia", "Africa/Casablanca", "Etc/UTC"} {
		want, _ := time.LoadLocation(name)
		offsets, _ := LookUp(name)
		zone, err := Zone(name, offsets)
		if err != nil {
			t.Fatal(err)
		}
		start := time.Date(2005, 1, 1, 0, 0, 0, 0, zone)
		clock := At(start)
		for range 2000 {
			at := sim.Time(r.Int64N(int64(280 * 365 * sim.Day)))
			if until := clock.SpanAt(at).Until; until < sim.Never-sim.Time(sim.Day) {
				at = until.Add(sim.Minute.Mul(r.Int64N(240) - 120))
			}
			date := start.Add(time.Duration(at))
			shown := clock.Shown(at)
			first, last := Place(shown, zone)
			if shown.Format(time.DateTime) != date.In(want).Format(time.DateTime) || !(date.Equal(first) || date.Equal(last)) {
				t.Fatalf("%s: %v is shown as %v, and placed at %v and %v", name, date.In(want), shown, first, last)
			}
			if reached := clock.Reach(0, clock.Read(at)); reached != clock.When(shown) {
				t.Fatalf("%s: %v is reached at %v, not at %v", name, shown, reached, clock.When(shown))
			}
		}
	}
}

func TestDamagedOffsetsAreRefused(t *testing.T) {
	const line = "2026-03-29T01:00:00Z 7200\n"
	for _, offsets := range []string{"", "x", "2026 3", line + line, "2026-03-29T01:00:00Z 90000"} {
		if _, err := Zone("", offsets); err == nil {
			t.Errorf("%q is accepted", offsets)
		}
	}
}
