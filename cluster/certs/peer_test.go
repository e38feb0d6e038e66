package certs

import (
	"fmt"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// OpenSSL decides, for random nodes, users and hosts, which certificates a client accepts from
// which server. A certificate that it accepts as no server's must serve no node either.
func TestPeerOpenSSLAcceptsEachCertificateOnlyInItsRole(t *testing.T) {
	openssl := tier.Peer(t, "openssl")
	for seed, end := tier.Seeds(30); seed < end; seed++ {
		r := rand.New(rand.NewPCG(seed, 0))
		dir := t.TempDir()
		names := []string{"a", "b", "n-1", "a.example.org", "front", "me", "you"}
		r.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
		split := 1 + r.IntN(3)
		nodes, users := names[:split], names[split:split+1+r.IntN(2)]
		holders := slices.Concat(nodes, users)
		hosts := slices.DeleteFunc(slices.Clone(names), func(string) bool { return r.IntN(2) == 0 })
		if err := Create(dir, nodes, users, hosts); err != nil {
			t.Fatal(err)
		}
		accepted := func(flags ...string) (list []string) {
			cmd := exec.Command(openssl, append([]string{"verify", "-CAfile", CAFile}, flags...)...)
			for _, name := range holders {
				cmd.Args = append(cmd.Args, CertFile(name))
			}
			cmd.Dir = dir
			out, _ := cmd.Output() // it fails if it refuses any
			for line := range strings.Lines(string(out)) {
				if name, ok := strings.CutSuffix(line, ".pem: OK\n"); ok {
					list = append(list, name)
				}
			}
			return list
		}
		same := func(what string, got, want []string) {
			if !slices.Equal(got, want) {
				t.Errorf("seed %d, nodes %v, users %v, hosts %v: %s: %v, want %v", seed, nodes, users, hosts, what, got, want)
			}
		}
		same("clients", accepted("-purpose", "sslclient"), holders)
		same("servers", accepted("-purpose", "sslserver"), nodes)
		host := names[r.IntN(len(names))]
		var want []string
		if slices.Contains(nodes, host) {
			want = []string{host}
		} else if slices.Contains(hosts, host) && !slices.Contains(users, host) {
			want = nodes
		}
		same("servers at "+host, accepted("-purpose", "sslserver", "-verify_hostname", host), want)

		var served, own []string
		for _, holder := range holders {
			files, err := Load(filepath.Join(dir, CAFile), filepath.Join(dir, CertFile(holder)), filepath.Join(dir, KeyFile(holder)), nil)
			if err != nil {
				t.Fatal(err)
			}
			for _, name := range names {
				if files.CheckNode(name) == nil {
					served = append(served, fmt.Sprint(holder, " as ", name))
				}
			}
		}
		for _, node := range nodes {
			own = append(own, fmt.Sprint(node, " as ", node))
		}
		same("nodes", served, own)
	}
}
