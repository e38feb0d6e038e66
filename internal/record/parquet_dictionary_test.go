package record

import (
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/parquet-go/parquet-go"
)

// .ci/arm64 compares whole files with those of a processor without AVX2.
func TestDictionaryIndexesHaveTheBytesOfTheReleases(t *testing.T) {
	all := crc32.NewIEEE()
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
		all.Write(got)
	}
	// This is the checksum of release 714b5c41.
	if got, want := fmt.Sprintf("%x", all.Sum32()), "1bbb286b"; got != want {
		t.Errorf("the encodings have the checksum %s, want %s", got, want)
	}
}
