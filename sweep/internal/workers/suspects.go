package workers

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/limits"
)

// suspectsTimeout bounds a write of suspects, during which the workers are frozen.
const suspectsTimeout = 5 * time.Second

// Suspicion is how strongly a run is suspected of exhausting the memory. The values are stored.
type Suspicion int

const (
	unsuspected Suspicion = iota
	// Suspected is the largest of the runs that were filling the memory. It is repeated alone.
	Suspected
	// Guilty is a run that was filling the memory alone. It has failed.
	Guilty
)

// Record is the content of a .memory file.
type Record struct {
	// Limit is the memory limit of the process that wrote the file, in bytes.
	Limit int64     `json:"limit"`
	Runs  []suspect `json:"runs"`
}

// StoreRecord replaces the stored record. A record without runs removes the file.
type StoreRecord func(context.Context, Record) error

type suspect struct {
	RunID
	Suspicion Suspicion `json:"suspicion"`
}

// suspects keeps a file that tells the next process which runs to blame if this process is killed.
// The file names runs only while they fill the memory. A kill at any other time therefore blames no
// run, and a sweep that stays within its limit never writes the file. The Guard serializes
// all calls.
type suspects struct {
	store  StoreRecord
	notify func(string)
	limit  int64
	// inherited is what the file held at the start. It stays there until the rows of those runs are
	// stored, which a second kill could prevent.
	inherited map[RunID]Suspicion
	// named holds the runs that are filling the memory.
	named map[RunID]Suspicion
	// stale is set if the last write has failed.
	stale bool
}

func newSuspects(earlier Record, store StoreRecord, notify func(string)) *suspects {
	s := &suspects{
		store: store, notify: notify, limit: limits.Memory(),
		inherited: map[RunID]Suspicion{}, named: map[RunID]Suspicion{},
	}
	for _, run := range earlier.Runs {
		if s.limit == 0 || s.limit > earlier.Limit {
			run.Suspicion = Suspected // it may fit this limit
		}
		s.inherited[run.RunID] = run.Suspicion
	}
	return s
}

// name adds a run that is filling the memory. Like release and releaseAll, it reports whether the
// file must be saved.
func (s *suspects) name(run RunID, alone bool) bool {
	if s.named[run] != unsuspected {
		return false
	}
	s.named[run] = Suspected
	if alone {
		s.named[run] = Guilty
	}
	return true
}

func (s *suspects) release(run RunID) bool {
	_, was := s.named[run]
	delete(s.named, run)
	return was
}

func (s *suspects) releaseAll() bool {
	was := len(s.named) > 0
	clear(s.named)
	return was
}

func (s *suspects) settle(isStored func(RunID) bool) {
	before := len(s.inherited)
	maps.DeleteFunc(s.inherited, func(run RunID, _ Suspicion) bool { return isStored(run) })
	if s.stale || len(s.inherited) < before {
		s.save()
	}
}

// save also works after a signal, since a process that ends in order must leave no run named.
func (s *suspects) save() {
	ctx, cancel := context.WithTimeout(context.Background(), suspectsTimeout)
	defer cancel()
	all, f := maps.Clone(s.inherited), Record{Limit: s.limit}
	maps.Copy(all, s.named)
	for run, suspicion := range all {
		f.Runs = append(f.Runs, suspect{run, suspicion})
	}
	slices.SortFunc(f.Runs, func(a, b suspect) int {
		return slices.Compare([]int{a.Point, a.Replication}, []int{b.Point, b.Replication})
	})
	err := s.store(ctx, f)
	if err != nil && !s.stale {
		s.notify(fmt.Sprintf("cannot record which runs are filling the memory: %v", err))
	}
	s.stale = err != nil
}
