package tablestore_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/base/sharing"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/saved/tablestore"
)

// study is the place "day" in a store.
type study struct {
	*testing.T
	store string
}

func (s study) where() string { return filepath.ToSlash(s.store) + "/day" }

func (s study) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s study) write(name, content string) {
	path := filepath.Join(s.store, name)
	s.must(os.MkdirAll(filepath.Dir(path), 0o700))
	s.must(os.WriteFile(path, []byte(content), 0o600))
}

// executable is the content of one.
type executable string

func (e executable) hash() string  { return stored.Hash([]byte(e)) }
func (e executable) build() string { return version.BuildOf([]byte(e)) }

// add stores an executable that the study has asked for some hours ago.
func (s study) add(e executable, written time.Time, isOfRelease14 bool) {
	note := sharing.Note{Depth: 1, Program: true, Build: e.build(), Written: written}
	if isOfRelease14 {
		note.Build = ""
	}
	data, err := json.Marshal(note)
	s.must(err)
	s.write("day/.uses/"+e.hash(), string(data))
	s.write(".shared/users/day/"+e.hash(), "\n")
	s.write(".shared/tables/"+e.hash(), string(e))
}

func hoursAgo(n int) time.Time { return time.Now().Add(-time.Duration(n) * time.Hour) }

func (s study) has(e executable) bool {
	_, err := os.Stat(filepath.Join(s.store, ".shared", "tables", e.hash()))
	return err == nil
}

// upload asks for a new program, as k8s run does.
func (s study) upload(e executable) {
	file := tablestore.SharedFile{SHA256: e.hash(), Bytes: int64(len(e)), Program: true, Build: e.build()}
	request, err := json.Marshal(tablestore.Needs{Depth: 1, Files: []tablestore.SharedFile{file}})
	s.must(err)
	granted, err := tablestore.UseShared(s.Context(), s.where(), string(request))
	if err != nil || granted.Refused != "" {
		s.Fatalf("the upload gives %+v, %v", granted, err)
	}
}

func (s study) prune(after turns.Pruning, onlyShow bool) (tablestore.Amount, error) {
	return tablestore.PrunePrograms(s.Context(), s.where(), nil, after, onlyShow)
}

func TestAnExecutableStaysExactlyWhileItsWorkOrItsResultsDo(t *testing.T) {
	for seed := range uint64(12) {
		random := rand.New(rand.NewPCG(seed, 0))
		s := study{t, t.TempDir()}
		isNeeded := map[executable]bool{}
		asRun := "as_run:\n  builds:\n"
		for i := range 5 {
			e := executable(fmt.Sprint("program ", i))
			written := hoursAgo(9 - i)
			s.add(e, written, random.IntN(2) == 0)
			isNeeded[e] = true
			switch random.IntN(5) {
			case 0:
				s.write("day/checkpoints/ranks/programs/"+e.build()+".turn", "")
			case 1:
				s.write("day/results/ledger/"+e.build()+".turn", "")
			case 2:
				asRun += fmt.Sprintf("    - %q\n", e.build())
				s.write("day/results/as-run.yaml", asRun)
			default:
				isNeeded[e] = false
			}
			if random.IntN(3) == 0 {
				s.add(e+" for arm64", written, false)
				isNeeded[e+" for arm64"] = isNeeded[e]
			}
		}
		s.add("broken", hoursAgo(1), false)
		if isNeeded["broken"] = seed%2 == 0; isNeeded["broken"] {
			_, err := s.prune(turns.Pruning{}, false)
			s.must(err)
		} else {
			s.upload("mended")
		}
		for e, want := range isNeeded {
			if s.has(e) != want {
				t.Errorf("seed %d: %q is stored: %t, want %t", seed, e, !want, want)
			}
		}
	}
}

func TestADryRunCountsTheExecutablesWhoseWorkWouldGo(t *testing.T) {
	s := study{t, t.TempDir()}
	var after turns.Pruning
	for i, e := range []executable{"replaced", "author of the results", "newest"} {
		s.add(e, hoursAgo(9-i), false)
		s.write("day/checkpoints/ranks/programs/"+e.build()+".turn", "")
		after.Builds = append(after.Builds, e.build())
	}
	s.write("day/results/as-run.yaml", executable("author of the results").build())
	got, err := s.prune(after, true)
	if want := (tablestore.Amount{Files: 1, Bytes: int64(len("replaced"))}); err != nil || got != want || !s.has("replaced") {
		t.Errorf("got %+v (%v), want %+v and nothing removed", got, err, want)
	}
}

func TestAllExecutablesStayIfTheResultsCannotBeRead(t *testing.T) {
	s := study{t, t.TempDir()}
	s.add("earlier", hoursAgo(2), false)
	s.add("later", hoursAgo(1), false)
	if err := os.Symlink("results", filepath.Join(s.store, "day", "results")); err != nil { // a loop
		t.Skip(err)
	}
	if _, err := s.prune(turns.Pruning{}, false); err == nil {
		t.Error("pruning has succeeded")
	}
	if s.upload("new"); !s.has("earlier") || !s.has("later") {
		t.Error("an executable is gone")
	}
}
