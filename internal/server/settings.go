package server

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/server/internal/settings"
	"github.com/simnode/simnode/textfile"
)

// Setting describes one setting of a node. A flag takes precedence over an environment variable,
// and an environment variable over the configuration file.
type Setting struct {
	// Name is the name of the flag, without the leading dashes.
	Name string
	// Value is the placeholder for the value in help.
	Value string
	// Doc describes the setting and its default.
	Doc string
	// Switch is true for a boolean setting, whose flag needs no value.
	Switch bool
}

// Env returns the name of the setting's environment variable.
func (s Setting) Env() string {
	return "SIMNODE_" + strings.ToUpper(strings.ReplaceAll(s.Name, "-", "_"))
}

// Key returns the setting's key in the configuration file.
func (s Setting) Key() string { return strings.ReplaceAll(s.Name, "-", "_") }

// IsPath reports whether a setting or flag takes a path, going by the placeholder of its value in
// help.
func IsPath(placeholder string) bool {
	return slices.Contains([]string{"FILE", "DIR", "PATH", "WHERE"}, placeholder)
}

// SettingsOfNode lists all settings of a node in the order of help.
func SettingsOfNode() []Setting {
	return []Setting{
		{Name: "name", Value: "NAME", Doc: "node name, unique in the cluster (default: the host name)"},
		{Name: "cluster-name", Value: "NAME", Doc: "cluster name; nodes of other clusters are refused (default simnode)"},
		{Name: "bind", Value: "HOST:PORT", Doc: "listen address for cluster traffic, TCP and UDP; port 0 picks a free port (default 127.0.0.1:7374)"},
		{Name: "advertise", Value: "HOST:PORT", Doc: "address to advertise to other nodes (default: --bind)"},
		{Name: "api", Value: "HOST:PORT", Doc: "listen address for the API (default 127.0.0.1:7373)"},
		{Name: "api-advertise", Value: "HOST:PORT", Doc: "API address to advertise (default: --api, with this node's address in place of 0.0.0.0)"},
		{Name: "health", Value: "HOST:PORT", Doc: "listen address for /healthz, /readyz and /metrics over plain HTTP, without credentials (default none)"},
		{Name: "join", Value: "HOST:PORT,...", Doc: "comma-separated nodes to join, retried periodically; all addresses of a DNS name are used"},
		{Name: "data", Value: "DIR", Doc: "persistent directory for the Raft log, checkpoints and results (default simnode-data)"},
		{Name: "paging-dir", Value: "DIR", Doc: "directory on a local disk for the states of jobs with --paging (default: --data)"},
		{Name: "archive", Value: "WHERE", Doc: "archive for job checkpoints, the same on all nodes: a shared directory, or an s3://, gs:// or azblob:// URL (default none)"},
		{Name: "grace", Value: "T", Doc: "time to wait on shutdown for a final checkpoint and for other nodes to take the regions, " +
			"and for a stuck handler when a job is being stopped (default 30s)"},
		{Name: "role", Value: "ROLE", Doc: "both, coordinator (votes and coordinates, owns no regions) or worker (only runs regions) (default both)"},
		{Name: "workers", Value: "N", Doc: "number of regions to run in parallel (default: number of CPUs)"},
		{Name: "capacity", Value: "X", Doc: "speed of one worker relative to those of other nodes, such as 0.5 for half as fast; 0 takes no regions (default: measured)"},
		{Name: "label", Value: "LABEL,...", Doc: "comma-separated labels that a scenario can use to pin the regions of some " +
			"entities to this node (default none)"},
		{Name: "expect", Value: "N", Doc: "number of coordinator nodes expected at bootstrap, the same on all nodes (default 1)"},
		{Name: "job-nodes", Value: "N", Doc: "number of worker nodes that jobs wait for when the cluster first starts, " +
			"and that a run gets until its speed is known (default: --expect)"},
		{Name: "pause-limit", Value: "T", Doc: "how long a job may stay paused while another job could start before it is " +
			"suspended, or none for no limit (default 1m)"},
		{Name: "keep-ended", Value: "T", Doc: "how long a job that has ended keeps its results and checkpoints, " +
			"or forever; the leader's value applies, also to the jobs that have already ended (default forever)"},
		{Name: "rank-wait", Value: "T", Doc: "with --job: time to wait for all ranks before the run starts with those present, " +
			"or all to wait indefinitely (default 2m)"},
		{Name: "ca", Value: "FILE", Doc: "CA certificate of the cluster; see simnode certs"},
		{Name: "cert", Value: "FILE", Doc: "certificate of this node"},
		{Name: "key", Value: "FILE", Doc: "private key of this node"},
		{Name: "gossip-key-file", Value: "FILE", Doc: "file with the key that all nodes share: 16, 24 or 32 bytes in base64 " +
			"(or set SIMNODE_GOSSIP_KEY to the key; default on loopback: a key of the user's own)"},
		{Name: "tokens", Value: "FILE", Doc: "file of API tokens, one \"role token\" or \"role token name=NAME\" per line; " +
			"roles are read, operate and admin (default on loopback: the user's own token)"},
		{Name: "compress", Switch: true, Doc: "compress traffic to other nodes; trades CPU time for bandwidth on slow links"},
		{Name: "insecure", Switch: true, Doc: "allow non-loopback addresses without TLS and a gossip key; anyone who can reach the ports is trusted"},
		{Name: "log-level", Value: "LEVEL", Doc: "debug, info, warn or error (default info)"},
		{Name: "log-format", Value: "FORMAT", Doc: "text or json (default text)"},
	}
}

// envGossipKey is the environment variable that holds the gossip key itself. There is no such flag,
// since other users can see flags.
const envGossipKey = "SIMNODE_GOSSIP_KEY"

// Settings holds the raw values that the user has given, by setting name.
type Settings struct {
	values map[string]settings.Value
	// gossipKey is the value of envGossipKey.
	gossipKey settings.Value
}

// Gather merges the values from flags, the environment and a configuration file. flags is keyed by
// setting name. file is the file's name for errors and data its content; both are empty if there is
// no file. On error, the result holds the values that could be read.
func Gather(flags map[string]string, env func(string) (string, bool), file string, data []byte) (Settings, error) {
	s := Settings{values: map[string]settings.Value{}}
	var keys []string
	for _, setting := range SettingsOfNode() {
		keys = append(keys, setting.Key())
	}
	lines, err := settings.ParseFile(file, data, keys)
	// Continue after errors in the file, so that all errors are reported together.
	for _, setting := range SettingsOfNode() {
		if v, ok := lines[setting.Key()]; ok {
			s.values[setting.Name] = v
		}
		if v, ok := env(setting.Env()); ok && v != "" {
			s.values[setting.Name] = settings.Value{Text: v, From: setting.Env()}
		}
		if v, ok := flags[setting.Name]; ok {
			s.values[setting.Name] = settings.Value{Text: v, From: "--" + setting.Name}
		}
		if v, ok := s.values[setting.Name]; ok && IsPath(setting.Value) {
			path, homeless := textfile.ExpandHome(v.Text)
			s.values[setting.Name], err = settings.Value{Text: path, From: v.From}, errors.Join(err, homeless)
		}
	}
	if v, ok := env(envGossipKey); ok && v != "" {
		s.gossipKey = settings.Value{Text: v, From: envGossipKey}
	}
	return s, err
}

// otherAddress returns the remedy for a setting whose address cannot be listened on.
func otherAddress(setting string) diagnosis.Remedy {
	s := Setting{Name: setting}
	const text = "choose another address with --%s (%s, or %s in the --config file)"
	return diagnosis.OtherPort.As(fmt.Sprintf(text, s.Name, s.Env(), s.Key()))
}

func otherDataDir() diagnosis.Remedy {
	return diagnosis.OtherDataDir.As("choose another one with --data")
}
