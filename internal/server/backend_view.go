package server

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server/internal/calls"
	"github.com/simnode/simnode/internal/view"
)

// maxViewCall is the size limit of a view call in bytes. It ensures that the call fits into
// calls.MaxRequestBytes however it is escaped.
const maxViewCall = 8 << 10

var (
	// askView passes a call to the viewer of a job, and returns the body of its answer.
	askView = calls.Kind[viewRequest, []byte]{Name: "view", Class: calls.View}
	// askSteer reports whether a viewer has accepted to steer a job to a phase.
	askSteer = calls.Kind[steerRequest, bool]{Name: "steer"}
)

type viewRequest struct {
	Job  string
	Call view.Call
}

type steerRequest struct {
	Job string
	To  control.Phase
}

// View implements api.Backend. Viewers live on the leader, so other nodes forward the call.
func (b backend) View(ctx context.Context, job string, call view.Call) ([]byte, error) {
	if size := len(job) + len(call.Name) + len(call.Query) + len(call.Body); size > maxViewCall {
		return nil, api.Errorf(api.Invalid, "the request has %d bytes: the limit is %d", size, maxViewCall)
	}
	return askLeader(ctx, b.Node, askView, viewRequest{Job: job, Call: call})
}

// errNoViewer is returned for a call whose viewer was closed, that reached a node other than the
// leader, or that was made while the leader was unknown or changing.
var errNoViewer = api.Errorf(api.Unavailable, "the view is not available while the coordinator changes; try again in a moment")

// serveView answers a view call on the leader.
func (n *Node) serveView(ctx context.Context, q viewRequest) ([]byte, error) {
	v, err := n.views.open(q.Job)
	if err != nil {
		return nil, err
	}
	data, err := v.Serve(ctx, q.Call)
	if errors.Is(err, context.Canceled) {
		err = errNoViewer
	}
	return data, api.ViewError(err)
}

// Steer implements api.ClusterBackend.
func (b backend) Steer(ctx context.Context, id string, to control.Phase) bool {
	if to != control.Paused && to != control.Running {
		return false
	}
	steered, err := askLeader(ctx, b.Node, askSteer, steerRequest{Job: id, To: to})
	if err != nil || !steered {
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
func (n *Node) serveSteer(ctx context.Context, q steerRequest) (steered bool, _ error) {
	v := n.views.find(q.Job)
	job := n.machine.state.Load().Job(q.Job)
	if v == nil || job == nil || !v.Steers() {
		return false, nil
	}
	if !inProgress(job) {
		if job.Phase == control.Suspended && q.To == control.Running {
			v.close() // otherwise the viewer would keep showing its replay
		}
		return false, nil
	}
	command := view.Command{Action: "resume"}
	if q.To == control.Paused {
		command.Action = "pause"
	}
	body, _ := json.Marshal(command) // never fails
	_, err := v.Serve(ctx, view.Call{Name: view.ControlCall, Body: body})
	return err == nil, api.ViewError(err)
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
