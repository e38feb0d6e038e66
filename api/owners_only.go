package api

import (
	"context"
	"slices"
	"time"

	"connectrpc.com/connect"

	pb "github.com/simnode/simnode/api/simnodev1"
	"github.com/simnode/simnode/internal/protocol/control"
)

// An administrator can let only a job's owner and administrators change it. The node that receives
// a request decides, because only that node knows the caller.

// protectJobs is the interceptor that guards the RPCs which change something. It covers any request
// that has a field "job".
func (s *Server) protectJobs(next connect.UnaryFunc) connect.UnaryFunc {
	return func(ctx context.Context, r connect.AnyRequest) (connect.AnyResponse, error) {
		if s.rules[r.Spec().Procedure] != Operate {
			return next(ctx, r)
		}
		var err error
		switch q := r.Any().(type) {
		case *pb.SubmitRequest:
			a, err := next(ctx, r)
			if err != nil || q.Key == "" || a.Any().(*pb.SubmitResponse).SampleWanted {
				return a, err
			}
			if err := s.checkKeysJob(ctx, q.Key, a.Any().(*pb.SubmitResponse).Job); err != nil {
				return nil, s.clientError("protect", err)
			}
			return a, nil
		case *pb.DrainRequest:
			if !q.Poll {
				err = s.checkMayDrain(ctx)
			}
		case interface{ GetJob() string }:
			err = s.checkMayChange(ctx, q.GetJob())
		}
		if err != nil {
			return nil, s.clientError("protect", err)
		}
		return next(ctx, r)
	}
}

// checkMayChange returns an error unless the caller may change a job. If there is no such job, it
// leaves the answer to the call.
func (s *Server) checkMayChange(ctx context.Context, id string) error {
	c := callerOf(ctx)
	if s.config.Cluster == nil || c.owns(s.find(id)) {
		return nil
	}
	on, stale, err := s.ownersOnly(ctx)
	if !on {
		return err
	}
	j := s.find(id)
	if j == nil && stale != "" {
		return noJob(id, s.config.Backend.Jobs(), stale)
	}
	if j == nil {
		j, _, err = s.config.Cluster.ArchivedJob(ctx, id)
	}
	if j == nil || c.owns(j) {
		return err
	}
	return Errorf(Forbidden, "%s", lockText(j))
}

// checkMaySteer is checkMayChange for the view, which only replays a job that is done.
func (s *Server) checkMaySteer(ctx context.Context, id string) error {
	if j := s.find(id); j != nil && j.Phase == control.Done {
		return nil
	}
	return s.checkMayChange(ctx, id)
}

// checkMayTakePart is checkMayChange for the calls of a participant, which may come thousands of
// times a second. After its first call, it trusts for a moment that jobs are not protected.
func (s *Server) checkMayTakePart(ctx context.Context, id string, first bool) error {
	if s.config.Cluster == nil {
		return nil
	}
	known := s.unprotectedAt.Load()
	if !first && known != nil && time.Since(*known) < reloadEvery && !s.config.Cluster.Policy().OwnersOnly {
		return nil
	}
	// A participant must soon try another node, or it would count as silent.
	ctx, cancel := context.WithTimeout(ctx, 2*readBarrierTimeout)
	defer cancel()
	err := s.checkMayChange(ctx, id)
	if e, ok := err.(*Error); ok && e.Kind == Forbidden {
		return Errorf(Forbidden, "%s; a participant needs credentials with the owner's name", e.Text)
	}
	return err
}

// checkKeysJob returns an error if a key has led to a job that the caller may not change. The
// submission has then changed nothing.
func (s *Server) checkKeysJob(ctx context.Context, key, id string) error {
	err := s.checkMayChange(ctx, id)
	if e, ok := err.(*Error); ok && e.Kind == Forbidden {
		return Errorf(Conflict, "key %q belongs to %s, which is not yours: choose another key", key, id)
	}
	return err
}

// checkMayDrain returns an error unless the caller may drain a node. Even an idle node may vote,
// and hold the checkpoints of others' jobs.
func (s *Server) checkMayDrain(ctx context.Context) error {
	if s.config.Cluster == nil || callerOf(ctx).role >= Admin {
		return nil
	}
	if on, _, err := s.ownersOnly(ctx); !on {
		return err
	}
	return Errorf(Forbidden, "a drain disturbs the jobs of others, which this cluster protects: "+
		"use a token with role admin, or ask an administrator")
}

// ownersOnly reports whether jobs are protected, even if this node has not heard of the switch yet.
// stale is the reason why this node's jobs may be stale, or "".
func (s *Server) ownersOnly(ctx context.Context) (on bool, stale string, _ error) {
	asked := time.Now()
	stale = s.readBarrier(ctx)
	policy := s.config.Cluster.Policy()
	if stale != "" {
		var err error
		if policy, err = s.config.Cluster.LeadersPolicy(ctx); err != nil {
			return false, stale, Errorf(Unavailable,
				"this node cannot tell whether you may do that: %s; try again, or use another node", stale)
		}
	}
	if !policy.OwnersOnly {
		s.unprotectedAt.Store(&asked)
	}
	return policy.OwnersOnly, stale, nil
}

// owns reports whether the caller may change a protected job, which may be nil. All callers without
// a name count as one owner.
func (c caller) owns(j *control.Job) bool {
	return c.role >= Admin || (j != nil && j.User == c.name)
}

// lockText says who may change a protected job.
func lockText(j *control.Job) string {
	if j.User == "" {
		return j.ID + " was submitted without a name: only an administrator, " +
			"or a token without a name, may change it"
	}
	return j.ID + " belongs to " + j.User + ": only its owner or an administrator may change it"
}

// ownership tells a caller which jobs are theirs.
type ownership struct {
	caller
	// protected is set if only owners and administrators may change jobs.
	protected bool
	// hasJobs is set if the cluster lists a job under the caller's name.
	hasJobs bool
}

func (s *Server) ownershipOf(ctx context.Context, jobs []*control.Job) ownership {
	o := ownership{caller: callerOf(ctx), protected: s.config.Cluster != nil && s.config.Cluster.Policy().OwnersOnly}
	o.hasJobs = slices.ContainsFunc(jobs, func(j *control.Job) bool { return j.User == o.name })
	return o
}

// describe sets the fields of a job that depend on the caller.
func (o ownership) describe(j *control.Job, out *pb.Job) {
	switch {
	case j.User == o.name:
	case o.protected && o.role >= Operate:
		out.Foreign = true
	case o.name != "":
		out.Foreign = j.User != "" || o.hasJobs
	}
	if o.protected && !o.owns(j) {
		out.Locked = lockText(j)
	}
}

// checkTellsOwnersApart returns an error if these credentials would leave all jobs open to all who
// may submit, even if they were protected.
func (a Access) checkTellsOwnersApart() *Error {
	const useless = "owners-only would protect nothing, because "
	named, nameless := false, false
	for _, t := range a.Tokens.all() {
		if t.role == Operate {
			named = named || t.name != ""
			nameless = nameless || t.name == ""
		}
	}
	switch {
	case a.Tokens == nil && !a.Certificates:
		return Errorf(Conflict, useless+"this node has only one token: restart the nodes with "+
			"--tokens FILE, with lines \"admin TOKEN\" and \"operate TOKEN name=alice\"")
	case !named && (nameless || !a.Certificates):
		return Errorf(Conflict, useless+"no token with role operate has a name: give each user a line "+
			"such as \"operate TOKEN name=alice\" in the nodes' --tokens file")
	}
	return nil
}

// adviceOnAdmin says how to get role Admin.
func (a Access) adviceOnAdmin() string {
	switch {
	case a.Tokens == nil:
		return "restart the nodes with --tokens FILE, with a line \"admin TOKEN\", and pass that token"
	case slices.ContainsFunc(a.Tokens.all(), func(t token) bool { return t.role == Admin }):
		return "ask an administrator"
	}
	return "this node has no such token yet: add a line \"admin TOKEN\" to the nodes' --tokens " +
		"file, which they reread without a restart"
}
