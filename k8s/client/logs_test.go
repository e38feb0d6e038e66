package client

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
)

// kubelet serves the log of the running pod "a" through send, which is given the number of the
// request and the text that it asks for. Lines have the form "SECONDS TEXT".
func (s *server) kubelet(lines []string, send func(w http.ResponseWriter, r *http.Request, n int, text string)) {
	var requests atomic.Int32
	s.before = func(w http.ResponseWriter, r *http.Request, key string) bool {
		if key != "pods/a/log" {
			return false
		}
		since, _ := time.Parse(time.RFC3339, r.FormValue("sinceTime"))
		text := ""
		for _, line := range lines {
			seconds, rest, _ := strings.Cut(line, " ")
			after, _ := time.ParseDuration(seconds + "s")
			if at := time.Unix(1e9, 0).Add(after); !at.Before(since.Truncate(time.Second)) {
				text += at.UTC().Format(time.RFC3339Nano) + " " + rest + "\n"
			}
		}
		send(w, r, int(requests.Add(1)), text)
		return true
	}
	s.start(Created)
	s.setPod(pod("a", 0, "n1", process("running", object{})))
}

func (s *server) exit(name string, code int) {
	s.setPod(pod(name, 0, "n1", process("terminated", object{"exitCode": code})))
}

func (s *server) followLog() (lines []string, err error) {
	err = s.Logs(s.t.Context(), "town", 0, true, func(line string) error {
		lines = append(lines, line)
		return nil
	})
	return lines, err
}

// The stream is cut after each of its bytes in turn, with and without an error.
//
//simnode:race kubernetes
func TestLogsNeitherRepeatNorLoseLines(t *testing.T) {
	log := []string{"0.5 one", "0.5 one", "3.001 out", "2.999 err", "3.001 ", "9 last"}
	for _, abort := range []bool{false, true} {
		for _, step := range []int{1, 17, 100} {
			s := newServer(t)
			s.kubelet(log, func(w http.ResponseWriter, _ *http.Request, n int, text string) {
				if n*step > 250 {
					s.exit("a", 0)
				}
				fmt.Fprint(w, text[:min(n*step, len(text))])
				if w.(http.Flusher).Flush(); abort && n*step < len(text) {
					panic(http.ErrAbortHandler)
				}
			})
			if lines, err := s.followLog(); err != nil || !slices.Equal(lines, []string{"one", "one", "out", "err", "", "last"}) {
				t.Errorf("abort %t, step %d: %q, %v", abort, step, lines, err)
			}
		}
	}
}

func TestLogsGoOnAfterARotation(t *testing.T) {
	s := newServer(t)
	s.kubelet([]string{"0.1 old", "0.2 new"}, func(w http.ResponseWriter, _ *http.Request, n int, text string) {
		if n == 2 {
			s.exit("a", 0)
		}
		fmt.Fprint(w, strings.SplitAfter(text, "\n")[min(n-1, 1)])
	})
	if lines, err := s.followLog(); err != nil || !slices.Equal(lines, []string{"old", "new"}) {
		t.Errorf("%q, %v", lines, err)
	}
}

// The first stream brings a line and then stays open, like that of a lost machine.
func TestLogsEnd(t *testing.T) {
	replace := func(s *server) { s.exit("b", 0) }
	for name, c := range map[string]struct {
		event func(*server)
		// later is the status of the later requests.
		later int
		lines []string
		err   string
	}{
		"done":        {func(s *server) { s.exit("a", 0) }, 200, []string{"first"}, ""},
		"job failed":  {func(s *server) { s.exit("a", 1); s.end("Failed", "") }, 200, []string{"first"}, ""},
		"job deleted": {func(s *server) { s.locked(func() { delete(s.objects, "jobs/town") }) }, 404, []string{"first"}, ""},
		"another job": {func(s *server) { s.set("jobs/town", "metadata.uid", "other") }, 404, []string{"first"}, ""},
		"pod deleted": {func(s *server) { s.locked(func() { delete(s.objects, "pods/a") }); replace(s) }, 404, []string{"first", "second"}, ""},
		"replaced":    {func(s *server) { s.exit("a", 137); replace(s) }, 500, []string{"first", "second"}, ""},
		"lost":        {func(s *server) { s.end("Failed", "") }, 500, []string{"first"}, "the rest of the log of pod a cannot be read"},
		"forbidden":   {func(s *server) { s.exit("a", 1) }, 403, []string{"first"}, "administrator"},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "done" && name != "replaced" {
				tier.Full(t)
			}
			t.Parallel()
			s := newServer(t)
			s.silence, s.logs["b"] = time.Second, "second\n"
			s.kubelet([]string{"1 first"}, func(w http.ResponseWriter, r *http.Request, n int, text string) {
				if n > 1 {
					w.WriteHeader(c.later)
				}
				fmt.Fprint(w, text)
				if w.(http.Flusher).Flush(); n == 1 {
					c.event(s)
					<-r.Context().Done()
				}
			})
			lines, err := s.followLog()
			if !slices.Equal(lines, c.lines) || (err == nil) != (c.err == "") || !strings.Contains(fmt.Sprint(err), c.err) {
				t.Errorf("%q, %v", lines, err)
			}
		})
	}
}

func TestLogsHaveTheLastWordsOfAPodWhoseJobHasFailed(t *testing.T) {
	s := newServer(t)
	s.kubelet([]string{"1 first", "2 last"}, func(w http.ResponseWriter, _ *http.Request, n int, text string) {
		if n < 2*logAttempts {
			text = strings.SplitAfter(text, "\n")[0]
		} else {
			s.exit("a", 75)
		}
		fmt.Fprint(w, text)
	})
	s.end("Failed", "")
	if lines, err := s.followLog(); err != nil || !slices.Equal(lines, []string{"first", "last"}) {
		t.Errorf("%q, %v", lines, err)
	}
}

func TestLogsWaitForAKubeletThatIsAway(t *testing.T) {
	s := newServer(t)
	s.kubelet([]string{"1 back"}, func(w http.ResponseWriter, _ *http.Request, n int, text string) {
		if n < 3*logAttempts {
			w.WriteHeader(http.StatusInternalServerError)
			return
		}
		s.exit("a", 0)
		fmt.Fprint(w, text)
	})
	lines, err := s.followLog()
	if err != nil || !slices.Equal(lines, []string{"back"}) || len(s.said) != 1 ||
		!strings.Contains(s.said[0], "the log of pod a cannot be read; retrying") {
		t.Errorf("%q, %v; said %q", lines, err, s.said)
	}
}

//simnode:race kubernetes
func TestLogsEndWithTheirReader(t *testing.T) {
	s := newServer(t)
	s.kubelet([]string{"1 first"}, func(w http.ResponseWriter, _ *http.Request, _ int, text string) { fmt.Fprint(w, text) })
	if err := s.Logs(t.Context(), "town", 0, true, func(string) error { return io.ErrClosedPipe }); !errors.Is(err, io.ErrClosedPipe) {
		t.Error(err)
	}
}
