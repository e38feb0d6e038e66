package sim

import "github.com/simnode/simnode/internal/base/parallel"

// Team divides work outside of events, as in setup, among the workers of a run. Final.Team,
// scenario.Document.Team and platform.World.Team give the run's own team. Team{Workers: n} has n
// goroutines, and the zero Team runs its tasks one after another. These methods return once all
// tasks have finished:
//
//	Each(n, func(i int))                runs a task for each of 0 to n-1
//	Ranges(n, size, func(from, to int)) divides 0 to n-1 into ranges of at most size
//	Do(tasks...)                        runs a list of tasks
//
// Size returns the number of workers. A result must depend neither on that number nor on the order
// of the tasks, so let each task write to memory of its own.
type Team = parallel.Team
