package record

import (
	"bufio"
	"encoding/binary"
	"hash/crc32"
	"io"
	"math"
	"slices"

	"github.com/simnode/simnode/sim"
)

// spoolName is the spool's name in the output directory, without the ".partial" suffix that the
// file always keeps.
const spoolName = "observations.rows"

// spoolMagic starts a spool, and includes the version of its format.
const spoolMagic = "simspl\x00\x01"

const (
	spoolBlock = 1 << 16
	// blockHead is the size of a block's header: the length and the CRC-32C of its body, 4 bytes
	// each, little endian.
	blockHead = 8
	// withDetails is added to the kind of an event if the length and the text of its details
	// follow.
	withDetails = 1 << 16
	// asMove is added to the kind instead if the observation is a move, and its row follows.
	asMove = 2 << 16
	// withWall is added to the kind of an event if its wall time follows, before any details.
	withWall = 4 << 16
)

// spool is an append-only file of observations, in blocks of about 64 KB. It is read to build the
// Parquet files, and to record the run again for another end.
//
// An observation starts with its series + 1 (0 for an event) and the time since the previous one in
// the block. An event continues with key, sequence, entity, kind, and optional wall time and
// details; a move of a track likewise, without key and sequence; a row with its entity and bytes;
// and a value with its operation and the value.
type spool struct {
	*output
	block []byte
	last  sim.Time
	// timed is set if the Value of an event is its wall time.
	timed bool
	// editions is Recorder.editions.
	editions []*edition
	// release, unless nil, adds observations that are held back at the time heldAt.
	release func() error
	heldAt  sim.Time
}

func newSpool(o *output) *spool {
	return &spool{output: o, block: make([]byte, blockHead, spoolBlock+1<<10)}
}

// releaseBefore adds the held observations if they are earlier than t.
func (s *spool) releaseBefore(t sim.Time) error {
	release := s.release
	if release == nil || s.heldAt >= t {
		return nil
	}
	s.release = nil
	return release()
}

func (s *spool) add(o *sim.Observation) error {
	if err := s.releaseBefore(o.Time); err != nil {
		return err
	}
	b := binary.AppendUvarint(s.block, uint64(o.Series+1))
	b = binary.AppendUvarint(b, uint64(o.Time-s.last))
	switch {
	case o.Op == sim.OpMove:
		b = binary.AppendUvarint(append(b, 0, 0), uint64(o.Entity))
		b = binary.AppendUvarint(b, uint64(o.Kind)+asMove)
		b = append(binary.AppendUvarint(b, uint64(len(o.Row))), o.Row...)
	case o.Series == sim.TraceSeries:
		b = binary.AppendUvarint(b, o.Key)
		b = binary.AppendUvarint(b, o.Seq)
		b = binary.AppendUvarint(b, uint64(o.Entity))
		b = s.appendTraced(b, o)
	case o.Op == sim.OpRow:
		b = append(binary.AppendUvarint(b, uint64(o.Entity)), o.Row...)
	default:
		b = appendFloat(append(b, byte(o.Op)), o.Value)
	}
	s.block, s.last = b, o.Time
	if len(b) < spoolBlock {
		return nil
	}
	return s.seal()
}

// appendTraced appends the kind of a traced event, and its wall time and details if it has them.
func (s *spool) appendTraced(b []byte, o *sim.Observation) []byte {
	kind := uint64(o.Kind)
	if len(o.Row) > 0 {
		kind += withDetails
	}
	if s.timed {
		b = binary.AppendUvarint(b, kind+withWall)
		b = binary.AppendUvarint(b, uint64(o.Value))
	} else {
		b = binary.AppendUvarint(b, kind)
	}
	if len(o.Row) > 0 {
		b = appendString(b, string(o.Row))
	}
	return b
}

// seal completes the current block and appends it to the file's buffer.
func (s *spool) seal() error {
	if len(s.block) == blockHead {
		return nil
	}
	body := s.block[blockHead:]
	binary.LittleEndian.PutUint32(s.block, uint32(len(body)))
	binary.LittleEndian.PutUint32(s.block[4:], crc32.Checksum(body, crc32.MakeTable(crc32.Castagnoli)))
	_, err := s.out.Write(s.block)
	s.block, s.last = s.block[:blockHead], 0
	if err != nil {
		return s.fail(err)
	}
	return nil
}

// flush writes all observations to the file, so that they can be read.
func (s *spool) flush() error {
	if err := s.releaseBefore(sim.Never); err != nil {
		return err
	}
	if err := s.seal(); err != nil {
		return err
	}
	if err := s.out.flush(); err != nil {
		return s.fail(err)
	}
	return nil
}

// read calls yield with every observation up to the last flush; see readSpool.
func (s *spool) read(series []*series, yield func(o *sim.Observation) (bool, error)) error {
	return readSpool(s.out.file, s.out.length, series, s.editions, yield)
}

// readSpool calls yield with each observation in the first length bytes of a spool, until yield
// returns false. An observation and its row are valid only during the call. Damage gives a
// *DamageError.
func readSpool(f io.ReaderAt, length int64, series []*series, editions []*edition,
	yield func(o *sim.Observation) (bool, error)) error {
	in := bufio.NewReaderSize(io.NewSectionReader(f, 0, length), spoolBlock)
	head := make([]byte, len(spoolMagic))
	if n, err := io.ReadFull(in, head); err != nil || string(head) != spoolMagic {
		return &DamageError{spoolName + partial, reason(err, "it begins with %q, not %q", head[:n], spoolMagic)}
	}
	var body []byte
	for at := int64(len(spoolMagic)); at < length; {
		var head [blockHead]byte
		if _, err := io.ReadFull(in, head[:]); err != nil {
			return &DamageError{spoolName + partial, reason(err, "the block at byte %d is truncated", at)}
		}
		n := int64(binary.LittleEndian.Uint32(head[:]))
		if n > length-at-blockHead {
			return &DamageError{spoolName + partial,
				reason(nil, "the block at byte %d has %d bytes, but only %d are left", at, n, length-at-blockHead)}
		}
		body = slices.Grow(body[:0], int(n))[:n]
		if _, err := io.ReadFull(in, body); err != nil {
			return &DamageError{spoolName + partial, reason(err, "the block at byte %d is truncated", at)}
		}
		if crc32.Checksum(body, crc32.MakeTable(crc32.Castagnoli)) != binary.LittleEndian.Uint32(head[4:]) {
			return &DamageError{spoolName + partial, reason(nil, "the checksum of the block at byte %d does not match", at)}
		}
		if more, err := readBlock(body, at, series, editions, yield); err != nil || !more {
			return err
		}
		at += blockHead + n
	}
	return nil
}

func readBlock(body []byte, at int64, series []*series, editions []*edition,
	yield func(o *sim.Observation) (bool, error)) (more bool, err error) {
	writer := slices.IndexFunc(editions, func(e *edition) bool { return at < e.spooled })
	if writer >= 0 {
		series = editions[writer].series
	}
	r := newReader(body)
	var o sim.Observation
	for r.Len() > 0 {
		o = readObservation(r, o.Time, series)
		if r.Err() != nil {
			return false, &DamageError{spoolName + partial, reason(nil, "an observation in the block at byte %d does not match the model", at)}
		}
		if writer >= 0 {
			if editions[writer].isDropped(&o) {
				continue
			}
			if err := editions[writer].convert(&o); err != nil {
				return false, err
			}
		}
		if more, err := yield(&o); err != nil || !more {
			return false, err
		}
	}
	return true, nil
}

// readObservation decodes an observation. now is the time of the previous one in the block.
func readObservation(r *reader, now sim.Time, series []*series) (o sim.Observation) {
	o.Series = uint16(r.integer(int64(len(series)))) - 1
	o.Time = now + sim.Time(r.integer(math.MaxInt64-int64(now)))
	if o.Series == sim.TraceSeries {
		o.Key = r.Uvarint()
		o.Seq = r.Uvarint()
		o.Entity = sim.EntityID(r.Uvarint())
		kind := r.integer(withWall + withDetails + math.MaxUint16)
		if kind >= withWall {
			kind -= withWall
			o.Value = float64(r.integer(math.MaxInt64))
		}
		o.Kind = uint16(kind)
		if kind >= withDetails {
			o.Row = r.Bytes(r.count())
		}
		if kind >= asMove {
			o.Op = sim.OpMove
		}
		return o
	}
	s := series[o.Series]
	if s.takesRows() {
		o.Op, o.Entity = sim.OpRow, sim.EntityID(r.Uvarint())
		o.Row = r.Bytes(s.size)
	} else {
		o.Op, o.Value = sim.Op(r.Uint8()), r.float()
	}
	if r.Err() == nil && s.check(&o) != "" {
		r.Fail(errInvalid)
	}
	return o
}
