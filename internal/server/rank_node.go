package server

import (
	"context"
	"fmt"
	"net"
	"sync/atomic"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/cluster"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server/rank"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
)

// RunRank is rank.Run with nodes of the configuration c.
func RunRank(ctx context.Context, c Config, o session.Options, see func(job string, p api.Progress)) (*summary.Summary, error) {
	c.lastFault = new(lastFault)
	starter := &rankStarter{config: c}
	return rank.Run(ctx, rank.Config{
		Name: c.Name, Dir: c.Dir, Archive: c.Archive, Expected: c.Expected, JobNodes: c.JobNodes,
		Wait: c.RankWait, Grace: c.Grace, Heartbeat: c.heartbeat,
		Models: c.Models, Program: ownProgram(), Log: c.logger(),
		Start: starter.start, LastFault: c.lastFault.get,
	}, o, see)
}

// lastFault keeps the diagnosis for rank.Config.LastFault. A nil *lastFault keeps nothing.
type lastFault struct{ diagnosis atomic.Value }

func (f *lastFault) note(err error) {
	if d := diagnosis.Of(err); f != nil && d.Remedies != nil {
		f.diagnosis.Store(d)
	}
}

func (f *lastFault) get() diagnosis.Diagnosis {
	d, _ := f.diagnosis.Load().(diagnosis.Diagnosis)
	return d
}

// rankStarter starts the nodes of one rank, one after another.
type rankStarter struct {
	config Config
	// lastBind and lastAPI are the addresses of the rank's last node.
	lastBind, lastAPI string
}

// start implements rank.Config.Start.
func (r *rankStarter) start(ctx context.Context, o rank.NodeOptions) (rank.Node, error) {
	r.config.Dir = o.Dir
	r.config.ownTables = o.Tables
	r.config.spare = o.Spare
	r.config.Control.Closing = o.Closing
	r.config.takesAnyProgram = o.TakesAnyProgram
	r.config.disposable = o.Disposable
	r.config.Failed = o.Failed
	n, err := r.startNode(ctx)
	if err != nil {
		return nil, err
	}
	return rankNode{backend{n}}, nil
}

// startNode starts a node on the ports of the rank's last node, which the other ranks know. If the
// system chose those ports, another program may have taken one since, and the system chooses again.
func (r *rankStarter) startNode(ctx context.Context) (*Node, error) {
	c := r.config
	c.Bind = keepPort(c.Bind, r.lastBind)
	c.API = keepPort(c.API, r.lastAPI)
	n, err := Start(ctx, c)
	if err != nil && (c.Bind != r.config.Bind || c.API != r.config.API) {
		n, err = Start(ctx, r.config)
	}
	if err != nil {
		return nil, err
	}
	r.lastBind = n.Address()
	r.lastAPI = n.API()
	return n, nil
}

// keepPort returns address with port 0 replaced by the port of used, if any.
func keepPort(address, used string) string {
	host, port, _ := net.SplitHostPort(address)
	if _, kept, err := net.SplitHostPort(used); port == "0" && err == nil {
		return net.JoinHostPort(host, kept)
	}
	return address
}

// rankNode implements rank.Node, which describes its methods.
type rankNode struct{ backend }

func (n rankNode) Cluster() *cluster.Cluster              { return n.cluster }
func (n rankNode) Nodes() []control.Node                  { return n.nodes.all() }
func (n rankNode) Working() int                           { return n.nodes.working() }
func (n rankNode) Joined() int                            { return countWorking(n.cluster.Settled()) }
func (n rankNode) State() *control.State                  { return n.machine.state.Load() }
func (n rankNode) Go(f func(context.Context))             { n.group.Go(func() { f(n.ctx) }) }
func (n rankNode) Resign(ctx context.Context, why string) { n.resign(ctx, why) }
func (n rankNode) StopNote(what string) string            { return stopNote("node %s %s", n.Name(), what) }
func (n rankNode) NoteStop(note string)                   { n.noteStop(note) }

func (n rankNode) HandOver(ctx context.Context) {
	if !n.endDrain() {
		n.windDown(ctx, true)
	}
}

func (n rankNode) Progress(ctx context.Context, job *control.Job) api.Progress {
	return n.followedProgress(ctx, job)
}

func (n rankNode) StoppedAt(job *control.Job) string { return safeUpTo(job) + n.exec.watches.note() }

// safeUpTo describes a job's newest archived checkpoint for a message, or returns "" if there is
// none.
func safeUpTo(job *control.Job) (text string) {
	if job == nil {
		return ""
	}
	for _, c := range job.Checkpoints {
		if job.Origin(&c) || c.Number == archivedUpTo(job) {
			text = fmt.Sprintf("; checkpoint %d at %v is archived", c.Number, wording.SpokenTime(c.At))
		}
	}
	return text
}

func (n rankNode) Outcome(job *control.Job) (rank.Outcome, error) {
	job = displayedJob(job)
	logged, err := decodeResult(job)
	return rank.Outcome{
		Interrupted: logged != nil && logged.Interrupted,
		Failed:      job.Phase == control.Failed || logged == nil || logged.Recorder == "",
		Reason:      job.Reason,
		Diagnosis:   diagnoseEnd(job),
	}, err
}

func (n rankNode) HasResults(ctx context.Context, job *control.Job) (bool, error) {
	logged, err := decodeResult(job)
	if logged == nil {
		return false, err
	}
	if holder, _ := n.holder(ctx, job.ID, logged); holder != "" {
		return true, nil
	}
	if !n.nodes.isAlive(logged.Recorder) {
		return false, nil
	}
	_, err = n.resultAt(ctx, logged.Recorder, job.ID, logged)
	if hasKind(err, api.NotFound) {
		return false, nil
	}
	return err == nil, err
}
