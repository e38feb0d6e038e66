package server

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/cluster/certs"
)

// tlsFlags returns the flags of node "a" with a certificate issued to holder.
func tlsFlags(t *testing.T, holder string) map[string]string {
	t.Helper()
	dir := t.TempDir()
	if err := certs.Create(dir, []string{holder}, nil, nil); err != nil {
		t.Fatal(err)
	}
	return map[string]string{"name": "a", "ca": filepath.Join(dir, certs.CAFile),
		"cert": filepath.Join(dir, certs.CertFile(holder)), "key": filepath.Join(dir, certs.KeyFile(holder))}
}

func TestForeignCertificate(t *testing.T) {
	t.Parallel()
	const want = `but this node is named "a"`
	flags := tlsFlags(t, "me")
	for _, file := range []string{"expect: 3", "join: b", "role: worker"} {
		if _, err := configOf(t, flags, environment(), file); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", file, err)
		}
	}
	alone, err := configOf(t, flags, environment(), "")
	if err != nil {
		t.Fatal(err)
	}
	n := testNode(t, "a", func(c *Config) { c.warnings = alone.warnings })
	if lines, _, _ := n.logLines.after(0, maxLinesPerResponse); !strings.Contains(fmt.Sprint(lines), want) {
		t.Errorf("no warning in %v", lines)
	}
}

func TestSecretsOpenToAllUsersAreWarnedAbout(t *testing.T) {
	flags := tlsFlags(t, "a")
	for name, text := range map[string]string{"tokens": "read 0123456789abcdefgh", "gossip-key-file": strings.Repeat("A", 32)} {
		flags[name] = filepath.Join(t.TempDir(), name)
		writeFile(t, flags[name], text)
	}
	for mode, want := range map[os.FileMode]int{0o600: 0, 0o440: 0, 0o644: 3} {
		for _, name := range []string{"key", "tokens", "gossip-key-file"} {
			if err := os.Chmod(flags[name], mode); err != nil {
				t.Fatal(err)
			}
		}
		if c, err := configOf(t, flags, environment(), ""); err != nil || len(c.warnings) != want {
			t.Errorf("mode %04o: warnings %v, want %d: %v", mode, c.warnings, want, err)
		}
	}
}

func TestSecretsThatOthersCanWriteAreRefused(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"key", "cert", "ca", "tokens", "gossip-key-file"} {
		for _, mode := range []os.FileMode{0o620, 0o602} {
			flags := tlsFlags(t, "a")
			for name, text := range map[string]string{"tokens": "read 0123456789abcdefgh", "gossip-key-file": strings.Repeat("A", 32)} {
				flags[name] = filepath.Join(t.TempDir(), name)
				writeFile(t, flags[name], text)
			}
			must(t, os.Chmod(flags[name], mode))
			if _, err := configOf(t, flags, environment(), ""); err == nil || !strings.Contains(err.Error(), "other users can write "+flags[name]) {
				t.Errorf("--%s with mode %04o: %v", name, mode, err)
			}
		}
	}
}

func TestANodeBeyondLoopbackNeedsAGossipKey(t *testing.T) {
	t.Parallel()
	flags := tlsFlags(t, "a")
	flags["bind"] = "0.0.0.0:7374"
	if _, err := configOf(t, flags, environment(), ""); err == nil || !strings.Contains(err.Error(), "--gossip-key-file") {
		t.Errorf("without a key: %v", err)
	}
	_, err := configOf(t, flags, environment(envGossipKey, strings.Repeat("A", 32)), "")
	must(t, err)
	_, err = configOf(t, flags, environment(), "insecure: true")
	must(t, err)
}
