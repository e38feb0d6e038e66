package grid

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/models/internal/modeltest"
	"github.com/simnode/simnode/sim"
)

// sketch is a random network for brute force. It knows no sections: its places are the buses and
// then the lines themselves, and a joint is where a line meets a bus.
type sketch struct {
	buses int
	// joints holds the near and the far joint of each line. Line i feeds bus i + sketchSources,
	// unless it is a tie.
	joints []joint
	set    []string
}

type joint struct {
	bus, line int
	device    string
	switching sim.Duration
}

const sketchSources = 2

func (k *sketch) lines() int { return len(k.joints) / 2 }

func newSketch(t *testing.T, r *rand.Rand) *sketch {
	k := &sketch{buses: 4 + r.IntN(20)}
	pick := func(words ...string) string { return words[r.IntN(len(words))] }
	var rows []string
	add := func(from, to int, near, far string) {
		line := k.lines()
		switching := sim.Minute.Mul([]int64{2, 30, 60}[r.IntN(3)])
		k.joints = append(k.joints, joint{from, line, near, switching}, joint{to, line, far, switching})
		if r.IntN(2) == 0 {
			from, to = to, from
		}
		rows = append(rows, fmt.Sprintf("l%d,b%d,b%d,1,%s,%s,%v",
			line, from, to, near, strings.TrimPrefix(far, "tie"), switching))
	}
	buses := "name,customers\nb0,0\nb1,0\n"
	for bus := sketchSources; bus < k.buses; bus++ {
		buses += fmt.Sprintf("b%d,1\n", bus)
		from := max(r.IntN(bus), r.IntN(bus))
		near := pick("", "", "switch", "switch", "switch", "fuse", "recloser")
		if from < sketchSources {
			near = pick("breaker", "recloser")
		}
		add(from, bus, near, pick("", "", "", "switch", "switch", "breaker"))
	}
	for range r.IntN(6) {
		ends := r.Perm(k.buses)
		add(ends[0], ends[1], "tie", "tie")
	}
	r.Shuffle(len(rows), func(i, j int) { rows[i], rows[j] = rows[j], rows[i] })
	const header = "name,from,to,length_km,device,far_device,switching_time\n"
	k.set = []string{"params.sources=[b0, b1]", "mappings={params.buses: {totals: none}}", modeltest.Table(t, "buses", buses),
		modeltest.Table(t, "lines", header+strings.Join(rows, "\n"))}
	return k
}

// reach returns the places that some places lead to through the joints that pass.
func (k *sketch) reach(from []int, passes func(joint) bool) []bool {
	reached := make([]bool, k.buses+k.lines())
	for _, place := range from {
		reached[place] = true
	}
	for grown := true; grown; {
		grown = false
		for _, j := range k.joints {
			if reached[j.bus] != reached[k.buses+j.line] && passes(j) {
				reached[j.bus], reached[k.buses+j.line] = true, true
				grown = true
			}
		}
	}
	return reached
}

// supplied returns the places with supply once the devices with a switching time up to age have
// been operated. guard is open in any case.
func (k *sketch) supplied(faulted []int, guard joint, age sim.Duration) []bool {
	dead := k.reach(faulted, func(j joint) bool {
		return j != guard && j.device != "tie" && (j.device == "" || j.switching > age)
	})
	return k.reach([]int{0, 1}, func(j joint) bool {
		return !dead[j.bus] && !dead[k.buses+j.line] && (j.device != "tie" || j.switching <= age)
	})
}

// outage returns how long a single fault interrupts a bus. A repair of 0 is a transient fault.
func (k *sketch) outage(line, bus int, repair sim.Duration) sim.Duration {
	at := 2 * line
	for k.joints[at].device == "" || k.joints[at].device == "switch" {
		if at%2 == 1 {
			at--
		} else {
			at = 2*(k.joints[at].bus-sketchSources) + 1
		}
	}
	guard := k.joints[at]
	switch {
	case repair == 0 && guard.device == "recloser":
		repair = sim.Second / 2
	case repair == 0:
		repair = guard.switching
	}
	for _, age := range []sim.Duration{0, 2 * sim.Minute, 30 * sim.Minute, sim.Hour} {
		if k.supplied([]int{k.buses + line}, guard, age)[bus] {
			return min(age, repair)
		}
	}
	return repair
}

func TestEachSingleFaultAgreesWithBruteForce(t *testing.T) {
	for seed := range tier.Pick(10, 30) {
		k := newSketch(t, rand.New(rand.NewPCG(uint64(seed), 1)))
		var faults string
		var got, want []string
		for day := range 2 * k.lines() {
			kind, repair := "line", 4*sim.Hour
			if day%2 == 1 {
				kind, repair = "transient", 0
			}
			faults += fmt.Sprintf("%d d,%s,l%d,%v\n", day, kind, day/2, repair)
			for bus := range k.buses {
				if outage := k.outage(day/2, bus, repair); outage > 0 {
					want = append(want, fmt.Sprint(day, bus, outage))
				}
			}
		}
		s := openStudy(t, emptyScenario(t), append(k.set, faultTable(t, faults))...)
		_, final := modeltest.Run(t, s.Variant, 1, 1)
		for r := range s.interruptions.All(final) {
			got = append(got, fmt.Sprint(int(r.Time/sim.Time(sim.Day)), busOf(r.Entity), r.Row.Duration))
		}
		slices.Sort(got)
		slices.Sort(want)
		if !slices.Equal(got, want) {
			t.Fatalf("seed %d: got the days, buses and durations\n%q, want\n%q", seed, got, want)
		}
	}
}

func TestRandomNetworksAgreeWithAnEnumeration(t *testing.T) {
	for seed := range tier.Pick(1, 4) {
		k := newSketch(t, rand.New(rand.NewPCG(uint64(seed), 2)))
		want := values{}
		for line := range k.lines() {
			for bus := range k.buses {
				for repair, rate := range map[sim.Duration]float64{0: 0.03, 2 * sim.Hour: 0.07} {
					rate /= float64(k.buses - sketchSources)
					switch outage := k.outage(line, bus, repair); {
					case outage > 5*sim.Minute:
						want["saifi"] += rate
						want["saidi"] += rate * hours(outage)
					case outage > 0:
						want["maifi_e"] += rate
					}
				}
			}
		}
		wantMeans(t, modeltest.Open(t, Model(), emptyScenario(t), append(k.set,
			"params.faults_per_km_year=0.1", "params.transient=0.3", "params.repair_time=2 h")...), 100, want)
	}
}

type givenFault struct {
	line       int
	start, end sim.Time
}

// No bus ever has supply that brute force denies it. Once the last fault is old enough for all
// switching, every other bus has supply.
func TestOverlappingFaultsAgreeWithBruteForce(t *testing.T) {
	tier.Full(t)
	const tick = 10 * sim.Minute
	for seed := range tier.Pick(15, 60) {
		r := rand.New(rand.NewPCG(uint64(seed), 3))
		k := newSketch(t, r)
		var table string
		var faults []givenFault
		for range 40 {
			f := givenFault{line: r.IntN(k.lines()), start: sim.Time(tick.Mul(r.Int64N(250)))}
			kind, repair := "line", tick.Mul(1+r.Int64N(40))
			if r.IntN(4) == 0 {
				kind, repair = "transient", 0
			}
			f.end = f.start.Add(repair)
			faults = append(faults, f)
			table += fmt.Sprintf("%v,%s,l%d,%v\n", f.start, kind, f.line, repair)
		}
		s := openStudy(t, emptyScenario(t), append(k.set, faultTable(t, table))...)
		_, final := modeltest.Run(t, s.Variant, 1, 1)
		rows := s.interruptions.Rows(final)
		for now := sim.Time(tick / 2); now < sim.Time(300*tick); now = now.Add(tick) {
			k.checkSupply(t, faults, rows, now)
		}
		checkDevicesReturn(t, s.log.Rows(final))
		if dark := s.withoutSupply.Of(final).Last; dark != 0 || t.Failed() {
			t.Fatalf("seed %d, with %g customers left without supply", seed, dark)
		}
		if seed%10 == 0 {
			modeltest.SameInRegions(t, s.Variant)
		}
	}
}

func (k *sketch) checkSupply(t *testing.T, faults []givenFault, rows []sim.Row[interruption], now sim.Time) {
	var faulted []int
	settled := true
	for _, f := range faults {
		if f.start < now && now < f.end {
			faulted = append(faulted, k.buses+f.line)
		}
		if f.start < now && now.Sub(f.start) < sim.Hour {
			settled = false
		}
	}
	dark := make([]bool, k.buses)
	for _, r := range rows {
		if r.Row.Start < now && now < r.Time {
			dark[busOf(r.Entity)] = true
		}
	}
	for bus, possible := range k.supplied(faulted, joint{line: -1}, sim.Hour)[:k.buses] {
		if dark[bus] == possible && (settled || !possible) {
			t.Errorf("at %v, bus %d has supply: %t, want %t", now, bus, !dark[bus], possible)
		}
	}
}

func checkDevicesReturn(t *testing.T, incidents []sim.Row[feederIncident]) {
	open := map[sim.EntityID]int{}
	for _, r := range incidents {
		switch what := string(r.Row.What); {
		case strings.HasSuffix(what, "_opened"), r.Row.What == lockedOut:
			open[r.Row.Line]++
		case strings.HasSuffix(what, "_closed"):
			open[r.Row.Line]--
		}
	}
	for line, more := range open {
		if more != 0 {
			t.Errorf("the devices of entity %d have opened %d times more than closed", line, more)
		}
	}
}
