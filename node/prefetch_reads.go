package node

import (
	"unsafe"

	"github.com/simnode/simnode/internal/base/prefetch"
	"github.com/simnode/simnode/node/internal/eventqueue"
)

// This file prefetches for models that have called sim.ExpectRead. Each of their events misses the
// cache several times, and one step of the pipeline is too short to hide that.

// readsBatch is the number of events that are prefetched at once. Their lines fit in the L1 cache.
const readsBatch = 64

// readsTables reports whether the model expects reads, and is too large for the cache.
func (w *world) readsTables() bool {
	return len(w.declared.Reads) > 0 && w.scenarioEntities >= pipelineFrom
}

// widensDays reports whether the queue's days may be longer than the lookahead. Many events then
// fall into the open day, and nothing is prefetched for those.
func (w *world) widensDays() bool { return w.regions == 1 && !w.readsTables() }

// prefetchWithReads loads the receivers' headers and the elements of tables, and then the start of
// each state. It returns the number of events that it has covered.
func (r *region) prefetchWithReads(refs []eventqueue.Ref) int {
	const cacheLine = 64
	refs = refs[:min(len(refs), readsBatch)]
	reads := r.world.declared.Reads
	headers := make([]*entity, 0, readsBatch)
	lines := make([]uintptr, 0, 3*readsBatch)
	for _, ref := range refs {
		m := ref.Event()
		if slot := place(m.Dst).slot(); slot < r.ents.used {
			e := r.ents.at(slot)
			headers = append(headers, e)
			lines = append(lines, uintptr(unsafe.Pointer(e)))
		}
		if int(m.Event()) >= len(reads) {
			continue
		}
		for _, read := range reads[m.Event()] {
			index := *(*int32)(unsafe.Add(unsafe.Pointer(&m.Body), read.Offset))
			lines = append(lines, uintptr(read.Table)+uintptr(index)*read.Size)
		}
	}
	prefetch.Lines(lines)
	lines = lines[:0]
	for _, e := range headers {
		if e.flags&flagLive != 0 {
			state := uintptr(r.kinds[e.kind].store.At(e.state))
			lines = append(lines, state, state+cacheLine)
		}
	}
	prefetch.Lines(lines)
	return len(refs)
}
