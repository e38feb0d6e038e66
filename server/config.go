package server

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"math"
	"net"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/archive"
	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/cluster"
	"github.com/simnode/simnode/cluster/certs"
	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/base/label"
	"github.com/simnode/simnode/limits"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/saved"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/textfile"
)

// Config is the configuration of a node. Settings.Config returns a valid one.
type Config struct {
	// Name is the name of the node, and Cluster the name of its cluster.
	Name, Cluster string
	// Bind is the listen address for cluster traffic. Advertise is the address that other nodes
	// use; it defaults to Bind.
	Bind, Advertise string
	// API is the listen address of the API. APIAdvertise is the address that clients are given; it
	// defaults to API.
	API, APIAdvertise string
	// Health is the address at which the caller should serve Probes, or empty for none.
	Health string
	// Probes answers health checks for the node. It may be nil.
	Probes *Probes
	// Join lists nodes of the cluster to contact, as HOST:PORT or HOST.
	Join []string
	// Dir is the data directory, which holds the Raft log, checkpoints and results.
	Dir  string
	Role control.Role
	// Workers is the number of regions that the node runs in parallel.
	Workers int
	// Capacity is the speed of one worker relative to those of other nodes. If it is 0, it is
	// measured. A node with control.NoCapacity takes no regions.
	Capacity float64
	// Labels holds the labels by which scenarios tie regions to the node, separated by commas.
	Labels string
	// Expected is the number of nodes that may coordinate with which a new cluster starts. JobNodes
	// is the number of worker nodes that a job waits for by default.
	Expected, JobNodes int
	// RankWait is how long ranks wait for Expected and JobNodes before the run starts with those
	// that are there. If it is 0, they wait for ever.
	RankWait time.Duration
	// Archive is the location to which checkpoints are copied, as archive.Open takes it, or empty
	// for none.
	Archive       string
	ArchiveTiming ArchiveTiming
	// Parent is set for a node of a local run (--nodes). Such a node sends its checkpoints to the
	// process that started it, and records into a directory that this process names.
	Parent *saved.Remote
	// ownTables is set for a rank, which reads large tables from the files of its scenario.
	ownTables scenario.TableStore
	// Grace is how long Shutdown waits for a final checkpoint and for the handover of the node's
	// regions. If it is 0, the node requests neither.
	Grace time.Duration
	// Certs holds the node's TLS certificates. If it is nil, traffic is not encrypted.
	Certs *certs.Files
	// GossipKey encrypts gossip. If it is nil, gossip is not encrypted.
	GossipKey []byte
	// Compress enables compression of messages to other nodes. Nodes may differ in this setting.
	Compress bool
	// Tokens holds the API tokens. It may be nil.
	Tokens *api.Tokens
	// Models lists the models that scenarios may name.
	Models []sim.Model
	// Log receives the log records, in addition to the buffer that the API serves. It may be nil.
	Log slog.Handler
	// Level is the lowest level that is logged.
	Level slog.Level
	// Control holds the timeouts of the control protocol. The zero value selects the defaults.
	Control control.Config
	// Timing holds the timeouts of membership and consensus. The zero value selects timeouts for
	// one machine if Bind is a loopback address, and for a local network otherwise.
	Timing cluster.Timing
	// OrderFor is how long a request that changes state waits for a coordinator to accept it. The
	// default is 30 s.
	OrderFor time.Duration
	// Failed is called when the node cannot continue because the disk of its Raft log or
	// checkpoints hangs or fails; see cluster.Config. The default exits the process.
	Failed func(error)
	// disk replaces the disk operations of the checkpoint store in tests.
	disk checkpoint.Disk
	// hungAfter, if not 0, replaces the package's constant hungAfter in tests.
	hungAfter time.Duration
	// heartbeat, if not 0, replaces the package's constant heartbeat in tests.
	heartbeat time.Duration
	// disposable is set for the node of a rank.
	disposable *cluster.Disposable
	// Version is the version of the program, for display.
	Version string
	// warnings holds warnings about the settings, which are logged when the node starts.
	warnings []error
}

// logger returns a logger that writes only to Log, for use while no node is running.
func (c *Config) logger() *slog.Logger {
	return slog.New(cmp.Or[slog.Handler](c.Log, slog.DiscardHandler))
}

const (
	defaultBind    = "127.0.0.1:7374"
	defaultAPI     = "127.0.0.1:7373"
	defaultCluster = "simnode"
	defaultData    = "simnode-data"
	defaultGrace   = 30 * time.Second
	maxNodeName    = 63
	// defaultRankWait is enough for most images to be pulled and most machines to be added.
	defaultRankWait = 2 * time.Minute
	// compressAbove is the message size in bytes above which compression can pay.
	compressAbove = 512
)

// configReader converts Settings into a Config and collects all errors.
type configReader struct {
	s    Settings
	errs []error
}

// Config validates all settings and returns the configuration, without Models, Log and Version.
// logFormat is "text" or "json". The error lists every invalid value and its source.
func (s Settings) Config() (c Config, logFormat string, err error) {
	r := &configReader{s: s}
	c = Config{
		Name: r.name(), Cluster: r.word("cluster-name", defaultCluster),
		Bind: r.address("bind", defaultBind), Advertise: r.address("advertise", ""),
		API: r.address("api", defaultAPI), APIAdvertise: r.address("api-advertise", ""), Health: r.address("health", ""),
		Join: r.join(), Dir: r.text("data", defaultData), Role: control.Role(r.choice("role", "both", "coordinator", "worker")),
		Workers: r.count("workers", limits.Processors(), node.MaxRegions), Expected: r.count("expect", 1, control.MaxMembers),
		Archive: r.archive(), Grace: r.duration("grace", defaultGrace), Capacity: r.capacity(), Labels: r.labels(),
		Certs: r.certs(), GossipKey: r.gossipKey(), Tokens: r.tokens(), Compress: r.boolean("compress"),
	}
	if c.Name == control.Archive {
		r.fail(fmt.Errorf("the node name %s is reserved for the archive: choose another with --name", control.Archive))
	}
	c.JobNodes, c.RankWait = r.count("job-nodes", c.Expected, control.MaxMembers), r.limit("rank-wait", defaultRankWait, "all", 0)
	c.Control.PauseLimit = r.limit("pause-limit", 0, "none", math.MaxInt64)
	_ = c.Level.UnmarshalText([]byte(r.choice("log-level", "info", "debug", "warn", "error")))
	logFormat = r.choice("log-format", "text", "json")
	r.checkExposure(&c, r.boolean("insecure"))
	r.checkCertificate(&c)
	r.checkSecrets(&c)
	return c, logFormat, errors.Join(r.errs...)
}

func (r *configReader) fail(err error) { r.errs = append(r.errs, err) }

func (r *configReader) text(name, def string) string {
	g, ok := r.s.values[name]
	if !ok {
		return def
	}
	if g.text == "" {
		r.fail(g.errorf("it is empty: set a value or omit it"))
	}
	return g.text
}

func (r *configReader) name() string {
	if _, ok := r.s.values["name"]; ok {
		return r.word("name", "")
	}
	host, err := os.Hostname()
	if host = nodeNameOfHost(host); err != nil || host == "" {
		r.fail(fmt.Errorf("the host name is not usable as a node name: set one with --name (%w)", errors.Join(err)))
	}
	return host
}

// nodeNameOfHost converts a host name into a valid node name.
func nodeNameOfHost(host string) string {
	host = strings.Map(func(c rune) rune {
		if strings.ContainsRune(nameChars, c) {
			return c
		}
		return '-'
	}, strings.ToLower(host))
	return strings.Trim(host[:min(len(host), maxNodeName)], "-.")
}

const nameChars = "abcdefghijklmnopqrstuvwxyz0123456789-."

// word reads a name that must be valid in a certificate.
func (r *configReader) word(name, def string) string {
	text := r.text(name, def)
	if len(text) > maxNodeName || strings.Trim(strings.ToLower(text), nameChars) != "" || text != strings.Trim(text, "-.") {
		r.fail(r.s.values[name].errorf("%q is not a valid name: use at most %d letters, digits, dashes and dots, starting and ending with a letter or digit", text, maxNodeName))
	}
	return text
}

func (r *configReader) address(name, def string) string {
	text := r.text(name, def)
	if text == "" {
		return ""
	}
	if err := checkAddress(text); err != nil {
		r.fail(r.s.values[name].errorf("%v", err))
	}
	return text
}

func checkAddress(text string) error {
	host, port, err := net.SplitHostPort(text)
	if err != nil || strings.ContainsAny(host, " \t\n") {
		return fmt.Errorf("%q is not a valid address: expected HOST:PORT, such as 10.0.0.5:7374 or [::1]:7374", text)
	}
	if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		return fmt.Errorf("%q has no valid port: expected a number from 0 to 65535", text)
	}
	return nil
}

func (r *configReader) join() (list []string) {
	g, ok := r.s.values["join"]
	if !ok || g.text == "" {
		return nil
	}
	for _, item := range strings.Split(g.text, ",") {
		item = strings.TrimSpace(item)
		bare := !strings.Contains(item, ":") || net.ParseIP(item) != nil
		if item == "" || strings.ContainsAny(item, " \t\n") {
			r.fail(g.errorf("%q is not a valid node list: expected comma-separated HOST:PORT or HOST", g.text))
			return nil
		}
		if !bare {
			if err := checkAddress(item); err != nil {
				r.fail(g.errorf("%v", err))
			}
		}
		list = append(list, item)
	}
	return list
}

func (r *configReader) count(name string, def, most int) int {
	g, ok := r.s.values[name]
	if !ok {
		return def
	}
	n, err := strconv.Atoi(g.text)
	if err != nil || n < 1 || n > most {
		r.fail(g.errorf("%q: use a whole number from 1 to %d", g.text, most))
		return def
	}
	return n
}

func (r *configReader) capacity() float64 {
	g, ok := r.s.values["capacity"]
	if !ok {
		return 0
	}
	x, err := strconv.ParseFloat(g.text, 64)
	if err != nil || x < 0 || !control.ValidCapacity(x) {
		r.fail(g.errorf("%q: use a number from %v to %v, such as 0.5 for half as fast, or 0 to take no regions", g.text, control.MinCapacity, control.MaxCapacity))
		return 0
	}
	return cmp.Or(x, control.NoCapacity)
}

func (r *configReader) labels() string {
	g := r.s.values["label"]
	labels := label.Split(g.text)
	for i := range labels {
		labels[i] = strings.TrimSpace(labels[i])
	}
	list := strings.Join(labels, ",")
	if err := label.CheckList(list); err != nil {
		r.fail(g.errorf("%v", err))
		return ""
	}
	return list
}

// choice reads a setting that must be one of words. The first word is the default.
func (r *configReader) choice(name string, words ...string) string {
	g, ok := r.s.values[name]
	if !ok {
		return words[0]
	}
	for _, w := range words {
		if g.text == w {
			return w
		}
	}
	r.fail(g.errorf("%q: use one of %s", g.text, strings.Join(words, ", ")))
	return words[0]
}

func (r *configReader) boolean(name string) bool {
	g, ok := r.s.values[name]
	if !ok {
		return false
	}
	yes, err := strconv.ParseBool(g.text)
	if err != nil {
		r.fail(g.errorf("%q: use true or false", g.text))
	}
	return yes
}

// archive reads the archive's location. It checks a URL by opening it, which creates the directory
// of a file:// URL but does not contact an object store. A plain path is not checked.
func (r *configReader) archive() string {
	where := r.text("archive", "")
	if !archive.IsURL(where) {
		return where
	}
	a, err := archive.Open(context.Background(), where)
	if err != nil {
		r.fail(r.s.values["archive"].errorf("%v", err))
		return ""
	}
	_ = a.Close() // nothing was written
	return where
}

func (r *configReader) duration(name string, def time.Duration) time.Duration {
	g, ok := r.s.values[name]
	if !ok {
		return def
	}
	if g.text == "0" {
		return 0
	}
	d, err := sim.ParseDuration(textfile.PlainSpaces(g.text))
	if err != nil || d < 0 {
		r.fail(g.errorf("%q is not a valid duration: use a value such as 30s", g.text))
		return def
	}
	return time.Duration(d)
}

// limit reads a positive duration. The setting may instead be word, which gives the value without.
func (r *configReader) limit(name string, def time.Duration, word string, without time.Duration) time.Duration {
	g, ok := r.s.values[name]
	switch {
	case !ok:
		return def
	case g.text == word:
		return without
	}
	d, err := sim.ParseDuration(textfile.PlainSpaces(g.text))
	if err != nil || d <= 0 {
		r.fail(g.errorf("%q: use a positive duration such as 2m, or %s for no limit", g.text, word))
	}
	return time.Duration(d)
}

func (r *configReader) certs() *certs.Files {
	var paths [3]string
	n := 0
	for i, name := range []string{"ca", "cert", "key"} {
		if paths[i] = r.text(name, ""); paths[i] != "" {
			n++
		}
	}
	switch n {
	case 0:
		return nil
	case 3:
		files, err := certs.Load(paths[0], paths[1], paths[2], nil)
		if err != nil {
			r.fail(r.s.values["cert"].errorf("%v", err))
		}
		return files
	}
	r.fail(errors.New("--ca, --cert and --key must be used together; simnode certs generates them"))
	return nil
}

func (r *configReader) gossipKey() []byte {
	file, ok := r.s.values["gossip-key-file"]
	switch {
	case ok && r.s.gossipKey.text != "":
		r.fail(file.errorf("%s is also set: specify the key only once", EnvGossipKey))
	case ok:
		data, err := textfile.ReadFile(file.text)
		if err != nil {
			r.fail(file.errorf("%v", err))
			return nil
		}
		return r.decodeKey(given{string(data), file.from})
	case r.s.gossipKey.text != "":
		return r.decodeKey(r.s.gossipKey)
	}
	return nil
}

// decodeKey decodes a gossip key. Its error never includes the key.
func (r *configReader) decodeKey(g given) []byte {
	key, err := base64.StdEncoding.DecodeString(strings.TrimSpace(g.text))
	if n := len(key); err != nil || n != 16 && n != 24 && n != 32 {
		r.fail(g.errorf("invalid gossip key: expected 16, 24 or 32 bytes in base64, as printed by \"openssl rand -base64 32\""))
		return nil
	}
	return bytes.Clone(key)
}

func (r *configReader) tokens() *api.Tokens {
	g, ok := r.s.values["tokens"]
	if !ok {
		return nil
	}
	tokens, err := api.LoadTokens(g.text)
	if errors.Is(err, fs.ErrNotExist) {
		err = fmt.Errorf("%s does not exist", g.text)
	}
	if err != nil {
		r.fail(g.errorf("%v", err))
	}
	return tokens
}

// checkExposure rejects listen addresses other than loopback without TLS, unless insecure is set.
func (r *configReader) checkExposure(c *Config, insecure bool) {
	if c.Certs != nil || insecure {
		return
	}
	for _, a := range []struct{ name, address string }{{"bind", c.Bind}, {"api", c.API}} {
		if onLoopback(a.address) || checkAddress(a.address) != nil {
			continue
		}
		r.fail(r.s.values[a.name].errorf("%s is reachable from other machines, but TLS is not configured: "+
			"set --ca, --cert and --key (simnode certs generates them), use a loopback address such as 127.0.0.1, or pass --insecure on a trusted network", a.address))
	}
}

// onLoopback reports whether an address can be reached from this machine only.
func onLoopback(address string) bool {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return false
	}
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}
