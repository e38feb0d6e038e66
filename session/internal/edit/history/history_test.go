package history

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

	"github.com/simnode/simnode/internal/base/stored"
)

const scenario = `end: 1 h
params: {far: 3}
templates:
  boat:
    rules:
      - {on: start, do: roam}
platforms:
  - {template: boat, name: Ada, at: [0, 0]}
  - {template: boat, name: Bo, at: [10, 10]}
`

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newHome(t *testing.T) {
	home := t.TempDir()
	for _, name := range []string{"HOME", "XDG_CONFIG_HOME", "AppData"} {
		t.Setenv(name, home)
	}
}

func inMemory(text string) *Log {
	l := &Log{unwritten: map[string]string{}}
	l.Saw(text)
	return l
}

// marks returns the marks that the user would be told of.
func marks(l *Log) (all string) {
	for _, v := range l.versions {
		if v.IsLacking() {
			all += string(v.Mark)
		}
	}
	return all
}

type change func(string) string

func swap(from, to string) change {
	return func(text string) string { return strings.Replace(text, from, to, 1) }
}

func add(lines string) change { return func(text string) string { return text + lines } }

func both(first, second change) change {
	return func(text string) string { return second(first(text)) }
}

func TestAStaleSaveIsLostAndADeliberateChangeIsNot(t *testing.T) {
	const cy = "  - {template: boat, name: Cy, at: [5, 7]}\n"
	const di = "  - {template: boat, name: Di, at: [1, 2]}\n"
	const block = "  - template: boat\n    name: %s\n    at: [%d, 1]\n"
	drag := swap("[10, 10]", "[20, 10]")
	rule := func(rule string) change { return swap("platforms:", "      - "+rule+"\nplatforms:") }
	for name, c := range map[string]struct {
		page, other change
		// stale is the mark if the other change is made before the page's, and fresh if after.
		stale, fresh Mark
	}{
		"another line":     {drag, swap("1 h", "2 h"), Lost, ""},
		"the same item":    {drag, swap("Bo", "Bob"), Lost, ""},
		"the other axis":   {drag, swap("10]", "30]"), Lost, ""},
		"platforms":        {add(cy), add(di), Lost, ""},
		"blocks":           {add(fmt.Sprintf(block, "Cy", 1)), add(fmt.Sprintf(block, "Di", 2)), Lost, ""},
		"templates":        {swap("  boat:", "  a: {}\n  boat:"), swap("  boat:", "  b: {}\n  boat:"), Lost, ""},
		"params":           {swap("{far", "{a: 1, far"), swap("3}", "3, b: 1}"), Lost, ""},
		"rules":            {rule("{every: 1 s, do: a}"), rule("{on: end, do: b}"), Lost, ""},
		"rules of a kind":  {rule("{on: end, do: a}"), rule("{on: end, do: b}"), Changed, ""},
		"a removal":        {swap("params: {far: 3}\n", ""), add(di), Lost, ""},
		"a comment":        {add("# why\n"), swap("1 h", "2 h"), Lost, ""},
		"a typo":           {add(cy), add(strings.Replace(di, "}", "", 1)), Lost, ""},
		"other line ends":  {add(cy), strings.NewReplacer("\n", "\r\n", ", ", ",").Replace, Lost, ""},
		"the same value":   {swap("1 h", "2 h"), swap(" h", " min"), Changed, Changed},
		"a new value":      {add("seed: 1\n"), both(swap("seed: 1\n", ""), add("seed: 2\n")), Changed, Changed},
		"a new item named": {add(cy), both(swap("Cy", "Eve"), swap("1 h", "2 h")), Lost, Changed},
		"a new item moved": {add(cy), both(swap("5, 7", "8, 9"), swap("1 h", "2 h")), Lost, Changed},
		"a new item broke": {add(cy), both(swap("7]}", "7}"), swap("1 h", "2 h")), Lost, Changed},
		"a new key named":  {add("a: {b: 1}\n"), both(swap("\na:", "\nc:"), swap("1 h", "2 h")), Lost, Changed},
		"one of two goes":  {add(cy + di), both(swap(cy, ""), swap("1 h", "2 h")), Lost, ""},
		"a new section": {
			add("areas:\n  a: {west: 1, east: 2}\n"),
			both(add("areas:\n  b: {west: 1, east: 3}\n"), swap("2}\nareas:", "2}")), Lost, "",
		},
	} {
		edited := c.page(scenario)
		for text, want := range map[string]Mark{c.other(scenario): c.stale, c.other(edited): c.fresh} {
			l := inMemory(scenario)
			l.Wrote(edited)
			l.Saw(text)
			if got := marks(l); got != string(want) {
				t.Errorf("%s: the mark is %q, not %q, after\n%s", name, got, want, text)
			}
		}
	}
}

func TestAMarkLastsUntilTheEditsAreBackOrGivenUp(t *testing.T) {
	const cy = "  - {template: boat, name: Cy, at: [5, 7]}\n"
	const otherCy = "  - {template: boat, name: Cy, at: [9, 9]}\n"
	l := inMemory(scenario)
	dismiss := func(string) { l.Dismiss([]int{l.versions[len(l.versions)-2].ID}) }
	for i, step := range []struct {
		do         func(string)
		text, want string
	}{
		{l.Saw, "seed: 1\n" + scenario, ""},
		{l.Saw, scenario, ""}, // a program takes back its own change
		{l.Wrote, scenario + cy, ""},
		{l.Saw, "seed: 2\n" + scenario + cy, ""},
		{l.Saw, scenario + cy, ""},
		{l.Saw, "", "lost"},
		{l.Saw, "seed: 3\n" + scenario + cy, ""},
		{l.Saw, scenario, "lost"}, // from a second program
		{l.Saw, "seed: 4\n" + scenario, "lost"},
		{l.Wrote, "seed: 4\n" + scenario + otherCy, "lost"},
		{l.Wrote, "seed: 3\n" + scenario + cy, ""},
		{l.Saw, "seed: 4\n" + scenario + "[", "lost"},
		{dismiss, "", ""},
		{l.Saw, "seed: 4\n" + scenario, ""},
		{func(text string) { l.Keep(text, l.current().ID) }, "seed: 5\n" + scenario, "lost"},
		{l.Wrote, "seed: 5\n" + scenario + cy, ""},
	} {
		step.do(step.text)
		if got := marks(l); got != step.want {
			t.Fatalf("step %d: the marks are %q, not %q", i, got, step.want)
		}
	}
}

// The oracle knows from which version each save comes.
func TestRandomSavesAreLostExactlyIfTheyAreStale(t *testing.T) {
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 0))
		n := 100
		edit := func(text, owner string) string {
			n++
			lines := strings.SplitAfter(text, "\n")
			own := slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, "name: "+owner) })
			edits := []change{
				add(fmt.Sprintf("  - {template: boat, name: %s%d, at: [%[2]d, 0]}\n", owner, n)),
				add(fmt.Sprintf("  - template: boat\n    at: [%[2]d, 0]\n    name: block%[2]d\n", owner, n)),
				swap("params: {", fmt.Sprintf("params: {p%d: 1, ", n)),
				swap("templates:\n", fmt.Sprintf("templates:\n  t%d: {}\n", n)),
				swap("rules:\n", fmt.Sprintf("rules:\n      - {every: %d s, do: a%[1]d}\n", n)),
			}
			if own >= 0 {
				edits = append(edits, swap(lines[own], ""), swap(lines[own], swap("at: [", "at: [1")(lines[own])))
			}
			return edits[random.IntN(len(edits))](text)
		}
		texts := []string{scenario}
		l := inMemory(scenario)
		for range 1 + random.IntN(6) {
			texts = append(texts, edit(texts[len(texts)-1], "Ada"))
			l.Wrote(texts[len(texts)-1])
		}
		base := texts[max(random.IntN(len(texts)), random.IntN(len(texts)))]
		saved := edit(base, "Bo")
		isStale := base != texts[len(texts)-1]
		if random.IntN(3) == 0 {
			l.Saw(saved + "  - {typo\n")
			if got := marks(l); (isStale && got == "") || (!isStale && got == "lost") {
				t.Errorf("seed %d: with a typo, the mark is %q", seed, got)
			}
		}
		l.Saw(saved)
		if got, want := marks(l), map[bool]string{true: "lost"}[isStale]; got != want {
			t.Errorf("seed %d: the mark is %q, not %q:\n%s\nreplaces\n%s", seed, got, want, saved, texts[len(texts)-1])
		}
	}
}

func TestTheBoundsSpareWhatAnotherWriterHasReplaced(t *testing.T) {
	l := inMemory(scenario)
	l.Wrote(scenario + "seed: 1\n")
	l.Saw(scenario + "seed: 2\n")
	l.Wrote(scenario + "seed: 2\ntitle: lost\n")
	l.Saw(scenario + "seed: 2\n")
	for i := range 2 * maxVersions {
		l.add(Version{Origin: Page}, fmt.Sprint("seed: ", i))
	}
	if len(l.versions) != maxVersions || l.versions[4].ID != 5 || len(l.unwritten) > maxVersions {
		t.Errorf("%d versions, %d texts, beginning with %v", len(l.versions), len(l.unwritten), l.versions[:5])
	}
	for i := range 20 {
		l.add(Version{Origin: []Origin{Page, Outside}[i%2]}, strings.Repeat("#", 4<<20-i))
	}
	if _, err := l.Text(4); err != nil || l.bytes() > maxBytes {
		t.Errorf("%d bytes; the lacking version: %v", l.bytes(), err)
	}
}

func texts(t *testing.T, h *History) (all []string) {
	t.Helper()
	h.Use(func(l *Log) {
		for _, v := range l.versions {
			text, err := l.Text(v.ID)
			check(t, err)
			all = append(all, text)
		}
	})
	return all
}

func TestEditorsShareAPrivateHistoryThatOutlastsThem(t *testing.T) {
	newHome(t)
	t.Chdir(t.TempDir())
	first := Of("s.yaml")
	second := Of("./s.yaml")
	first.Use(func(l *Log) { l.Saw("a: 1") })
	second.Use(func(l *Log) { l.Wrote("a: 2") })
	first.Use(func(l *Log) { l.Saw("a: 2") })
	state := Of("s.yaml").Use(func(l *Log) { l.Saw("a: 1\nb: 1") })
	if got := texts(t, first); len(got) != 3 || got[1] != "a: 2" || state.Versions[1].Mark != Lost || state.Problem != "" {
		t.Errorf("%q, %+v", got, state)
	}
	if got := texts(t, Of("other.yaml")); got != nil {
		t.Errorf("another file has %q", got)
	}
	if info, err := os.Stat(first.log.dir); err != nil || (runtime.GOOS != "windows" && info.Mode().Perm() != 0o700) {
		t.Errorf("the directory is %v (%v)", info, err)
	}

	first.Use(func(l *Log) { l.remove(0) })
	if files, _ := filepath.Glob(first.log.pathOf("*")); len(files) != 2 {
		t.Errorf("the texts are %v", files)
	}
	longAgo := time.Now().Add(-keepUnchanged - time.Hour)
	check(t, os.Chtimes(filepath.Join(first.log.dir, indexName), longAgo, longAgo))
	if got := texts(t, Of("s.yaml")); len(got) != 2 {
		t.Errorf("a file's own old history is %q", got)
	}
	texts(t, Of("other.yaml"))
	if _, err := os.Stat(first.log.dir); err == nil {
		t.Error("the old history of another file stays")
	}
}

func TestVersionsStayInMemoryIfTheDirectoryIsUnfit(t *testing.T) {
	newer, err := stored.Seal(indexHeader, index{Format: indexFormat().Version() + 1})
	check(t, err)
	writeIndex := func(data []byte) func(string) error {
		return func(dir string) error { return os.WriteFile(filepath.Join(dir, indexName), data, 0o600) }
	}
	faults := map[string]func(dir string) error{
		"damaged": writeIndex([]byte("x")),
		"newer":   writeIndex(newer),
		"no room": func(dir string) error {
			return os.Mkdir(filepath.Join(dir, stored.Hash([]byte("a: 2"))+textSuffix+stored.TempSuffix), 0o700)
		},
	}
	if runtime.GOOS != "windows" {
		faults["open to others"] = func(dir string) error { return os.Chmod(dir, 0o755) }
	}
	for name, spoil := range faults {
		newHome(t)
		h := Of("s.yaml")
		h.Use(func(l *Log) { l.Saw("a: 1") })
		check(t, spoil(h.log.dir))
		state := h.Use(func(l *Log) { l.Wrote("a: 2") })
		files, _ := filepath.Glob(h.log.pathOf("*"))
		if got := texts(t, h); fmt.Sprint(got) != "[a: 1 a: 2]" || state.Problem == "" || len(files) != 1 {
			t.Errorf("%s: %q, %+v, %v", name, got, state, files)
		}
	}
}

func TestAStoredHistoryOpens(t *testing.T) {
	newHome(t)
	h := Of("s.yaml")
	check(t, makePrivate(h.log.dir))
	check(t, os.CopyFS(h.log.dir, os.DirFS("testdata/stored/unreleased/history-1")))
	if got := texts(t, h); fmt.Sprint(got) != "[a: 1 a: 2 a: 1\nb: 1]" || marks(&h.log) != "lost" {
		t.Errorf("%q, %+v", got, h.log.versions)
	}
}
