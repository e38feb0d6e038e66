package checkpoint

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/simnode/simnode/internal/base/tier"
)

func TestFreeSpaceIsCountedInFragments(t *testing.T) {
	for name, st := range map[string]unix.Statfs_t{
		"ext4":              {Bsize: 4096, Frsize: 4096, Bavail: 10240},
		"virtiofs":          {Bsize: 1 << 20, Frsize: 4096, Bavail: 10240},
		"without fragments": {Bsize: 4096, Bavail: 10240},
	} {
		if bytes, _ := available(&st); bytes != 40<<20 {
			t.Errorf("%s has %d bytes free, want 40 MiB", name, bytes)
		}
	}
}

func TestTablesOfALargeStoreFitTheLimitOnMappings(t *testing.T) {
	const live = 200 << 30
	memtable := memtableFor(new(Store).memoryFor(live))
	tables := live / memtable * filesPerMemtable
	if memtable < maxMemtable && tables > int64(mappingLimit()) {
		t.Errorf("up to %d tables, but only %d mappings", tables, mappingLimit())
	}
}

//simnode:norace the race detector needs mappings of its own
func TestLackOfMappingsRefusesCheckpointsUntilThereAreSome(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	if limit := mappingLimit(); limit > 1<<20 {
		t.Skipf("skipped: %d mappings are too many to use up", limit)
	}
	runChild(t, exec.Command(os.Args[0]), childRequest{Dir: t.TempDir(), Task: "mappings"})
}

// fewMappings is a child task that uses up nearly all memory mappings, as a large store does.
func fewMappings(dir string) error {
	s, err := Open(small(dir))
	if err != nil {
		return err
	}
	pages := make([][]byte, freeMappings()-spareMappings/2)
	for i := range pages {
		access := i % 2 * unix.PROT_READ // equal neighbours would merge
		if pages[i], err = unix.Mmap(-1, 0, 1, access, unix.MAP_PRIVATE|unix.MAP_ANON); err != nil {
			return err
		}
	}
	err = commitBytes(s, 1<<20)
	if lacks("mappings", err) != nil || !strings.Contains(err.Error(), "vm.max_map_count") {
		return fmt.Errorf("writing with too few mappings: %w", err)
	}
	for _, page := range pages {
		if err := unix.Munmap(page); err != nil {
			return err
		}
	}
	return errors.Join(commitBytes(s, 1<<20), s.Close(), openAndVerify(small(dir)))
}
