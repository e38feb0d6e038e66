package scenario

import (
	"bytes"
	"errors"
	"path/filepath"
	"strings"
	"testing"
)

func packedAt(t *testing.T, data []byte) string {
	return filepath.Join(writeFiles(t, map[string]string{"s.simnode": string(data)}), "s.simnode")
}

func TestPackedScenarioLoadsAndPacksLikeItsSource(t *testing.T) {
	o := Options{Models: testModels(), End: "90 s", Set: []string{"params.airports=data/b.csv"}}
	want := mustPack(t, filepath.Join(bundledFiles(t), "s.yaml"), o)
	path := packedAt(t, want.Data)
	if s, err := Load(path, o); err != nil || s.Hash != want.Scenario.Hash {
		t.Errorf("it is another scenario: %v", err)
	}
	if !bytes.Equal(mustPack(t, path, o).Data, want.Data) {
		t.Error("packing it again gives other bytes")
	}
}

func TestOnlyABundleIsAPackedFile(t *testing.T) {
	dir := bundledFiles(t)
	source := filepath.Join(dir, "s.yaml")
	packed := packedAt(t, mustPack(t, source, Options{Models: testModels(), End: "90 s"}).Data)
	for _, path := range []string{packed, source, dir, filepath.Join(dir, "missing"), packedAt(t, nil)} {
		if got := IsPackedFile(path); got != (path == packed) {
			t.Errorf("%s is packed: %v", path, got)
		}
	}
}

func TestDamagedPackedScenarioIsAProblem(t *testing.T) {
	o := Options{Models: testModels(), End: "90 s"}
	data := mustPack(t, filepath.Join(bundledFiles(t), "s.yaml"), o).Data
	for _, damaged := range [][]byte{data[:4], data[:len(data)/2], append(bytes.Clone(data), 1)} {
		path := packedAt(t, damaged)
		_, err := Load(path, o)
		if !errors.As(err, new(Problems)) || !strings.HasPrefix(err.Error(), path+": the packed scenario cannot be read") {
			t.Errorf("%d bytes: %v", len(damaged), err)
		}
	}
}
