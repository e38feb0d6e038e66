package paging

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"unsafe"
)

func open(t *testing.T, trial Trial) *File {
	t.Helper()
	trial.All = true // the directory may be in memory
	f, err := OpenTrial(t.TempDir(), trial)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// marked is an arena whose pieces are filled with one byte.
type marked struct {
	arena  Arena
	pieces [][]byte
	mark   byte
}

func fill(t *testing.T, f *File, pieces, size int, mark byte) *marked {
	t.Helper()
	m := &marked{mark: mark}
	for range pieces {
		piece := unsafe.Slice((*byte)(m.arena.Next(f, uintptr(size))), size)
		if bytes.Count(piece, []byte{0}) != size {
			t.Fatal("a new piece is not zero")
		}
		copy(piece, bytes.Repeat([]byte{mark}, size))
		m.pieces = append(m.pieces, piece)
	}
	return m
}

func (m *marked) check(t *testing.T) {
	t.Helper()
	for _, piece := range m.pieces {
		if bytes.Count(piece, []byte{m.mark}) != len(piece) {
			t.Fatalf("a piece with the mark %d has changed", m.mark)
		}
	}
	runtime.KeepAlive(m)
}

func onDisk(t *testing.T, f *File) int64 {
	t.Helper()
	info, err := f.space.file.Stat()
	if err != nil {
		t.Fatal(err)
	}
	return info.Sys().(*syscall.Stat_t).Blocks * 512
}

func TestSpaceIsReservedBeforeItIsUsedAndHasNoName(t *testing.T) {
	f, a := open(t, Trial{}), new(Arena)
	a.Next(f, 1<<20)
	if got := onDisk(t, f); got < 1<<20 {
		t.Errorf("an untouched piece of 1 MiB takes %d bytes of the disk", got)
	}
	runtime.KeepAlive(a)
	if names, err := os.ReadDir(f.dir); err != nil || len(names) > 0 {
		t.Errorf("the directory holds %v (%v), want nothing", names, err)
	}
}

// Cleanups run on a goroutine of their own.
//
//simnode:race
func TestArenasComeAndGoWithoutDisturbingEachOther(t *testing.T) {
	f, r := open(t, Trial{}), rand.New(rand.NewPCG(1, 2))
	alive := make([]*marked, 8)
	for round := range 300 {
		i := r.IntN(len(alive))
		if old := alive[i]; old != nil && round%3 == 0 {
			alive[i] = &marked{arena: old.arena.Share(), pieces: old.pieces, mark: old.mark}
			alive[i].arena.Next(f, 100)
		} else {
			alive[i] = fill(t, f, 1+r.IntN(20), 1+r.IntN(9000), byte(1+round%255))
		}
		if round%10 == 0 {
			f.Collect()
		}
		for _, m := range alive {
			if m != nil {
				m.check(t)
			}
		}
	}
	clear(alive)
	f.Collect()
	if s := &f.space; f.Usage().Bytes != 0 || len(s.free) != 1 || len(s.windows) != 1 {
		t.Errorf("%+v and %d free ranges in %d windows, want one free window", f.Usage(), len(s.free), len(s.windows))
	}
	if got := onDisk(t, f); got > 16<<10 {
		t.Errorf("the empty file takes %d bytes of the disk", got)
	}
}

func TestAFileDoesNotGrowWithDeadArenasThatMakeNoGarbage(t *testing.T) {
	f := open(t, Trial{})
	for range 100 {
		new(Arena).Next(f, 4<<20)
	}
	if got := f.Usage().Peak; got > 2*leastGrowth {
		t.Errorf("the file has grown to %d bytes", got)
	}
}

func TestWindowsDoubleAndHoldAnyPiece(t *testing.T) {
	f := open(t, Trial{})
	for range 12 {
		if err := f.addWindow(1); err != nil {
			t.Fatal(err)
		}
	}
	if err := f.addWindow(1 << 40); err != nil {
		t.Fatal(err)
	}
	if last := f.space.free[12]; last.offset != leastWindow<<11 || last.size != 1<<40 {
		t.Errorf("the last window has %d bytes from %d", last.size, last.offset)
	}
	f.space.free = f.space.free[1:]
	fill(t, f, 3, 5000, 7).check(t)
}

func TestSmallArenasStayOnTheHeap(t *testing.T) {
	f, a := open(t, Trial{}), new(Arena)
	f.trial.All = false
	if a.Next(f, smallStore) != nil || a.Next(f, smallStore) == nil || new(Arena).Next(f, smallStore+1) == nil {
		t.Error("want exactly the pieces beyond smallStore in the file")
	}
	if a.Next(nil, 1<<20) != nil || a.Next(f, 0) != nil {
		t.Error("want no piece without a file or a size")
	}
}

//simnode:race
func TestAFullDiskIsAnErrorOnlyIfNothingCanBeFreed(t *testing.T) {
	const room = 4 << 20
	var f *File
	f = open(t, Trial{Allocate: func(bytes int64) error {
		if f.space.bytes+bytes > room {
			return syscall.ENOSPC
		}
		return nil
	}})
	ctx, stop := f.Watch(t.Context())
	defer stop()
	for range 10 {
		fill(t, f, 1, room/2+1, 1)
	}
	kept := fill(t, f, 1, room, 2)
	if f.Err() != nil || ctx.Err() != nil {
		t.Fatalf("got %v, although dead pieces have made room", f.Err())
	}
	if new(Arena).Next(f, 1) != nil {
		t.Error("got a piece of a full disk")
	}
	<-ctx.Done()
	if err := f.Err(); !errors.Is(err, syscall.ENOSPC) || !strings.Contains(err.Error(), "the disk is full") {
		t.Errorf("got %v, want a full disk", err)
	}
	kept.check(t)
}

func TestUselessDirectoriesAreRefused(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "a", "b")
	cases := map[string]string{missing: "no such file", "/proc": "cannot page to /proc"}
	if mounts, _ := os.ReadFile("/proc/mounts"); bytes.Contains(mounts, []byte(" /dev/shm tmpfs ")) {
		cases["/dev/shm"] = "it is in memory"
	}
	for dir, want := range cases {
		_, err := Open(dir)
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "--paging-dir") {
			t.Errorf("%s: got %v, want %q and advice", dir, err, want)
		}
	}
	if got, want := Nearest(missing), filepath.Dir(filepath.Dir(missing)); got != want {
		t.Errorf("the nearest directory is %s, want %s", got, want)
	}
}

func TestOnlyTypesWithoutPointersCanBeHeld(t *testing.T) {
	type nested struct {
		A [3]struct{ B complex128 }
		C bool
	}
	for _, v := range []any{nested{}, struct{}{}, uint8(0), [0]string{}} {
		if !CanHold(reflect.TypeOf(v)) {
			t.Errorf("%T cannot be held", v)
		}
	}
	for _, v := range []any{"", []int{}, [1]*int{}, struct{ _ map[int]int }{}, struct{ a any }{}, [1]func(){}, unsafe.Pointer(nil)} {
		if CanHold(reflect.TypeOf(v)) {
			t.Errorf("%T can be held", v)
		}
	}
}

func TestAPassReadsAheadOnlyWhileStatesFollowEachOther(t *testing.T) {
	const size, states = 1024, 8192
	memory := make([]byte, 2*size*states)
	r := rand.New(rand.NewPCG(1, 2))
	for name, c := range map[string]struct {
		visits func(i int) bool
		// least and most are shares of the visits that find their state requested.
		least, most float64
	}{
		"all":               {func(int) bool { return true }, 0.95, 1},
		"every fourth":      {func(i int) bool { return i%4 == 0 }, 0.95, 1},
		"a scattered share": {func(int) bool { return r.IntN(20) == 0 }, 0, 0},
	} {
		requested, visits, found := map[uintptr]bool{}, 0.0, 0.0
		pass := &Pass{request: func(address, _ uintptr) { requested[address/aheadStep] = true }}
		for i := range states {
			for store := 0; store < 2 && c.visits(i); store++ {
				state := unsafe.Pointer(&memory[(store*states+i)*size])
				if visits++; requested[uintptr(state)/aheadStep] {
					found++
				}
				pass.Visit(store, state, size)
			}
		}
		if share := found / visits; share < c.least || share > c.most {
			t.Errorf("%s: a share of %.2f is read ahead, want %g to %g", name, share, c.least, c.most)
		}
	}
}

// A restore puts the states of each increment together, and the newest increment first.
func TestAPassReadsAheadAfterARestore(t *testing.T) {
	const size, states = 2048, 16384
	memory := make([]byte, size*states)
	r := rand.New(rand.NewPCG(1, 2))
	for name, incrementOf := range map[string]func(i int) int{
		"a few have changed": func(i int) int { return min(i%33, 1) },
		"eight increments":   func(int) int { return r.IntN(8) },
	} {
		increments := make([][]int, 8)
		for i := range states {
			n := incrementOf(i)
			increments[n] = append(increments[n], i)
		}
		placeOf := make([]int, states)
		for place, i := range slices.Concat(increments...) {
			placeOf[i] = place
		}
		requested, waits := map[uintptr]bool{}, 0
		pass := &Pass{request: func(address, _ uintptr) { requested[address/aheadStep] = true }}
		for _, place := range placeOf {
			state := unsafe.Pointer(&memory[place*size])
			if !requested[uintptr(state)/aheadStep] {
				waits++
			}
			pass.Visit(0, state, size)
		}
		if waits > states/20 {
			t.Errorf("%s: %d of %d states are not read ahead", name, waits, states)
		}
	}
}
