package sweep

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
)

// sharingAll returns the options of a part whose leader shares even the cheapest round.
func sharingAll(out string, part Part) Options {
	return Options{Out: out, Part: part, Merge: true, Workers: 1, cheapRound: time.Nanosecond}
}

// Parts join at any time, have any N, and are stopped and started again.
//
//simnode:race
func TestRandomCrewsGiveTheFilesOfOneProcess(t *testing.T) {
	t.Parallel()
	sections := []string{
		"replications: 20, vary: {params.mean: [1, 2, 3]}",
		"until: {output: x, relative: 0.2}, round: 10, vary: {params.mean: [1, 2]}, antithetic: true",
		"vary: {params.mean: [1, 1.5, 9]}, choose: {minimize: x, within: 0.5}, most: 40",
		"replications: 3, fit: {maximize: x, survey: 3, rounds: 3}, " + meanRange,
	}
	for seed := range uint64(tier.Sizes(1, 4, 80)) {
		r := rand.New(rand.NewPCG(seed, 0))
		spec := diceSweep(t, sections[seed%4]+", on_error: skip", "params.fault=panic", fmt.Sprint("seed=", seed)).Spec
		load := func() *Sweep { // Each process places the points of a fit by itself.
			s, err := Open(spec, testModels())
			check(t, err)
			return s
		}
		want, out, scheme := t.TempDir(), t.TempDir(), []string{"", "file://"}[r.IntN(2)]
		result, _ := ran(t, load(), Options{Out: want, Workers: 1})
		var parts sync.WaitGroup
		var merged atomic.Int32
		for i := range 2 + r.IntN(2) {
			s, o := load(), sharingAll(scheme+out, Part{i, i + 1 + r.IntN(3)})
			o.Workers = 1 + r.IntN(2)
			begin, life := time.Duration(r.IntN(50))*time.Millisecond, time.Duration(r.IntN(400))*time.Millisecond
			parts.Go(func() {
				time.Sleep(begin)
				ctx, cancel := context.WithTimeout(t.Context(), life)
				defer cancel()
				result, err := s.Run(ctx, o)
				if err != nil && ctx.Err() != nil {
					result, err = s.Run(t.Context(), o)
				}
				if err != nil {
					t.Errorf("seed %d: %v", seed, err)
				} else if result != nil {
					merged.Add(1)
				}
			})
		}
		if parts.Wait(); merged.Load() == 0 {
			t.Fatalf("seed %d: no part has merged", seed)
		}
		for _, name := range result.Files() {
			if !bytes.Equal(content(t, out, name), content(t, want, name)) {
				t.Errorf("seed %d: %s differs", seed, name)
			}
		}
	}
}

// The leader publishes every run that the sweep counts, so it computes none outside its claims.
func TestAllRoundsAreShared(t *testing.T) {
	t.Parallel()
	for _, section := range []string{
		"until: {output: x, relative: 0.2}, round: 10",
		"vary: {params.mean: [1, 1.5]}, choose: {minimize: x, within: 0.5}, most: 30",
		"replications: 2, fit: {maximize: x, survey: 2, rounds: 2}, " + meanRange,
	} {
		s, out := diceSweep(t, section), t.TempDir()
		o := s.completeOptions(sharingAll(out, Part{0, 2}))
		var err error
		s, o.counted, err = s.asStored(t.Context(), o)
		check(t, err)
		p := &crewPart{Sweep: s, Options: o, found: -1}
		result, err := p.run(t.Context())
		check(t, err)
		if claimed := p.ownProgress(false).Done; claimed < result.Runs || claimed != rowsIn(t, out) {
			t.Errorf("%s: %d of %d runs were claimed, and %d computed", section, claimed, result.Runs, rowsIn(t, out))
		}
	}
}

func TestAFailedRunEndsEachPartThatTakesIt(t *testing.T) {
	s, out := diceSweep(t, "replications: 30", "params.fault=panic"), t.TempDir()
	for i := range 2 {
		var last Progress
		o := sharingAll(out, Part{i, 2})
		o.Progress = func(p Progress) { last = p }
		if _, err := s.Run(t.Context(), o); !errors.As(err, new(*Failure)) {
			t.Fatal(err)
		}
		if last.Done+last.Left != 30 || (i == 0 && last.Done != rowsIn(t, out)-1) {
			t.Errorf("part %d: %+v with %d rows", i, last, rowsIn(t, out))
		}
	}
	// Nobody waits for those parts.
	o := sharingAll(out, Part{1, 2})
	o.LostAfter = time.Hour
	if result, _ := ran(t, diceSweep(t, "replications: 30, on_error: skip", "params.fault=panic"), o); result == nil {
		t.Error("it has not merged")
	}
}

func TestFixedSharesAreEqualAndScattered(t *testing.T) {
	s := diceSweep(t, "replications: 1, vary: {params.mean: {from: 1, to: 4000, step: 1}}")
	for n := 2; n <= 8; n++ {
		for stride := 1; stride <= 2*n; stride++ {
			counts := make([]int, n)
			for point := 0; point < 4000; point += stride {
				owners := 0
				for i := range n {
					if (&Drive{Sweep: s, Part: Part{i, n}}).owns(point, 0) {
						counts[i]++
						owners++
					}
				}
				if owners != 1 {
					t.Fatalf("%d of %d parts own point %d", owners, n, point)
				}
			}
			most, least := slices.Max(counts), slices.Min(counts)
			if most > 2*4000/stride/n || (stride == 1 && most > least+1) {
				t.Errorf("of every %d points, %d parts get %v", stride, n, counts)
			}
		}
	}
}

func TestPartsKeepTheSharesThatAReleaseHasDealt(t *testing.T) {
	s := diceSweep(t, "replications: 12")
	var dirs []string
	for i := range 2 {
		out, whole := t.TempDir(), t.TempDir()
		ran(t, s, Options{Out: whole})
		files, _ := filepath.Glob(filepath.Join(whole, ledgerDir, "*.rows"))
		var kept []string
		for line := range strings.Lines(string(content(t, filepath.Dir(files[0]), filepath.Base(files[0])))) {
			if _, replication, _, _ := decodeLine([]byte(line)); replication%2 == i && replication < 10 {
				kept = append(kept, line)
			}
		}
		name := strings.Replace(filepath.Base(files[0]), "0of0", fmt.Sprint(i, "of2"), 1)
		check(t, os.Mkdir(filepath.Join(out, ledgerDir), 0o700))
		check(t, os.WriteFile(filepath.Join(out, ledgerDir, name), []byte(strings.Join(kept, "")), 0o600))
		if _, p := ran(t, s, Options{Out: out, Part: Part{i, 2}}); p.Reused != 5 || p.Done != 6 {
			t.Errorf("part %d: %+v", i, p)
		}
		dirs = append(dirs, out)
	}
	parts, err := FindParts(t.Context(), dirs, testModels())
	check(t, err)
	defer parts.Close()
	var last Progress
	_, err = parts.Merge(t.Context(), Options{Out: t.TempDir(), Workers: 1, Progress: func(p Progress) { last = p }})
	if err != nil || last.Reused != 12 {
		t.Errorf("%v, %+v", err, last)
	}
}

// checkpointsInto is a CheckpointStore that calls a function in place of storing.
type checkpointsInto struct {
	CheckpointStore
	put func()
}

func (s checkpointsInto) Put(context.Context, string, string) error { s.put(); return nil }

//simnode:race
func TestRowsGoUpAtOnceOnAStopAndBeforeAnyCheckpoint(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		out := t.TempDir()
		store, err := openForWriting(ctx, out)
		check(t, err)
		m := newMirror(store, newFileLedger(t.TempDir(), ""), new(ledgerTables), func(string) {})
		m.start(ctx)
		check(t, m.ledger.Append(Row{}))
		before := -1
		check(t, afterRows{checkpointsInto{put: func() { before = rowsIn(t, out) }}, m}.Put(ctx, "", ""))
		check(t, m.ledger.Append(Row{Replication: 1}))
		stop()
		if synctest.Wait(); before != 1 || rowsIn(t, out) != 2 {
			t.Errorf("%d rows before the checkpoint, and %d after the stop", before, rowsIn(t, out))
		}
		check(t, m.end(ctx))
		time.Sleep(syncEvery)
	})
}

// breakStore puts a file in the place of a ledger, which repairStore brings back.
func breakStore(t *testing.T, out string) {
	dir := filepath.Join(out, ledgerDir)
	if err := errors.Join(os.Rename(dir, dir+".aside"), os.WriteFile(dir, nil, 0o600)); err != nil {
		t.Error(err)
	}
}

func repairStore(t *testing.T, out string) {
	dir := filepath.Join(out, ledgerDir)
	if err := errors.Join(os.Remove(dir), os.Rename(dir+".aside", dir)); err != nil {
		t.Error(err)
	}
}

//simnode:race
func TestRowsThatCannotBeUploadedAreReported(t *testing.T) {
	for _, c := range []struct {
		name           string
		signal, repair bool
		most           time.Duration
	}{{"down", false, false, retryFor + 5*time.Second}, {"signal", true, false, signalGrace}, {"back", true, true, signalGrace}} {
		synctest.Test(t, func(t *testing.T) {
			out, dir := t.TempDir(), filepath.Join(t.TempDir(), ledgerDir)
			check(t, os.Mkdir(dir, 0o700))
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			l := newFileLedger(dir, "")
			store, err := openForWriting(ctx, out)
			check(t, err)
			m := newMirror(store, l, new(ledgerTables), func(string) {})
			m.start(ctx)
			for i := range 5 {
				if check(t, l.Append(Row{Replication: i})); i == 1 {
					time.Sleep(uploadEvery + time.Second)
					breakStore(t, out)
				}
			}
			time.Sleep(time.Second)
			check(t, l.flush())
			if c.signal {
				cancel()
			}
			if c.repair {
				time.AfterFunc(3*time.Second, func() { repairStore(t, out) })
			}
			began := time.Now()
			err = m.end(ctx)
			reported := errors.As(err, new(*StoreError)) && strings.HasPrefix(fmt.Sprint(err), "3 finished runs are not stored")
			if time.Since(began) > c.most || !c.repair && !reported || c.repair && (err != nil || rowsIn(t, out) != 5) {
				t.Errorf("%s: after %v: %v", c.name, time.Since(began), err)
			}
		})
	}
}
