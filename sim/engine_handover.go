package sim

import (
	"slices"
	"unsafe"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/garbage"
	"github.com/simnode/simnode/internal/base/paging"
)

// handover implements declared.Handover. It joins the pages of the old stores in one store, whose
// indexes are the tickets.
type handover struct {
	all *Store
	// pageIn holds, by old store and page, the number of the page in all.
	pageIn [][]uint32
	// claimed holds, by page of all, a bit for each state that is in use.
	claimed [][pageSize / 64]uint64
	// moves is set if states move into pages of their new stores. Otherwise those are aliases of all.
	moves  bool
	stores []*Store
	freed  garbage.Pacer
}

// startHandover implements declared.Program.StartHandover.
func startHandover(stores []any, moves bool) declared.Handover {
	kind := stores[0].(*Store).kind
	h := &handover{all: kind.NewStore(), moves: moves || kind.size == 0}
	numbers := map[unsafe.Pointer]uint32{} // aliases share pages
	var arenas []paging.Arena
	for _, store := range stores {
		old := store.(*Store)
		in := make([]uint32, len(old.pages))
		for i, page := range old.pages {
			n, isKnown := numbers[page]
			if !isKnown {
				n = uint32(len(h.all.pages))
				numbers[page] = n
				h.all.pages = append(h.all.pages, page)
			}
			in[i] = n
		}
		h.pageIn = append(h.pageIn, in)
		arenas = append(arenas, old.paged)
		*old = *kind.NewStore()
	}
	h.all.paged = paging.Join(arenas)
	h.claimed = make([][pageSize / 64]uint64, len(h.all.pages))
	return h
}

func (h *handover) Claim(store int, index uint32) uint32 {
	page, i := h.pageIn[store][index>>pageShift], index%pageSize
	h.claimed[page][i/64] |= 1 << (i % 64)
	return page<<pageShift | i
}

func (h *handover) NewStore() any {
	if h.moves {
		return h.all.kind.NewStore()
	}
	h.stores = append(h.stores, h.all.Alias())
	return h.stores[len(h.stores)-1]
}

func (h *handover) Give(store any, ticket uint32) uint32 {
	if !h.moves {
		return ticket
	}
	to := store.(*Store)
	index := to.Add()
	if to.size == 0 { // all such pages have one address, so the tickets are not distinct
		return index
	}
	to.kind.codec.Move(to.At(index), h.all.At(ticket))
	page, i := ticket>>pageShift, ticket%pageSize
	h.claimed[page][i/64] &^= 1 << (i % 64)
	if h.claimed[page] == [pageSize / 64]uint64{} {
		h.all.pages[page] = nil
		h.freed.Made(int(to.size) * pageSize)
	}
	return index
}

// End deals the pages out like cards, so that each store can grow before it needs another.
func (h *handover) End() {
	if h.moves {
		return
	}
	for page, claimed := range slices.Backward(h.claimed) {
		to := h.stores[page%len(h.stores)]
		for i := pageSize - 1; i >= 0; i-- {
			if claimed[i/64]>>(i%64)&1 == 0 {
				to.Free(uint32(page<<pageShift | i))
			}
		}
	}
}
