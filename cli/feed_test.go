package cli

import (
	"encoding/csv"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/feed"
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
	skipIfShort(t)
	t.Parallel()
	dir, flags := pushes(t)
	text, rows := read(t, filepath.Join(dir, "pushes.csv")), filepath.Join(dir, "rows.csv")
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
	if r := simnode(t.Context(), "resume", filepath.Join(dir, "d")); r.code != BadUsage || !strings.Contains(r.stderr, "repeat each --feed") {
		t.Errorf("without its feed: exit code %d: %s", r.code, r.stderr)
	}
	second, out, errs := process(t, dir, nil, append([]string{"resume", "d"}, live...)...)
	if err := second.Run(); err != nil || !strings.Contains(errs.String(), "360 applied, 0 late, 0 bad; the run already had the 40 before") {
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

func TestFeedCommandTakesPartInAJob(t *testing.T) {
	t.Parallel()
	dir, flags := pushes(t)
	lines := filepath.Join(dir, "pushes.csv")
	v := startView(t, 0, append([]string{"run", "--view=0", "--participant", "a", "--participant", "b", "--out", t.TempDir(), "-o", "json"}, flags...)...)
	v.says(BadUsage, `no participant "c"`, "feed", lines, "--participant", "c")
	emitted := make(chan result)
	go func() { emitted <- v.try("feed", "--emit", "balance,every=1s", "--participant", "b") }()
	if got := answerOf[feed.Counts](v, "feed", lines, "--participant", "a"); got != (feed.Counts{Lines: 400, Applied: 400}) {
		t.Errorf("got %v", got)
	}
	if r := <-emitted; r.code != Done || !strings.Contains(r.stderr, fmt.Sprint(strings.Count(r.stdout, "\n"), " rows written")) || r.stdout == "" {
		t.Errorf("exit code %d: %s", r.code, r.stderr)
	}
	if code := v.code(); code != Done || summaryOf(t, v.stdout.String()).Digest != digestOfRun(t, append(flags, "--inputs", lines)...) {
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

// The example of docs/live-data.md, faster, and paused so that the present is 30 min.
func TestHarbourIsForecastFromItsLiveFeed(t *testing.T) {
	skipIfShort(t)
	t.Parallel()
	reports, _ := filepath.Abs("../../shared/data/ny-harbor/ais-2020-06-30.csv")
	if _, err := os.Stat(reports); err != nil {
		t.Skip(err)
	}
	dir := t.TempDir()
	data, out, runs := filepath.Join(dir, "live"), filepath.Join(dir, "out"), filepath.Join(dir, "runs.csv")
	v := startView(t, 0, "run", "harbour-live", "--pace", "3000", "--data", data, "--out", out, "--view=0", "--paused", "-o", "json",
		"--feed", reports+",entity=traffic,time=BaseDateTime,at.lon=LON,at.lat=LAT,speed=SOG:kt,course=COG")
	v.says(Done, "30m", "goto", "30m")
	v.says(Done, "at 30m", "save")
	succeeds(t, "sweep", "harbour-live", "--from", data, "--end", "40 min", "--replications", "4", "--workers", "1", "--out", filepath.Join(dir, "forecast"), "--runs-csv", runs)
	v.says(Done, "job-1", "resume", "job-1")
	if code := v.code(); code != Done || !strings.Contains(v.stderr.String(), "8689 lines: 8689 applied, 0 late, 0 bad") {
		t.Fatalf("exit code %d: %s", code, v.stderr.String())
	}
	if got, want := summaryOf(t, v.stdout.String()).Digest, digestOfRun(t, "harbour-live", "--inputs", out); got != want {
		t.Errorf("the live run has the digest %s, and its replay %s", got, want)
	}

	number := func(text string) float64 { x, _ := strconv.ParseFloat(text, 64); return x }
	var forecast [2]float64
	for _, run := range readTable(t, runs) {
		forecast[0], forecast[1] = forecast[0]+number(run["vessel_lat"])/4, forecast[1]+number(run["vessel_lon"])/4
	}
	var track [][3]float64 // seconds, latitude, longitude
	for _, r := range readTable(t, reports) {
		if at, _ := time.Parse("2006-01-02T15:04:05", r["BaseDateTime"]); r["MMSI"] == "367782880" {
			track = append(track, [3]float64{float64(60*at.Minute() + at.Second()), number(r["LAT"]), number(r["LON"])})
		}
	}
	at := func(seconds float64) [2]float64 {
		i := 1
		for track[i][0] < seconds {
			i++
		}
		a, b := track[i-1], track[i]
		share := (seconds - a[0]) / (b[0] - a[0])
		return [2]float64{a[1] + share*(b[1]-a[1]), a[2] + share*(b[2]-a[2])}
	}
	metres := func(a, b [2]float64) float64 {
		return 111_200 * math.Hypot(a[0]-b[0], (a[1]-b[1])*math.Cos(a[0]*math.Pi/180))
	}
	missed, moved := metres(forecast, at(2400)), metres(at(1800), at(2400))
	if t.Logf("the vessel moved %.0f m, and the forecast missed it by %.0f m", moved, missed); !(missed < moved) {
		t.Error("the forecast is no better than the vessel's last position")
	}
}
