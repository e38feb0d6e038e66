package session_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"

	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/session"
)

// A scenario gives the same digest in any number of regions.
func ExampleStart() {
	out, err := os.MkdirTemp("", "example")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(out)

	ctx := context.Background()
	var digests []string
	for _, regions := range []int{1, 4} {
		run := session.Start(ctx, session.Options{
			Models: models.All(), File: "../scenarios/phold.yaml", Out: out,
			End: "10 s", Set: []string{"params.entities=100"}, Regions: regions,
		})
		summary, err := run.Wait(ctx)
		if err != nil {
			log.Fatal(err)
		}
		fmt.Printf("regions %d: %d events\n", summary.Regions, summary.Events)
		digests = append(digests, summary.Digest)
	}
	fmt.Println("same digest:", digests[0] == digests[1])
	// Output:
	// regions 1: 1021 events
	// regions 4: 1021 events
	// same digest: true
}

// A run with a run directory takes a checkpoint when it is stopped. Options without a File resume
// it. The program's main must begin with session.Init.
func ExampleStart_resume() {
	dir, err := os.MkdirTemp("", "example")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	data := filepath.Join(dir, "data")

	ctx := context.Background()
	run := session.Start(ctx, session.Options{
		Models: models.All(), File: "../scenarios/phold.yaml", Out: filepath.Join(dir, "out"),
		End: "10 s", Set: []string{"params.entities=100"}, Data: data,
		Pace: "0.001", // slow enough to be stopped before the end
	})
	if _, err := run.Save(ctx); err != nil { // also waits until the run is set up
		log.Fatal(err)
	}
	if err := run.Stop(ctx); err != nil {
		log.Fatal(err)
	}
	_, err = run.Wait(ctx)
	fmt.Println("stopped:", errors.As(err, new(*session.StoppedError)))

	run = session.Start(ctx, session.Options{Models: models.All(), Data: data, Pace: "none"})
	summary, err := run.Wait(ctx)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("finished at %g s after %d events\n", summary.EndTime, summary.Events)
	// Output:
	// stopped: true
	// finished at 10 s after 1021 events
}
