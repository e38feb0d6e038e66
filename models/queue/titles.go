package queue

import "github.com/simnode/simnode/sim"

func resultTitles() []sim.ResultTitle {
	return []sim.ResultTitle{
		{Result: "wait_s", Title: "Mean wait", Unit: "s", Rank: 1,
			Doc: "The time for which a customer waits at a station before service."},
		{Result: "intervals.wait_s", Title: "Long-run mean wait, in seconds", Rank: 2,
			Doc: "A confidence interval from this one run, by batch means."},
		{Result: "in_system", Title: "Mean number present", Unit: "customers", Rank: 3,
			Doc: "The customers who wait or are served, averaged over time."},
		{Result: "intervals.in_system", Title: "Long-run number present", Rank: 4,
			Doc: "A confidence interval from this one run, by batch means."},
		{Result: "delayed", Title: "Share who had to wait", Rank: 5,
			Doc: "The share of the visits that found no free server."},
		{Result: "visits", Title: "Visits", Rank: 6,
			Doc: "The visits of customers to stations that the statistics cover."},
		{Result: "reneged", Title: "Share who gave up"},
		{Result: "blocked", Title: "Share turned away"},
		{Result: "wait_urgent_s", Title: "Mean wait of urgent customers", Unit: "s"},
		{Result: "wait_ordinary_s", Title: "Mean wait of ordinary customers", Unit: "s"},
		{Result: "throughput_per_s", Title: "Throughput", Unit: "per second"},
	}
}
