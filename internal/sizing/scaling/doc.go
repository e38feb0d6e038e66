// Package scaling estimates how a flock scales to thousands of nodes. It runs the production
// protocol (nodeloop.Loop, control.Coordinator, control.Agent and their encoded messages) in
// simulated wall time, with a model of costs in place of the engine and the network.
//
// Every node has one core, which the engine and the messages share, and holds the same number of
// birds. The coordinator has a node of its own, also with one core. Nothing is recorded, saved or
// balanced, nothing fails, and the setup of the scenario is not simulated.
//
// Minutes between two cuts would take hours to simulate for all nodes. So a run measures the speed
// over a few lookaheads and the pause of one whole cut, and combines the two.
package scaling
