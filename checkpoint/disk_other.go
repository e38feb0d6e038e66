//go:build !linux

package checkpoint

import (
	"errors"
	"math"
	"os"
)

// syncCoversMaps is false because not every system syncs a file's memory mappings with the file.
const syncCoversMaps = false

// freeSpace reports unlimited space on this system, so a full disk is noticed only by a failed
// write.
func freeSpace(string) (bytes, inodes uint64, err error) {
	return math.MaxUint64, math.MaxUint64, nil
}

// mayWrite checks nothing on this system.
func mayWrite(string) error { return nil }

func allocate(*os.File, int64) error {
	return errors.ErrUnsupported
}

func logBytes(string) int64 { return 0 }

// tryFiles checks nothing on this system.
func (s *Store) tryFiles(int64) error { return nil }

// descriptorLimit reports no limit on this system, so tables keep their size.
func descriptorLimit() int { return math.MaxInt32 }

func freeDescriptors(most int) int { return openUpTo(most) }

// mappingLimit reports no limit on this system.
func mappingLimit() int { return math.MaxInt32 }

func freeMappings() int { return math.MaxInt32 }

// releaseMappings does nothing on this system.
func releaseMappings(map[string]bool) {}
