package rank

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/cluster"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved/rankwork"
)

// Ranks that start without the others cannot know from gossip whether those have a cluster of their
// own, a rival. All ranks share the archive, so the leader of each cluster keeps rewriting a
// heartbeat there. A rank judges heartbeats by whether they change, since clocks may differ.
//
//   - No cluster starts while a rival's heartbeat changes, and none starts short of ranks until
//     every rival's has been silent for a while.
//   - Of two clusters that run nevertheless, the younger marks itself as over. A silent rival is
//     marked as over too. The ranks of a cluster that is over start afresh and join the other.
//   - Only a cluster without rivals prunes the archive or writes partial results. It writes its
//     heartbeat before it looks for others, so of two clusters at least one sees the other.

const (
	// clustersDir holds each cluster's heartbeat under its ID, and the marks of those that are over.
	clustersDir = "ranks/clusters"
	overSuffix  = ".over"
	// heartbeat is the interval between heartbeats, and between a waiting rank's looks at them.
	heartbeat = 2 * time.Second
	// A rival is running if its heartbeat has changed within runningBeats intervals. It is silent if
	// its heartbeat has been the same for silentBeats.
	runningBeats, silentBeats = 3, 10
)

// beat is the content of a heartbeat.
type beat struct {
	// Began is when the cluster submitted the run, in Unix milliseconds. Both of two rivals compare
	// the same two values, so a wrong clock only changes which one gives way.
	Began int64 `json:"began"`
	// Written makes each heartbeat differ from the last.
	Written time.Time `json:"written"`
	// Address is where other ranks reach the leader.
	Address string `json:"address"`
	// Ranks names the ranks that are there.
	Ranks []string `json:"ranks"`
}

// rival is what a rank has seen of another cluster.
type rival struct {
	beat
	data []byte
	// since is when data was first seen, and changed is set if other data was seen shortly before.
	since   time.Time
	changed bool
	// end is set if the cluster has ended, after which it is no rival.
	end *rankwork.Ending
}

// verdict is the outcome of a look at the heartbeats.
type verdict struct {
	// clear is set if there is no rival.
	clear bool
	// free is set if the wait for the other ranks is over and there is no rival.
	free bool
	// alone is set if this rank leads the run and there is no rival.
	alone bool
	// running is the address of a rival that is running, or "".
	running string
	// over is set if this rank's cluster must give way.
	over bool
	// missed is the ending of a failed or stopped run for which this rank came too late, or nil.
	missed *rankwork.Ending
}

// rivals keeps the heartbeat of one node's cluster, and watches those of other clusters.
type rivals struct {
	store   *store
	config  Config
	every   time.Duration
	started time.Time
	latest  atomic.Pointer[verdict]
	prune   sync.Once
	// gaveWay is set if the rank has given way before. It then starts no run while there is any
	// rival.
	gaveWay bool

	// archiveLock holds a value during calls to the archive, and guards the fields below. It is a
	// channel so that a wait for it can time out.
	archiveLock chan struct{}
	seen        map[string]*rival
	looked      time.Time
	// wrote is set once this node has written a heartbeat, and silenced once it must write no more.
	wrote, silenced bool
}

func newRivals(store *store, c Config, gaveWay bool) *rivals {
	v := &rivals{store: store, config: c, gaveWay: gaveWay, every: cmp.Or(c.Heartbeat, heartbeat), started: time.Now(), archiveLock: make(chan struct{}, 1)}
	v.latest.Store(&verdict{})
	return v
}

func (v *rivals) verdict() verdict { return *v.latest.Load() }

func (v *rivals) waitIsOver() bool {
	return v.config.Wait > 0 && time.Since(v.started) >= v.config.Wait
}

// permit returns with which ranks the run may start.
func (v *rivals) permit() cluster.Permit {
	switch seen := v.verdict(); {
	case seen.running != "" || seen.over || seen.missed != nil || (v.gaveWay && !seen.clear):
		return cluster.WithNone
	case seen.free:
		return cluster.WithAny
	}
	return cluster.WithAll
}

// mayStart reports whether the run may start with the given number of worker ranks.
func (v *rivals) mayStart(there int) bool {
	permit := v.permit()
	return permit == cluster.WithAny || (permit == cluster.WithAll && there >= v.config.JobNodes)
}

// waitsFor describes what keeps the run from starting with the given number of worker ranks. It
// returns "" if nothing does.
func (v *rivals) waitsFor(there int) string {
	seen, count := v.verdict(), fmt.Sprintf("waiting for %d ranks, %d present", v.config.JobNodes, there)
	switch {
	case seen.running != "":
		return fmt.Sprintf("waiting to join the ranks that own the run, led by %s; if this persists, check the network", seen.running)
	case there >= v.config.JobNodes:
		return ""
	case v.config.Wait == 0:
		return count + "; there is no time limit (--rank-wait all or, on Kubernetes, the value run.rankWait=all)"
	case !v.waitIsOver():
		return fmt.Sprintf("%s; after %v the run starts without the others", count, v.config.Wait)
	}
	return count + "; the run starts without the others once the archive shows that they are not running it"
}

// mayEnd reports whether the leader n may write the results and the ending of a job that has ended.
// The results of a complete run are the same in every cluster, so they need not wait for a rival to
// fall silent.
func (v *rivals) mayEnd(ctx context.Context, n Node, job *control.Job) (bool, error) {
	seen, err := v.look(ctx, n)
	outcome, _ := n.Outcome(job) // finish reports the error
	return err == nil && !seen.over && seen.running == "" && (seen.alone || !outcome.Interrupted), err
}

// watch looks at the heartbeats until ctx is done.
func (v *rivals) watch(ctx context.Context, n Node) {
	var looked time.Time
	var led, failing bool
	tick := time.Tick(tickEvery)
	for {
		leader, _ := n.Cluster().Leader()
		job, every := lastJob(n.State()), v.every
		leads := job != nil && leader == v.config.Name
		if job != nil && leader != "" && !leads { // such a rank only needs to learn that it is over
			every *= time.Duration(min(v.config.JobNodes, 15))
		}
		if (leads && !led) || time.Since(looked) >= every {
			looked = time.Now()
			_, err := v.look(ctx, n)
			if err != nil && !failing && ctx.Err() == nil {
				v.store.log.Warn("cannot check the archive for other groups of ranks; retrying", "error", err)
			}
			failing = err != nil
		}
		led = leads
		if !wait.For(ctx, tick) {
			return
		}
	}
}

// withArchiveLock calls f, which uses the archive, once no other such call is in progress. After a
// timeout it returns without waiting for f.
func (v *rivals) withArchiveLock(ctx context.Context, f func(context.Context) error) error {
	return callWithShortTimeout(ctx, func(ctx context.Context) error {
		if !wait.Send(ctx, v.archiveLock, struct{}{}) {
			return ctx.Err()
		}
		defer func() { <-v.archiveLock }()
		return f(ctx)
	})
}

// look writes the heartbeat if n leads the run, reads the others, and acts on the verdict.
func (v *rivals) look(ctx context.Context, n Node) (verdict, error) {
	err := v.withArchiveLock(ctx, func(ctx context.Context) error {
		seen, err := v.exchange(ctx, n)
		if err != nil {
			clear(v.seen) // a rival may seem silent only because the archive is down
			return err
		}
		v.latest.Store(&seen)
		return nil
	})
	if err != nil {
		v.latest.Store(&verdict{})
	}
	seen, state := v.verdict(), n.State()
	if seen.running != "" && state.ID == "" {
		n.Cluster().Seek(seen.running)
	}
	job := lastJob(state)
	if seen.alone && job != nil && job.From != nil && len(state.Jobs) == 1 && job.Spec.Checkpoints.KeepEvery == 0 {
		v.prune.Do(func() { n.Go(func(ctx context.Context) { v.store.prune(ctx, state, job.From.Run) }) })
	}
	return seen, err
}

func (v *rivals) exchange(ctx context.Context, n Node) (seen verdict, err error) {
	leader, _ := n.Cluster().Leader()
	state := n.State()
	own := standing{id: state.ID, job: lastJob(state), leads: leader == v.config.Name && !v.silenced, waited: v.waitIsOver()}
	own.beat = beat{Written: time.Now(), Address: n.Cluster().Addr(), Ranks: v.present(n)}
	if own.leads && own.job != nil {
		own.Began, v.wrote = state.Jobs[0].Submitted, true
		data, _ := json.Marshal(own.beat)
		if err := v.store.Put(ctx, clustersDir+"/"+own.id, bytes.NewReader(data), int64(len(data))); err != nil {
			return seen, err
		}
	}
	all, err := v.store.List(ctx, clustersDir)
	if _, seen.over = all[own.id+overSuffix]; err != nil || seen.over || (own.job != nil && !own.leads) {
		return seen, err
	}
	if err := v.read(ctx, all, own.id); err != nil {
		return seen, err
	}
	seen, over := v.judge(own)
	for _, id := range over {
		err = errors.Join(err, v.markOver(ctx, id))
	}
	return seen, err
}

// present returns the names of this rank and of the others that are alive and not leaving.
func (v *rivals) present(n Node) []string {
	names := []string{v.config.Name}
	for _, x := range n.Nodes() {
		if x.Name != v.config.Name && x.Alive && !x.Leaving {
			names = append(names, x.Name)
		}
	}
	return names
}

// standing is what a rank knows of its own cluster at a look.
type standing struct {
	beat
	// id is the cluster's ID, or "" if the rank has none yet.
	id  string
	job *control.Job
	// waited is set once the wait for the other ranks is over.
	leads, waited bool
}

// judge returns the verdict on v.seen, and the IDs of the clusters to mark as over. Only a leader
// marks any, because other ranks may not have all of the log yet.
func (v *rivals) judge(own standing) (seen verdict, over []string) {
	rivalled := false
	yields := false
	hasJob := own.job != nil
	for _, id := range slices.Sorted(maps.Keys(v.seen)) {
		r := v.seen[id]
		switch age := time.Since(r.since); {
		case r.end != nil && r.end.Final:
			rivalled, yields = true, yields || (hasJob && !own.job.Phase.Ended())
		case r.end != nil && !hasJob:
			if r.changed || (own.waited && v.cameLate(own.Ranks, r)) {
				seen.missed = r.end
			}
		case r.end != nil || age >= silentBeats*v.every:
			if hasJob {
				over = append(over, id)
			}
		case r.changed && age < runningBeats*v.every:
			younger := cmp.Or(cmp.Compare(own.Began, r.Began), cmp.Compare(own.id, id)) > 0
			rivalled = true
			yields = yields || !hasJob || younger
			seen.running = r.Address
		default:
			rivalled = true
		}
	}
	if seen.running != "" {
		seen.missed = nil // the run is being tried again
	}
	if seen.over = yields && own.leads && own.id != ""; seen.over {
		return seen, []string{own.id}
	}
	seen.clear = !rivalled && seen.missed == nil
	seen.free, seen.alone = seen.clear && own.waited, seen.clear && hasJob
	return seen, over
}

// read brings v.seen up to date with the heartbeats in all, the listing of clustersDir, except for
// that of the cluster own and those of clusters that are over.
func (v *rivals) read(ctx context.Context, all map[string]int64, own string) error {
	before, gap := v.seen, time.Since(v.looked)
	if gap > silentBeats*v.every { // the archive may have been down
		before = nil
	}
	v.seen, v.looked = map[string]*rival{}, time.Now()
	for id := range all {
		if _, over := all[id+overSuffix]; over || id == own || strings.Contains(id, ".") {
			continue
		}
		var data bytes.Buffer
		if err := v.store.Get(ctx, clustersDir+"/"+id, &data); err != nil {
			return err
		}
		r := before[id]
		if r == nil || !bytes.Equal(r.data, data.Bytes()) {
			r = &rival{data: data.Bytes(), since: time.Now(), changed: r != nil && gap < runningBeats*v.every}
			_ = json.Unmarshal(r.data, &r.beat) // a damaged heartbeat falls silent like any other
		}
		var err error
		if r.end, err = v.store.endingOfRival(ctx, id); err != nil {
			return err
		}
		v.seen[id] = r
	}
	return nil
}

// cameLate reports whether the ranks that are there may all be ones that the ended cluster r was
// missing. They must not repeat a run that has failed or was stopped; a retry starts others too.
func (v *rivals) cameLate(there []string, r *rival) bool {
	return len(there)+len(r.Ranks) <= max(v.config.Expected, v.config.JobNodes) &&
		!slices.ContainsFunc(there, func(name string) bool { return slices.Contains(r.Ranks, name) })
}

func (v *rivals) markOver(ctx context.Context, id string) error {
	key := clustersDir + "/" + id
	if err := v.store.Put(ctx, key+overSuffix, strings.NewReader(""), 0); err != nil {
		return err
	}
	_ = v.store.Delete(ctx, key) // the mark is what counts
	return nil
}

// signOff ends the heartbeats of a rank that is leaving. If no rank stays, it removes the
// heartbeat, so that the next ranks need not wait for it to fall silent.
func (v *rivals) signOff(ctx context.Context, n Node) {
	staying := slices.ContainsFunc(n.Nodes(), func(x control.Node) bool {
		return x.Name != v.config.Name && x.Alive && !x.Leaving && !x.Draining
	})
	ctx, cancel := context.WithTimeout(ctx, pollEvery)
	defer cancel()
	_ = v.withArchiveLock(ctx, func(ctx context.Context) error { // after an error, the heartbeat falls silent
		v.silenced = true
		if !v.wrote || staying {
			return nil
		}
		return v.store.Delete(ctx, clustersDir+"/"+n.State().ID)
	})
}
