package api

import (
	"context"

	"connectrpc.com/connect"

	pb "github.com/simnode/simnode/api/simnodev1"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
)

// teamCalls implements the service Team.
type teamCalls struct{ *Server }

func (c teamCalls) Limits(
	ctx context.Context, _ *connect.Request[pb.LimitsRequest],
) (*connect.Response[pb.LimitsResponse], error) {
	out := &pb.LimitsResponse{Old: c.readBarrier(ctx)}
	if c.config.Cluster != nil {
		policy := c.config.Cluster.Policy()
		out.DefaultLimits, out.OwnersOnly = toLimits(OwnerLimits(policy.Default)), policy.OwnersOnly
		out.Owners = convert(c.config.Cluster.Owners(), toOwner)
	}
	return connect.NewResponse(out), nil
}

func (c teamCalls) SetLimits(
	ctx context.Context, r *connect.Request[pb.SetLimitsRequest],
) (*connect.Response[pb.SetLimitsResponse], error) {
	owner, limits := r.Msg.Owner, fromLimits(r.Msg.Limits)
	if owner != "" && !validName(owner) {
		return nil, wireError(Errorf(Invalid, "owner: expected the name of a token or certificate, "+
			"of at most %d bytes of printable text", control.MaxUser))
	}
	if err := limits.check(); err != nil {
		return nil, wireError(err)
	}
	set := &team.SetLimits{Owner: owner, Limits: team.Limits(limits), Remove: r.Msg.Limits == nil}
	return answer(&pb.SetLimitsResponse{}, c.change(ctx, team.Command{SetLimits: set}))
}

func (c teamCalls) SetOwnersOnly(
	ctx context.Context, r *connect.Request[pb.SetOwnersOnlyRequest],
) (*connect.Response[pb.SetOwnersOnlyResponse], error) {
	if err := c.config.Access.checkTellsOwnersApart(); r.Msg.On && err != nil {
		return nil, wireError(err)
	}
	protect := &team.Protect{On: r.Msg.On}
	return answer(&pb.SetOwnersOnlyResponse{}, c.change(ctx, team.Command{Protect: protect}))
}

func (c teamCalls) change(ctx context.Context, command team.Command) error {
	if c.config.Cluster == nil {
		return wireError(Errorf(Conflict, "this server shows a local run: only a cluster has limits"))
	}
	return c.clientError("Team", c.config.Cluster.ChangeTeam(ctx, command))
}

func toOwner(o *team.Owner) *pb.Owner {
	return &pb.Owner{
		Name:      o.Name,
		Limits:    toLimits(OwnerLimits(o.Limits)),
		OwnLimits: o.OwnLimits,
		Nodes:     clampCount(o.Nodes),
		Queued:    clampCount(o.Queued),
		UseMs:     o.Use.Milliseconds(),
	}
}

func toLimits(l OwnerLimits) *pb.OwnerLimits {
	out := &pb.OwnerLimits{Nodes: clampCount(l.Nodes), Queued: clampCount(l.Queued)}
	if l.Priority != nil {
		out.Priority = new(int32(*l.Priority))
	}
	return out
}

func fromLimits(l *pb.OwnerLimits) OwnerLimits {
	out := OwnerLimits{Nodes: int(l.GetNodes()), Queued: int(l.GetQueued())}
	if l != nil && l.Priority != nil {
		out.Priority = new(int(*l.Priority))
	}
	return out
}
