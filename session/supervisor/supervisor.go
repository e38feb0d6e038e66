// Package supervisor is part of the engine, and is not meant for use outside simnode.
// Its API may change in any release.
//
// It runs a temporary cluster of node processes on this machine, and restarts those
// that exit. The nodes are this executable, so its main function must call cli.Main.
package supervisor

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

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/filelock"
	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/base/wait"
)

const (
	// MaxNodes is the maximum number of node processes of a run.
	MaxNodes = 64
	// childStartTimeout is how long a node process may take to start.
	childStartTimeout = 30 * time.Second
	// childExitTimeout is how long it may take to exit before it is killed.
	childExitTimeout = 5 * time.Second
	// keptOutput is the number of bytes of a node's last output that are reported when it fails.
	keptOutput = 4 << 10
)

// Cluster is the set of node processes of a run. They exit when their standard input closes, so
// that none outlives this process, however it ends.
type Cluster struct {
	dir   string
	owner *filelock.Lock // the lock on dir
	token string
	// env is the environment of the nodes, and args holds their common arguments.
	env, args []string
	// labels holds the labels of each node.
	labels []string
	// letSleep undoes stayAwake. It is nil if that was not called.
	letSleep func()
	// spin is Orders.Spin.
	spin bool
	// profile is Options.Profile.
	profile string

	// mu guards children and closed. A child that exits is replaced, unless closed is set.
	mu       sync.Mutex
	children []*child
	closed   bool
}

// child is a node process.
type child struct {
	name      string
	cmd       *exec.Cmd
	stdin     io.WriteCloser
	output    *tail
	at        Address
	announced chan announcement
	// ended is closed when the process has exited and err is set.
	ended chan struct{}
	err   error
	began time.Time
}

// TicketVariable is the environment variable in which a node gets Options.Ticket.
const TicketVariable = "SIMNODE_RUN_TICKET"

// UnableWait is how long a run waits when its last node cannot continue. It is short because a node
// that exits is restarted at once, and all have the same disk.
const UnableWait = 10 * time.Second

// Options describes the nodes.
type Options struct {
	// Nodes is the number of nodes, and Workers the number of workers per node.
	Nodes, Workers int
	// Paced is set if the nodes will mostly wait, so that the processors may sleep.
	Paced bool
	// Ticket is passed to the nodes for saved.Join.
	Ticket string
	// Labels holds the labels of each node, separated by commas, with a space between two nodes.
	Labels string
	// Profile, unless empty, starts the names of the nodes' CPU profiles. A killed node writes none.
	Profile string
	// PagingDir is empty unless the nodes page.
	PagingDir paging.Dir
}

// Address is what a node prints when it has started.
type Address struct {
	Name    string `json:"name"`
	Address string `json:"address"`
	API     string `json:"api"`
}

// New returns a cluster without nodes, and creates its directory in parent, or in the system's
// temporary directory if parent is empty.
func New(parent string) (p *Cluster, err error) {
	p = &Cluster{token: rand.Text()}
	p.dir, p.owner, err = makeDir(parent)
	return p, err
}

// Dir returns the cluster's directory, which is removed with all its content however the run ends.
func (p *Cluster) Dir() string { return p.dir }

// Start starts the nodes and waits until they listen. Stop must be called even if it fails.
func (p *Cluster) Start(ctx context.Context, o Options) error {
	var key [32]byte
	_, _ = rand.Read(key[:]) // never fails
	p.env = append(os.Environ(), TicketVariable+"="+o.Ticket, limits.SharedBy(o.Nodes), "SIMNODE_TOKENS=",
		"SIMNODE_GOSSIP_KEY="+base64.StdEncoding.EncodeToString(key[:]), "SIMNODE_CLUSTER_NAME=run-"+strings.ToLower(rand.Text()))
	n := o.Nodes
	p.profile = o.Profile
	p.labels = strings.Split(o.Labels, " ")
	if !o.Paced {
		p.letSleep, p.spin = stayAwake(n), n <= limits.Processors()
	}
	p.args = []string{"node", "--temporary", "--output", "json", "--workers", strconv.Itoa(o.Workers),
		"--job-nodes", strconv.Itoa(n), "--log-level", "warn"}
	if o.PagingDir != "" {
		p.args = append(p.args, "--paging-dir", string(o.PagingDir))
	}
	for i := range n {
		if err := ctx.Err(); err != nil {
			return err
		}
		c, err := p.startNode(i, n, anyPort, anyPort)
		if err != nil {
			return err
		}
		p.children = append(p.children, c)
	}
	p.order(p.children[0])
	if err := p.awaitListening(ctx, p.children[0]); err != nil {
		return err
	}
	for _, c := range p.children[1:] {
		p.order(c)
	}
	for _, c := range p.children[1:] {
		if err := p.awaitListening(ctx, c); err != nil {
			return err
		}
	}
	return nil
}

// anyPort is the listen address for a free loopback port.
const anyPort = "127.0.0.1:0"

// startNode starts the process of node i of n on the given listen addresses. It waits for order.
func (p *Cluster) startNode(i, n int, bind, api string) (*child, error) {
	name := nodeName(i, n)
	args := append(slices.Clone(p.args), "--name", name, "--data", filepath.Join(p.dir, name), "--bind", bind, "--api", api)
	if i < len(p.labels) && p.labels[i] != "" {
		args = append(args, "--label", p.labels[i])
	}
	if i > 0 {
		// The first node founds the cluster alone, since the others join only once it listens.
		args = append(args, "--expect", strconv.Itoa(n))
	}
	return p.startChild(i, n, name, args)
}

// startChild starts this program as node i of n.
func (p *Cluster) startChild(i, n int, name string, args []string) (*child, error) {
	cmd, err := version.Command(args...)
	if err != nil {
		return nil, fmt.Errorf("%s cannot be started: %w", name, err)
	}
	c := &child{
		name:      name,
		cmd:       cmd,
		output:    &tail{},
		announced: make(chan announcement, 1),
		ended:     make(chan struct{}),
		began:     time.Now(),
	}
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
	go c.monitor(stdout)
	return c, nil
}

// monitor reads the addresses that the node prints, and waits for its process to exit.
func (c *child) monitor(stdout io.Reader) {
	var at Address
	err := json.NewDecoder(io.LimitReader(stdout, keptOutput)).Decode(&at)
	c.announced <- announcement{at, err}
	_, _ = io.Copy(io.Discard, stdout)
	c.err = c.cmd.Wait()
	close(c.ended)
}

// announcement is the outcome of reading the addresses that a node prints at its start.
type announcement struct {
	at  Address
	err error
}

// awaitListening waits until a node listens.
func (p *Cluster) awaitListening(ctx context.Context, c *child) error {
	select {
	case announced := <-c.announced:
		if announced.err == nil {
			p.mu.Lock()
			defer p.mu.Unlock()
			c.at = announced.at
			return nil
		}
		_ = c.stdin.Close()
		select {
		case <-c.ended:
			return c.failure()
		case <-time.After(childExitTimeout):
			return fmt.Errorf("%s did not report its address (%w): does this program's main function call cli.Main?", c.name, announced.err)
		}
	case <-time.After(childStartTimeout):
		return fmt.Errorf("%s did not start within %v", c.name, childStartTimeout)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// kill kills a process, if it is still running, and waits for it to exit.
func (c *child) kill() {
	_ = c.cmd.Process.Kill()
	<-c.ended
}

// failure returns the error for a process that exited unexpectedly.
func (c *child) failure() error {
	why := "it exited"
	if c.err != nil {
		why = c.err.Error()
	}
	if lastOutput := strings.TrimSpace(c.output.text()); lastOutput != "" {
		why += "; its output:\n" + lastOutput
	}
	return fmt.Errorf("the process of %s has exited: %s", c.name, why)
}

// client returns an API client for the nodes.
func (p *Cluster) client() (*api.Client, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var addresses []string
	for _, c := range p.children {
		if c.at.API != "" { // the node is listening
			addresses = append(addresses, c.at.API)
		}
	}
	return api.NewClient(api.ClientOptions{Address: strings.Join(addresses, ","), Token: p.token, Patience: time.Second})
}

// Kill kills the process of a node, which Watch then restarts.
func (p *Cluster) Kill(name string) {
	for _, c := range p.list() {
		if c.name == name {
			c.kill()
		}
	}
}

// Stop ends the nodes and waits for them. With kill, they get no time to shut down.
func (p *Cluster) Stop(kill bool) {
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
	patience, cancel := context.WithTimeout(context.Background(), childExitTimeout) // for all nodes
	defer cancel()
	for _, c := range p.children {
		if !wait.For(patience, c.ended) {
			c.kill()
		}
	}
}

// Close removes Dir.
func (p *Cluster) Close() error {
	if err := errors.Join(p.owner.Close(), os.RemoveAll(p.dir)); err != nil {
		return fmt.Errorf("cannot remove the nodes' directory: %w", err)
	}
	return nil
}

// tail is a writer that keeps the last keptOutput bytes.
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
