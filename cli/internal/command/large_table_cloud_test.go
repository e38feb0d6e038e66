//go:build !nocloud

package command

import (
	"path/filepath"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

func TestANodeCopiesALargeTableFromAnObjectStore(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Parallel()
	dir, digest := censusIn(t)
	address := daemonAt(t, dir, "n", "--api", "127.0.0.1:0", "--bind", "127.0.0.1:0", "--archive", "mem://").at.API
	wantFrom(t, dir, Done, digest, "submit", "s.yaml", "--watch", "--cluster", address)
	wantFrom(t, dir, Done, "", "submit", "s.yaml", "--replications", "2", "--watch", "--cluster", address)
	if copies := names(t, filepath.Join(dir, "n", "tables")); len(copies) != 1 {
		t.Errorf("the node has %v", copies)
	}
}
