package queue

import "github.com/simnode/simnode/sim"

func resultTitles() []sim.ResultTitle {
	return []sim.ResultTitle{
		{Result: "wait_s", Title: "Mean wait", Unit: "s", Rank: 1, Better: sim.LowerIsBetter,
			Doc: "The time for which a customer waits at a station before service."},
		{Result: "intervals.wait_s", Title: "Long-run mean wait, in seconds", Rank: 2,
			Better: sim.LowerIsBetter,
			Doc:    "A confidence interval from this one run, by batch means."},
		{Result: "in_system", Title: "Mean number present", Unit: "customers", Rank: 3,
			Better: sim.LowerIsBetter,
			Doc:    "The customers who wait or are served, averaged over time."},
		{Result: "intervals.in_system", Title: "Long-run number present", Rank: 4,
			Better: sim.LowerIsBetter,
			Doc:    "A confidence interval from this one run, by batch means."},
		{Result: "delayed", Title: "Share who had to wait", Rank: 5, Better: sim.LowerIsBetter,
			Doc: "The share of the visits that found no free server."},
		{Result: "visits", Title: "Visits", Rank: 6,
			Doc: "The visits of customers to stations that the statistics cover."},
		{Result: "reneged", Title: "Share who gave up", Better: sim.LowerIsBetter,
			Doc: "The share of the visits in which the customer left the queue unserved."},
		{Result: "blocked", Title: "Share turned away", Better: sim.LowerIsBetter,
			Doc: "The share of the arrivals at all stations that found no room."},
		{Result: "wait_urgent_s", Title: "Mean wait of urgent customers", Unit: "s",
			Better: sim.LowerIsBetter,
			Doc:    "The time for which an urgent customer waits at a station before service."},
		{Result: "wait_ordinary_s", Title: "Mean wait of ordinary customers", Unit: "s",
			Better: sim.LowerIsBetter,
			Doc:    "The time for which an ordinary customer waits at a station before service."},
		{Result: "throughput_per_s", Title: "Throughput", Unit: "per second",
			Better: sim.HigherIsBetter,
			Doc:    "The rate at which a station completes services."},

		{Result: "series.in_system", Title: "Customers present", Better: sim.LowerIsBetter},
		{Result: "series.wait", Title: "Wait after the warm-up", Better: sim.LowerIsBetter},
		{Result: "series.delayed", Title: "Services after a wait", Better: sim.LowerIsBetter},
		{Result: "series.reneged", Title: "Customers who gave up", Better: sim.LowerIsBetter},
		{Result: "series.blocked", Title: "Customers turned away", Better: sim.LowerIsBetter},
		{Result: "series.served", Title: "Services completed", Better: sim.HigherIsBetter},
		{Result: "series.station_wait", Title: "Wait at a station", Better: sim.LowerIsBetter},
		{Result: "series.station_waiting", Title: "Customers waiting", Better: sim.LowerIsBetter},
		{Result: "series.station_busy", Title: "Busy servers"},
		{Result: "series.station_reneged", Title: "Customers who gave up at a station",
			Better: sim.LowerIsBetter},
	}
}
