// Package scaling estimates how a flock scales to thousands of nodes. It runs the production
// protocol (nodeloop.Loop, control.Coordinator, control.Agent and their encoded messages) in
// simulated wall time, with a model of costs in place of the engine and the network.
//
// Every node has one core, which the engine and the messages share, and holds the same number of
// birds. The coordinator has a node of its own, also with one core. Nothing is saved or
// balanced, nothing fails, and the setup of the scenario is not simulated.
//
// The first member is the recorder. It receives the observation frames of all members on its one
// core, and has further cores for recording them. The recorder's queue is not simulated: it holds
// little, so a run is taken to be as slow as the slower of the members and the recorder.
//
// Minutes between two cuts would take hours to simulate for all nodes. So a run measures the speed
// over a few lookaheads and the pause of one whole cut, and combines the two.
package scaling
