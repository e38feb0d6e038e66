package replicate_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// awkwardImage has chunks without data and chunks beyond any buffer, and texts that look like them.
func awkwardImage(t *testing.T) *saved.Image {
	image, err := saved.Choice{Number: 1}.StreamImage(t.Context(), save(t, clocks, ""), nil)
	check(t, err)
	long := make([]byte, 700_001)
	_, _ = rand.NewChaCha8([32]byte{}).Read(long)
	image.Set = []string{`"data":"`, `x"data`, `\`, "<data>"}
	image.Regions = [][]node.ImageChunk{
		{{Number: 2, Kind: 1, Data: long}, {Number: 2}, {Number: 1, Kind: 2, Data: []byte{}}},
		nil,
		{{Number: 1, Kind: 3, Data: []byte("\"\n")}, {Number: 1, Data: long[:256<<10/4*3]}},
	}
	return image
}

// bundleWithLargeTable returns a bundle for which a checkpoint has encoding 2.
func bundleWithLargeTable(t *testing.T) []byte {
	type note struct {
		Text string `col:"text"`
	}
	type params struct{ Notes sim.Rows[note] }
	model := sim.Define(sim.Model{Name: "notes", Version: 1}, func(*sim.Builder, *params) error { return nil })
	table := "text\n" + strings.Repeat(strings.Repeat("x", 999)+"\n", 4300)
	s := newStudy(t, "{model: notes, end: 1 s, params: {notes: notes.csv}}", "notes.csv", table)
	bundle, err := scenario.PackSweep(s.path, scenario.Options{Models: []sim.Model{model}})
	check(t, err)
	return bundle
}

// asEncoding2 packs an image as the releases do.
func asEncoding2(t *testing.T, image saved.Image) []byte {
	var sizes []int
	var contents []byte
	image.Regions = slices.Clone(image.Regions)
	for i := range image.Regions {
		chunks := slices.Clone(image.Regions[i])
		for k, c := range chunks {
			sizes = append(sizes, len(c.Data))
			contents = append(contents, c.Data...)
			chunks[k].Data = nil
		}
		image.Regions[i] = chunks
	}
	line, err := json.Marshal(map[string]any{"image": image, "sizes": sizes})
	check(t, err)
	body := slices.Concat(line, []byte{'\n'}, contents)
	return append([]byte("simnode fork 2, sha256 "+stored.Hash(body)+"\n"), body...)
}

func chunksOf(t *testing.T, r *node.Restore) (list []string) {
	for region, read := range r.Regions {
		check(t, read(func(number uint64, kind byte, data []byte) error {
			list = append(list, fmt.Sprint(region, number, kind, " ", stored.Hash(data)))
			return nil
		}))
	}
	return list
}

// The hash of these bytes identifies stored sweeps.
func TestAStreamedCheckpointHasTheBytesOfTheReleases(t *testing.T) {
	plain := awkwardImage(t)
	asJSON, err := stored.SealCompact(packHeader, plain)
	check(t, err)
	withTable := *plain
	withTable.Bundle = bundleWithLargeTable(t)
	for image, want := range map[*saved.Image][]byte{plain: asJSON, &withTable: asEncoding2(t, withTable)} {
		name := string(want[:14])
		f, err := os.Create(filepath.Join(t.TempDir(), "packed"))
		check(t, err)
		defer f.Close()
		size, err := replicate.WriteImage(f, image, image.Restore().Regions)
		check(t, err)
		if got, _ := os.ReadFile(f.Name()); !bytes.Equal(got, want) || size != int64(len(want)) {
			t.Errorf("%s: the %d bytes differ from the %d of the releases", name, size, len(want))
		}
		if got, _, err := replicate.PackImage(t.Context(), image, nil); !bytes.Equal(got, want) {
			t.Errorf("%s: the bytes in memory differ from those of the releases (%v)", name, err)
		}
		s, err := replicate.UnpackFrom(f, size, nil)
		check(t, err)
		regions, recording := s.Start()
		if got, want := chunksOf(t, regions), chunksOf(t, image.Restore()); !slices.Equal(got, want) {
			t.Errorf("%s: got the chunks %q, want %q", name, got, want)
		}
		if !bytes.Equal(recording, image.Recording) || !bytes.Equal(s.Bundle(), image.Bundle) || s.At != image.At {
			t.Errorf("%s: the recording, the bundle or the time has changed", name)
		}
		for _, at := range []int{0, 13, 30, 87, 100, len(want) / 2, len(want) - 1} {
			_, err := replicate.UnpackFrom(f, int64(at), nil)
			wantError(t, err, "damaged")
			changed := slices.Clone(want)
			changed[at] ^= 1
			_, err = replicate.UnpackFrom(bytes.NewReader(changed), size, nil)
			wantError(t, err, "damaged")
		}
	}
}
