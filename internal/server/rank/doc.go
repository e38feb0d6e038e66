// Package rank runs a rank: a process with a node that exists for one run, as in a batch job. Only
// the archive outlives it.
//
// The cluster that the ranks form is disposable: when it is lost, they form another, whose leader
// submits the run again from the newest archived checkpoint. Each cluster archives under its own
// name, so a straggler of an old cluster cannot disturb the new one. Ranks that cannot reach each
// other may form two clusters at once; rivals.go makes one of them give way.
//
// [Config] and [Node] list all that a rank needs. Package server provides both.
package rank
