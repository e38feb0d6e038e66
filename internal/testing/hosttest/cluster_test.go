//go:build linux

package hosttest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/cli"
	"github.com/simnode/simnode/internal/base/tier"
)

// All nodes use the same ports, since each has its own address.
const (
	nodePort = ":7374"
	apiPort  = ":7373"
)

// nodeSpec is the name and role of a node to be started.
type nodeSpec struct{ name, role string }

// nodeSpecs returns coordinators c0, c1, ... that own no regions, workers w0, w1, ..., and nodes
// b0, b1, ... that have both roles.
func nodeSpecs(coordinators, workers, both int) (list []nodeSpec) {
	for i := range coordinators {
		list = append(list, nodeSpec{fmt.Sprint("c", i), "coordinator"})
	}
	for i := range workers {
		list = append(list, nodeSpec{fmt.Sprint("w", i), "worker"})
	}
	for i := range both {
		list = append(list, nodeSpec{fmt.Sprint("b", i), "both"})
	}
	return list
}

// cluster is a cluster of node processes, with helpers that run client commands against it.
type cluster struct {
	t    testing.TB
	dir  string
	list []nodeSpec
	// address holds the IP address of each node in list.
	address []string
	nodes   map[string]*process
	// started is set once start has been called.
	started bool
	// enter returns the command prefix that runs a command on the host of node i. It is nil on
	// loopback.
	enter func(i int) []string
	// extra holds additional flags for every node.
	extra []string
	// flags holds additional flags for every client command.
	flags []string
	// apiAddrs holds the API addresses that client commands use.
	apiAddrs []string
}

// newCluster defines a cluster whose nodes have their own loopback addresses. It does not start
// them.
func newCluster(t testing.TB, list []nodeSpec) *cluster {
	t.Helper()
	c := &cluster{t: t, dir: t.TempDir(), list: list, address: tier.OwnHosts(t, len(list))}
	c.define()
	return c
}

// define creates the processes of all nodes without starting them, and directs clients to all of
// them.
func (c *cluster) define() {
	c.nodes = map[string]*process{}
	for i, m := range c.list {
		c.apiAddrs = append(c.apiAddrs, c.address[i]+apiPort)
		p := &process{t: c.t, dir: c.dir, name: m.name, program: program()}
		if c.enter != nil {
			p.enter = c.enter(i)
		}
		p.args = []string{"node", "--name", m.name, "--role", m.role, "--bind", c.address[i] + nodePort, "--api", c.address[i] + apiPort,
			"--data", "data-" + m.name, "--join", strings.Join(c.address, ","), "--workers", "1",
			"--expect", fmt.Sprint(c.count("worker")), "--job-nodes", fmt.Sprint(c.count("coordinator"))}
		c.nodes[m.name] = p
	}
}

// count returns the number of nodes whose role differs from not.
func (c *cluster) count(not string) (n int) {
	for _, m := range c.list {
		if m.role != not {
			n++
		}
	}
	return n
}

// start starts the named nodes, or all nodes if none is named.
func (c *cluster) start(names ...string) {
	c.t.Helper()
	if !c.started {
		c.started = true
		c.t.Cleanup(c.explain)
	}
	for _, m := range c.list {
		if len(names) == 0 || slices.Contains(names, m.name) {
			c.nodes[m.name].args = append(c.nodes[m.name].args, c.extra...)
			c.nodes[m.name].start()
		}
	}
}

// explain fails the test if a log shows a crash or data race, and prints the logs if the test has
// failed. With -race, the race detector of a node writes to its log.
func (c *cluster) explain() {
	for _, m := range c.list {
		for _, bad := range []string{"DATA RACE", "panic:", "fatal error:"} {
			if strings.Contains(c.nodes[m.name].log(), bad) {
				c.t.Errorf("%s: %s", m.name, bad)
			}
		}
	}
	if !c.t.Failed() {
		return
	}
	for _, m := range c.list {
		text := c.nodes[m.name].log()
		c.t.Logf("%s (%s):\n%s", m.name, m.role, text[max(0, len(text)-4000):])
	}
}

// useAPIsOf directs client commands to the named nodes, which should be neither killed nor
// suspended.
func (c *cluster) useAPIsOf(names ...string) {
	c.apiAddrs = nil
	for i, m := range c.list {
		if slices.Contains(names, m.name) {
			c.apiAddrs = append(c.apiAddrs, c.address[i]+apiPort)
		}
	}
}

// ask runs a client command against the cluster.
func (c *cluster) ask(ctx context.Context, args ...string) ([]byte, error) {
	args = append(append(args, "--cluster", strings.Join(c.apiAddrs, ",")), c.flags...)
	if c.enter != nil {
		args = append(append(c.enter(len(c.list)-1), program()), args...)
	} else {
		args = append([]string{program()}, args...)
	}
	return run(ctx, c.dir, args...)
}

// query is like ask, for a command that is repeated many times. Unless the nodes have their own
// hosts, it runs in this process, which is far cheaper than starting another.
func (c *cluster) query(args ...string) ([]byte, error) {
	if c.enter != nil {
		return c.ask(c.t.Context(), args...)
	}
	args = slices.Concat([]string{"simnode"}, args, []string{"--cluster", strings.Join(c.apiAddrs, ",")}, c.flags)
	var out, errs bytes.Buffer
	if code := cli.Run(c.t.Context(), args, &out, &errs); code != cli.Done {
		return nil, fmt.Errorf("exit status %d: %s", code, &errs)
	}
	return out.Bytes(), nil
}

// run runs a command and returns its standard output. The error includes its standard error.
func run(ctx context.Context, dir string, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Dir = dir
	var errs bytes.Buffer
	cmd.Stderr = &errs
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("%w: %s", err, errs.String())
	}
	return out, err
}

// status is the output of "simnode status".
type status struct {
	Leader string      `json:"leader"`
	Term   uint64      `json:"term"`
	Jobs   []jobStatus `json:"jobs"`
}

type jobStatus struct {
	ID       string   `json:"id"`
	Phase    string   `json:"phase"`
	Reason   string   `json:"reason"`
	Members  []string `json:"members"`
	Progress struct {
		Time float64 `json:"time_s"`
		End  float64 `json:"end_time_s"`
	} `json:"progress"`
	Checkpoint struct {
		Number uint64 `json:"number"`
	} `json:"checkpoint"`
	Recoveries int `json:"recoveries"`
}

func (s *status) ended() bool {
	return len(s.Jobs) > 0 && slices.Contains([]string{"done", "failed"}, s.Jobs[len(s.Jobs)-1].Phase)
}

// at returns the completed fraction of the last job, or 0 if it is not known.
func (s *status) at() float64 {
	if len(s.Jobs) == 0 || s.Jobs[len(s.Jobs)-1].Progress.End == 0 {
		return 0
	}
	p := s.Jobs[len(s.Jobs)-1].Progress
	return p.Time / p.End
}

// until polls the status until it satisfies wanted.
func (c *cluster) until(what string, wanted func(s *status) bool) (s *status) {
	c.t.Helper()
	var last string
	if !poll(func() bool {
		out, err := c.query("status", "-o", "json")
		if err != nil {
			last = err.Error()
			return false
		}
		s, last = &status{}, string(out)
		if err := json.Unmarshal(out, s); err != nil {
			c.t.Fatalf("%v in %s", err, out)
		}
		return wanted(s)
	}) {
		c.t.Fatalf("waiting for %s: %s", what, last)
	}
	return s
}

// reach waits until the given fraction of the last job is complete.
func (c *cluster) reach(part float64) {
	c.t.Helper()
	c.until(fmt.Sprintf("%g of the job", part), func(s *status) bool {
		if s.ended() {
			c.t.Fatalf("the job ended before the trouble did: %+v", s.Jobs)
		}
		return s.at() >= part
	})
}

// leader waits for a leader other than the one named.
func (c *cluster) leader(not string) string {
	c.t.Helper()
	return c.until("a leader", func(s *status) bool { return s.Leader != "" && s.Leader != not }).Leader
}

// waitAdvance waits until simulated time advances while there is a leader, or the job ends.
func (c *cluster) waitAdvance() {
	c.t.Helper()
	first := -1.0
	c.until("simulated time to move", func(s *status) bool {
		if s.ended() {
			return true
		}
		if s.Leader == "" || s.at() == 0 {
			return false
		}
		if first < 0 {
			first = s.at()
		}
		return s.at() > first
	})
}

// phold returns a scenario in which regions exchange many events.
func phold(entities int, end string) string {
	return fmt.Sprintf("model: phold\nend: %s\nparams: {entities: %d, lookahead: 0.1 s}\nrecord: {level: statistical}\n", end, entities)
}

// pacedPhold returns a paced phold scenario that takes at least the given wall time, however fast
// the engine is. This leaves time to inject faults.
func pacedPhold(entities int, least time.Duration) string {
	const pace = 40
	return phold(entities, fmt.Sprintf("%g s", pace*least.Seconds())) + fmt.Sprintf("pace: %d\n", pace)
}

// summary holds the fields of a run's summary that the tests compare.
type summary struct {
	Digest  string          `json:"digest"`
	Events  uint64          `json:"events"`
	Wall    float64         `json:"wall_s"`
	Outputs []string        `json:"outputs"`
	Results json.RawMessage `json:"results"`
}

// alone runs a scenario in one process and without a pace, with the output directory "alone".
func (c *cluster) alone(file string, args ...string) summary {
	c.t.Helper()
	args = append([]string{program(), "run", file, "--out", "alone", "--pace", "none", "-o", "json", "--no-progress"}, args...)
	out, err := run(c.t.Context(), c.dir, args...)
	if err != nil {
		c.t.Fatal(err)
	}
	return parse(c.t, out)
}

func parse(t testing.TB, out []byte) (s summary) {
	t.Helper()
	if err := json.Unmarshal(out, &s); err != nil || s.Digest == "" {
		t.Fatalf("no summary: %v in %s", err, out)
	}
	return s
}

// scenario writes a scenario file to the cluster's directory and returns its name.
func (c *cluster) scenario(text string) string {
	c.t.Helper()
	return c.file("s.yaml", text)
}

func (c *cluster) file(name, text string) string {
	c.t.Helper()
	if err := os.WriteFile(filepath.Join(c.dir, name), []byte(text), 0o600); err != nil {
		c.t.Fatal(err)
	}
	return name
}

// submit submits a scenario, retrying until the cluster accepts it. The job may have all nodes.
func (c *cluster) submit(file string, args ...string) (job string) {
	c.t.Helper()
	var out []byte
	var err error
	if !poll(func() bool {
		out, err = c.ask(c.t.Context(), append([]string{"submit", file, "--max-nodes", "4096"}, args...)...)
		return err == nil
	}) {
		c.t.Fatal(err)
	}
	return strings.TrimSpace(string(out))
}

// same waits for a job to end, and compares its digest, results and files with those of the run in
// one process. The files named in but are not compared.
func (c *cluster) same(job string, want summary, but ...string) {
	c.t.Helper()
	got := parse(c.t, c.watch(job))
	if got.Digest != want.Digest || got.Events != want.Events || string(got.Results) != string(want.Results) {
		c.t.Errorf("digest %s of %d events, in one process %s of %d", got.Digest, got.Events, want.Digest, want.Events)
	}
	if _, err := c.ask(c.t.Context(), "results", job, "--out", "fetched-"+job); err != nil {
		c.t.Fatal(err)
	}
	sameFiles(c.t, filepath.Join(c.dir, "fetched-"+job), filepath.Join(c.dir, "alone"), but...)
}

// watch waits for the end of a job, which may have been stopped, and returns its summary.
func (c *cluster) watch(job string) (out []byte) {
	c.t.Helper()
	var err error
	poll(func() bool {
		out, err = c.ask(c.t.Context(), "watch", job, "-o", "json", "--no-progress")
		if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() == exitInterrupted {
			err = nil
		}
		return err == nil || !absent(err) // A node that has just started has no state yet.
	})
	if err != nil {
		c.t.Fatal(err)
	}
	return out
}

// exitInterrupted is the exit code of "simnode watch" for a job that was stopped.
const exitInterrupted = 130

// absent reports whether err means that no node responds, or only one that has just started and has
// no state yet.
func absent(err error) bool {
	return strings.Contains(err.Error(), "whose state may be stale") || strings.Contains(err.Error(), "cannot reach a node")
}

// sameFiles compares two output directories. It skips the files named in but, and those that
// contain wall time, overrides or the borders of regions.
func sameFiles(t testing.TB, got, want string, but ...string) {
	t.Helper()
	a, b := names(t, got), names(t, want)
	if !slices.Equal(a, b) {
		t.Errorf("files %q, not %q", a, b)
		return
	}
	for _, name := range a {
		if name == "report.html" || name == "summary.json" || name == "as-run.yaml" || strings.HasSuffix(name, ".svg") || slices.Contains(but, name) {
			continue
		}
		x, err := os.ReadFile(filepath.Join(got, name))
		if err != nil {
			t.Fatal(err)
		}
		y, err := os.ReadFile(filepath.Join(want, name))
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(x, y) {
			t.Errorf("%s differs", name)
		}
	}
}

func names(t testing.TB, dir string) (list []string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if e.Name() != ".lock" && e.Name() != ".written" {
			list = append(list, e.Name())
		}
	}
	return list
}

// metric returns a node's counter or gauge, summed over its labels. It uses plain HTTP.
func (c *cluster) metric(node, name string) (sum float64) {
	c.t.Helper()
	i := slices.IndexFunc(c.list, func(m nodeSpec) bool { return m.name == node })
	out, err := get(c.t.Context(), "http://"+c.address[i]+apiPort+"/metrics")
	if err != nil {
		c.t.Fatal(err)
	}
	for line := range strings.Lines(out) {
		rest, ok := strings.CutPrefix(line, "simnode_"+name)
		if fields := strings.Fields(rest); ok && len(fields) > 0 && strings.ContainsAny(rest[:1], " {") {
			v, err := strconv.ParseFloat(fields[len(fields)-1], 64)
			if err != nil {
				c.t.Fatalf("%s: %v", line, err)
			}
			sum += v
		}
	}
	return sum
}
