package api

import (
	"context"

	"connectrpc.com/connect"

	pb "github.com/simnode/simnode/api/simnodev1"
	"github.com/simnode/simnode/internal/protocol/team"
)

func (c teamCalls) Delete(
	ctx context.Context, r *connect.Request[pb.DeleteRequest],
) (*connect.Response[pb.DeleteResponse], error) {
	if c.config.Cluster == nil {
		return nil, wireError(Errorf(Conflict, "this server shows a local run: only a cluster's jobs can be deleted"))
	}
	if _, _, missing := c.job(ctx, r.Msg.Job); missing != nil {
		return nil, wireError(missing)
	}
	err := c.config.Cluster.ChangeTeam(ctx, team.Command{Delete: &team.Delete{Job: r.Msg.Job}})
	return answer(&pb.DeleteResponse{}, c.clientError("Delete", err))
}

// Delete removes a job that has ended from the cluster's list, and its checkpoints and results from
// all nodes. A node that is down removes them when it returns. The archive keeps its copies.
func (c *Client) Delete(ctx context.Context, job string) error {
	_, err := callTeam(ctx, c, writes, &pb.DeleteRequest{Job: job}, teamClient.Delete)
	return err
}
