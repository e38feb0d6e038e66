package resultstore_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/run/resultstore"
	"github.com/simnode/simnode/usage"
)

// store is an object store whose objects are the files of a directory.
type store struct {
	t   *testing.T
	dir string
}

func (s store) set(name, text string) {
	if err := os.WriteFile(filepath.Join(s.dir, name), []byte(text), 0o600); err != nil {
		s.t.Fatal(err)
	}
}

func (s store) get(name string) string {
	text, _ := os.ReadFile(filepath.Join(s.dir, name))
	return string(text)
}

func summaryOf(tables ...string) string {
	return `{"digest": "1", "outputs": ["` + strings.Join(tables, `", "`) + `"]}`
}

// deliver stores tables with one text and, unless it is killed before, their summary.
func (s store) deliver(text string, isKilled bool, tables ...string) error {
	ctx := s.t.Context()
	to, err := resultstore.Open(ctx, "file://"+filepath.ToSlash(s.dir), written.Complete, append(tables, "summary.json"))
	if err != nil {
		return err
	}
	defer to.Close()
	put := func(name, text string) {
		local := store{s.t, s.t.TempDir()}
		local.set(name, text)
		file, err := os.Open(filepath.Join(local.dir, name))
		if err == nil {
			defer file.Close()
			err = resultstore.Put(ctx, to.Archive, name, file)
		}
		if err != nil {
			s.t.Fatal(err)
		}
	}
	for _, name := range tables {
		put(name, text)
	}
	if !isKilled {
		if err := to.RemoveEarlier(ctx, nil); err != nil {
			return err
		}
		put("summary.json", summaryOf(tables...))
	}
	return nil
}

func TestOnlySimnodesOwnObjectsAreReplacedOrRemoved(t *testing.T) {
	s := store{t, t.TempDir()}
	succeeds := func(text string, isKilled bool, tables ...string) {
		t.Helper()
		if err := s.deliver(text, isKilled, tables...); err != nil || s.get(tables[0]) != text {
			t.Fatalf("%s has %q, not %q: %v", tables[0], s.get(tables[0]), text, err)
		}
	}
	keeps := func(name string) {
		t.Helper()
		s.set(name, "mine")
		if err := s.deliver("refused", false, name); !usage.Is(err) || !strings.Contains(err.Error(), name) || s.get(name) != "mine" {
			t.Fatalf("%s has %q: %v", name, s.get(name), err)
		}
	}
	s.set("a.csv", "of a release without marks")
	s.set("summary.json", summaryOf("a.csv"))
	keeps("orders.csv")
	succeeds("first", true, "a.csv", "b.csv", "c.csv")
	succeeds("second", false, "a.csv", "b.csv", "c.csv")
	keeps("orders.csv")
	keeps("b.csv")
	succeeds("third", false, "a.csv")
	if s.get("b.csv") != "mine" || s.get("c.csv") != "" {
		t.Errorf("the edited table has %q, and the outdated one %q", s.get("b.csv"), s.get("c.csv"))
	}
}
