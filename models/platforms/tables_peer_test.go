package platforms_test

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

// peerTables is a scenario with a plain CSV table, and files that can replace that table.
type peerTables struct {
	Name, Path string
	// Same lists the tables with the same values, and Other those that lack a column's values.
	Same, Other []string
}

func TestPeerTablesGiveOneDigestInAllFormats(t *testing.T) {
	first, end := tier.Seeds(52)
	var log strings.Builder
	cmd := exec.CommandContext(t.Context(), tier.Peer(t, "python"), "testdata/peer_tables.py",
		t.TempDir(), fmt.Sprint(first), fmt.Sprint(end))
	cmd.Stderr = &log
	out, err := cmd.Output()
	var all []peerTables
	if err != nil || json.Unmarshal(out, &all) != nil || len(all) == 0 {
		t.Fatalf("got error %v and output %.200s, want tables in JSON\n%s", err, out, &log)
	}
	for _, tables := range all {
		digest := func(t *testing.T, table string) uint64 {
			return platformtest.Open(t, platforms.Model(), tables.Path, "platforms[0].table="+table).Run().Digest
		}
		want := digest(t, "plain.csv")
		for _, table := range tables.Same {
			t.Run(tables.Name+"/"+table, func(t *testing.T) {
				if got := digest(t, table); got != want {
					t.Errorf("got the digest %x, want %x", got, want)
				}
			})
		}
		for _, table := range tables.Other {
			if digest(t, table) == want {
				t.Errorf("seed %s: the digest does not depend on what %s lacks", tables.Name, table)
			}
		}
	}
}
