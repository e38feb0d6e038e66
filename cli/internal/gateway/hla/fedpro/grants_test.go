package fedpro_test

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpro"
	"github.com/simnode/simnode/cli/internal/gateway/hla/rti"
)

// A federate is regulating and constrained, and alone with a server on TCP.
type federate struct {
	testing.TB
	client *fedpro.Client
	time   uint64
}

func join(t testing.TB, serve func(context.Context, net.Listener)) *federate {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan struct{})
	go func() { defer close(done); serve(t.Context(), listener) }()
	t.Cleanup(func() { listener.Close(); <-done })
	client, err := fedpro.Dial(t.Context(), listener.Addr().String(), nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Abort)
	f := &federate{TB: t, client: client}
	f.call(&fedpb.CallRequest_Connect{Connect: &fedpb.Connect{}})
	f.call(&fedpb.CallRequest_CreateFederationExecutionWithTime{CreateFederationExecutionWithTime: &fedpb.Create{
		Federation: "f", TimeType: "HLAinteger64Time",
		Module: &fedpb.Module{File: &fedpb.File{Name: "f.xml", Content: []byte("<objectModel/>")}},
	}})
	f.call(&fedpb.CallRequest_JoinFederationExecution{JoinFederationExecution: &fedpb.Join{Type: "t", Federation: "f"}})
	f.call(&fedpb.CallRequest_EnableTimeRegulation{EnableTimeRegulation: &fedpb.Timed{Time: fedpb.NewUint64(1)}})
	f.call(&fedpb.CallRequest_EnableTimeConstrained{EnableTimeConstrained: &fedpb.Empty{}})
	return f
}

func (f *federate) call(call fedpb.Call) {
	if _, err := f.client.Call(f.Context(), &fedpb.CallRequest{Call: call}); err != nil {
		f.Fatal(err)
	}
}

func (f *federate) advance(steps int) time.Duration {
	start := time.Now()
	for range steps {
		f.time++
		f.call(&fedpb.CallRequest_TimeAdvanceRequest{TimeAdvanceRequest: &fedpb.Timed{Time: fedpb.NewUint64(f.time)}})
		for granted := uint64(0); granted != f.time; {
			callback, err := f.client.Next(f.Context())
			if err != nil {
				f.Fatal(err)
			}
			granted, _ = callback.GetTimeAdvanceGrant().GetTime().Uint64()
		}
	}
	return time.Since(start)
}

// BenchmarkGrants takes turns between the servers, so that both meet the same load of the machine.
//
// On two Xeon cores, the RTI gives 0.69 to 0.77 of the grants of a server that only grants at once.
func BenchmarkGrants(b *testing.B) {
	const steps = 500
	ours := join(b, func(ctx context.Context, l net.Listener) {
		fedpro.Serve(ctx, l, rti.New(rti.Options{}), fedpro.Options{})
	})
	minimal := join(b, fedpro.GrantAtOnce)
	var oursTook, minimalTook time.Duration
	for b.Loop() {
		oursTook += ours.advance(steps)
		minimalTook += minimal.advance(steps)
	}
	b.ReportMetric(float64(b.N*steps)/oursTook.Seconds(), "grants/s")
	b.ReportMetric(float64(b.N*steps)/minimalTook.Seconds(), "minimal-grants/s")
	b.ReportMetric(minimalTook.Seconds()/oursTook.Seconds(), "ratio")
}
