package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/session"
)

const flock = `model: platforms
end: 10 min
sides: [blue, red]
places: {barn: [1 km, 2 km]}
areas:
  field: {centre: barn, radius: 3 km}
  yard: {west: 0 m, east: 50 m, south: 10 m, north: 90 m}
routes: {round: [barn, [0 m, 5 m]]}
templates:
  drone:
    side: red
    parts:
      move: {is: mover, speed: 60 km/h}
      eye: {is: sensor, range: 2 km, sees: [sheep]}
    rules:
      - {on: start, do: move.wander(field)}
  sheep: {}
platforms:
  - {template: drone, name: ada, at: [5 m, 6 m, 7 m]}
  - {template: sheep, count: 4, in: field}
`

// editor is a client of the editor of a file.
type editor struct {
	t                    *testing.T
	path, address, token string
}

type savedFile struct {
	Exists                                 bool
	ID, Text, Revision, Inputs, Unreadable string
}

func writeFile(t *testing.T, path, content string) {
	t.Helper()
	check(t, os.WriteFile(path, []byte(content), 0o644))
}

func openEditor(t *testing.T, path string) *editor {
	t.Helper()
	// All editors of a test share one directory for their histories, which goes with the test.
	t.Setenv("XDG_CONFIG_HOME", filepath.Dir(t.TempDir()))
	v, err := session.OpenEditor("127.0.0.1:0", path, models.All())
	check(t, err)
	t.Cleanup(v.Close)
	return &editor{t, path, v.Address, v.Token}
}

func editText(t *testing.T, content string) *editor {
	path := filepath.Join(t.TempDir(), "s.yaml")
	writeFile(t, path, content)
	return openEditor(t, path)
}

// send returns the status and the body of an answer. header holds names and values in turn.
func (e *editor) send(method, path, body string, header ...string) (int, string) {
	r, _ := http.NewRequestWithContext(e.t.Context(), method, "http://"+e.address+path, strings.NewReader(body))
	r.Header.Set("Authorization", "Bearer "+e.token)
	for pair := range slices.Chunk(header, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	r.Close = true
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return 0, err.Error()
	}
	defer response.Body.Close()
	data, _ := io.ReadAll(response.Body)
	return response.StatusCode, string(data)
}

func ask[A any](e *editor, method, call string) (answer A) {
	e.t.Helper()
	status, body := e.send(method, "/edit/"+call, "")
	if err := json.Unmarshal([]byte(body), &answer); status != 200 || err != nil {
		e.t.Fatalf("%s: status %d, %v: %.300s", call, status, err, body)
	}
	return answer
}

func (e *editor) file() savedFile { return ask[savedFile](e, "GET", "file") }

func (e *editor) save(text, base string) (int, string) {
	body, _ := json.Marshal(map[string]string{"text": text, "base": base})
	return e.send("POST", "/edit/save", string(body))
}

func (e *editor) mustSave(text string) {
	e.t.Helper()
	status, body := e.save(text, e.file().Revision)
	var answer savedFile
	_ = json.Unmarshal([]byte(body), &answer) // the comparison fails
	if now := e.file(); status != 200 || now.Text != text || now != answer {
		e.t.Fatalf("save: status %d, %.300s; the file is %+v", status, body, now)
	}
}

// holds checks the bytes of the file, and that nothing lies beside it.
func (e *editor) holds(content string) {
	e.t.Helper()
	data, err := os.ReadFile(e.path)
	if beside, _ := os.ReadDir(filepath.Dir(e.path)); err != nil || string(data) != content || len(beside) != 1 {
		e.t.Fatalf("the file has %q, not %q (%v); the directory has %v", data, content, err, beside)
	}
}

func TestEditorKeepsLineEndsAndSavesUTF8(t *testing.T) {
	const text = "# Zürich – 5 €\r\nmodel: platforms\nend: 1 h\r\n"
	for from, mark := range map[encoding.Encoding]string{
		unicode.UTF8: "", unicode.UTF8BOM: "\ufeff",
		unicode.UTF16(unicode.LittleEndian, unicode.UseBOM): "", unicode.UTF16(unicode.BigEndian, unicode.UseBOM): "",
	} {
		encoded, err := from.NewEncoder().String(text)
		check(t, err)
		e := editText(t, encoded)
		if got := e.file(); got.Text != text {
			t.Fatalf("%v: %+v", from, got)
		}
		for _, next := range []string{"model: platforms\r\n", text} {
			e.mustSave(next)
			e.holds(mark + next)
		}
	}
}

func TestEditorRefusesWhatItCannotKeep(t *testing.T) {
	for _, c := range []struct{ content, text, says string }{
		{"title: Z\xfcrich\n", "a: b\n", "line 1: byte 0xfc is not valid UTF-8"},
		{"PK\x03\x04", "a: b\n", "zip archive"},
		{"a: b\n", "a: \x00\n", "cannot hold"},
		{"a: b\n", "<html>", "cannot hold"},
		{"a: b\n", strings.Repeat("#", 4<<20+1), "4 MiB"},
	} {
		e := editText(t, c.content)
		if status, body := e.save(c.text, e.file().Revision); status != 400 || !strings.Contains(body, c.says) {
			t.Errorf("%q: status %d: %.200s", c.content, status, body)
		}
		e.holds(c.content)
	}
}

func TestEditorKeepsPermissionsAndLinks(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("needs the permissions of Unix")
	}
	target := editText(t, "a: b\n")
	check(t, os.Chmod(target.path, 0o662))
	link := filepath.Join(t.TempDir(), "link.yaml")
	check(t, os.Symlink(target.path, link))
	e := openEditor(t, link)
	const hostile = "title: \"</script><img src=x onerror=alert(1)> \\\" \u2028 😀 %s ../x\"\n"
	e.mustSave(hostile)
	target.holds(hostile)
	if info, err := os.Stat(target.path); err != nil || info.Mode() != 0o662 {
		t.Errorf("the file is %v (%v)", info, err)
	}
	check(t, os.Chmod(target.path, 0o444))
	for _, says := range []string{"read-only", "a broken link"} {
		if status, body := e.save("c: d\n", e.file().Revision); status != 400 || !strings.Contains(body, says) {
			t.Errorf("status %d: %s", status, body)
		}
		_ = os.Remove(target.path) // for the second round
	}
}

//simnode:race
func TestOnlyOneSaveOfARevisionSucceeds(t *testing.T) {
	e := openEditor(t, filepath.Join(t.TempDir(), "s.yaml"))
	missing := e.file()
	statuses := make([]int, 6)
	var saves sync.WaitGroup
	for i := range statuses {
		saves.Go(func() { statuses[i], _ = e.save(fmt.Sprint("seed: ", i), missing.Revision) })
	}
	saves.Wait()
	e.holds(fmt.Sprint("seed: ", slices.Index(statuses, 200)))
	slices.Sort(statuses)
	if missing.Exists || missing.Unreadable != "" || fmt.Sprint(statuses) != "[200 409 409 409 409 409]" {
		t.Errorf("%+v, then %v", missing, statuses)
	}
	known := e.file().Revision
	writeFile(t, e.path, "seed: 9")
	if status, _ := e.save("seed: 8", known); status != 409 {
		t.Errorf("status %d", status)
	}
	e.holds("seed: 9")
}

//simnode:race
func TestEditorFollowsOtherPrograms(t *testing.T) {
	e := editText(t, "seed: 1\n")
	known := e.file().Revision
	writeFile(t, e.path+"~", "seed: 2\n")
	check(t, os.Rename(e.path+"~", e.path))
	next := ask[savedFile](e, "GET", "file?known="+known)
	if next.Text != "seed: 2\n" {
		t.Errorf("%+v", next)
	}
	// An empty file is believed only after a while, in which a program may finish saving.
	writeFile(t, e.path, "")
	began := time.Now()
	if got := ask[savedFile](e, "GET", "file?known="+next.Revision); got.Text != "" || !got.Exists || time.Since(began) < 400*time.Millisecond {
		t.Errorf("%+v after %v", got, time.Since(began))
	}
}

func TestARestartedEditorPointsOutAStaleSave(t *testing.T) {
	type history struct {
		Stamp   string
		Lacking []struct{ ID int }
	}
	first := editText(t, "seed: 1\n")
	first.mustSave("seed: 2\n")
	writeFile(t, first.path, "seed: 1\nend: 1 h\n")
	e := openEditor(t, first.path)
	found := ask[struct{ History history }](e, "GET", "file").History
	if len(found.Lacking) != 1 {
		t.Fatalf("%+v", found)
	}
	id := found.Lacking[0].ID
	e.send("POST", "/edit/dismiss", fmt.Sprintf(`{"ids": [%d]}`, id))
	follow := "file?known=" + e.file().Revision + "&history=" + found.Stamp
	if now := ask[struct{ History history }](e, "GET", follow).History; len(now.Lacking) != 0 {
		t.Errorf("after dismissing: %+v", now)
	}
	if got := ask[savedFile](e, "GET", fmt.Sprint("version?id=", id)); got.Text != "seed: 2\n" {
		t.Errorf("the overwritten version is %q", got.Text)
	}
	e.holds("seed: 1\nend: 1 h\n")
}

func TestEditorFollowsAnIncludedFile(t *testing.T) {
	e := editText(t, "include: lib.yaml\n"+flock)
	e.survey()
	before := e.file()
	library := filepath.Join(filepath.Dir(e.path), "lib.yaml")
	// The file keeps changing, since a call notices only a change after its beginning.
	defer wait.Beside(t.Context(), func(ctx context.Context) {
		text := "#"
		for range wait.Poll(ctx, 10*time.Millisecond) {
			text += "#"
			_ = os.WriteFile(library, []byte(text), 0o644) // the answer would show a failure
		}
	})()
	if got := ask[savedFile](e, "GET", "file?known="+before.Revision); got.Inputs == before.Inputs || got.Revision != before.Revision {
		t.Errorf("%+v, then %+v", before, got)
	}
}

func TestEditorRefusesThePageOfAnotherFile(t *testing.T) {
	first := editText(t, flock)
	second := editText(t, flock)
	opened := first.file()
	save := fmt.Sprintf(`{"text": "a: b", "base": %q}`, opened.Revision)
	for call, method := range map[string]string{"file": "GET", "survey": "GET", "save": "POST", "run": "POST"} {
		status, body := second.send(method, "/edit/"+call+"?file="+opened.ID, save)
		if status != 404 || !strings.Contains(body, second.path) {
			t.Errorf("%s: status %d: %s", call, status, body)
		}
	}
	second.holds(flock)

	t.Chdir(filepath.Dir(first.path))
	restarted := openEditor(t, filepath.Base(first.path))
	if status, body := restarted.send("POST", "/edit/save?file="+opened.ID, save); status != 200 {
		t.Errorf("the same file by another path: status %d: %s", status, body)
	}
	first.holds("a: b")
}

func TestEditorHasTheGuardsOfTheView(t *testing.T) {
	e := editText(t, flock)
	save := fmt.Sprintf(`{"text": "a: b", "base": %q}`, e.file().Revision)
	for _, c := range []struct {
		want               int
		method, path, body string
		header             []string
	}{
		{401, "GET", "/edit/file", "", []string{"Authorization", ""}},
		{401, "POST", "/edit/save", save, []string{"Authorization", "Bearer 0123456789abcdef"}},
		{403, "POST", "/edit/save", save, []string{"Origin", "http://other.example"}},
		{403, "POST", "/edit/run", "", []string{"Sec-Fetch-Site", "same-site"}},
		{405, "GET", "/edit/save", save, nil},
		{405, "GET", "/edit/run", "", nil},
		{400, "POST", "/edit/save", `{"text": "a: b"}`, nil},
		{400, "POST", "/edit/save", "[", nil},
		{401, "GET", "/edit/version?id=1", "", []string{"Authorization", ""}},
		{400, "GET", "/edit/version?id=../index", "", nil},
		{400, "GET", "/edit/version?id=99", "", nil},
		{405, "GET", "/edit/keep", save, nil},
		{400, "POST", "/edit/keep", "{}", nil},
		{400, "POST", "/edit/dismiss", "[", nil},
		{400, "GET", "/edit/coverage?select=x", "", nil},
		{404, "POST", "/jobs/job-1/view/save", save, nil},
		{404, "GET", "/edit/other", "", nil},
	} {
		if status, body := e.send(c.method, c.path, c.body, c.header...); status != c.want {
			t.Errorf("%+v: status %d: %s", c, status, body)
		}
	}
	// The server may close the connection before its refusal is read.
	if status, _ := e.send("POST", "/edit/save", save+strings.Repeat(" ", 8<<20)); status == 200 {
		t.Error("a body beyond the limit was taken")
	}
	e.holds(flock)
	v, err := session.OpenView("127.0.0.1:0", nil)
	check(t, err)
	defer v.Close()
	if status, _ := (&editor{t: t, address: v.Address}).send("GET", "/edit/file", ""); status != 404 {
		t.Errorf("a plain view answers with status %d", status)
	}
}

func TestEditorNamesWhatIsNoFile(t *testing.T) {
	dir := t.TempDir()
	for path, says := range map[string]string{"rescue": "examples rescue", dir: "is a directory", filepath.Join(dir, "no", "s.yaml"): "create it"} {
		if _, err := session.OpenEditor("127.0.0.1:0", path, models.All()); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%s: %v", path, err)
		}
	}
}

func TestARunFromTheEditorHasTheDigestOfTheFile(t *testing.T) {
	for _, text := range []string{flock, "model: phold\nend: 2 s\nparams: {entities: 20}\n"} {
		e := editText(t, text)
		t.Chdir(filepath.Dir(e.path))
		ask[struct{}](e, "POST", "run")
		id := ask[struct{ Job string }](e, "POST", "run").Job
		client, err := api.NewClient(api.ClientOptions{Address: e.address})
		check(t, err)
		defer client.Close()
		if _, jobs, err := client.Status(t.Context(), ""); err != nil || len(jobs) != 1 || jobs[0].ID != id || jobs[0].Phase != control.Paused {
			t.Fatalf("the jobs are %+v (%v)", jobs, err)
		}
		job := session.Attach(client, id)
		check(t, job.Continue(t.Context()))
		got, err := job.Wait(t.Context())
		check(t, err)
		e.holds(text)
		want, err := session.Start(t.Context(), session.Options{Models: models.All(), File: e.path, Out: t.TempDir()}).Wait(t.Context())
		check(t, err)
		if got.Digest != want.Digest {
			t.Errorf("digest %s, not %s", got.Digest, want.Digest)
		}
		e.mustSave(text + "first: 1\nsecond: 2\n")
		if status, body := e.send("POST", "/edit/run", ""); status != 400 || !strings.Contains(body, "first") || strings.Contains(body, "second") {
			t.Errorf("status %d: %s", status, body)
		}
	}
}
