package cluster

import "fmt"

// This file lets an operator finish or undo a change of release on a standing cluster.
//
// Nodes with different protocols refuse each other, so a node that is upgraded alone waits without
// a leader. Only a leader adds to a Raft log, and a leader needs a majority of the voters. A node
// therefore keeps the format of its data directory until its log gets the first addition. Up to
// that moment, the earlier release can still open the directory.

// UpgradeCommit marks a data directory with this release's format, which earlier releases refuse.
// It is called before every addition to the Raft log, possibly from several goroutines.
type UpgradeCommit func() error

// upgradeSteps tells the operator of a waiting node how to finish the upgrade, and how to undo it.
// The chart names the StatefulSet after the cluster, and each node after its pod.
func upgradeSteps(cluster, node string) string {
	return fmt.Sprintf("To finish the upgrade, restart all nodes with the later release; "+
		"on Kubernetes: 'kubectl delete pod -l app.kubernetes.io/instance=%[1]s'. "+
		"Until most voters have run the later release together, you can undo the upgrade instead: "+
		"restart the upgraded nodes with the earlier release; "+
		"on Kubernetes: 'kubectl rollout undo statefulset/%[1]s', then 'kubectl delete pod %[2]s'",
		cluster, node)
}
