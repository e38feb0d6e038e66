package lockstep

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/simnode/simnode/internal/formats/secret"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// joined is a run of package session, of which the client is a participant.
type joined struct {
	server *server
	run    session.Run
	name   string
	client *participant.Client
	// own is set if the run lives in this process, and ends with the client's part.
	own bool
	// release frees the run, or the connection to it, and cannot be undone.
	release func()
	// goal is how far the run has been allowed to go. An interrupt cannot take that back.
	goal sim.Time
	// gone is set once the client has left.
	gone atomic.Bool
	// reached is the run's time in its last reply.
	reached       sim.Time
	subscriptions []*subscription
	summary       *summary.Summary
	// warnings are those that the client has not been given.
	warnings []string
}

// startSession starts a run in this process, or on nodes of this machine, and joins it.
func (s *server) startSession(c *call) (run, []string, error) {
	o, warnings := c.Session, make(chan []string, 1)
	// Some of a session's messages name the program, as the server's Notify does for all.
	notify := func(message string) { s.Notify(strings.TrimPrefix(message, s.Program+": ")) }
	options := session.Options{
		Models: s.Models, Program: s.Program, Notify: notify, Warn: func(w []string) { warnings <- w },
		File: s.Locate(c.Scenario), End: c.End, Set: c.Set, Seed: c.seedText(), Participants: []participant.Terms{{Name: ownName}},
		Regions: o.Regions, Workers: o.Workers, Nodes: o.Nodes, Out: o.Out, Data: o.Data, Resume: o.Resume, Pace: o.Pace, Record: o.Record,
	}
	if o.View != "" {
		view, err := session.OpenView(o.View, func(v *session.View) {
			s.Notify("view: " + v.URL())
			if !secret.HasToken() {
				s.Notify(secret.NoToken + ", so commands and simnode.join need the full address")
			}
		})
		if err != nil {
			return nil, nil, err
		}
		options.View = view
	}
	ctx, stop := context.WithCancel(s.life)
	run := session.Start(ctx, options)
	j := &joined{server: s, run: run, name: ownName, own: true, release: func() {
		stop()
		_, _ = run.Wait(context.Background())
		if options.View != nil {
			options.View.Close()
		}
	}}
	if err := j.join(); err != nil {
		switch result, cause := run.Wait(s.ctx); {
		case cause == nil && o.Resume && !result.Interrupted:
			loaded, _, err := s.load(c)
			if err != nil {
				return nil, nil, err
			}
			return finished{participant.Describe(loaded.Program), result}, nil, nil
		case cause != nil && !errors.Is(cause, session.ErrNotStarted):
			err = cause
		}
		return nil, nil, err
	}
	select {
	case w := <-warnings:
		return j, w, nil
	default:
		return j, nil, nil
	}
}

// attach joins a job of a cluster, or the run behind a view.
func (s *server) attach(c *call) (*joined, error) {
	run, release, err := s.Attach(s.ctx, c.Client, c.Job)
	if err != nil {
		return nil, err
	}
	j := &joined{server: s, run: run, name: c.Name, release: release}
	return j, j.join()
}

// join takes the participant's place, and sees to it that the run hears of the server's end.
func (j *joined) join() (err error) {
	s, release := j.server, j.release
	if j.client, err = session.Join(s.ctx, j.run, j.name); err != nil {
		release()
		return err
	}
	j.client.Redo()
	run := j.client.Run
	j.client.Run, j.goal = watched{j, run}, j.client.Now()
	// A resumed run starts at a checkpoint, and may end before it is back where the client was.
	if j.goal > 0 {
		if _, err := j.arrive(nil); err != nil {
			release()
			return err
		}
	}
	ctx, closed := context.WithCancel(s.life)
	done := make(chan struct{})
	j.release = func() {
		closed()
		<-done
	}
	part := func() {
		defer close(done)
		defer release()
		<-ctx.Done()
		if !j.own && !j.gone.Load() {
			ctx, cancel := context.WithTimeout(context.Background(), leaveWithin)
			defer cancel()
			// If the run cannot be told, it notices the silence.
			_, _ = run.Exchange(ctx, participant.Request{Participant: j.name, Lost: true})
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.life.Err() != nil {
		go part()
	} else {
		s.sessions.Go(part)
	}
	return nil
}

// watched tells the server how a run gets on.
type watched struct {
	*joined
	open participant.Run
}

// Exchange implements participant.Run.
func (w watched) Exchange(ctx context.Context, q participant.Request) (*participant.Reply, error) {
	w.server.waitsFor.CompareAndSwap(nil, new([]string))
	r, err := w.open.Exchange(ctx, q)
	if err != nil {
		return nil, err
	}
	w.server.waitsFor.Store(&r.Waiting)
	if r.Now != w.reached {
		w.reached = r.Now
		w.server.progress.Add(1)
	}
	return r, nil
}

func (j *joined) describe() *participant.Description { return j.client.Description }

func (j *joined) status() (now sim.Time, over bool) {
	if j.client.Over() {
		return j.client.Now(), true
	}
	return j.goal, false
}

// arrive sends the queued inputs, and waits for the run to reach the goal.
func (j *joined) arrive(q *node.ReadQuestion) (*participant.Step, error) {
	if j.gone.Load() {
		return nil, usage.Errorf("the participant has left the run to get its results: read entities and tables before the results")
	}
	step, err := j.client.AdvanceTo(j.server.ctx, j.goal, q)
	if err != nil {
		return nil, err
	}
	if step.Diverged {
		j.warnings = append(j.warnings, "the inputs at "+j.goal.String()+" differ from those that "+j.name+
			" had sent there before it rejoined: the earlier ones stay in effect, and these are added")
	}
	j.subscriptions = withoutClosed(j.subscriptions)
	for _, s := range j.subscriptions {
		if more := step.Rows[s.table]; more != nil {
			r := &s.rows
			r.Times = append(r.Times, more.Times...)
			r.Entities = append(r.Entities, more.Entities...)
			r.Data = append(r.Data, more.Data...)
		}
	}
	var refused refusal
	for _, r := range step.Refused {
		refused = append(refused, r.Reason)
	}
	if refused != nil {
		return nil, refused
	}
	return step, nil
}

func (j *joined) send(inputs []participant.Input) error {
	if j.client.Over() {
		return endedAt(j.client.Now())
	}
	if j.client.Now() < j.goal { // after an interrupt
		if _, err := j.arrive(nil); err != nil {
			return err
		}
	}
	for _, in := range inputs {
		j.client.Send(in)
	}
	_, err := j.arrive(nil)
	return err
}

func (j *joined) advance(t sim.Time) error {
	if j.client.Over() {
		return nil
	}
	j.goal = max(j.goal, min(t, j.client.Description.End))
	_, err := j.arrive(nil)
	return err
}

func (j *joined) read(q *node.ReadQuestion) (*node.Readings, error) {
	step, err := j.arrive(q)
	if err != nil {
		return nil, err
	}
	return step.Read, nil
}

func (j *joined) subscribe(to *subscription) error {
	if _, err := j.arrive(nil); err != nil {
		return err
	}
	if !slices.ContainsFunc(j.subscriptions, func(s *subscription) bool { return s.table == to.table }) {
		// Only the rows themselves tell the number of the next.
		r, err := j.client.Run.Exchange(j.server.ctx, participant.Request{Participant: j.name, Wait: true, Rows: []participant.RowsFrom{{Table: to.table}}})
		if err != nil {
			return err
		} else if len(r.Rows) != 1 {
			return errors.New("the run is recovering: subscribe again")
		}
		if err := j.client.Subscribe(to.table, r.Rows[0].First+int64(len(r.Rows[0].Times))); err != nil {
			return err
		}
	}
	j.subscriptions = append(j.subscriptions, to)
	return nil
}

// finish leaves a run that is over, and waits for its summary.
func (j *joined) finish() (err error) {
	if !j.client.Over() {
		return usage.Errorf("the run is at %v, and its digest and results are available only at the end: advance to the end first",
			j.goal)
	}
	if err = j.leave(); err == nil && j.summary == nil {
		j.summary, err = j.run.Wait(j.server.ctx)
	}
	return err
}

func (j *joined) leave() error {
	if j.gone.Load() {
		return nil
	}
	_, err := j.client.Leave(j.server.ctx)
	j.gone.Store(err == nil)
	return err
}

func (j *joined) outcome() (*outcome, error) {
	if err := j.finish(); err != nil {
		return nil, err
	}
	return outcomeOf(j.summary), nil
}

func (j *joined) results() (results, error) {
	if err := j.finish(); err != nil {
		return results{}, err
	}
	return resultsOf(j.summary), nil
}

func (j *joined) close(lost bool) error {
	defer j.release()
	switch {
	case j.own && j.client.Over():
		return j.finish()
	case j.own:
		stopping := j.run.Stop(j.server.ctx)
		_, err := j.run.Wait(j.server.ctx)
		if stopped, ok := errors.AsType[*session.StoppedError](err); ok {
			j.server.Notify(stopped.State)
			return nil
		}
		if lost || errors.Is(stopping, session.ErrEnded) { // an earlier call has reported why
			return nil
		}
		return cmp.Or(stopping, err)
	case lost:
		return nil
	}
	return j.leave()
}
