package api

import (
	"context"
	"path"

	"connectrpc.com/connect"

	pb "github.com/simnode/simnode/api/simnodev1"
)

// caller is the authenticated sender of a request.
type caller struct {
	role Role
	// name is that of the token or the certificate. It may be empty.
	name string
	// proof describes the credentials, such as "certificate", for the log.
	proof string
	// address is the remote address of the request.
	address string
}

type callerKey struct{}

func callerOf(ctx context.Context) caller {
	c, _ := ctx.Value(callerKey{}).(caller)
	return c
}

// Caller returns the name of the token or certificate with which a call of the Backend was
// requested. It is empty if the credentials have no name.
func Caller(ctx context.Context) string { return callerOf(ctx).name }

// logChange logs a request that changes something, with its caller. about holds alternating keys
// and values.
func (s *Server) logChange(ctx context.Context, call string, err error, about ...any) {
	c := callerOf(ctx)
	fields := append([]any{"call", call}, about...)
	fields = append(fields, "caller", c.name, "credentials", c.proof, "from", c.address)
	if err != nil {
		s.log.Info("a request failed", append(fields, "error", err.Error())...)
		return
	}
	s.log.Info("a request was accepted", fields...)
}

// logChanges is the interceptor that logs the RPCs which change something.
func (s *Server) logChanges(next connect.UnaryFunc) connect.UnaryFunc {
	return func(ctx context.Context, r connect.AnyRequest) (connect.AnyResponse, error) {
		a, err := next(ctx, r)
		if s.rules[r.Spec().Procedure] < Operate {
			return a, err
		}
		var about []any
		switch q := r.Any().(type) {
		case *pb.DrainRequest:
			if q.Poll {
				return a, err
			}
			about = []any{"node", clip(q.Node)}
		case *pb.SubmitRequest:
			if err == nil && a.Any().(*pb.SubmitResponse).SampleWanted {
				return a, nil
			}
			about = []any{"name", clip(q.Name), "priority", q.Spec.GetPriority()}
			if err == nil {
				about = append([]any{"job", a.Any().(*pb.SubmitResponse).Job}, about...)
			}
		case *pb.SetLimitsRequest:
			about = []any{"owner", clip(q.Owner), "limits", q.Limits.String()}
		case *pb.SetOwnersOnlyRequest:
			about = []any{"on", q.On}
		case interface{ GetJob() string }:
			about = []any{"job", clip(q.GetJob())}
		}
		s.logChange(ctx, path.Base(r.Spec().Procedure), err, about...)
		return a, err
	}
}
