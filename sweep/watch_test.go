package sweep

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep/internal/claims"
	"github.com/simnode/simnode/usage"
)

func watching(t *testing.T, where string, models []sim.Model) *Watcher {
	t.Helper()
	w, err := Watch(t.Context(), where, models)
	check(t, err)
	t.Cleanup(w.Close)
	return w
}

func statusOf(t *testing.T, w *Watcher) *Status {
	t.Helper()
	st, err := w.Status(t.Context())
	check(t, err)
	return st
}

// filesIn returns the content of all files below a directory, and an entry for each folder.
func filesIn(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	check(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, _ fs.DirEntry, err error) error {
		content, _ := os.ReadFile(filepath.Join(dir, name))
		files[name] = string(content)
		return err
	}))
	return files
}

// begunCopy returns a directory with the marks of the sweep in out, but with no rows or results.
func begunCopy(t *testing.T, out string) string {
	t.Helper()
	dir := t.TempDir()
	check(t, os.Mkdir(filepath.Join(dir, ledgerDir), 0o700))
	for name, content := range filesIn(t, filepath.Join(out, ledgerDir)) {
		if slices.Contains([]string{outlineSuffix, resultsSuffix, turns.Suffix}, filepath.Ext(name)) {
			check(t, os.WriteFile(filepath.Join(dir, ledgerDir, name), []byte(content), 0o600))
		}
	}
	return dir
}

// appendTo adds text to the file of rows of one of three parts.
func appendTo(t *testing.T, dir string, s *Sweep, part int, text []byte) {
	t.Helper()
	name := fmt.Sprintf("%s-%s-%dof3-a.rows", s.id, version.Build(), part)
	f, err := os.OpenFile(filepath.Join(dir, ledgerDir, name), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	check(t, err)
	_, err = f.Write(text)
	check(t, errors.Join(err, f.Close()))
}

func ledgerLine(t *testing.T, r Row) []byte {
	t.Helper()
	line, err := encodeLine(r)
	check(t, err)
	return line
}

// allRows returns one row of each run in a directory, in order.
func allRows(t *testing.T, out string) (rows []Row) {
	t.Helper()
	paths, _ := filepath.Glob(filepath.Join(out, ledgerDir, "*.rows"))
	for _, path := range paths {
		content, err := os.ReadFile(path)
		check(t, err)
		for line := range bytes.Lines(content) {
			point, replication, _, _ := decodeLine(line)
			rows = append(rows, decodeRows(line, point, replication, replication+1)...)
		}
	}
	order := func(r Row) int { return r.Point<<16 + r.Replication }
	slices.SortStableFunc(rows, func(a, b Row) int { return order(a) - order(b) })
	return slices.CompactFunc(rows, func(a, b Row) bool { return order(a) == order(b) })
}

func readCSV(t *testing.T, path string) [][]string {
	t.Helper()
	content, err := os.ReadFile(path)
	check(t, err)
	lines, err := csv.NewReader(bytes.NewReader(content)).ReadAll()
	check(t, err)
	return lines
}

// watchedCase is a finished sweep, whose rows a test stores again in another order.
type watchedCase struct {
	*Sweep
	out, leftIs string
	rows        []Row
	// rounds has the round of each point of a fit.
	rounds map[int]int
}

func newWatchedCase(t *testing.T, section, leftIs string) watchedCase {
	s := diceSweep(t, section+", on_error: skip, outputs: [x]", "params.fault=panic")
	c := watchedCase{Sweep: s, out: t.TempDir(), leftIs: leftIs, rounds: map[int]int{}}
	ran(t, s, Options{Out: c.out, Workers: 1})
	c.rows = allRows(t, c.out)
	if s.Fit != nil {
		lines := readCSV(t, filepath.Join(c.out, fitFile))
		for point, line := range lines[1:] {
			c.rounds[point], _ = strconv.Atoi(line[slices.Index(lines[0], "round")])
		}
	}
	return c
}

// counts returns what should count of the stored rows: the values of x by point, the number of runs,
// and the number of failures. A fit does not know a point before all earlier rounds are complete.
func (c watchedCase) counts(stored, missing []Row) (values map[int][]float64, runs, failed int) {
	values = map[int][]float64{}
	for _, r := range stored {
		if slices.ContainsFunc(missing, func(m Row) bool { return c.rounds[m.Point] < c.rounds[r.Point] }) {
			continue
		}
		runs++
		if r.Error != "" {
			failed++
		} else {
			values[r.Point] = append(values[r.Point], r.Outputs["x"].(float64))
		}
	}
	return values, runs, failed
}

func isEstimateOf(e Estimate, values []float64) bool {
	sum := 0.0
	for _, x := range values {
		sum += x
	}
	return e.N == len(values) && (e.N == 0 || math.Abs(float64(e.Mean)-sum/float64(e.N)) < 1e-9)
}

func (c watchedCase) checkStatus(t *rapid.T, st *Status, stored, missing []Row) {
	values, runs, failed := c.counts(stored, missing)
	state, leftIs := Stopped, c.leftIs
	if len(missing) == 0 {
		state, leftIs = Unmerged, "exact"
	}
	if st.State != state || st.Runs != runs || st.Failed != failed || st.Partial != (state == Stopped) || st.LeftIs != leftIs {
		t.Fatalf("got %+v, want %s with %d runs and %d failures", st, state, runs, failed)
	}
	left := len(c.rows) - runs
	isRight := map[string]bool{"exact": *st.Left == left, "about": true, "at_least": *st.Left <= left, "at_most": *st.Left >= left}
	if !isRight[leftIs] || (*st.Left == 0) != (left == 0) {
		t.Fatalf("%s %d runs are left, but it takes %d", leftIs, *st.Left, left)
	}
	if c.Fit == nil && c.Choose == nil && len(st.Estimates) != len(values) {
		t.Fatalf("%d points have values, and the estimates are %+v", len(values), st.Estimates)
	}
	for _, e := range st.Estimates {
		if !isEstimateOf(e.Estimate, values[e.Point]) || !strings.HasPrefix(e.Label, "mean=") {
			t.Fatalf("got %+v for %v", e, values[e.Point])
		}
	}
}

//simnode:race
func TestStatusAndResultsOfAnySubsetOfTheRows(t *testing.T) {
	cases := []watchedCase{
		newWatchedCase(t, threeDice+"replications: 8", "exact"),
		newWatchedCase(t, threeDice+"until: {output: x, absolute: 0.8}, fewest: 10, round: 10, most: 60", "about"),
		newWatchedCase(t, threeDice+"choose: {minimize: x, within: 0.5}, fewest: 10, most: 40", "at_least"),
		newWatchedCase(t, meanRange+", fit: {minimize: x, survey: 4, starts: 2, rounds: 3}, replications: 3", "at_most"),
	}
	trials := tier.Sizes(1, 2, 25)
	for i := range len(cases) * trials {
		c := cases[i%len(cases)]
		rapid.Custom(func(random *rapid.T) bool {
			c.try(t, random, i == 0 || tier.IsSlow())
			return true
		}).Example(i)
	}
}

// try stores the rows in a random order, and looks at them three times.
func (c watchedCase) try(t *testing.T, random *rapid.T, writesResults bool) {
	dir := begunCopy(t, c.out)
	watchers := []*Watcher{watching(t, dir, testModels())}
	if c.Fit == nil {
		watchers = append(watchers, watching(t, dir, nil))
	}
	rows := rapid.Permutation(c.rows).Draw(random, "rows")
	first := rapid.IntRange(1, len(rows)-1).Draw(random, "first")
	done := 0
	for look, n := range []int{first, rapid.IntRange(first, len(rows)-1).Draw(random, "second"), len(rows)} {
		for ; done < n; done++ {
			line := ledgerLine(t, rows[done])
			for _, part := range rapid.SliceOfN(rapid.IntRange(0, 1), 1, 2).Draw(random, "parts") {
				appendTo(t, dir, c.Sweep, part, line)
			}
		}
		// The third part is in the middle of a line until the last look.
		last := ledgerLine(t, rows[len(rows)-1])
		appendTo(t, dir, c.Sweep, 2, last[look*len(last)/3:(look+1)*len(last)/3])
		before := filesIn(t, dir)
		for _, w := range watchers {
			c.checkStatus(random, statusOf(t, w), rows[:n], rows[n:])
		}
		if writesResults && look > 0 {
			c.checkResults(t, watchers[0], rows[:n], rows[n:])
		}
		if !maps.Equal(before, filesIn(t, dir)) {
			t.Fatal("a look has changed the store")
		}
	}
}

func (c watchedCase) checkResults(t *testing.T, w *Watcher, stored, missing []Row) {
	values, runs, failed := c.counts(stored, missing)
	out := t.TempDir()
	s, err := w.WriteResults(t.Context(), out, func(string) {})
	if runs == 0 && usage.Is(err) {
		return
	}
	check(t, err)
	if s.Partial != (len(missing) > 0) || s.Runs != runs || s.Failed != failed {
		t.Fatalf("got %+v, want %d runs and %d failures", s, runs, failed)
	}
	for _, p := range s.Points {
		if !isEstimateOf(p.Outputs["x"].Estimate, values[p.Point]) {
			t.Fatalf("point %d has %+v for %v", p.Point, p.Outputs["x"].Estimate, values[p.Point])
		}
	}
	if len(missing) == 0 {
		got, want := filesIn(t, out), filesIn(t, c.out)
		for _, name := range append(s.Files(), "as-run.yaml") {
			if got[name] != want[name] {
				t.Fatalf("%s differs from the sweep's own", name)
			}
		}
	}
}

//simnode:race
func TestTimeLeftAndUsageOfUnequalPointsWithLargeGaps(t *testing.T) {
	const far = 999_999
	out := t.TempDir()
	ran(t, diceSweep(t, threeDice+"replications: 1"), Options{Out: out, Workers: 1})
	for _, r := range allRows(t, out) {
		if u := r.Usage; u.Host != thisHost() || u.Wall <= 0 || u.WorkerRuns == 0 {
			t.Errorf("a worker has reported %+v", u)
		}
	}
	dir, s := begunCopy(t, out), diceSweep(t, threeDice+"replications: 1000000")
	store, err := openOutputStore(t.Context(), dir)
	check(t, err)
	defer store.Close()
	e := s.newExecution(Options{Out: dir})
	e.store = store
	check(t, errors.Join(e.putOutline(t.Context()), e.claim(t.Context())))
	for _, r := range []Row{
		{Point: 0, Replication: far, Usage: RunUsage{"=a,\"b\"", time.Second, time.Second / 2, 5000, 1}},
		{Point: 1, Replication: 0, Usage: RunUsage{"c", 9 * time.Second, 8 * time.Second, 7000, 2}},
		{Point: 1, Replication: far}, // of an earlier release
	} {
		like := allRows(t, out)[0]
		like.Point, like.Replication = r.Point, r.Replication
		like.Usage = r.Usage
		appendTo(t, dir, s, 0, ledgerLine(t, like))
	}
	w := watching(t, dir, nil)
	if st := statusOf(t, w); st.Runs != 3 || st.State != Stopped || st.TimeLeft != nil || st.Processor != nil || *st.PeakMemory != 7000 {
		t.Errorf("without parts: %+v", st)
	}
	for name, m := range map[string]claims.Member{
		"a":     {Rule: s.rule, Part: "0/3", Workers: 3, LostAfter: time.Hour},
		"b":     {Rule: s.rule, Part: "1/3", Workers: 7, LostAfter: time.Hour},
		"lost":  {Rule: s.rule, Part: "2/3", Workers: 50},
		"other": {Rule: "another", Workers: 50, LostAfter: time.Hour},
	} {
		check(t, claims.NewHeartbeat(crewFiles{store}, name, m).Beat(t.Context(), 0))
	}
	// The point without runs is taken to cost the mean of the others.
	want := (999_999*1 + 999_998*9 + 1_000_000*5) / 10.0
	if st := statusOf(t, w); st.State != Running || len(st.Parts) != 2 || *st.TimeLeft != want || !strings.Contains(st.Line(), "(about 17 d) on 2 parts; so far ") {
		t.Errorf("with parts: %s: %+v", st.Line(), st)
	}
	file := filepath.Join(t.TempDir(), "usage.csv")
	check(t, w.WriteUsage(t.Context(), file))
	wantLines := `[["0" "999999" "'=a,\"b\"" "1" "0.5" "5000" "1"] ["1" "0" "c" "9" "8" "7000" "2"] ["1" "999999" "" "" "" "" ""]]`
	if got := fmt.Sprintf("%q", readCSV(t, file)[1:]); got != wantLines {
		t.Errorf("the usage is %s", got)
	}
}

func TestAWatcherFollowsTheLatestSweepAndProgram(t *testing.T) {
	tier.Slow(t)
	out := t.TempDir()
	w := watching(t, out, nil)
	if _, err := w.Status(t.Context()); !errors.Is(err, ErrNoSweep) {
		t.Errorf("before the start: %v", err)
	}
	wantAfter := func(s *Sweep, o Options, want string) {
		t.Helper()
		o.Out, o.Workers = out, 1
		_, _ = s.Run(t.Context(), o) // The state tells.
		if st := statusOf(t, w); fmt.Sprint(st.State, " ", st.Runs, " ", *st.Left) != want {
			t.Errorf("got %+v with %d left, want %s", st, *st.Left, want)
		}
	}
	s := diceSweep(t, "replications: 4")
	wantAfter(s, Options{}, "finished 4 0")
	if _, err := w.WriteResults(t.Context(), t.TempDir(), nil); !usage.Is(err) || !strings.Contains(err.Error(), "model dice") {
		t.Errorf("results without the model: %v", err)
	}
	if _, err := watching(t, out, testModels()).WriteResults(t.Context(), out, nil); !usage.Is(err) {
		t.Errorf("results into the sweep's own directory: %v", err)
	}
	attribute(t, out, "a")
	wantAfter(s, Options{Part: Part{0, 2}}, "stopped 2 2")
	wantAfter(diceSweep(t, "replications: 4", "seed=2"), Options{Part: Part{0, 1}}, "unmerged 4 0")
	failing := diceSweep(t, "replications: 30", "params.fault=panic")
	_, err := failing.Run(t.Context(), Options{Out: out, Workers: 1, Fresh: true})
	failure, _ := errors.AsType[*Failure](err)
	st := statusOf(t, w)
	if st.State != Failed || st.Failure.Replication != failure.Replication || *st.Left != 30-st.Runs+1 {
		t.Errorf("after %v: %+v", err, st)
	}
}
