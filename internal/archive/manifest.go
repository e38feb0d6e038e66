package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/checkpoint"
)

// Checkpoint is a checkpoint that was committed to the archive.
type Checkpoint struct {
	Manifest *checkpoint.Manifest
	Files    []File
}

// committed is the content of an object below checkpoints/.
type committed struct {
	Format   int                  `json:"format"`
	Manifest *checkpoint.Manifest `json:"manifest"`
	Files    []File               `json:"files,omitempty"`
}

const manifestKind = "checkpoint"

func manifestKey(number uint64) string { return fmt.Sprintf("checkpoints/%019d", number) }

func parseManifest(key string) (uint64, bool) {
	n, err := strconv.ParseUint(strings.TrimPrefix(key, "checkpoints/"), 10, 64)
	return n, err == nil && manifestKey(n) == key
}

// Numbers lists the archive's checkpoints in ascending order, including damaged ones.
func (a *Archive) Numbers(ctx context.Context) (list []uint64, err error) {
	all, err := a.list(ctx, "checkpoints")
	if err != nil {
		return nil, err
	}
	for _, o := range all {
		if n, ok := parseManifest(o.key); ok {
			list = append(list, n)
		}
	}
	return list, nil
}

// Commit writes a checkpoint's manifest, after which the checkpoint exists in the archive. The
// archive must already hold every increment that the parts need, and the first Length bytes of each
// file. Committing the same checkpoint again has no effect. A checkpoint that the archive lacks is
// refused if a newer one is already committed.
func (a *Archive) Commit(ctx context.Context, m *checkpoint.Manifest, files []File) error {
	if err := m.Check(); err != nil {
		return fmt.Errorf("archive %s: %w", a.where, err)
	}
	numbers, err := a.Numbers(ctx)
	if err != nil {
		return err
	}
	if slices.Contains(numbers, m.Number) {
		return a.sameCheckpoint(ctx, m, files)
	}
	if n := len(numbers); n > 0 && numbers[n-1] > m.Number {
		return fmt.Errorf("archive %s: checkpoint %d is already committed, so %d cannot be", a.where, numbers[n-1], m.Number)
	}
	if err := a.checkParts(ctx, m); err != nil {
		return err
	}
	c := &committed{Format: a.format.Version(), Manifest: m}
	for _, f := range files {
		covered, err := a.coverFile(ctx, f)
		if err != nil {
			return err
		}
		c.Files = append(c.Files, covered)
	}
	if err := checkFiles(c.Files); err != nil {
		return fmt.Errorf("archive %s: checkpoint %d: %w", a.where, m.Number, err)
	}
	data, err := seal(manifestKind, c)
	if err != nil {
		return a.failed("write", manifestKey(m.Number), err)
	}
	there, err := a.put(ctx, manifestKey(m.Number), int64(len(data)), false, writeBytes(data))
	if err == nil && there {
		err = a.sameCheckpoint(ctx, m, files)
	}
	return err
}

// checkParts returns an error unless the archive holds all increments that m needs.
func (a *Archive) checkParts(ctx context.Context, m *checkpoint.Manifest) error {
	here, err := a.increments(ctx)
	if err != nil {
		return err
	}
	for _, ref := range m.Parts {
		id := increment{m.Number, ref.Part}
		if _, ok := here[id]; !ok {
			return fmt.Errorf("archive %s: checkpoint %d cannot be committed: %s is missing", a.where, m.Number, id.key())
		}
		p, err := a.readPartHeader(ctx, m.Number, id)
		if err != nil {
			return err
		}
		if err := a.sameRoot(id, p.Root, ref.Root); err != nil {
			return err
		}
		for _, l := range p.Chain {
			older := increment{l.Number, ref.Part}
			if _, ok := here[older]; !ok {
				return fmt.Errorf("archive %s: checkpoint %d cannot be committed: it builds on %s, which is missing", a.where, m.Number, older.key())
			}
			if l.Number < ref.Base || !slices.Contains(m.Chain, l.Number) {
				return fmt.Errorf("archive %s: checkpoint %d: part %d builds on %d, which is not in its chain starting at %d",
					a.where, m.Number, ref.Part, l.Number, ref.Base)
			}
		}
	}
	return nil
}

// coverFile returns f with its Pieces set.
func (a *Archive) coverFile(ctx context.Context, f File) (File, error) {
	if err := checkName(f.Name); err != nil {
		return f, fmt.Errorf("archive %s: %w", a.where, err)
	}
	list, err := a.pieces(ctx, f.Name)
	if err != nil {
		return f, err
	}
	pieces, end := cover(list, f.Length)
	if end != f.Length {
		return f, fmt.Errorf("archive %s: file %s should have %d bytes, but only the first %d are present", a.where, f.Name, f.Length, end)
	}
	return File{f.Name, f.Length, pieces}, nil
}

// sameCheckpoint returns a *ConflictError if the stored checkpoint differs from m and files in its
// time, its parts' roots, or its files' names and lengths.
func (a *Archive) sameCheckpoint(ctx context.Context, m *checkpoint.Manifest, files []File) error {
	c, err := a.Checkpoint(ctx, m.Number)
	if err != nil {
		return err
	}
	same := c.Manifest.At == m.At &&
		slices.EqualFunc(c.Manifest.Parts, m.Parts, func(x, y checkpoint.PartRef) bool { return x.Part == y.Part && x.Root == y.Root }) &&
		slices.EqualFunc(c.Files, files, func(x, y File) bool { return x.Name == y.Name && x.Length == y.Length })
	if !same {
		return &ConflictError{a.where, manifestKey(m.Number), "its time, parts or files differ"}
	}
	return nil
}

// Checkpoint returns a committed checkpoint. The error wraps ErrUnknown if there is none with that
// number, and a *stored.FormatError if it needs another version of the program.
func (a *Archive) Checkpoint(ctx context.Context, number uint64) (*Checkpoint, error) {
	key := manifestKey(number)
	there, err := a.exists(ctx, key)
	if err != nil {
		return nil, err
	}
	if !there {
		return nil, fmt.Errorf("checkpoint %d: %w in archive %s", number, ErrUnknown, a.where)
	}
	data, err := a.readAll(ctx, key, maxSealed)
	if err != nil {
		return nil, err
	}
	c, err := a.decodeCommitted(data)
	if err == nil && c.Manifest.Number != number {
		err = fmt.Errorf("it belongs to checkpoint %d", c.Manifest.Number)
	}
	if err != nil {
		return nil, a.damage(number, key, err)
	}
	return &Checkpoint{c.Manifest, c.Files}, nil
}

func (a *Archive) decodeCommitted(data []byte) (*committed, error) {
	c := new(committed)
	if err := a.decode(manifestKind, "its checkpoint list", data, c); err != nil {
		return nil, err
	}
	if c.Manifest == nil {
		return nil, errors.New("it has no manifest")
	}
	if err := c.Manifest.Check(); err != nil {
		return nil, err
	}
	return c, checkFiles(c.Files)
}

// Checkpoints returns the committed checkpoints in ascending order. If some manifests are damaged,
// it returns the other checkpoints together with the joined *DamageErrors.
func (a *Archive) Checkpoints(ctx context.Context) ([]Checkpoint, error) {
	numbers, err := a.Numbers(ctx)
	if err != nil {
		return nil, err
	}
	var list []Checkpoint
	var bad []error
	for _, n := range numbers {
		switch c, err := a.Checkpoint(ctx, n); {
		case err == nil:
			list = append(list, *c)
		case isDamage(err):
			bad = append(bad, err)
		case errors.Is(err, ErrUnknown): // pruned since the listing
		default:
			return nil, err
		}
	}
	return list, errors.Join(bad...)
}

// Size is the size in bytes of a checkpoint's increments: those that it wrote, and the older ones
// that it needs.
type Size struct{ Written, Shared int64 }

// Sizes returns the Size of each checkpoint in list.
func (a *Archive) Sizes(ctx context.Context, list []Checkpoint) ([]Size, error) {
	bytes, err := a.increments(ctx)
	if err != nil {
		return nil, err
	}
	sizes := make([]Size, len(list))
	for i, c := range list {
		for _, ref := range c.Manifest.Parts {
			for _, n := range c.Manifest.Chain {
				switch {
				case n == c.Manifest.Number:
					sizes[i].Written += bytes[increment{n, ref.Part}]
				case n >= ref.Base:
					sizes[i].Shared += bytes[increment{n, ref.Part}]
				}
			}
		}
	}
	return sizes, nil
}
