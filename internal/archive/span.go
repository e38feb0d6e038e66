package archive

import (
	"context"
	"slices"
)

// A manifest says only from which epoch each byte of a recorded file comes, so it does not grow
// with the number of pieces. Within an epoch a byte never changes, and any piece that has it serves.

// Span says that the bytes of a file from the previous span's Until (0 for the first span) up to
// Until are those of an epoch.
type Span struct {
	Epoch uint64 `json:"epoch"`
	Until int64  `json:"until"`
}

// extent is the bytes [from, to) of a file in one epoch.
type extent struct {
	epoch    uint64
	from, to int64
}

func (h pieceHeader) extent() extent { return extent{h.Epoch, h.From, h.To} }

// extents is a set of bytes of a file. No two of its extents touch.
type extents []extent

// with adds an extent. Like append, it may reuse the memory of all.
func (all extents) with(e extent) extents {
	apart := all[:0]
	for _, other := range all {
		if other.epoch != e.epoch || other.to < e.from || e.to < other.from {
			apart = append(apart, other)
			continue
		}
		e.from = min(e.from, other.from)
		e.to = max(e.to, other.to)
	}
	return append(apart, e)
}

func (all extents) withSpans(spans []Span) extents {
	from := int64(0)
	for _, s := range spans {
		all = all.with(extent{s.Epoch, from, s.Until})
		from = s.Until
	}
	return all
}

func (all extents) overlap(e extent) bool {
	return slices.ContainsFunc(all, func(other extent) bool {
		return other.epoch == e.epoch && other.from < e.to && e.from < other.to
	})
}

// cover chooses spans for the first length bytes of a file, taking each byte from the newest epoch
// that has it. end is the offset of the first byte that is missing, or length if none is.
func (all extents) cover(length int64) (chosen []Span, end int64) {
	for at := int64(0); at < length; {
		var best *extent
		for i, e := range all {
			if e.from <= at && at < e.to && (best == nil || e.epoch > best.epoch) {
				best = &all[i]
			}
		}
		if best == nil {
			return chosen, at
		}
		until := min(best.to, length)
		for _, e := range all {
			if e.epoch > best.epoch && e.from > at {
				until = min(until, e.from)
			}
		}
		chosen = append(chosen, Span{best.epoch, until})
		at = until
	}
	return chosen, length
}

// usedPiece is a piece of which a checkpoint uses the bytes from the previous piece's until (0 for
// the first piece) up to until.
type usedPiece struct {
	pieceHeader
	until int64
}

// pieceLists holds the pieces of each file that has been listed, ordered by epoch and offset. It
// serves the checkpoints that were committed before its first use.
type pieceLists map[string][]pieceHeader

// piecesOf returns the pieces that hold a file of checkpoint number, in order. A gap gives a
// *DamageError that names the piece which would fill it.
func (a *Archive) piecesOf(ctx context.Context, number uint64, f File, lists pieceLists) (used []usedPiece, err error) {
	if _, isListed := lists[f.Name]; !isListed {
		list, err := a.pieces(ctx, f.Name)
		if err != nil {
			return nil, err
		}
		lists[f.Name] = list
	}
	// ahead has the pieces of each epoch that begin after the bytes so far, and longest the one that
	// reaches furthest among the others.
	ahead := map[uint64][]pieceHeader{}
	longest := map[uint64]pieceHeader{}
	for _, h := range lists[f.Name] {
		ahead[h.Epoch] = append(ahead[h.Epoch], h)
	}
	at := int64(0)
	for _, s := range f.Spans {
		for at < s.Until {
			rest := ahead[s.Epoch]
			for ; len(rest) > 0 && rest[0].From <= at; rest = rest[1:] {
				if rest[0].To > longest[s.Epoch].To {
					longest[s.Epoch] = rest[0]
				}
			}
			ahead[s.Epoch] = rest
			h := longest[s.Epoch]
			if h.To <= at {
				gap := pieceHeader{f.Name, s.Epoch, at, s.Until}
				if len(rest) > 0 {
					gap.To = min(gap.To, rest[0].From)
				}
				return nil, a.damage(number, gap.key(), errMissing)
			}
			at = min(h.To, s.Until)
			used = append(used, usedPiece{h, at})
		}
	}
	return used, nil
}
