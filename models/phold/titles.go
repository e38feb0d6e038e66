package phold

import "github.com/simnode/simnode/sim"

func resultTitles() []sim.ResultTitle {
	return []sim.ResultTitle{
		{Result: "events_held", Title: "Events handled", Rank: 1,
			Doc: "The events of all entities together."},
		{Result: "events_per_entity", Title: "Mean events of an entity", Rank: 2,
			Doc: "The events that the average entity has handled."},
		{Result: "least_by_one_entity", Title: "Fewest events of an entity", Rank: 3,
			Doc: "The fewest events that any entity has handled."},
		{Result: "most_by_one_entity", Title: "Most events of an entity", Rank: 4,
			Doc: "The most events that any entity has handled."},
	}
}
