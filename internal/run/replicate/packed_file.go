package replicate

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/node"
)

// packedFile is a packed checkpoint whose chunks stay in their file. Each fork reads them one by
// one, so no process holds them all. It is safe for concurrent use.
type packedFile struct {
	// image has chunks without data.
	image   saved.Image
	content io.ReaderAt
	// extents has an entry for each chunk of each region.
	extents [][]extent
	// isBase64 is set for the encoding of packHeader.
	isBase64 bool
	// replication is rawIndex.Replication.
	replication *replicationIndex
}

// extent is the place of a chunk's data in a file.
type extent struct {
	at   int64
	size int
	// sum is a CRC-32, by which a fork notices that the file has changed since it was opened.
	sum uint32
}

// openPacked reads a packed checkpoint once, to verify it and to find its chunks.
func openPacked(content io.ReaderAt, size int64) (*packedFile, error) {
	line, err := bufio.NewReader(io.NewSectionReader(content, 0, min(size, headerSize))).ReadString('\n')
	if err != nil && err != io.EOF {
		return nil, err
	}
	f := &packedFile{content: content, isBase64: strings.HasPrefix(line, packHeader)}
	header, scan := rawHeader, f.scanRaw
	if f.isBase64 {
		header, scan = packHeader, f.scanJSON
	}
	if !strings.HasPrefix(line, header) {
		return nil, stored.ErrHeader
	}
	hash := sha256.New()
	rest := io.TeeReader(io.NewSectionReader(content, headerSize, size-headerSize), hash)
	body := bufio.NewReaderSize(rest, bufferSize)
	malformed := scan(body)
	if _, err := io.Copy(io.Discard, body); err != nil {
		return nil, err
	}
	if line != header+hex.EncodeToString(hash.Sum(nil))+"\n" {
		return nil, stored.ErrChecksum
	}
	return f, malformed
}

// scanRaw reads what follows a rawHeader.
func (f *packedFile) scanRaw(body *bufio.Reader) error {
	line, err := body.ReadBytes('\n')
	if err != nil {
		return err
	}
	var index rawIndex
	if err := json.Unmarshal(line, &index); err != nil {
		return err
	}
	f.image = index.Image
	f.replication = index.Replication
	var found []extent
	at := headerSize + int64(len(line))
	for _, size := range index.Sizes {
		e := extent{at: at}
		for e.size < size {
			piece, err := body.Peek(min(size-e.size, bufferSize))
			if err != nil {
				return err
			}
			e.add(piece)
			_, _ = body.Discard(len(piece)) // it is in the buffer
		}
		found = append(found, e)
		at += int64(e.size)
	}
	return f.assign(found)
}

// scanJSON reads what follows a packHeader. It decodes all but the data of the chunks.
func (f *packedFile) scanJSON(body *bufio.Reader) error {
	var outline []byte
	var found []extent
	at, isInData := headerSize, false
	for {
		piece, err := body.ReadSlice('"')
		if err != nil && err != io.EOF && err != bufio.ErrBufferFull {
			return err
		}
		at += int64(len(piece))
		if isInData {
			data, isLast := bytes.CutSuffix(piece, []byte{'"'})
			found[len(found)-1].add(data)
			outline = append(outline, piece[len(data):]...)
			isInData = !isLast
		} else {
			outline = append(outline, piece...)
			if isInData = bytes.HasSuffix(outline, []byte(dataKey)); isInData {
				found = append(found, extent{at: at})
			}
		}
		if err == io.EOF {
			break
		}
	}
	if err := json.Unmarshal(outline, &f.image); err != nil {
		return err
	}
	return f.assign(found)
}

func (e *extent) add(piece []byte) {
	e.size += len(piece)
	e.sum = crc32.Update(e.sum, crc32.IEEETable, piece)
}

// assign gives the chunks their extents. In JSON, a chunk whose data is null has none.
func (f *packedFile) assign(found []extent) error {
	for _, chunks := range f.image.Regions {
		extents := make([]extent, len(chunks))
		for i, c := range chunks {
			if f.isBase64 && c.Data == nil {
				continue
			}
			if len(found) == 0 {
				return io.ErrUnexpectedEOF
			}
			extents[i] = found[0]
			found = found[1:]
		}
		f.extents = append(f.extents, extents)
	}
	return nil
}

// Restore is like node.Image.Restore.
func (f *packedFile) Restore() *node.Restore { return f.reading(f.image.Restore()) }

// Fork is like node.Image.Fork.
func (f *packedFile) Fork() *node.Restore { return f.reading(f.image.Fork()) }

// reading makes r take its chunks from the file.
func (f *packedFile) reading(r *node.Restore) *node.Restore {
	for region := range r.Regions {
		r.Regions[region] = func(yield func(uint64, byte, []byte) error) error {
			return f.eachChunk(region, yield)
		}
	}
	return r
}

func (f *packedFile) eachChunk(region int, yield func(number uint64, kind byte, data []byte) error) error {
	var read, decoded []byte
	for i, c := range f.image.Regions[region] {
		e := f.extents[region][i]
		read = slices.Grow(read[:0], e.size)[:e.size]
		err := f.read(read, e)
		data := read
		if err == nil && f.isBase64 {
			decoded, err = base64.StdEncoding.AppendDecode(decoded[:0], read)
			data = decoded
		}
		if err != nil {
			return fmt.Errorf("the sweep's copy of its checkpoint cannot be read: %w; start the sweep again", err)
		}
		if err := yield(c.Number, c.Kind, data); err != nil {
			return err
		}
	}
	return nil
}

func (f *packedFile) read(to []byte, e extent) error {
	if _, err := io.ReadFull(io.NewSectionReader(f.content, e.at, int64(e.size)), to); err != nil {
		return err
	}
	if crc32.ChecksumIEEE(to) != e.sum {
		return errors.New("it has changed since the sweep began")
	}
	return nil
}
