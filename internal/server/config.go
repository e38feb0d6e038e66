package server

import (
	"cmp"
	"fmt"
	"log/slog"
	"math"
	"slices"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/cluster"
	"github.com/simnode/simnode/cluster/certs"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/server/crash"
	"github.com/simnode/simnode/internal/server/internal/settings"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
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
	// brief is that of Parent. It is zero on any other node.
	brief saved.Brief
	// Spin lets a node with one processor poll briefly for the next message before it sleeps.
	Spin bool
	// ownTables has the large tables of a rank or a local node. If it is nil, the archive has them.
	ownTables scenario.TableStore
	// spare is nil unless the node is a rank.
	spare *plan.Spare
	// Grace is how long Shutdown waits for a final checkpoint and for the handover of the node's
	// regions. If it is 0, the node requests neither. It is also how long a call of the model may
	// hold up the stop or suspension of a job; for that, 0 means 30 s.
	Grace time.Duration
	// Certs holds the node's TLS certificates. If it is nil, traffic is not encrypted.
	Certs *certs.Files
	// GossipKey encrypts gossip, and admits the connections of other nodes. If it is nil, a node on
	// loopback derives a key from the user's token.
	GossipKey []byte
	// hasLoneKey is set if no other node can derive GossipKey.
	hasLoneKey bool
	// insecure is set if the node may do without TLS and a gossip key.
	insecure bool
	// Compress enables compression of messages to other nodes. Nodes may differ in this setting.
	Compress bool
	// Tokens holds the API tokens. If it is nil, an API on loopback accepts userToken and link.
	Tokens    *api.Tokens
	userToken string
	link      api.Link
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
	// KeepCrashOutput lets the node call debug.SetCrashOutput, so that its next process can tell
	// whether the system has refused it memory.
	KeepCrashOutput bool
	// Monitor, if not nil, connects a standing node to the parent process that restarts it.
	Monitor *crash.Options
	// pagingDir is where jobs page. If it is empty, they do so in Dir.
	pagingDir string
	// pagingTrial changes the paging files in tests.
	pagingTrial paging.Trial
	// keepEnded is how long a job is kept once it has ended. 0 means team.KeepForever.
	keepEnded time.Duration
	// takesAnyProgram is set if jobs are not bound to the programs that the nodes have at first.
	takesAnyProgram bool
	// certFiles names the files of Certs, for the node's monitor.
	certFiles struct{ ca, cert, key string }
	// memory, if not nil, replaces the memory of the process in tests.
	memory *footprint.System
	// disk replaces the disk operations of the checkpoint store in tests.
	disk checkpoint.Disk
	// maxMessage, if not 0, limits the messages of links in tests.
	maxMessage int
	// hungAfter, if not 0, replaces the package's constant hungAfter in tests.
	hungAfter time.Duration
	// sweepCheckpointEvery is sweeps.Host.CheckpointEvery.
	sweepCheckpointEvery time.Duration
	// heartbeat is rank.Config.Heartbeat.
	heartbeat time.Duration
	// disposable is set for the node of a rank.
	disposable *cluster.Disposable
	// lastFault is set for the node of a rank.
	lastFault *lastFault
	// Version is the version of the program, for display.
	Version string
	// warnings holds warnings about the settings, which are logged when the node starts.
	warnings []error
}

// isLocal reports whether the node belongs to a local run, whose parent submits the job, keeps its
// gate and watches the machine. What is stored where is for the node's storage to say.
func (c *Config) isLocal() bool { return c.Parent != nil }

// followParent applies what the parent of a local run has told its nodes.
func (c *Config) followParent() {
	if !c.isLocal() {
		return
	}
	c.brief = c.Parent.Brief
	c.Control.Disposable = true
	c.Control.Closing = c.brief.Closing
	c.ownTables = scenario.TablesIn(c.brief.Tables)
	c.takesAnyProgram = true // all nodes are the parent's executable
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

	// defaultRankWait is enough for most images to be pulled and most machines to be added.
	defaultRankWait = 2 * time.Minute
	// compressAbove is the message size in bytes above which compression can pay.
	compressAbove = 512
)

// Config validates all settings and returns the configuration, without Models, Log and Version.
// logFormat is "text" or "json". The error lists every invalid value and its source.
func (s Settings) Config() (c Config, logFormat string, err error) {
	r := &settings.Reader{Values: s.values}
	c = Config{
		Name: r.NodeName("name"), Cluster: r.Name("cluster-name", defaultCluster),
		Bind: r.Address("bind", defaultBind), Advertise: r.Address("advertise", ""),
		API: r.Address("api", defaultAPI), APIAdvertise: r.Address("api-advertise", ""), Health: r.Address("health", ""),
		Join: r.Nodes("join"), Dir: r.Text("data", defaultData), Role: control.Role(r.Choice("role", "both", "coordinator", "worker")),
		Workers: r.Count("workers", limits.Processors(), node.MaxRegions), Expected: r.Count("expect", 1, control.MaxMembers),
		Archive: r.Archive("archive"), Grace: r.Duration("grace", defaultGrace), Capacity: r.Capacity("capacity"), Labels: r.Labels("label"),
		Certs: r.Certs(), GossipKey: r.GossipKey("gossip-key-file", s.gossipKey), Tokens: r.Tokens("tokens"), Compress: r.Bool("compress"),
	}
	if c.Name == control.Archive {
		r.Fail(fmt.Errorf("the node name %s is reserved for the archive: choose another with --name", control.Archive))
	}
	c.JobNodes, c.RankWait = r.Count("job-nodes", c.Expected, control.MaxMembers), r.Limit("rank-wait", defaultRankWait, "all", 0)
	c.Control.PauseLimit = r.Limit("pause-limit", 0, "none", math.MaxInt64)
	c.keepEnded = r.Limit("keep-ended", team.KeepForever, "forever", team.KeepForever)
	c.pagingDir = r.Text("paging-dir", "")
	c.certFiles.ca = r.Text("ca", "")
	c.certFiles.cert = r.Text("cert", "")
	c.certFiles.key = r.Text("key", "")
	_ = c.Level.UnmarshalText([]byte(r.Choice("log-level", "info", "debug", "warn", "error")))
	logFormat = r.Choice("log-format", "text", "json")
	c.insecure = r.Bool("insecure")
	if c.Certs != nil {
		c.checkCertificate(r)
	} else if !c.insecure {
		r.RequireLoopback("bind", c.Bind)
		r.RequireLoopback("api", c.API)
	}
	if c.Certs != nil && c.GossipKey == nil && !c.insecure && !settings.OnLoopback(c.Bind) {
		r.Fail(r.Values["bind"].Wrap(fmt.Errorf("%s is reachable from other machines, but there is no gossip key: "+
			"create one for all nodes with \"openssl rand -base64 32 > gossip.key\" and set --gossip-key-file, "+
			"or pass --insecure on a trusted network", c.Bind)))
	}
	c.warnings = append(c.warnings, r.OpenSecrets("key", "gossip-key-file", "tokens")...)
	return c, logFormat, r.Err()
}

// checkCertificate refuses a certificate that no other node would accept. A node that can run alone
// only gets a warning, because it may need the certificate for nothing but its API.
func (c *Config) checkCertificate(r *settings.Reader) {
	if err := c.Certs.CheckExpiry(); err != nil {
		c.warnings = append(c.warnings, err)
	}
	err := c.Certs.CheckNode(c.Name)
	if err == nil {
		return
	}
	remedy := diagnosis.OtherCertificate.As("check --name, --cert and --key, or issue a certificate with simnode certs " + c.Name)
	err = remedy.Wrap(r.Values["cert"].Wrap(fmt.Errorf("%v; other nodes will reject it: %v", err, remedy)))
	joinsOthers := slices.ContainsFunc(c.Join, func(address string) bool { return address != c.Bind && address != c.Advertise })
	if joinsOthers || c.Expected > 1 || c.Role == control.Works {
		r.Fail(err)
		return
	}
	c.warnings = append(c.warnings, err)
}
