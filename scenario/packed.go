package scenario

import (
	"bytes"
	"errors"
	"io"
	"os"
)

// zstdMagic is the prefix of every bundle. No text file starts with it.
const zstdMagic = "\x28\xb5\x2f\xfd"

func isPacked(data []byte) bool { return bytes.HasPrefix(data, []byte(zstdMagic)) }

// IsPackedFile reports whether the file at path is a packed scenario.
func IsPackedFile(path string) bool {
	// The name of a built-in scenario is no file, and openFile would search the directory for advice.
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	head := make([]byte, len(zstdMagic))
	_, err := fileAt(path).ReadAt(head, 0)
	return err == nil && isPacked(head)
}

// packedScenario is the source of a bundle that the user gave in place of a scenario.
type packedScenario struct{ *bundleSource }

func (p packedScenario) open(name string) (io.ReadCloser, *fault) {
	_, isHeld := p.files[name]
	if _, isNamed := p.largeTable(name); !isHeld && !isNamed {
		return nil, faultf("use the --set and --vary that it was packed with, or pack it again", "there is no file %s in the packed scenario", quote(name))
	}
	return p.bundleSource.open(name)
}

// openPacked opens the bundle that was read from path. The scenario keeps the path that it was
// packed from, so that problems point into that file, and packing it again gives the same bytes.
func openPacked(path string, data []byte, tables TableStore) (*scenarioFile, error) {
	const help = "create one with the k8s pack command"
	if !isPacked(data) {
		return nil, Problems{{File: path, Text: "this is not a packed scenario", Help: help}}
	}
	b, err := unpack(data, true)
	if err == nil && !b.tolerant {
		err = errors.New("it was packed by an older version of this program")
	}
	if err != nil {
		return nil, Problems{{File: path, Text: "the packed scenario cannot be read: " + oneLine(err.Error()), Help: help}}
	}
	b.store = tables
	return &scenarioFile{b.path, b.scenario, packedScenario{b}}, nil
}
