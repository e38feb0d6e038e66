package api

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"connectrpc.com/connect"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/simnode/simnode/api/simnodev1/simnodev1connect"
	"github.com/simnode/simnode/scenario"
)

// DefaultPort is the default port of the API.
const DefaultPort = 7373

// Config is the configuration of a Server.
type Config struct {
	Backend Backend
	// Cluster is nil unless the server is that of a node.
	Cluster ClusterBackend
	// Editor is nil unless the server edits a scenario.
	Editor *Editor
	Access Access
	// TLS enables TLS unless it is nil. To let clients choose between tokens and certificates,
	// ClientAuth should be tls.VerifyClientCertIfGiven.
	TLS *tls.Config
	// Metrics is served at /metrics. If it is nil, /metrics is not served.
	Metrics prometheus.Gatherer
	// Log receives refused and failed requests and those that change something, never with their
	// tokens. It may be nil.
	Log    *slog.Logger
	Limits Limits
}

// Editor makes a server pass the calls of the editor to Backend.View, without a job.
type Editor struct {
	// Manual serves the pages of the manual, to which the editor links.
	Manual http.Handler
}

// Limits bounds the resources that clients can use. A zero field selects its default.
type Limits struct {
	// Connections is the maximum number of open connections. One remote host may have a quarter of
	// them. The default is 512.
	Connections int
	// Submits is the maximum number of concurrent submissions, each of which may need several times
	// MaxBundle of memory. The default is 2.
	Submits int
	// Streams is the maximum number of concurrent Watch, Logs and File calls and of tables being
	// received. The default is 256.
	Streams int
	// Header is the timeout for the TLS handshake and a request's headers. The default is 5 s.
	Header time.Duration
	// Body is the timeout for a request's body; the default is 20 s. SubmitBody replaces it for
	// Submit; the default is 10 min.
	Body, SubmitBody time.Duration
	// Write is the timeout of each write to a client. The default is 20 s.
	Write time.Duration
	// Idle is how long an idle connection stays open. The default is 60 s.
	Idle time.Duration
	// Wait is how long a submission waits for a free slot. The default is 20 s.
	Wait time.Duration
}

func (l Limits) withDefaults() Limits {
	l.Connections = cmp.Or(l.Connections, 512)
	l.Submits = cmp.Or(l.Submits, 2)
	l.Streams = cmp.Or(l.Streams, 256)
	l.Header = cmp.Or(l.Header, 5*time.Second)
	l.Body = cmp.Or(l.Body, 20*time.Second)
	l.SubmitBody = cmp.Or(l.SubmitBody, 10*time.Minute)
	l.Write = cmp.Or(l.Write, 20*time.Second)
	l.Idle = cmp.Or(l.Idle, 60*time.Second)
	l.Wait = cmp.Or(l.Wait, 20*time.Second)
	return l
}

// Size limits of request bodies, in bytes. JSON encodes a bundle in base64, which takes four bytes
// for every three.
const (
	maxBody       = 64 << 10
	maxSaveBody   = 8 << 20
	maxSubmitBody = MaxBundle/3*4 + 1<<20
)

// Server serves the API.
type Server struct {
	config Config
	limits Limits
	log    *slog.Logger
	rules  map[string]Role
	errors *connect.ErrorWriter
	http   *http.Server
	// unprotectedAt is when jobs were last known to be open to others than their owners.
	unprotectedAt atomic.Pointer[time.Time]

	submits, streams chan struct{}
	// closing is cancelled at shutdown, which ends all streams.
	closing context.Context
	close   context.CancelFunc
}

// New returns a server that is not listening yet. Call Serve, or use Handler in another server.
func New(c Config) *Server {
	s := &Server{config: c, limits: c.Limits.withDefaults(), log: c.Log, rules: rules(), errors: connect.NewErrorWriter(strict())}
	s.log = cmp.Or(s.log, slog.New(slog.DiscardHandler))
	s.submits, s.streams = make(chan struct{}, s.limits.Submits), make(chan struct{}, s.limits.Streams)
	s.closing, s.close = context.WithCancel(context.Background())
	protocols := &http.Protocols{}
	protocols.SetHTTP1(true)
	protocols.SetHTTP2(true)
	protocols.SetUnencryptedHTTP2(c.TLS == nil)
	s.http = &http.Server{
		Handler: s.guard(s.routes()), TLSConfig: c.TLS, Protocols: protocols,
		ReadHeaderTimeout: s.limits.Header, IdleTimeout: s.limits.Idle, MaxHeaderBytes: 16 << 10,
		HTTP2:    &http.HTTP2Config{MaxConcurrentStreams: 64, SendPingTimeout: s.limits.Idle, PingTimeout: s.limits.Header, WriteByteTimeout: s.limits.Write},
		ErrorLog: slog.NewLogLogger(s.log.Handler(), slog.LevelDebug),
	}
	return s
}

// Handler returns the server's handler, including access control, for use with another http.Server.
func (s *Server) Handler() http.Handler { return s.http.Handler }

// Serve accepts connections until Shutdown, and then returns nil. It closes l.
func (s *Server) Serve(l net.Listener) error {
	l = newLimitListener(l, s.limits.Connections)
	var err error
	if s.config.TLS != nil {
		err = s.http.ServeTLS(l, "", "")
	} else {
		err = s.http.Serve(l)
	}
	if errors.Is(err, http.ErrServerClosed) {
		return nil
	}
	return err
}

// Shutdown ends streams, waits until other requests are answered or ctx is done, and closes all
// connections.
func (s *Server) Shutdown(ctx context.Context) error {
	s.close()
	err := s.http.Shutdown(ctx)
	return errors.Join(err, s.http.Close())
}

// minCompressed is the size in bytes from which an answer is compressed. A smaller answer fits in a
// packet anyway, and is not worth resetting the compressor's tables.
const minCompressed = 1024

// routes returns the handlers of all paths. Their required roles are in rules.
func (s *Server) routes() *http.ServeMux {
	mux := probeRoutes(func() error { return s.config.Backend.Ready() }, s.config.Metrics, s.limits)
	options := connect.WithHandlerOptions(strict(),
		connect.WithInterceptors(connect.UnaryInterceptorFunc(s.logChanges)),
		connect.WithInterceptors(connect.UnaryInterceptorFunc(s.protectJobs)),
		connect.WithCompressMinBytes(minCompressed),
		connect.WithConditionalHandlerOptions(func(spec connect.Spec) []connect.HandlerOption {
			return []connect.HandlerOption{connect.WithReadMaxBytes(int(bodyLimit(spec.Procedure)))}
		}),
		connect.WithRecover(func(_ context.Context, spec connect.Spec, _ http.Header, cause any) error {
			s.log.Error("API call panicked", "call", spec.Procedure, "panic", cause)
			return connect.NewError(connect.CodeInternal, errInternal)
		}))
	mux.Handle(simnodev1connect.NewClusterHandler(calls{s}, options))
	mux.Handle(simnodev1connect.NewTeamHandler(teamCalls{s}, options))
	mux.HandleFunc("GET "+pathJobs+"{job}/files/{name}", s.download)
	mux.HandleFunc("POST "+pathJobs+"{job}"+exchangeCall, s.exchange)
	mux.HandleFunc("POST "+pathJobs+"{job}"+relayCall, s.relay)
	mux.HandleFunc("GET "+pathTables+"{hash}", s.table)
	mux.HandleFunc("PUT "+pathTables+"{hash}", s.table)
	s.viewRoutes(mux)
	s.overviewRoute(mux)
	return mux
}

// bodyLimit returns the size limit in bytes for the body of a request to path.
func bodyLimit(path string) int64 {
	switch {
	case path == simnodev1connect.ClusterSubmitProcedure:
		return maxSubmitBody
	case isJobCall(path, exchangeCall), isJobCall(path, relayCall):
		return maxExchangeBody
	case path == pathEdit+"save":
		return maxSaveBody
	case isTable(path):
		return scenario.MaxLargeTable
	}
	return maxBody
}

// plain sends a response of one line of text.
func plain(w http.ResponseWriter, code int, text string) {
	http.Error(w, text, code) // it serves for any status
}
