// Package basics holds the parts that concern only their own platform: the state machine, the
// store, the failure and the agent.
package basics
