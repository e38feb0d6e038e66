package record

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/parquet-go/parquet-go"
	"pgregory.net/rapid"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

// outcome returns the statistics, rows and files of a finished recording as text.
func outcome(t testing.TB, r *Recorder) string {
	t.Helper()
	var b strings.Builder
	for s := range r.series {
		fmt.Fprintf(&b, "series %d: %+v\n", s, r.Stats(s))
		r.Rows(s, func(at sim.Time, e sim.EntityID, data []byte) bool {
			fmt.Fprintf(&b, "row %d %d %x\n", at, e, data)
			return true
		})
	}
	for _, name := range r.Outputs() {
		data, err := os.ReadFile(filepath.Join(r.options.Dir, name))
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(&b, "file %s: %q\n", name, data)
	}
	return b.String()
}

// differ describes the first difference between two outcomes.
func differ(got, want string) string {
	a, b := strings.Split(got, "\n"), strings.Split(want, "\n")
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			return fmt.Sprintf("got\n%.2000s\nwant\n%.2000s", a[i], b[i])
		}
	}
	return fmt.Sprintf("got %d lines, want %d", len(a), len(b))
}

// interrupted drives a recording through saves, crashes and resumes.
type interrupted struct {
	t     *rapid.T
	p     *sim.Program
	o     Options
	obs   []sim.Observation
	r     *Recorder
	at    int
	state []byte
	// saved is the number of observations that state covers.
	saved int
}

func (x *interrupted) must(err error) {
	if err != nil {
		x.t.Fatalf("%+v: %v", x.o, err)
	}
}

// observe passes up to n further observations to the recorder.
func (x *interrupted) observe(n int) {
	n = min(n, len(x.obs)-x.at)
	x.must(x.r.Observe(x.obs[x.at : x.at+n]))
	x.at += n
}

func (x *interrupted) save() {
	state, err := x.r.Save()
	x.must(err)
	x.state, x.saved = state, x.at
}

// crash leaves the files longer than saved and with torn ends, and resumes from the saved state.
func (x *interrupted) crash() {
	x.observe(rapid.IntRange(0, 20).Draw(x.t, "lost"))
	switch rapid.IntRange(0, 3).Draw(x.t, "end") {
	case 0:
		_, err := x.r.Save() // durable, but its state is lost
		x.must(errors.Join(err, x.r.Close()))
	case 1:
		x.must(x.r.Finish(x.p.End)) // the process dies before it records the end
	default:
		x.must(x.r.Close())
	}
	files, err := Files(x.state)
	x.must(err)
	for _, f := range files {
		tear(x.t, filepath.Join(x.o.Dir, f.Name))
	}
	x.resume()
}

func (x *interrupted) resume() {
	r, err := Resume(x.p, x.o, x.state)
	x.must(err)
	x.r, x.at = r, x.saved
}

func tear(t *rapid.T, path string) {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return // Finish has renamed it
	}
	if err != nil {
		t.Fatal(err)
	}
	_, err = f.Write(rapid.SliceOfN(rapid.Byte(), 0, 20).Draw(t, "torn"))
	if err := errors.Join(err, f.Close()); err != nil {
		t.Fatal(err)
	}
}

func drawOptions(t *rapid.T, dir string) Options {
	return Options{Dir: dir, Level: Level(rapid.IntRange(0, 3).Draw(t, "level")), CSV: rapid.Bool().Draw(t, "csv"),
		Parquet: rapid.Bool().Draw(t, "parquet"), Bins: rapid.IntRange(1, 9).Draw(t, "bins")}
}

// TestResumedRunIsTheUndisturbedRun checks that after any number of saves, crashes and resumes, the
// files, statistics and rows equal those of a non-resumable recording.
func TestResumedRunIsTheUndisturbedRun(t *testing.T) {
	base := t.TempDir()
	n := 0
	rapid.Check(t, func(rt *rapid.T) {
		n++
		end := sim.Time(rapid.Int64Range(0, 1e12).Draw(rt, "end"))
		p := program(t, end, 0, end/2)
		p.TraceDetails = rapid.Bool().Draw(rt, "details")
		o := drawOptions(rt, filepath.Join(base, fmt.Sprint(n), "a"))
		x := &interrupted{t: rt, p: p, o: o, obs: stream(rt, t, end)}
		reached := end
		if rapid.Bool().Draw(rt, "stopped early") && len(x.obs) > 0 {
			reached = x.obs[len(x.obs)-1].Time
		}
		want := outcome(t, record(t, p, o, reached, x.obs))
		x.o.Dir, x.o.Resumable, x.o.Rebin = filepath.Join(base, fmt.Sprint(n), "b"), true, rapid.Bool().Draw(rt, "rebin")
		var err error
		x.r, err = New(p, x.o)
		x.must(err)
		x.save()
		for range rapid.IntRange(0, 12).Draw(rt, "steps") {
			switch rapid.IntRange(0, 2).Draw(rt, "step") {
			case 0:
				x.observe(rapid.IntRange(0, 20).Draw(rt, "observe"))
			case 1:
				x.save()
			case 2:
				x.crash()
			}
		}
		x.observe(len(x.obs))
		x.must(x.r.Finish(reached))
		if got := outcome(t, x.r); got != want {
			rt.Fatal(differ(got, want))
		}
		x.must(Release(x.o.Dir))
		checkOutputDir(rt, x.o, x.r.Outputs())
	})
}

// checkOutputDir checks that the output directory holds only the outputs.
func checkOutputDir(t *rapid.T, o Options, outputs []string) {
	if o.Level == Off {
		if _, err := os.Stat(o.Dir); !errors.Is(err, fs.ErrNotExist) {
			t.Fatalf("level off makes a directory: %v", err)
		}
		return
	}
	var names []string
	entries, err := os.ReadDir(o.Dir)
	for _, e := range entries {
		names = append(names, e.Name())
	}
	outputs = slices.Sorted(slices.Values(outputs))
	if err != nil || !slices.Equal(names, outputs) {
		t.Fatalf("the directory holds %v, outputs %v, %v", names, outputs, err)
	}
}

// TestResumeWithAnotherEnd checks that with Rebin, the result equals that of an uninterrupted run
// with the new end, bins and sample times.
func TestResumeWithAnotherEnd(t *testing.T) {
	base := t.TempDir()
	n := 0
	rapid.Check(t, func(rt *rapid.T) {
		n++
		times := rapid.Int64Range(1, 1e6)
		obs := stream(rt, t, 5e5)
		cut := rapid.IntRange(0, len(obs)).Draw(rt, "cut")
		reached := int64(0)
		if cut > 0 {
			reached = int64(obs[cut-1].Time)
		}
		first := sim.Time(max(reached, times.Draw(rt, "first end")))
		second := sim.Time(max(reached, times.Draw(rt, "second end")))
		before, after := program(t, first, first/3), program(t, second, second/3)
		o := drawOptions(rt, filepath.Join(base, fmt.Sprint(n), "a"))
		o.Level = max(o.Level, Summary)
		want := outcome(t, record(t, after, o, second, obs))

		o.Dir, o.Resumable, o.Rebin = filepath.Join(base, fmt.Sprint(n), "b"), true, true
		bins := o.Bins
		o.Bins = rapid.IntRange(1, 9).Draw(rt, "first bins")
		x := &interrupted{t: rt, p: before, o: o, obs: obs}
		var err error
		x.r, err = New(before, o)
		x.must(err)
		x.observe(cut)
		x.save()
		x.o.Bins, x.p = bins, after
		x.must(x.r.Close())
		x.resume()
		x.save()
		x.must(x.r.Close())
		x.resume() // the recomputed statistics survive a save and resume
		x.observe(len(obs))
		x.must(x.r.Finish(second))
		if got := outcome(t, x.r); got != want {
			rt.Fatal(differ(got, want))
		}
	})
}

// resumable returns a recorder with one observation of each kind, and its saved state.
func resumable(t testing.TB, o Options) (*Recorder, []byte) {
	t.Helper()
	o.Resumable = true
	r, err := New(program(t, 100, 2, 50), o)
	if err != nil {
		t.Fatal(err)
	}
	if err := r.Observe(oneOfEach(t)); err != nil {
		t.Fatal(err)
	}
	state, err := r.Save()
	if err != nil {
		t.Fatal(err)
	}
	return r, state
}

func oneOfEach(t testing.TB) []sim.Observation {
	return []sim.Observation{
		{Time: 1, Series: departures, Value: 1}, {Time: 2, Series: airborne, Value: 1}, {Time: 3, Series: wait, Op: sim.OpSet, Value: 0.5},
		{Time: 4, Entity: 7, Series: contacts, Op: sim.OpRow, Row: encode(t, contact{Call: [8]byte{'a'}})},
		{Time: 5, Seq: 1 << 16, Entity: 7, Series: sim.TraceSeries},
	}
}

func mustClose(t testing.TB, r *Recorder) {
	t.Helper()
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
}

// TestResumeRefusesChanges checks that a refusal names the setting and changes nothing on disk.
func TestResumeRefusesChanges(t *testing.T) {
	o := both(t.TempDir())
	r, state := resumable(t, o)
	mustClose(t, r)
	was := snapshot(t, o.Dir)
	same := func() *sim.Program { return program(t, 100, 2, 50) }
	for want, change := range map[string]func(o *Options) *sim.Program{
		"the level was raw and is now summary":               func(o *Options) *sim.Program { o.Level = Summary; return same() },
		"the set of formats was csv+parquet and is now csv:": func(o *Options) *sim.Program { o.Parquet = false; return same() },
		"the option Rebin was false and is now true":         func(o *Options) *sim.Program { o.Rebin = true; return same() },
		"was 100ns in 7 bins and is now 100ns in 8":          func(o *Options) *sim.Program { o.Bins = 8; return same() },
		"100ns in 7 bins and is now 200ns in 7 bins":         func(*Options) *sim.Program { return program(t, 200, 2, 50) },
		"its bins was": func(*Options) *sim.Program { return program(t, 100, 2, 51) },
		`table "contacts" of unit "" and is now missing`:                     func(*Options) *sim.Program { p := same(); p.Series = p.Series[:3]; return p },
		`was sample "wait" of unit "s" and is now sample "wait" of unit "h"`: func(*Options) *sim.Program { p := same(); p.Series[wait].Unit = "h"; return p },
		`from 2 and is now gauge "airborne" of unit "aircraft" from 3`:       func(*Options) *sim.Program { p := same(); p.Series[airborne].Start = 3; return p },
	} {
		asked := o
		p := change(&asked)
		_, err := Resume(p, asked, state)
		var typed *ChangeError
		if !errors.As(err, &typed) || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want %q", err, want)
		}
		if now := snapshot(t, o.Dir); now != was {
			t.Errorf("%s: the refusal changed the directory", want)
		}
	}
}

// snapshot returns the names and contents of the files in dir.
func snapshot(t testing.TB, dir string) string {
	t.Helper()
	var b strings.Builder
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		data, err := os.ReadFile(filepath.Join(dir, e.Name()))
		if err != nil && e.Type().IsRegular() {
			t.Fatal(err)
		}
		fmt.Fprintf(&b, "%s %x\n", e.Name(), data)
	}
	return b.String()
}

func TestResumeWithAnEndThatIsPast(t *testing.T) {
	o := both(t.TempDir())
	o.Rebin = true
	r, state := resumable(t, o)
	mustClose(t, r)
	_, err := Resume(program(t, 4, 2, 50), o, state)
	var typed *ChangeError
	if !errors.As(err, &typed) || !strings.Contains(err.Error(), "the recording has reached 5ns") {
		t.Errorf("error %v", err)
	}
	if r, err = Resume(program(t, 5, 2, 50), o, state); err != nil {
		t.Fatal(err)
	}
	mustClose(t, r)
}

// TestResumeRefusesTruncatedOrMissingFiles truncates each file, removes it, and replaces it by a
// directory.
func TestResumeRefusesTruncatedOrMissingFiles(t *testing.T) {
	o := both(t.TempDir())
	r, state := resumable(t, o)
	mustClose(t, r)
	files, err := Files(state)
	if err != nil || len(files) != 3 {
		t.Fatalf("files %v, %v", files, err)
	}
	for _, f := range files {
		path := filepath.Join(o.Dir, f.Name)
		data, err := os.ReadFile(path)
		if err != nil || int64(len(data)) != f.Length {
			t.Fatalf("%s has %d bytes, saved are %d, %v", f.Name, len(data), f.Length, err)
		}
		for want, damage := range map[string]func() error{
			"bytes were saved":  func() error { return os.Truncate(path, f.Length-1) },
			"is missing":        func() error { return os.Remove(path) },
			"is not a file but": func() error { return errors.Join(os.Remove(path), os.Mkdir(path, 0o700)) },
		} {
			if err := damage(); err != nil {
				t.Fatal(err)
			}
			was := snapshotNames(t, o.Dir)
			_, err := Resume(r.prog, o, state)
			var typed *DamageError
			if want = strings.Replace(want, "bytes were", fmt.Sprintf("%d bytes, but %d were", f.Length-1, f.Length), 1); !errors.As(err, &typed) || typed.File != f.Name || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: error %v, want %q", f.Name, err, want)
			}
			if now := snapshotNames(t, o.Dir); now != was {
				t.Errorf("%s: the directory changed from %s to %s", f.Name, was, now)
			}
			if err := errors.Join(os.RemoveAll(path), os.WriteFile(path, data, 0o600)); err != nil {
				t.Fatal(err)
			}
		}
	}
	if r, err = Resume(r.prog, o, state); err != nil {
		t.Fatalf("put back: %v", err)
	}
	mustClose(t, r)
}

// snapshotNames returns the names, modes and sizes of the entries in dir.
func snapshotNames(t testing.TB, dir string) (s string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		info, err := e.Info()
		if err != nil {
			t.Fatal(err)
		}
		s += fmt.Sprintln(e.Name(), info.Mode(), info.Size())
	}
	return s
}

// TestResumeDetectsBitFlips flips bits in each file and in the state.
func TestResumeDetectsBitFlips(t *testing.T) {
	o := both(t.TempDir())
	r, state := resumable(t, o)
	mustClose(t, r)
	files, err := Files(state)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		path := filepath.Join(o.Dir, f.Name)
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for bit := range 8 * len(data) {
			if bit%7 != 0 {
				continue
			}
			data[bit/8] ^= 1 << (bit % 8)
			if err := os.WriteFile(path, data, 0o600); err != nil {
				t.Fatal(err)
			}
			_, err := Resume(r.prog, o, state)
			var typed *DamageError
			if !errors.As(err, &typed) || typed.File != f.Name {
				t.Fatalf("bit %d of %s: %v", bit, f.Name, err)
			}
			data[bit/8] ^= 1 << (bit % 8)
		}
		if err := os.WriteFile(path, data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for bit := range 8 * len(state) {
		state[bit/8] ^= 1 << (bit % 8)
		if _, err := Resume(r.prog, o, state); err == nil {
			t.Fatalf("bit %d of the state is not noticed", bit)
		}
		state[bit/8] ^= 1 << (bit % 8)
	}
	for n := range len(state) {
		if _, err := Resume(r.prog, o, state[:n]); err == nil {
			t.Fatalf("%d bytes of the state are enough", n)
		}
	}
}

// TestFinishDetectsDamagedSpool damages the spool after Save. Finish must detect that, and make no
// Parquet file from it.
func TestFinishDetectsDamagedSpool(t *testing.T) {
	o := both(t.TempDir())
	r, state := resumable(t, o)
	f := r.spool.out.file.(*os.File)
	if _, err := f.WriteAt([]byte{0xff}, r.spool.out.length-2); err != nil {
		t.Fatal(err)
	}
	err := r.Finish(100)
	var typed *DamageError
	if !errors.As(err, &typed) || !strings.Contains(err.Error(), "checksum of the block at byte 8") {
		t.Errorf("error %v", err)
	}
	if want := []string{"contacts.csv", "events.csv", "series.csv", "series.parquet", "timeline.csv", "timeline.parquet"}; !slices.Equal(r.Outputs(), want) {
		t.Errorf("outputs %v", r.Outputs())
	}
	if _, err := Resume(r.prog, o, state); !errors.As(err, &typed) || typed.File != spoolName+partial {
		t.Errorf("error %v", err)
	}
}

// TestResumeFinished checks that a finished recording can be resumed until Release, and gives a
// finishedError afterwards.
func TestResumeFinished(t *testing.T) {
	for _, o := range []Options{{Level: Raw, CSV: true}, {Level: Raw, Parquet: true}, {Level: Statistical, CSV: true, Parquet: true}} {
		o.Dir = t.TempDir()
		r, state := resumable(t, o)
		if err := r.Finish(100); err != nil {
			t.Fatal(err)
		}
		want := outcome(t, r)
		r, err := Resume(r.prog, o, state)
		if err != nil {
			t.Fatal(err)
		}
		if err := r.Finish(100); err != nil {
			t.Fatal(err)
		}
		if got := outcome(t, r); got != want {
			t.Error(differ(got, want))
		}
		if err := errors.Join(Release(o.Dir), Release(o.Dir)); err != nil {
			t.Fatal(err)
		}
		was := snapshot(t, o.Dir)
		_, err = Resume(r.prog, o, state)
		var typed *finishedError
		if !errors.As(err, &typed) || typed.Dir != o.Dir || !strings.Contains(err.Error(), typed.File+" is complete") {
			t.Errorf("error %v", err)
		}
		if snapshot(t, o.Dir) != was {
			t.Error("the refusal changed the directory")
		}
	}
	if err := Release(filepath.Join(t.TempDir(), "none")); err != nil {
		t.Error(err)
	}
}

// TestResumeElsewhere checks that a resume needs only the files that Files lists, up to their saved
// lengths.
func TestResumeElsewhere(t *testing.T) {
	o := both(t.TempDir())
	r, _ := resumable(t, o)
	if err := r.Finish(100); err != nil {
		t.Fatal(err)
	}
	want := outcome(t, r)
	again, copied := o, o
	again.Dir, copied.Dir = t.TempDir(), t.TempDir()
	r, state := resumable(t, again)
	files, err := Files(state)
	if err != nil {
		t.Fatal(err)
	}
	mustClose(t, r)
	for _, f := range files {
		data, err := os.ReadFile(filepath.Join(again.Dir, f.Name))
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(copied.Dir, f.Name), data[:f.Length], 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if r, err = Resume(r.prog, copied, state); err != nil {
		t.Fatal(err)
	}
	if err := r.Finish(100); err != nil {
		t.Fatal(err)
	}
	if got := outcome(t, r); got != want {
		t.Error(differ(got, want))
	}
}

// disk wraps a file to simulate a full or failing disk.
type disk struct {
	file
	// room is the number of bytes that can still be written. Further writes fail with err.
	room    int
	err     error
	syncErr error
	syncs   int
}

func (d *disk) Write(p []byte) (int, error) {
	if len(p) <= d.room {
		d.room -= len(p)
		return d.file.Write(p)
	}
	n, err := d.file.Write(p[:d.room])
	d.room = 0
	return n, errors.Join(err, d.err)
}

func (d *disk) Sync() error {
	d.syncs++
	return errors.Join(d.file.Sync(), d.syncErr)
}

// TestSaveRecoversFromFullDisk checks that the recording continues after Save fails on a full disk.
// Once there is room, Save succeeds, and no row is lost or duplicated.
func TestSaveRecoversFromFullDisk(t *testing.T) {
	base := t.TempDir()
	n := 0
	rapid.Check(t, func(rt *rapid.T) {
		n++
		p := program(t, 1e9)
		o := both(filepath.Join(base, fmt.Sprint(n), "a"))
		obs := stream(rt, t, 1e9)
		want := outcome(t, record(t, p, o, 1e9, obs))
		o.Dir, o.Resumable = filepath.Join(base, fmt.Sprint(n), "b"), true
		x := &interrupted{t: rt, p: p, o: o, obs: obs}
		var err error
		x.r, err = New(p, o)
		x.must(err)
		x.observe(rapid.IntRange(0, 20).Draw(rt, "before"))
		victim := rapid.SampledFrom(x.r.growing()).Draw(rt, "victim")
		d := &disk{file: victim.out.file, room: rapid.IntRange(0, 50).Draw(rt, "room"), err: syscall.ENOSPC}
		victim.out.file = d
		for range 2 {
			if _, err := x.r.Save(); err != nil && (!errors.Is(err, syscall.ENOSPC) || !strings.Contains(err.Error(), "writing "+victim.name)) {
				rt.Fatalf("error %v", err)
			}
			x.observe(rapid.IntRange(0, 9).Draw(rt, "on"))
		}
		d.room = 1 << 30
		victim.out.file = d.file
		x.save()
		x.must(x.r.Close())
		x.resume()
		x.observe(len(obs))
		x.must(x.r.Finish(1e9))
		if got := outcome(t, x.r); got != want {
			rt.Fatal(differ(got, want))
		}
	})
}

// TestFullDiskInObserveKeepsLastState checks that after Observe fails on a full disk, Save is
// refused and the last saved state is still usable.
func TestFullDiskInObserveKeepsLastState(t *testing.T) {
	o := both(t.TempDir())
	r, state := resumable(t, o)
	for _, f := range r.growing() {
		f.out.file = &disk{file: f.out.file, room: 1000, err: syscall.ENOSPC}
	}
	var err error
	for i := 0; err == nil && i < 1e6; i++ {
		err = r.Observe([]sim.Observation{{Time: 6, Seq: uint64(i) << 16, Series: sim.TraceSeries}})
	}
	if !errors.Is(err, syscall.ENOSPC) {
		t.Fatalf("error %v", err)
	}
	if _, failed := r.Save(); failed == nil || !errors.Is(failed, syscall.ENOSPC) || !strings.Contains(failed.Error(), "cannot be saved after an error") {
		t.Errorf("error %v", failed)
	}
	if err := r.Finish(6); err == nil {
		t.Error("no error from Finish")
	}
	if _, err := os.Stat(filepath.Join(o.Dir, "events.parquet")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("half a Parquet file: %v", err)
	}
	if r, err = Resume(r.prog, o, state); err != nil {
		t.Fatal(err)
	}
	if err := r.Finish(100); err != nil {
		t.Fatal(err)
	}
	if rows := readCSV(t, filepath.Join(o.Dir, "events.csv")); len(rows) != 2 {
		t.Errorf("rows %v", rows)
	}
}

// TestFailedSyncIsNotRetried checks that the error of a failed sync or write persists, even if the
// disk recovers.
func TestFailedSyncIsNotRetried(t *testing.T) {
	for _, d := range []*disk{{room: 1 << 30, syncErr: syscall.EIO}, {err: syscall.EIO}} {
		o := both(t.TempDir())
		r, state := resumable(t, o)
		out := r.events[0].out
		d.file = out.file
		out.file = d
		if err := r.Observe([]sim.Observation{{Time: 6, Series: sim.TraceSeries}}); err != nil {
			t.Fatal(err)
		}
		for range 2 {
			if _, err := r.Save(); !errors.Is(err, syscall.EIO) || !strings.Contains(err.Error(), "writing events.csv") {
				t.Errorf("error %v", err)
			}
			d.room, d.err, d.syncErr = 1<<30, nil, nil
		}
		if err := r.Finish(6); !errors.Is(err, syscall.EIO) || slices.Contains(r.Outputs(), "events.csv") {
			t.Errorf("error %v, outputs %v", err, r.Outputs())
		}
		r, err := Resume(r.prog, o, state)
		if err != nil {
			t.Fatal(err)
		}
		if err := r.Finish(100); err != nil {
			t.Fatal(err)
		}
	}
}

// TestSaveSyncsGrownFiles checks that Save syncs exactly the files that have grown.
func TestSaveSyncsGrownFiles(t *testing.T) {
	r, _ := resumable(t, Options{Level: Raw, CSV: true, Dir: t.TempDir()})
	var disks []*disk
	for _, o := range r.growing() {
		d := &disk{file: o.out.file, room: 1 << 30}
		o.out.file = d
		disks = append(disks, d)
	}
	for _, grown := range [][]sim.Observation{{{Time: 6, Series: sim.TraceSeries}}, nil, {{Time: 7, Series: sim.TraceSeries}}} {
		if err := r.Observe(grown); err != nil {
			t.Fatal(err)
		}
		if _, err := r.Save(); err != nil {
			t.Fatal(err)
		}
		if disks[0].syncs+disks[1].syncs != 0 || disks[2].syncs != len(grown) {
			t.Errorf("after %v: %d %d %d syncs", grown, disks[0].syncs, disks[1].syncs, disks[2].syncs)
		}
		disks[2].syncs = 0
	}
	mustClose(t, r)
}

func TestSaveUnsyncedLeavesTheDiskToItsCaller(t *testing.T) {
	r, _ := resumable(t, both(t.TempDir()))
	d := &disk{file: r.events[0].out.file, room: 1 << 30}
	r.events[0].out.file = d
	observe := func(at sim.Time) {
		if err := r.Observe([]sim.Observation{{Time: at, Series: sim.TraceSeries}}); err != nil {
			t.Fatal(err)
		}
	}
	observe(6)
	_, sync, err := r.SaveUnsynced()
	if err != nil || d.syncs != 0 {
		t.Fatalf("error %v, after %d syncs", err, d.syncs)
	}
	observe(7)
	if err := sync(); err != nil || d.syncs != 1 {
		t.Errorf("error %v, after %d syncs", err, d.syncs)
	}
	if _, err := r.Save(); err != nil || d.syncs != 2 {
		t.Errorf("the row that came in between: error %v, after %d syncs", err, d.syncs)
	}
	mustClose(t, r)
}

// TestFinishSyncsBeforeRenaming checks that no file gets its final name before it is synced.
func TestFinishSyncsBeforeRenaming(t *testing.T) {
	o := both(t.TempDir())
	r, _ := resumable(t, o)
	d := &disk{file: r.events[0].out.file, room: 1 << 30, syncErr: syscall.EIO}
	r.events[0].out.file = d
	if err := r.Observe([]sim.Observation{{Time: 6, Series: sim.TraceSeries}}); err != nil {
		t.Fatal(err)
	}
	if err := r.Finish(100); !errors.Is(err, syscall.EIO) || d.syncs != 1 {
		t.Errorf("error %v, %d syncs", err, d.syncs)
	}
	if _, err := os.Stat(filepath.Join(o.Dir, "events.csv")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("events.csv: %v", err)
	}
}

// TestAnotherEndAtLevelOff checks that Rebin keeps no values at level off.
func TestAnotherEndAtLevelOff(t *testing.T) {
	_, state := resumable(t, Options{Rebin: true})
	_, err := Resume(program(t, 200, 2, 50), Options{Rebin: true}, state)
	var typed *ChangeError
	if !errors.As(err, &typed) || !strings.Contains(err.Error(), "were not kept") {
		t.Errorf("error %v", err)
	}
}

func TestSaveRefusals(t *testing.T) {
	r, err := New(program(t, 100), Options{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := r.Save(); err == nil || !strings.Contains(err.Error(), "open it with Resumable") {
		t.Errorf("error %v", err)
	}
	r, _ = resumable(t, Options{})
	if err := r.Observe([]sim.Observation{{Time: 0}}); err == nil {
		t.Fatal("no error")
	}
	if _, err := r.Save(); err == nil || !strings.Contains(err.Error(), "after one at 5ns") {
		t.Errorf("error %v", err)
	}
	r, _ = resumable(t, Options{})
	mustClose(t, r)
	mustClose(t, r)
	if _, err := r.Save(); err == nil || !strings.Contains(err.Error(), "after its end") {
		t.Errorf("error %v", err)
	}
	if _, err := New(r.prog, Options{Rebin: true}); err == nil || !strings.Contains(err.Error(), "set both") {
		t.Errorf("error %v", err)
	}
	r, _ = resumable(t, both(t.TempDir()))
	if err := r.Discard(); err != nil {
		t.Fatal(err)
	}
	if left, err := os.ReadDir(r.options.Dir); err != nil || len(left) != 0 {
		t.Errorf("left behind %v %v", left, err)
	}
}

// TestResumeOtherVersion checks that the error for an unsupported state version names that version.
func TestResumeOtherVersion(t *testing.T) {
	r, state := resumable(t, Options{})
	state = bytes.Clone(state[:len(state)-stateSum])
	state[len(stateMagic)] = stateVersion + 1
	_, err := Resume(r.prog, r.options, sealState(state))
	if err == nil || !strings.Contains(err.Error(), "format version 50: this version of simnode reads up to version 49") {
		t.Errorf("error %v", err)
	}
}

// Only the recordings of earlier releases have delta-encoded columns, which fastparquet misreads.
func TestResumeKeepsParquetEncoding(t *testing.T) {
	for _, want := range []bool{true, false} {
		r, state := resumable(t, Options{Level: Raw, Parquet: true, Dir: t.TempDir()})
		state = bytes.Clone(state[:len(state)-stateSum])
		if want {
			state = appendSection(state, tagDelta, nil)
		}
		state = sealState(state)
		for range 2 {
			err := r.Close()
			if err == nil {
				r, err = Resume(r.prog, r.options, state)
			}
			if err == nil {
				state, err = r.Save()
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		if err := r.Finish(100); err != nil {
			t.Fatal(err)
		}
		data, _ := os.ReadFile(filepath.Join(r.options.Dir, "events.parquet"))
		f, err := parquet.OpenFile(bytes.NewReader(data), int64(len(data)))
		if err != nil {
			t.Fatal(err)
		}
		encoding := f.Root().Column("entity").Encoding()
		if (encoding.Encoding() == parquet.DeltaBinaryPacked.Encoding()) != want {
			t.Errorf("delta %v: entity has the encoding %v", want, encoding)
		}
	}
}

// TestResumeLargeRun exceeds exactValues and keptRows, and fills many spool blocks.
func TestResumeLargeRun(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	const n = keptRows + 5000
	p := program(t, 1e9, 7)
	row := encode(t, contact{})
	observe := func(r *Recorder, from, to int) {
		t.Helper()
		for i := from; i < to; i++ {
			row[8] = byte(i)
			if err := r.Observe([]sim.Observation{
				{Time: sim.Time(i), Series: wait, Op: sim.OpSet, Value: float64(i*7919%n) - n/2},
				{Time: sim.Time(i), Entity: sim.EntityID(i), Series: contacts, Op: sim.OpRow, Row: row},
				{Time: sim.Time(i), Series: airborne, Op: sim.OpAdd, Value: 0.1},
			}); err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, o := range []Options{{Level: Off}, {Level: Statistical, CSV: true}, {Level: Statistical, Parquet: true, Rebin: true}} {
		rebin := o.Rebin
		o.Rebin, o.Dir = false, t.TempDir()
		r, err := New(p, o)
		if err != nil {
			t.Fatal(err)
		}
		observe(r, 0, n)
		if err := r.Finish(1e9); err != nil {
			t.Fatal(err)
		}
		want := outcome(t, r)
		o.Rebin, o.Resumable, o.Dir = rebin, true, t.TempDir()
		if r, err = New(p, o); err != nil {
			t.Fatal(err)
		}
		at := 0
		for _, to := range []int{10, exactValues, exactValues + 1, 60_000, keptRows - 1, keptRows, n - 1} {
			observe(r, at, to)
			at = to
			state, err := r.Save()
			if err != nil {
				t.Fatal(err)
			}
			observe(r, at, min(at+3000, n))
			mustClose(t, r)
			if r, err = Resume(p, o, state); err != nil {
				t.Fatal(err)
			}
		}
		observe(r, at, n)
		if err := r.Finish(1e9); err != nil {
			t.Fatal(err)
		}
		if outcome(t, r) != want {
			t.Errorf("%+v: the resumed run differs", o)
		}
	}
}

// TestAlteredStates alters each byte of a state and corrects its checksum. The state must be
// refused or resume without a panic.
func TestAlteredStates(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	few, state := resumable(t, Options{})
	for i := range exactValues {
		if err := few.Observe([]sim.Observation{{Time: 9, Series: wait, Op: sim.OpSet, Value: float64(i%100) - 50}}); err != nil {
			t.Fatal(err)
		}
	}
	many, err := few.Save()
	if err != nil {
		t.Fatal(err)
	}
	refused := 0
	for _, state := range [][]byte{state, many} {
		body := state[:len(state)-stateSum]
		for i := stateHead; i < len(body); i++ {
			was := body[i]
			for _, b := range []byte{0, 1, 0x7f, 0x80, 0xff, was + 1, was - 1} {
				body[i] = b
				if !resumesAndFinishes(t, few.prog, sealState(bytes.Clone(body))) {
					refused++
				}
			}
			body[i] = was
		}
	}
	if refused == 0 {
		t.Error("none is refused")
	}
}

// resumesAndFinishes resumes, observes and finishes. It reports whether Resume accepted the state.
func resumesAndFinishes(t *testing.T, p *sim.Program, state []byte) bool {
	t.Helper()
	r, err := Resume(p, Options{}, state)
	if err != nil {
		var damage *DamageError
		var change *ChangeError
		if !errors.As(err, &damage) && !errors.As(err, &change) {
			t.Fatalf("error %v", err)
		}
		return false
	}
	_ = r.Observe([]sim.Observation{{Time: 99, Series: wait, Op: sim.OpSet, Value: 3}, {Time: 99, Series: airborne, Op: sim.OpSet, Value: 3}})
	if err := r.Finish(100); err != nil {
		t.Fatal(err)
	}
	return true
}
