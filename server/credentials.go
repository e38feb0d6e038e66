package server

import (
	"slices"

	"github.com/simnode/simnode/cluster/certs"
	"github.com/simnode/simnode/control"
)

// checkSecrets warns about secret files that are open to all users. It does not refuse them,
// because Kubernetes and Docker mount secrets that way by default.
func (r *configReader) checkSecrets(c *Config) {
	for _, name := range []string{"key", "gossip-key-file", "tokens"} {
		g := r.s.values[name]
		if err := certs.CheckPrivate(g.text); err != nil {
			c.warnings = append(c.warnings, g.errorf("%v", err))
		}
	}
}

// checkCertificate refuses a certificate that no other node would accept. A node that can run alone
// only gets a warning, because it may need the certificate for nothing but its API.
func (r *configReader) checkCertificate(c *Config) {
	if c.Certs == nil {
		return
	}
	if err := c.Certs.CheckExpiry(); err != nil {
		c.warnings = append(c.warnings, err)
	}
	err := c.Certs.CheckNode(c.Name)
	if err == nil {
		return
	}
	err = r.s.values["cert"].errorf("%v; other nodes will reject it: check --name, --cert and --key, or issue a certificate with simnode certs %s", err, c.Name)
	joinsOthers := slices.ContainsFunc(c.Join, func(address string) bool { return address != c.Bind && address != c.Advertise })
	if joinsOthers || c.Expected > 1 || c.Role == control.Works {
		r.fail(err)
		return
	}
	c.warnings = append(c.warnings, err)
}
