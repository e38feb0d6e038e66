package client

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/sharing"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
)

// sharedText returns a file that counts how often it is sent.
func sharedText(text string, sent *int) tablestore.SharedFile {
	write := func(w io.Writer) error {
		*sent++
		_, err := io.WriteString(w, text)
		return err
	}
	return tablestore.SharedFile{What: text, SHA256: stored.Hash([]byte(text)), Bytes: int64(len(text)), Write: write}
}

// share uploads files for the study at a path, and checks that its pods would find them.
func (s *server) share(path string, files ...tablestore.SharedFile) {
	s.t.Helper()
	must(s.t, s.Upload(s.t.Context(), s.release("storage.path="+path), &Upload{Files: files}))
	s.set("persistentvolumeclaims/town-store", "status.phase", "Bound")
	for _, f := range files {
		must(s.t, s.find(path, f))
	}
}

func (s *server) find(path string, f tablestore.SharedFile) error {
	places := tablestore.Places{Stores: []string{filepath.Join(s.store, path, resultsDir)}, OnlyStores: true}
	_, err := places.Open(scenario.LargeTable{SHA256: f.SHA256, Bytes: f.Bytes})
	return err
}

func (s *server) erase(path string, onlyShow bool) tablestore.Holdings {
	s.t.Helper()
	j, err := s.Locate(s.t.Context(), "town", accessWith("storage.path="+path))
	must(s.t, err)
	erased, err := s.Erase(s.t.Context(), j, onlyShow)
	must(s.t, err)
	return erased.Shared
}

//simnode:race kubernetes
func TestSharedFileTravelsOnceAndGoesWithItsLastStudy(t *testing.T) {
	s, sent := newServer(t), 0
	table := sharedText("a table", &sent)
	s.share("day", table, table)
	s.share("a/b/c/night", table)
	s.share("dusk", table)
	if sent != 1 {
		t.Errorf("the file was sent %d times", sent)
	}
	found, err := SurveyStore(t.Context(), s.store)
	if err != nil || len(found) != 2 || found[0].Path != "day" || found[1].Path != "dusk" {
		t.Errorf("the store lists %+v, %v", found, err)
	}

	must(t, os.RemoveAll(filepath.Join(s.store, "dusk")))
	s.erase("day", false)
	must(t, s.find("a/b/c/night", table))
	if got := s.erase("a/b/c/night", false).Tables; got != (tablestore.Amount{Files: 1, Bytes: 7}) {
		t.Errorf("the last study takes %+v with it", got)
	}
	wantFiles(t, filepath.Join(s.store, sharing.Dir, filesDir))
}

func TestSharedPlaceDropsReplacedProgramsAndCutFiles(t *testing.T) {
	s, sent := newServer(t), 0
	table := sharedText("a table", &sent)
	first, second := sharedText("first", &sent), sharedText("second", &sent)
	first.Program, second.Program = true, true
	s.share("day", table, first)
	s.share("day", second)
	must(t, s.find("day", first))

	for _, f := range []tablestore.SharedFile{table, first} {
		note, err := json.Marshal(sharing.Note{Depth: 1, Program: f.Program, Written: time.Now().Add(-time.Hour)})
		must(t, err)
		writeFiles(t, s.store, fileSet{"day/.uses/" + f.SHA256: string(note)})
	}
	writeFiles(t, s.store, fileSet{".shared/tables/" + second.SHA256: "sec"})
	s.share("day", second)
	left := slices.Sorted(slices.Values([]string{table.SHA256, second.SHA256}))
	wantFiles(t, filepath.Join(s.store, sharing.Dir, filesDir), left...)
}

func TestStudyThatIsRefusedTheSharedPlaceKeepsItsOwn(t *testing.T) {
	s := newServer(t)
	writeFiles(t, s.store, fileSet{sharing.Dir: "not a directory"})
	s.share("day", sharedText("a table", new(0)))
	s.erase("day", false)
	wantFiles(t, filepath.Join(s.store, "day", sharing.Dir, filesDir))
}

//simnode:race kubernetes
func TestStudyWaitsForTidyingThatHasNotSeenIt(t *testing.T) {
	store, f := t.TempDir(), sharedText("a table", new(0))
	sign := fmt.Sprintf(".shared/tidying/%d-a", time.Now().Unix())
	writeFiles(t, store, fileSet{sign: "", ".shared/tidying/1-killed": "", ".shared/tables/" + f.SHA256: "a table"})
	answer := make(chan []string)
	go func() {
		request := fmt.Sprintf(`{"depth": 1, "files": [{"sha256": %q, "bytes": %d}]}`, f.SHA256, f.Bytes)
		granted, _ := tablestore.UseShared(t.Context(), filepath.ToSlash(store)+"/day", request)
		answer <- granted.Missing
	}()
	entry := filepath.Join(store, sharing.Dir, "users", "day", f.SHA256)
	for deadline := time.Now().Add(time.Minute); os.Remove(entry) != nil; time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("the study does not register")
		}
	}
	must(t, os.Remove(filepath.Join(store, sharing.Dir, filesDir, f.SHA256)))
	must(t, os.Remove(filepath.Join(store, sign)))
	if missing := <-answer; !slices.Equal(missing, []string{f.SHA256}) {
		t.Errorf("the missing files are %q", missing)
	}
	_, err := os.Stat(entry)
	must(t, err)
	wantFiles(t, filepath.Join(store, sharing.Dir, "tidying"))
}

// storeInputs writes the results of a study with a large table as its pods do, and returns the
// bytes that as-run.inputs.zip has outside a store.
func storeInputs(t *testing.T, o session.Options, bundle []byte, results string) []byte {
	t.Helper()
	dir := t.TempDir()
	a, err := scenario.BundleAsRun(bundle, scenario.Options{Models: o.Models, Tables: scenario.InPlace})
	must(t, err)
	_, err = a.Write(dir)
	must(t, err)
	whole, err := os.ReadFile(filepath.Join(dir, asrun.Inputs))
	must(t, err)
	f, err := os.OpenFile(filepath.Join(dir, asrun.Inputs), os.O_WRONLY, 0)
	must(t, err)
	must(t, tablestore.LeaveOutShared(t.Context(), results, f))
	must(t, f.Close())
	writeFiles(t, dir, fileSet{summary.File: runSummary})
	to, err := archive.OpenResults(t.Context(), results)
	must(t, err)
	defer to.Close()
	for _, name := range []string{asrun.Scenario, asrun.Inputs, summary.File} {
		data, err := os.ReadFile(filepath.Join(dir, name))
		must(t, err)
		must(t, to.Put(t.Context(), name, bytes.NewReader(data), int64(len(data))))
	}
	return whole
}

func TestFetchTakesLargeTablesFromThisMachine(t *testing.T) {
	o, bundle := largeScenario(t)
	table := scenario.LargeTables(bundle)[0]
	s, j, _ := finished(t)
	dir := t.TempDir()
	var asked []string
	s.before = func(_ http.ResponseWriter, r *http.Request, _ string) bool {
		if command := r.URL.Query()["command"]; len(command) > 4 && command[3] == "get" {
			s.locked(func() { asked = command[5:] })
		}
		return false
	}
	u := &Upload{Name: "scenario-0123456789/s.simnode", Data: bundle, Tables: scenario.InPlace}
	must(t, s.Upload(t.Context(), s.release(), u))
	results := filepath.Join(s.store, "town", resultsDir)
	whole := storeInputs(t, o, bundle, results)
	if kept, _ := DescribePlace(t.Context(), filepath.Dir(results)); kept.Bytes > table.Bytes/10 {
		t.Errorf("the study has a copy of its table: %+v", kept)
	}
	o.File = filepath.Join(results, asrun.Scenario)
	_, err := session.Load(t.Context(), o)
	must(t, err)

	fetch := func(dir string, without ...string) {
		t.Helper()
		_, err := s.Fetch(t.Context(), j, dir)
		must(t, err)
		got, _ := os.ReadFile(filepath.Join(dir, asrun.Inputs))
		s.locked(func() {
			if !bytes.Equal(got, whole) || !slices.Equal(asked, without) {
				t.Errorf("got %d of %d bytes, without %q", len(got), len(whole), asked)
			}
		})
	}
	fetch(dir, table.SHA256)
	must(t, os.WriteFile(table.Shown, bytes.Repeat([]byte("y"), int(table.Bytes)), 0o600))
	fetch(t.TempDir())
	// An earlier release has stored the whole file.
	must(t, os.WriteFile(filepath.Join(results, asrun.Inputs), whole, 0o600))
	fetch(dir, table.SHA256)
	var stream bytes.Buffer
	must(t, SendResults(t.Context(), results, []string{table.SHA256}, &stream))
	if int64(stream.Len()) > table.Bytes/10 {
		t.Errorf("the pod sends %d bytes", stream.Len())
	}
}

//simnode:norace other tests upload in the same way
func TestEarlierImageIsRefusedSharedFiles(t *testing.T) {
	s := newServer(t)
	s.earlier = true
	err := s.Upload(t.Context(), s.release(), &Upload{Files: []tablestore.SharedFile{sharedText("a program", new(0))}})
	if err == nil || !strings.Contains(err.Error(), "specify an image of this version") {
		t.Errorf("with a shared file: %v", err)
	}
}
