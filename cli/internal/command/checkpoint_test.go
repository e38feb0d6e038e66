package command

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/saved"
)

func decode(t testing.TB, r result, to any) {
	t.Helper()
	if err := json.Unmarshal([]byte(r.stdout), to); err != nil || r.code != Done || r.stderr != "" {
		t.Fatalf("exit %d, %v: %s%s", r.code, err, r.stdout, r.stderr)
	}
}

// The checkpoint commands give consistent accounts of a run's checkpoints.
func TestCheckpointCommands(t *testing.T) {
	t.Parallel()
	dir := suspended(t, endless, 2)
	data := filepath.Join(dir, "d")
	list := listed(t, data)
	last, before := list[len(list)-1], list[len(list)-2]
	if last.Parent != before.Number || last.At <= before.At || last.Entities != 20 || last.Events == 0 || last.WrittenBytes == 0 || last.Nodes != 1 || last.Regions == 0 || before.GivenUp {
		t.Errorf("%+v after %+v", last, before)
	}
	if _, err := time.Parse(time.RFC3339, last.Written); err != nil {
		t.Error(err)
	}
	text := simnode(t.Context(), "checkpoint", "ls", data)
	if text.code != Done || !strings.Contains(text.stdout, last.Digest) || !strings.HasPrefix(text.stdout, "NUMBER  AT ") {
		t.Errorf("exit %d: %s%s", text.code, text.stdout, text.stderr)
	}

	var entity entityJSON
	decode(t, simnode(t.Context(), "checkpoint", "show", data, "7", "-o", "json"), &entity)
	if entity.Entity != 7 || entity.Kind != "counter" || entity.Checkpoint != last.Number || entity.At != last.At || !strings.Contains(entity.State, "N:") ||
		entity.Position == nil || entity.Position[0] != 60 || entity.Last > last.At || entity.Sequence == 0 {
		t.Errorf("%+v", entity)
	}
	pending := uint64(0)
	for id := range 20 {
		var x entityJSON
		decode(t, simnode(t.Context(), "checkpoint", "show", data, fmt.Sprint(id+1), "-o", "json", "--at", fmt.Sprint(last.Number)), &x)
		for _, p := range x.Pending {
			pending++
			if p.Time < last.At || p.Event != "tick" || p.From == 0 {
				t.Errorf("%+v waits for entity %d at %g", p, id+1, last.At)
			}
		}
	}
	if pending != last.Events {
		t.Errorf("%d events are pending by entity, and %d in all", pending, last.Events)
	}
	if r := simnode(t.Context(), "checkpoint", "show", data, "7"); r.code != Done || !strings.Contains(r.stdout, "kind        counter\n") || !strings.Contains(r.stdout, "position    60, 0, 0\n") {
		t.Errorf("exit %d: %s%s", r.code, r.stdout, r.stderr)
	}

	var d struct {
		Added, Removed, Changed struct {
			Count int
			First []uint64
		}
		Same int `json:"unchanged"`
	}
	decode(t, simnode(t.Context(), "checkpoint", "diff", data, fmt.Sprint(before.Number), fmt.Sprint(last.Number), "--limit", "2", "-o", "json"), &d)
	if d.Changed.Count+d.Same != 20 || d.Changed.Count == 0 || len(d.Changed.First) > 2 || d.Added.Count+d.Removed.Count != 0 {
		t.Errorf("%+v", d)
	}
	decode(t, simnode(t.Context(), "checkpoint", "diff", data, "latest", "latest", "-o", "json"), &d)
	if d.Same != 20 {
		t.Errorf("with itself: %+v", d)
	}
	if r := simnode(t.Context(), "checkpoint", "diff", data, fmt.Sprint(before.Number), "latest"); r.code != Done || !strings.Contains(r.stdout, "changed") {
		t.Errorf("exit %d: %s%s", r.code, r.stdout, r.stderr)
	}

	var verified struct {
		Intact      bool
		Checkpoints []saved.Verdict
	}
	decode(t, simnode(t.Context(), "checkpoint", "verify", data, "-o", "json"), &verified)
	if !verified.Intact || len(verified.Checkpoints) != len(list) {
		t.Errorf("%+v", verified)
	}
	var pruned struct {
		Removed []uint64
		Kept    int
	}
	decode(t, simnode(t.Context(), "checkpoint", "prune", data, "--keep", "1", "-o", "json"), &pruned)
	if pruned.Kept != 1 || len(pruned.Removed) != len(list)-1 || len(numbers(t, data)) != 1 {
		t.Errorf("%+v", pruned)
	}
}

// The digest of a checkpoint is that of a run that ends at its time.
func TestDigestOfACheckpointIsThatOfARunThatEndsThere(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	dir := suspended(t, endless, 1)
	c := listed(t, filepath.Join(dir, "d"))[0]
	r := simnode(t.Context(), "run", filepath.Join(dir, "s.yaml"), "--end", fmt.Sprintf("%.9f s", c.At), "--record", "off", "-o", "json", "--no-progress")
	if r.code != Done || !strings.Contains(r.stdout, `"digest": "`+c.Digest+`"`) {
		t.Errorf("exit %d: no %s in %s%s", r.code, c.Digest, r.stdout, r.stderr)
	}
}

// Verify detects a change to any stored file, and resume refuses it without modifying anything.
func TestBitFlipIsDetectedAndRefused(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Parallel()
	dir := suspended(t, endless, 1)
	data := filepath.Join(dir, "d")
	saved := tree(t, dir)
	for name, text := range saved {
		if strings.HasSuffix(name, ballastFile) || strings.HasSuffix(name, ".yaml") ||
			strings.HasSuffix(name, written.Record) || len(text) == 0 {
			continue // the file stores no state
		}
		alter(t, name, len(text)/2)
		before := tree(t, dir)
		v := simnode(t.Context(), "checkpoint", "verify", data)
		r := simnode(t.Context(), "resume", data, "--no-progress")
		if v.code == Done || r.code != BadUsage || r.stdout != "" {
			t.Errorf("%s: verify exit %d: %s%s; resume exit %d: %s", name, v.code, v.stdout, v.stderr, r.code, r.stderr)
		}
		sameTree(t, dir, before)
		putBack(t, dir, saved)
	}
	if v := simnode(t.Context(), "checkpoint", "verify", data); v.code != Done {
		t.Errorf("exit %d: %s%s", v.code, v.stdout, v.stderr)
	}
}

// The stored end of a finished run is verified too.
func TestBitFlipInStoredEndIsDetected(t *testing.T) {
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"s.yaml": strings.Replace(endless, "end: ", "end: 1 s # ", 1)})
	data := filepath.Join(dir, "d")
	if r := simnode(t.Context(), "run", filepath.Join(dir, "s.yaml"), "--data", data, "--out", filepath.Join(dir, "o"), "--no-progress"); r.code != Done {
		t.Fatal(r.stderr)
	}
	if v := simnode(t.Context(), "checkpoint", "verify", data); v.code != Done {
		t.Errorf("exit %d: %s%s", v.code, v.stdout, v.stderr)
	}
	alter(t, filepath.Join(data, endFile), 200)
	if v := simnode(t.Context(), "checkpoint", "verify", data); v.code != Failed || !strings.Contains(v.stderr, "file end is damaged") {
		t.Errorf("exit %d: %s%s", v.code, v.stdout, v.stderr)
	}
	if v := simnode(t.Context(), "checkpoint", "verify", data, "-o", "json"); v.code != Failed || !strings.Contains(v.stdout, `"intact": false`) {
		t.Errorf("exit %d: %s%s", v.code, v.stdout, v.stderr)
	}
}

// A run that resumes from an imported export or from an archive gives the same results.
func TestResumeFromExportAndArchive(t *testing.T) {
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"s.yaml": strings.Replace(endless, "formats", "level: raw, formats", 1)})
	at := func(name string) string { return filepath.Join(dir, name) }
	data, archive := at("d"), at("a")
	if r := until(t, hasCheckpoint(data), "run", at("s.yaml"), "--data", data, "--out", at("o"), "--archive", archive, "--checkpoint-every", "100ms", "--no-progress"); r.code != Stopped {
		t.Fatalf("exit %d: %s", r.code, r.stderr)
	}
	if r := simnode(t.Context(), "resume", dir); r.code != BadUsage || !strings.Contains(r.stderr, "in it: "+archive) {
		t.Errorf("the directory above an archive: exit %d: %s", r.code, r.stderr)
	}
	list := listed(t, data)
	more := 500.0
	if !tier.IsSlow() {
		more = 100
	}
	end := fmt.Sprintf("%.9f s", list[len(list)-1].At+more)
	if r := simnode(t.Context(), "run", at("s.yaml"), "--end", end, "--out", at("ref"), "--no-progress"); r.code != Done {
		t.Fatal(r.stderr)
	}
	ref := ranIn(t, at("ref"))
	file := at("x.zip")
	if r := simnode(t.Context(), "checkpoint", "export", data, "latest", file); r.code != Done || !strings.Contains(r.stdout, file) {
		t.Fatalf("export: exit %d: %s%s", r.code, r.stdout, r.stderr)
	}
	if r := simnode(t.Context(), "checkpoint", "export", data, "latest", file); r.code != BadUsage || !strings.Contains(r.stderr, "already") {
		t.Errorf("over a file: exit %d: %s", r.code, r.stderr)
	}
	if r := simnode(t.Context(), "checkpoint", "import", file, at("i")); r.code != Done || !strings.Contains(r.stdout, "simnode resume "+at("i")) {
		t.Fatalf("import: exit %d: %s%s", r.code, r.stdout, r.stderr)
	}
	// A failed import leaves results that were there before.
	kept := filepath.Join(t.TempDir(), "results")
	if err := os.Mkdir(kept, 0o700); err != nil {
		t.Fatal(err)
	}
	r := simnode(t.Context(), "checkpoint", "import", archive, filepath.Dir(kept), "--at", "999999")
	if _, err := os.Stat(kept); r.code != BadUsage || !strings.Contains(r.stderr, "999999") || err != nil {
		t.Errorf("exit %d: %s; the results: %v", r.code, r.stderr, err)
	}
	if r := simnode(t.Context(), "checkpoint", "import", file, at("i")); r.code != BadUsage || !strings.Contains(r.stderr, "not empty") {
		t.Errorf("into a run: exit %d: %s", r.code, r.stderr)
	}
	badImports(t, file, at("bad"))
	for _, c := range []struct {
		from string
		args []string
		out  string
	}{
		{at("i"), nil, at("i")},
		{archive, []string{"--data", at("r"), "--checkpoint-every", "20ms"}, at("r")},
	} {
		if v := simnode(t.Context(), "checkpoint", "verify", c.from); v.code != Done {
			t.Errorf("verify %s: exit %d: %s%s", c.from, v.code, v.stdout, v.stderr)
		}
		args := append([]string{"resume", c.from, "--end", end, "--regions", "3", "--no-progress"}, c.args...)
		if r := simnode(t.Context(), args...); r.code != Done {
			t.Fatalf("resume %s: exit %d: %s", c.from, r.code, r.stderr)
		}
		equalRuns(t, c.from, ranIn(t, filepath.Join(c.out, resultsName)), ref)
	}
	if r := simnode(t.Context(), "resume", data, "--end", end, "--archive", at("other"), "--no-progress"); r.code != Done {
		t.Errorf("with another archive: exit %d: %s", r.code, r.stderr)
	}
}

// badImports imports truncated and altered files, and checks that no directory is left behind.
func badImports(t *testing.T, file, dir string) {
	t.Helper()
	whole := read2(t, file)
	bad := file + ".bad"
	try := func(what, text string) {
		t.Helper()
		if err := os.WriteFile(bad, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		r := simnode(t.Context(), "checkpoint", "import", bad, dir)
		if _, err := os.Stat(dir); r.code == Done || !os.IsNotExist(err) {
			// A change to a byte that no reader uses, such as a timestamp, is harmless.
			if r.code == Done && what != "cut" && simnode(t.Context(), "checkpoint", "verify", dir).code == Done {
				_ = os.RemoveAll(dir)
				return
			}
			t.Errorf("%s: exit %d: %s, directory %v", what, r.code, r.stderr, err)
		}
		if r.code != BadUsage || !strings.Contains(r.stderr, bad) {
			t.Errorf("%s: exit %d: %s", what, r.code, r.stderr)
		}
	}
	step := 1
	if !tier.IsSlow() {
		step = 5
	}
	for i := 0; i < 12; i += step {
		try("cut", whole[:len(whole)*i/12])
		at := len(whole) * (2*i + 1) / 24
		try("altered", whole[:at]+string(whole[at]^4)+whole[at+1:])
	}
}

func TestCheckpointRefusals(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Parallel()
	dir := suspended(t, endless, 1)
	data := filepath.Join(dir, "d")
	for _, c := range []struct {
		args string
		want string
	}{
		{"checkpoint list D", `unknown command "list"`},
		{"checkpoint ls", "1 is needed"},
		{"checkpoint ls none", "contains no run"},
		{"checkpoint show D", "2 are needed"},
		{"checkpoint show D seven", "expected an entity ID"},
		{"checkpoint show D 0", "expected an entity ID"},
		{"checkpoint show D 21", "no entity 21 in checkpoint"},
		{"checkpoint show D 1 --at 99", "no checkpoint 99"},
		{"checkpoint show D 1 -o yaml", "text, json"},
		{"checkpoint diff D 1", "3 are needed"},
		{"checkpoint diff D one latest", `"one"`},
		{"checkpoint export D 99 x.zip", "no checkpoint 99"},
		{"checkpoint import none.zip i", "none.zip"},
		{"checkpoint prune D", "--keep"},
		{"checkpoint prune D --keep 0", "from 1"},
	} {
		before := tree(t, dir)
		args := strings.Fields(c.args)
		for i := range args {
			if args[i] == "D" {
				args[i] = data
			}
		}
		r := simnode(t.Context(), args...)
		if r.code != BadUsage || r.stdout != "" || !strings.Contains(r.stderr, c.want) || strings.Count(r.stderr, "\n") != 1 {
			t.Errorf("%s: exit %d: %s%s", c.args, r.code, r.stdout, r.stderr)
		}
		sameTree(t, dir, before)
	}
}

// entityJSON is the output of checkpoint show -o json.
type entityJSON struct {
	Checkpoint, Entity, Sequence uint64
	Kind, State                  string
	At                           float64 `json:"at_s"`
	Last                         float64 `json:"last_event_s"`
	Position                     *[3]float64
	Pending                      []struct {
		Time  float64 `json:"time_s"`
		Event string
		From  uint64
	}
}
