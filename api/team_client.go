package api

import (
	"context"
	"time"

	"connectrpc.com/connect"

	pb "github.com/simnode/simnode/api/simnodev1"
	"github.com/simnode/simnode/api/simnodev1/simnodev1connect"
	"github.com/simnode/simnode/internal/protocol/control"
)

// OwnerLimits bound what one owner may have. The zero value allows everything.
type OwnerLimits struct {
	// Nodes is the greatest number of nodes of all the owner's jobs together, or 0.
	Nodes int
	// Queued is the greatest number of the owner's jobs in the queue, or 0.
	Queued int
	// Priority is the highest priority of a submission, or nil.
	Priority *int
}

func (l OwnerLimits) check() *Error {
	const most = control.MaxPriority
	switch {
	case l.Nodes < 0 || l.Nodes > control.MaxMembers:
		return Errorf(Invalid, "nodes: %d; use a number from 1 to %d, or 0 for no limit",
			l.Nodes, control.MaxMembers)
	case l.Queued < 0 || l.Queued > control.MaxJobs:
		return Errorf(Invalid, "queued: %d; use a number from 1 to %d, or 0 for no limit",
			l.Queued, control.MaxJobs)
	case l.Priority != nil && (*l.Priority < -most || *l.Priority > most):
		return Errorf(Invalid, "priority: %d; use a number from %d to %d", *l.Priority, -most, most)
	}
	return nil
}

// OwnerStatus describes somebody who has limits of their own, unfinished jobs or recent use.
type OwnerStatus struct {
	// Name is empty for all jobs that were submitted without a name.
	Name string
	// Limits are those that apply.
	Limits OwnerLimits
	// OwnLimits is set unless they are the default.
	OwnLimits bool
	// Nodes is the number of nodes that the owner's jobs have now.
	Nodes int
	// Queued is the number of the owner's jobs in the queue.
	Queued int
	// Use is the owner's recent use, in time of one node. It halves each day.
	Use time.Duration
}

// TeamStatus holds the rules by which owners share a cluster, and what each of them has.
type TeamStatus struct {
	// Default applies to each owner without limits of their own.
	Default OwnerLimits
	// OwnersOnly is set if only a job's owner and administrators may change it.
	OwnersOnly bool
	// Owners is in order of name.
	Owners []OwnerStatus
	// Old is the reason why the answer may be stale, or empty if it is current.
	Old string
}

type teamClient = simnodev1connect.TeamClient

// Limits returns the rules by which owners share the cluster, and what each of them has.
func (c *Client) Limits(ctx context.Context) (TeamStatus, error) {
	a, err := callTeam(ctx, c, reads, &pb.LimitsRequest{}, teamClient.Limits)
	return TeamStatus{
		Default:    fromLimits(a.GetDefaultLimits()),
		OwnersOnly: a.GetOwnersOnly(),
		Owners:     convert(a.GetOwners(), fromOwner),
		Old:        a.GetOld(),
	}, err
}

// SetLimits replaces the limits of an owner, or the default limits if owner is empty. With nil, the
// owner gets the default again. It needs role Admin.
func (c *Client) SetLimits(ctx context.Context, owner string, limits *OwnerLimits) error {
	q := &pb.SetLimitsRequest{Owner: owner}
	if limits != nil {
		if err := limits.check(); err != nil {
			return err
		}
		q.Limits = toLimits(*limits)
	}
	_, err := callTeam(ctx, c, writes, q, teamClient.SetLimits)
	return err
}

// SetOwnersOnly decides whether only a job's owner and administrators may change it. It needs role
// Admin.
func (c *Client) SetOwnersOnly(ctx context.Context, on bool) error {
	_, err := callTeam(ctx, c, writes, &pb.SetOwnersOnlyRequest{On: on}, teamClient.SetOwnersOnly)
	return err
}

func fromOwner(o *pb.Owner) OwnerStatus {
	return OwnerStatus{
		Name:      o.GetName(),
		Limits:    fromLimits(o.GetLimits()),
		OwnLimits: o.GetOwnLimits(),
		Nodes:     int(o.GetNodes()),
		Queued:    int(o.GetQueued()),
		Use:       time.Duration(o.GetUseMs()) * time.Millisecond,
	}
}

// callTeam makes a call of the service Team, with failover.
func callTeam[Q, A any](
	ctx context.Context, c *Client, why intent, q *Q, do unary[teamClient, Q, A],
) (out *A, _ error) {
	token := connect.WithInterceptors(bearerToken(c.options.Token))
	err := c.each(ctx, why, func(node *endpoint) (err error) {
		client := simnodev1connect.NewTeamClient(c.http, node.url, token)
		out, err = callAt(ctx, client, c.options.Call, q, do)
		return err
	})
	return out, err
}
