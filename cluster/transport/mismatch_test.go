package transport

import (
	"errors"
	"net"
	"strings"
	"testing"
	"time"
)

func TestBothSidesNameATLSMismatch(t *testing.T) {
	n := newNetwork()
	a := start(t, n, "a", "1", secure(newAuthority(t).config(t, "", "a")))
	b := start(t, n, "b", "1", secure(nil))
	if _, err := b.Dial(2, "a", a.Addr().String(), time.Minute); err == nil || !strings.Contains(err.Error(), "it requires TLS") {
		t.Errorf("clear text into TLS: %v", err)
	}
	a.happened(t, Refused, func(e Event) bool { return errors.Is(e.Err, errPeerPlain) })
	if _, err := a.Dial(2, "b", b.Addr().String(), time.Minute); !errors.Is(err, errPeerPlain) {
		t.Errorf("TLS into clear text: %v", err)
	}
	b.happened(t, Refused, func(e Event) bool { return errors.Is(e.Err, errPeerTLS) })
}

func TestOnlyNodesWithTheSameKeyConnect(t *testing.T) {
	keyed := func(key string) change {
		return func(o *Options, _ *MeshOptions) { o.TLS, o.Key = nil, []byte(key) }
	}
	n := newNetwork()
	a := start(t, n, "a", "1", keyed("ours"))
	b := start(t, n, "b", "1", keyed("ours"))
	sendAll(t, a, "b", 3)
	b.wants(t, "a", 3, sizes)
	for name, key := range map[string]string{"other": "theirs", "none": ""} {
		x := start(t, n, name, "1", keyed(key))
		if _, err := x.dialLink(b); !errors.Is(err, errKey) {
			t.Errorf("%s dials: %v", name, err)
		}
		b.happened(t, Refused, func(e Event) bool { return e.Peer == name && errors.Is(e.Err, errKey) })
		if _, _, err := b.dial(b.ctx, kindLink, name, x.Addr().String(), time.Minute); !errors.Is(err, errKey) {
			t.Errorf("%s listens: %v", name, err)
		}
	}
}

// A dialler without the key has only the listener's own proof to send back.
//
//simnode:race
func TestAListenersProofAdmitsNoDialler(t *testing.T) {
	n := newNetwork()
	a := start(t, n, "a", "1", func(o *Options, _ *MeshOptions) { o.TLS, o.Key = nil, []byte("ours") })
	layer, err := a.Layer(2)
	if err != nil {
		t.Fatal(err)
	}
	defer layer.Close()
	conn, err := net.Dial("tcp", a.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	self := identity("x", "1")
	p := preamble{version: self.Version, kind: 2, cluster: self.Cluster, from: "x", challenge: "any"}
	_, _ = conn.Write(p.append(nil)) // the answer shows a failure
	got, err := readAnswer(conn, self)
	if err != nil {
		t.Fatal(err)
	}
	_, _ = conn.Write(appendTexts(nil, got.proof))
	a.happened(t, Refused, func(e Event) bool { return errors.Is(e.Err, errKey) })
}
