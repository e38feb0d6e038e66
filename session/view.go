package session

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/formats/secret"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/usage"
)

// closeWait is how long Close waits for calls in progress.
const closeWait = time.Second

// View serves the live view of runs on this machine, and the cluster API with each run as a job.
// Runs are added through Options.View, and remain after they end.
type View struct {
	// Address is the HOST:PORT that clients use.
	Address string
	// Token is a token for this view alone. On loopback under Linux it admits only the processes of
	// this user and of root, so it may be logged. The user's own commands need none there.
	Token string
	// Program is the command that the page suggests; the default is "simnode". Set it before a run
	// is added.
	Program string

	link   api.Link
	server *api.Server
	manual atomic.Pointer[http.Handler]
	// ready is called when there is a run to show. Only its first call has an effect.
	ready   func()
	shows   atomic.Bool
	working sync.WaitGroup
	// life is the context of the runs that clients start. Close ends it.
	life context.Context
	end  context.CancelFunc
	// settingUp is held while such a run is set up.
	settingUp sync.Mutex
	// stays counts the calls by which hidden pages keep the view in use.
	stays atomic.Int32

	mu   sync.Mutex
	jobs []*viewJob
	// lastID is the number of the newest job, which may have been discarded.
	lastID int
	// users is the number of calls in progress.
	users int
	// used is when the last call ended.
	used time.Time
}

// OpenView listens on HOST:PORT, HOST, :PORT or PORT. The default host is loopback, and the default
// port that of the API or, if that is taken, a free one. Unless it is nil, ready is called before
// the first event of the first run.
func OpenView(address string, ready func(*View)) (*View, error) {
	return openView(address, ready, func(v *View) api.Config { return api.Config{Backend: viewBackend{v: v}} })
}

func openView(address string, ready func(*View), configOf func(*View) api.Config) (*View, error) {
	token, err := secret.ServerToken()
	if err != nil {
		return nil, usage.Wrap(err)
	}
	l, err := listen(address)
	if err != nil {
		return nil, usage.Errorf("the view cannot listen on %q: %w; specify another HOST:PORT, or port 0 for a free one", address, err)
	}
	at := l.Addr().(*net.TCPAddr)
	v := &View{Address: at.String()}
	access := api.Access{UserToken: token}
	if at.IP.IsLoopback() {
		v.link = api.NewLink()
		v.Token = v.link.Own
		access.Link = v.link
	} else {
		v.Token = rand.Text()
		v.link = api.Link{Own: v.Token, Shared: v.Token}
		if access.Tokens, err = api.ParseTokens([]byte("operate " + v.Token)); err != nil {
			return nil, cmp.Or(err, l.Close())
		}
	}
	if at.IP.IsUnspecified() {
		host, _ := os.Hostname()
		v.Address = net.JoinHostPort(cmp.Or(host, "localhost"), strconv.Itoa(at.Port))
	}
	v.ready = sync.OnceFunc(func() {
		if v.shows.Store(true); ready != nil {
			ready(v)
		}
	})
	v.life, v.end = context.WithCancel(context.Background())
	config := configOf(v)
	config.Access = access
	v.server = api.New(config)
	v.working.Go(func() { _ = v.server.Serve(l) }) // a listener that fails must not end a run
	return v, nil
}

func listen(address string) (net.Listener, error) {
	host, port, err := net.SplitHostPort(address)
	switch {
	case err == nil:
	case strings.Trim(address, "0123456789") == "":
		port = address
	default:
		host = strings.Trim(address, "[]")
	}
	host = cmp.Or(host, "127.0.0.1")
	if port == "" {
		if l, err := net.Listen("tcp", net.JoinHostPort(host, strconv.Itoa(api.DefaultPort))); err == nil {
			return l, nil
		}
		port = "0"
	}
	return net.Listen("tcp", net.JoinHostPort(host, port))
}

// URL returns the address of the page, with the token.
func (v *View) URL() string { return "http://" + v.Address + "/#token=" + v.Token }

// URLFor returns the address of the page for printing to w. If w is a terminal, or a file that
// URLFor can make private, the address admits whoever it is handed to. Otherwise it is URL.
func (v *View) URLFor(w io.Writer) string {
	return "http://" + v.Address + "/#token=" + v.link.TokenFor(w)
}

// Shows reports whether the view has a run to show. It has none after a run that failed to start.
func (v *View) Shows() bool { return v.shows.Load() }

// Idle returns the time since a client last read, steered or watched a run through the view, or
// Forever if none ever has.
func (v *View) Idle() time.Duration {
	v.mu.Lock()
	defer v.mu.Unlock()
	switch {
	case v.users > 0:
		return 0
	case v.used.IsZero():
		return Forever
	}
	return time.Since(v.used)
}

// Revisited reports whether somebody has taken a run back after its end, and not yet to the end
// again. A run that was told to stop does not count, since whoever stopped it waits for the exit.
func (v *View) Revisited(ctx context.Context) bool {
	return slices.ContainsFunc(v.list(), func(j *viewJob) bool {
		r := j.run
		if r.ended.Err() == nil || errors.As(r.err, new(*StoppedError)) || (r.summary != nil && r.summary.Interrupted) || !j.viewer().Steers() {
			return false
		}
		s, err := j.viewer().State(ctx)
		// The replay of a failed run never ends: it comes to rest at the failure.
		return err == nil && s.Phase != view.Ended && (s.Now.Seconds < s.Reached.Seconds || s.Last != nil)
	})
}

// use counts a call as in progress until done is called.
func (v *View) use() (done func()) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.users++
	return func() {
		v.mu.Lock()
		defer v.mu.Unlock()
		v.users, v.used = v.users-1, time.Now()
	}
}

// add adds a run and gives it the next job ID.
func (v *View) add(j *viewJob) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.lastID++
	j.id, j.added = fmt.Sprintf("job-%d", v.lastID), time.Now()
	v.jobs = append(v.jobs, j)
}

func (v *View) list() []*viewJob {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.jobs
}

// Close stops serving and ends all replays, and the runs that clients have started. Call it when
// the other runs have ended.
func (v *View) Close() {
	ctx, cancel := context.WithTimeout(context.Background(), closeWait)
	defer cancel()
	v.end()
	_ = v.server.Shutdown(ctx) // calls that are unfinished by then are cut off
	for _, j := range v.runAgain() {
		_, _ = j.run.Wait(ctx) // it has no files to complete
	}
	for _, j := range v.list() {
		j.close()
	}
	v.working.Wait()
}
