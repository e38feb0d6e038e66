package grid

import "github.com/simnode/simnode/sim"

func resultTitles() []sim.ResultTitle {
	return []sim.ResultTitle{
		{Result: "lole", Title: "Loss of load", Unit: "hours", Rank: 1,
			Doc: "The time in which some load was not served (LOLE)."},
		{Result: "saidi", Title: "Time without supply", Unit: "hours a year", Rank: 1,
			Doc: "The time for which the average customer is interrupted (SAIDI)."},
		{Result: "lolf", Title: "Shortages", Rank: 2,
			Doc: "How often a loss of load began (LOLF)."},
		{Result: "saifi", Title: "Interruptions", Unit: "a year", Rank: 2,
			Doc: "The sustained interruptions of the average customer (SAIFI)."},
		{Result: "caidi", Title: "Mean interruption", Unit: "hours", Rank: 3,
			Doc: "How long a sustained interruption lasts (CAIDI)."},
		{Result: "eens", Title: "Energy not served", Unit: "MWh", Rank: 4,
			Doc: "The energy that customers lacked (EENS). For a feeder, it is per year."},
		{Result: "max_unserved_mw", Title: "Largest shortfall", Unit: "MW", Rank: 5,
			Doc: "The most load that was unserved at once."},
		{Result: "maifi", Title: "Momentary interruptions", Unit: "a year", Rank: 5,
			Doc: "The brief interruptions of the average customer (MAIFI)."},
		{Result: "lolp", Title: "Probability of loss of load",
			Doc: "The share of the time in which some load was not served (LOLP)."},
		{Result: "line_fault_ms", Title: "Line fails at", Unit: "ms",
			Doc: "The time of the first fault of a line."},
		{Result: "breaker_opened_ms", Title: "Breaker opens at", Unit: "ms",
			Doc: "The first time that a breaker opens."},
		{Result: "islanded_ms", Title: "Grid splits at", Unit: "ms",
			Doc: "The first time that the grid is known to have split into islands."},
		{Result: "load_shed_ms", Title: "Load is shed at", Unit: "ms",
			Doc: "The first time that a bus sheds load."},
		{Result: "agent_lost_ms", Title: "Agent is missed at", Unit: "ms",
			Doc: "The first time that the operator misses the heartbeat of an agent."},
		{Result: "agents_lost", Title: "Agents lost"},
		{Result: "years", Title: "Single years"},
		{Result: "years.saidi", Title: "Time without supply in one year", Unit: "hours"},
		{Result: "years.saifi", Title: "Interruptions in one year"},
		{Result: "load_points", Title: "Load points"},
	}
}
