// Package fedpro is the session layer of the HLA 4 Federate Protocol: frames, heartbeats and
// resumption, as a server and as a client. It knows nothing of what the calls mean.
// docs/reference/hla-services.md describes its behaviour and its limits.
package fedpro

import "github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"

// A Service answers calls. Open is called once for each session, from any goroutine.
type Service interface {
	Open(Outlet) Ambassador
}

// An Outlet takes the messages for one session. Its methods never block and never call the
// Ambassador, keep their order, and may be called from any goroutine, also after the session's end.
// A message must not be changed afterwards.
type Outlet interface {
	// Respond answers the call in progress. Nil is a success without a result.
	Respond(*fedpb.CallResponse)
	Callback(*fedpb.CallbackRequest)
}

// An Ambassador serves one session. Its methods are never called concurrently.
type Ambassador interface {
	// Call responds exactly once before it returns, and may keep the request. A call that fedpb
	// leaves out has a nil Call, but a Number and a Name.
	Call(*fedpb.CallRequest)
	// Close is called once, last. It gets the reason why the session was lost, or "" after an
	// orderly end.
	Close(lost string)
}

// An Exception is the refusal of a call, under one of the standard's names.
type Exception struct {
	Name    string
	Details string
}

func (e *Exception) Error() string { return e.Name + ": " + e.Details }
