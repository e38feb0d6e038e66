// Package simnode is the root of a parallel discrete-event simulation engine. The program is in
// cmd/simnode. This package only holds the manual, which "simnode docs" opens.
//
// These packages are for users:
//
//	to write and test a model         sim swarm spatial geo fp picture textfile simtest
//	to write parts for YAML models    platform
//	to build a program with models    cli cli/light models/... scenarios
//	to run scenarios and sweeps       scenario session sweep summary usage
//	to take part in a run             participant
//	to call a cluster                 api/...
//
// Start with [github.com/simnode/simnode/sim], or copy a program from the folder examples. The
// folder python has the Python package, and deploy has the files for operators.
//
// All other packages are the engine, and say so in their first sentence unless they are internal.
package simnode
