package checkpoint

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"hash"
	"io"
)

// An exported increment is a stream of records (see stream.go): a header, the Part, and the chunks
// of its regions.

// incrementHeader is the first record of an exported increment.
type incrementHeader struct {
	Format int `json:"format"`
}

// ExportIncrement writes one increment of a part, committed or not, in a form that ImportIncrement
// can read on any machine. Equal parts give identical bytes.
func (s *Store) ExportIncrement(number uint64, part int, w io.Writer) error {
	p, err := s.Part(number, part)
	if err != nil {
		return err
	}
	out := newStreamWriter(w, incrementMagic)
	if err := out.json(recordHeader, incrementHeader{exportFormat().Version()}); err != nil {
		return err
	}
	if err := s.exportPart(out, p); err != nil {
		return err
	}
	return out.close()
}

// ImportIncrement stores an exported increment as a finished part, ready for Commit. It does not
// check that the store holds the increments that the part builds on. name identifies r in errors.
// If root is not empty, the part must have that root. A wrong root, or altered or truncated data,
// gives a *DamageError, and the part is not stored.
func (s *Store) ImportIncrement(r io.Reader, name, root string) (*Part, error) {
	im := &incrementImporter{partWriter: partWriter{store: s}, name: name, root: root}
	defer im.abort()
	if err := readIncrement(r, name, exportFormat(), im); err != nil {
		return nil, err
	}
	return im.writer.Close()
}

// CheckIncrement verifies a whole exported increment and returns its Part, or a *DamageError.
func CheckIncrement(r io.Reader, name string) (*Part, error) {
	h := &partHasher{name: name}
	if err := readIncrement(r, name, exportFormat(), h); err != nil {
		return nil, err
	}
	return h.list, nil
}

// ReadIncrementList returns the Part at the start of an exported increment, without reading the
// chunks.
func ReadIncrementList(r io.Reader, name string) (*Part, error) {
	_, p, err := incrementList(r, name, exportFormat())
	return p, err
}

// incrementList reads an exported increment up to its Part, which becomes the current record.
func incrementList(r io.Reader, name string, format streamFormat) (*streamReader, *Part, error) {
	in, err := newStreamReader(r, name, incrementMagic, format)
	if err != nil {
		return nil, nil, err
	}
	p := new(Part)
	if err := in.json(recordPart, p); err != nil {
		return nil, nil, err
	}
	if err := p.check(); err != nil {
		return nil, nil, in.damage("%v", err)
	}
	return in, p, nil
}

// readIncrement reads an exported increment. It fails with an error from v, a *DamageError or a
// *stored.FormatError.
func readIncrement(r io.Reader, name string, format streamFormat, v partVisitor) error {
	in, _, err := incrementList(r, name, format)
	if err != nil {
		return err
	}
	if err := in.readPart(v); err != nil {
		return err
	}
	return in.close()
}

// incrementImporter writes an exported increment into a store.
type incrementImporter struct {
	partWriter
	name string
	root string
}

func (im *incrementImporter) abort() {
	if im.writer != nil {
		im.writer.Abort()
	}
}

func (im *incrementImporter) part(p *Part) error {
	if im.root != "" && p.Root != im.root {
		return wrongPart(im.name, p, fmt.Sprintf("the part has root %s instead of %s", p.Root, im.root))
	}
	return im.begin(p, int64(min(p.bytes(), maxNumber)))
}

// partEnd checks the root of the imported chunks against p before the writer is closed.
func (im *incrementImporter) partEnd(p *Part) error {
	got, err := im.writer.part()
	if err == nil && got.Root != p.Root {
		err = wrongPart(im.name, p, "the chunks differ from those written")
	}
	return err
}

// partHasher recomputes and checks the root of each region in an exported increment.
type partHasher struct {
	name  string
	list  *Part
	roots map[int]*regionRoot
}

type regionRoot struct {
	hash.Hash
	chunks uint32
	bytes  uint64
}

func (h *partHasher) part(p *Part) error {
	h.list, h.roots = p, make(map[int]*regionRoot)
	for _, g := range p.Regions {
		h.roots[g.Region] = &regionRoot{Hash: sha256.New()}
	}
	return nil
}

func (h *partHasher) chunk(region int, kind byte, data []byte) error {
	r := h.roots[region]
	head := header(h.list.increment().chunkKey(region, r.chunks), kind, data)
	r.Write(head[:])
	r.chunks++
	r.bytes += uint64(len(data))
	return nil
}

func (h *partHasher) partEnd(p *Part) error {
	for _, g := range p.Regions {
		if r := h.roots[g.Region]; r.bytes != g.Bytes || hex.EncodeToString(r.Sum(nil)) != g.Root {
			e := wrongPart(h.name, p, "the chunks differ from those written")
			e.Region = g.Region
			return e
		}
	}
	return nil
}

func wrongPart(name string, p *Part, detail string) *DamageError {
	return &DamageError{Dir: name, Offset: -1, Number: p.Number, Part: p.Part, Region: -1, Chunk: -1, Detail: detail}
}
