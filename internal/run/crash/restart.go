package crash

import (
	"encoding/json"
	"net"
	"os"
)

// restartVariable is the environment variable that holds the Restart of a node that has restarted.
const restartVariable = "SIMNODE_RESTARTED"

// Restart is what a node keeps when it restarts within its process.
type Restart struct {
	// Address and API are where the node has listened.
	Address, API string
	// Monitor is the process ID of the earlier monitor, which may still be reporting.
	Monitor int
}

// Resume returns nil unless this process has restarted after a crash. It ends the child processes
// from before, so it must be called before any other is started.
func Resume() *Restart {
	r := new(Restart)
	if json.Unmarshal([]byte(os.Getenv(restartVariable)), r) != nil {
		return nil
	}
	_ = os.Unsetenv(restartVariable)
	endChildren(r.Monitor)
	return r
}

// KeepPort returns a configured address with the port of an earlier one. They differ only if the
// system has chosen the port, and other nodes and clients still know the node by that one.
func KeepPort(configured, earlier string) string {
	host, port, err := net.SplitHostPort(configured)
	_, chosen, errEarlier := net.SplitHostPort(earlier)
	if err != nil || errEarlier != nil || port != "0" {
		return configured
	}
	return net.JoinHostPort(host, chosen)
}
