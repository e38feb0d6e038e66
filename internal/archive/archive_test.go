package archive

import (
	"bytes"
	"context"
	crypto "crypto/rand"
	"encoding/binary"
	"encoding/json"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/tier"
)

var bundle = []byte("a scenario")

func openAt(t testing.TB, where string) *Archive {
	t.Helper()
	a, err := Open(t.Context(), where)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = a.Close() })
	return a
}

func openWithRun(t testing.TB, where string) *Archive {
	t.Helper()
	a := openAt(t, where)
	must(t, a.Begin(t.Context(), Run{ID: "run", Settings: json.RawMessage(`{"x":1}`)}, bundle))
	return a
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// chunk returns the deterministic content of a region's only chunk in an increment.
func chunk(number uint64, part, region int) []byte {
	r := rand.New(rand.NewPCG(number, uint64(part)<<16|uint64(region)))
	data := make([]byte, 8*r.IntN(40))
	for i := 0; i < len(data); i += 8 {
		binary.LittleEndian.PutUint64(data[i:], r.Uint64())
	}
	return data
}

// recorded returns the first n bytes of a deterministic recorded file.
func recorded(name string, n int64) []byte {
	r := rand.New(rand.NewPCG(uint64(len(name)), uint64(name[0])))
	data := make([]byte, n)
	for i := range data {
		data[i] = byte(r.Uint32())
	}
	return data
}

const regions = 2

// source is a checkpoint store in which each checkpoint builds on the previous four.
type source struct {
	*checkpoint.Store
	parts int
}

func newSource(t testing.TB, parts int) *source {
	t.Helper()
	s, err := checkpoint.Open(checkpoint.Options{Dir: filepath.Join(t.TempDir(), "s"), Job: "run", Reserve: 1 << 20, KeepLast: 100})
	must(t, err)
	t.Cleanup(func() { _ = s.Close() })
	return &source{s, parts}
}

const window = 4

// take writes and commits a checkpoint.
func (s *source) take(t testing.TB, number uint64) *checkpoint.Manifest {
	t.Helper()
	m := &checkpoint.Manifest{Format: checkpoint.Format, Number: number, Parent: number - 1, At: 7}
	base := max(1, number-min(number, window))
	var chain []uint64
	for n := base; n < number; n++ {
		chain = append(chain, n)
	}
	m.Chain = append(slices.Clone(chain), number)
	for part := range s.parts {
		w, err := s.Write(number, part, chain, 1<<10)
		must(t, err)
		for region := range regions {
			must(t, w.Put(region, byte(part), chunk(number, part, region)))
			must(t, w.Describe(checkpoint.RegionPart{Region: region, Base: base, Entities: number}))
		}
		p, err := w.Close()
		must(t, err)
		m.Parts = append(m.Parts, p.Ref("n"))
	}
	must(t, s.Commit(m))
	return m
}

// checkStore checks that s holds only checkpoint m, with the content that a source wrote.
func checkStore(t testing.TB, s *checkpoint.Store, m *checkpoint.Manifest, parts ...int) {
	t.Helper()
	must(t, s.Verify(nil))
	if s.Latest() == nil || s.Latest().Number != m.Number || len(s.Manifests()) != 1 {
		t.Fatalf("the newest is %v", s.Latest())
	}
	for _, part := range parts {
		for region := range regions {
			n := m.Number
			must(t, s.Read(m.Number, part, region, func(number uint64, kind byte, data []byte) error {
				if number != n || kind != byte(part) || !bytes.Equal(data, chunk(n, part, region)) {
					t.Fatalf("checkpoint %d, part %d, region %d: increment %d differs from %d", m.Number, part, region, number, n)
				}
				n--
				return nil
			}))
			if want := m.Number - uint64(len(m.Chain)); n != want {
				t.Fatalf("checkpoint %d, part %d, region %d: increments down to %d were read, not to %d", m.Number, part, region, n+1, want+1)
			}
		}
	}
}

func fetch(t testing.TB, a *Archive, m *checkpoint.Manifest, parts []int) {
	t.Helper()
	s, err := a.Fetch(t.Context(), m.Number, parts, checkpoint.Options{Dir: filepath.Join(t.TempDir(), "to"), Job: "run", Reserve: 1 << 20})
	must(t, err)
	defer s.Close()
	if parts == nil {
		for _, ref := range m.Parts {
			parts = append(parts, ref.Part)
		}
	}
	checkStore(t, s, m, parts...)
}

func fetchFiles(t testing.TB, a *Archive, number uint64, want ...File) {
	t.Helper()
	dir := t.TempDir()
	must(t, a.FetchFiles(t.Context(), number, dir))
	entries, err := os.ReadDir(dir)
	must(t, err)
	if len(entries) != len(want) {
		t.Fatalf("there are %d files, not %d", len(entries), len(want))
	}
	for _, f := range want {
		data, err := os.ReadFile(filepath.Join(dir, f.Name))
		must(t, err)
		if !bytes.Equal(data, recorded(f.Name, f.Length)) {
			t.Fatalf("file %s of checkpoint %d differs", f.Name, number)
		}
	}
}

// archived puts and commits checkpoints with one file that grows by 100 bytes each time.
func archived(t testing.TB, a *Archive, s *source, from, to uint64) (list []*checkpoint.Manifest) {
	t.Helper()
	for n := from; n <= to; n++ {
		m := s.take(t, n)
		must(t, putIncrements(t.Context(), a, s.Store, m))
		must(t, putRows(t.Context(), a, 1, int64(n)*100))
		must(t, a.Commit(t.Context(), m, []File{{Name: "rows.csv.partial", Length: int64(n) * 100}}))
		list = append(list, m)
	}
	return list
}

func putRows(ctx context.Context, a *Archive, epoch uint64, length int64) error {
	const name = "rows.csv.partial"
	have, err := a.Covered(ctx, name)
	if err != nil {
		return err
	}
	return a.PutFile(ctx, epoch, name, min(have, length), length, bytes.NewReader(recorded(name, length)))
}

// storeVariable is the environment variable that names an additional object store to test, in the
// form that Open accepts.
const storeVariable = "SIMNODE_TEST_ARCHIVE"

// Archived checkpoints can be fetched from a directory, from memory and, if one is configured, from
// an object store.
//
//simnode:race stores
func TestArchiveAndFetch(t *testing.T) {
	t.Parallel()
	locations := []string{"file://" + filepath.Join(t.TempDir(), "deep", "b c"), "mem://"}
	if tier.IsSlow() {
		locations = append(locations, filepath.Join(t.TempDir(), "deep", "a"))
	}
	store := os.Getenv(storeVariable)
	if store != "" {
		locations = append(locations, store)
	}
	for _, where := range locations {
		where = strings.ReplaceAll(where, "b c", "b%20c")
		root := openAt(t, where)
		if where == store { // the store may hold other data
			var err error
			root, err = root.Sub(crypto.Text())
			must(t, err)
		}
		a, err := root.Sub("job-1")
		must(t, err)
		must(t, a.Begin(t.Context(), Run{ID: "run"}, bundle))
		if next, err := a.Next(t.Context()); err != nil || next != 1 {
			t.Fatal(next, err)
		}
		s := newSource(t, 3)
		list := archived(t, a, s, 1, 7)
		if next, err := a.Next(t.Context()); err != nil || next != 8 {
			t.Fatal(next, err)
		}
		got, err := a.Checkpoints(t.Context())
		must(t, err)
		if len(got) != 7 || got[6].Manifest.Number != 7 || got[6].Files[0].Length != 700 {
			t.Fatalf("%+v", got)
		}
		for _, m := range list {
			fetch(t, a, m, nil)
			fetchFiles(t, a, m.Number, File{Name: "rows.csv.partial", Length: int64(m.Number) * 100})
		}
		fetch(t, a, list[6], []int{1})
		must(t, a.Verify(t.Context(), nil))
		if b, err := a.Bundle(t.Context()); err != nil || !bytes.Equal(b, bundle) {
			t.Fatal(b, err)
		}
		if names, err := root.Names(t.Context()); err != nil || !slices.Equal(names, []string{"job-1"}) {
			t.Fatal(names, err)
		}
		if _, err := root.Run(t.Context()); !errors.Is(err, ErrNone) {
			t.Fatal(err)
		}
		if strings.HasPrefix(where, "file://") {
			if _, err := os.Stat(filepath.Join(root.dir, "job-1", "run")); err != nil || filepath.Base(root.dir) != "b c" {
				t.Fatal(err)
			}
		}
	}
}

// Repeating a write changes nothing. Different content is refused, and also changes nothing.
func TestWritesAreIdempotentAndNeverReplace(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	a := openWithRun(t, dir)
	s := newSource(t, 1)
	list := archived(t, a, s, 1, 3)
	before := tree(t, dir)
	again := openWithRun(t, dir) // another process
	must(t, putIncrements(t.Context(), again, s.Store, list[2]))
	must(t, putRows(t.Context(), again, 1, 300))
	must(t, again.PutFile(t.Context(), 1, "rows.csv.partial", 100, 200, bytes.NewReader(recorded("rows.csv.partial", 200))))
	files := []File{{Name: "rows.csv.partial", Length: 300}}
	must(t, again.Commit(t.Context(), list[2], files))
	must(t, again.Commit(t.Context(), list[0], []File{{Name: "rows.csv.partial", Length: 100}}))
	sameTree(t, dir, before)

	conflict := func(what string, err error) {
		t.Helper()
		var c *ConflictError
		if !errors.As(err, &c) || c.Object == "" || !strings.Contains(err.Error(), c.Object) {
			t.Errorf("%s: %v", what, err)
		}
	}
	other := newSource(t, 1)
	w, err := other.Write(3, 0, nil, 0)
	must(t, err)
	must(t, w.Put(0, 9, []byte("other")))
	must(t, w.Describe(checkpoint.RegionPart{Base: 3}))
	p, err := w.Close()
	must(t, err)
	conflict("another part", again.PutPart(t.Context(), other.Store, 3, 0))
	conflict("another part, known", a.PutPart(t.Context(), other.Store, 3, 0))
	conflict("other bytes", again.PutFile(t.Context(), 1, "rows.csv.partial", 100, 200, bytes.NewReader(make([]byte, 200))))
	conflict("other files", again.Commit(t.Context(), list[2], nil))
	m := *list[2]
	m.Parts = []checkpoint.PartRef{p.Ref()}
	conflict("other parts", again.Commit(t.Context(), &m, files))
	m = *list[2]
	m.At++
	conflict("another time", again.Commit(t.Context(), &m, files))
	var run *OtherRunError
	if err := again.Begin(t.Context(), Run{ID: "another"}, bundle); !errors.As(err, &run) || run.Have != "run" || run.Want != "another" {
		t.Errorf("another run: %v", err)
	}
	if err := again.Begin(t.Context(), Run{ID: "run"}, []byte("another scenario")); !errors.As(err, &run) {
		t.Errorf("another scenario: %v", err)
	}
	sameTree(t, dir, before)

	// Settings may change.
	must(t, again.Begin(t.Context(), Run{ID: "run", Settings: json.RawMessage(`{"x":2}`)}, bundle))
	if r, err := a.Run(t.Context()); err != nil || string(r.Settings) != `{"x":2}` {
		t.Fatalf("%+v: %v", r, err)
	}
}

// A checkpoint cannot be committed while an increment or part of a file is missing.
func TestCommitRefusesIncompleteCheckpoint(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	a := openWithRun(t, dir)
	s := newSource(t, 2)
	m1, m2 := s.take(t, 1), s.take(t, 2)
	rows := []File{{Name: "rows", Length: 50}}
	for _, step := range []struct {
		do   func() error
		want string
	}{
		{nil, "parts/0000000000000000002-00000 is missing"},
		{func() error { return a.PutPart(t.Context(), s.Store, 2, 0) }, "builds on parts/0000000000000000001-00000"},
		{func() error { return a.PutPart(t.Context(), s.Store, 1, 0) }, "parts/0000000000000000002-00001 is missing"},
		{func() error { return putIncrements(t.Context(), a, s.Store, m2) }, "file rows should have 50 bytes, but only the first 0"},
		{func() error { return a.PutFile(t.Context(), 1, "rows", 0, 49, bytes.NewReader(recorded("rows", 49))) }, "only the first 49"},
	} {
		if step.do != nil {
			must(t, step.do())
		}
		before := tree(t, dir)
		if err := a.Commit(t.Context(), m2, rows); err == nil || !strings.Contains(err.Error(), step.want) {
			t.Errorf("not %q: %v", step.want, err)
		}
		sameTree(t, dir, before)
	}
	must(t, a.PutFile(t.Context(), 1, "rows", 49, 50, bytes.NewReader(recorded("rows", 50))))
	must(t, a.Commit(t.Context(), m2, rows))
	if err := a.Commit(t.Context(), m1, nil); err == nil || !strings.Contains(err.Error(), "checkpoint 2 is already committed") {
		t.Errorf("an older one: %v", err)
	}
	if err := a.Commit(t.Context(), &checkpoint.Manifest{}, nil); err == nil {
		t.Error("no manifest")
	}
	bad := s.take(t, 3)
	must(t, putIncrements(t.Context(), a, s.Store, bad))
	bad.Chain = []uint64{1, 3}
	if err := a.Commit(t.Context(), bad, nil); err == nil || !strings.Contains(err.Error(), "builds on 2") {
		t.Errorf("a chain with a gap: %v", err)
	}
}

// tree returns the content of every file under dir, by relative path.
func tree(t testing.TB, dir string) map[string]string {
	t.Helper()
	all := make(map[string]string)
	must(t, filepath.WalkDir(dir, func(name string, e os.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		data, err := os.ReadFile(name)
		rel, _ := filepath.Rel(dir, name)
		all[filepath.ToSlash(rel)] = string(data)
		return err
	}))
	return all
}

func sameTree(t testing.TB, dir string, before map[string]string) {
	t.Helper()
	after := tree(t, dir)
	for name, text := range before {
		if got, ok := after[name]; !ok || got != text {
			t.Errorf("%s was changed or removed", name)
		}
	}
	for name := range after {
		if _, ok := before[name]; !ok {
			t.Errorf("%s was made", name)
		}
	}
}

func TestInvalidLocationsAndNames(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "f")
	must(t, os.WriteFile(file, nil, 0o600))
	for where, want := range map[string]string{
		"":                        "needs a location",
		"file://host/x":           "file:///",
		"file:///%zz":             "%zz",
		"oss://bucket/x":          "S3 API",
		"mem://x":                 "S3 API",
		"s3:///x":                 "s3://BUCKET/NAME",
		"s3://a:b@bucket/x":       "credentials in the environment",
		"s3://bucket/a/../b":      "s3://BUCKET/NAME",
		"s3://bucket/a//b":        "s3://BUCKET/NAME",
		"s3://bucket/x?colour=no": "colour",
		file:                      "choose a writable directory",
	} {
		if a, err := Open(t.Context(), where); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, %v", where, a, err)
		}
	}
	a := openAt(t, t.TempDir())
	for _, name := range []string{"", ".", "..", "a/b", "a b", "ä", "run", "parts", "files", "checkpoints", "scenario", "x.attrs", strings.Repeat("x", 201)} {
		if _, err := a.Sub(name); err == nil {
			t.Errorf("%q is a name", name)
		}
	}
	for _, name := range []string{"", "..", "a/b", `a\b`, "a\x00", "x.tmp", "\xff", "a:b", strings.Repeat("x", 256)} {
		if err := a.PutFile(t.Context(), 1, name, 0, 1, strings.NewReader("x")); err == nil {
			t.Errorf("%q is the name of a file", name)
		}
		if err := a.PutFile(t.Context(), 1, name, 0, 0, strings.NewReader("x")); err == nil {
			t.Errorf("%q is the name of an empty file", name)
		}
	}
	for _, at := range [][2]int64{{-1, 1}, {2, 1}, {-1, -1}, {0, 9}} {
		if err := a.PutFile(t.Context(), 1, "f", at[0], at[1], strings.NewReader("x")); err == nil {
			t.Errorf("bytes %v of a file with one", at)
		}
	}
	if left := tree(t, a.dir); len(left) > 0 {
		t.Errorf("%v is left", left)
	}
	if _, err := a.Checkpoint(t.Context(), 3); !errors.Is(err, ErrUnknown) {
		t.Error(err)
	}
	if _, err := a.Bundle(t.Context()); !errors.Is(err, ErrNone) {
		t.Error(err)
	}
}

// putIncrements copies every increment that checkpoint m needs, of all its parts, from a store.
func putIncrements(ctx context.Context, a *Archive, from *checkpoint.Store, m *checkpoint.Manifest) error {
	for _, ref := range m.Parts {
		p, err := from.Part(m.Number, ref.Part)
		if err != nil {
			return err
		}
		for _, l := range p.Chain {
			if err := a.PutPart(ctx, from, l.Number, ref.Part); err != nil {
				return err
			}
		}
		if err := a.PutPart(ctx, from, m.Number, ref.Part); err != nil {
			return err
		}
	}
	return nil
}
