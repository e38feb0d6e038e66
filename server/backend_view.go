package server

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/view"
)

// maxViewCall bounds the query and body of a call in bytes, so that it fits into a question however it is escaped.
const maxViewCall = 8 << 10

// View implements api.Backend. The leader has the viewers, and other nodes forward to it.
func (b backend) View(ctx context.Context, job string, call view.Call) ([]byte, error) {
	if size := len(job) + len(call.Name) + len(call.Query) + len(call.Body); size > maxViewCall {
		return nil, api.Errorf(api.Invalid, "a call of %d bytes: the limit is %d", size, maxViewCall)
	}
	a, err := b.askLeader(ctx, question{Ask: askView, Job: job, Call: &call})
	if err != nil {
		return nil, err
	}
	return a.Data, nil
}

// errNoViewer answers a call whose viewer has been closed, or that has reached a node that does not lead.
var errNoViewer = api.Errorf(api.Unavailable, "the view is not available while the coordinator changes; try again in a moment")

// askLeader asks once, and waits for as long as the same node leads.
func (n *Node) askLeader(ctx context.Context, q question) (*answer, error) {
	leader, _ := n.cluster.Leader()
	if leader == "" {
		return nil, errNoViewer
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		for sleep(ctx, watchEvery) {
			if now, _ := n.cluster.Leader(); now != leader {
				cancel()
			}
		}
	}()
	a, err := n.askNode(ctx, leader, q)
	if err != nil && ctx.Err() != nil {
		return nil, errNoViewer
	}
	return a, err
}

// askNode asks any node, this one included.
func (n *Node) askNode(ctx context.Context, name string, q question) (*answer, error) {
	if name != n.config.Name {
		return n.peers.ask(ctx, name, q)
	}
	ctx, cancel := context.WithTimeout(ctx, q.patience())
	defer cancel()
	return n.serve(ctx, &q)
}

// serveView answers a call on the leader.
func (n *Node) serveView(ctx context.Context, job string, call *view.Call) (*answer, error) {
	if call == nil {
		return nil, errIncomplete
	}
	v, err := n.views.open(job)
	if err != nil {
		return nil, err
	}
	data, err := v.Serve(ctx, *call)
	if errors.Is(err, context.Canceled) {
		err = errNoViewer
	}
	return &answer{Data: data}, api.ViewError(err)
}

// Steer implements api.Steerer.
func (b backend) Steer(ctx context.Context, id string, to control.Phase) bool {
	if to != control.Paused && to != control.Running {
		return false
	}
	a, err := b.askLeader(ctx, question{Ask: askSteer, Job: id, To: to})
	if err != nil || !a.Steered {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, b.config.OrderFor)
	defer cancel()
	for to == control.Paused { // the viewer's order takes a moment, and the caller expects to find the job paused
		state, news := b.machine.watch()
		if job := state.Job(id); job == nil || job.Phase != control.Running {
			break
		}
		select {
		case <-news:
		case <-ctx.Done():
			return false
		}
	}
	return true
}

// serveSteer is Steer on the leader.
func (n *Node) serveSteer(ctx context.Context, id string, to control.Phase) (*answer, error) {
	v, job := n.views.find(id), n.machine.state.Load().Job(id)
	if v == nil || job == nil || !v.Steers() {
		return &answer{}, nil
	}
	if !underWay(job) {
		if job.Phase == control.Suspended && to == control.Running {
			v.close() // it would go on showing its replay
		}
		return &answer{}, nil
	}
	command := view.Command{Action: "continue"}
	if to == control.Paused {
		command.Action = "pause"
	}
	_, err := v.Control(ctx, command)
	return &answer{Steered: err == nil}, api.ViewError(err)
}

// underWay reports whether a job is running or paused on its members.
func underWay(job *control.Job) bool {
	return (job.Phase == control.Running || job.Phase == control.Paused) && !job.Away
}

// standstill is a pace at which no tick passes. A job that is to begin paused has it until it is running and can be paused.
const standstill = 1e-30

// pauseAtStart has the viewer hold a job that stands still, and then gives the job its pace.
func (b backend) pauseAtStart(id string, pace float64) {
	pause, _ := json.Marshal(view.Command{Action: "pause"}) // never fails
	for given := false; sleep(b.ctx, readyEvery); {
		if job := b.machine.state.Load().Job(id); job == nil || job.Phase.Ended() {
			return
		}
		call := view.Call{Name: "state"}
		if !given {
			call = view.Call{Name: view.ControlCall, Body: pause}
		}
		s, err := api.ViewAnswer[view.State](b.View(b.ctx, id, call))
		if given = err == nil; given && s.Phase != view.Moving && b.SetPace(b.ctx, id, pace) == nil {
			return
		}
	}
}
