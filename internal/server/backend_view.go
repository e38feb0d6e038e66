package server

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/view"
)

// maxViewCall is the size limit of a view call in bytes. It ensures that the call fits into
// maxRequestBytes however it is escaped.
const maxViewCall = 8 << 10

// View implements api.Backend. Viewers live on the leader, so other nodes forward the call.
func (b backend) View(ctx context.Context, job string, call view.Call) ([]byte, error) {
	if size := len(job) + len(call.Name) + len(call.Query) + len(call.Body); size > maxViewCall {
		return nil, api.Errorf(api.Invalid, "the request has %d bytes: the limit is %d", size, maxViewCall)
	}
	a, err := b.askLeader(ctx, request{Ask: askView, Job: job, Call: &call})
	if err != nil {
		return nil, err
	}
	return a.Data, nil
}

// errNoViewer is returned for a call whose viewer was closed, that reached a node other than the
// leader, or that was made while the leader was unknown or changing.
var errNoViewer = api.Errorf(api.Unavailable, "the view is not available while the coordinator changes; try again in a moment")

// askLeader sends a request to the leader, without retries. It gives up if the leader changes.
func (n *Node) askLeader(ctx context.Context, q request) (*response, error) {
	leader, term := n.cluster.Leader()
	if leader == "" {
		return nil, errNoViewer
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		for wait.Sleep(ctx, watchEvery) == nil {
			// A leader that was restarted at once has its old name, but not the request.
			if now, nowTerm := n.cluster.Leader(); now != leader || nowTerm != term {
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

// askNode sends a request to any node, including this one.
func (n *Node) askNode(ctx context.Context, name string, q request) (*response, error) {
	if name != n.config.Name {
		return n.peers.ask(ctx, name, q)
	}
	ctx, cancel := context.WithTimeout(ctx, q.timeout())
	defer cancel()
	return n.serve(ctx, &q)
}

// serveView answers a view call on the leader.
func (n *Node) serveView(ctx context.Context, job string, call *view.Call) (*response, error) {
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
	return &response{Data: data}, api.ViewError(err)
}

// Steer implements api.ClusterBackend.
func (b backend) Steer(ctx context.Context, id string, to control.Phase) bool {
	if to != control.Paused && to != control.Running {
		return false
	}
	a, err := b.askLeader(ctx, request{Ask: askSteer, Job: id, To: to})
	if err != nil || !a.Steered {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, b.config.OrderFor)
	defer cancel()
	// The viewer's pause takes effect after a moment. Wait for it, because the caller expects to
	// find the job paused.
	return to != control.Paused || b.machine.await(ctx, func(state *control.State) bool {
		job := state.Job(id)
		return job == nil || job.Phase != control.Running
	})
}

// serveSteer is the leader's side of Steer.
func (n *Node) serveSteer(ctx context.Context, id string, to control.Phase) (*response, error) {
	v, job := n.views.find(id), n.machine.state.Load().Job(id)
	if v == nil || job == nil || !v.Steers() {
		return &response{}, nil
	}
	if !inProgress(job) {
		if job.Phase == control.Suspended && to == control.Running {
			v.close() // otherwise the viewer would keep showing its replay
		}
		return &response{}, nil
	}
	command := view.Command{Action: "continue"}
	if to == control.Paused {
		command.Action = "pause"
	}
	body, _ := json.Marshal(command) // never fails
	_, err := v.Serve(ctx, view.Call{Name: view.ControlCall, Body: body})
	return &response{Steered: err == nil}, api.ViewError(err)
}

// inProgress reports whether a job is running or paused on its members.
func inProgress(job *control.Job) bool {
	return (job.Phase == control.Running || job.Phase == control.Paused) && !job.Away
}

// standstill is a pace so slow that simulated time in effect stands still. A job that is to start
// paused has this pace until pauseAtStart has paused it.
const standstill = 1e-30

// pauseAtStart makes the viewer pause a job that was submitted at standstill, and then sets the
// job's real pace.
func (b backend) pauseAtStart(id string, pace float64) {
	pause, _ := json.Marshal(view.Command{Action: "pause"}) // never fails
	for given := false; wait.Sleep(b.ctx, readyEvery) == nil; {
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
