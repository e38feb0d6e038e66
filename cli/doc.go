// Package cli implements the simnode command line. A program with its own model gets all commands
// with:
//
//	func main() { cli.Main(mymodel.Model()) }
//
// Package [github.com/simnode/simnode/cli/light] gives a smaller program that builds faster.
//
// The package guarantees:
//
//   - The commands, flags, exit codes and JSON keys remain as documented in docs/reference/command-line.md.
//   - Exit code 0 means success, and 1 that the run failed. 2 means bad usage or a bad scenario,
//     and nothing has run. 130 means interrupted, and the output recorded so far is complete on
//     disk.
//   - Results go to standard output; progress and errors go to standard error. With -o json,
//     standard output holds one JSON object and nothing else.
//   - Bad input never causes a panic. Errors say what is wrong, where, and what is allowed.
//   - In the output directory, a run replaces the files of an earlier run and leaves all others
//     alone. A second concurrent run in the same directory is refused.
//   - A cluster command escapes terminal control characters in the cluster's answers, and writes
//     only plain file names into the given directory. It distinguishes an unreachable cluster (exit
//     code 3) from one that refuses a request.
//   - An interrupt has an immediate effect: loading a scenario is abandoned, and a run announces
//     that it is stopping.
//
// The commands only parse flags and print. Package session executes runs, and package saved stores
// them.
package cli
