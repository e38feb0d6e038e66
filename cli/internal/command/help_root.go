package command

import "strings"

// rootHelp returns the text with which --help starts, above the list of all commands.
func rootHelp(program string) string {
	return strings.ReplaceAll(`Runs discrete-event simulations, with the same results on one processor or on many machines.

Examples:
  PROGRAM run dispatch                      # simulate a town's ambulances, and write a report
  PROGRAM examples dispatch                 # get a copy of that scenario to edit
  PROGRAM sweep dispatch --replications 10  # repeat it, for answers with confidence intervals

Commands for your first day:
  examples    List the built-in scenarios, or copy one
  run         Run a scenario; add --view to watch it in the browser
  edit        Draw a scenario on a map
  validate    Find the mistakes in a scenario
  sweep       Run a scenario many times, and compare variants
  docs        Read and search the manual

Exit codes: 0 done, 1 the run failed, 2 bad usage or scenario, 3 cluster unreachable,
74 disk or store unresponsive, 75 stopped with a checkpoint, 130 interrupted.`, "PROGRAM", program)
}
