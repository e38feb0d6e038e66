package checkpoint

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/simnode/simnode/internal/base/stored"
)

func TestFormatMatchesMigrations(t *testing.T) {
	if d, m := directoryFormat().Version(), manifestFormat().Version(); d != Format || m != Format {
		t.Errorf("Format is %d, but migrations lead directories to %d and manifests to %d", Format, d, m)
	}
}

// The test's migration reserves the checkpoint numbers below 1000. Its first attempt fails before
// the new version is recorded.
func TestDirectoryMigration(t *testing.T) {
	t.Parallel()
	for _, readOnly := range []bool{false, true} {
		o := small(t.TempDir())
		s := mustOpen(t, o)
		mustStep(t, s, 1, 3)
		mustStep(t, s, 2, 3)
		mustClose(t, s)

		crash, calls := errors.New("crash"), 0
		next := directoryFormat()
		next.Migrations = append(next.Migrations, func(dir string) error {
			if _, err := Open(Options{Dir: dir, ReadOnly: true}); !errors.Is(err, ErrInUse) {
				t.Errorf("reading during the migration: %v", err)
			}
			var h head
			if err := readSealed(dir, headName, &h); err != nil {
				return err
			}
			h.Next = max(h.Next, 1000)
			err := new(Disk).writeSealed(dir, headName, h)
			if calls++; calls == 1 {
				return crash
			}
			return err
		})
		o.ReadOnly = readOnly
		if _, err := openStore(Options{Dir: o.Dir, Job: "other"}, next); as[*identityError](err) == nil || calls > 0 {
			t.Fatalf("another job: %d migrations, %v", calls, err)
		}
		if _, err := openStore(o, next); !errors.Is(err, crash) {
			t.Fatalf("got %v, want %v", err, crash)
		}
		for range 2 {
			s, err := openStore(o, next)
			if err != nil {
				t.Fatal(err)
			}
			if err := checkAll(s, 3); err != nil || len(numbers(s)) != 2 || s.Next() != 1000 || calls != 2 {
				t.Errorf("checkpoints %v, next %d, %d migrations, %v", numbers(s), s.Next(), calls, err)
			}
			mustClose(t, s)
		}
		before := sumTree(t, o.Dir)
		if _, err := Open(o); as[*stored.FormatError](err) == nil || sumTree(t, o.Dir) != before {
			t.Errorf("a newer directory must be refused unchanged: %v", err)
		}
	}
}

func TestManifestMigration(t *testing.T) {
	t.Parallel()
	next := manifestFormat()
	next.Migrations = append(next.Migrations, func(d stored.Document) error {
		d.Fields["model"] = d.Fields["scenario"]
		delete(d.Fields, "scenario")
		return nil
	})
	want := manifest(1<<60+1, 1, []uint64{1}, &Part{Number: 1, Root: "root"})
	data, err := json.Marshal(want)
	if err != nil {
		t.Fatal(err)
	}
	want.Format, want.Model, want.Scenario = Format+1, want.Scenario, ""
	got := new(Manifest)
	if err := got.decode(next, data); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v; want %+v", got, err, want)
	}
}

func TestExportMigration(t *testing.T) {
	t.Parallel()
	next := exportFormat()
	next.Migrations = append(next.Migrations, func(r *streamRecord) error {
		switch r.kind {
		case recordHeader:
			r.data = bytes.Replace(r.data, []byte(`"job":"`), []byte(`"job":"default/`), 1)
		case recordManifest:
			r.data = bytes.Replace(r.data, []byte(`"seed":"`), []byte(`"seed":"0x`), 1)
		}
		return nil
	})
	im := importer{o: Options{Dir: t.TempDir(), Reserve: 1 << 20}}
	if err := readExport(bytes.NewReader(exported(t)), "x", next, &im); err != nil {
		t.Fatal(err)
	}
	defer mustClose(t, im.store)
	if err := im.store.Verify(nil); err != nil || im.store.Job() != "default/job" || im.store.Latest().Seed != "0x1" {
		t.Errorf("job %q, manifest %+v, %v", im.store.Job(), im.store.Latest(), err)
	}
}

func TestIncrementMigration(t *testing.T) {
	t.Parallel()
	next := exportFormat()
	next.Migrations = append(next.Migrations, func(r *streamRecord) (err error) {
		if r.kind != recordPart {
			return nil
		}
		var p Part
		if err := json.Unmarshal(r.data, &p); err != nil {
			return err
		}
		p.Regions[0].Events *= 2
		p.Root = p.root()
		r.data, err = json.Marshal(p)
		return err
	})
	_, files := increments(t)
	var h partHasher // verifies every chunk
	if err := readIncrement(bytes.NewReader(files[0]), "x", next, &h); err != nil || h.list.Regions[0].Events != 14 {
		t.Errorf("got %+v, %v", h.list, err)
	}
}

func TestNewerExportsAreRefused(t *testing.T) {
	t.Parallel()
	stream := func(magic string, version, manifestVersion int) io.Reader {
		var b bytes.Buffer
		out := newStreamWriter(&b, magic)
		m := manifest(1, 0, nil)
		m.Format = manifestVersion
		if err := errors.Join(out.json(recordHeader, exportHeader{Format: version, Number: 1, Job: "job"}), out.json(recordManifest, m), out.close()); err != nil {
			t.Fatal(err)
		}
		return &b
	}
	current, dir := exportFormat().Version(), t.TempDir()
	for _, r := range []io.Reader{stream(streamMagic, current+1, Format), stream(streamMagic, current, Format+1)} {
		if _, err := Import(r, small(filepath.Join(dir, "new"))); as[*stored.FormatError](err) == nil {
			t.Errorf("export: %v", err)
		}
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
	if _, err := CheckIncrement(stream(incrementMagic, current+1, Format), "x"); as[*stored.FormatError](err) == nil {
		t.Errorf("increment: %v", err)
	}
}
