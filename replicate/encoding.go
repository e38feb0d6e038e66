package replicate

import (
	"bytes"
	"encoding/json"
	"io"
	"slices"

	"github.com/simnode/simnode/saved"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/stored"
)

// A packed checkpoint starts with a line that has one of these headers and the hash of the rest.
const (
	// packHeader is followed by the image in JSON. The hash of these bytes identifies stored sweeps,
	// so they cannot change.
	packHeader = "simnode fork 1, sha256 "
	// rawHeader is for runs with large tables. It is followed by a line with a rawIndex, and then by
	// the data of all chunks, which a Snapshot uses without a copy.
	rawHeader = "simnode fork 2, sha256 "
)

type rawIndex struct {
	// Image has chunks without data.
	Image saved.Image `json:"image"`
	// Sizes has the number of bytes of each chunk, region after region.
	Sizes []int `json:"sizes"`
}

func encodeImage(image *saved.Image) ([]byte, error) {
	if len(scenario.LargeTables(image.Bundle)) == 0 {
		return stored.SealCompact(packHeader, image)
	}
	return encodeRaw(image)
}

func encodeRaw(image *saved.Image) ([]byte, error) {
	index := rawIndex{Image: *image}
	index.Image.Regions = nil
	var contents [][]byte
	for _, region := range image.Regions {
		chunks := slices.Clone(region)
		for i, c := range chunks {
			contents = append(contents, c.Data)
			index.Sizes = append(index.Sizes, len(c.Data))
			chunks[i].Data = nil
		}
		index.Image.Regions = append(index.Image.Regions, chunks)
	}
	line, err := json.Marshal(index)
	if err != nil {
		return nil, err
	}
	// The hash is filled in afterwards, which saves a copy of the whole checkpoint.
	header := []byte(rawHeader + stored.Hash(nil) + "\n")
	data := bytes.Join(append([][]byte{header, line, {'\n'}}, contents...), nil)
	copy(data[len(rawHeader):], stored.Hash(data[len(header):]))
	return data, nil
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
