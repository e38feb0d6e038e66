package transport

import (
	"errors"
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
