// Embed runs a scenario from a Go program. If it is killed, the same command resumes from the last
// checkpoint:
//
//	go run ./examples/embed scenarios/airspace-us.yaml day
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/session"
)

func main() {
	session.Init()
	if len(os.Args) != 3 {
		log.Fatal("usage: embed SCENARIO RUN-DIRECTORY")
	}
	ctx := context.Background()
	run := session.Start(ctx, session.Options{Models: models.All(), File: os.Args[1], Data: os.Args[2], Resume: true})
	run.Follow(ctx, func(p session.Progress) { log.Println(p.Phase, p.Now) })
	summary, err := run.Wait(ctx)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(summary.Digest, summary.Outputs)
}
