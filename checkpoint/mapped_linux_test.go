package checkpoint

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"syscall"
	"testing"
)

// residentOf returns the kilobytes of a mapped file that count as the memory of this process.
func residentOf(t *testing.T, path string) int {
	t.Helper()
	maps, err := os.ReadFile("/proc/self/smaps")
	found := regexp.MustCompile(`(?s)` + regexp.QuoteMeta(path) + `\n.*?Rss: +(\d+)`).FindSubmatch(maps)
	if err != nil || found == nil {
		t.Fatalf("%s is not mapped: %v", path, err)
	}
	kilobytes, _ := strconv.Atoi(string(found[1]))
	return kilobytes
}

func TestOnlyTheNamedMappingsAreReleasedAndTheyKeepTheirData(t *testing.T) {
	dir, _ := filepath.EvalSymlinks(t.TempDir())
	data := bytes.Repeat([]byte("unsynced"), 1<<15)
	mapped := func(name string) (string, []byte) {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, make([]byte, len(data)), 0o600); err != nil {
			t.Fatal(err)
		}
		f, err := os.OpenFile(path, os.O_RDWR, 0)
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		memory, err := syscall.Mmap(int(f.Fd()), 0, len(data), syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = syscall.Munmap(memory) })
		copy(memory, data)
		return path, memory
	}
	table, memory := mapped("a table.sst")
	other, _ := mapped("another.sst")
	releaseMappings(map[string]bool{table: true})
	if got, kept := residentOf(t, table), residentOf(t, other); got != 0 || kept == 0 {
		t.Errorf("the released file has %d kB in memory, and the other %d", got, kept)
	}
	if !bytes.Equal(memory, data) {
		t.Error("the released file has lost what was written to it")
	}
}
