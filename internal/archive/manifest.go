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
		for _, id := range c.increments() {
			if id.number == c.Manifest.Number {
				sizes[i].Written += bytes[id]
			} else {
				sizes[i].Shared += bytes[id]
			}
		}
	}
	return sizes, nil
}
