package api

import (
	"errors"
	"fmt"
	"net"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/base/wait"
)

// Probes serves /healthz, /readyz and /metrics on a separate port, over plain HTTP and without
// credentials, as a kubelet needs them. Clients that overload the API therefore cannot make a
// process look dead.
type Probes struct {
	addr net.Addr
	http *http.Server
	done <-chan struct{}
}

// ServeProbes listens on address, and serves in the background until Close. If ready is nil, the
// process is always ready. If metrics is nil, /metrics is not served.
func ServeProbes(address string, ready func() error, metrics prometheus.Gatherer) (*Probes, error) {
	l, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("cannot listen for health checks: %w; %w", err,
			diagnosis.OtherPort.As("choose another address with --health"))
	}
	if ready == nil {
		ready = func() error { return nil }
	}
	limits := Limits{}.withDefaults()
	p := &Probes{addr: l.Addr(), http: &http.Server{
		Handler:     probeRoutes(ready, metrics, limits),
		ReadTimeout: limits.Header, WriteTimeout: limits.Write, IdleTimeout: limits.Idle, MaxHeaderBytes: 16 << 10,
	}}
	p.done = wait.Go(func() { _ = p.http.Serve(newLimitListener(l, limits.Connections)) }) // a failure shows as failing probes
	return p, nil
}

// Addr returns the listen address.
func (p *Probes) Addr() string { return p.addr.String() }

// Close stops serving.
func (p *Probes) Close() error {
	err := p.http.Close()
	<-p.done
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}

// isReady is the response of a node that is ready.
const isReady = "ready"

// notReady is the prefix of the response of a node that is not ready. The reason follows it.
// The prefix and the text of ErrUnhealthy are stored marks, which clients of all releases read.
const notReady = "not ready: "

// ErrUnhealthy begins the error of Backend.Ready for a node that has a leader, but also a fault.
// The response then lacks the prefix notReady, so that clients do not wait for an election.
var ErrUnhealthy = errors.New("unhealthy")

// probeRoutes returns the routes that the API and Probes share.
func probeRoutes(ready func() error, metrics prometheus.Gatherer, limits Limits) *http.ServeMux {
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+pathHealth, func(w http.ResponseWriter, _ *http.Request) { plain(w, http.StatusOK, "ok") })
	mux.HandleFunc("GET "+pathReady, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set(versionHeader, version.Number)
		switch err := ready(); {
		case errors.Is(err, ErrUnhealthy):
			plain(w, http.StatusServiceUnavailable, err.Error())
		case err != nil:
			plain(w, http.StatusServiceUnavailable, notReady+err.Error())
		default:
			plain(w, http.StatusOK, isReady)
		}
	})
	if metrics != nil {
		mux.Handle("GET "+pathMetrics, promhttp.HandlerFor(metrics, promhttp.HandlerOpts{MaxRequestsInFlight: 4, Timeout: limits.Write}))
	}
	return mux
}
