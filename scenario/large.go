package scenario

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/csvtext"
)

// largeTable is the size in bytes above which the file of a streamed table is neither held in
// memory nor packed into a bundle.
const largeTable = 4 << 20

// MaxLargeTable is the maximum size of the file of a streamed table, in bytes.
const MaxLargeTable = maxStreamed

// LargeTable is a table that a bundle names by its content.
type LargeTable struct {
	// Name is the file's name in the scenario, and Shown its path where it was packed.
	Name  string `json:"name"`
	Shown string `json:"shown"`
	Bytes int64  `json:"bytes"`
	// SHA256 is the hash of the file; see IsTableHash.
	SHA256 string `json:"sha256"`
}

// IsTableHash reports whether text is a SHA-256 in lower-case hexadecimal, and so safe as a name.
func IsTableHash(text string) bool {
	return len(text) == 2*sha256.Size && strings.Trim(text, "0123456789abcdef") == ""
}

// A TableStore returns the content of a large table, which is verified when it is read. Both the
// function and its result may be used concurrently.
type TableStore func(LargeTable) (io.ReaderAt, error)

// InPlace is the TableStore of the files that a bundle was packed from. It opens whatever path the
// bundle names, so it is not for a bundle that somebody else has sent.
func InPlace(t LargeTable) (io.ReaderAt, error) {
	if dir := filepath.Dir(t.Shown); filepath.Base(dir) == asrun.Inputs {
		return uncompressedCopy(dir, filepath.Base(t.Shown))
	}
	if !isDirectory(t.Shown) {
		return regularFile(t.Shown)
	}
	parts, f := openDirectory(t.Shown)
	if f != nil {
		return nil, errors.New(f.Text)
	}
	return parts, nil
}

// TablesIn returns the TableStore of a directory whose files are named by their hashes.
func TablesIn(dir string) TableStore {
	return func(t LargeTable) (io.ReaderAt, error) { return regularFile(filepath.Join(dir, t.SHA256)) }
}

func regularFile(path string) (io.ReaderAt, error) {
	file, f := openFile(path)
	if f != nil {
		return nil, errors.New(f.Text)
	}
	return fileAt(path), file.Close()
}

// fileAt is the file at a path. It is opened for each read, because parameters are never closed.
type fileAt string

func (path fileAt) ReadAt(p []byte, at int64) (int, error) {
	file, err := os.Open(string(path))
	if err != nil {
		return 0, err
	}
	defer file.Close()
	return file.ReadAt(p, at)
}

func inMemory(data []byte) *io.SectionReader {
	return io.NewSectionReader(bytes.NewReader(data), 0, int64(len(data)))
}

func (t LargeTable) open(from TableStore) (*io.SectionReader, error) {
	if from == nil {
		return nil, errors.New("it is not part of the packed scenario")
	}
	content, err := from(t)
	return io.NewSectionReader(content, 0, t.Bytes), err
}

// Copy writes the table to w. It fails if the content that the store has is not the table's.
func (t LargeTable) Copy(w io.Writer, from TableStore) error {
	content, err := t.open(from)
	if err == nil {
		sum := sha256.New()
		_, err = io.CopyBuffer(io.MultiWriter(w, sum), content, make([]byte, 1<<20))
		if err == nil && hex.EncodeToString(sum.Sum(nil)) != t.SHA256 {
			err = errChanged
		}
	}
	if err != nil {
		return fmt.Errorf("the table %s cannot be copied: %w", t.Shown, err)
	}
	return nil
}

func (t LargeTable) pin(from TableStore) (*pinnedFile, *fault) {
	content, err := t.open(from)
	if err != nil {
		return nil, ofFile(err, faultf("restore it, or start again from the scenario's own files",
			"the large table %s cannot be read: %s", quote(t.Name), reason(err)))
	}
	return pin(content, t.SHA256)
}

var errChanged = errors.New("the file has changed since it was first read")

// fileFault describes an error in reading a file.
func fileFault(err error) *fault {
	if errors.Is(err, errChanged) {
		const help = "do not change it while the run needs it; restore it, or start again"
		return ofFile(err, faultf(help, "%v", errChanged))
	}
	return ofFile(err, faultf("", "cannot be read: %s", reason(err)))
}

// pinnedBlock is the number of bytes that each checksum of a pinnedFile covers.
const pinnedBlock = 32 << 10

// pinnedFile is a file that gives the bytes that it had when it was pinned, or errChanged. Each
// block is checked before it is used, so that no row of another content reaches a model.
type pinnedFile struct {
	content io.ReaderAt
	size    int64
	sha256  string
	sums    []uint32
}

// pin reads a file once. Its hash must be want, unless that is empty.
func pin(content *io.SectionReader, want string) (*pinnedFile, *fault) {
	p := &pinnedFile{content: content, size: content.Size()}
	if p.size > maxStreamed {
		return nil, csvtext.TooLarge(maxStreamed)
	}
	sum, buffer := sha256.New(), make([]byte, 32*pinnedBlock)
	for at := int64(0); at < p.size; at += int64(len(buffer)) {
		data := buffer[:min(int64(len(buffer)), p.size-at)]
		if err := p.readFull(data, at); err != nil {
			return nil, fileFault(err)
		}
		sum.Write(data)
		for block := range slices.Chunk(data, pinnedBlock) {
			p.sums = append(p.sums, crc32.ChecksumIEEE(block))
		}
	}
	if p.sha256 = hex.EncodeToString(sum.Sum(nil)); want != "" && want != p.sha256 {
		return nil, fileFault(errChanged)
	}
	return p, nil
}

// whole returns the file for reading from its start to its end.
func (p *pinnedFile) whole() io.ReadCloser { return openPinned{io.NewSectionReader(p, 0, p.size)} }

type openPinned struct{ *io.SectionReader }

func (openPinned) Close() error { return nil }

func (p *pinnedFile) readFull(data []byte, at int64) error {
	n, err := p.content.ReadAt(data, at)
	switch {
	case n == len(data):
		return nil
	case err == io.EOF:
		return errChanged
	}
	return err
}

// ReadAt reads a range that lies within the file.
func (p *pinnedFile) ReadAt(to []byte, at int64) (int, error) {
	first := at / pinnedBlock
	end := (at + int64(len(to)) + pinnedBlock - 1) / pinnedBlock
	data := make([]byte, min(end*pinnedBlock, p.size)-first*pinnedBlock)
	if err := p.readFull(data, first*pinnedBlock); err != nil {
		return 0, err
	}
	sums := p.sums[first:]
	for block := range slices.Chunk(data, pinnedBlock) {
		if crc32.ChecksumIEEE(block) != sums[0] {
			return 0, errChanged
		}
		sums = sums[1:]
	}
	return copy(to, data[at%pinnedBlock:]), nil
}
