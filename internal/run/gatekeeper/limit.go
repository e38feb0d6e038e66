package gatekeeper

import "context"

type limitKey struct{}

// WithLimit returns a context for session.Start under which the journal of a run in this process is
// full at size bytes. It lets tests reach a roll-over with few inputs.
func WithLimit(ctx context.Context, size int) context.Context {
	return context.WithValue(ctx, limitKey{}, size)
}

// LimitIn returns the size that WithLimit has put into ctx, or 0 if there is none.
func LimitIn(ctx context.Context) int {
	size, _ := ctx.Value(limitKey{}).(int)
	return size
}
