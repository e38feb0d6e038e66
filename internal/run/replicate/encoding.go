package replicate

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"slices"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
)

// A packed checkpoint starts with a line that has one of these headers and the hash of the rest.
const (
	// packHeader is followed by the image in JSON. The hash of these bytes identifies stored sweeps,
	// so they cannot change.
	packHeader = "simnode fork 1, sha256 "
	// rawHeader is for runs with large tables, and for replications. It is followed by a line with a
	// rawIndex, and then by the data of all chunks, which a Snapshot uses without a copy.
	rawHeader = "simnode fork 2, sha256 "
	// headerSize is the length of either line.
	headerSize = int64(len(packHeader) + 2*sha256.Size + 1)
)

const (
	// dataKey precedes the base64 of a chunk in the JSON of an image. It occurs nowhere else, since
	// no other field has that name, and the quotes within a string are escaped.
	dataKey = `"data":"`
	// bufferSize is the number of bytes that are read from or written to a file at once.
	bufferSize = 256 << 10
)

type rawIndex struct {
	// Image has chunks without data.
	Image saved.Image `json:"image"`
	// Sizes has the number of bytes of each chunk, region after region.
	Sizes []int `json:"sizes"`
	// Replication is nil in the checkpoint of a run.
	Replication *replicationIndex `json:"replication,omitempty"`
}

// WriteImage writes a copy of a checkpoint with all but the large tables of its run, the same bytes
// each time. It does not hold them, and returns their number.
// regions takes the place of image.Regions, and is read twice.
func WriteImage(to io.WriterAt, image *saved.Image, regions []node.RegionChunks) (size int64, err error) {
	return writeSealed(to, func(body io.Writer) (string, error) { return writeBody(body, *image, regions) })
}

// writeSealed writes the first line and what fill writes, and returns the number of bytes. fill
// returns the header of that line.
func writeSealed(to io.WriterAt, fill func(io.Writer) (string, error)) (size int64, err error) {
	hash, rest := sha256.New(), io.NewOffsetWriter(to, headerSize)
	body := bufio.NewWriterSize(io.MultiWriter(rest, hash), bufferSize)
	header, err := fill(body)
	if err != nil {
		return 0, err
	}
	if err := body.Flush(); err != nil {
		return 0, err
	}
	if _, err := to.WriteAt(fmt.Appendf(nil, "%s%x\n", header, hash.Sum(nil)), 0); err != nil {
		return 0, err
	}
	size, err = rest.Seek(0, io.SeekCurrent)
	return headerSize + size, err
}

func encodeImage(image *saved.Image) ([]byte, error) {
	packed := bytes.NewBuffer(make([]byte, headerSize))
	header, err := writeBody(packed, *image, image.Restore().Regions)
	if err != nil {
		return nil, err
	}
	data := packed.Bytes()
	copy(data, header+stored.Hash(data[headerSize:])+"\n")
	return data, nil
}

// writeBody writes what follows the first line, and returns the header of that line.
func writeBody(w io.Writer, image saved.Image, regions []node.RegionChunks) (header string, err error) {
	if len(scenario.LargeTables(image.Bundle)) == 0 {
		return packHeader, writeJSON(w, image, regions)
	}
	return rawHeader, writeRaw(w, image, regions, nil)
}

// writeJSON writes what json.Marshal makes of the whole image, one chunk at a time.
func writeJSON(w io.Writer, image saved.Image, regions []node.RegionChunks) error {
	index, err := indexOf(image, regions, []byte{})
	if err != nil {
		return err
	}
	rest, err := json.Marshal(index.Image)
	if err != nil {
		return err
	}
	var text []byte
	err = eachData(regions, func(data []byte) error {
		if data == nil {
			return nil
		}
		end := bytes.Index(rest, []byte(dataKey)) + len(dataKey)
		text = base64.StdEncoding.AppendEncode(append(text[:0], rest[:end]...), data)
		rest = rest[end:]
		_, err := w.Write(text)
		return err
	})
	if err != nil {
		return err
	}
	_, err = w.Write(rest)
	return err
}

func writeRaw(w io.Writer, image saved.Image, regions []node.RegionChunks, r *replicationIndex) error {
	index, err := indexOf(image, regions, nil)
	if err != nil {
		return err
	}
	index.Replication = r
	if err := json.NewEncoder(w).Encode(index); err != nil {
		return err
	}
	return eachData(regions, func(data []byte) error {
		_, err := w.Write(data)
		return err
	})
}

// indexOf gives an image the chunks of some regions, with a placeholder for data that is not nil.
func indexOf(image saved.Image, regions []node.RegionChunks, placeholder []byte) (rawIndex, error) {
	index := rawIndex{Image: image}
	index.Image.Regions = nil
	for _, read := range regions {
		var chunks []node.ImageChunk
		err := read(func(number uint64, kind byte, data []byte) error {
			c := node.ImageChunk{Number: number, Kind: kind}
			if data != nil {
				c.Data = placeholder
			}
			chunks = append(chunks, c)
			index.Sizes = append(index.Sizes, len(data))
			return nil
		})
		if err != nil {
			return index, err
		}
		index.Image.Regions = append(index.Image.Regions, chunks)
	}
	return index, nil
}

func eachData(regions []node.RegionChunks, visit func(data []byte) error) error {
	for _, read := range regions {
		if err := read(func(_ uint64, _ byte, data []byte) error { return visit(data) }); err != nil {
			return err
		}
	}
	return nil
}

func decodeImage(data []byte, image *saved.Image) error {
	rest, isRaw := bytes.CutPrefix(data, []byte(rawHeader))
	if !isRaw {
		return stored.Unseal(packHeader, data, image)
	}
	hash, rest, _ := bytes.Cut(rest, []byte{'\n'})
	if string(hash) != stored.Hash(rest) {
		return stored.ErrChecksum
	}
	line, rest, _ := bytes.Cut(rest, []byte{'\n'})
	var index rawIndex
	if err := json.Unmarshal(line, &index); err != nil {
		return err
	}
	sizes := index.Sizes
	for _, chunks := range index.Image.Regions {
		for i := range chunks {
			if len(sizes) == 0 || sizes[0] < 0 || sizes[0] > len(rest) {
				return io.ErrUnexpectedEOF
			}
			chunks[i].Data = slices.Clip(rest[:sizes[0]])
			rest = rest[sizes[0]:]
			sizes = sizes[1:]
		}
	}
	*image = index.Image
	return nil
}
