package cli

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/gofrs/flock"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/server"
)

const (
	// mostChildren is how many node processes a run starts at most.
	mostChildren = 64
	// childStart is how long a node process may take to start, childEnd to end before it is killed.
	childStart = 30 * time.Second
	childEnd   = 5 * time.Second
	// keptOutput is how much of a node process's last output is told when it fails.
	keptOutput = 4 << 10
)

// pack is the node processes of a run. They end when their standard input does, so that none stays behind
// however this process ends.
type pack struct {
	dir   string
	owner *flock.Flock // of dir
	token string
	// env is the environment of the nodes, args are the arguments that all have.
	env, args []string
	// letSleep undoes stayAwake; nil if nothing was done.
	letSleep func()
	// fetched says that the job's files have reached the output folder.
	fetched bool

	// mu guards what follows: a child that ends is replaced, and then none is once closed is set.
	mu       sync.Mutex
	children []*child
	closed   bool
}

// child is a node process.
type child struct {
	name   string
	cmd    *exec.Cmd
	stdin  io.Closer
	output *tail
	at     listening
	says   chan said
	// ended is closed when the process has ended, with err.
	ended chan struct{}
	err   error
	began time.Time
}

// startPack starts the node processes, with their data in a new folder within dir, or where temporary files
// go if dir is empty, and with further arguments. What it returns must be ended, also if there is an error.
func (r *nodesRun) startPack(ctx context.Context, dir string, args []string) (*pack, error) {
	p := &pack{token: rand.Text()}
	var err error
	if p.dir, p.owner, err = makeRunFolder(dir); err != nil {
		return p, err
	}
	tokens := filepath.Join(p.dir, tokensFile)
	if err := os.WriteFile(tokens, []byte("operate "+p.token+"\n"), 0o600); err != nil {
		return p, err
	}
	var key [32]byte
	_, _ = rand.Read(key[:]) // never fails
	p.env = append(os.Environ(), server.EnvGossipKey+"="+base64.StdEncoding.EncodeToString(key[:]), "SIMNODE_CLUSTER_NAME=run-"+strings.ToLower(rand.Text()))
	n := r.flags.nodes.n
	if r.options.Pace == 0 { // A run with a pace waits most of the time.
		p.letSleep = stayAwake(n)
	}
	p.args = append([]string{"node", "--temporary", "--output", "json", "--tokens", tokens, "--workers", strconv.Itoa(r.workersEach()),
		"--job-nodes", strconv.Itoa(n), "--log-level", "warn"}, args...)
	for i := range n {
		if err := ctx.Err(); err != nil {
			return p, err
		}
		c, err := p.startNode(i, n, anyPort, anyPort)
		if err != nil {
			return p, err
		}
		p.children = append(p.children, c)
		if i == 0 {
			if err := p.started(ctx, c); err != nil {
				return p, err
			}
		}
	}
	for _, c := range p.children[1:] {
		if err := p.started(ctx, c); err != nil {
			return p, err
		}
	}
	return p, nil
}

// anyPort is an address on this machine that is free.
const anyPort = "127.0.0.1:0"

// startNode starts the process of node i of n, to listen at the addresses. Others that were started are told to it.
func (p *pack) startNode(i, n int, bind, api string) (*child, error) {
	name := fmt.Sprintf("node-%0*d", len(strconv.Itoa(n)), i+1)
	args := append(slices.Clone(p.args), "--name", name, "--data", filepath.Join(p.dir, name), "--bind", bind, "--api", api)
	var others []string
	for k, c := range p.children {
		if k != i && c.at.Address != "" {
			others = append(others, c.at.Address)
		}
	}
	if len(others) > 0 {
		args = append(args, "--join", strings.Join(others, ","))
	}
	if i > 0 {
		// The first founds the cluster by itself, since nobody else could: the others wait for it.
		args = append(args, "--expect", strconv.Itoa(n))
	}
	return p.startChild(i, n, name, args)
}

// startChild starts this program as node i of n.
func (p *pack) startChild(i, n int, name string, args []string) (*child, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("cannot locate this executable to start the nodes: %w", err)
	}
	c := &child{name: name, cmd: exec.Command(self, args...), output: &tail{}, says: make(chan said, 1), ended: make(chan struct{}), began: time.Now()}
	c.cmd.Env, c.cmd.Stderr = p.env, c.output
	ownGroup(c.cmd) // Ctrl-C is for this process, which then stops the run in order.
	stdin, err := c.cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	c.stdin = stdin
	stdout, err := c.cmd.StdoutPipe()
	if err != nil {
		return nil, errors.Join(err, stdin.Close())
	}
	if err := startOn(i, n, c.cmd.Start); err != nil {
		return nil, fmt.Errorf("%s cannot be started: %w", name, err)
	}
	go c.attend(stdout)
	return c, nil
}

// attend reads where the node listens and waits for the end of the process.
func (c *child) attend(stdout io.Reader) {
	var at listening
	err := json.NewDecoder(io.LimitReader(stdout, keptOutput)).Decode(&at)
	c.says <- said{at, err}
	_, _ = io.Copy(io.Discard, stdout)
	c.err = c.cmd.Wait()
	close(c.ended)
}

// said is what a process says when it has started.
type said struct {
	at  listening
	err error
}

// started waits until a node listens.
func (p *pack) started(ctx context.Context, c *child) error {
	select {
	case says := <-c.says:
		if says.err == nil {
			p.mu.Lock()
			defer p.mu.Unlock()
			c.at = says.at
			return nil
		}
		_ = c.stdin.Close()
		select {
		case <-c.ended:
			return c.failure()
		case <-time.After(childEnd):
			return fmt.Errorf("%s did not report its address (%w): does this program's main function call cli.Main?", c.name, says.err)
		}
	case <-time.After(childStart):
		return fmt.Errorf("%s did not start within %v", c.name, childStart)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// kill ends a process at once, if it has not ended, and waits for that.
func (c *child) kill() {
	_ = c.cmd.Process.Kill()
	<-c.ended
}

// failure tells why a process has ended that should not have.
func (c *child) failure() error {
	why := "it exited"
	if c.err != nil {
		why = c.err.Error()
	}
	if said := strings.TrimSpace(c.output.text()); said != "" {
		why += "; its output:\n" + said
	}
	return fmt.Errorf("the process of %s is gone: %s", c.name, why)
}

// client asks the nodes.
func (p *pack) client() (*api.Client, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var addresses []string
	for _, c := range p.children {
		if c.at.API != "" { // it listens
			addresses = append(addresses, c.at.API)
		}
	}
	return api.NewClient(api.ClientOptions{Address: strings.Join(addresses, ","), Token: p.token, Patience: time.Second})
}

// end ends the node processes, waits for them and removes their folders. With kill they get no time to end in order.
func (p *pack) end(kill bool) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = true
	if p.letSleep != nil {
		p.letSleep()
	}
	for _, c := range p.children {
		_ = c.stdin.Close()
		if kill {
			_ = c.cmd.Process.Kill()
		}
	}
	patience := time.NewTimer(childEnd)
	defer patience.Stop()
	for _, c := range p.children {
		select {
		case <-c.ended:
			continue
		case <-patience.C:
			patience.Reset(0) // for the others too
		}
		c.kill()
	}
	if p.dir == "" {
		return nil
	}
	if err := errors.Join(p.owner.Close(), os.RemoveAll(p.dir)); err != nil {
		return fmt.Errorf("cannot remove the nodes' directory: %w", err)
	}
	return nil
}

// tail keeps the end of what is written to it.
type tail struct {
	mu   sync.Mutex
	data []byte
}

// Write implements io.Writer.
func (t *tail) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.data = append(t.data, p...)
	if over := len(t.data) - keptOutput; over > 0 {
		t.data = append(t.data[:0], t.data[over:]...)
	}
	return len(p), nil
}

func (t *tail) text() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return string(bytes.ToValidUTF8(t.data, []byte("?")))
}
