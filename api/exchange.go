package api

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/participant"
)

// This file holds the route of a job's participants.

const (
	exchangeCall = "/exchange"
	// maxExchangeBody leaves room for the inputs that one request can put into the journal.
	maxExchangeBody = 7 << 20
)

// NotRunning tells a participant that its job is queued, being set up or suspended, which may last
// for any time. Client.Exchange repeats the request.
type NotRunning struct{ Text string }

func (e *NotRunning) Error() string { return e.Text }

// isJobCall reports whether path is that of a call to any job.
func isJobCall(path, call string) bool {
	return strings.HasPrefix(path, pathJobs) && strings.HasSuffix(path, call)
}

func (s *Server) exchange(w http.ResponseWriter, r *http.Request) {
	var q participant.Request
	if !decodeBody(w, r, &q) {
		return
	}
	ctx, cancel := s.streaming(r.Context())
	defer cancel()
	job := r.PathValue("job")
	var reply *participant.Reply
	err := s.checkMayTakePart(ctx, job, q.Describe)
	if err == nil {
		reply, err = s.config.Backend.Exchange(ctx, job, q)
	}
	// A participant may call thousands of times a second, so only its first and last call are
	// logged.
	action := ""
	switch {
	case q.Leave || q.Lost:
		action = "leave"
	case q.Describe:
		action = "join"
	}
	if action != "" && !errors.As(err, new(*NotRunning)) && !isTransient(ExchangeError(err)) {
		s.logChange(ctx, "Exchange", err, "job", clip(job), "participant", clip(q.Participant), "action", action)
	}
	s.answer(ctx, w, "Exchange", reply, err)
}

// decodeBody reads the JSON of a request. If it cannot, it sends the response and returns false.
func decodeBody(w http.ResponseWriter, r *http.Request, q any) bool {
	d := json.NewDecoder(r.Body)
	d.DisallowUnknownFields()
	err := d.Decode(q)
	if err == nil {
		if _, err = d.Token(); err == io.EOF {
			return true
		} else if err == nil {
			err = errors.New("unexpected text after the JSON object")
		}
	}
	if errors.As(err, new(*http.MaxBytesError)) {
		plain(w, http.StatusBadRequest, "the request is larger than 7 MiB: send its inputs in several requests")
	} else {
		plain(w, http.StatusBadRequest, "cannot read the request: "+err.Error())
	}
	return false
}

// answer sends a reply as JSON, or err as a line of text.
func (s *Server) answer(ctx context.Context, w http.ResponseWriter, call string, reply any, err error) {
	var data []byte
	if err == nil {
		data, err = json.Marshal(reply)
	}
	switch {
	case errors.As(err, new(*NotRunning)):
		plain(w, http.StatusTooEarly, err.Error())
	case err != nil:
		s.plainError(ctx, w, call, ExchangeError(err))
	default:
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("X-Content-Type-Options", "nosniff")
		_, _ = w.Write(append(data, '\n')) // a client that was disconnected will retry
	}
}

// plainError sends the error of a plain HTTP call. An unexpected error is only logged.
func (s *Server) plainError(ctx context.Context, w http.ResponseWriter, call string, err error) {
	switch e, ok := errors.AsType[*Error](err); {
	case ok:
		plain(w, httpStatus(e.Kind), e.Text)
	case ctx.Err() != nil:
		plain(w, httpStatus(Unavailable), "the server is shutting down")
	default:
		s.log.Error("API call failed", "call", call, "error", err)
		plain(w, http.StatusInternalServerError, errInternal.Error())
	}
}

// ExchangeError turns a *participant.Error into an *Error, and leaves other errors as they are.
func ExchangeError(err error) error {
	e, ok := errors.AsType[*participant.Error](err)
	switch {
	case !ok:
		return err
	case e.Temporary:
		return &Error{Unavailable, e.Text}
	case e.Invalid:
		return &Error{Invalid, e.Text}
	}
	return &Error{Conflict, e.Text}
}

// ParticipantError is the reverse of ExchangeError. It also counts a node that cannot be reached as
// temporary, unless TLS is the cause.
func ParticipantError(err error) error {
	e, told := errors.AsType[*Error](err)
	switch u, lost := errors.AsType[*Unreachable](err); {
	case lost && u.Misconfigured():
	case isTransient(err):
		return &participant.Error{Text: err.Error(), Temporary: true}
	case told && (e.Kind == Invalid || e.Kind == Conflict):
		return &participant.Error{Text: e.Text, Invalid: e.Kind == Invalid}
	}
	return err
}

// Exchange sends a request of a participant to a job. While the job is queued, being set up or
// suspended, it waits until ctx is done. The error is a *participant.Error if the job refuses the
// request or no node can serve it at the moment.
func (c *Client) Exchange(ctx context.Context, job string, q participant.Request) (*participant.Reply, error) {
	reply := new(participant.Reply)
	if err := c.post(ctx, job, exchangeCall, &q, reply); err != nil {
		return nil, ParticipantError(err)
	}
	return reply, nil
}

// post makes a call to a job that is safe to repeat.
func (c *Client) post(ctx context.Context, job, call string, q, reply any) error {
	body, err := json.Marshal(q)
	if err != nil {
		return Errorf(Invalid, "the request cannot be sent: %v", err)
	}
	var data []byte
	early := false
	ask := func(node *endpoint) error {
		ctx, cancel := context.WithTimeout(ctx, c.options.Call)
		defer cancel()
		status, text, err := c.fetch(ctx, http.MethodPost, node.url+pathJobs+url.PathEscape(job)+call, bytes.NewReader(body))
		data, early = text, status == http.StatusTooEarly
		if early {
			return nil
		}
		return err
	}
	for range wait.Poll(ctx, probeInterval) {
		// Probing the nodes before every call would take longer than the call.
		done, err := c.try(ctx, c.nodes[c.last.Load()], reads, ask)
		if !done && len(c.nodes) > 1 {
			err = c.each(ctx, reads, ask)
		}
		if err != nil {
			return err
		}
		if !early {
			return json.Unmarshal(data, reply)
		}
	}
	return ctx.Err()
}
