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

// The scratch file is a series of blocks. A block has its size and its checksum, and then records,
// each after its key and its length. A merge holds one block of each list.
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
	// size counts the bytes before block, which is being filled.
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
	if s.block = appendSized(s.block, record); len(s.block) >= blockSize {
		s.endBlock()
	}
}

func (s *scratch) endBlock() {
	head := binary.LittleEndian.AppendUint32(s.out.AvailableBuffer(), uint32(len(s.block)))
	_, _ = s.out.Write(binary.LittleEndian.AppendUint32(head, crc32.ChecksumIEEE(s.block))) // Flush returns the error
	_, _ = s.out.Write(s.block)
	s.size, s.block = s.size+int64(blockHeadSize+len(s.block)), s.block[:0]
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
	// key and record are those of the current record. record and rest, which follows it, are in block.
	key                 Key
	record, rest, block []byte
}

// compare orders lists by their current records, and then by their places in the file.
func (l *list) compare(other *list) int {
	return cmp.Or(l.key.compare(&other.key), cmp.Compare(l.end, other.end))
}

func (l *list) atEnd() bool { return len(l.rest) == 0 && l.offset == l.end }

// next moves to the next record, which at first is the first one.
func (l *list) next(file *os.File) error {
	if len(l.rest) == 0 {
		if err := l.readBlock(file); err != nil {
			return err
		}
	}
	for i := range l.key {
		number, n := binary.Uvarint(l.rest)
		l.key[i], l.rest = number, l.rest[n:]
	}
	l.record, l.rest = cutSized(l.rest)
	return nil
}

func (l *list) readBlock(file *os.File) error {
	var head [blockHeadSize]byte
	if _, err := file.ReadAt(head[:], l.offset); err != nil {
		return err
	}
	start, size := l.offset+blockHeadSize, int(binary.LittleEndian.Uint32(head[:]))
	if l.offset = start + int64(size); size <= 0 || l.offset > l.end {
		return errDamaged
	}
	l.block = slices.Grow(l.block[:0], size)[:size]
	if _, err := file.ReadAt(l.block, start); err != nil {
		return err
	}
	if l.rest = l.block; crc32.ChecksumIEEE(l.block) != binary.LittleEndian.Uint32(head[4:]) {
		return errDamaged
	}
	return nil
}
