package study

import "context"

// Ask runs a command of "k8s store" in a pod, and decodes the JSON that it prints. known is false
// if the pod's image lacks the command.
type Ask func(answer any, args ...string) (known bool, err error)

// A Visit has questions for the pod with which Client.Upload or Client.Fetch reaches a store. It
// comes before that pod's own work, which an error prevents.
type Visit func(Ask) error

type visitKey struct{}

// WithVisit returns a context that carries a visit.
func WithVisit(ctx context.Context, v Visit) context.Context {
	return context.WithValue(ctx, visitKey{}, v)
}

// VisitIn returns the visit that ctx carries, or nil.
func VisitIn(ctx context.Context) Visit {
	v, _ := ctx.Value(visitKey{}).(Visit)
	return v
}
