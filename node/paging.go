package node

import "github.com/simnode/simnode/internal/base/paging"

// newPass returns a pass for a loop over many states, or nil unless the run pages.
func (w *world) newPass() *paging.Pass { return w.declared.Paging.NewPass() }

// readAhead tells a pass, which may be nil, that the state of an entity is about to be read.
func (r *region) readAhead(pass *paging.Pass, e *entity) {
	if pass != nil {
		r.visitState(pass, e)
	}
}

func (r *region) visitState(pass *paging.Pass, e *entity) {
	if e.flags&flagLive == 0 {
		return
	}
	store := r.kinds[e.kind].store
	pass.Visit(r.id*len(r.kinds)+int(e.kind), store.At(e.state), store.Size())
}
