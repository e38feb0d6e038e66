package choice

import (
	"testing"
	"time"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// windowsOf returns a conservative period of 10,000 windows in two regions.
func windowsOf(events uint64, each time.Duration) Period {
	const windows = 10_000
	work := Work{Events: events * windows, Windows: windows, Busy: time.Duration(events) * windows * each}
	return Period{Layout: Layout{Regions: 2}, Work: work, AllEvents: work.Events}
}

func TestSpeculationFollowsTheWork(t *testing.T) {
	for _, c := range []struct {
		name   string
		period Period
		want   bool
	}{
		{"few events", windowsOf(10, 0), true},
		{"slow events", windowsOf(10, time.Millisecond), false},
		{"many events", windowsOf(2000, 0), false},
	} {
		chooser := Chooser{Costs: Usual(0), MostRegions: 2, MaySpeculate: true}
		if got := chooser.Review(c.period); got.Layout != (Layout{2, c.want}) {
			t.Errorf("%s: got %+v, want %+v", c.name, got, Layout{2, c.want})
		}
	}
}

func TestShortWindowsGetPlainRoundsOfOneRegionForEachWorker(t *testing.T) {
	for _, c := range []struct {
		name           string
		events         uint64
		allows         bool
		before, wanted int
		isPlain        bool
	}{
		{"short windows", 2000, true, 4, 2, true},
		{"lookaheads that differ", 2000, false, 4, 4, false},
		{"long windows", 20_000, true, 2, 4, false},
		{"near the threshold in four regions", 6000, true, 4, 4, false},
		{"near the threshold in two", 6000, true, 2, 2, false},
	} {
		chooser := Chooser{Costs: Usual(0), Workers: 2, MostRegions: 4, SpeculativeRegions: 2}
		p := windowsOf(c.events, 0)
		p.Regions, p.AllowsPlainRounds = c.before, c.allows
		p.Movable, p.Rest = true, 10
		if got, isPlain := chooser.Review(p).Regions, chooser.SuitsPlainRounds(p); got != c.wanted || isPlain != c.isPlain {
			t.Errorf("%s: %d regions and plain rounds %t, want %d and %t", c.name, got, isPlain, c.wanted, c.isPlain)
		}
	}
}

func TestSpeculationThatFailsIsSeldomTriedAgain(t *testing.T) {
	chooser := Chooser{Costs: Usual(0), MostRegions: 2, MaySpeculate: true}
	p, tries := windowsOf(1, 0), 0
	p.Speculation = lbts.Speculation{Rounds: p.Windows, Undone: p.Events}
	for range 1000 {
		p.AllEvents += p.Events
		p.Layout = chooser.Review(p).Layout
		if p.Speculative {
			tries++
		}
	}
	if tries < 2 || tries > 10 {
		t.Errorf("%d of 1,000 periods were speculative, want 2 to 10", tries)
	}
}

func TestIdleWorkersGetRegionsWhileThoseRepayTheLock(t *testing.T) {
	for _, c := range []struct {
		workers int
		events  uint64
		want    int
	}{
		{2, 250, 2},
		{4, 250, 4},
		{16, 800, 16},
		{16, 1600, 32},
		{64, 250, 8},
		{64, 1600, 32},
		{48, 1600, 24},
		{64, 100, 1},
	} {
		chooser := Chooser{Costs: Usual(0), Workers: c.workers, MostRegions: 2 * c.workers}
		p := windowsOf(c.events, time.Microsecond)
		p.Regions = chooser.MostRegions
		p.Movable = true
		p.Rest = 1
		for range 3 { // the choice is stable
			p.Layout = chooser.Review(p).Layout
			if p.Regions != c.want {
				t.Errorf("%d workers, %d events: got %d regions, want %d", c.workers, c.events, p.Regions, c.want)
			}
		}
	}
}

func TestManyWorkersGetSmallerRegionsOfALargeModel(t *testing.T) {
	for _, c := range []struct{ workers, entities, want int }{
		{2, 100_000, 4},
		{16, 10_000, 32},
		{16, 100_000, 64},
		{64, 400_000, 128},
	} {
		p := &sim.Program{EntityKind: make([]uint16, c.entities)}
		p.Limits.Lookahead = sim.Second
		if got := FirstRegions(p, 1, c.workers); got != c.want {
			t.Errorf("%d workers, %d entities: got %d regions, want %d", c.workers, c.entities, got, c.want)
		}
	}
}

func TestRegionsThatCopyAllEntitiesGrowOnlyIfThatPays(t *testing.T) {
	const entities = 100_000
	for name, c := range map[string]struct {
		ghostTime time.Duration
		memory    uint64
		want      int
	}{
		"cheap ghosts":  {time.Millisecond, 0, 64},
		"costly ghosts": {5 * time.Second, 0, 8},
		"little else":   {9 * time.Second, 0, 2},
		"little memory": {time.Millisecond, 2 << 30, 17},
	} {
		chooser := Chooser{Costs: Usual(0), Workers: 64, MostRegions: 128, CopiesMuch: true, Memory: c.memory}
		got := chooser.Review(Period{
			Layout: Layout{Regions: 8}, Work: Work{Events: 100 * entities, Windows: 10, Busy: 10 * time.Second},
			Size: 2 * entities, Ghosts: 7 * entities, GhostTime: c.ghostTime, Movable: true, Rest: 50,
		})
		if got.Regions != c.want {
			t.Errorf("%s: %d regions, want %d", name, got.Regions, c.want)
		}
	}
}

func TestManyWorkersChangeTheirSpeculatingRegionsAtMostOnce(t *testing.T) {
	for _, c := range []struct {
		name                            string
		workers, regions, each, changes int
		want                            int
	}{
		{"long windows", 16, 16, 20_000, 0, 32},
		{"short windows", 16, 32, 1000, 0, 16},
		{"windows in between", 16, 16, 5000, 0, 16},
		{"the same in more regions", 16, 32, 5000, 0, 32},
		{"long windows after a change", 16, 16, 20_000, 1, 16},
		{"short windows after a change", 16, 32, 1000, 1, 32},
		{"few workers", 2, 4, 20_000, 0, 2},
	} {
		chooser := Chooser{Workers: c.workers, SpeculativeRegions: c.workers, MostRegions: 2 * c.workers}
		p := Period{Layout: Layout{c.regions, true}, Changes: c.changes, Rest: 50, InRounds: time.Second}
		p.Events = uint64(100 * c.each)
		p.Speculation.Rounds, p.Speculation.Kept = 100, p.Events
		if got := chooser.regionsInWindows(p); got != c.want {
			t.Errorf("%s: %d regions, want %d", c.name, got, c.want)
		}
	}
}

func TestManyWorkersShareTheSavingOfStates(t *testing.T) {
	p := Period{Work: Work{Events: 6000, Windows: 120, Busy: 10 * time.Millisecond}, SavedBytes: 6000 * 2500}
	p.Speculation.Kept = p.Events
	for workers, want := range map[int]bool{2: false, 16: true} {
		if c := (Chooser{Costs: Usual(0), Workers: workers}); c.speculationBeatsWaiting(p) != want {
			t.Errorf("%d workers go on speculating: %t", workers, !want)
		}
	}
}
