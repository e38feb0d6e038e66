package command

import (
	"context"
	"encoding/csv"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/cli/internal/feed"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/summary"
)

// pushes returns a directory with pushes.csv, which keeps 20 carts busy for 2 s, and the flags that
// every run of it has.
func pushes(t *testing.T) (dir string, flags []string) {
	text := "time,entity,right\n"
	for i := range 400 {
		text += fmt.Sprintf("%d ms,cart-%d,%t\n", 5*i, i%20+1, i%7 < 3)
	}
	return tempDirWith(t, map[string]string{"pushes.csv": text}), []string{"cartpole", "--set", "params.carts=20", "--end", "2.1 s"}
}

func summaryOf(t *testing.T, text string) *summary.Summary {
	t.Helper()
	s, err := summary.Parse([]byte(text))
	if err != nil {
		t.Fatal(err, text)
	}
	return s
}

//simnode:race
func TestFeedGivesTheDigestOfItsTableAndRowsKeepStandardOutput(t *testing.T) {
	t.Parallel()
	dir, flags := pushes(t)
	lines, out := filepath.Join(dir, "pushes.csv"), filepath.Join(dir, "out")
	r := simnode(t.Context(), append([]string{"run", "--out", out, "--feed", lines, "--emit", "balance,format=csv,every=1s"}, flags...)...)
	if r.code != Done || !strings.Contains(r.stderr, "400 lines: 400 applied, 0 late, 0 bad") {
		t.Fatalf("exit code %d: %s", r.code, r.stderr)
	}
	if want := digestOfRun(t, append(flags, "--inputs", lines)...); !strings.Contains(r.stderr, want) {
		t.Errorf("the summary lacks the digest %s:\n%s", want, r.stderr)
	}
	rows := ""
	for line := range strings.Lines(r.stdout) {
		rows += line[strings.Index(line, ",")+1:]
	}
	if rows != read(t, filepath.Join(out, "balance.csv")) {
		t.Errorf("standard output is not the table:\n%.500s", r.stdout)
	}
}

func TestBadFeedsAndEmitsAreBadUsage(t *testing.T) {
	t.Parallel()
	dir, _ := pushes(t)
	lines := filepath.Join(dir, "pushes.csv")
	for want, flags := range map[string][]string{
		"must exist":             {"--feed", lines + "x"},
		`did you mean "right"`:   {"--feed", lines + ",rihgt=a"},
		`did you mean "balance"`: {"--emit", "balanse"},
		"which a feed reads":     {"--feed", lines, "--emit", "balance=" + lines},
		"two tables go to -":     {"--emit", "balance", "--emit", "balance=-"},
	} {
		if r := simnode(t.Context(), append([]string{"run", "cartpole", "--out", t.TempDir()}, flags...)...); r.code != BadUsage || !strings.Contains(r.stderr, want) {
			t.Errorf("%q: exit code %d: %s", flags, r.code, r.stderr)
		}
	}
}

func TestKilledRunResumesItsFeedAndItsRows(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Parallel()
	dir, flags := pushes(t)
	text := read(t, filepath.Join(dir, "pushes.csv"))
	rows := filepath.Join(dir, "rows.csv")
	live := []string{"--feed", "pushes.csv", "--emit", "balance=rows.csv,every=50ms", "-o", "json"}
	// The first run waits in the middle of the file, so it cannot end before it is killed.
	half := strings.Index(text, "\n200 ms") + 1
	if err := os.WriteFile(filepath.Join(dir, "pushes.csv"), []byte(text[:half+5]), 0o666); err != nil {
		t.Fatal(err)
	}
	first, _, _ := process(t, dir, nil, append([]string{"run", "--data", "d", "--out", "out", "--checkpoint-every-sim", "100ms",
		"--feed", "pushes.csv,follow=yes"}, append(flags, live[2:]...)...)...)
	if err := first.Start(); err != nil {
		t.Fatal(err)
	}
	eventually(t, func() bool { data, _ := os.ReadFile(rows); return strings.Contains(string(data), ",0.14,") })
	_ = first.Process.Kill()
	_ = first.Wait()
	if err := os.WriteFile(filepath.Join(dir, "pushes.csv"), []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	if r := simnode(t.Context(), "resume", filepath.Join(dir, "d")); r.code != BadUsage || !strings.Contains(r.stderr, "repeat each --feed and --emit") {
		t.Errorf("without its feed: exit code %d: %s", r.code, r.stderr)
	}
	second, out, errs := process(t, dir, nil, append([]string{"resume", "d"}, live...)...)
	if err := second.Run(); err != nil || !strings.Contains(errs.String(), "360 applied, 0 late, 0 bad; the run had already received the previous 40") {
		t.Fatal(err, errs)
	}
	if got, want := summaryOf(t, out.String()).Digest, digestOfRun(t, append(flags, "--inputs", filepath.Join(dir, "pushes.csv"))...); got != want {
		t.Errorf("the digest is %s, not %s", got, want)
	}
	want := ""
	for i, line := range strings.SplitAfter(strings.TrimSpace(read(t, filepath.Join(dir, "out", "balance.csv"))), "\n") {
		want += strings.Replace(strconv.Itoa(i-1), "-1", "row", 1) + "," + line
	}
	if got := read(t, rows); got != want+"\n" {
		t.Errorf("rows.csv is not the table:\n%s", got)
	}
}

//simnode:race
func TestFeedCommandTakesPartInAJob(t *testing.T) {
	t.Parallel()
	dir, flags := pushes(t)
	lines := filepath.Join(dir, "pushes.csv")
	v := startView(t, time.Hour, append([]string{"run", "--view=0", "--participant", "a", "--participant", "b", "--out", t.TempDir(), "-o", "json"}, flags...)...)
	v.says(BadUsage, `no participant "c"`, "feed", lines, "--participant", "c")
	emitted := make(chan result)
	go func() { emitted <- v.try("feed", "--emit", "balance,every=1s", "--participant", "b") }()
	if got := answerOf[feed.Counts](v, "feed", lines, "--participant", "a"); got != (feed.Counts{Lines: 400, Applied: 400}) {
		t.Errorf("got %v", got)
	}
	if r := <-emitted; r.code != Done || !strings.Contains(r.stderr, fmt.Sprint(strings.Count(r.stdout, "\n"), " rows written")) || r.stdout == "" {
		t.Errorf("exit code %d: %s", r.code, r.stderr)
	}
	waitFor(t, &v.stdout, "digest")
	if code := v.end(); code != Done || summaryOf(t, v.stdout.String()).Digest != digestOfRun(t, append(flags, "--inputs", lines)...) {
		t.Errorf("exit code %d: %s%s", code, v.stdout.String(), v.stderr.String())
	}
}

func readTable(t *testing.T, path string) (rows []map[string]string) {
	t.Helper()
	all, err := csv.NewReader(strings.NewReader(read(t, path))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, cells := range all[1:] {
		row := map[string]string{}
		for i, name := range all[0] {
			row[name] = cells[i]
		}
		rows = append(rows, row)
	}
	return rows
}

// The example of docs/guides/live-data.md, shorter and without errors of speed and course, so that the
// forecast is known: the vessel goes on as it has last reported.
func TestHarbourIsForecastFromItsLiveFeed(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Parallel()
	reports, _ := filepath.Abs("../../../../shared/data/ny-harbor/ais-2020-06-30.csv")
	if _, err := os.Stat(reports); err != nil {
		t.Skip(err)
	}
	dir := t.TempDir()
	data := filepath.Join(dir, "live")
	out := filepath.Join(dir, "out")
	runs := filepath.Join(dir, "runs.csv")
	const vessel = "367000150" // it is under way at 4 min
	harbour := []string{"harbour-live", "--set", "params.vessel=" + vessel, "--set", "params.speed_error=0", "--set", "params.course_error=0 deg"}
	v := startView(t, time.Hour, append([]string{"run", "--end", "6 min", "--pace", "3000", "--data", data, "--out", out, "--view=0", "--paused", "-o", "json",
		"--feed", reports + ",entity=traffic,time=BaseDateTime,at.lon=LON,at.lat=LAT,speed=SOG:kt,course=COG,every=6s"}, harbour...)...)
	v.says(Done, "4m", "goto", "4m")
	v.says(Done, "at 4m", "save")
	succeeds(t, append([]string{"sweep", "--from", data, "--end", "14 min", "--replications", "2", "--workers", "1",
		"--out", filepath.Join(dir, "forecast"), "--runs-csv", runs}, harbour...)...)
	v.says(Done, "job-1", "resume", "job-1")
	waitFor(t, &v.stdout, "digest")
	if code := v.end(); code != Done || !strings.Contains(v.stderr.String(), " applied, 0 late, 0 bad") {
		t.Fatalf("exit code %d: %s", code, v.stderr.String())
	}
	if got, want := summaryOf(t, v.stdout.String()).Digest, digestOfRun(t, append(harbour, "--end", "6 min", "--inputs", out)...); got != want {
		t.Errorf("the live run has the digest %s, and its replay %s", got, want)
	}

	var last map[string]string
	for _, r := range readTable(t, reports) {
		if r["MMSI"] == vessel && r["BaseDateTime"] < "2020-06-30T00:04:00" {
			last = r
		}
	}
	number := func(text string) float64 { x, _ := strconv.ParseFloat(text, 64); return x }
	const (
		degree = 111_200.0
		knot   = 1852.0 / 3600
		radian = math.Pi / 180
	)
	at, _ := time.Parse("2006-01-02T15:04:05", last["BaseDateTime"])
	way := number(last["SOG"]) * knot * float64(14*60-60*at.Minute()-at.Second())
	east, north := math.Sincos(math.Mod(number(last["COG"])+409.6, 409.6) * radian)
	forecast := readTable(t, runs)[0]
	missed := math.Hypot((number(forecast["vessel_lat"])-number(last["LAT"]))*degree-way*north,
		(number(forecast["vessel_lon"])-number(last["LON"]))*degree*math.Cos(number(last["LAT"])*radian)-way*east)
	if way < 1000 || !(missed < 150) { // its position is sampled every 5 s
		t.Errorf("the forecast is %.0f m from where %.0f m on its last course lead", missed, way)
	}
}

//simnode:race
func TestRunFromAnArchiveAsksForItsFeed(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	dir, flags := pushes(t)
	at := func(name string) string { return filepath.Join(dir, name) }
	run := append([]string{"run", "--out", at("out"), "--archive", at("archive"), "--checkpoint-every-sim", "100ms"}, flags...)
	// The first run follows its file, so it waits after the last line until it is stopped.
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	first := make(chan int, 1)
	go func() {
		first <- simnode(ctx, append(slices.Clip(run), "--data", at("d"), "--feed", at("pushes.csv")+",follow=yes", "--emit", "balance="+at("rows.csv")+",every=50ms")...).code
	}()
	eventually(t, func() bool { data, _ := os.ReadFile(at("rows.csv")); return strings.Contains(string(data), ",0.14,") })
	stop()
	if code := <-first; code != Stopped {
		t.Fatalf("exit code %d", code)
	}
	for _, args := range [][]string{{"resume", at("archive")}, append(run, "--resume")} {
		r := simnode(t.Context(), append(args, "--data", at("fetched"))...)
		if _, err := os.Stat(at("fetched")); r.code != BadUsage || !strings.Contains(r.stderr, "repeat each --feed and --emit") || err == nil {
			t.Errorf("%s: exit code %d, run directory %v: %s", args[0], r.code, err, r.stderr)
		}
	}
	succeeds(t, "resume", at("archive"), "--data", at("fetched"), "--feed", os.DevNull, "--emit", "balance="+os.DevNull)
}
