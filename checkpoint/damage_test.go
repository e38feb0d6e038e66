package checkpoint

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/gofrs/flock"

	"github.com/simnode/simnode/internal/base/tier"
)

// long reports whether the long tests were asked for.
func long() bool { return os.Getenv("SIMNODE_LONG_TESTS") != "" }

const damageRegions = 3

// storeToDamage creates a small store with data both in tables and, until it is closed, in a log.
// It returns the directory as a crash would leave it, and after a clean close.
func storeToDamage(t *testing.T) (crashed, closed string) {
	t.Helper()
	closed, crashed = filepath.Join(t.TempDir(), "closed"), filepath.Join(t.TempDir(), "crashed")
	s := mustOpen(t, small(closed))
	for n := uint64(1); n <= 6; n++ {
		if n == 4 {
			mustClose(t, s)
			s = mustOpen(t, small(closed))
		}
		mustStep(t, s, n, damageRegions)
	}
	copyTree(t, closed, crashed)
	mustClose(t, s)
	return crashed, closed
}

// copyTree copies a directory. The copies are sparse, because logs are mostly zeros.
func copyTree(t testing.TB, from, to string) {
	t.Helper()
	err := filepath.WalkDir(from, func(path string, d os.DirEntry, err error) error {
		if err != nil {
			return err
		}
		rel, err := filepath.Rel(from, path)
		if err != nil {
			return err
		}
		if d.IsDir() {
			return os.MkdirAll(filepath.Join(to, rel), 0o700)
		}
		if d.Name() == ballastName {
			return nil
		}
		return copySparse(path, filepath.Join(to, rel))
	})
	if err != nil {
		t.Fatal(err)
	}
}

func copySparse(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.OpenFile(to, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer out.Close()
	buf := make([]byte, 64<<10)
	zero := string(make([]byte, len(buf)))
	for at := int64(0); ; {
		n, err := io.ReadFull(in, buf)
		if n > 0 && string(buf[:n]) != zero[:n] {
			if _, err := out.WriteAt(buf[:n], at); err != nil {
				return err
			}
		}
		at += int64(n)
		if err == io.EOF || err == io.ErrUnexpectedEOF {
			return out.Truncate(at)
		}
		if err != nil {
			return err
		}
	}
}

// files lists the files of a store, relative to it.
func files(t testing.TB, dir string) []string {
	t.Helper()
	var out []string
	err := filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if err == nil && !d.IsDir() && d.Name() != lockName && d.Name() != probingName && d.Name() != ballastName {
			rel, _ := filepath.Rel(dir, path)
			out = append(out, rel)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// intactOrDamaged opens a store from storeToDamage that a test has corrupted. It returns an error
// unless the store holds exactly what was committed or reports damage.
func intactOrDamaged(dir string) (damage bool, err error) {
	s, err := Open(small(dir))
	if err == nil {
		defer s.Close()
		if got := numbers(s); !slices.Equal(got, []uint64{4, 5, 6}) {
			return false, fmt.Errorf("kept are %v", got)
		}
		err = checkAll(s, damageRegions)
	}
	if as[*DamageError](err) != nil {
		return true, nil
	}
	return false, err
}

func TestBitFlipsAreDetected(t *testing.T) {
	if testing.Short() {
		t.Skip("slow, and starts no goroutines that other tests do not")
	}
	t.Parallel()
	each := tier.Sizes(2, 2, 6)
	if long() {
		each = 150
	}
	crashed, closed := storeToDamage(t)
	for name, from := range map[string]string{"closed": closed, "crashed": crashed} {
		if !tier.IsFull() && name == "crashed" {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			noticed, flips := 0, 0
			for _, file := range files(t, from) {
				for _, at := range bitOffsets(t, filepath.Join(from, file), each) {
					dir := filepath.Join(t.TempDir(), "s")
					copyTree(t, from, dir)
					flip(t, filepath.Join(dir, file), at)
					damage, err := intactOrDamaged(dir)
					if err != nil {
						t.Errorf("%s, bit %d: %v", file, at, err)
					}
					flips++
					if damage {
						noticed++
					} else if name == "closed" {
						t.Errorf("%s, bit %d: not noticed", file, at)
					}
					if err := os.RemoveAll(dir); err != nil {
						t.Fatal(err)
					}
				}
			}
			t.Logf("%d flips, %d noticed", flips, noticed)
			if noticed < flips/4 {
				t.Errorf("of %d flips only %d were noticed", flips, noticed)
			}
		})
	}
}

// bitOffsets returns about n bit offsets in a file, most of them before its trailing zeros.
func bitOffsets(t testing.TB, path string, n int) []int64 {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	used := len(strings.TrimRight(string(data), "\x00"))
	var out []int64
	for i := range n {
		at := int64(used) * int64(i) / int64(n)
		out = append(out, at*8+int64(i%8))
	}
	if used < len(data) {
		out = append(out, int64(used+len(data))/2*8)
	}
	if used == 0 && len(data) == 0 {
		return nil
	}
	slices.Sort(out)
	return slices.Compact(out)
}

func flip(t testing.TB, path string, bit int64) {
	t.Helper()
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	var b [1]byte
	if _, err := f.ReadAt(b[:], bit/8); err != nil {
		t.Fatal(err)
	}
	b[0] ^= 1 << (bit % 8)
	if _, err := f.WriteAt(b[:], bit/8); err != nil {
		t.Fatal(err)
	}
}

// TestDamagedFilesAreDetected truncates, removes, swaps and adds files.
func TestDamagedFilesAreDetected(t *testing.T) {
	tier.Full(t)
	if testing.Short() {
		t.Skip("slow, and starts no goroutines that other tests do not")
	}
	t.Parallel()
	crashed, closed := storeToDamage(t)
	for name, from := range map[string]string{"closed": closed, "crashed": crashed} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			all := files(t, from)
			try := func(what string, harm func(dir string) error) {
				dir := filepath.Join(t.TempDir(), "s")
				copyTree(t, from, dir)
				if err := harm(dir); err != nil {
					t.Fatal(err)
				}
				damage, err := intactOrDamaged(dir)
				if err != nil {
					t.Errorf("%s: %v", what, err)
				}
				if name == "closed" && !damage {
					t.Errorf("%s is not noticed", what)
				}
			}
			for i, file := range all {
				try(file+" missing", func(dir string) error { return os.Remove(filepath.Join(dir, file)) })
				info, err := os.Stat(filepath.Join(from, file))
				if err != nil {
					t.Fatal(err)
				}
				if info.Size() == 0 {
					continue
				}
				for _, size := range []int64{0, info.Size() / 2, info.Size() - 1} {
					try(fmt.Sprintf("%s cut to %d", file, size), func(dir string) error { return os.Truncate(filepath.Join(dir, file), size) })
				}
				try(file+" exchanged", func(dir string) error {
					a, b := filepath.Join(dir, file), filepath.Join(dir, all[(i+1)%len(all)])
					return swap(a, b)
				})
			}
			try("the database missing", func(dir string) error { return os.RemoveAll(filepath.Join(dir, dbName)) })
			try("another file", func(dir string) error {
				return os.WriteFile(filepath.Join(dir, dbName, "000099.sst"), []byte("x"), 0o600)
			})
		})
	}
}

func swap(a, b string) error {
	if err := os.Rename(a, a+"-"); err != nil {
		return err
	}
	if err := os.Rename(b, a); err != nil {
		return err
	}
	return os.Rename(a+"-", b)
}

// TestStaleDirectoryIsRefused opens an old copy of the directory, a mix of old and new files, and
// another node's directory.
func TestStaleDirectoryIsRefused(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "s")
	s := mustOpen(t, small(dir))
	for n := uint64(1); n <= 4; n++ {
		mustStep(t, s, n, damageRegions)
	}
	mustClose(t, s)
	old := filepath.Join(t.TempDir(), "old")
	copyTree(t, dir, old)
	s = mustOpen(t, small(dir))
	for n := uint64(5); n <= 6; n++ {
		mustStep(t, s, n, damageRegions)
	}
	mustClose(t, s)

	o := small(old)
	o.AtLeast = 6
	_, err := Open(o)
	if e := as[*staleError](err); e == nil || e.Newest != 4 || e.AtLeast != 6 {
		t.Errorf("an old copy: %v", err)
	}
	o.AtLeast, o.Node = 0, "neighbour"
	_, err = Open(o)
	if e := as[*identityError](err); e == nil || e.What != "node" || e.Have != "node" || e.Want != "neighbour" {
		t.Errorf("another node's directory: %v", err)
	}
	for _, part := range [][]string{{dbName}, {dbName, sumsName}, {headName}, {sumsName}, {headName, sumsName}} {
		mixed, again := filepath.Join(t.TempDir(), "mixed"), filepath.Join(t.TempDir(), "again")
		copyTree(t, dir, mixed)
		copyTree(t, old, again)
		for _, name := range part {
			if err := os.RemoveAll(filepath.Join(mixed, name)); err != nil {
				t.Fatal(err)
			}
			if err := os.Rename(filepath.Join(again, name), filepath.Join(mixed, name)); err != nil {
				t.Fatal(err)
			}
		}
		damage, err := intactOrDamaged(mixed)
		if err != nil || !damage {
			t.Errorf("old %v: damage %v, %v", part, damage, err)
		}
	}
}

// TestTornLogLosesNoCommitSilently truncates the log of a crashed store at many offsets.
// Uncommitted data may be lost; committed data must be intact or reported as damaged.
func TestTornLogLosesNoCommitSilently(t *testing.T) {
	tier.Full(t)
	if testing.Short() {
		t.Skip("slow, and starts no goroutines that other tests do not")
	}
	t.Parallel()
	crashed, _ := storeToDamage(t)
	logs, err := filepath.Glob(filepath.Join(crashed, dbName, "*.mem"))
	if err != nil || len(logs) == 0 {
		t.Fatal(logs, err)
	}
	log := logs[len(logs)-1]
	data, err := os.ReadFile(log)
	if err != nil {
		t.Fatal(err)
	}
	used := len(strings.TrimRight(string(data), "\x00"))
	for i := range 12 {
		dir := filepath.Join(t.TempDir(), "s")
		copyTree(t, crashed, dir)
		torn := data[:used-1-(used-1)*i/12]
		torn = append(slices.Clone(torn), make([]byte, len(data)-len(torn))...)
		if err := os.WriteFile(filepath.Join(dir, dbName, filepath.Base(log)), torn, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := intactOrDamaged(dir); err != nil {
			t.Errorf("torn at %d: %v", len(torn), err)
		}
	}
	if damage, err := intactOrDamaged(crashed); err != nil || damage {
		t.Errorf("not torn: damage %v, %v", damage, err)
	}
}

func TestProbeNeedsProbing(t *testing.T) {
	t.Parallel()
	var a probeAnswer
	if a.Sound == probeSound {
		t.Fatal("an empty answer is taken for a sound directory")
	}
	err := Probe(filepath.Join(t.TempDir(), "none"), 0)
	if as[*DamageError](err) == nil {
		t.Fatalf("a directory that is not there: %v", err)
	}
}

// TestReadFaultIsDamage truncates the tables of an open store. The resulting memory faults must be
// reported as damage.
func TestReadFaultIsDamage(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := mustOpen(t, small(dir))
	for n := uint64(1); n <= 3; n++ {
		mustStep(t, s, n, damageRegions)
	}
	mustClose(t, s)
	s = mustOpen(t, small(dir))
	tables, err := filepath.Glob(filepath.Join(dir, dbName, "*.sst"))
	if err != nil || len(tables) == 0 {
		t.Fatal(tables, err)
	}
	for _, table := range tables {
		if err := os.Truncate(table, 0); err != nil {
			t.Fatal(err)
		}
	}
	if err := checkAll(s, damageRegions); as[*DamageError](err) == nil {
		t.Fatalf("the tables are gone: %v", err)
	}
	if err := s.Close(); as[*DamageError](err) == nil {
		t.Fatalf("it closes: %v", err)
	}
	if _, err := Open(small(dir)); as[*DamageError](err) == nil {
		t.Fatalf("it opens again: %v", err)
	}
}

// TestOneProbeAtATime opens a crashed directory while another repair holds its lock.
//
//simnode:race
func TestOneProbeAtATime(t *testing.T) {
	t.Parallel()
	crashed, _ := storeToDamage(t)
	other := flock.New(filepath.Join(crashed, probingName))
	if ok, err := other.TryLock(); err != nil || !ok {
		t.Fatal(ok, err)
	}
	if _, err := Open(small(crashed)); !errors.Is(err, ErrInUse) {
		t.Fatalf("while another is at work: %v", err)
	}
	if err := other.Close(); err != nil {
		t.Fatal(err)
	}
	// A read-only open also repairs the directory.
	o := small(crashed)
	o.ReadOnly = true
	s := mustOpen(t, o)
	if err := checkAll(s, damageRegions); err != nil {
		t.Fatal(err)
	}
}

// TestCallbackPanicPropagates checks that a panic in Read's callback is not reported as damage.
func TestCallbackPanicPropagates(t *testing.T) {
	t.Parallel()
	s := mustOpen(t, small(t.TempDir()))
	mustStep(t, s, 1, 3)
	defer func() {
		if r := recover(); r != "mine" {
			t.Errorf("recovered %v", r)
		}
		if len(s.held) != 0 {
			t.Error("the increment is still held")
		}
	}()
	for region := range 3 {
		_ = s.Read(1, 0, region, func(uint64, byte, []byte) error { panic("mine") })
	}
	t.Error("no panic")
}

// TestChunksAreCheckedOneByOne alters chunks through the database, so that Badger's own checksums
// remain valid.
func TestChunksAreCheckedOneByOne(t *testing.T) {
	t.Parallel()
	for name, harm := range map[string]func(s *Store, a, b []byte) error{
		"a bit": func(s *Store, a, _ []byte) error {
			v := value(s, a)
			v[len(v)-1] ^= 4
			return s.set(2, a, v)
		},
		"the kind": func(s *Store, a, _ []byte) error {
			v := value(s, a)
			v[0]++
			return s.set(2, a, v)
		},
		"exchanged": func(s *Store, a, b []byte) error {
			va, vb := value(s, a), value(s, b)
			return errors.Join(s.set(2, a, vb), s.set(2, b, va))
		},
		"cut short":   func(s *Store, a, _ []byte) error { return s.set(2, a, value(s, a)[:20]) },
		"cut shorter": func(s *Store, a, _ []byte) error { return s.set(2, a, value(s, a)[:5]) },
		"longer":      func(s *Store, a, _ []byte) error { return s.set(2, a, append(value(s, a), 0)) },
		"removed": func(s *Store, a, _ []byte) error {
			txn := s.db.newTransaction(2, true)
			defer txn.Discard()
			return errors.Join(txn.Delete(a), txn.CommitAt(2, nil))
		},
		"hashed anew": func(s *Store, a, _ []byte) error { // only the region's root detects this
			v := value(s, a)
			v[len(v)-1] ^= 4
			h := header(a[:chunkPrefix], v[0], v[chunkHeader:])
			return s.set(2, a, append(h[:], v[chunkHeader:]...))
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := mustOpen(t, small(t.TempDir()))
			mustStep(t, s, 1, 1)
			w, err := s.Write(2, 0, []uint64{1}, 0)
			if err != nil {
				t.Fatal(err)
			}
			for i := range 3 {
				if err := w.Put(5, byte(i), []byte(strings.Repeat("x", 100+i))); err != nil {
					t.Fatal(err)
				}
			}
			if err := w.Describe(RegionPart{Region: 5, Base: 1}); err != nil {
				t.Fatal(err)
			}
			if _, err := w.Close(); err != nil {
				t.Fatal(err)
			}
			read := func() error {
				return s.Read(2, 0, 5, func(uint64, byte, []byte) error { return nil })
			}
			if err := read(); err != nil {
				t.Fatal(err)
			}
			key := func(i uint32) []byte { return append(increment{2, 0}.chunkKey(5, i), 0, 0) }
			if err := harm(s, key(1), key(2)); err != nil {
				t.Fatal(err)
			}
			e := as[*DamageError](read())
			if e == nil || e.Number != 2 || e.Part != 0 || e.Region != 5 || e.Chunk != 1 && name != "hashed anew" {
				t.Errorf("the error is %v", e)
			}
		})
	}
}

func value(s *Store, key []byte) []byte {
	txn := s.db.newTransaction(1<<62, false)
	defer txn.Discard()
	item, err := txn.(badgerTransaction).Get(key)
	if err != nil {
		return nil
	}
	v, _ := item.ValueCopy(nil)
	return v
}
