package checkpoint

import (
	"cmp"
	"io"
	"path/filepath"

	"github.com/simnode/simnode/internal/base/atomicfile"
)

// An exported checkpoint is a stream of records (see stream.go): a header, the increments of each
// part from oldest to newest, and the manifest. Each increment is written as its Part, followed by
// the chunks of its regions in order.

// exportHeader is the first record of an exported checkpoint.
type exportHeader struct {
	Format int    `json:"format"`
	Number uint64 `json:"number"`
	Job    string `json:"job"`
	// Bytes is the approximate total size of the chunks.
	Bytes int64 `json:"bytes"`
}

// Export writes a committed checkpoint as one file, which Import can read on any machine. The store
// must hold all of its parts.
func (s *Store) Export(number uint64, w io.Writer) error {
	release, err := s.Hold(number)
	if err != nil {
		return err
	}
	defer release()
	m, err := s.Manifest(number)
	if err != nil {
		return err
	}
	var parts []*Part
	h := exportHeader{Format: exportFormat().Version(), Number: number, Job: s.job}
	for _, ref := range m.Parts {
		var chain []*Part
		err := s.read(increment{number, ref.Part}, func(_, p *Part) error {
			h.Bytes += int64(p.bytes())
			chain = append([]*Part{p}, chain...)
			return nil
		})
		if err != nil {
			return err
		}
		parts = append(parts, chain...)
	}
	out := newStreamWriter(w, streamMagic)
	if err := out.json(recordHeader, h); err != nil {
		return err
	}
	for _, p := range parts {
		if err := s.exportPart(out, p); err != nil {
			return err
		}
	}
	if err := out.json(recordManifest, m); err != nil {
		return err
	}
	return out.close()
}

func (s *Store) exportPart(out *streamWriter, p *Part) error {
	if err := out.json(recordPart, p); err != nil {
		return err
	}
	return s.ReadIncrement(p.Number, p.Part, func(_ int, kind byte, data []byte) error {
		return out.chunk(kind, data)
	})
}

// Import reads an exported checkpoint into a new store in o.Dir, which must be empty or not exist.
// If o.Job is set, it must match the file's job. A truncated or altered file is refused with a
// *DamageError that locates the damage, and nothing is left behind.
func Import(r io.Reader, o Options) (m *Manifest, err error) {
	im := importer{o: o}
	err = atomicfile.CreateDir(o.Dir, ".import", func(temp string) error {
		im.o.Dir = temp
		im.o.ReadOnly = false
		im.o.AtLeast = 0
		err := readExport(r, streamName(r), exportFormat(), &im)
		if im.store != nil {
			err = cmp.Or(err, im.store.Close())
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return im.manifest, o.Disk.syncDir(filepath.Dir(filepath.Clean(o.Dir)))
}

// streamName returns a name for r in error messages.
func streamName(r io.Reader) string {
	if f, ok := r.(interface{ Name() string }); ok {
		return f.Name()
	}
	return "the exported checkpoint"
}

// partVisitor receives the contents of an exported increment in order. Each record has been checked
// against its own hash, but not yet against the part's root or the stream's SHA-256.
type partVisitor interface {
	part(p *Part) error
	chunk(region int, kind byte, data []byte) error
	partEnd(p *Part) error
}

// exportVisitor receives the contents of an exported checkpoint in order.
type exportVisitor interface {
	header(h exportHeader) error
	partVisitor
	end(m *Manifest) error
}

// readExport reads an exported checkpoint. It fails with an error from v, a *DamageError or a
// *stored.FormatError.
func readExport(r io.Reader, name string, format streamFormat, v exportVisitor) error {
	in, err := newStreamReader(r, name, streamMagic, format)
	if err != nil {
		return err
	}
	var h exportHeader
	if err := in.decode(&h); err != nil {
		return err
	}
	if err := v.header(h); err != nil {
		return err
	}
	for {
		kind, err := in.next()
		if err != nil {
			return err
		}
		switch kind {
		case recordPart:
			if err := in.readPart(v); err != nil {
				return err
			}
		case recordManifest:
			return in.readEnd(h, v)
		default:
			return in.damage("a record of kind %q is out of place", kind)
		}
	}
}

// readPart decodes the current record as a Part, and reads the chunks that follow it.
func (in *streamReader) readPart(v partVisitor) error {
	p := new(Part)
	if err := in.decode(p); err != nil {
		return err
	}
	if err := p.check(); err != nil {
		return in.damage("%v", err)
	}
	if err := v.part(p); err != nil {
		return err
	}
	for _, g := range p.Regions {
		for range g.Chunks {
			kind, err := in.next()
			if err != nil {
				return err
			}
			if kind != recordChunk || len(in.data) == 0 {
				return in.damage("a chunk of checkpoint %d, region %d is missing", p.Number, g.Region)
			}
			if err := v.chunk(g.Region, in.data[0], in.data[1:]); err != nil {
				return err
			}
		}
	}
	return v.partEnd(p)
}

// readEnd decodes the current record as the manifest, and passes it to v after verifying the
// checksum of the whole file.
func (in *streamReader) readEnd(h exportHeader, v exportVisitor) error {
	m := new(Manifest)
	if err := in.decode(m); err != nil {
		return err
	}
	if err := m.Check(); err != nil {
		return in.damage("%v", err)
	}
	if m.Number != h.Number {
		return in.damage("the manifest is for checkpoint %d, but the file is for %d", m.Number, h.Number)
	}
	if err := in.close(); err != nil {
		return err
	}
	return v.end(m)
}

// partWriter writes the increments of a stream into a store.
type partWriter struct {
	store  *Store
	writer *Writer
}

// begin starts to write p, whose expected size in bytes is estimate.
func (w *partWriter) begin(p *Part, estimate int64) (err error) {
	if w.writer, err = w.store.write(p.increment(), p.Chain, estimate); err != nil {
		return err
	}
	for _, g := range p.Regions {
		if err := w.writer.Describe(g); err != nil {
			return err
		}
	}
	return nil
}

func (w *partWriter) chunk(region int, kind byte, data []byte) error {
	return w.writer.Put(region, kind, data)
}

// importer writes an exported checkpoint into a new store.
type importer struct {
	o Options
	partWriter
	manifest *Manifest
}

func (im *importer) header(h exportHeader) error {
	if im.o.Job != "" && im.o.Job != h.Job {
		return &identityError{Dir: "the exported checkpoint", What: "job", Have: h.Job, Want: im.o.Job}
	}
	im.o.Job = h.Job
	s, err := Open(im.o)
	if err != nil {
		return err
	}
	im.store = s
	return s.checkSpace(s.reserve + max(0, h.Bytes))
}

func (im *importer) part(p *Part) error {
	return im.begin(p, 0)
}

func (im *importer) partEnd(p *Part) error {
	got, err := im.writer.Close()
	if err != nil {
		return err
	}
	if got.Root != p.Root {
		return wrongPart("the exported checkpoint", p, "the chunks differ from those written")
	}
	return nil
}

func (im *importer) end(m *Manifest) error {
	for _, ref := range m.Parts {
		p, err := im.store.Part(m.Number, ref.Part)
		if err == nil {
			for _, l := range p.Chain {
				if _, e := im.store.Part(l.Number, ref.Part); e != nil {
					err = e
				}
			}
		}
		if err != nil {
			return damaged("the exported checkpoint", "", "a part listed in the manifest is missing: %v", err)
		}
	}
	im.manifest = m
	return im.store.Commit(m)
}
