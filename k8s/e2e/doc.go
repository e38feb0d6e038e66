// Package e2e is part of the engine, and is not meant for use outside simnode.
// Its API may change in any release.
//
// It tests simnode on a real Kubernetes cluster with two nodes, both on this machine. The
// tests evict and kill pods and drain a node, so the cluster must be disposable. They are skipped
// unless these variables are set, as .ci/kubernetes does:
//
//	SIMNODE_E2E_PROGRAM  this package's test binary, named simnode so that it acts as the CLI
//	SIMNODE_E2E_VOLUMES  a directory that both nodes and the tests share
//	SIMNODE_IMAGE        an image of that program, present on both nodes
//	KUBECONFIG           the kubeconfig of a cluster administrator
//
// The test of a user's own program also reads these:
//
//	SIMNODE_E2E_STUDY        a directory with the programs of examples/population
//	SIMNODE_E2E_STUDY_IMAGE  an image of the program population, present on both nodes
//	SIMNODE_PEOPLE           the size of its population, by default 300000
//
// The tests need Go, kubectl, minio, a route to the pods' addresses, and permission to signal the
// pods' processes.
package e2e
