//go:build linux

package hosttest

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"
)

// speedCase is a scenario whose speed is measured on two cores.
type speedCase struct {
	name, program, scenario string
	flags                   []string
}

const speedRounds = 3

func speedCases(t *testing.T) []speedCase {
	t.Helper()
	long(t, "a quarter of an hour")
	if runtime.NumCPU() < 2 {
		t.Skip("needs two cores")
	}
	return []speedCase{
		{"air", program(), "airspace-us", nil},
		flockCase(t),
		{"air-x10", program(), "airspace-us", strings.Fields("--set params.traffic=10 --set params.utc_start=14h --end 6h --record off")},
	}
}

func flockCase(t testing.TB) speedCase {
	c := &cluster{t: t, dir: t.TempDir()}
	flock := filepath.Join(c.dir, "flock")
	if _, err := run(t.Context(), ".", "go", "build", "-o", flock, "../../../examples/flock"); err != nil {
		t.Fatal(err)
	}
	birds := c.scenario("model: flock\nend: 12 s\nparams: {birds: 400000, side: 20 km, sight: 56.42 m, noise: 90 deg}\n")
	return speedCase{"flock", flock, filepath.Join(c.dir, birds), nil}
}

// inTurn runs each of several ways in turn, for speedRounds, and checks that all give one digest. It
// logs how much faster than the first each is.
func inTurn(t *testing.T, names []string, way func(i int) summary) {
	t.Helper()
	seconds, ratios, digest := make([][]float64, len(names)), make([][]float64, len(names)), ""
	for round := range speedRounds {
		for i, name := range names {
			s := way(i)
			if digest != "" && s.Digest != digest {
				t.Fatalf("%s: digest %s, not %s", name, s.Digest, digest)
			}
			digest, seconds[i] = s.Digest, append(seconds[i], s.Wall)
			ratios[i] = append(ratios[i], seconds[0][round]/s.Wall)
		}
	}
	for i, name := range names {
		t.Logf("%s: %.2f s, speedup %.2f", name, seconds[i], slices.Sorted(slices.Values(ratios[i])))
	}
}

// TestSpeedOnTwoCores compares two workers and two nodes with one worker in one region. On two Xeon
// cores, that worker takes 9 s for air, 17 s for flock and 75 s for air-x10, where two nodes gain
// 1.63 (one round; 1.89 on a faster machine). A lookahead of air holds only about 0.3 ms of work
// for each node, so the exchange of promises counts. In the flock, one node also records an
// observation for every event while the other waits.
func TestSpeedOnTwoCores(t *testing.T) { onTwoCores(t, speedCases(t)) }

// TestSpeedWithTinyLookaheads does the same for models that speculate.
//
// The times are from the first event to the last, and repetitions differ by up to a third. On two
// EPYC cores, the four cases undo less than 1% of their events; docs/PERFORMANCE.md has their gains.
// Two nodes hand such a job over to one of them.
//
// Conservative nodes are far slower: with --end 3s, phold-16384 took 14 to 20 s on two of them, on a
// busy machine.
func TestSpeedWithTinyLookaheads(t *testing.T) {
	long(t, "five minutes")
	radio, err := filepath.Abs("testdata/radio.yaml")
	if err != nil {
		t.Fatal(err)
	}
	const phold = "--record off --set params.lookahead=1us --set params.entities="
	onTwoCores(t, []speedCase{
		{"phold-16384", program(), "phold", strings.Fields(phold + "16384 --end 300s")},
		{"phold-262144", program(), "phold", strings.Fields(phold + "262144 --end 30s")},
		{"ising", program(), "ising", strings.Fields("--set params.side=512")},
		{"radio", program(), radio, nil},
	})
}

// TestSpeedOfRoadTraffic does the same for a grid of 100,488 links of 200 m. A million trips start
// within an hour, and go up to 30 links along each axis.
//
// For docs/PERFORMANCE.md, SUMO 1.15 ran the trips outside this test with --mesosim. It was given
// the routes and wrote no files. simnode's time is that of its whole process in one region, which
// finds the routes and writes its files.
func TestSpeedOfRoadTraffic(t *testing.T) {
	long(t, "three minutes")
	onTwoCores(t, []speedCase{{"grid", program(), roadGrid(t, 1_000_000), nil}})
}

// roadGrid writes the grid with so many trips, and returns the path of its scenario.
func roadGrid(t testing.TB, trips int) string {
	const side, reach = 159, 30
	inside := func(x, y int) bool { return min(x, y) >= 0 && max(x, y) < side }
	nodes := []byte("name,x (m),y (m)\n")
	links := []byte("from,to,speed_limit (km/h),capacity (1/h)\n")
	table := []byte("depart (s),from,to\n")
	for j := range side * side {
		x, y := j%side, j/side
		nodes = fmt.Appendf(nodes, "%d,%d,%d\n", j, 200*x, 200*y)
		for _, step := range [][2]int{{1, 0}, {0, 1}} {
			if inside(x+step[0], y+step[1]) {
				links = fmt.Appendf(links, "%d,%d,50,1800\n", j, j+step[0]+side*step[1])
			}
		}
	}
	r := rand.New(rand.NewPCG(1, 2))
	for i := 0; i < trips; {
		from := r.IntN(side * side)
		east := r.IntN(2*reach+1) - reach
		north := r.IntN(2*reach+1) - reach
		if to := from + east + side*north; inside(from%side+east, from/side+north) && to != from {
			table, i = fmt.Appendf(table, "%.4f,%d,%d\n", float64(i)*3600/float64(trips), from, to), i+1
		}
	}
	dir, scenario := t.TempDir(), "model: platforms\nservices: {city: {is: roads, file: links.csv, nodes: nodes.csv, trips: trips.csv, iterations: 1}}\n"
	for name, data := range map[string][]byte{"nodes.csv": nodes, "links.csv": links, "trips.csv": table, "grid.yaml": []byte(scenario)} {
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return filepath.Join(dir, "grid.yaml")
}

func onTwoCores(t *testing.T, cases []speedCase) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			layouts := []string{"--regions 1 --workers 1", "--workers 2", "--nodes 2 --workers 2"}
			inTurn(t, layouts, func(i int) summary {
				out, err := run(t.Context(), t.TempDir(), slices.Concat(
					[]string{c.program, "run", c.scenario, "-o", "json", "--no-progress"}, c.flags, strings.Fields(layouts[i]))...)
				if err != nil {
					t.Fatal(err)
				}
				return parse(t, out)
			})
		})
	}
}

// TestSpeedWithDelayBetweenHosts joins two network namespaces, with a core each, by a switch in the
// test. The switch is set to 0.5 ms each way, and took 1.3 ms, against 0.1 ms without a delay. On
// two EPYC cores, flock keeps 0.94 of its speed and air-x10 0.95.
func TestSpeedWithDelayBetweenHosts(t *testing.T) {
	for _, c := range speedCases(t)[1:] {
		t.Run(c.name, func(t *testing.T) {
			delays := []time.Duration{0, 500 * time.Microsecond}
			inTurn(t, []string{"no delay", "a round trip of at least 1 ms"}, func(i int) (s summary) {
				if !t.Run(delays[i].String(), func(t *testing.T) { s = c.onHosts(t, delays[i]) }) {
					t.FailNow()
				}
				if s.Digest == "" {
					t.SkipNow()
				}
				return s
			})
		})
	}
}

// onHosts runs the scenario on two hosts with a core each.
func (c speedCase) onHosts(t *testing.T, delay time.Duration) summary {
	h := newSlowHosts(t, nodeSpecs(0, 0, 2), delay, 0)
	for i, m := range h.list {
		// The switch takes its processor time from the nodes, so it should have few frames to carry.
		h.ip("-n", h.namespace(i), "link", "set", "eth0", "mtu", "65000")
		p := h.nodes[m.name]
		p.program, p.enter = c.program, append(p.enter, "taskset", "-c", fmt.Sprint(i))
	}
	h.start()
	h.leader("")
	out, err := run(t.Context(), h.dir, slices.Concat(h.enter(0),
		[]string{c.program, "submit", c.scenario, "--cluster", strings.Join(h.apiAddrs, ",")}, c.flags, h.flags)...)
	if err != nil {
		t.Fatal(err)
	}
	s := parse(t, h.watch(strings.TrimSpace(string(out))))
	t.Logf("a frame took %v on average", time.Duration(h.netSwitch.took.Load()/h.netSwitch.carried.Load()))
	return s
}
