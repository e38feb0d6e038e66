package paging

import (
	"cmp"
	"os"
	"runtime"
	"slices"
	"weak"
)

const (
	// leastWindow is the least size of a mapping in bytes. A mapping takes only addresses, and a
	// process may have only some 65,000 of them.
	leastWindow = 256 << 20
	// leastGrowth is the least growth of a file in bytes between two searches for dead blocks.
	leastGrowth = 16 << 20
)

// space knows which ranges of a file are in use. Only those take disk space.
type space struct {
	file *os.File
	// windows holds the mappings, in the order of their offsets.
	windows []*window
	// free is ordered by offset, and has no two adjacent ranges of one window.
	free []extent
	// used holds the ranges in use, by their blocks.
	used map[weak.Pointer[block]]extent
	// bytes is the size of the ranges in use, and peak its maximum.
	bytes, peak int64
	// live is the least value of bytes since the last search for dead blocks.
	live int64
}

// window is a mapped part of the file.
type window struct {
	offset int64
	memory []byte
}

// extent is a range of the file within one window, in whole pages of the system.
type extent struct {
	in           *window
	offset, size int64
}

func (e extent) memory() []byte { return e.in.memory[e.offset-e.in.offset:][:e.size] }

// take returns at least n zero bytes, which last as long as their owner. It returns nil if the file
// has failed.
func (f *File) take(owner *block, n int) []byte {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.Err() != nil {
		return nil
	}
	s, page := &f.space, int64(os.Getpagesize())
	size := (int64(n) + page - 1) / page * page
	// The collector does not count the file, so it would not run for its sake.
	if s.bytes > s.live+max(s.live/4, leastGrowth) {
		s.collect()
	}
	e, err := f.allocate(size)
	if err != nil {
		s.collect()
		e, err = f.allocate(size)
	}
	if err != nil {
		f.fail(&Error{Dir: f.dir, Bytes: s.bytes, Err: err})
		return nil
	}
	key := weak.Make(owner)
	if s.used == nil {
		s.used = map[weak.Pointer[block]]extent{}
	}
	s.used[key] = e
	s.bytes += size
	s.peak = max(s.peak, s.bytes)
	runtime.AddCleanup(owner, f.release, key)
	return e.memory()
}

// allocate takes the first free range that is large enough, and reserves its disk space. In a
// sparse file, a full disk would raise SIGBUS in a handler.
func (f *File) allocate(size int64) (extent, error) {
	s := &f.space
	if f.trial.Allocate != nil {
		if err := f.trial.Allocate(size); err != nil {
			return extent{}, err
		}
	}
	i := slices.IndexFunc(s.free, func(e extent) bool { return e.size >= size })
	if i < 0 {
		i = len(s.free)
		if err := f.addWindow(size); err != nil {
			return extent{}, err
		}
	}
	rest := &s.free[i]
	e := extent{rest.in, rest.offset, size}
	if err := reserve(s.file, e); err != nil {
		_ = discard(s.file, e) // what was reserved in part would take the room of checkpoints
		return extent{}, err
	}
	rest.offset += size
	if rest.size -= size; rest.size == 0 {
		s.free = slices.Delete(s.free, i, i+1)
	}
	return e, nil
}

// addWindow maps at least size further bytes, as a last free range. It doubles what is mapped.
func (f *File) addWindow(size int64) error {
	s, end := &f.space, int64(0)
	for _, w := range s.windows {
		end += int64(len(w.memory))
	}
	size = max(size, end, leastWindow)
	memory, err := mapWindow(s.file, end, size)
	if err != nil {
		return err
	}
	// Each block's cleanup refers to the file, so the file outlives them all.
	runtime.AddCleanup(f, unmap, memory)
	w := &window{offset: end, memory: memory}
	s.windows = append(s.windows, w)
	s.free = append(s.free, extent{w, end, size})
	return nil
}

// Collect gives back the disk space of all stores that are unreachable, without waiting for the
// next garbage collection.
func (f *File) Collect() {
	if f == nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.space.collect()
}

func (s *space) collect() {
	runtime.GC()
	for key := range s.used {
		if key.Value() == nil {
			s.release(key)
		}
	}
	s.live = s.bytes
}

func (f *File) release(key weak.Pointer[block]) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.space.release(key)
}

// release frees the range of a dead block, unless that has been done.
func (s *space) release(key weak.Pointer[block]) {
	e, ok := s.used[key]
	if !ok {
		return
	}
	delete(s.used, key)
	s.bytes -= e.size
	s.live = min(s.live, s.bytes)
	if discard(s.file, e) != nil { // the file system cannot make holes
		clear(e.memory())
	}
	i, _ := slices.BinarySearchFunc(s.free, e, func(a, b extent) int { return cmp.Compare(a.offset, b.offset) })
	s.free = slices.Insert(s.free, i, e)
	s.join(i)
	s.join(i - 1)
}

// join merges the free range at index i with the next one if they are adjacent.
func (s *space) join(i int) {
	if i < 0 || i+1 >= len(s.free) {
		return
	}
	if a, b := &s.free[i], s.free[i+1]; a.in == b.in && a.offset+a.size == b.offset {
		a.size += b.size
		s.free = slices.Delete(s.free, i+1, i+2)
	}
}
