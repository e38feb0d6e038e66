package client

import (
	"archive/tar"
	"bytes"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

func writeFiles(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		_ = os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o777)
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
}

func wantFiles(t *testing.T, dir string, want ...string) {
	t.Helper()
	entries, _ := os.ReadDir(dir)
	var got []string
	for _, e := range entries {
		if e.Name() != written.Record {
			got = append(got, e.Name())
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s has %q, want %q", dir, got, want)
	}
}

// finished returns a server with a job that is done, and an output directory with an earlier run.
func finished(t *testing.T) (s *server, j *Job, dir string) {
	s, dir = newServer(t), filepath.Join(t.TempDir(), "out")
	s.start(Created)
	s.end("Complete", "")
	j, err := s.Status(t.Context(), "town")
	if err != nil || j.State != Done {
		t.Fatal(j, err)
	}
	s.forget()
	writeFiles(t, dir, map[string]string{"old.csv": "", "notes.txt": "", summary.File: `{"digest": "old", "outputs": ["old.csv", "summary.json"]}`})
	return s, j, dir
}

//simnode:race kubernetes
func TestFetch(t *testing.T) {
	s, j, dir := finished(t)
	if _, err := s.Fetch(t.Context(), j, dir); err == nil || !strings.Contains(err.Error(), "has no summary.json") {
		t.Errorf("without results: %v", err)
	}
	s.wrote("POST pods/town", "DELETE pods/town")

	large := strings.Repeat("1,2\n", 100_000)
	writeFiles(t, filepath.Join(s.store, "town", "results"), map[string]string{
		summary.File: `{"digest": "abc"}`, "trips.csv": large, ".lock": "", "x.csv.partial": "", "ledger/a.json": "",
	})
	text, err := s.Fetch(t.Context(), j, dir)
	if err != nil {
		t.Fatal(err)
	}
	s.wrote("POST pods/town", "DELETE pods/town")
	wantFiles(t, dir, ".lock", "notes.txt", summary.File, "trips.csv")
	got, _ := summary.Parse(text)
	data, _ := os.ReadFile(filepath.Join(dir, "trips.csv"))
	if got.Digest != "abc" || !slices.Equal(got.Outputs, []string{filepath.Join(dir, "trips.csv"), filepath.Join(dir, summary.File)}) || string(data) != large {
		t.Errorf("summary %s; %d bytes", text, len(data))
	}
}

func TestFetchBringsTheScenarioAsItRan(t *testing.T) {
	s, j, dir := finished(t)
	writeFiles(t, dir, map[string]string{asrun.Scenario: string(asrun.Seal([]byte("earlier\n")))})
	writeFiles(t, filepath.Join(s.store, "town", "results"), map[string]string{
		summary.File: `{"digest": "abc"}`, asrun.Scenario: "fetched", "other.yaml": "", "trips.csv": "",
	})
	if _, err := s.Fetch(t.Context(), j, dir); err != nil {
		t.Fatal(err)
	}
	wantFiles(t, dir, ".lock", asrun.Scenario, "notes.txt", summary.File, "trips.csv")
	if data, _ := os.ReadFile(filepath.Join(dir, asrun.Scenario)); string(data) != "fetched" {
		t.Errorf("the scenario is %q", data)
	}
}

func TestBadStreamChangesNothing(t *testing.T) {
	stream := func(headers ...tar.Header) []byte {
		var b bytes.Buffer
		w := tar.NewWriter(&b)
		for _, h := range headers {
			_ = w.WriteHeader(&h)
			_, _ = w.Write([]byte("{}")[:h.Size])
		}
		_ = w.Close()
		return b.Bytes()
	}
	good, last := tar.Header{Name: "a.csv", Size: 2}, tar.Header{Name: summary.File, Size: 2}
	s, j, dir := finished(t)
	for name, data := range map[string][]byte{
		"parent":     stream(tar.Header{Name: "../a.csv"}, last),
		"absolute":   stream(tar.Header{Name: filepath.Join(dir, "a.csv")}, last),
		"backslash":  stream(tar.Header{Name: `..\a.csv`}, last),
		"no result":  stream(tar.Header{Name: "notes.txt"}, last),
		"link":       stream(tar.Header{Name: "a.csv", Typeflag: tar.TypeSymlink, Linkname: "notes.txt"}, last),
		"twice":      stream(good, good, last),
		"no summary": stream(good),
		"cut short":  stream(good, last)[:3*512+1],
		"no JSON":    stream(good, tar.Header{Name: summary.File}),
	} {
		s.locked(func() { s.sends = data })
		if _, err := s.Fetch(t.Context(), j, dir); err == nil {
			t.Errorf("%s: no error", name)
		}
		s.wrote("POST pods/town", "DELETE pods/town")
		wantFiles(t, dir, ".lock", "notes.txt", "old.csv", summary.File)
		wantFiles(t, filepath.Dir(dir), "out")
	}
}

//simnode:race kubernetes
func TestUploadComesBeforeTheJob(t *testing.T) {
	s := newServer(t)
	u := &Upload{Name: "large.simnode", Data: bytes.Repeat([]byte{0, 255}, 100_000)}
	s.set("persistentvolumeclaims/c", "status.phase", "Bound")
	if _, err := s.Apply(t.Context(), s.release("shape=sweep", "storage.existingClaim=c", "networkPolicy.enabled=false"), u, true); err != nil {
		t.Fatal(err)
	}
	s.wrote("POST pods/town", "DELETE pods/town", "POST jobs/town")
	if data, err := os.ReadFile(filepath.Join(s.store, "town", u.Name)); !bytes.Equal(data, u.Data) {
		t.Errorf("%d bytes arrived; %v", len(data), err)
	}

	stream, _ := packFile(u.Data)
	if err := ReceiveFile(t.Context(), filepath.Join(s.store, "town", "cut"), io.LimitReader(stream, 1024)); err == nil {
		t.Error("half a file was accepted")
	}
	wantFiles(t, filepath.Join(s.store, "town"), u.Name)
}

func TestSplitPlace(t *testing.T) {
	parent, name, query := splitPlace("s3://bucket/town/results?endpoint=http://store/")
	if parent != "s3://bucket/town/" || name != "results" || query != "?endpoint=http://store/" {
		t.Errorf("%q, %q, %q", parent, name, query)
	}
}

func TestTransferPodIsNoRank(t *testing.T) {
	objects := newServer(t).release("podLabels.identity=store", "storage.url=s3://b/p?region=r", "storage.credentialsSecret=keys")
	job, err := identify(unstructured.Unstructured{Object: objects[len(objects)-1]})
	if err != nil {
		t.Fatal(err)
	}
	job.Spec.Template.Labels["batch.kubernetes.io/controller-uid"] = "uid"
	p, err := transferPod(place{job: job})
	if err != nil {
		t.Fatal(err)
	}
	if p.Labels[instanceLabel] != "" || p.Labels["batch.kubernetes.io/controller-uid"] != "" || p.Labels["identity"] != "store" {
		t.Errorf("labels %v", p.Labels)
	}
	c := p.Spec.Containers[0]
	if *p.Spec.ActiveDeadlineSeconds <= 0 || !*p.Spec.SecurityContext.RunAsNonRoot || c.SecurityContext == nil || c.LivenessProbe != nil || len(c.EnvFrom) != 1 {
		t.Errorf("spec %+v", p.Spec)
	}
}

//simnode:race kubernetes
func TestFetchWaitsForAnotherToTheSameDirectory(t *testing.T) {
	s, dir := newServer(t), t.TempDir()
	first, err := saved.LockOutput(dir)
	if err != nil {
		t.Fatal(err)
	}
	s.notify = func(string) { first.Close() }
	second, err := s.lockOutput(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	second.Close()
}

func TestFetchKeepsAUsersFileAndTheFetchedResults(t *testing.T) {
	s, j, dir := finished(t)
	writeFiles(t, dir, map[string]string{"trips.csv": "mine"})
	writeFiles(t, filepath.Join(s.store, "town", "results"), map[string]string{
		summary.File: `{"digest": "abc"}`, "trips.csv": "fetched",
	})
	if _, err := s.Fetch(t.Context(), j, dir); !usage.Is(err) || !strings.Contains(err.Error(), "trips.csv") {
		t.Errorf("got %v, want a refusal that names trips.csv", err)
	}
	wantFiles(t, dir, ".lock", written.Aside, "notes.txt", "old.csv", summary.File, "trips.csv")
	wantFiles(t, filepath.Join(dir, written.Aside), summary.File, "trips.csv")
	if data, _ := os.ReadFile(filepath.Join(dir, "trips.csv")); string(data) != "mine" {
		t.Errorf("the user's file holds %q", data)
	}
}
