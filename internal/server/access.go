package server

import (
	"io"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/formats/secret"
	"github.com/simnode/simnode/internal/server/internal/settings"
	"github.com/simnode/simnode/usage"
)

// useUserToken keeps the machine's other users from the ports on loopback that have no credentials
// of their own.
func (c *Config) useUserToken() error {
	forAPI := c.Tokens == nil && settings.OnLoopback(c.API)
	forNodes := c.GossipKey == nil && !c.insecure && settings.OnLoopback(c.Bind)
	if !forAPI && !forNodes {
		return nil
	}
	token, err := secret.ServerToken()
	if err != nil {
		return usage.Wrap(err)
	}
	if forAPI {
		c.userToken = token
		c.link = c.chooseLink()
	}
	if forNodes {
		c.GossipKey = secret.Derive([]byte(token), "gossip key")
		c.hasLoneKey = !secret.HasToken()
	}
	return nil
}

// chooseLink keeps the address that was printed valid when the monitor restarts the node.
func (c *Config) chooseLink() api.Link {
	if c.Monitor != nil && c.Monitor.Link != nil && c.Monitor.Link.Earlier.Tokens != (api.Link{}) {
		return c.Monitor.Link.Earlier.Tokens
	}
	return api.NewLink()
}

// explainAccess says how to reach a node whose user has no stored token. It uses the log, because
// a rank prints no address, and neither does the format json.
func (n *Node) explainAccess() {
	if n.config.userToken != "" && !secret.HasToken() {
		n.log.Warn(secret.NoToken+", so commands need this whole address in --cluster", "address", n.Page(nil))
	}
	if n.config.hasLoneKey {
		n.log.Warn(secret.NoToken + ", so no other node can join this one: give all nodes one key in " + envGossipKey)
	}
}

// Page returns the address of the node's page with a token that may be printed to w, or "" if the
// node has other credentials.
func (n *Node) Page(w io.Writer) string {
	if n.config.userToken == "" {
		return ""
	}
	scheme := "http"
	if n.config.Certs != nil {
		scheme = "https"
	}
	return scheme + "://" + n.API() + "/#token=" + n.config.link.TokenFor(w)
}
