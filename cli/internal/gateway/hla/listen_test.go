package hla

import (
	"context"
	"crypto/tls"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpro"
	"github.com/simnode/simnode/cluster/certs"
	"github.com/simnode/simnode/usage"
)

func TestOnlyTLSOrInsecureLeavesLoopback(t *testing.T) {
	for _, c := range []struct {
		text             string
		secure, insecure bool
		want             string
	}{
		{"", false, false, "127.0.0.1:15164"},
		{":", true, false, "127.0.0.1:15165"},
		{":7", false, true, "127.0.0.1:7"},
		{"0", false, false, "127.0.0.1:0"},
		{"localhost", false, false, "127.0.0.1:15164"},
		{"::1", false, false, "[::1]:15164"},
		{"0.0.0.0:7", false, false, "is not a loopback address"},
		{"[::]", false, false, "is not a loopback address"},
		{"rti.example", false, false, "is not a loopback address"},
		{"0.0.0.0", true, false, "0.0.0.0:15165"},
		{"0.0.0.0", false, true, "0.0.0.0:15164"},
		{":70000", false, false, "expected HOST:PORT"},
		{"tcp://127.0.0.1:7", false, true, "expected HOST:PORT"},
	} {
		if got, err := completeAddress(c.text, c.secure, c.insecure); got != c.want && (err == nil || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%+v: got %q and %v", c, got, err)
		}
	}
}

func TestBadOptionsAreBadUsage(t *testing.T) {
	for options, want := range map[string]string{
		"federatoin=a":                     `did you mean "federation"`,
		"tick=1ms":                         "time=integer",
		"time=integer,tick=1s,every=1.5s":  "a multiple of the tick",
		"federates=-1":                     "the number of federates",
		"ca=ca.pem":                        "needs both",
		"cert=missing.pem,key=missing.pem": "missing.pem",
		"fom=listen_test.go":               "listen_test.go",
	} {
		if _, err := Open("127.0.0.1:0,"+options, false); !usage.Is(err) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", options, err)
		}
	}
}

//simnode:race
func TestTLSAdmitsOnlyTheAuthoritysClients(t *testing.T) {
	t.Parallel()
	create := func() (spec string, config *tls.Config) {
		dir := t.TempDir()
		must(t, certs.Create(dir, []string{"a"}, nil, nil))
		cert := filepath.Join(dir, certs.CertFile("a"))
		key := filepath.Join(dir, certs.KeyFile("a"))
		ca := filepath.Join(dir, certs.CAFile)
		config, err := loadTLS(cert, key, ca)
		must(t, err)
		return fmt.Sprintf("127.0.0.1:0,cert=%s,key=%s,ca=%s", cert, key, ca), config
	}
	spec, own := create()
	_, foreign := create()
	s, err := OpenRTI(spec, false)
	must(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	served := make(chan error)
	go func() { served <- s.Serve(ctx, func(string) {}) }()
	for name, config := range map[string]*tls.Config{
		"own":     {RootCAs: own.ClientCAs, Certificates: own.Certificates},
		"foreign": {RootCAs: own.ClientCAs, Certificates: foreign.Certificates},
		"none":    {RootCAs: own.ClientCAs},
		"plain":   nil,
	} {
		client, err := fedpro.Dial(ctx, s.Address(), config)
		if err == nil {
			client.Close()
		}
		if (err == nil) != (name == "own") {
			t.Errorf("%s: %v", name, err)
		}
	}
	cancel()
	must(t, <-served)
}
