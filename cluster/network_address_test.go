package cluster

import (
	"net"
	"strings"
	"testing"
)

func TestHostWithOnlyIPv6DoesNotAdvertiseLoopback(t *testing.T) {
	for have, want := range map[string]string{
		"127.0.0.1 ::1 fe80::1":                 "127.0.0.1",
		"127.0.0.1 ::1 fe80::1 fd00::2 fd00::3": "fd00::2",
		"127.0.0.1 fd00::2 10.0.0.2 10.0.0.3":   "10.0.0.2",
	} {
		var addrs []net.Addr
		for ip := range strings.FieldsSeq(have) {
			addrs = append(addrs, &net.IPNet{IP: net.ParseIP(ip)})
		}
		if got := globalIP(addrs).String(); got != want {
			t.Errorf("%s: %s, want %s", have, got, want)
		}
	}
}
