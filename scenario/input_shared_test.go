package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/sim"
)

// limitedModel has a ship that rejects speeds above the parameter limit. With first, another entity
// takes its ID.
func limitedModel() sim.Model {
	type params struct {
		Limit float64 `default:"10"`
		First bool    `default:"false"`
	}
	return sim.Define(sim.Model{Name: "fleet", Version: 1}, func(b *sim.Builder, p *params) error {
		ship := sim.DefineKind[struct{ N int }](b, "ship", "")
		steered := sim.DefineInput[steer](b, "steer", "")
		sim.Handle(ship, steered, func(*sim.Context, *struct{ N int }, steer) {})
		sim.CheckInput(b, steered, func(s steer) error {
			if s.Speed > p.Limit {
				return errors.New("too fast")
			}
			return nil
		})
		if p.First {
			sim.Add(ship, sim.Vec{}, struct{ N int }{})
		}
		b.SetName(sim.Add(ship, sim.Vec{}, struct{ N int }{}), "anna")
		return nil
	})
}

// pointOf sets up a point of a sweep.
func pointOf(t *testing.T, sweep *Template, point int) (*sim.Program, []string, error) {
	t.Helper()
	v, err := sweep.At(point)
	if err != nil {
		t.Fatal(err)
	}
	return v.ProgramAndWarnings(1, false)
}

func sweepWithInputs(t *testing.T, vary string) *Template {
	t.Helper()
	files := &bundleSource{tolerant: true, files: map[string][]byte{
		"in.csv":    []byte("time,entity,speed (m/s),colour\n2 h,anna,5,red\n"),
		"other.csv": []byte("time,entity,speed (m/s)\n3 h,anna,5\n"),
	}}
	text := fleet + "sweep: {vary: {" + vary + "}}\n"
	sweep, err := openTemplate(files, "s.yaml", []byte(text), Options{Models: []sim.Model{limitedModel()}})
	if err != nil {
		t.Fatal(err)
	}
	return sweep
}

func TestASweepReadsEachTableOfInputsOnce(t *testing.T) {
	sweep := sweepWithInputs(t, "params.limit: [6, 7, 8, 9], inputs: [in.csv, other.csv]")
	journals := map[*sim.Journal]bool{}
	for point := range sweep.Points {
		p, warnings, err := pointOf(t, sweep, point)
		if err != nil {
			t.Fatal(err)
		}
		journals[p.Journal] = true
		isFirst := point%2 == 0
		if at := p.Journal.All()[0].Time; (at == sim.Time(2*sim.Hour)) != isFirst || (len(warnings) == 1) != isFirst {
			t.Errorf("point %d has an input at %v, and the warnings %q", point, at, warnings)
		}
	}
	if len(journals) != 2 {
		t.Errorf("two tables were read %d times", len(journals))
	}
}

func TestEachReplicationHasTheWarningsOfItsInputs(t *testing.T) {
	v, err := sweepWithInputs(t, "inputs: [in.csv]").At(0)
	if err != nil {
		t.Fatal(err)
	}
	for seed := range uint64(3) {
		v.pattern.Store(nil) // as for a setup that draws numbers
		if _, warnings, err := v.ProgramAndWarnings(seed, false); len(warnings) != 1 {
			t.Errorf("replication %d has the warnings %q, and the error %v", seed, warnings, err)
		}
	}
}

func TestAPointReadsInputsAgainIfTheyMeanSomethingElse(t *testing.T) {
	_, _, err := pointOf(t, sweepWithInputs(t, "params.limit: [6, 4]"), 1)
	wantError(t, err, "in.csv:2:1: inputs: input steer is rejected: too fast")

	p, _, err := pointOf(t, sweepWithInputs(t, "params.first: [false, true]"), 1)
	if err != nil || p.Journal.All()[0].Entity != 2 {
		t.Errorf("the input does not go to the entity of its point: %v", err)
	}

	_, warnings, _ := pointOf(t, sweepWithInputs(t, "end: [1 d, 1 h]"), 1)
	if !slices.ContainsFunc(warnings, func(w string) bool { return strings.Contains(w, "[after-end") }) {
		t.Errorf("the late row is not named: %q", warnings)
	}
}

// callLog returns a table of inputs with a row for each minute, whose times have a layout. Without
// one, they are seconds.
func callLog(rows int, layout string) string {
	var log strings.Builder
	log.WriteString("time (s),entity,speed (m/s)\n")
	for i := range rows {
		at := fmt.Sprint(60 * i)
		if layout != "" {
			at = time.Date(2026, 3, 2, 0, i, 0, 0, time.UTC).Format(layout)
		}
		fmt.Fprintf(&log, "%s,anna,%d\n", at, i%30)
	}
	return log.String()
}

func loadCallLog(t testing.TB, log string) *Scenario {
	return mustLoadFleet(t, log, "start=2026-03-02 00:00Z", "end=100 d", "params.only=true")
}

func TestARowWithADateCostsAboutAsMuchAsOneWithSeconds(t *testing.T) {
	const rows = 500
	// The difference between two sizes leaves out the cost of the scenario and the header.
	allocations := func(layout string) float64 {
		short, long := callLog(rows, layout), callLog(2*rows, layout)
		more := testing.AllocsPerRun(1, func() { loadCallLog(t, long) })
		return (more - testing.AllocsPerRun(1, func() { loadCallLog(t, short) })) / rows
	}
	seconds := allocations("")
	want := loadCallLog(t, callLog(rows, "")).Hash
	for _, layout := range []string{time.DateTime, time.RFC3339} {
		if dates := allocations(layout); dates > 2*seconds {
			t.Errorf("a row like %s needs %.1f allocations, and one with seconds %.1f", layout, dates, seconds)
		}
		if loadCallLog(t, callLog(rows, layout)).Hash != want {
			t.Errorf("rows like %s give other inputs", layout)
		}
	}
}

// BenchmarkCallLog reads 10,000 inputs, with their times in seconds and as dates.
func BenchmarkCallLog(b *testing.B) {
	for _, c := range [][2]string{{"seconds", ""}, {"dates", time.DateTime}, {"slashes", "2006/01/02 3:04 PM"}} {
		b.Run(c[0], func(b *testing.B) {
			log := callLog(10_000, c[1])
			b.ReportAllocs()
			for b.Loop() {
				loadCallLog(b, log)
			}
		})
	}
}
