package api

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"connectrpc.com/connect"

	pb "github.com/simnode/simnode/api/simnodev1"
	"github.com/simnode/simnode/api/simnodev1/simnodev1connect"
	"github.com/simnode/simnode/internal/formats/secret"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sim"
)

// JobStatus is what a client knows of a job.
type JobStatus struct {
	ID, Name  string
	Phase     Phase
	Spec      Spec
	Submitted time.Time
	Members   []string
	Regions   int
	Epoch     uint64
	Recorder  string
	Reason    string
	// Progress is nil if it is unknown.
	Progress *Progress
	// Checkpoint is the newest checkpoint, or nil.
	Checkpoint *CheckpointStatus
	// SaveAsked is set while a requested checkpoint is pending.
	SaveAsked bool
	// Recoveries is the number of times that the job has rolled back.
	Recoveries int
	// LastLoss is the cause of the last recovery.
	LastLoss string
	// LackingLabels lists the labels to which the scenario ties regions, and that no member has.
	LackingLabels []string
	// Archived is the number of the newest archived checkpoint, or 0.
	Archived uint64
	// ArchiveTrouble is the current error in writing to the archive or reading from it, or empty.
	ArchiveTrouble string
	// From is the archived run and checkpoint that the job resumed from, or empty.
	From string
	// Key is the key of the job's submission.
	Key string
	// Stops notes when and why nodes were stopped while the job ran.
	Stops []string
	// Owner is the name of the token or certificate of the job's submission, or empty.
	Owner string
	// State is as for control.Job.Status.
	State string
	// Place is the job's place in the queue, counting from 1, or 0 if it is not waiting.
	Place int
	// Foreign is set unless the job is one of the caller's. A caller without a name has all jobs,
	// and one who owns none has those without an owner.
	Foreign bool
	// EndOrder is higher for a job that ended later. It is 0 if the job has not ended or the order
	// is unknown.
	EndOrder uint64
	// Nodes lists the nodes that the job has now, also if it is a sweep.
	Nodes []string
	// MinNodes is the number of nodes that the job needs in order to start.
	MinNodes int
	// MaxNodes is the greatest number that it may have, or 0 for as many as pay.
	MaxNodes int
	// PredictedStart and PredictedEnd are zero if they are not known.
	PredictedStart, PredictedEnd time.Time
	// PredictedFrom says what the predictions rest on.
	PredictedFrom string
	// Locked says why the caller may not change the job, if only owners and administrators may.
	Locked string
	// KeptUntil is when a job that has ended is deleted. It is zero for any other job, and
	// unless the nodes have --keep-ended.
	KeptUntil time.Time
}

// CheckpointStatus is a committed checkpoint.
type CheckpointStatus struct {
	Number uint64
	// At is the checkpoint's simulated time.
	At sim.Time
	// Committed is the wall time of its commit.
	Committed time.Time
	// Bytes is the amount of data written. Entities and Events count the entities and pending
	// events that the checkpoint holds.
	Bytes, Entities, Events uint64
	// Parts is the number of parts, one per member.
	Parts int
	// Archived is set if all parts are in the archive.
	Archived bool
	// Copies is nil unless the nodes of a standing cluster keep the checkpoint.
	Copies *Copies
}

// ClientOptions holds a cluster's addresses and the client's credentials.
type ClientOptions struct {
	// Address is the HOST:PORT of any node, or a comma-separated list of addresses to try in turn.
	// The port defaults to DefaultPort, and the host to this machine. HOST may start with http://
	// or https://. The address that a server has printed, which ends in #token=..., gives Token its
	// default.
	Address string
	// Token is the bearer token. If it is empty, the user's own servers on this machine get the
	// user's token.
	Token string
	// TLS configures the connections. If it is nil, they are not encrypted unless an address starts
	// with https://.
	TLS *tls.Config
	// Call is the timeout of a unary call to one node, and how long a write to several addresses
	// waits for a leader. The default is 30 s. Submit's timeout is 20 times as long, and that of
	// Archives 4 times.
	Call time.Duration
	// Patience is how long Watch and Drain keep retrying after they lose contact with the cluster.
	// The default is 30 s.
	Patience time.Duration
}

// Client is a client of a cluster's API. It is safe for concurrent use. Its methods return an
// *Error from the cluster, an *Unreachable, or the context's error. If several addresses all fail,
// the error wraps the error of each.
type Client struct {
	options ClientOptions
	http    *http.Client
	nodes   []*endpoint
	// last is the index in nodes of the node that responded last. The next call tries it first.
	last atomic.Int32
}

// NewClient returns a client. It connects on the first call.
func NewClient(o ClientOptions) (*Client, error) {
	o.Call, o.Patience = cmp.Or(o.Call, 30*time.Second), cmp.Or(o.Patience, 30*time.Second)
	var fragment string
	o.Address, fragment, _ = strings.Cut(o.Address, "#")
	printed, _ := url.ParseQuery(fragment)
	o.Token = cmp.Or(o.Token, printed.Get("token"))
	dial := &net.Dialer{Timeout: 5 * time.Second}
	plain := clearText{&http.Transport{DialContext: dial.DialContext, TLSClientConfig: o.TLS, TLSHandshakeTimeout: 5 * time.Second,
		ForceAttemptHTTP2: true, IdleConnTimeout: 30 * time.Second, MaxIdleConnsPerHost: 16}}
	var transport http.RoundTripper = plain
	if o.Token == "" && o.TLS == nil && !strings.Contains(o.Address, "https://") {
		if _, err := secret.ReadToken(); err != nil {
			return nil, err
		}
		transport = withUserToken(plain, dial, o.Call)
	}
	c := &Client{options: o, http: &http.Client{
		Transport: transport,
		// A redirect would carry the token elsewhere.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
	for i, address := range strings.Split(o.Address, ",") {
		address = strings.TrimSpace(address)
		base, err := baseURL(address, o.TLS != nil)
		if err != nil {
			return nil, err
		}
		client := simnodev1connect.NewClusterClient(c.http, base, connect.WithInterceptors(bearerToken(o.Token)), connect.WithReadMaxBytes(64<<20))
		c.nodes = append(c.nodes, &endpoint{client: client, index: i, address: address, url: base})
	}
	return c, nil
}

// errSpeaksTLS means that an unencrypted request reached a TLS server.
var errSpeaksTLS = errors.New("requires TLS")

// clearText is a transport that detects unencrypted requests to a TLS server. Go servers reply to
// those with a one-line HTTP/1.0 response and close the connection. If part of the request is still
// unread, the connection is reset and the response may be lost.
type clearText struct{ *http.Transport }

// RoundTrip implements http.RoundTripper.
func (c clearText) RoundTrip(r *http.Request) (*http.Response, error) {
	a, err := c.Transport.RoundTrip(r)
	if r.URL.Scheme != "http" {
		return a, err
	}
	if err == nil && !isTLSRefusal(a) {
		return a, nil
	}
	if err == nil {
		a.Body.Close()
		return nil, errSpeaksTLS
	}
	if !isDialError(err) && c.refusesProbe(r) {
		return nil, errSpeaksTLS
	}
	return nil, err
}

// refusesProbe reports whether the host of a failed request requires TLS. It sends a request so
// short that the server reads all of it, so that no reset loses the response.
func (c clearText) refusesProbe(failed *http.Request) bool {
	ctx, cancel := context.WithTimeout(failed.Context(), time.Second)
	defer cancel()
	probe, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+failed.URL.Host+pathHealth, nil)
	if err != nil {
		return false
	}
	probe.Close = true
	a, err := c.Transport.RoundTrip(probe)
	if err != nil {
		return false
	}
	defer a.Body.Close()
	return isTLSRefusal(a)
}

// isTLSRefusal reports whether a is a Go server's response to an unencrypted request on a TLS port.
// The body remains readable.
func isTLSRefusal(a *http.Response) bool {
	if a.StatusCode != http.StatusBadRequest || a.ProtoMajor != 1 || a.ProtoMinor != 0 {
		return false
	}
	defer a.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(a.Body, 1<<10)) // a reset may follow the line
	a.Body = io.NopCloser(bytes.NewReader(text))
	return strings.Contains(string(text), "HTTP request to an HTTPS server")
}

// baseURL converts an address into a URL.
func baseURL(address string, withTLS bool) (string, error) {
	scheme, rest, given := strings.Cut(address, "://")
	if !given {
		scheme, rest = "http", address
		if withTLS {
			scheme = "https"
		}
	}
	bad := func(help string) (string, error) {
		return "", fmt.Errorf("cluster address %q: %s; expected HOST:PORT, such as 127.0.0.1:%d", clip(address), help, DefaultPort)
	}
	switch {
	case scheme != "http" && scheme != "https":
		return bad("only http:// and https:// are supported")
	case scheme == "http" && withTLS:
		return bad("certificates cannot be used with http://; use https://")
	}
	rest = strings.TrimSuffix(rest, "/")
	host, port, err := net.SplitHostPort(rest)
	if err != nil {
		host, port = strings.TrimSuffix(strings.TrimPrefix(rest, "["), "]"), strconv.Itoa(DefaultPort)
	}
	if host == "" && err == nil {
		host = "127.0.0.1"
	}
	if n, err := strconv.Atoi(port); err != nil || n < 1 || n > 65535 {
		return bad("the port must be a number from 1 to 65535")
	}
	u := &url.URL{Scheme: scheme, Host: net.JoinHostPort(host, port)}
	if again, err := url.Parse(u.String()); err != nil || host == "" || again.Hostname() != host || strings.Trim(host, hostChars) != "" {
		return bad("invalid host")
	}
	return u.String(), nil
}

// hostChars holds the characters that are valid in host names and IP addresses.
const hostChars = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789.-_:"

type bearerToken string

func (b bearerToken) WrapUnary(next connect.UnaryFunc) connect.UnaryFunc {
	return func(ctx context.Context, r connect.AnyRequest) (connect.AnyResponse, error) {
		b.add(r.Header())
		return next(ctx, r)
	}
}

func (b bearerToken) WrapStreamingClient(next connect.StreamingClientFunc) connect.StreamingClientFunc {
	return func(ctx context.Context, spec connect.Spec) connect.StreamingClientConn {
		conn := next(ctx, spec)
		b.add(conn.RequestHeader())
		return conn
	}
}

func (b bearerToken) WrapStreamingHandler(next connect.StreamingHandlerFunc) connect.StreamingHandlerFunc {
	return next
}

func (b bearerToken) add(h http.Header) {
	h.Set("User-Agent", "simnode")
	if b != "" {
		h.Set("Authorization", "Bearer "+string(b))
	}
}

// Close closes idle connections.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// convertError converts the error of a call into one of the errors that Client documents.
func (c *Client) convertError(ctx context.Context, node *endpoint, err error) error {
	var e *connect.Error
	var last final
	switch {
	case err == nil:
		return nil
	case errors.As(err, &last):
		return last.error
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.As(err, new(*Error)):
		return err
	case errors.As(err, &e) && e.Code() == connect.CodeDeadlineExceeded:
		err = context.DeadlineExceeded
	case errors.As(err, &e) && connect.IsWireError(err) && e.Code() == connect.CodeUnauthenticated:
		return &Error{Unauthenticated, e.Message() + certificateNote(c.options.TLS)}
	case errors.As(err, &e) && connect.IsWireError(err):
		return &Error{kindOf(e.Code()), e.Message()}
	case errors.As(err, &e):
		err = e.Unwrap()
	}
	if errors.Is(err, context.DeadlineExceeded) {
		err = errors.New("timed out")
	}
	return c.unreachable(node, err)
}

// unary is a method of the client C that has one request and one response.
type unary[C, Q, A any] func(C, context.Context, *connect.Request[Q]) (*connect.Response[A], error)

// call makes a unary call, with failover. The timeout of each attempt is timeoutFactor times
// ClientOptions.Call.
func call[Q, A any](ctx context.Context, c *Client, why intent, timeoutFactor int, q *Q, do unary[clusterClient, Q, A]) (*A, error) {
	var out *A
	err := c.each(ctx, why, func(node *endpoint) (err error) {
		out, err = callAt(ctx, clientOf(node), time.Duration(timeoutFactor)*c.options.Call, q, do)
		return err
	})
	return out, err
}

// callAt makes one attempt of a unary call.
func callAt[C, Q, A any](ctx context.Context, client C, timeout time.Duration, q *Q, do unary[C, Q, A]) (*A, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	a, err := do(client, ctx, connect.NewRequest(q))
	if err != nil {
		return nil, err
	}
	return a.Msg, nil
}

// Status returns the status of the cluster and of one job or, if job is empty, of all jobs in order
// of submission.
func (c *Client) Status(ctx context.Context, job string) (ClusterStatus, []JobStatus, error) {
	a, err := call(ctx, c, reads, 1, &pb.StatusRequest{Job: job}, clusterClient.Status)
	if err != nil {
		return ClusterStatus{}, nil, err
	}

	return ClusterStatus{a.Cluster, a.Node, a.Leader, a.Term, a.Old}, convert(a.Jobs, fromJob), nil
}

// Nodes lists the nodes in order of name.
func (c *Client) Nodes(ctx context.Context) ([]NodeStatus, error) {
	a, err := call(ctx, c, reads, 1, &pb.NodesRequest{}, clusterClient.Nodes)
	return convert(a.GetNodes(), fromNode), err
}

// Submit submits a job and returns its ID. After an *Unreachable error the job may exist anyway, if
// the connection broke before the response. Status shows whether it does. A submission with a key
// is safe to repeat.
func (c *Client) Submit(ctx context.Context, s Submission) (job string, err error) {
	q := &pb.SubmitRequest{Bundle: s.Bundle, Name: s.Name, Spec: toSpec(s.Spec), From: s.From, Key: s.Key, Client: s.Client}
	q.MaxNodes = clampCount(s.MaxNodes)
	if err := checkNodes(s); err != nil {
		return "", err
	}
	var a *pb.SubmitResponse
	err = c.each(ctx, writes, func(node *endpoint) (err error) {
		a, err = callAt(ctx, clientOf(node), 20*c.options.Call, q, clusterClient.Submit)
		if err == nil || isDialError(err) || s.Key != "" {
			return err
		}
		// The node may have accepted the job, so a retry on another node could duplicate it.
		if err = c.convertError(ctx, node, err); len(c.nodes) > 1 && isTransient(err) {
			err = fmt.Errorf("%w; %s may have accepted the job, so it was not sent elsewhere: check simnode status before submitting again", err, node.address)
		}
		return final{err}
	})
	if a.GetSampleWanted() {
		return "", ErrSampleWanted
	}
	return a.GetJob(), err
}

// Save requests a checkpoint of a job, and returns the number of the newest checkpoint before the
// request. The checkpoint is complete when Status shows a newer one and SaveAsked is false.
func (c *Client) Save(ctx context.Context, job string) (after uint64, err error) {
	a, err := call(ctx, c, writes, 1, &pb.SaveRequest{Job: job}, clusterClient.Save)
	return a.GetAfter(), err
}

// Archives lists the runs in the responding node's archive. where is the archive's location, or
// empty if the node has none.
func (c *Client) Archives(ctx context.Context) (where string, runs []ArchivedRun, err error) {
	a, err := call(ctx, c, reads, 4, &pb.ArchivesRequest{}, clusterClient.Archives)
	return a.GetWhere(), convert(a.GetRuns(), fromArchivedRun), err
}

// Move requests a change of a job's phase to control.Paused, Running, Suspending or Stopping.
func (c *Client) Move(ctx context.Context, job string, to Phase) error {
	var err error
	switch to {
	case control.Paused:
		_, err = call(ctx, c, writes, 1, &pb.PauseRequest{Job: job}, clusterClient.Pause)
	case control.Running:
		_, err = call(ctx, c, writes, 1, &pb.ResumeRequest{Job: job}, clusterClient.Resume)
	case control.Stopping:
		_, err = call(ctx, c, writes, 1, &pb.StopRequest{Job: job}, clusterClient.Stop)
	case control.Suspending:
		_, err = call(ctx, c, writes, 1, &pb.SuspendRequest{Job: job}, clusterClient.Suspend)
	default:
		err = Errorf(Invalid, "phase %q cannot be requested", to)
	}
	return err
}

// Results returns the results of a job that has ended.
func (c *Client) Results(ctx context.Context, job string) (Results, error) {
	a, err := call(ctx, c, reads, 1, &pb.ResultsRequest{Job: job}, clusterClient.Results)
	if err != nil {
		return Results{}, err
	}
	out := Results{Summary: []byte(a.Summary)}
	for _, f := range a.Files {
		out.Files = append(out.Files, File{f.GetName(), f.GetSize()})
	}
	return out, nil
}

// isTransient reports whether a retry may succeed: err is an *Unreachable, or an *Error of kind
// Unavailable.
func isTransient(err error) bool {
	var e *Error
	return isUnreachable(err) || (errors.As(err, &e) && e.Kind == Unavailable)
}

// Logs calls see with each log line. If see returns an error, Logs stops and returns it.
func (c *Client) Logs(ctx context.Context, q LogQuery, see func(LogLine) error) error {
	started := false
	return c.each(ctx, reads, func(node *endpoint) error {
		stream, err := clientOf(node).Logs(ctx, connect.NewRequest(&pb.LogsRequest{Node: q.Node, Follow: q.Follow, Lines: clampCount(q.Lines)}))
		err = receive(stream, err, func(m *pb.LogsResponse) error {
			started = true
			for _, line := range m.Lines {
				if err := see(fromLine(line)); err != nil {
					return err
				}
			}
			return nil
		})
		return c.noRetryOnceStarted(ctx, node, started, err)
	})
}

// File writes a file of a job to w.
func (c *Client) File(ctx context.Context, job, name string, w io.Writer) error {
	started := false
	return c.each(ctx, reads, func(node *endpoint) error {
		stream, err := clientOf(node).File(ctx, connect.NewRequest(&pb.FileRequest{Job: job, Name: name}))
		err = receive(stream, err, func(m *pb.FileResponse) error {
			started = true
			_, err := w.Write(m.Data)
			return err
		})
		return c.noRetryOnceStarted(ctx, node, started, err)
	})
}

// noRetryOnceStarted marks the error of a stream as final if the stream has delivered data, so that
// it is not repeated on another node.
func (c *Client) noRetryOnceStarted(ctx context.Context, node *endpoint, started bool, err error) error {
	if err == nil || !started {
		return err
	}
	return final{c.convertError(ctx, node, err)}
}

// final wraps an error that must not be retried on another node.
type final struct{ error }

// receive calls take with each message of a stream. err is the error from opening the stream, and
// is returned at once if not nil. An error of take is wrapped in final, so it is not retried.
func receive[A any](stream *connect.ServerStreamForClient[A], err error, take func(*A) error) error {
	if err != nil {
		return err
	}
	for stream.Receive() {
		if err := take(stream.Msg()); err != nil {
			_ = stream.Close()
			return final{err}
		}
	}
	return errors.Join(stream.Err(), stream.Close())
}
