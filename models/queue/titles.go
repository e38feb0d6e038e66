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
		{Result: "reneged", Title: "Share who gave up",
			Doc: "The share of the visits in which the customer left the queue unserved."},
		{Result: "blocked", Title: "Share turned away",
			Doc: "The share of the arrivals at all stations that found no room."},
		{Result: "wait_urgent_s", Title: "Mean wait of urgent customers", Unit: "s",
			Doc: "The time for which an urgent customer waits at a station before service."},
		{Result: "wait_ordinary_s", Title: "Mean wait of ordinary customers", Unit: "s",
			Doc: "The time for which an ordinary customer waits at a station before service."},
		{Result: "throughput_per_s", Title: "Throughput", Unit: "per second",
			Doc: "The rate at which a station completes services."},

		{Result: "series.in_system", Title: "Customers present"},
		{Result: "series.wait", Title: "Wait after the warm-up"},
		{Result: "series.delayed", Title: "Services after a wait"},
		{Result: "series.reneged", Title: "Customers who gave up"},
		{Result: "series.blocked", Title: "Customers turned away"},
		{Result: "series.served", Title: "Services completed"},
		{Result: "series.station_wait", Title: "Wait at a station"},
		{Result: "series.station_waiting", Title: "Customers waiting"},
		{Result: "series.station_busy", Title: "Busy servers"},
		{Result: "series.station_reneged", Title: "Customers who gave up at a station"},
	}
}
