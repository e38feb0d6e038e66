package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/checkpoint"
)

// increment identifies what one checkpoint wrote of one part.
type increment struct {
	number uint64
	part   int
}

func (i increment) key() string { return fmt.Sprintf("parts/%019d-%05d", i.number, i.part) }

func (i increment) compare(j increment) int {
	return cmp.Or(cmp.Compare(i.number, j.number), cmp.Compare(i.part, j.part))
}

// parseIncrement is the inverse of increment.key; ok is false if key names no increment.
func parseIncrement(key string) (i increment, ok bool) {
	number, part, _ := strings.Cut(strings.TrimPrefix(key, "parts/"), "-")
	n, err := strconv.ParseUint(number, 10, 64)
	p, e := strconv.Atoi(part)
	i = increment{n, p}
	return i, err == nil && e == nil && i.key() == key
}

// PutPart copies one increment of a finished part, committed or not, from a store to the archive.
// If the archive has the increment already, PutPart only compares the roots, and returns a
// *ConflictError if they differ.
func (a *Archive) PutPart(ctx context.Context, from *checkpoint.Store, number uint64, part int) error {
	p, err := from.Part(number, part)
	if err != nil {
		return err
	}
	return a.putIncrement(ctx, needed{increment{number, part}, p.Root}, int64(p.Ref().Bytes), func(w io.Writer) error {
		return from.ExportIncrement(number, part, w)
	})
}

// putIncrement stores what write writes, about size bytes, unless the archive has the increment.
func (a *Archive) putIncrement(ctx context.Context, n needed, size int64, write func(io.Writer) error) error {
	switch root, err := a.root(ctx, n.id); {
	case err != nil:
		return err
	case root != "":
		return a.sameRoot(n.id, root, n.root)
	}
	there, err := a.put(ctx, n.id.key(), size, false, write)
	if err != nil {
		return err
	}
	if there { // another writer stored it first
		root, err := a.root(ctx, n.id)
		if err != nil {
			return err
		}
		return a.sameRoot(n.id, root, n.root)
	}
	a.cacheRoot(n.id, n.root)
	return nil
}

func (a *Archive) sameRoot(id increment, have, want string) error {
	if have == want {
		return nil
	}
	return &ConflictError{a.where, id.key(), "it holds other states or events"}
}

func (a *Archive) cacheRoot(id increment, root string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.roots[id] = root
}

func (a *Archive) forgetRoot(id increment) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.roots, id)
}

// root returns the root hash of an increment, or "" if the archive does not hold it.
func (a *Archive) root(ctx context.Context, id increment) (string, error) {
	a.mu.Lock()
	root := a.roots[id]
	a.mu.Unlock()
	if root != "" {
		return root, nil
	}
	there, err := a.exists(ctx, id.key())
	if err != nil || !there {
		return "", err
	}
	p, err := a.readPartHeader(ctx, id.number, id)
	if err != nil {
		return "", err
	}
	a.cacheRoot(id, p.Root)
	return p.Root, nil
}

// readPartHeader reads the Part at the start of an increment. Damage is attributed to checkpoint
// number.
func (a *Archive) readPartHeader(ctx context.Context, number uint64, id increment) (p *checkpoint.Part, err error) {
	err = a.withObject(ctx, number, id.key(), func(r *objectReader) error {
		p, err = checkpoint.ReadIncrementList(r, id.key())
		return id.check(p, err)
	})
	return p, err
}

// check takes the result of reading increment i, and returns an error if the read failed or p is
// another increment.
func (i increment) check(p *checkpoint.Part, err error) error {
	var damage *checkpoint.DamageError
	switch {
	case errors.As(err, &damage):
		return errors.New(damage.Detail)
	case err == nil && (increment{p.Number, p.Part}) != i:
		return fmt.Errorf("it is part %d of checkpoint %d", p.Part, p.Number)
	}
	return err
}

// increments returns the size in bytes of each increment in the archive.
func (a *Archive) increments(ctx context.Context) (map[increment]int64, error) {
	all, err := a.list(ctx, "parts")
	sizes := make(map[increment]int64)
	for _, o := range all {
		if id, ok := parseIncrement(o.key); ok {
			sizes[id] = o.size
		}
	}
	return sizes, err
}

// Next returns a number larger than that of any checkpoint or increment in the archive.
func (a *Archive) Next(ctx context.Context) (uint64, error) {
	numbers, err := a.Numbers(ctx)
	if err != nil {
		return 0, err
	}
	here, err := a.increments(ctx)
	if err != nil {
		return 0, err
	}
	newest := slices.Max(append(numbers, 0))
	for id := range here {
		newest = max(newest, id.number)
	}
	return newest + 1, nil
}
