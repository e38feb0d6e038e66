package api

import (
	"context"
	"time"

	"connectrpc.com/connect"

	pb "github.com/simnode/simnode/api/simnodev1"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/protocol/team"
)

// Resumption holds the settings that a job gets when it is resumed. The zero value changes none.
type Resumption struct {
	// End is the new end time, such as "6 h".
	End string
	// TimeLimit is the wall time for which the job may have nodes from now on.
	TimeLimit time.Duration
	Priority  *int
}

func (c calls) Resume(
	ctx context.Context, r *connect.Request[pb.ResumeRequest],
) (*connect.Response[pb.ResumeResponse], error) {
	with, invalid := fromResumeRequest(r.Msg)
	if invalid != nil {
		return nil, wireError(invalid)
	}
	j, stale, missing := c.job(ctx, r.Msg.Job)
	if missing != nil {
		return nil, wireError(missing)
	}
	canChange := c.config.Cluster != nil
	isHalted := j.Phase.Ended() || j.Phase == control.Paused || j.Phase == control.Suspended
	isOwner := callerOf(ctx).owns(j)
	switch {
	case j.Cause == team.OtherProgram && !isOwner:
		return nil, wireError(Errorf(Forbidden, "%s would continue with another program, and %s", j.ID, lockText(j)))
	case with == (Resumption{}) && !(canChange && isHalted):
		return answer(&pb.ResumeResponse{}, c.move(ctx, j.ID, control.Running))
	case !canChange:
		return nil, wireError(Errorf(Conflict, "this server shows a local run: "+
			"only a cluster's jobs can be resumed with an end, a time limit or a priority"))
	case !isHalted && stale == "":
		return nil, wireError(Errorf(Conflict, "%s is %s, and keeps its settings meanwhile: "+
			"simnode suspend %[1]s or simnode stop %[1]s first", j.ID, j.Status()))
	}
	afresh, err := c.config.Cluster.Resume(ctx, j.ID, with, isOwner)
	return answer(&pb.ResumeResponse{Applied: true, Afresh: afresh}, c.clientError("Resume", err))
}

func fromResumeRequest(r *pb.ResumeRequest) (Resumption, *Error) {
	spec := control.Spec{
		Values:    setting.Values{End: r.End},
		TimeLimit: r.TimeLimitMs,
		Priority:  int(r.GetPriority()),
	}
	with := Resumption{End: spec.End, TimeLimit: time.Duration(spec.TimeLimit) * time.Millisecond}
	if r.Priority != nil {
		with.Priority = &spec.Priority
	}
	return with, checkSpec(spec)
}

// Resume continues a job that is paused or suspended, or has ended and is still kept. A job that has
// finished needs a later end. If its checkpoints cannot serve, the job starts again from its
// scenario, and afresh says why.
func (c *Client) Resume(ctx context.Context, job string, with Resumption) (afresh string, err error) {
	request := &pb.ResumeRequest{Job: job, End: with.End, TimeLimitMs: with.TimeLimit.Milliseconds()}
	if with.TimeLimit > 0 {
		request.TimeLimitMs = max(request.TimeLimitMs, 1)
	}
	if with.Priority != nil {
		if invalid := checkSpec(control.Spec{Priority: *with.Priority}); invalid != nil {
			return "", invalid
		}
		request.Priority = new(int32(*with.Priority))
	}
	a, err := call(ctx, c, writes, 1, request, clusterClient.Resume)
	return a.GetAfresh(), err
}
