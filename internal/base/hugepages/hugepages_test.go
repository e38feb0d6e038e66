package hugepages

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"unsafe"
)

type piece [32 << 10]byte

func pieces(n int) unsafe.Pointer { return unsafe.Pointer(unsafe.SliceData(make([]piece, n))) }

// TestPiecesAreApart writes a number into each piece and finds it there.
func TestPiecesAreApart(t *testing.T) {
	var a Arena
	var list []*piece
	allocations := 0
	for i := range 2000 {
		p := (*piece)(a.Next(unsafe.Sizeof(piece{}), func(n int) unsafe.Pointer {
			allocations++
			return pieces(n)
		}))
		if *p != (piece{}) {
			t.Fatalf("piece %d is not new", i)
		}
		for j := range p {
			p[j] = byte(i * 31 >> (j % 2 * 8))
		}
		list = append(list, p)
	}
	for i, p := range list {
		for j := range p {
			if p[j] != byte(i*31>>(j%2*8)) {
				t.Fatalf("byte %d of piece %d was written by another", j, i)
			}
		}
	}
	if allocations > 200 {
		t.Errorf("%d allocations", allocations)
	}
}

// TestHugePagesAreAskedFor checks the kernel's flags for the memory of a 32 MB arena.
func TestHugePagesAreAskedFor(t *testing.T) {
	if _, err := os.Stat("/sys/kernel/mm/transparent_hugepage/enabled"); err != nil {
		t.Skip("this system has no huge pages")
	}
	var a Arena
	var list []unsafe.Pointer
	for range 1000 {
		list = append(list, a.Next(unsafe.Sizeof(piece{}), pieces))
	}
	mappings, asked := readMappings(t), 0
	for _, p := range list {
		i := slices.IndexFunc(mappings, func(m mapping) bool { return m.from <= uintptr(p) && uintptr(p) < m.to })
		if i < 0 {
			t.Fatalf("%p is not among the memory of the process", p)
		}
		if mappings[i].advised {
			asked++
		}
	}
	if asked < 900 {
		t.Errorf("huge pages were asked for under %d of 1000 pieces", asked)
	}
}

// mapping is a range of the process's addresses.
type mapping struct {
	from, to uintptr
	// advised is set if huge pages were asked for.
	advised bool
}

func readMappings(t *testing.T) (list []mapping) {
	text, err := os.ReadFile("/proc/self/smaps")
	if err != nil {
		t.Skip(err)
	}
	for line := range strings.Lines(string(text)) {
		var m mapping
		if n, _ := fmt.Sscanf(line, "%x-%x ", &m.from, &m.to); n == 2 {
			list = append(list, m)
		}
		if flags, ok := strings.CutPrefix(line, "VmFlags:"); ok {
			list[len(list)-1].advised = strings.Contains(flags, " hg")
		}
	}
	return list
}
