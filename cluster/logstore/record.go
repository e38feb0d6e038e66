package logstore

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"time"

	"github.com/hashicorp/raft"
)

const (
	headSize = 8  // CRC and length
	bodyMin  = 29 // body without extensions and data
	// maxRecord is the maximum size of a record's body, in bytes.
	maxRecord = 128 << 20
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// appendRecord appends the encoding of an entry to the buffer to.
func appendRecord(to []byte, l *raft.Log) ([]byte, error) {
	body := bodyMin + len(l.Extensions) + len(l.Data)
	if body > maxRecord {
		return to, fmt.Errorf("entry %d has %d bytes; the limit is %d", l.Index, body, maxRecord)
	}
	start := len(to)
	var at int64
	if !l.AppendedAt.IsZero() {
		at = l.AppendedAt.UnixNano()
	}
	to = binary.LittleEndian.AppendUint32(to, 0)
	to = binary.LittleEndian.AppendUint32(to, uint32(body))
	to = binary.LittleEndian.AppendUint64(to, l.Index)
	to = binary.LittleEndian.AppendUint64(to, l.Term)
	to = append(to, byte(l.Type))
	to = binary.LittleEndian.AppendUint64(to, uint64(at))
	to = binary.LittleEndian.AppendUint32(to, uint32(len(l.Extensions)))
	to = append(to, l.Extensions...)
	to = append(to, l.Data...)
	binary.LittleEndian.PutUint32(to[start:], crc32.Checksum(to[start+4:], castagnoli))
	return to, nil
}

// bodySize returns the length of a record's body, given its header. It fails if the length is
// invalid, or if header and body together would exceed room bytes.
func bodySize(head []byte, room int64) (int, error) {
	n := binary.LittleEndian.Uint32(head[4:])
	if n < bodyMin || n > maxRecord || headSize+int64(n) > room {
		return 0, fmt.Errorf("a record claims %d bytes; expected %d to %d", n, bodyMin, min(maxRecord, room-headSize))
	}
	return int(n), nil
}

var errChecksum = errors.New("the checksum does not match")

// parseRecord verifies a whole record and decodes it into l, which does not alias record.
func parseRecord(record []byte, index uint64, l *raft.Log) error {
	if len(record) < headSize+bodyMin {
		return fmt.Errorf("a record of %d bytes is truncated", len(record))
	}
	if n := int64(binary.LittleEndian.Uint32(record[4:])); headSize+n != int64(len(record)) {
		return fmt.Errorf("a record of %d bytes claims %d", len(record), headSize+n)
	}
	if crc32.Checksum(record[4:], castagnoli) != binary.LittleEndian.Uint32(record) {
		return errChecksum
	}
	body := record[headSize:]
	if got := binary.LittleEndian.Uint64(body); got != index {
		return fmt.Errorf("found entry %d, expected entry %d", got, index)
	}
	ext := int64(binary.LittleEndian.Uint32(body[25:]))
	if bodyMin+ext > int64(len(body)) {
		return fmt.Errorf("extensions of %d bytes in a record of %d", ext, len(record))
	}
	*l = raft.Log{
		Index: index,
		Term:  binary.LittleEndian.Uint64(body[8:]),
		Type:  raft.LogType(body[16]),
	}
	if at := int64(binary.LittleEndian.Uint64(body[17:])); at != 0 {
		l.AppendedAt = time.Unix(0, at)
	}
	rest := body[bodyMin:]
	if ext > 0 {
		l.Extensions = append([]byte(nil), rest[:ext]...)
	}
	if int64(len(rest)) > ext {
		l.Data = append([]byte(nil), rest[ext:]...)
	}
	return nil
}
