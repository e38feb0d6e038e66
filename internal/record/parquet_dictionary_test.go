package record

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/parquet-go/parquet-go"
	"golang.org/x/sys/cpu"
)

// .ci/arm64 compares whole files with those of a processor without AVX2.
func TestDictionaryIndexesHaveTheBytesOfAVX2(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for trial := range 2000 {
		var indexes []int32
		for range trial % 101 {
			indexes = append(indexes, slices.Repeat([]int32{r.Int32N(1 << (trial % 18))}, r.IntN(12))...)
		}
		got, err := new(dictionaryEncoding).EncodeInt32(nil, indexes)
		if err != nil {
			t.Fatal(err)
		}
		if back, err := parquet.RLEDictionary.DecodeInt32(nil, got); err != nil || !slices.Equal(back, indexes) {
			t.Fatalf("want %v read back, got %v and error %v", indexes, back, err)
		}
		if want, _ := parquet.RLEDictionary.EncodeInt32(nil, indexes); cpu.X86.HasAVX2 && !bytes.Equal(got, want) {
			t.Fatalf("%v is encoded as %x, want %x", indexes, got, want)
		}
	}
}
