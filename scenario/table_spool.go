package scenario

import (
	"bytes"
	"encoding/binary"
	"errors"
	"math"
	"os"
	"reflect"

	"github.com/simnode/simnode/internal/base/wire"
)

// Sizes of a spool, in bytes.
const (
	spoolBlock    = 128 << 10
	spoolInMemory = 4 << 20
	maxSpool      = 4 << 30
)

// spool holds the parsed rows of a streamed table in blocks: the first in memory, and the rest in a
// temporary file. After the last flush it is safe for concurrent use.
type spool struct {
	// pending is the block that is being filled.
	pending []byte
	held    [][]byte
	// file has no name, so its space is freed with the spool or the process.
	file *os.File
	// written holds the sizes of the blocks in the file.
	written []int
	size    int64
	// discarded is set if the rows could not be kept.
	discarded bool
}

func (s *spool) addInt(n int64) { s.pending = binary.AppendVarint(s.pending, n) }

func (s *spool) addFloat(x float64) {
	s.pending = binary.LittleEndian.AppendUint64(s.pending, math.Float64bits(x))
}

func (s *spool) addOther(v reflect.Value) { s.pending = appendParsedCell(s.pending, v) }

func (s *spool) endRow() {
	if len(s.pending) >= spoolBlock {
		s.flush()
	}
}

// flush ends a block.
func (s *spool) flush() {
	s.size += int64(len(s.pending))
	switch {
	case s.discarded:
	case s.size <= spoolInMemory:
		s.held = append(s.held, bytes.Clone(s.pending))
	case s.size > maxSpool || s.write(s.pending) != nil:
		s.discard()
	}
	s.pending = s.pending[:0]
}

func (s *spool) write(block []byte) error {
	if s.file == nil {
		file, err := os.CreateTemp("", "simnode-rows-")
		if err != nil {
			return err
		}
		if err := os.Remove(file.Name()); err != nil { // Some systems remove only a closed file.
			return errors.Join(err, file.Close(), os.Remove(file.Name()))
		}
		s.file = file
	}
	s.written = append(s.written, len(block))
	_, err := s.file.Write(block)
	return err
}

func (s *spool) discard() {
	if s.file != nil {
		_ = s.file.Close() // Its content is not needed.
	}
	*s = spool{discarded: true}
}

// spooledCell is a field of the row that spool.each fills. Most fields are numbers of 64 bits,
// which are faster to set through a pointer.
type spooledCell struct {
	reflect.Value
	asInt   *int64
	asFloat *float64
}

func newSpooledCell(field reflect.Value) spooledCell {
	c := spooledCell{Value: field}
	switch isWide := field.Type().Size() == 8; {
	case isWide && field.CanInt():
		c.asInt = (*int64)(field.Addr().UnsafePointer())
	case isWide && field.CanFloat():
		c.asFloat = (*float64)(field.Addr().UnsafePointer())
	}
	return c
}

// each stores one row after another in fields, until yield returns false.
func (s *spool) each(fields []reflect.Value, yield func() bool) error {
	var cells []spooledCell
	for _, field := range fields {
		cells = append(cells, newSpooledCell(field))
	}
	for _, block := range s.held {
		if !eachSpooled(block, cells, yield) {
			return nil
		}
	}
	var block []byte
	var at int64
	for _, size := range s.written {
		block = append(block[:0], make([]byte, size)...)
		if _, err := s.file.ReadAt(block, at); err != nil {
			return err
		}
		if !eachSpooled(block, cells, yield) {
			return nil
		}
		at += int64(size)
	}
	return nil
}

// setSpooledText allocates only if the row before had another text.
func setSpooledText(to reflect.Value, text []byte) {
	if to.String() != string(text) {
		to.SetString(string(text))
	}
}

// eachSpooled is spool.each for one block. It reports whether yield wants more rows.
func eachSpooled(block []byte, cells []spooledCell, yield func() bool) bool {
	data := wire.NewReader(block)
	for data.Len() > 0 {
		for i := range cells {
			switch to := &cells[i]; {
			case to.asInt != nil:
				*to.asInt = data.Varint()
			case to.asFloat != nil:
				*to.asFloat = math.Float64frombits(data.Uint64())
			case to.CanInt():
				to.SetInt(data.Varint())
			case to.CanFloat():
				to.SetFloat(math.Float64frombits(data.Uint64()))
			case to.Kind() == reflect.String:
				setSpooledText(to.Value, data.Bytes(int(data.Uvarint())))
			default:
				to.SetZero()
				loadParsedCell(&data, to.Value)
			}
		}
		if !yield() {
			return false
		}
	}
	return true
}
