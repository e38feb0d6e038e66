package api

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"connectrpc.com/connect"

	pb "github.com/simnode/simnode/api/simnodev1"
	"github.com/simnode/simnode/api/simnodev1/simnodev1connect"
	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/team"
)

// teamBackend is a Backend whose cluster is shared by several owners.
type teamBackend interface {
	// Team returns the replicated state of the team.
	Team() team.State
	// ChangeTeam appends a command to the log.
	ChangeTeam(ctx context.Context, c team.Command) error
}

// team returns the state of the team, which is empty if the backend has none.
func (s *Server) team() team.State {
	if b, ok := s.config.Backend.(teamBackend); ok {
		return b.Team()
	}
	return team.State{}
}

// teamCalls implements the service Team.
type teamCalls struct {
	simnodev1connect.UnimplementedTeamHandler
	*Server
}

func (c teamCalls) Limits(
	ctx context.Context, _ *connect.Request[pb.LimitsRequest],
) (*connect.Response[pb.LimitsResponse], error) {
	out := &pb.LimitsResponse{Old: c.readBarrier(ctx)}
	state := c.team()
	out.DefaultLimits, out.OwnersOnly = toLimits(state.Policy.Default), state.Policy.OwnersOnly
	out.Owners = ownersOf(state, c.config.Backend.Jobs())
	return connect.NewResponse(out), nil
}

// ownersOf lists those who have limits of their own, unfinished jobs or recent use.
func ownersOf(state team.State, jobs []*control.Job) []*pb.Owner {
	owners := map[string]*pb.Owner{}
	owner := func(name string) *pb.Owner {
		if owners[name] == nil {
			owners[name] = &pb.Owner{Name: name, Limits: toLimits(state.Policy.Of(name))}
		}
		return owners[name]
	}
	for name := range state.Policy.Owners {
		owner(name).OwnLimits = true
	}
	for name, use := range state.Usage.With("", 0, time.Now().UnixMilli()).Owners {
		if use > 0 {
			owner(name).UseMs = use
		}
	}
	for _, j := range jobs {
		if j.Waiting() {
			owner(j.User).Queued++
		} else if !j.Phase.Ended() {
			owner(j.User).Nodes += clampCount(len(j.Nodes()))
		}
	}
	byName := func(a, b *pb.Owner) int { return cmp.Compare(a.Name, b.Name) }
	return slices.SortedFunc(maps.Values(owners), byName)
}

func toLimits(l team.Limits) *pb.OwnerLimits {
	out := &pb.OwnerLimits{Nodes: clampCount(l.Nodes), Queued: clampCount(l.Queued)}
	if l.Priority != nil {
		out.Priority = new(int32(*l.Priority))
	}
	return out
}

// errNoTeam means that a node does not serve Team.
var errNoTeam = errors.New("the cluster's release runs one job at a time, and has no limits: " +
	"upgrade the cluster first")

// teamCall makes one attempt of a call of the service Team.
func teamCall[Q, A any](
	ctx context.Context, c *Client, node *endpoint, q *Q,
	do func(simnodev1connect.TeamClient, context.Context, *connect.Request[Q]) (*connect.Response[A], error),
) (*A, error) {
	ctx, cancel := context.WithTimeout(ctx, c.options.Call)
	defer cancel()
	token := connect.WithInterceptors(bearerToken(c.options.Token))
	a, err := do(simnodev1connect.NewTeamClient(c.http, node.url, token), ctx, connect.NewRequest(q))
	switch code := connect.CodeOf(err); {
	case err == nil:
		return a.Msg, nil
	case code == connect.CodeNotFound && connect.IsWireError(err):
		return nil, errNoTeam
	}
	return nil, err
}

func (c *Client) limitsAt(ctx context.Context, node *endpoint) (*pb.LimitsResponse, error) {
	return teamCall(ctx, c, node, &pb.LimitsRequest{}, simnodev1connect.TeamClient.Limits)
}
