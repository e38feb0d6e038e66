package sweep_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/sweep"
)

// This estimates the mean wait in a queue with one server and with two. The replications run in
// copies of the program, whose main must therefore begin with sweep.Init(models.All()).
func Example() {
	out, err := os.MkdirTemp("", "example")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(out)

	ctx := context.Background()
	s, err := sweep.Load(ctx, sweep.Spec{
		Name: "../scenarios/queue-mm1.yaml", Vary: []string{"params.servers=1,2"}, Replications: 10,
	}, models.All())
	if err != nil {
		log.Fatal(err)
	}
	summary, err := s.Run(ctx, sweep.Options{Out: out})
	if err != nil {
		log.Fatal(err)
	}
	for _, p := range summary.Points {
		wait := p.Outputs["wait_s"]
		fmt.Printf("servers %v: %.2f s, interval %.2f, from %d runs\n",
			p.Params["params.servers"], wait.Mean, wait.Interval, p.N)
	}
	// Output:
	// servers 1: 4.02 s, interval [3.48 4.65], from 10 runs
	// servers 2: 0.20 s, interval [0.18 0.21], from 10 runs
}

// Any replication can be repeated alone, for example to debug it.
func ExampleSweep_Command() {
	s, err := sweep.Load(context.Background(), sweep.Spec{
		Name: "../scenarios/queue-mm1.yaml", Vary: []string{"params.servers=1,2"},
	}, models.All())
	if err != nil {
		log.Fatal(err)
	}
	const point, replication = 1, 7
	fmt.Println(s.Command(point, replication))
	// Output:
	// simnode run ../scenarios/queue-mm1.yaml --set params.servers=2 --seed 4612023580509101
}
