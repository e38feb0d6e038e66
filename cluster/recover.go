package cluster

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"slices"
	"strings"

	"github.com/hashicorp/raft"

	"github.com/simnode/simnode/cluster/logstore"
)

// A recovered cluster gets a new formation, so that voters which reappear with the old log cannot
// write to the new one. The new formation's upper bits are those of the old one plus one, which
// lets nodes recognize their cluster's successor. Its lower bits are random, which distinguishes
// two recoveries of one cluster.
const (
	randomBits = 24
	// maxRecoveries is how many recoveries a node may miss and still recognize its cluster.
	maxRecoveries = 16
	// termsSkipped is added to the Raft term in a recovery, so that terms keep rising even if the
	// surviving node missed some elections.
	termsSkipped = 1000
)

func nextFormation(old uint64) uint64 {
	return (old>>randomBits+1)<<randomBits | newFormation()>>(64-randomBits)
}

func recoveredFrom(formation, old uint64) bool {
	steps := formation>>randomBits - old>>randomBits
	return steps >= 1 && steps <= maxRecoveries
}

// recoveredBy returns the leader of a recovered cluster for which this leaderless node should
// discard its log, or nil. A voter keeps its log as long as the old cluster could still reach a
// majority, because the recovery may have been a mistake.
func (c *Cluster) recoveredBy(rep *replica, peers []*peer) *peer {
	if name, _ := c.Leader(); name != "" {
		return nil
	}
	if n := c.census(rep); slices.Contains(n.intact, c.c.Name) && !n.hopeless() {
		return nil
	}
	for _, p := range peers {
		if p.alive && p.meta.term != 0 && recoveredFrom(p.meta.formation, rep.formation) {
			return p
		}
	}
	return nil
}

// Survivor describes the log of a stopped node.
type Survivor struct {
	Cluster, Name string
	// Term and Index identify the last entry. The most recent log is the one with the highest term,
	// and then the highest index.
	Term, Index uint64
}

// Recover makes the stopped node whose Config.Dir is dir the only voter of its cluster. Use it when
// a majority of the voters is permanently lost. All entries in the node's log then count as
// committed, and are applied to fsm. With dryRun, the log is not modified. An interrupted call must
// be repeated.
func Recover(dir string, fsm FSM, dryRun bool) (_ Survivor, err error) {
	c := &Config{Dir: dir, Timing: LAN(), Log: slog.New(slog.DiscardHandler)}
	d := &disk{c: c, syncs: &latency{}}
	owner, err := logstore.Owner(d.logDir())
	if errors.Is(err, fs.ErrNotExist) {
		return Survivor{}, errNoLog
	}
	if err != nil {
		return Survivor{}, err
	}
	c.Cluster, c.Name, _ = strings.Cut(owner, "/")
	dirLock, err := lock(dir)
	if errors.Is(err, errInUse) {
		return Survivor{}, fmt.Errorf("node %s is still running; stop it first", c.Name)
	}
	if err != nil {
		return Survivor{}, err
	}
	defer func() { err = errors.Join(err, dirLock.Close()) }()
	store, err := d.open()
	if err != nil {
		return Survivor{}, err
	}
	defer func() { err = errors.Join(err, store.close()) }()
	m := &machine{fsm: fsm, changed: func() {}}
	s := Survivor{Cluster: c.Cluster, Name: c.Name}
	if s.Term, s.Index, err = replay(store, m); err != nil {
		return s, err
	}
	if s.Index == 0 {
		return s, errNoLog
	}
	if dryRun {
		return s, nil
	}
	if err := rebootstrap(store, m, s); err != nil {
		return s, fmt.Errorf("%w; nothing is lost, but repeat the recovery before starting the node", err)
	}
	return s, nil
}

var errNoLog = errors.New("it contains no cluster log; expected the data directory of a node that kept its data")

// replay applies the latest readable snapshot and all entries after it, and returns the term and
// index of the last entry. raft.RecoverCluster replays a log too, but offers neither a dry run nor
// a way to change the formation.
func replay(store opened, m *machine) (term, index uint64, err error) {
	snapshots, err := store.snaps.List()
	for _, s := range snapshots {
		var r io.ReadCloser
		if _, r, err = store.snaps.Open(s.ID); err == nil {
			err = m.Restore(r)
		}
		if err == nil {
			term, index = s.Term, s.Index
			break
		}
	}
	if err != nil {
		return 0, 0, fmt.Errorf("reading a snapshot: %w", err)
	}
	last, err := store.logs.LastIndex()
	if err != nil {
		return 0, 0, err
	}
	for ; index < last; index++ {
		var l raft.Log
		if err := store.logs.GetLog(index+1, &l); err != nil {
			return 0, 0, fmt.Errorf("reading entry %d of the log: %w", index+1, err)
		}
		term = l.Term
		if l.Type == raft.LogCommand {
			m.Apply(&l)
		}
	}
	return term, index, nil
}

// rebootstrap replaces the log with a snapshot of m in which the survivor is the only voter. The
// formation changes first, so that after a crash at any point the node cannot lead alone under the
// old formation.
func rebootstrap(store opened, m *machine, s Survivor) error {
	old, err := bind(store.stable, 0)
	if err != nil {
		return err
	}
	if m.formation, err = bind(store.stable, nextFormation(old)); err != nil {
		return err
	}
	term, err := store.stable.GetUint64([]byte(logstore.KeyTerm))
	if err != nil {
		return err
	}
	term += termsSkipped
	if err := store.stable.SetUint64([]byte(logstore.KeyTerm), term); err != nil {
		return err
	}
	state, err := m.Snapshot()
	if err != nil {
		return err
	}
	addr, encoder := raft.NewInmemTransport(raft.ServerAddress(s.Name))
	alone := raft.Configuration{Servers: []raft.Server{{ID: raft.ServerID(s.Name), Address: addr}}}
	sink, err := store.snaps.Create(raft.SnapshotVersionMax, s.Index, term, alone, s.Index, encoder)
	if err != nil {
		return err
	}
	if err := state.Persist(sink); err != nil {
		return err
	}
	return store.logs.DeleteRange(0, s.Index)
}
