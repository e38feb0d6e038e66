package disksort

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"os"
	"slices"
)

// The scratch file is a series of blocks. A block starts with its size and checksum. Each record in
// the block is preceded by its key and length. A merge keeps one block of each list in memory.
const (
	blockHeadSize  = 8
	blocksPerBatch = 2048
)

var errDamaged = errors.New("the scratch file is damaged")

// scratch writes the scratch file.
type scratch struct {
	file *os.File
	// named is set if the system could not remove the file while it is open.
	named bool
	out   *bufio.Writer
	// size is the number of bytes written so far. It excludes block, which is still being filled.
	size  int64
	block []byte
}

func (s *scratch) open(create func() (*os.File, error)) (err error) {
	if s.file != nil {
		return nil
	}
	if s.file, err = create(); err == nil {
		s.named = os.Remove(s.file.Name()) != nil // so that a killed process leaves nothing
		s.out = bufio.NewWriterSize(s.file, 64<<10)
	}
	return err
}

func (s *scratch) add(key Key, record []byte, blockSize int) {
	for _, n := range key {
		s.block = binary.AppendUvarint(s.block, n)
	}
	s.block = appendSized(s.block, record)
	if len(s.block) >= blockSize {
		s.endBlock()
	}
}

func (s *scratch) endBlock() {
	head := binary.LittleEndian.AppendUint32(s.out.AvailableBuffer(), uint32(len(s.block)))
	head = binary.LittleEndian.AppendUint32(head, crc32.ChecksumIEEE(s.block))
	_, _ = s.out.Write(head) // Flush returns the error
	_, _ = s.out.Write(s.block)
	s.size += int64(blockHeadSize + len(s.block))
	s.block = s.block[:0]
}

func (s *scratch) flush() error {
	if len(s.block) > 0 {
		s.endBlock()
	}
	return s.out.Flush()
}

// list reads a sorted list of records from the scratch file.
type list struct {
	// The blocks from offset to end are not read yet.
	offset, end int64
	// key and record describe the current record, and rest is the unread remainder of block. Both
	// record and rest point into block.
	key                 Key
	record, rest, block []byte
}

// compare orders lists by their current records, and then by their places in the file.
func (l *list) compare(other *list) int {
	return cmp.Or(l.key.compare(&other.key), cmp.Compare(l.end, other.end))
}

func (l *list) atEnd() bool { return len(l.rest) == 0 && l.offset == l.end }

// next advances to the next record. It must also be called to reach the first record.
func (l *list) next(file *os.File) error {
	if len(l.rest) == 0 {
		if err := l.readBlock(file); err != nil {
			return err
		}
	}
	for i := range l.key {
		number, n := binary.Uvarint(l.rest)
		l.key[i] = number
		l.rest = l.rest[n:]
	}
	l.record, l.rest = cutSized(l.rest)
	return nil
}

func (l *list) readBlock(file *os.File) error {
	var head [blockHeadSize]byte
	if _, err := file.ReadAt(head[:], l.offset); err != nil {
		return err
	}
	start := l.offset + blockHeadSize
	size := int(binary.LittleEndian.Uint32(head[:]))
	l.offset = start + int64(size)
	if size <= 0 || l.offset > l.end {
		return errDamaged
	}
	l.block = slices.Grow(l.block[:0], size)[:size]
	if _, err := file.ReadAt(l.block, start); err != nil {
		return err
	}
	l.rest = l.block
	if crc32.ChecksumIEEE(l.block) != binary.LittleEndian.Uint32(head[4:]) {
		return errDamaged
	}
	return nil
}
