package checkpoint

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"

	"github.com/cespare/xxhash/v2"

	"github.com/simnode/simnode/internal/base/stored"
)

// A stream is a magic line followed by records. Each record has a 13-byte header with its kind, its
// length, and a hash of kind, length and payload. The last record holds the SHA-256 of everything
// before it.

const (
	streamMagic    = "simnode exported checkpoint\n"
	incrementMagic = "simnode exported increment\n"
)

const (
	recordHeader   = 'h'
	recordPart     = 'p'
	recordChunk    = 'c'
	recordManifest = 'm'
	recordEnd      = 'e'
)

// maxRecord is the maximum size of a record's payload, in bytes.
const maxRecord = maxChunk + 1

type streamWriter struct {
	w   *bufio.Writer
	sum hash.Hash
	err error
}

func newStreamWriter(w io.Writer, magic string) *streamWriter {
	out := &streamWriter{w: bufio.NewWriterSize(w, 1<<16), sum: sha256.New()}
	out.write([]byte(magic))
	return out
}

func (out *streamWriter) write(b []byte) {
	out.sum.Write(b)
	_, out.err = out.w.Write(b) // w repeats its first error
}

func (out *streamWriter) record(kind byte, pieces ...[]byte) error {
	n := 0
	for _, p := range pieces {
		n += len(p)
	}
	if n > maxRecord {
		return fmt.Errorf("a record of %d bytes is too long to be exported", n)
	}
	var head [13]byte
	head[0] = kind
	binary.BigEndian.PutUint32(head[1:], uint32(n))
	binary.BigEndian.PutUint64(head[5:], recordHash(head[:5], pieces...))
	out.write(head[:])
	for _, p := range pieces {
		out.write(p)
	}
	return out.err
}

func recordHash(head []byte, pieces ...[]byte) uint64 {
	var d xxhash.Digest
	d.Reset()
	_, _ = d.Write(head)
	for _, p := range pieces {
		_, _ = d.Write(p)
	}
	return d.Sum64()
}

func (out *streamWriter) json(kind byte, v any) error {
	text, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return out.record(kind, text)
}

func (out *streamWriter) chunk(kind byte, data []byte) error {
	return out.record(recordChunk, []byte{kind}, data)
}

func (out *streamWriter) close() error {
	if err := out.record(recordEnd, out.sum.Sum(nil)); err != nil {
		return err
	}
	return out.w.Flush()
}

// streamRecord is what a migration of exportFormat works on.
type streamRecord struct {
	kind byte
	data []byte
}

type streamReader struct {
	format  streamFormat
	version int // format version of the stream

	r    *bufio.Reader
	name string
	sum  hash.Hash
	at   int64 // offset of the current record
	read int64 // offset of the next record
	data []byte
	buf  bytes.Buffer
}

// newStreamReader reads a stream up to its header, which becomes the current record.
func newStreamReader(r io.Reader, name, magic string, format streamFormat) (*streamReader, error) {
	in := &streamReader{format: format, version: format.Version(), r: bufio.NewReaderSize(r, 1<<16), name: name, sum: sha256.New()}
	begin := make([]byte, len(magic))
	if _, err := io.ReadFull(in.r, begin); err != nil || string(begin) != magic {
		return nil, in.damage("its first line is not %q", magic[:len(magic)-1])
	}
	in.sum.Write(begin)
	in.read = int64(len(begin))
	var mark struct {
		Format int `json:"format"`
	}
	if err := in.json(recordHeader, &mark); err != nil {
		return nil, err
	}
	in.version = mark.Format
	_, err := in.upgrade(recordHeader)
	return in, err
}

// upgrade migrates the current record and returns its new kind.
func (in *streamReader) upgrade(kind byte) (byte, error) {
	if kind == recordEnd {
		return kind, nil
	}
	record := streamRecord{kind, in.data}
	err := in.format.Upgrade(in.name, in.version, &record)
	in.data = record.data
	return record.kind, err
}

func (in *streamReader) damage(format string, a ...any) error {
	e := damaged(in.name, "", format, a...)
	e.Offset = in.at
	return e
}

// next reads the next record into data and returns its kind.
func (in *streamReader) next() (byte, error) {
	in.at = in.read
	var head [13]byte
	if _, err := io.ReadFull(in.r, head[:]); err != nil {
		return 0, in.short(err)
	}
	n := int64(binary.BigEndian.Uint32(head[1:]))
	if n > maxRecord {
		return 0, in.damage("a record has an invalid length of %d bytes", n)
	}
	in.buf.Reset() // grows only as data arrives, in case the length is corrupt
	if got, err := io.CopyN(&in.buf, in.r, n); err != nil || got != n {
		return 0, in.short(err)
	}
	in.data = in.buf.Bytes()
	if recordHash(head[:5], in.data) != binary.BigEndian.Uint64(head[5:]) {
		return 0, in.damage("a record does not match its hash")
	}
	if head[0] != recordEnd {
		in.sum.Write(head[:])
		in.sum.Write(in.data)
	}
	in.read += int64(len(head)) + n
	return in.upgrade(head[0])
}

func (in *streamReader) short(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return in.damage("the file is truncated")
	}
	return in.damage("cannot be read: %v", err)
}

// json decodes the next record, which must be of the given kind, into v.
func (in *streamReader) json(kind byte, v any) error {
	got, err := in.next()
	if err != nil {
		return err
	}
	if got != kind {
		return in.damage("a record of kind %q is out of place", got)
	}
	return in.decode(v)
}

func (in *streamReader) decode(v any) error {
	err := json.Unmarshal(in.data, v)
	if _, ok := errors.AsType[*stored.FormatError](err); ok {
		return fmt.Errorf("%s: %w", in.name, err)
	}
	if err != nil {
		return in.damage("%v", err)
	}
	return nil
}

// close reads the last record, verifies the stream's SHA-256, and checks that nothing follows.
func (in *streamReader) close() error {
	want := in.sum.Sum(nil)
	kind, err := in.next()
	if err != nil {
		return err
	}
	if kind != recordEnd || !bytes.Equal(in.data, want) {
		return in.damage("the file does not match its trailing SHA-256")
	}
	if _, err := in.r.ReadByte(); !errors.Is(err, io.EOF) {
		in.at = in.read
		return in.damage("unexpected trailing data")
	}
	return nil
}
