package sweep

import (
	"bytes"
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/format"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

type oddParams struct {
	Text string `default:""`
	// Local sets a limit without effect, which the engine warns of.
	Local bool `default:"false"`
	// While the file Hang exists, some runs hang at the place that Where names. With "always",
	// every setup hangs.
	Hang  string `default:""`
	Where string `default:"handler" enum:"setup,handler,results,always"`
}

// odd draws a uniform number u. Runs with u < 0.2 hang or give odd results.
func odd() sim.Model {
	return sim.Define(sim.Model{Name: "odd", Version: 1}, func(b *sim.Builder, p *oddParams) error {
		u := b.Stream("u").Uniform(0, 1)
		hang := func(where string) {
			for _, err := os.Stat(p.Hang); err == nil && (where == p.Where && u < 0.2 || p.Where == "always"); {
				time.Sleep(time.Hour)
			}
		}
		hang("setup")
		b.SetEnd(sim.Time(sim.Second))
		b.SetLimits(sim.Limits{LocalSends: p.Local})
		type state struct{ X float64 }
		kind := sim.DefineKind[state](b, "thing", "")
		sim.Add(kind, sim.Vec{}, state{})
		sim.OnStart(kind, func(*sim.Context, *state) { hang("handler") })
		b.Results(func(*sim.Final) (map[string]any, error) {
			hang("results")
			if u < 0.2 {
				lows := map[string]any{"a[0]": []float64{math.Inf(-1)}}
				return map[string]any{"u": u, "one": 1, "near": 0.3, "never": math.Inf(1), "lows": lows, "nan": math.NaN()}, nil
			}
			near := math.Nextafter(0.3, 1)
			return map[string]any{"u": u, "one": 1, "near": near, "never": u, "nan": u, "absent": u}, nil
		})
		return nil
	})
}

func oddSweep(t testing.TB, section string, set ...string) *Sweep {
	t.Helper()
	return diceSweep(t, section, append(set, "model=odd")...)
}

func content(t testing.TB, dir, name string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(dir, name))
	check(t, err)
	return data
}

func csvRows(t testing.TB, dir, name string) [][]string {
	t.Helper()
	rows, err := csv.NewReader(bytes.NewReader(content(t, dir, name))).ReadAll()
	check(t, err)
	return rows[1:]
}

func warns(t *testing.T, s *Summary, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if !slices.ContainsFunc(s.Warnings, func(w string) bool { return strings.Contains(w, want) }) {
			t.Errorf("no warning has %q: %q", want, s.Warnings)
		}
	}
}

func TestEqualValuesAreNotPrecise(t *testing.T) {
	for _, output := range tier.Pick([]string{"one"}, []string{"one", "near"}) {
		until := fmt.Sprintf("outputs: [u], round: 10, until: {output: %s, relative: ", output)
		result, _ := ran(t, oddSweep(t, until+"0.001}, most: 50"), Options{})
		if p := result.Points[0]; p.N != 50 || *p.Precise {
			t.Errorf("%s to 0.1 %%: %+v", output, p)
		}
		warns(t, result, "did not reach the requested precision")
		// A constant does not use up sweep.most: 3 / 0.05 runs are enough.
		result, _ = ran(t, oddSweep(t, until+"0.05}"), Options{})
		if p := result.Points[0]; p.N != 60 || *p.Precise {
			t.Errorf("%s to 5 %%: %+v", output, p)
		}
		warns(t, result, output+" did not vary at 1 of 1 points")
	}
}

func TestValuesThatAreLeftOutAreCounted(t *testing.T) {
	out := t.TempDir()
	result, _ := ran(t, oddSweep(t, "until: {output: never, relative: 0.5}"), Options{Out: out})
	rows, err := parquet.ReadFile[struct {
		U     float64 `parquet:"u,optional"`
		Never float64 `parquet:"never,optional"`
	}](filepath.Join(out, runsFile))
	check(t, err)
	n := 0
	for _, r := range rows {
		if r.U < 0.2 {
			n++
		}
		if math.IsInf(r.Never, 1) != (r.U < 0.2) {
			t.Errorf("runs.parquet has %+v", r)
		}
	}
	if n == 0 || *result.Points[0].Precise {
		t.Errorf("with %d infinite values: %+v", n, result.Points[0])
	}
	share := fmt.Sprintf(" in %d of %d runs", n, len(rows))
	warns(t, result, "never is infinite"+share, "lows.a[0].0 is infinite"+share,
		"nan is NaN or missing"+share, "absent is NaN or missing"+share)
	for _, row := range csvRows(t, out, pointsFile) {
		want := map[string][2]int{"never": {0, n}, "lows.a[0].0": {len(rows) - n, n}, "nan": {n, 0}, "absent": {n, 0}}[row[1]]
		if got := row[len(row)-4 : len(row)-2]; fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("%s: missing and infinite are %v, want %v", row[1], got, want)
		}
	}
}

func TestWarningsOfInputAndRunsAreShownOnce(t *testing.T) {
	s, out := diceSweep(t, "replications: 4, outputs: [x]"), t.TempDir()
	s.Template.Warnings = []string{"params.a is not used"}
	ledger, closeFiles := NewScratchLedger(t.TempDir(), nil)
	defer closeFiles()
	d := &Drive{Sweep: s, Ledger: ledger}
	d.Runner = func(_ context.Context, _ int, replications []int, done func(Row) error) error {
		for _, i := range slices.Backward(replications) {
			r := Row{Replication: i, Outputs: map[string]any{"x": float64(i)}}
			for k := range i {
				r.Warnings = append(r.Warnings, fmt.Sprintf("entity %d dropped %d.5 events", k, 9*i))
			}
			check(t, done(r))
		}
		return nil
	}
	check(t, d.Run(t.Context()))
	result, err := d.Write(t.Context(), out)
	check(t, err)
	want := []string{"params.a is not used", "entity 0 dropped 9.5 events (in 3 of 4 runs, first in replication 1)"}
	if !slices.Equal(result.Warnings, want) {
		t.Errorf("got %q, want %q", result.Warnings, want)
	}
	for _, name := range []string{summary.File, summary.Page} {
		if !bytes.Contains(content(t, out, name), []byte(want[0])) {
			t.Errorf("%s lacks the warning", name)
		}
	}
}

func TestWarningsOfTheEngineReachTheSummary(t *testing.T) {
	s, out := oddSweep(t, "replications: 3, outputs: [u], vary: {params.local: [false, true]}"), t.TempDir()
	for _, how := range []string{"new", "from the ledger"} {
		result, _ := ran(t, s, Options{Out: out})
		if w := result.Warnings; len(w) != 1 || !strings.HasSuffix(w[0], "(in 3 of 6 runs, first in replication 0 with local=true) [unused-input: Limits.LocalSends]") {
			t.Errorf("%s: %q", how, w)
		}
	}
}

// fastparquet misreads that encoding for large numbers, such as seeds.
func TestRunsAreNotDeltaEncoded(t *testing.T) {
	out := t.TempDir()
	ran(t, diceSweep(t, "replications: 2"), Options{Out: out})
	data := content(t, out, runsFile)
	f, err := parquet.OpenFile(bytes.NewReader(data), int64(len(data)))
	check(t, err)
	for _, c := range f.Metadata().RowGroups[0].Columns {
		if slices.Contains(c.MetaData.Encoding, format.DeltaBinaryPacked) {
			t.Errorf("column %v has %v", c.MetaData.PathInSchema, c.MetaData.Encoding)
		}
	}
}

func TestVariedTextIsWrittenAsGiven(t *testing.T) {
	texts := []string{"St. John's", "Frankfurt (Oder)", `a, "b"`, `c:\d`, "null", "=1+1"}
	list, _ := json.Marshal(texts)
	s, out := oddSweep(t, "replications: 2, outputs: [u], vary: {params.text: "+string(list)+"}"), t.TempDir()
	result, _ := ran(t, s, Options{Out: out})
	runs, err := parquet.ReadFile[struct {
		Text string `parquet:"params_text,optional"`
	}](filepath.Join(out, runsFile))
	check(t, err)
	points := csvRows(t, out, pointsFile)
	for i, text := range texts {
		got := []any{result.Points[i].Params["params.text"], runs[2*i].Text, points[i][1]}
		if want := []any{text, text, strings.Replace(text, "=", "'=", 1)}; !slices.Equal(got, want) {
			t.Errorf("summary, runs and points have %q, want %q", got, want)
		}
	}
	pageWith(t, result, "<td data-key=\"1\">Frankfurt (Oder)<")
	if got := s.Describe(0)[0]; got != `params.text="St. John's"` {
		t.Errorf("a command gets %s", got)
	}
}

// hanging returns the settings that make some runs of odd hang, and a function that releases them.
func hanging(t *testing.T) (set []string, release func()) {
	dir := t.TempDir()
	return []string{"seed=11", "params.hang=" + dir}, func() { check(t, os.Remove(dir)) }
}

// stopWhen returns the context and options of a sweep that is stopped once reached returns true.
func stopWhen(t *testing.T, o Options, reached func(Progress) bool) (context.Context, Options) {
	ctx, cancel := context.WithCancel(t.Context())
	t.Cleanup(cancel)
	o.Progress = func(p Progress) {
		if reached(p) {
			cancel()
		}
	}
	return ctx, o
}

// hung is the only one of the first 6 replications of odd that hangs with the settings from
// hanging.
const hung = 1

func TestTimeoutFailsRunsThatHang(t *testing.T) {
	places := []string{"setup", "handler", "results"}
	for _, where := range tier.Pick(places[1:2], places) {
		t.Run(where, func(t *testing.T) {
			t.Parallel()
			set, release := hanging(t)
			out := t.TempDir()
			load := func(keys string) *Sweep {
				return oddSweep(t, "replications: 6, outputs: [u], "+keys, append(set, "params.where="+where)...)
			}
			s := load("on_error: skip, timeout: 1 s")
			ran(t, s, Options{Out: out, Part: Part{1, 2}})
			result, _ := ran(t, s, Options{Out: out})
			if f := result.Failures; len(f) != 1 || f[0].Replication != hung || !strings.Contains(f[0].Reason, "sweep.timeout (1s)") {
				t.Fatalf("failures %v", f)
			}
			release()
			for _, c := range []struct {
				timeout        string
				reused, failed int
			}{{"1 s", 6, 1}, {"1 ms", 6, 1}, {"1 h", 5, 0}, {"1 ms", 6, 0}} {
				_, p := ran(t, load("on_error: skip, timeout: "+c.timeout), Options{Out: out})
				if p.Reused != c.reused || p.Failed != c.failed {
					t.Errorf("timeout %s: %+v", c.timeout, p)
				}
			}
		})
	}
}

//simnode:race
func TestTimeoutAppliesInThisProcess(t *testing.T) {
	set, _ := hanging(t)
	s := oddSweep(t, "timeout: 10 ms", set...)
	if r := s.Replicate(t.Context(), 0, hung, 1); r.Timeout != s.Timeout || r.Error == "" {
		t.Errorf("%+v", r)
	}
}

func TestTimeoutEndsTheCheckOfASetup(t *testing.T) {
	set, _ := hanging(t)
	s := oddSweep(t, "timeout: 10 ms, split: {series: s, levels: [1], every: 1 s}", append(set, "params.where=always")...)
	_, err := s.Run(t.Context(), Options{Out: t.TempDir(), Workers: 1})
	if f, ok := errors.AsType[*Failure](err); !ok || !strings.Contains(f.Reason, "sweep.timeout") {
		t.Errorf("got %v", err)
	}
}

func TestRowsOfAReplicationCombineInAnyOrder(t *testing.T) {
	worstFirst := []Row{Row{}.timedOut(1), Row{}.timedOut(2), {Error: "panic"}, {Digest: "1"}}
	for i, better := range worstFirst {
		for _, worse := range worstFirst[:i] {
			if a, b := better.combine(worse), worse.combine(better); !reflect.DeepEqual(a, better) || !reflect.DeepEqual(b, better) {
				t.Errorf("%+v and %+v give %+v and %+v", better, worse, a, b)
			}
		}
	}
}

//simnode:race
func TestStatusNamesASlowRun(t *testing.T) {
	s, began := diceSweep(t, ""), time.Now()
	w := s.NewPool(2, 1).watch
	w.start(Row{Point: 3, Replication: 7}, began)
	w.start(Row{Point: 3, Replication: 8}, began.Add(time.Second))
	status := func(after time.Duration) string {
		return s.Status(Progress{Timing: w.timing(began.Add(after))}, "?")
	}
	if got := status(time.Minute); !strings.HasSuffix(got, "replication 7 of point 3 has run for 1m0s") {
		t.Errorf("before any run has ended: %s", got)
	}
	w.start(Row{}, began)(reply{Row: Row{Digest: "1"}, Wall: 1234 * time.Millisecond})
	if got := status(12 * time.Second); strings.Contains(got, "replication") {
		t.Errorf("below ten times the mean: %s", got)
	}
	if got := status(13 * time.Second); !strings.HasSuffix(got, "replication 7 of point 3 has run for 13s, others for 1.2s") {
		t.Errorf("above ten times the mean: %s", got)
	}
}

func TestStoppedSweepWritesPartialResults(t *testing.T) {
	set, release := hanging(t)
	s, out, want := oddSweep(t, "replications: 6, outputs: [u]", set...), t.TempDir(), t.TempDir()
	ran(t, diceSweep(t, "replications: 2"), Options{Out: out})
	earlier := content(t, out, summary.File)
	ctx, o := stopWhen(t, Options{Out: out, Workers: 2}, func(p Progress) bool {
		return p.Done == 5 && p.Timing.Running > 0 && p.Timing.Replication == hung
	})
	result, err := s.Run(ctx, o)
	if !errors.Is(err, context.Canceled) || result == nil || result.Runs != 5 || result.Points[0].N != 5 {
		t.Fatalf("%+v, %v", result, err)
	}
	aside := filepath.Join(out, written.Aside)
	if result.KeptIn != aside || !bytes.Equal(content(t, out, summary.File), earlier) {
		t.Errorf("the partial results are in %q, and must not replace the complete ones", result.KeptIn)
	}
	var text bytes.Buffer
	check(t, result.Print(&text, "text"))
	for mark, in := range map[string][]byte{
		"5 runs (partial results)": text.Bytes(), `"partial": true`: content(t, aside, summary.File),
		"(partial results)</h1>": content(t, aside, summary.Page), "0,u,5,0,": content(t, aside, pointsFile),
	} {
		if !bytes.Contains(in, []byte(mark)) {
			t.Errorf("no %q in %.500s", mark, in)
		}
	}
	release()
	ran(t, s, Options{Out: out})
	ran(t, s, Options{Out: want})
	sameResults(t, "continued", out, want)
}

func TestFailedSweepWritesPartialResults(t *testing.T) {
	out := t.TempDir()
	s := diceSweep(t, "replications: 15, vary: {params.fault: [none, panic, print]}")
	result, err := s.Run(t.Context(), Options{Out: "file://" + out, Workers: 1})
	if !errors.As(err, new(*Failure)) || !result.Partial || result.Failed != 1 || len(result.Points) != 2 {
		t.Fatalf("%+v, %v", result, err)
	}
	warns(t, result, "1 of 3 points complete")
	want, err := summary.Encode(result)
	if check(t, err); !bytes.Equal(content(t, out, summary.File), want) || len(csvRows(t, out, failedFile)) != 1 {
		t.Errorf("the files are not those of %s", want)
	}
}

func TestEarlierResultsStayUntilThePartsAreMerged(t *testing.T) {
	a, b := diceSweep(t, "replications: 2"), diceSweep(t, "replications: 2", "params.mean=7919")
	for _, scheme := range []string{"", "file://"} {
		out := t.TempDir()
		ran(t, a, Options{Out: scheme + out})
		for _, s := range []*Sweep{a, b} {
			ran(t, s, Options{Out: scheme + out, Part: Part{0, 2}})
			_, err := os.Stat(filepath.Join(out, summary.File))
			if named := bytes.Contains(content(t, out, asrun.Scenario), []byte("7919")); err != nil || named {
				t.Errorf("%q, same sweep %v: summary %v, scenario of the second %v", scheme, s == a, err, named)
			}
		}
		ran(t, b, Options{Out: scheme + out, Part: Part{1, 2}, Merge: true})
		if !bytes.Contains(content(t, out, asrun.Scenario), []byte("7919")) {
			t.Errorf("%q: the merge has not brought its scenario", scheme)
		}
	}
}

func TestSweepKeepsAUsersObjectInAStore(t *testing.T) {
	out := t.TempDir()
	check(t, os.WriteFile(filepath.Join(out, pointsFile), []byte("mine"), 0o666))
	_, err := diceSweep(t, "replications: 1").Run(t.Context(), Options{Out: "file://" + out})
	if !usage.Is(err) || string(content(t, out, pointsFile)) != "mine" {
		t.Errorf("got %v, want a refusal", err)
	}
}

func TestSweepIsRepeatedFromItsOutput(t *testing.T) {
	source, out, again := t.TempDir(), t.TempDir(), t.TempDir()
	file := filepath.Join(source, "s.yaml")
	check(t, os.WriteFile(file, []byte("model: epidemic\nparams: {towns: t.csv}\nsweep: {until: {output: peak, relative: 0.1}}"), 0o600))
	check(t, os.WriteFile(filepath.Join(source, "t.csv"), []byte("name,lat,lon,population\nA,1,1,90\nB,2,2,70\n"), 0o600))
	s, err := Load(t.Context(), Spec{
		Name: file, Seed: "5", End: "3 d", Set: []string{"params.gamma=0.9"}, Vary: []string{"params.beta=2,3"}, Replications: 3,
	}, testModels())
	check(t, err)
	ran(t, s, Options{Out: out})
	check(t, os.RemoveAll(source))
	s, err = Load(t.Context(), Spec{Name: filepath.Join(out, asrun.Scenario)}, testModels())
	check(t, err)
	if ran(t, s, Options{Out: again}); !bytes.Equal(content(t, out, runsFile), content(t, again, runsFile)) {
		t.Error("the runs differ")
	}
	if _, p := ran(t, s, Options{Out: out}); p.Reused != 6 {
		t.Errorf("in its own directory: %+v", p)
	}
}
