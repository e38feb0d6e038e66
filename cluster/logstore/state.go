package logstore

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"slices"

	"github.com/simnode/simnode/internal/base/stored"
)

// state is everything that a Log stores apart from its entries.
type state struct {
	version int    // the format version; see logFormat
	serial  uint64 // counts the writes; of two valid copies, the higher one wins
	owner   string // see Options.Owner

	// formation is the ID of the cluster that this log belongs to, or 0 if the node has not joined
	// one.
	formation uint64

	term     uint64
	voteTerm uint64
	vote     string // the candidate voted for in voteTerm
	voted    bool

	first, last uint64 // indexes; 0 if the log is empty
	segment     uint64 // first index of the segment that holds the last entry
	end         int64  // offset in its segment at which the last entry's record ends
}

const (
	stateName    = "state"
	slotSize     = 512  // one sector, which the disk writes atomically
	slotDistance = 4096 // the copies lie in different blocks
	stateSize    = 2 * slotDistance
	maxOwner     = 200
	maxVote      = 100
)

// stateMagic starts the encoded state. It is followed by one byte: '0' plus the version.
const stateMagic = "simraft"

// encode returns the state as a sector.
func (s *state) encode() []byte {
	b := make([]byte, 0, slotSize)
	b = append(b, stateMagic...)
	b = append(b, '0'+byte(s.version))
	for _, v := range []uint64{s.serial, s.formation, s.term, s.voteTerm, s.first, s.last, s.segment, uint64(s.end)} {
		b = binary.LittleEndian.AppendUint64(b, v)
	}
	b = append(b, flag(s.voted), byte(len(s.vote)), byte(len(s.owner)))
	b = append(b, s.vote...)
	b = append(b, s.owner...)
	b = append(b, make([]byte, slotSize-4-len(b))...)
	return binary.LittleEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
}

func flag(on bool) byte {
	if on {
		return 1
	}
	return 0
}

// decodeState verifies and decodes one copy of the state.
func decodeState(b []byte, format stored.Format[logFiles]) (state, error) {
	if len(b) != slotSize {
		return state{}, fmt.Errorf("the state has %d bytes; expected %d", len(b), slotSize)
	}
	if crc32.Checksum(b[:slotSize-4], castagnoli) != binary.LittleEndian.Uint32(b[slotSize-4:]) {
		return state{}, errChecksum
	}
	if string(b[:len(stateMagic)]) != stateMagic {
		return state{}, fmt.Errorf("the state begins with %q instead of %q: another program or version wrote it", b[:8], stateMagic)
	}
	version := int(b[len(stateMagic)]) - '0'
	if err := format.Check("the raft log", version); err != nil {
		return state{}, err
	}
	var v [8]uint64
	for i := range v {
		v[i] = binary.LittleEndian.Uint64(b[8+8*i:])
	}
	s := state{version: version, serial: v[0], formation: v[1], term: v[2], voteTerm: v[3], first: v[4], last: v[5], segment: v[6], end: int64(v[7])}
	b = b[72 : slotSize-4]
	vote, owner := int(b[1]), int(b[2])
	if vote > maxVote || owner > maxOwner || b[0] > 1 {
		return state{}, errors.New("lengths in the state are out of range")
	}
	s.voted = b[0] == 1
	s.vote = string(b[3 : 3+vote])
	s.owner = string(b[3+vote : 3+vote+owner])
	if (s.first == 0) != (s.last == 0) || s.first > s.last || s.end < 0 || s.segment > s.last {
		return state{}, fmt.Errorf("the state lists entries %d to %d, ending at byte %d of segment %d",
			s.first, s.last, s.end, s.segment)
	}
	return s, nil
}

// readState returns the newer valid copy of the state in f. fresh is true if no state was ever
// stored there.
func readState(f File, format stored.Format[logFiles]) (s state, fresh bool, err error) {
	size, err := f.Size()
	if err != nil {
		return state{}, false, err
	}
	buf := make([]byte, min(size, stateSize))
	if len(buf) > 0 {
		if _, err := f.ReadAt(buf, 0); err != nil {
			return state{}, false, err
		}
	}
	if allZero(buf) {
		return state{}, true, nil // create fills the file with zeros before the first state
	}
	if size < stateSize {
		return state{}, false, fmt.Errorf("the file has %d bytes; expected %d", size, stateSize)
	}
	a, errA := decodeState(buf[:slotSize], format)
	b, errB := decodeState(buf[slotDistance:slotDistance+slotSize], format)
	// Even one copy in another format means that the segments may have been migrated.
	if other, ok := errors.AsType[*stored.FormatError](errors.Join(errA, errB)); ok {
		return state{}, false, other
	}
	switch {
	case errA == nil && (errB != nil || a.serial >= b.serial):
		return a, false, nil
	case errB == nil:
		return b, false, nil
	}
	return state{}, false, fmt.Errorf("both copies of the state are damaged: %w", errA)
}

// Owner returns the Options.Owner of the log in a directory, without modifying it. The error is
// fs.ErrNotExist if there is no log.
func Owner(path string) (string, error) {
	f, err := os.Open(osDir(path).Path(stateName))
	if err != nil {
		return "", err
	}
	defer f.Close()
	s, fresh, err := readState(osFile{f}, logFormat())
	if err != nil {
		return "", fmt.Errorf("%s: %w", f.Name(), err)
	}
	if fresh {
		return "", fs.ErrNotExist
	}
	return s.owner, nil
}

func allZero(b []byte) bool {
	return !slices.ContainsFunc(b, func(v byte) bool { return v != 0 })
}

// writeState writes s to both slots of the state file f, and then syncs the file.
func writeState(f File, s *state) error {
	b := s.encode()
	for _, at := range []int64{0, slotDistance} {
		if _, err := f.WriteAt(b, at); err != nil {
			return err
		}
	}
	return f.Sync()
}
