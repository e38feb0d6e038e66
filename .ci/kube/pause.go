// Pause is the process that holds the namespaces of a pod, so that the cluster needs no registry.
// Given a tag, it writes an image of itself to standard output.
package main

import (
	"log"
	"os"
	"os/signal"
	"syscall"

	"github.com/simnode/simnode/k8s/image"
)

func main() {
	if len(os.Args) == 1 {
		pause()
	} else if err := writeImage(os.Args[1]); err != nil {
		log.Fatal(err)
	}
}

func pause() {
	signal.Ignore(syscall.SIGCHLD) // The kernel then reaps the pod's orphans.
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM, syscall.SIGINT)
	<-stop
}

func writeImage(tag string) error {
	executable, err := os.ReadFile("/proc/self/exe")
	if err != nil {
		return err
	}
	_, err = image.Image{Tag: tag, Executable: executable}.Write(os.Stdout)
	return err
}
