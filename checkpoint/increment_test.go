package checkpoint

import (
	"bytes"
	"errors"
	"path/filepath"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// increments exports the increments that checkpoint 6 needs. The older ones among them build on
// increments that are not included.
func increments(t testing.TB) (numbers []uint64, files [][]byte) {
	t.Helper()
	s := mustOpen(t, small(filepath.Join(t.TempDir(), "s")))
	for n := uint64(1); n <= 6; n++ {
		if err := step(s, n, 3); err != nil {
			t.Fatal(err)
		}
	}
	chain, _ := chainOf(6)
	for _, n := range append(chain, 6) {
		var b bytes.Buffer
		if err := s.ExportIncrement(n, 0, &b); err != nil {
			t.Fatal(err)
		}
		numbers, files = append(numbers, n), append(files, b.Bytes())
	}
	if err := s.ExportIncrement(9, 0, &bytes.Buffer{}); !errors.Is(err, ErrUnknown) {
		t.Fatalf("an increment that is not there: %v", err)
	}
	mustClose(t, s)
	return numbers, files
}

// A store can be built from exported increments without those that the oldest one builds on.
func TestIncrementsMakeAStore(t *testing.T) {
	t.Parallel()
	numbers, files := increments(t)
	if numbers[0] == 1 {
		t.Fatal("nothing is left out")
	}
	s := mustOpen(t, small(filepath.Join(t.TempDir(), "s")))
	var last *Part
	for i, file := range files {
		list, err := ReadIncrementList(bytes.NewReader(file), "x")
		if err != nil {
			t.Fatal(err)
		}
		checked, err := CheckIncrement(bytes.NewReader(file), "x")
		if err != nil || checked.Root != list.Root {
			t.Fatal(err)
		}
		if last, err = s.ImportIncrement(bytes.NewReader(file), "x", list.Root); err != nil || last.Root != list.Root || last.Number != numbers[i] {
			t.Fatalf("%+v: %v", last, err)
		}
		if _, err := s.ImportIncrement(bytes.NewReader(file), "x", ""); !errors.Is(err, ErrUsed) {
			t.Fatalf("a second time: %v", err)
		}
		var again bytes.Buffer
		if err := s.ExportIncrement(numbers[i], 0, &again); err != nil || !bytes.Equal(again.Bytes(), file) {
			t.Fatalf("exported again it differs: %v", err)
		}
	}
	chain, _ := chainOf(6)
	if err := s.Commit(manifest(6, 5, chain, last)); err != nil {
		t.Fatal(err)
	}
	for region := range 3 {
		var want []chunk
		for i := len(numbers) - 1; i >= 0; i-- {
			want = append(want, content(numbers[i], 0, region)...)
		}
		if err := s.Read(6, 0, region, func(n uint64, kind byte, data []byte) error {
			if len(want) == 0 || want[0].number != n || want[0].kind != kind || !bytes.Equal(want[0].data, data) {
				t.Fatalf("region %d: a chunk of %d differs", region, n)
			}
			want = want[1:]
			return nil
		}); err != nil || len(want) > 0 {
			t.Fatalf("region %d: %d chunks are missing: %v", region, len(want), err)
		}
	}
	if err := s.Verify(nil); err != nil {
		t.Fatal(err)
	}
}

func TestDamagedIncrementsAreRefused(t *testing.T) {
	t.Parallel()
	_, files := increments(t)
	file := files[1]
	s := mustOpen(t, small(filepath.Join(t.TempDir(), "s")))
	bad := func(what string, data []byte) {
		t.Helper()
		_, err := CheckIncrement(bytes.NewReader(data), "x")
		if d := as[*DamageError](err); d == nil || d.Dir != "x" {
			t.Fatalf("%s: %v", what, err)
		}
		if _, err := ReadIncrementList(bytes.NewReader(data), "x"); err != nil && as[*DamageError](err) == nil {
			t.Fatalf("%s: its list: %v", what, err)
		}
	}
	for at := 0; at < len(file); at += 1 + len(file)/tier.Pick(100, 1000) {
		b := bytes.Clone(file)
		b[at] ^= 1 << (at % 8)
		bad("altered", b)
		bad("cut short", file[:at])
	}
	bad("one byte more", append(bytes.Clone(file), 0))
	list, err := CheckIncrement(bytes.NewReader(file), "x")
	if err != nil {
		t.Fatal(err)
	}
	// Write other chunks after a valid Part, so that all of the stream's checksums are right.
	swapped := func(change func([]chunk) []chunk) []byte {
		var b bytes.Buffer
		out := newStreamWriter(&b, incrementMagic)
		errs := []error{out.json(recordHeader, incrementHeader{exportFormat().Version()}), out.json(recordPart, list)}
		for _, g := range list.Regions {
			for _, c := range change(content(list.Number, 0, g.Region)) {
				errs = append(errs, out.chunk(c.kind, c.data))
			}
		}
		if err := errors.Join(append(errs, out.close())...); err != nil {
			t.Fatal(err)
		}
		return b.Bytes()
	}
	if !bytes.Equal(swapped(func(c []chunk) []chunk { return c }), file) {
		t.Fatal("the test makes another file")
	}
	otherKind := swapped(func(c []chunk) []chunk {
		for i := range c {
			c[i].kind ^= 1
		}
		return c
	})
	bad("other kinds of chunks", otherKind)
	if _, err := s.ImportIncrement(bytes.NewReader(otherKind), "x", ""); as[*DamageError](err) == nil {
		t.Fatalf("other kinds of chunks: %v", err)
	}
	if _, err := s.Part(list.Number, 0); !errors.Is(err, ErrUnknown) {
		t.Fatalf("after a refusal: %v", err)
	}
	t2 := mustOpen(t, small(filepath.Join(t.TempDir(), "s")))
	if _, err := t2.ImportIncrement(bytes.NewReader(file), "x", "0"); as[*DamageError](err) == nil {
		t.Fatalf("another root: %v", err)
	}
	if _, err := t2.ImportIncrement(bytes.NewReader(file), "x", list.Root); err != nil {
		t.Fatalf("after a refusal before anything was written: %v", err)
	}
}

func FuzzIncrement(f *testing.F) {
	_, files := increments(f)
	for _, file := range files[:2] {
		f.Add(file)
	}
	p := &Part{Number: 1, Regions: []RegionPart{{Region: 2, Chunks: 1, Bytes: 1, Base: 1}}}
	p.Root = p.root()
	var b bytes.Buffer
	out := newStreamWriter(&b, incrementMagic)
	if err := errors.Join(out.json(recordHeader, incrementHeader{exportFormat().Version()}), out.json(recordPart, p), out.chunk(1, []byte("a")), out.close()); err != nil {
		f.Fatal(err)
	}
	f.Add(b.Bytes())
	f.Fuzz(func(t *testing.T, data []byte) {
		p, err := CheckIncrement(bytes.NewReader(data), "x")
		list, e := ReadIncrementList(bytes.NewReader(data), "x")
		if err == nil && (e != nil || list.Root != p.Root) {
			t.Fatalf("%v and %v", p, list)
		}
	})
}
