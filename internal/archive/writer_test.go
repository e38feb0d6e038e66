package archive

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/tier"
)

// With these methods, each call of a test is that of another process.

func (a *Archive) Covered(ctx context.Context, name string) (int64, error) {
	return a.NewWriter(Retention{}).Covered(ctx, name)
}

func (a *Archive) PutFile(ctx context.Context, epoch uint64, name string, from, to int64, r io.ReaderAt) error {
	return a.NewWriter(Retention{}).PutFile(ctx, epoch, name, from, to, r)
}

func (a *Archive) Commit(ctx context.Context, m *checkpoint.Manifest, files []File) error {
	return a.NewWriter(Retention{}).Commit(ctx, m, files)
}

func (a *Archive) Prune(ctx context.Context, last, every int) error {
	return a.NewWriter(Retention{last, every}).Prune(ctx)
}

// meteredBucket keeps objects in memory and counts its work. A call fails if fails says so: a write
// or removal either before or after it has had its effect.
type meteredBucket struct {
	bucket
	objects map[string][]byte
	fails   func() bool
	cost    cost
}

type cost struct{ requests, listed, read, written int }

var errFault = errors.New("a fault")

func openMetered(t *testing.T) (*Archive, *meteredBucket) {
	b := &meteredBucket{objects: map[string][]byte{}, fails: func() bool { return false }}
	return newArchive(b, t.Name()), b
}

func (b *meteredBucket) request(effect func()) error {
	b.cost.requests++
	if b.fails() {
		return errFault
	}
	if effect(); b.fails() {
		return errFault
	}
	return nil
}

func (b *meteredBucket) exists(_ context.Context, key string) (there bool, err error) {
	err = b.request(func() { _, there = b.objects[key] })
	return there, err
}

func (b *meteredBucket) put(_ context.Context, key string, _ int64, replace bool, f func(io.Writer) error) (exists bool, err error) {
	var content bytes.Buffer
	if err := f(&content); err != nil {
		return false, err
	}
	b.cost.written += content.Len()
	err = b.request(func() {
		if _, exists = b.objects[key]; replace || !exists {
			b.objects[key] = content.Bytes()
		}
	})
	return exists && !replace, err
}

func (b *meteredBucket) open(ctx context.Context, key string) (io.ReadCloser, int64, error) {
	if there, err := b.exists(ctx, key); err != nil {
		return nil, 0, err
	} else if !there {
		return nil, 0, errMissing
	}
	b.cost.read += len(b.objects[key])
	return io.NopCloser(bytes.NewReader(b.objects[key])), int64(len(b.objects[key])), nil
}

func (b *meteredBucket) remove(_ context.Context, key string) error {
	return b.request(func() { delete(b.objects, key) })
}

func (b *meteredBucket) list(_ context.Context, prefix string) (all []object, _ error) {
	for key, content := range b.objects {
		if strings.HasPrefix(key, prefix) {
			all = append(all, object{key, int64(len(content))})
		}
	}
	b.cost.listed += len(all)
	return all, b.request(func() {})
}

// epochWriter archives one recorded file and the checkpoints of a source, as saved.Copier does.
type epochWriter struct {
	*Writer
	epoch uint64
	rows  []byte
	// copied is how much of rows the archive has. Until isAsked, it is the length at the start.
	copied  int64
	isAsked bool
}

func (w *epochWriter) archive(ctx context.Context, s *source, m *checkpoint.Manifest) error {
	for _, ref := range m.Parts {
		for _, n := range m.Chain {
			put := w.PutPart
			if ref.Part > 0 { // as another member does
				w.NoteIncrement(n, ref.Part)
				put = w.Archive.PutPart
			}
			if err := put(ctx, s.Store, n, ref.Part); err != nil {
				return err
			}
		}
	}
	if !w.isAsked {
		covered, err := w.Covered(ctx, "rows")
		if err != nil {
			return err
		}
		w.copied = min(w.copied, covered)
		w.isAsked = true
	}
	length := int64(len(w.rows))
	if err := w.PutFile(ctx, w.epoch, "rows", w.copied, length, bytes.NewReader(w.rows)); err != nil {
		return err
	}
	w.copied = length
	if err := w.Commit(ctx, m, []File{{Name: "rows", Length: length}}); err != nil {
		return err
	}
	return w.Prune(ctx)
}

// takeAll returns a source with n checkpoints, and their manifests.
func takeAll(t *testing.T, parts int, n uint64) (*source, []*checkpoint.Manifest) {
	s := newSource(t, parts)
	var all []*checkpoint.Manifest
	for number := range n {
		all = append(all, s.take(t, number+1))
	}
	return s, all
}

func TestTheLastCheckpointCostsAsMuchAsAnEarlyOne(t *testing.T) {
	t.Parallel()
	const n, period = 48, 12
	s, all := takeAll(t, 2, n)
	for _, keep := range []Retention{{3, 0}, {3, 1}, {2, 4}} {
		a, b := openMetered(t)
		w := &epochWriter{Writer: a.NewWriter(keep), epoch: 1}
		var costs []cost
		for _, m := range all {
			w.rows = append(w.rows, make([]byte, 100)...)
			must(t, w.archive(t.Context(), s, m))
			if m.Number%period == 0 {
				costs = append(costs, b.cost)
				b.cost = cost{}
			}
		}
		// The chunks of a source have random sizes.
		early, late := costs[1], costs[len(costs)-1]
		if late.requests != early.requests || late.listed != early.listed || late.read > early.read*11/10 || late.written > early.written*11/10 {
			t.Errorf("with %+v, each %d checkpoints cost %+v", keep, period, costs)
		}
	}
}

// Requests fail, checkpoints are skipped, and new epochs go back to earlier lengths and write other
// bytes. Each checkpoint must keep the bytes that it had, and the archive nothing that is not needed.
func TestRandomWritersKeepWhatTheirCheckpointsNeed(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	s, all := takeAll(t, 2, 24)
	for seed := range uint64(tier.Pick(10, 60)) {
		r := rand.New(rand.NewPCG(seed, 2))
		a, b := openMetered(t)
		keep := Retention{1 + r.IntN(3), r.IntN(3) * 3}
		w := &epochWriter{Writer: a.NewWriter(keep), epoch: 1}
		rowsAt := map[uint64][]byte{}
		for i, m := range all {
			isLast := i == len(all)-1
			numbers, err := a.Numbers(ctx)
			must(t, err)
			if len(numbers) > 0 && w.copied == int64(len(w.rows)) && r.IntN(5) == 0 {
				// The resume keeps a prefix of the newest checkpoint's rows.
				rows := rowsAt[numbers[len(numbers)-1]]
				rows = slices.Clone(rows[:r.IntN(len(rows)+1)])
				w = &epochWriter{Writer: newArchive(b, "").NewWriter(keep), epoch: m.Number, rows: rows, copied: int64(len(rows))}
			}
			for range 1 + r.IntN(9) {
				w.rows = append(w.rows, byte(r.Uint32()))
			}
			rowsAt[m.Number] = w.rows
			if r.IntN(5) == 0 && !isLast {
				continue
			}
			b.fails = func() bool { return seed%2 == 1 && !isLast && r.IntN(100) == 0 }
			if err := w.archive(ctx, s, m); err != nil && !errors.Is(err, errFault) {
				t.Fatalf("seed %d: %v", seed, err)
			}
			b.fails = func() bool { return false }
			after, err := a.Numbers(ctx)
			must(t, err)
			for j, n := range numbers {
				isKept := j >= len(numbers)-keep.Last+1 || (keep.Every > 0 && n%uint64(keep.Every) == 0)
				if isKept && !slices.Contains(after, n) {
					t.Fatalf("seed %d: %+v has lost checkpoint %d", seed, keep, n)
				}
			}
			for _, n := range after {
				var got bytes.Buffer
				if err := errors.Join(a.ReadFile(ctx, n, "rows", 0, &got), hasParts(b, all[n-1])); err != nil || !bytes.Equal(got.Bytes(), rowsAt[n]) {
					t.Fatalf("seed %d: checkpoint %d is wrong after %d: %v", seed, n, m.Number, err)
				}
			}
		}
		// A Writer that knows nothing yet finds nothing more to remove.
		objects := len(b.objects)
		must(t, a.Prune(ctx, keep.Last, keep.Every))
		if seed%2 == 0 && len(b.objects) != objects {
			t.Fatalf("seed %d: %d objects were left behind", seed, objects-len(b.objects))
		}
	}
}

func hasParts(b *meteredBucket, m *checkpoint.Manifest) error {
	for _, ref := range m.Parts {
		for _, n := range m.Chain {
			if key := (increment{n, ref.Part}).key(); b.objects[key] == nil {
				return errors.New(key + " is missing")
			}
		}
	}
	return nil
}

func TestAWriterNoticesThatAnotherHasTakenOver(t *testing.T) {
	t.Parallel()
	s, all := takeAll(t, 1, 12)
	a, b := openMetered(t)
	first := &epochWriter{Writer: a.NewWriter(Retention{Last: 1}), epoch: 1, rows: []byte("first")}
	second := &epochWriter{Writer: newArchive(b, "").NewWriter(Retention{Last: 1}), epoch: 2, rows: []byte("other")}
	must(t, first.archive(t.Context(), s, all[0]))
	must(t, second.archive(t.Context(), s, all[11]))
	if err := first.archive(t.Context(), s, all[1]); err == nil || !strings.Contains(err.Error(), "12 is already committed") {
		t.Errorf("the first writer goes on: %v", err)
	}
	must(t, first.Prune(t.Context()))
	must(t, a.Check(t.Context(), 12))
}

func TestPruneRemovesLeftoversAndAMissingPieceIsNamed(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	a := openWithRun(t, dir)
	archived(t, a, newSource(t, 1), 1, 3)
	piece := pieceHeader{"rows.csv.partial", 1, 100, 200}.key()
	isKept := map[string]bool{
		piece + ".7.tmp": false, manifestKey(3) + ".7.tmp": false, increment{3, 0}.key() + ".7.tmp": false,
		manifestKey(4) + ".7.tmp": true, increment{4, 0}.key(): true, "parts/notes.1.tmp": true,
	}
	for key := range isKept {
		must(t, os.WriteFile(filepath.Join(dir, key), nil, 0o600))
	}
	must(t, a.Prune(t.Context(), 1, 0))
	left := tree(t, dir)
	for key, want := range isKept {
		if _, got := left[key]; got != want {
			t.Errorf("%s is kept: %v", key, got)
		}
	}
	must(t, a.Verify(t.Context(), nil))
	must(t, a.Delete(t.Context(), piece))
	if damage, ok := errors.AsType[*DamageError](a.Check(t.Context(), 3)); !ok || damage.Object != piece {
		t.Errorf("without %s, the error is %v", piece, damage)
	}
}
