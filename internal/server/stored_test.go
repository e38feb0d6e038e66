package server

import (
	"archive/zip"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/summary"
)

func TestAStoredJobRecordGivesItsResults(t *testing.T) {
	t.Parallel()
	where := t.TempDir()
	n := testNode(t, "a", func(c *Config) { c.Archive = where })
	// A node looks only for the records of job IDs that its cluster has assigned. This job waits.
	id := submit(t, client(t, n), file(t, "model: probe\n"), control.Spec{Nodes: 99})
	z, err := zip.OpenReader("testdata/stored/5e4d374/job-1.zip")
	must(t, err)
	must(t, errors.Join(os.CopyFS(filepath.Join(where, n.exec.runName(id)), z), z.Close()))

	record, err := n.archivedRecord(t.Context(), id)
	if err != nil || record == nil {
		t.Fatalf("got the record %v, %v", record, err)
	}
	job, r := record.Job, record.Result
	if job.ID != id || job.Name != "s.yaml" || job.Phase != control.Done || job.Submitted != 1798696173431 {
		t.Errorf("got the job %+v", job)
	}
	if r.Recorder != "a" || r.Events != 393 || r.Reached != 10e9 || len(r.Files) != 7 {
		t.Errorf("got the result %+v", r)
	}
	s, err := summary.Parse([]byte(r.Summary))
	must(t, err)
	if want := "ee6584231fa00f1d"; s.Digest != want {
		t.Errorf("got the digest %s, want %s", s.Digest, want)
	}
	for _, f := range r.Files {
		content, err := n.openArchived(t.Context(), record, f.Name)
		must(t, err)
		data, err := io.ReadAll(content)
		must(t, errors.Join(err, content.Close()))
		if got, want := stored.Hash(data), record.Hashes[f.Name]; got != want || int64(len(data)) != f.Size {
			t.Errorf("%s: got %d bytes with the hash %s, want %d with %s", f.Name, len(data), got, f.Size, want)
		}
	}
}
