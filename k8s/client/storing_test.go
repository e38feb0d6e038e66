package client

import (
	"bytes"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/sharing"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/summary"
)

const (
	fullStore   = "archive /store/town is full: " + diagnosis.FullStoreMark
	troubleLine = "checkpoints are not stored: " + fullStore + diagnosis.RetryMark + "\n"
)

func TestStatusSaysWhileCheckpointsAreNotStored(t *testing.T) {
	s := newServer(t)
	s.start(Created)
	s.run()
	s.setPod(pod("town-0", 0, "n", process("running", object{})))
	s.setPod(pod("town-1", 1, "n", process("running", object{})))
	for log, want := range map[string]int{
		"12 %  1h of 8h\n": 0,
		troubleLine + troubleLine + "12 %  1h of 8h\n": 1,
		troubleLine + diagnosis.RecoveredMark + "\n":   0,
	} {
		s.locked(func() { s.logs["town-0"] = log })
		j, err := s.Status(t.Context(), "town")
		must(t, err)
		must(t, s.Inspect(t.Context(), j))
		if got := strings.Count(strings.Join(j.Messages, "\n"), "is full: free some space with k8s prune"); got != want {
			t.Errorf("after the log %q, the messages are %q", log, j.Messages)
		}
	}
}

func TestStatusShowsTheLastProgressOfARunningJob(t *testing.T) {
	for shape, c := range map[string]struct{ log, want string }{
		"run":   {"12 %  1h of 8h\n25 %  2h of 8h\ntime=now level=INFO\n", "25 %  2h of 8h"},
		"sweep": {"1,200 runs, 3 s left\n", "part 0: 1,200 runs, 3 s left"},
	} {
		s := startStored(t, nil, "shape="+shape)
		s.setPod(pod("town-0", 0, "n", process("running", object{})))
		s.locked(func() { s.logs["town-0"] = c.log })
		if got := s.inspected(accessWith()).Progress; got != c.want {
			t.Errorf("%s: got %q, want %q", shape, got, c.want)
		}
	}
}

func TestTheResultsOfAnEarlierJobAreFoundAfterAFailure(t *testing.T) {
	finished := union(fileSet{summaryKey: runSummary}, by("a", attempt(1, "earlier", "town-0", 0, "")))
	for _, code := range []int{codeFailed, codeBadUsage, killed} {
		s := startStored(t, union(finished, by("b", attempt(2, "uid", "town-0", code, "fuse"))))
		s.end(conditionFailed, "")
		j := s.inspected(accessWith())
		s.ReadStore(t.Context(), j)
		if j.State != Failed || j.Stored == nil || !j.Stored.HasResults {
			t.Errorf("after exit code %d: %+v", code, j)
		}
	}
}

func TestTheFetchedSummaryAdvisesOnAFullStore(t *testing.T) {
	s, j, dir := finished(t)
	writeFiles(t, s.store, fileSet{"town/" + summaryKey: `{"digest": "abc", "unarchived": "` + fullStore + `"}`})
	text, err := s.Fetch(t.Context(), j, dir)
	must(t, err)
	got, err := summary.Parse(text)
	must(t, err)
	var shown strings.Builder
	must(t, got.Print(&shown, summary.Short))
	if !strings.Contains(shown.String(), "is full: free some space with k8s prune") {
		t.Error(shown.String())
	}
}

// programFile returns a program with the given content.
func programFile(content []byte) tablestore.SharedFile {
	write := func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	}
	return tablestore.SharedFile{SHA256: stored.Hash(content), Bytes: int64(len(content)), Program: true, Write: write}
}

func TestATableThatCannotBeStoredIsReadToItsEnd(t *testing.T) {
	f := programFile(make([]byte, 1<<20))
	var stream bytes.Buffer
	must(t, writeTable(&stream, f))
	dir := t.TempDir()
	writeFiles(t, dir, fileSet{"store": "no directory"})
	err := ReceiveTable(t.Context(), filepath.Join(dir, "store", f.SHA256), &stream)
	if err == nil || stream.Len() > 0 {
		t.Errorf("the error is %v, and the sender is left with %d bytes", err, stream.Len())
	}
}

func TestAJobAndItsProgramOutliveAFailedUpload(t *testing.T) {
	s := newServer(t)
	replace := func(values string, f tablestore.SharedFile) error {
		objects, order := s.prepare(request{values: values})
		_, err := s.CarryOut(t.Context(), order, objects, &Upload{Files: []tablestore.SharedFile{f}}, false)
		return err
	}
	isStored := func(f tablestore.SharedFile) bool {
		_, err := os.Stat(filepath.Join(s.store, sharing.Dir, filesDir, f.SHA256))
		return err == nil
	}
	isDeleted := func() (found bool) {
		s.locked(func() { found = slices.Contains(s.writes, "DELETE jobs/town") })
		return found
	}
	old := programFile([]byte("old"))
	must(t, replace("ranks=2", old))
	longAgo, err := json.Marshal(sharing.Note{Depth: 1, Program: true})
	must(t, err)
	writeFiles(t, s.store, fileSet{"town/" + sharing.Notes + "/" + old.SHA256: string(longAgo)})

	next := programFile([]byte("new"))
	damaged := next
	damaged.Write = old.Write
	if err := replace("ranks=3", damaged); err == nil || isDeleted() || !isStored(old) {
		t.Fatalf("the error is %v; the job is deleted: %t; its program is stored: %t", err, isDeleted(), isStored(old))
	}
	must(t, replace("ranks=3; storage.size=20Gi", next))
	if !isDeleted() || !isStored(next) || isStored(old) {
		t.Errorf("the job is deleted: %t; stored are the new program: %t, and the old: %t",
			isDeleted(), isStored(next), isStored(old))
	}
}
