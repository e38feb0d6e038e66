package api

import (
	"context"

	"connectrpc.com/connect"

	pb "github.com/simnode/simnode/api/simnodev1"
	"github.com/simnode/simnode/lbts"
)

// SetPace limits a job to pace simulated seconds per second of wall time. 0 means unlimited.
func (c *Client) SetPace(ctx context.Context, job string, pace float64) error {
	_, err := call(ctx, c, writes, 1, &pb.SetPaceRequest{Job: job, Pace: pace}, clusterClient.SetPace)
	return err
}

func (c calls) SetPace(ctx context.Context, r *connect.Request[pb.SetPaceRequest]) (*connect.Response[pb.SetPaceResponse], error) {
	if _, _, missing := c.job(ctx, r.Msg.Job); missing != nil {
		return nil, wireError(missing)
	}
	if err := lbts.CheckPace(r.Msg.Pace); err != nil {
		return nil, wireError(Errorf(Invalid, "%v", err))
	}
	return answer(&pb.SetPaceResponse{}, c.clientError("SetPace", c.config.Backend.SetPace(ctx, r.Msg.Job, r.Msg.Pace)))
}
