package server

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/holders"
	"github.com/simnode/simnode/internal/server/internal/calls"
)

// resultCopies keeps the results of each job in two places: on two nodes, or on one and in the
// archive.
//
//   - The node that has written results has them copied before it lets the job end (secure).
//   - Whenever nodes come or go, each node asks the others about the results that it has. It has a
//     lost copy replaced, and removes its own if that is a third (tend).
//   - A draining node has its copies replaced before it leaves (passOn).
//
// The Raft log does not name the holders, since any node can ask the others for a result.
type resultCopies struct {
	self   string
	copies *copies
	store  store
	log    *slog.Logger
	// logged returns the result of a job that has ended, or nil.
	logged func(*control.Job) *result
	// archiveBeforeEnd is that of Node, or nil if there is no archive.
	archiveBeforeEnd func(context.Context, control.Job, resultRef) error
	// archivedRecord is that of Node.
	archivedRecord func(context.Context, string) (*jobRecord, error)
}

func newResultCopies(n *Node) *resultCopies {
	k := &resultCopies{
		self: n.config.Name, copies: n.exec.copies, store: n.store, log: n.log, archivedRecord: n.archivedRecord,
		logged: func(job *control.Job) *result { return n.ended.describe(job).result },
	}
	if n.exec.archive != nil {
		k.archiveBeforeEnd = n.archiveBeforeEnd
	}
	return k
}

const (
	// secureRounds is how often the other nodes are asked for a copy before a job ends without one.
	secureRounds = 3
	// securePause is the delay between those rounds, in which gossip may find a node alive again.
	securePause = time.Second
	// mostSurveyed is the number of results that one askKeptResults may name.
	mostSurveyed = 128
)

// secure gives the encoded result, with which a job is about to end, a second copy. If neither a
// node nor the archive can take one, the job ends all the same: until then nobody could fetch its
// results, and tend makes the copy as soon as it can. secure returns an error only if ctx is done.
func (k *resultCopies) secure(ctx context.Context, job *control.Job, encoded []byte) error {
	c := k.copies
	r := new(result)
	if c.control.Disposable || json.Unmarshal(encoded, r) != nil || !r.hasFiles() {
		return nil
	}
	ref := resultRef{Job: job.ID, Result: r.id()}
	isPlaced := func() bool { return c.placeResults(ctx, c.resultTakers(), job, ref.Result) != "" }
	if isPlaced() || k.putInArchive(ctx, job, ref) {
		return nil
	}
	mayReturn := func(n control.Node) bool { return !n.Leaving }
	if !slices.ContainsFunc(c.nodes.except(k.self), mayReturn) {
		return ctx.Err()
	}
	for rounds := 1; rounds < secureRounds; rounds++ {
		if c.catchUp(ctx) != nil { // no job ends before a majority is back, and with it other nodes
			rounds = 0
		}
		if err := wait.Sleep(ctx, securePause); err != nil {
			return err
		}
		if isPlaced() {
			return nil
		}
	}
	if ctx.Err() == nil {
		k.log.Warn("the results are only on this node, until another node can store them", "job", job.ID)
	}
	return ctx.Err()
}

// putInArchive reports whether the archive has taken the results of a job that is about to end.
func (k *resultCopies) putInArchive(ctx context.Context, job *control.Job, ref resultRef) bool {
	if k.archiveBeforeEnd == nil || ctx.Err() != nil {
		return false
	}
	return k.archiveBeforeEnd(ctx, *job, ref) == nil // The history tries again, and logs the error.
}

// askKeptResults returns those of the results that a node has and will keep.
var askKeptResults = calls.Kind[[]resultRef, []resultRef]{Name: "kept-results"}

func (k *resultCopies) serveKept(_ context.Context, asked []resultRef) ([]resultRef, error) {
	kept := slices.DeleteFunc(slices.Clone(asked), func(ref resultRef) bool { return !k.store.has(ref) })
	// Of two nodes that drain at once, at least one thus knows that it cannot count on the other.
	if k.copies.drain.started() {
		return nil, nil
	}
	return kept, nil
}

// ownResults are the results of an ended job that this node has.
type ownResults struct {
	resultRef
	job      *control.Job
	recorder string
	// others lists the other nodes that have them and are staying.
	others []string
	// hasUnasked is set if a staying node has not answered, and so may be missing from others.
	hasUnasked bool
}

// refOf names the results with which a job has ended. It returns false if the job has none.
func (k *resultCopies) refOf(job *control.Job) (resultRef, bool) {
	if !job.Phase.Ended() || !k.logged(job).hasFiles() {
		return resultRef{}, false
	}
	return resultRef{Job: job.ID, Result: k.logged(job).id()}, true
}

// survey returns this node's results of the given jobs, and finds their other holders. A node that
// does not answer counts as having none.
func (k *resultCopies) survey(ctx context.Context, jobs []*control.Job) (all []*ownResults) {
	var refs []resultRef
	byRef := map[resultRef]*ownResults{}
	for _, job := range jobs {
		if ref, ok := k.refOf(job); ok && k.store.has(ref) {
			byRef[ref] = &ownResults{resultRef: ref, job: job, recorder: k.logged(job).Recorder}
			all = append(all, byRef[ref])
			refs = append(refs, ref)
		}
	}
	for _, node := range k.copies.resultTakers() {
		for some := range slices.Chunk(refs, mostSurveyed) {
			kept, err := askKeptResults.Ask(ctx, k.copies.peers, node.Name, some)
			for _, ref := range some {
				own := byRef[ref]
				own.hasUnasked = own.hasUnasked || err != nil
				if slices.Contains(kept, ref) {
					own.others = append(own.others, node.Name)
				}
			}
		}
	}
	return all
}

// addHolder has results copied to a further node, and reports whether one has taken them.
func (k *resultCopies) addHolder(ctx context.Context, own *ownResults) bool {
	hasThem := func(n control.Node) bool { return slices.Contains(own.others, n.Name) }
	takers := slices.DeleteFunc(k.copies.resultTakers(), hasThem)
	holder := k.copies.placeResults(ctx, takers, own.job, own.Result)
	if holder == "" {
		return false
	}
	own.others = append(own.others, holder)
	k.log.Info("results copied", "job", own.Job, "holder", holder)
	return true
}

// isArchived reports whether the archive is known to have some results.
func (k *resultCopies) isArchived(ctx context.Context, own *ownResults) bool {
	record, _ := k.archivedRecord(ctx, own.Job) // after an error, a node had better take a copy
	return record != nil && record.Result.id() == own.Result
}

// passOn is a step of this node's drain. It fails at the first results that no staying node takes.
func (k *resultCopies) passOn(ctx context.Context) error {
	c := k.copies
	for _, own := range k.survey(ctx, c.machine.state.Load().Jobs) {
		c.drain.report("copying the results of " + own.Job + " to another node")
		if len(own.others) == 0 && !k.addHolder(ctx, own) && c.exec.job(own.Job) != nil {
			return fmt.Errorf("the results of %s could not be copied to another node: start one that has "+
				"room for them, or delete the job, first; simnode logs %s has the reasons", own.Job, k.self)
		}
		if len(own.others) == 1 && !c.control.Disposable && !k.isArchived(ctx, own) {
			k.addHolder(ctx, own) // A smaller cluster may have no further node.
		}
	}
	return nil
}

// tending is what tend remembers for as long as the same nodes are staying.
type tending struct {
	// staying lists the names and the boot IDs of those nodes.
	staying []string
	// isSettled holds the results about which this node has nothing to do.
	isSettled map[resultRef]bool
	// due holds, for the results that are not settled, when to look at them again.
	due map[resultRef]time.Time
}

// tend looks after the copies of results until the node stops.
func (k *resultCopies) tend() {
	c := k.copies
	if c.control.Disposable {
		return
	}
	var t *tending
	round := 0
	for range wait.Poll(c.ctx, max(c.absence()/5, pollInterval)) {
		round++
		if staying := k.stayingProcesses(); t == nil || !slices.Equal(staying, t.staying) {
			t = &tending{staying: staying, isSettled: map[resultRef]bool{}, due: map[resultRef]time.Time{}}
			c.wakeHistory() // A recorder may have gone before it had archived its results.
		}
		t.forgetDeleted(c.machine.state.Load())
		if !c.isLeaving() && len(t.staying) > 0 {
			k.mend(c.ctx, t, c.jobsToTend(round))
		}
	}
}

func (k *resultCopies) stayingProcesses() (names []string) {
	for _, n := range k.copies.nodes.except(k.self) {
		if holders.Stays(n) {
			names = append(names, n.Name+"/"+n.Boot)
		}
	}
	slices.Sort(names)
	return names
}

func (t *tending) forgetDeleted(state *control.State) {
	maps.DeleteFunc(t.isSettled, func(ref resultRef, _ bool) bool { return state.Job(ref.Job) == nil })
	maps.DeleteFunc(t.due, func(ref resultRef, _ time.Time) bool { return state.Job(ref.Job) == nil })
}

// mend looks after this node's results of the given jobs.
func (k *resultCopies) mend(ctx context.Context, t *tending, jobs []*control.Job) {
	var open []*control.Job
	for _, job := range jobs {
		ref, ok := k.refOf(job)
		if !ok || t.isSettled[ref] || time.Now().Before(t.due[ref]) {
			continue
		}
		if err := k.removeReplaced(ctx, ref); err != nil {
			k.log.Debug("old copies of results cannot be removed", "job", job.ID, "error", err)
		}
		t.isSettled[ref] = true
		open = append(open, job)
	}
	for _, own := range k.survey(ctx, open) {
		_, hasWaited := t.due[own.resultRef]
		switch {
		case len(own.others) > 0 && own.hasUnasked: // a node that has just returned has no links yet
			t.retry(own.resultRef, k.copies.absence())
		case len(own.others) > 0:
			k.removeThird(own)
		case !hasWaited: // the other holder may only be restarting
			t.retry(own.resultRef, k.copies.absence())
		case !k.isArchived(ctx, own) && !k.addHolder(ctx, own):
			t.retry(own.resultRef, holders.Pause)
		}
	}
}

func (t *tending) retry(ref resultRef, after time.Duration) {
	delete(t.isSettled, ref)
	t.due[ref] = time.Now().Add(after)
}

// removeReplaced removes this node's copies of other results than those with which a job has ended.
func (k *resultCopies) removeReplaced(ctx context.Context, current resultRef) error {
	ids, err := k.store.copies(current.Job)
	ids = slices.DeleteFunc(ids, func(id resultID) bool { return id == current.Result })
	if len(ids) == 0 {
		return err
	}
	// The job may have been resumed, and one of the copies be of the results with which it will end.
	if err := k.copies.catchUp(ctx); err != nil {
		return err
	}
	job := k.copies.exec.job(current.Job)
	if job == nil {
		return nil
	}
	if now, _ := k.refOf(job); now != current {
		return nil
	}
	for _, id := range ids {
		if err := k.store.copyOf(id).remove(job.ID); err != nil {
			return err
		}
	}
	return nil
}

// removeThird removes this node's copy of results if two other holders come before this node: the
// recorder first, and then the others by name. The first two holders thus never remove theirs.
func (k *resultCopies) removeThird(own *ownResults) {
	before := 0
	for _, name := range own.others {
		if name == own.recorder || name < k.self {
			before++
		}
	}
	if before < 2 || k.self == own.recorder {
		return
	}
	if err := k.store.copyOf(own.Result).remove(own.Job); err != nil {
		k.log.Debug("a third copy of results cannot be removed", "job", own.Job, "error", err)
	}
}
