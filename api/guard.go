package api

import (
	"context"
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/simnode/simnode/api/simnodev1/simnodev1connect"
)

// guard is the middleware in front of every handler. Before any of the body is read, it refuses
// unknown paths, insufficient roles, cross-origin writes and requests that find no free slot. It
// also limits the body's size, and the time to read the body and to write.
func (s *Server) guard(next http.Handler) http.Handler {
	browsers := http.NewCrossOriginProtection()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		control, own := http.NewResponseController(w), w
		w = &deadlineWriter{w, control, s.limits.Write}
		if r.ContentLength != 0 {
			// Set the deadline now and not at the first read, because the server also waits for a
			// body that no handler reads.
			_ = control.SetReadDeadline(time.Now().Add(s.bodyTimeout(r.URL.Path)))
		}
		role, is := requiredRole(s.rules, r.URL.Path)
		if !is {
			s.refuse(w, r, Errorf(NotFound, "%q not found; the API is described in simnode.proto", clip(r.URL.Path)))
			return
		}
		if r.URL.Path == pathHealth {
			s.config.Access.prove(w, r)
		}
		if role != Public {
			s.config.Access.Tokens.reload(s.log)
		}
		sender, err := s.config.Access.check(r, role)
		if err != nil {
			s.log.Warn("API request refused", "caller", sender.name, "from", r.RemoteAddr, "path", clip(r.URL.Path), "reason", err.Text)
			s.refuse(w, r, err)
			return
		}
		if err := browsers.Check(r); err != nil {
			s.refuse(w, r, Errorf(Forbidden, "cross-origin requests are not allowed"))
			return
		}
		release, err := s.acquire(r)
		if err != nil {
			s.refuse(w, r, err)
			return
		}
		defer release()
		// This is a copy of the request: net/http must find its own body in the original to see
		// whether it was read to the end.
		r = r.WithContext(context.WithValue(r.Context(), callerKey{}, sender))
		if r.ContentLength != 0 {
			r.Body = &timedBody{http.MaxBytesReader(own, r.Body, bodyLimit(r.URL.Path)), control}
		}
		next.ServeHTTP(w, r)
	})
}

// bodyTimeout returns the timeout for reading the body of a request to path.
func (s *Server) bodyTimeout(path string) time.Duration {
	if path == simnodev1connect.ClusterSubmitProcedure {
		return s.limits.SubmitBody
	}
	return s.limits.Body
}

// refuse sends an error in the protocol of the request.
func (s *Server) refuse(w http.ResponseWriter, r *http.Request, e *Error) {
	if e.Kind == Unauthenticated {
		w.Header().Set("WWW-Authenticate", "Bearer")
	}
	// Close the connection, because the unread body would come next on it.
	if r.ProtoMajor == 1 && r.ContentLength != 0 {
		w.Header().Set("Connection", "close")
	}
	if s.errors.IsSupported(r) {
		_ = s.errors.Write(w, r, wireError(e))
		return
	}
	plain(w, httpStatus(e.Kind), e.Text)
}

// acquire takes a slot for a submission or a stream, and returns the function that releases it. A
// submission waits up to Limits.Wait for a slot, and a stream not at all. Other requests need no
// slot.
func (s *Server) acquire(r *http.Request) (release func(), _ *Error) {
	path := r.URL.Path
	if isTable(path) {
		path = pathTables
	}
	switch path {
	case simnodev1connect.ClusterSubmitProcedure:
		select {
		case s.submits <- struct{}{}:
			return func() { <-s.submits }, nil
		case <-time.After(s.limits.Wait):
		case <-s.closing.Done():
		case <-r.Context().Done():
		}
		return nil, Errorf(Exhausted, "%d other submissions are in progress on this node; try again soon", s.limits.Submits)
	case simnodev1connect.ClusterWatchProcedure, simnodev1connect.ClusterLogsProcedure, simnodev1connect.ClusterFileProcedure, pathTables:
		select {
		case s.streams <- struct{}{}:
			return func() { <-s.streams }, nil
		default:
			return nil, Errorf(Exhausted, "this node has reached its limit of %d streams; try another node", s.limits.Streams)
		}
	}
	return func() {}, nil
}

// deadlineWriter gives each write its own deadline, so that a stream can last indefinitely but a
// client that stops reading is cut off.
type deadlineWriter struct {
	http.ResponseWriter
	control *http.ResponseController
	limit   time.Duration
}

func (p *deadlineWriter) extend() { _ = p.control.SetWriteDeadline(time.Now().Add(p.limit)) }

func (p *deadlineWriter) Write(data []byte) (int, error) {
	p.extend()
	return p.ResponseWriter.Write(data)
}

// Flush writes the buffered data, with a deadline of its own.
func (p *deadlineWriter) Flush() {
	p.extend()
	_ = p.control.Flush()
}

// Unwrap returns the underlying writer, for http.ResponseController.
func (p *deadlineWriter) Unwrap() http.ResponseWriter { return p.ResponseWriter }

// timedBody clears the read deadline at the end of the body. From then on, the server reads the
// connection only to detect a disconnected client.
type timedBody struct {
	io.ReadCloser
	control *http.ResponseController
}

func (t *timedBody) Read(p []byte) (int, error) {
	n, err := t.ReadCloser.Read(p)
	if errors.Is(err, io.EOF) {
		_ = t.control.SetReadDeadline(time.Time{})
	}
	return n, err
}
