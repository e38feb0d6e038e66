package lockstep

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"runtime"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/wait"
)

const (
	// watchEvery is the interval at which a long request is noticed.
	watchEvery = 50 * time.Millisecond
	// stuckAfterInterrupt replaces Config.StuckAfter for a request that should have stopped.
	stuckAfterInterrupt = time.Second
	// leaveWithin is the time that participants get once the server ends.
	leaveWithin = 4 * time.Second
)

// watch looks after long requests until the server ends: it reads on for them, so that an interrupt
// and the end of the stream are seen, and says where one is stuck.
func (s *server) watch() {
	var request, progress uint64
	since, told := time.Now(), false
	for tick := time.Tick(watchEvery); wait.For(s.life, tick); {
		s.mu.Lock()
		long := s.current != 0 && s.current == request
		patience := cmp.Or(s.StuckAfter, 10*time.Second)
		request = s.current
		if long && s.ahead == nil {
			s.ahead = make(chan frame, 16)
			go s.readAhead(s.ahead)
		}
		if s.ctx.Err() != nil {
			patience = min(patience, stuckAfterInterrupt)
		}
		s.mu.Unlock()
		if now := s.progress.Load(); !long || now != progress {
			progress = now
			since = time.Now()
			told = false
		} else if waited := time.Since(since); !told && waited >= patience {
			s.Notify(fmt.Sprintf("no progress for %v: %s", waited.Round(time.Second), s.hindrance()))
			told = true
		}
	}
}

// readAhead reads interrupts, and then one other request.
func (s *server) readAhead(ahead chan<- frame) {
	for {
		f := readFrame(s.in, nil)
		if f.err != nil {
			s.end(f.err)
		} else if f.kind == echoFrame {
			s.mu.Lock()
			s.interrupt()
			s.mu.Unlock()
		}
		ahead <- f
		if f.kind != echoFrame || f.err != nil {
			return
		}
	}
}

// hindrance says what keeps the current request from getting on.
func (s *server) hindrance() string {
	if names := s.waitsFor.Load(); names != nil {
		if len(*names) == 0 {
			return "the run is paused, paced slowly, recovering, or in a long handler"
		}
		return "the run is waiting for participant " + strings.Join(*names, ", ")
	}
	all := make([]byte, 1<<20)
	stacks := strings.Split(string(all[:runtime.Stack(all, true)]), "\n\n")
	for _, caller := range []string{"lockstep.(*group).each.func", "lockstep.(*server).perform"} {
		for _, stack := range stacks {
			if strings.Contains(stack, caller) {
				return "the program is in " + innermost(stack)
			}
		}
	}
	return "the client is not reading its reply"
}

// innermost returns the first few places of a goroutine's stack that are outside the runtime.
func innermost(stack string) string {
	var places []string
	lines := strings.Split(stack, "\n")
	for i := 1; i+1 < len(lines) && len(places) < 3; i += 2 {
		function := lines[i][:max(strings.LastIndex(lines[i], "("), 0)]
		place := strings.TrimSpace(lines[i+1])
		place, _, _ = strings.Cut(place, " +0x")
		if !strings.HasPrefix(function, "runtime.") {
			places = append(places, fmt.Sprintf("%s (%s)", path.Base(function), path.Base(place)))
		}
	}
	return strings.Join(places, ", called by ")
}

// awaitSessions gives participants time to tell their runs that they are lost.
func (s *server) awaitSessions() {
	s.mu.Lock() // no session is added from here on
	left := wait.Go(s.sessions.Wait)
	s.mu.Unlock()
	wait.Within(context.Background(), leaveWithin, left)
}
