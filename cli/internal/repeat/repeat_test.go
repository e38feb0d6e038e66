package repeat_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/cli/light"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep"
)

// editsVariable tells the workers of a sweep which edits the model has.
const editsVariable = "SIMNODE_TEST_EDITS"

func TestMain(m *testing.M) {
	session.Init()
	sweep.Init([]sim.Model{hive(os.Getenv(editsVariable))})
	os.Exit(m.Run())
}

// The edits of the model. Those of defaults must not change a repeat.
const (
	newBees     = "bees"     // the defaults of a number and a list in a group
	newFlowers  = "flowers"  // the default of a column, and an empty default
	retyped     = "retyped"  // a parameter of another type
	replaced    = "replaced" // a parameter is gone, and another is new
	moreHoney   = "honey"    // changes a result, but no event or state
	moreWax     = "wax"      // changes a counter that is no result
	moreVisits  = "visits"   // changes only a table
	otherState  = "state"    // changes only the digest
	withoutDays = "days"     // drops a result
)

type (
	bees struct {
		Nectar int64   `default:"1"`
		Shifts []int64 `default:"[1,2]"`
	}
	otherBees struct {
		Nectar int64   `default:"2"`
		Shifts []int64 `default:"[5]"`
	}
	retypedBees struct {
		Nectar []int64 `default:"[1]"`
		Shifts []int64 `default:"[1,2]"`
	}
	replacedBees struct {
		Pollen int64   `default:"3"`
		Shifts []int64 `default:"[1,2]"`
	}
	meadow struct {
		Name    string `default:""`
		Flowers []struct {
			Kind  string `col:"kind"`
			Yield int64  `col:"yield" default:"1"`
		} `table:"yes"`
	}
	otherMeadow struct {
		Name    string `default:"heath"`
		Flowers []struct {
			Kind  string `col:"kind"`
			Yield int64  `col:"yield" default:"7"`
		} `table:"yes"`
	}
	params[B, M any] struct {
		Days   int `default:"6"`
		Bees   B
		Meadow M
	}
)

func hive(edits string) sim.Model {
	switch {
	case strings.Contains(edits, retyped):
		return hiveOf[retypedBees](edits)
	case strings.Contains(edits, replaced):
		return hiveOf[replacedBees](edits)
	case strings.Contains(edits, newBees):
		return hiveOf[otherBees](edits)
	}
	return hiveOf[bees](edits)
}

func hiveOf[B any](edits string) sim.Model {
	about := sim.Model{Name: "hive", Summary: "a summer's honey", Version: 1}
	if strings.Contains(edits, newFlowers) {
		return sim.Define(about, func(b *sim.Builder, p *params[B, otherMeadow]) error { return setUp(b, p.Days, p, edits) })
	}
	return sim.Define(about, func(b *sim.Builder, p *params[B, meadow]) error { return setUp(b, p.Days, p, edits) })
}

type state struct{ Day, Mood int }

type visit struct {
	Frames int64 `col:"frames"`
}

// setUp makes a model whose honey depends on the value of every parameter.
func setUp(b *sim.Builder, days int, p any, edits string) error {
	text, err := json.Marshal(p)
	var yield int64
	for _, c := range text {
		yield = (yield*31 + int64(c)) % 1_000_003
	}
	extra := func(edit string) int64 { return int64(strings.Count(edits, edit)) }
	b.SetLimits(sim.Limits{Lookahead: sim.Second})
	hives := sim.DefineKind[state](b, "hive", "makes honey")
	day := sim.DefineEvent[sim.None](b, "day", sim.Planned)
	honey := sim.DefineCounter(b, "honey", "jars", "jars of honey")
	wax := sim.DefineCounter(b, "wax", "cakes", "cakes of wax")
	visits := sim.DefineTable[visit](b, "visits", "visits of the keeper")
	sim.OnStart(hives, func(c *sim.Context, _ *state) { visits.Write(c, visit{extra(moreVisits)}) })
	sim.Handle(hives, day, func(c *sim.Context, s *state, _ sim.None) {
		honey.Add(c, yield+c.Rand().IntN(4)+extra(moreHoney))
		wax.Add(c, 1+extra(moreWax))
		s.Mood = int(extra(otherState))
		if s.Day++; s.Day < days {
			c.Again(24 * sim.Hour)
		}
	})
	day.Init(b, sim.Add(hives, sim.Vec{}, state{}), 0, sim.None{})
	b.Results(func(f *sim.Final) (map[string]any, error) {
		results := map[string]any{"jars": honey.Of(f).Sum, "days": days}
		if extra(withoutDays) > 0 {
			delete(results, "days")
		}
		return results, nil
	})
	return err
}

// inStudy goes to a new directory with the scenario s.yaml.
func inStudy(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "flowers.csv", "kind\nclover\n")
	write(t, "s.yaml", "model: hive\nend: 100 d\nparams: {meadow: {flowers: flowers.csv}}\n")
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, path ...string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// says runs a command with an edited model, and checks its exit code and that its messages have
// the wanted texts. It returns the messages.
func says(t *testing.T, edits, line string, code int, wanted ...string) string {
	t.Helper()
	t.Setenv(editsVariable, edits)
	var out, errs bytes.Buffer
	args := strings.Fields("hive " + line + " --no-progress --workers 1")
	got := light.Run(t.Context(), args, &out, &errs, hive(edits))
	isMissing := func(text string) bool { return !strings.Contains(errs.String(), text) }
	if got != code || slices.ContainsFunc(wanted, isMissing) {
		t.Fatalf("%s with the edits %q: exit code %d, want %d and %q:\n%s", line, edits, got, code, wanted, &errs)
	}
	return errs.String()
}

// asReleased rewrites a scenario as release 1.4 had it, with comments for most defaults.
func asReleased(t *testing.T, dir string) {
	text, _, _ := strings.Cut(read(t, dir, asrun.Scenario), "  checksum:")
	list := regexp.MustCompile(`(?m)^  defaults:.*\n(    params\..*\n)*`)
	comments := ""
	for _, line := range strings.SplitAfter(list.FindString(text), "\n")[1:] {
		if line != "" && !strings.Contains(line, "meadow") {
			comments += "# default: " + strings.TrimLeft(line, " ")
		}
	}
	text = strings.Replace(list.ReplaceAllString(text, ""), "\nas_run:", comments+"\nas_run:", 1)
	write(t, filepath.Join(dir, asrun.Scenario), string(asrun.Seal([]byte(text))))
}

// differing returns the names of the results that a warning lists with their values.
func differing(said string) (names []string) {
	for _, m := range regexp.MustCompile(`[:;] ([\w. ]+) was \S+ and is now [^ ;]+`).FindAllStringSubmatch(said, -1) {
		names = append(names, m[1])
	}
	slices.Sort(names)
	return names
}

//simnode:norace the workers are processes
func TestRepeatNamesExactlyWhatAnEditHasChanged(t *testing.T) {
	changes := map[string]map[string][]string{
		"run": {
			moreHoney: {"jars", "series.honey.last", "series.honey.sum"}, otherState: {"the digest"},
			moreWax: {"series.wax.last", "series.wax.sum"}, withoutDays: {"days"},
		},
		"sweep": {moreHoney: {"jars"}, otherState: {"digest"}, withoutDays: {"days"}},
	}
	for seed := range uint64(tier.Sizes(4, 5, 150)) {
		random := rand.New(rand.NewPCG(seed, 1))
		verb := []string{"run", "sweep", "run", "run", "run"}[seed%5] // A sweep costs ten runs.
		flags := map[string]string{"sweep": " --replications 2 --vary params.bees.shifts[0]=3,4"}[verb]
		inStudy(t)
		says(t, "", verb+" s.yaml --out study"+flags, 0)
		possible := []string{newBees, newFlowers, moreHoney, moreWax, otherState, withoutDays}
		if random.IntN(3) == 0 {
			asReleased(t, "study")
			possible = slices.Delete(possible, 1, 2)
		}
		var edits, want []string
		for i, edit := range possible {
			if random.IntN(2+i/2) == 0 {
				edits = append(edits, edit)
				want = append(want, changes[verb][edit]...)
			}
		}
		slices.Sort(want)
		said := says(t, strings.Join(edits, " "), verb+" study --out again --strict", min(len(want), 1))
		if got := differing(said); !slices.Equal(got, want) || strings.Contains(said, "agrees") != (want == nil) {
			t.Fatalf("seed %d, edits %v: got %v, want %v:\n%s", seed, edits, got, want, said)
		}
		hasNewDefaults := slices.Contains(edits, newBees) || slices.Contains(edits, newFlowers)
		if strings.Contains(said, "keeps the stored ones") != hasNewDefaults {
			t.Errorf("seed %d, edits %v:\n%s", seed, edits, said)
		}
		files := map[string][]string{"run": {"series.csv"}, "sweep": {"runs.parquet", "points.csv", "tidy.csv"}}
		for _, name := range files[verb] {
			if want == nil && read(t, "study", name) != read(t, "again", name) {
				t.Errorf("seed %d, edits %v: %s differs", seed, edits, name)
			}
		}
		if want == nil && verb == "run" { // The repeat is as good an original.
			says(t, newBees+" "+newFlowers, verb+" again --out third --strict", 0, "agrees")
		}
	}
}

//simnode:norace the workers are processes
func TestRepeatOfASweepComparesTheRunsThatBothHave(t *testing.T) {
	inStudy(t)
	says(t, "", "sweep s.yaml --replications 3 --out study", 0)
	says(t, newBees, "sweep study --replications 5 --out more", 0, "agrees", "the 3 runs that both have")
	says(t, newBees, "sweep study --only 0:2", 0, "agrees", "run 0:2")
	says(t, moreHoney, "sweep study --only 0:1 --strict", 1, "jars was")
	says(t, newBees, "sweep study --only 0:3", 0, "no run 0:3")
	says(t, "", "sweep study --seed 2 --only 0:0 --strict", 0, "not compared")
	says(t, "", "sweep study --out study", 0, "has continued their work")
	if tier.IsSlow() {
		says(t, newBees, "sweep study --part 0/2 --out parts", 0)
		says(t, newBees, "sweep study --part 1/2 --out parts", 0)
		says(t, newBees, "sweep merge parts", 0, "agrees", "all 3 runs")
	}
	says(t, moreHoney, "sweep study --out study --fresh", 0, "jars was", "in run 0:0, and differs in 3 of 3 runs")

	table := read(t, "study", "runs.parquet")
	write(t, filepath.Join("study", "runs.parquet"), table[:len(table)/2])
	says(t, "", "sweep study --only 0:0", 0, "not compared", "runs.parquet cannot be read")
}

//simnode:norace a run's goroutines are tested elsewhere
func TestRepeatOfARunWithOtherParameters(t *testing.T) {
	inStudy(t)
	says(t, "", "run s.yaml --out study", 0)
	says(t, retyped, "run study --out again", 2, "params.bees.nectar", "does not allow any more", "--set")
	says(t, retyped, "run study --out again --set params.bees.nectar=[1]", 0, "not compared")
	says(t, replaced, "run study --out again", 0, "jars was",
		"has lost params.bees.nectar", "params.bees.pollen has no stored default, and is 3")
	says(t, newBees, "run study --out kept --data d", 0, "agrees", "params.bees.nectar is 1, not 2")
	if was, now := read(t, "study", asrun.Scenario), read(t, "kept", asrun.Scenario); was != now {
		t.Errorf("the scenario was\n%sand is now\n%s", was, now)
	}
	says(t, newBees, "run s.yaml --out new --data e", 0)
	says(t, newBees, "run study --out new --data e --resume", 2, `params.bees.nectar was "2" and is now "1"`)
	said := says(t, moreWax, "run study --out study", 0, "series.wax.sum was 6 and is now 12")
	if want := fmt.Sprintf(" [unrepeatable: %s]\n", asrun.Scenario); !strings.HasSuffix(said, want) {
		t.Errorf("Python would overlook the warning: %s", said)
	}
}

// ofAnotherBuild makes the results in a folder seem to be those of another build.
func ofAnotherBuild(t *testing.T, dir string) {
	text, _, _ := strings.Cut(read(t, dir, asrun.Scenario), "  checksum:")
	text = strings.ReplaceAll(text, version.Build(), "0123456789abcdef")
	write(t, filepath.Join(dir, asrun.Scenario), string(asrun.Seal([]byte(text))))
}

//simnode:norace the workers are processes
func TestRepeatOfASweepComparesItsRecords(t *testing.T) {
	inStudy(t)
	says(t, "", "sweep s.yaml --replications 2 --set sweep.over_time=[wax] --set sweep.keep_tables=[visits] --out study", 0)
	says(t, "", "sweep study --out same", 0, "all 2 runs, in over_time.parquet, in the kept tables\n")
	says(t, moreWax+moreVisits, "sweep study --out other --strict", 1, "in row 1 of over_time.parquet",
		"frames was 0 and is now 1 in row 1 of tables/visits/point=0/replication=0")
	says(t, "", "sweep study --out same --replications 3", 0, "agrees", "not compared: over_time.parquet, the kept tables")
}

//simnode:norace the workers are processes
func TestAnotherProgramKeepsWhatItRepeats(t *testing.T) {
	inStudy(t)
	says(t, "", "run s.yaml --out run", 0)
	says(t, "", "sweep s.yaml --replications 2 --out sweep", 0)
	for _, verb := range []string{"run", "sweep"} {
		ofAnotherBuild(t, verb)
		was := read(t, verb, "summary.json")
		says(t, moreHoney, fmt.Sprintf("%s %[1]s --out ./%[1]s/", verb), 2, "would replace the results", "--out")
		if read(t, verb, "summary.json") != was {
			t.Errorf("%s has replaced the results", verb)
		}
	}
	says(t, moreHoney, "run run --out run --record off", 0, "from build 0123456789abcdef, and these from build")
	says(t, "", "sweep sweep --out sweep --resume", 0, "has continued their work")
}

func TestRepeatSaysThatItCouldNotReadTheSeries(t *testing.T) {
	inStudy(t)
	says(t, "", "run s.yaml --out study", 0)
	const unread = "; not compared: series.csv, which could not be read"
	if said := says(t, "", "run study --out again", 0, "agrees"); strings.Contains(said, unread) {
		t.Error(said)
	}
	path := filepath.Join("study", "series.csv")
	for _, damaged := range []string{read(t, path) + `"torn`, ""} {
		write(t, path, damaged)
		says(t, "", "run study --out again", 0, unread)
	}
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	says(t, "", "run study --out again", 0, unread)
}
