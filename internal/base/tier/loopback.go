package tier

import (
	"fmt"
	"net"
	"runtime"
	"testing"
)

// OwnHosts returns count loopback addresses, up to 254, that no other test uses. A test that
// restarts a server on the same port needs one: on 127.0.0.1, any other test may be given that port
// while the server is down.
//
// The addresses derive from a port that stays bound until the test ends. Only Linux answers on all
// loopback addresses, so elsewhere every address is 127.0.0.1.
func OwnHosts(t testing.TB, count int) []string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	port := l.Addr().(*net.TCPAddr).Port
	hosts := make([]string, count)
	for i := range hosts {
		hosts[i] = "127.0.0.1"
		if runtime.GOOS == "linux" {
			hosts[i] = fmt.Sprintf("127.%d.%d.%d", port>>8|128, port&255, i+1)
		}
	}
	return hosts
}
