package sweep

import "testing"

// BenchmarkReplication performs runs of a few dozen events as a worker does, without the pipes.
func BenchmarkReplication(b *testing.B) {
	specs := map[string]Spec{
		"queue-mm1":     {End: "15 min", Set: []string{"params.warmup=0 s", "params.arrival_rate=48 1/h", "params.service=1 min"}},
		"epidemic-town": {},
	}
	for name, spec := range specs {
		b.Run(name, func(b *testing.B) {
			spec.Replications = 2
			r := &replicator{Sweep: shipped(b, name, spec), regions: 1}
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				if row := r.run(b.Context(), Row{Replication: i}); row.Error != "" {
					b.Fatal(row.Error)
				}
			}
		})
	}
}
