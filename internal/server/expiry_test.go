package server

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/cluster/certs"
)

func TestNodeWarnsOfACertificateThatExpiresSoon(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		flags := tlsFlags(t, "a")
		time.Sleep(certs.NodeValidity - 24*time.Hour)
		if c, err := configOf(t, flags, environment(), ""); err != nil || len(c.warnings) != 1 || !strings.Contains(c.warnings[0].Error(), "expires on") {
			t.Errorf("warnings %v: %v", c.warnings, err)
		}
	})
}

func TestMetricsSayWhenTheCertificateExpires(t *testing.T) {
	t.Parallel()
	secured, err := configOf(t, tlsFlags(t, "a"), environment(), "")
	if err != nil {
		t.Fatal(err)
	}
	n := testNode(t, "a", func(c *Config) { c.Certs = secured.Certs })
	if left := measured(t, n)["simnode_certificate_remaining_seconds"]; left > certs.NodeValidity.Seconds() || left < (certs.NodeValidity-time.Hour).Seconds() {
		t.Errorf("%v s are left", left)
	}
}
