// Package hosttest tests clusters of real simnode processes, each on its own loopback address or
// host. While a job runs, the processes are killed, suspended, partitioned, flooded and sent
// garbage. The package exports nothing and contains no code that ships.
//
// The property under test is always the same: whichever nodes are lost, the job ends with the
// digest and files of an undisturbed run in one process.
//
// Hosts are network namespaces with their own addresses on a bridge. They need Linux, root and ip
// (iproute2); some tests also need nft, tc or ss. If a requirement is missing, the test is skipped
// with the reason. Namespaces and devices have the prefix "simnode-t". They are removed at the end
// of a test, or at the start of the next if a test was killed. Processes always end with the test
// that started them.
//
// By default, one test runs for each kind of fault. Variants and the tests that need root are in
// the slow tier, and the long tier has more:
//
//	SIMNODE_SLOW_TESTS=1 go test -v -timeout 30m ./internal/testing/hosttest/
//	SIMNODE_LONG_TESTS=1 go test -v -timeout 2h ./internal/testing/hosttest/
//
// BenchmarkFailover and BenchmarkRecovery measure how long a job stalls after a loss.
//
// The tests of memory limits need root and cgroup v1. SIMNODE_MODEL_MB=800 shrinks their model of
// 8 GB to a tenth.
//
// The nodes are the test binary, so -race also applies to them.
package hosttest
