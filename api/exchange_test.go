package api

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"net"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/participant"
)

// exchanger refuses participants as their names say, and makes "early" wait twice.
type exchanger struct {
	*fake
	early atomic.Int32
}

func refusals() map[string]*participant.Error {
	return map[string]*participant.Error{
		"invalid": {Text: "never", Invalid: true}, "temporary": {Text: "later", Temporary: true}, "refused": {Text: "no"},
	}
}

func (x *exchanger) Exchange(_ context.Context, _ string, q participant.Request) (*participant.Reply, error) {
	if e := refusals()[q.Participant]; e != nil {
		return nil, e
	}
	if q.Participant == "early" && x.early.Add(1) < 3 {
		return nil, &NotRunning{"queued"}
	}
	return &participant.Reply{Now: q.Until, Next: uint64(len(q.Inputs))}, nil
}

func TestClassesOfErrorsReachAParticipant(t *testing.T) {
	var log bytes.Buffer
	s, address := serve(t, Config{Backend: &exchanger{fake: newFake()}, Access: Access{UserToken: userToken}, Log: slog.New(slog.NewTextHandler(&log, nil))})
	c := newTestClient(t, ClientOptions{Address: address})
	for name, want := range refusals() {
		_, err := c.Exchange(t.Context(), "job-1", participant.Request{Participant: name})
		if !reflect.DeepEqual(err, want) {
			t.Errorf("%s: %#v", name, err)
		}
	}
	q := participant.Request{Participant: "early", Until: 7, Describe: true, Inputs: make([]participant.Input, 5000)}
	if r, err := c.Exchange(t.Context(), "job-1", q); err != nil || r.Now != 7 || r.Next != 5000 {
		t.Errorf("%+v, %v", r, err)
	}
	if err := s.Shutdown(t.Context()); err != nil && !errors.Is(err, net.ErrClosed) {
		t.Fatal(err)
	}
	if text := log.String(); strings.Count(text, "\n") != 1 || !strings.Contains(text, "participant=early action=join") {
		t.Errorf("the log has more than the joining:\n%s", text)
	}
	_, err := c.Exchange(t.Context(), "job-1", q)
	if e, ok := errors.AsType[*participant.Error](err); !ok || !e.Temporary {
		t.Errorf("without a server: %#v", err)
	}
}

func TestCallsOfParticipantsAreGuarded(t *testing.T) {
	_, address := serve(t, Config{Backend: &exchanger{fake: newFake()}, Access: Access{Tokens: testTokens(t)}})
	const good = `{"participant": "pilot"}`
	for _, c := range []struct {
		call, body, token, origin string
		code                      int
		text                      string
	}{
		{exchangeCall, good, operateToken, "", 200, `"now_ns":0`},
		{exchangeCall, good, readToken, "", 403, "requires role operate"},
		{relayCall, good, readToken, "", 403, "requires role operate"},
		{relayCall, good, operateToken, "", 404, "not a node of a local run"},
		{exchangeCall, good, "wrong", "", 401, "invalid token"},
		{exchangeCall, good, operateToken, "cross-site", 403, "cross-origin"},
		{exchangeCall, `{"until": 1}`, operateToken, "", 400, `unknown field "until"`},
		{exchangeCall, good + good, operateToken, "", 400, "unexpected text after"},
		{exchangeCall, strings.Repeat(" ", maxExchangeBody) + good, operateToken, "", 400, "larger than 7 MiB"},
	} {
		code, text, _ := ask(t, "POST", "http://"+address+"/jobs/job-1"+c.call, c.body, "Authorization", "Bearer "+c.token, "Sec-Fetch-Site", c.origin)
		if code != c.code || !strings.Contains(text, c.text) {
			t.Errorf("%s %.40q: %d %s", c.call, c.body, code, text)
		}
	}
}

func TestParticipantsTravelInASpec(t *testing.T) {
	spec := control.Spec{Participants: []participant.Terms{{Name: "a", Silence: time.Microsecond}, {Name: "b", Release: true}}}
	if got := fromSpec(toSpec(spec)); !reflect.DeepEqual(got, spec) {
		t.Errorf("%+v", got)
	}
	for want, bad := range map[string]control.Spec{
		"a sweep cannot have participants": {Sweep: true, Participants: spec.Participants},
		"specified twice":                  {Participants: append(spec.Participants, spec.Participants...)},
	} {
		if err := checkSubmission(Submission{Spec: bad}); err == nil || err.Kind != Invalid || !strings.Contains(err.Text, want) {
			t.Errorf("%v, not %s", err, want)
		}
	}
}
