package attempts

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/internal/archive"
)

// place is a store whose progress a test sets.
type place struct {
	*testing.T
	dir, job, progress string
}

func newPlace(t *testing.T) *place {
	return &place{t, filepath.Join(t.TempDir(), "store"), "job-a", "0"}
}

func (p *place) begin(name string) *Attempt {
	p.Helper()
	a, err := Begin(p.Context(), Options{Where: p.dir, Name: name, Job: p.job, Progress: func(context.Context, *archive.Archive) (string, error) {
		if p.progress == "" {
			return "half an answer", errors.New("unreadable")
		}
		return p.progress, nil
	}})
	if err != nil {
		p.Fatal(err)
	}
	return a
}

func (p *place) read() *History {
	p.Helper()
	h, err := Read(p.Context(), p.dir)
	if err != nil {
		p.Fatal(err)
	}
	return h
}

func (p *place) write(key, content string) {
	p.Helper()
	name := filepath.Join(p.dir, key)
	if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o777), os.WriteFile(name, []byte(content), 0o666)); err != nil {
		p.Fatal(err)
	}
}

func TestWhichStartsAreFruitless(t *testing.T) {
	evicted := func(a *Attempt) { a.End(CodeStopped, "told to end") }
	for name, c := range map[string]struct {
		// third ends the attempt that follows two killed ones.
		third func(p *place, a *Attempt)
		want  int
	}{
		"killed":             {func(*place, *Attempt) {}, 3},
		"evicted":            {func(_ *place, a *Attempt) { evicted(a) }, 3},
		"storage failed":     {func(_ *place, a *Attempt) { a.End(CodeStorage, "disk") }, 3},
		"waited for others":  {func(_ *place, a *Attempt) { a.SetWaiting(true); evicted(a) }, 2},
		"waited, and worked": {func(_ *place, a *Attempt) { a.SetWaiting(true); a.SetWaiting(false); evicted(a) }, 3},
		"advanced":           {func(p *place, _ *Attempt) { p.progress = "1" }, 0},
		"progress unknown":   {func(p *place, _ *Attempt) { p.progress = "" }, 0},
		"another job":        {func(p *place, _ *Attempt) { p.job = "job-b" }, 0},
		"gave up":            {func(_ *place, a *Attempt) { a.End(1, "giving up") }, 0},
		"done":               {func(_ *place, a *Attempt) { a.End(0, "done") }, 0},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlace(t)
			p.begin("a")
			p.begin("a-1")
			p.begin("a")
			c.third(p, p.begin("a"))
			if got := p.begin("a").Fruitless(); got != c.want {
				t.Errorf("%d fruitless starts, want %d", got, c.want)
			}
		})
	}
}

func TestCountOutlivesTheRecordsAndNamesTheLastEnds(t *testing.T) {
	p := newPlace(t)
	for i := range 20 {
		if a := p.begin("a"); i >= 18 {
			a.End(CodeStopped, "told\nto end")
		}
	}
	a := p.begin("a")
	if ends := a.EarlierEnds().Error(); a.Fruitless() != 20 || !strings.HasPrefix(ends, "2 x (exit code 75: told to end), 5 x (killed without warning") {
		t.Errorf("%d fruitless starts: %s", a.Fruitless(), ends)
	}
	if files, _ := os.ReadDir(filepath.Join(p.dir, Dir)); len(files) != keptPerName {
		t.Errorf("%d records are kept", len(files))
	}
}

func TestStoreStaysBoundedWhateverTheNamesAndTexts(t *testing.T) {
	p := newPlace(t)
	for i := range keptInAll + 5 {
		r := Record{Name: fmt.Sprint("host-", i), Started: time.Unix(int64(i), 0)}
		p.write(r.key(), "{}")
	}
	p.write(Dir+"/notes.json", "a user's file")
	a := p.begin("../\x00" + strings.Repeat("é", 300))
	huge := strings.Repeat("\x01", 1<<20)
	for range 2 * maxNotes {
		a.Note(huge)
	}
	a.End(1, huge)
	files, _ := os.ReadDir(filepath.Join(p.dir, Dir))
	if len(files) != keptInAll+1 || files[keptInAll].Name() != "notes.json" {
		t.Errorf("%d files, the last is %s", len(files), files[len(files)-1].Name())
	}
	if h := p.read(); len(h.Records) != 1 || len(h.Notes) != maxNotes || len(h.Records[0].End.Message) != maxText {
		t.Errorf("%d records, %d notes", len(h.Records), len(h.Notes))
	}
}

func TestAttemptsStayInOrderAfterAClockThatIsAhead(t *testing.T) {
	p := newPlace(t)
	ahead := Record{Name: "a", Started: time.Now().Add(time.Hour)}
	p.write(ahead.key(), `{"name": "a", "job": "job-a", "progress": "0"}`)
	p.begin("a")
	if n := p.begin("a").Fruitless(); n != 2 {
		t.Errorf("%d fruitless starts", n)
	}
}

func TestCauseIsTheEndThatFailedTheJob(t *testing.T) {
	p := newPlace(t)
	cause := func(want string) {
		t.Helper()
		h, got := p.read(), "none"
		if r := h.Cause(h.LastJob()); r != nil {
			got = r.Name + ": " + r.Outcome()
		}
		if !strings.HasPrefix(got, want) {
			t.Errorf("cause %q, want %q", got, want)
		}
	}
	cause("none")
	if _, err := os.Stat(p.dir); err == nil {
		t.Error("reading has created the store")
	}
	p.begin("a").End(2, "of an earlier job")
	p.job = "job-b"
	p.begin("b").End(CodeStorage, "overcome")
	p.begin("b").End(CodeStopped, "told to end")
	p.begin("c").End(0, "done")
	cause("none")
	p.begin("d")
	p.begin("e")
	p.begin("e")
	cause("e: killed")
	p.begin("f").End(CodeStorage, "disk")
	cause("f: exit code 74: disk")
	g, h := p.begin("g"), p.begin("h")
	h.End(1, "first")
	g.End(1, "second")
	cause("h: exit code 1: first")
}

func TestNotesOfEarlierReleasesAreRead(t *testing.T) {
	p := newPlace(t)
	want := []string{"2026-01-02T03:04:05Z node a was told to end", "2026-02-02T03:04:05Z node b was told to end"}
	p.write("ranks/stops/2026-01-02T030405Z-a", want[0]+"\n")
	p.write(Dir+"/20260102T030405.000000Z-torn.json", `{"name": "to`)
	p.begin("b").Note(want[1])
	if h := p.read(); !slices.Equal(h.Notes, want) || len(h.Records) != 1 {
		t.Errorf("history: %+v", h)
	}
}

//simnode:race
func TestEndIsStoredIfTheStoreWorksAgain(t *testing.T) {
	p := newPlace(t)
	p.write(Dir, "a file is in the way")
	a, err := Begin(t.Context(), Options{Where: p.dir, Name: "a", Progress: RunProgress})
	if err == nil || os.Remove(filepath.Join(p.dir, Dir)) != nil {
		t.Fatalf("Begin: %v", err)
	}
	a.End(1, "failed")
	if r := p.read().Cause(""); r == nil || r.End.Message != "failed" {
		t.Errorf("cause: %+v", r)
	}
}

//simnode:race
func TestStoreThatHangsHoldsUpNeitherStartNorEnd(t *testing.T) {
	p := newPlace(t)
	synctest.Test(t, func(t *testing.T) {
		hangs, began := make(chan struct{}), time.Now()
		defer close(hangs)
		a, err := Begin(t.Context(), Options{Where: p.dir, Name: "a", Progress: func(context.Context, *archive.Archive) (string, error) {
			<-hangs
			return "", nil
		}})
		a.End(CodeStorage, "disk")
		if took := time.Since(began); !errors.Is(err, context.DeadlineExceeded) || took > 15*time.Second {
			t.Errorf("%v after %v", err, took)
		}
	})
}
