package checkpoint

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/sim"
)

// rootVersion is hashed into every Root. It does not follow Format: stored roots must stay valid
// after a migration.
const rootVersion = 2

// maxIndex is the largest valid region or part number.
const maxIndex = 1<<16 - 1

// A Part describes the regions that one process stores for a checkpoint. Parts with equal content
// have the same Root in every store.
type Part struct {
	Number uint64 `json:"number"`
	Part   int    `json:"part"`
	// Chain names the older increments that this part builds on, oldest first. None is older than
	// the oldest Base of its regions.
	Chain []Link `json:"chain,omitempty"`
	// Regions are in ascending order.
	Regions []RegionPart `json:"regions"`
	// Root is the SHA-256, in hex, over Number, Part, Chain and Regions.
	Root string `json:"root"`
}

// A Link names an older increment that a Part builds on. Both have the same part number.
type Link struct {
	Number uint64 `json:"number"`
	Root   string `json:"root"`
}

// A RegionPart describes one region of a part.
type RegionPart struct {
	Region int `json:"region"`
	// Chunks is the number of chunks that this checkpoint wrote for the region. The Writer sets it,
	// as well as Bytes and Root.
	Chunks int `json:"chunks"`
	// Bytes is the total size of the chunks that this checkpoint wrote for the region.
	Bytes uint64 `json:"bytes"`
	// Root is the SHA-256, in hex, of the kind, hash and length of each chunk in order.
	Root string `json:"root"`
	// Base is the oldest checkpoint whose increment the region needs. The store does not interpret
	// Entities, Events and Digest.
	Base     uint64 `json:"base"`
	Entities uint64 `json:"entities"`
	Events   uint64 `json:"events"`
	Digest   uint64 `json:"digest"`
}

// A PartRef names a part in a manifest.
type PartRef struct {
	Part   int    `json:"part"`
	Root   string `json:"root"`
	Base   uint64 `json:"base"`
	Chunks int    `json:"chunks"`
	Bytes  uint64 `json:"bytes"`
	// Holders are the nodes that store the part.
	Holders []string `json:"holders,omitempty"`
}

// A Manifest names the parts of a checkpoint. The store interprets only Format, Number, Parent,
// Chain and Parts.
type Manifest struct {
	Format int `json:"format"`
	// Number identifies the checkpoint.
	Number uint64 `json:"number"`
	// Parent is the number of the previous checkpoint, or 0 if there is none.
	Parent uint64 `json:"parent"`
	// Epoch is the epoch of the cluster job.
	Epoch uint64 `json:"epoch"`
	// Chain lists the checkpoints whose increments are needed, ascending and ending with Number.
	Chain []uint64 `json:"chain"`
	// At is the simulated time of the cut: every event before it has run, and none other.
	At sim.Time `json:"at"`
	// Scenario, Model, Seed and Arch identify the run and the CPU architecture, in a form that the
	// caller chooses.
	Scenario string `json:"scenario"`
	Model    string `json:"model"`
	Seed     string `json:"seed"`
	Arch     string `json:"arch"`
	// Parts are in ascending order.
	Parts []PartRef `json:"parts"`
	// Written is the wall time of the commit. It is for display only.
	Written time.Time `json:"written"`
	// Closing marks the checkpoint that a run took at its end. While it is the newest, it is kept in
	// addition to the others.
	Closing bool `json:"closing,omitempty"`
	// Meta holds the caller's data, such as regions, nodes and file positions.
	Meta json.RawMessage `json:"meta,omitempty"`
}

// Ref returns the manifest entry for p.
func (p *Part) Ref(holders ...string) PartRef {
	r := PartRef{Part: p.Part, Root: p.Root, Base: p.base(), Holders: holders}
	for _, g := range p.Regions {
		r.Chunks += g.Chunks
		r.Bytes += g.Bytes
	}
	return r
}

// Region returns the description of a region, and whether p contains that region.
func (p *Part) Region(region int) (RegionPart, bool) {
	i, ok := slices.BinarySearchFunc(p.Regions, region, func(g RegionPart, r int) int { return g.Region - r })
	if !ok {
		return RegionPart{}, false
	}
	return p.Regions[i], true
}

// base returns the number of the oldest increment that p needs.
func (p *Part) base() uint64 {
	b := p.Number
	for _, g := range p.Regions {
		b = min(b, g.Base)
	}
	return b
}

func (p *Part) bytes() uint64 { return p.Ref().Bytes }

func (p *Part) increment() increment { return increment{p.Number, p.Part} }

// root computes Root.
func (p *Part) root() string {
	h := sha256.New()
	u := func(v uint64) { h.Write(binary.BigEndian.AppendUint64(nil, v)) }
	text := func(s string) {
		u(uint64(len(s)))
		h.Write([]byte(s))
	}
	u(rootVersion)
	u(p.Number)
	u(uint64(p.Part))
	u(uint64(len(p.Chain)))
	for _, l := range p.Chain {
		u(l.Number)
		text(l.Root)
	}
	u(uint64(len(p.Regions)))
	for _, g := range p.Regions {
		for _, v := range []uint64{uint64(g.Region), uint64(g.Chunks), g.Bytes, g.Base, g.Entities, g.Events, g.Digest} {
			u(v)
		}
		text(g.Root)
	}
	return hex.EncodeToString(h.Sum(nil))
}

// check validates a part that was read or is about to be stored.
func (p *Part) check() error {
	if p.Number == 0 || p.Number > maxNumber || p.Part < 0 || p.Part > maxIndex {
		return fmt.Errorf("checkpoint %d, part %d: checkpoint numbers start at 1, and part numbers must be from 0 to %d",
			p.Number, p.Part, maxIndex)
	}
	if p.Root != p.root() {
		return errors.New("the region list does not match its root hash")
	}
	for i, l := range p.Chain {
		if l.Number >= p.Number || (i > 0 && l.Number <= p.Chain[i-1].Number) || l.Number == 0 {
			return errors.New("the chain is not in ascending order up to the checkpoint")
		}
	}
	for i, g := range p.Regions {
		if g.Region < 0 || g.Region > maxIndex || (i > 0 && g.Region <= p.Regions[i-1].Region) {
			return errors.New("the regions are not in ascending order")
		}
		if g.Chunks < 0 || !p.has(g.Base) {
			return fmt.Errorf("region %d: base %d is not in the chain", g.Region, g.Base)
		}
	}
	return nil
}

// has reports whether n is the number of p or of an increment in its chain.
func (p *Part) has(n uint64) bool {
	_, ok := slices.BinarySearchFunc(p.Chain, n, func(l Link, n uint64) int { return cmp.Compare(l.Number, n) })
	return ok || n == p.Number
}

// Check validates the manifest. A format other than the current one gives a *stored.FormatError.
func (m *Manifest) Check() error {
	if m.Format != Format {
		return &stored.FormatError{What: fmt.Sprintf("checkpoint %d", m.Number), Have: m.Format, Want: Format}
	}
	if m.Number == 0 || m.Number > maxNumber {
		return fmt.Errorf("a checkpoint has number %d; it must be from 1 to %d", m.Number, uint64(maxNumber))
	}
	if m.Parent >= m.Number {
		return fmt.Errorf("checkpoint %d lists %d as its parent, which is not older", m.Number, m.Parent)
	}
	if n := len(m.Chain); n == 0 || m.Chain[n-1] != m.Number {
		return fmt.Errorf("checkpoint %d: the chain must end with its own number", m.Number)
	}
	for i, c := range m.Chain {
		if (i > 0 && c <= m.Chain[i-1]) || c == 0 {
			return fmt.Errorf("checkpoint %d: the chain is not in ascending order at %d", m.Number, c)
		}
	}
	for i, p := range m.Parts {
		if p.Part < 0 || p.Part > maxIndex || (i > 0 && p.Part <= m.Parts[i-1].Part) {
			return fmt.Errorf("checkpoint %d: the parts are not in ascending order at %d", m.Number, p.Part)
		}
		if !slices.Contains(m.Chain, p.Base) {
			return fmt.Errorf("checkpoint %d: part %d needs %d, which is not in the chain", m.Number, p.Part, p.Base)
		}
	}
	return nil
}

// Part returns the manifest's entry for a part, and whether there is one.
func (m *Manifest) Part(part int) (PartRef, bool) {
	i, ok := slices.BinarySearchFunc(m.Parts, part, func(p PartRef, n int) int { return p.Part - n })
	if !ok {
		return PartRef{}, false
	}
	return m.Parts[i], true
}

// manifestRecord is the stored form of a manifest. Held lists the parts that this store held when
// it committed the manifest.
type manifestRecord struct {
	Manifest *Manifest `json:"manifest"`
	Held     []int     `json:"held"`
}

// encodeRecord returns the JSON encoding of v, preceded by its SHA-256.
func encodeRecord(v any) ([]byte, error) {
	body, err := json.Marshal(v)
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256(body)
	return append(sum[:], body...), nil
}

func decodeRecord(data []byte, v any) error {
	if len(data) < sha256.Size {
		return errors.New("the record is too short")
	}
	if sha256.Sum256(data[sha256.Size:]) != [sha256.Size]byte(data[:sha256.Size]) {
		return errors.New("the record does not match its checksum")
	}
	return json.Unmarshal(data[sha256.Size:], v)
}

func decodePart(data []byte) (*Part, error) {
	p := new(Part)
	if err := decodeRecord(data, p); err != nil {
		return nil, err
	}
	return p, p.check()
}

func decodeManifest(data []byte) (*manifestRecord, error) {
	s := new(manifestRecord)
	if err := decodeRecord(data, s); err != nil {
		return nil, err
	}
	if s.Manifest == nil {
		return nil, errors.New("the record has no manifest")
	}
	return s, s.Manifest.Check()
}
