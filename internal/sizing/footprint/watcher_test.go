package footprint

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/internal/base/diagnosis"
)

// machine is a memory whose sizes are in MiB. It changes by step before each sample of a watcher.
type machine struct {
	live, garbage, others, limit int64
	step                         func(*machine)
	collections                  int
	isCollected                  bool
}

func (m *machine) system() *System {
	read := func() Sample {
		if !m.isCollected {
			m.step(m)
		}
		m.isCollected = false
		own := m.live + m.garbage
		return Sample{Used: (own + m.others) << 20, Limit: m.limit << 20, Own: own << 20, Live: m.live << 20}
	}
	collect := func() {
		m.garbage = 0
		m.collections++
		m.isCollected = true
	}
	return &System{Read: read, Collect: collect}
}

func TestOnlyOwnGrowthAtTheLimitFails(t *testing.T) {
	grow := func(m *machine) { m.live += 4 }
	displace := func(m *machine) {
		m.live += 4
		m.others -= 4
	}
	for name, c := range map[string]struct {
		machine
		fails bool
	}{
		"growth":                {machine{limit: 1000, live: 900, step: grow}, true},
		"garbage":               {machine{limit: 1000, live: 500, step: func(m *machine) { m.garbage = 490 }}, false},
		"a tight fit":           {machine{limit: 1000, live: 960, step: func(m *machine) { m.garbage = 30 }}, false},
		"others grow":           {machine{limit: 1000, live: 900, step: func(m *machine) { m.others += 4 }}, false},
		"others are huge":       {machine{limit: 1000, others: 950, step: func(m *machine) { m.live += 2 }}, false},
		"others give way":       {machine{limit: 1000, live: 500, others: 470, step: displace}, false},
		"gigabytes are left":    {machine{limit: 500e3, live: 480e3, step: func(m *machine) { m.live += 500 }}, false},
		"a large machine fills": {machine{limit: 500e3, live: 498e3, step: func(m *machine) { m.live += 80 }}, true},
		"nothing is known":      {machine{step: grow}, false},
	} {
		system := c.system()
		w := NewWatcher(system)
		var err error
		for i := 0; i < 24 && err == nil; i++ {
			err = w.Check(system.Read())
		}
		if (err != nil) != c.fails {
			t.Errorf("%s: got error %v, want failure: %t", name, err, c.fails)
		}
	}
}

func TestARunHearsOnceOfItsGrowthAndStopsAtTheLimit(t *testing.T) {
	for name, c := range map[string]struct {
		guard   string
		growsTo int64
		notices int
		stops   bool
	}{
		"it fits":           {growsTo: 700},
		"it only just fits": {growsTo: 940, notices: 1},
		"it does not fit":   {growsTo: 1000, notices: 1, stops: true},
		"the guard is off":  {guard: "off", growsTo: 1000, notices: 1},
	} {
		t.Setenv(GuardVariable, c.guard)
		synctest.Test(t, func(t *testing.T) {
			m := &machine{limit: 1000, step: func(m *machine) { m.live = min(m.live+5, c.growsTo) }}
			var said []string
			ctx, stop := m.system().watchRun(t.Context(), func(text string) { said = append(said, text) })
			time.Sleep(time.Minute)
			stop()
			err := Outgrown(ctx)
			stops := diagnosis.Of(err).Cause == diagnosis.OutOfMemory && strings.Contains(err.Error(), "960 MiB of")
			if stops != c.stops || Abandoned(ctx).Load() != c.stops || len(said) != c.notices {
				t.Errorf("%s: the run ends with %v, after the notices %q", name, err, said)
			}
			if c.growsTo < 950 && m.collections > 0 {
				t.Errorf("%s: the watcher has cost %d collections", name, m.collections)
			}
		})
	}
}

func TestOnlyARunThatOutlastsTheFirstPauseIsSampled(t *testing.T) {
	for lasts, want := range map[time.Duration]int{minPause / 2: 0, minPause * 3 / 2: 1} {
		synctest.Test(t, func(t *testing.T) {
			samples := 0
			m := &machine{limit: 1000, step: func(*machine) { samples++ }}
			_, stop := m.system().watchRun(t.Context(), func(string) {})
			time.Sleep(lasts)
			stop()
			if samples != want {
				t.Errorf("a run of %v has %d samples, want %d", lasts, samples, want)
			}
		})
	}
}

func TestARunOutlastsANeighbourOrNamesIt(t *testing.T) {
	const smaller = "make the model smaller"
	for name, c := range map[string]struct {
		// The run grows from live by 3 MiB a second for 4 s, and again after a minute. The others
		// come after the first sample, and stay for a time.
		live, others int64
		stay         time.Duration
		areKin       bool
		want         string
	}{
		"briefly":               {live: 330, others: 625, stay: 10 * time.Second},
		"briefly, and smaller":  {live: 700, others: 255, stay: 10 * time.Second},
		"for good":              {live: 330, others: 625, stay: time.Hour, want: "other processes hold 625 MiB; end the other"},
		"for good, and smaller": {live: 700, others: 255, stay: time.Hour, want: "other processes hold 255 MiB; " + smaller},
		"until nothing is left": {live: 700, others: 282, stay: 10 * time.Second, want: "other processes hold 282 MiB"},
		"of the same command":   {live: 330, others: 625, stay: 10 * time.Second, areKin: true, want: "hold 0 MiB; " + smaller},
	} {
		synctest.Test(t, func(t *testing.T) {
			m := &machine{limit: 1000, live: c.live, step: func(*machine) {}}
			system := m.system()
			if c.areKin {
				system.Kin = func() int64 { return m.others << 20 }
			}
			w := NewWatcher(system)
			err := w.Check(system.Read())
			for age := time.Duration(0); age < 66*time.Second && err == nil; age += time.Second {
				m.others = 0
				if age < c.stay {
					m.others = c.others
				}
				if age%time.Minute < 5*time.Second {
					m.live += 3
				}
				err = w.Check(system.Read())
				time.Sleep(time.Second)
			}
			if (err != nil) != (c.want != "") || (err != nil && !strings.Contains(Advise(err, smaller).Error(), c.want)) {
				t.Errorf("%s: got %v, want %q", name, err, c.want)
			}
			if m.collections > 3 {
				t.Errorf("%s: the watcher has cost %d collections", name, m.collections)
			}
		})
	}
}
