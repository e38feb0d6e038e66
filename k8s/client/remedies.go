package client

import (
	"strings"

	"github.com/simnode/simnode/internal/base/diagnosis"
)

const reserveDisk = "reserve the disk space that a pod needs with " +
	"--value resources.requests.ephemeral-storage=SIZE"

// fromPod parses the termination message of a pod, and rewords its remedies for k8s run.
func fromPod(message string) (string, diagnosis.Diagnosis) {
	text, d := diagnosis.Cut(strings.TrimPrefix(strings.TrimSpace(message), "simnode: "))
	return wordFullStore(d.Reword(text, wordRemedy)), d
}

// wordFullStore rewords for k8s run the remedy for a full store, if a pod's text has that remedy.
func wordFullStore(text string) string {
	return strings.ReplaceAll(text, diagnosis.FullStoreMark, "free some space with k8s prune NAME, which "+
		"removes the work of earlier programs, or with k8s delete for other studies; or enlarge the store, "+
		"which k8s run does for its own claim with --value storage.size=SIZE")
}

// wordRemedy words a remedy for a user of k8s run, who does not write the pods' command line.
func wordRemedy(r diagnosis.Remedy) string {
	const startOver = "start over with k8s run --fresh"
	return map[diagnosis.Action]string{
		diagnosis.StartOver:        startOver,
		diagnosis.NewRun:           startOver + ", or with another --name",
		diagnosis.ResumeWith:       startOver + " and --set " + r.Detail,
		diagnosis.OtherArchive:     "another --name, or k8s run --fresh to start over",
		diagnosis.OtherOutput:      "choose another --name or --path",
		diagnosis.OtherCheckpoint:  "after the run's name, write @" + r.Detail,
		diagnosis.TakeCheckpoints:  "repeat its k8s run with --fresh and --checkpoint-every-sim",
		diagnosis.KeepCheckpoints:  "repeat its k8s run with --fresh, --checkpoint-every-sim and --keep-every 1",
		diagnosis.MoreNodes:        "use more --ranks",
		diagnosis.SameScenario:     "give all of them the same program, scenario, input files, seed, end and overrides",
		diagnosis.MoreOutputSpace:  "check the free space of the store and of the pod's node",
		diagnosis.OtherDataDir:     "check the disk of the pod's node",
		diagnosis.OtherPort:        "check whether a sidecar uses that port",
		diagnosis.AdvertiseAddress: "set SIMNODE_ADVERTISE in the value extraEnv",
		diagnosis.OtherCertificate: "give --secret a certificate that lists this name",
		diagnosis.MorePagingSpace:  reserveDisk,
		diagnosis.OtherPagingDisk: "mount a disk with the values extraVolumes and extraVolumeMounts, " +
			"and add --value extraArgs=[--paging-dir=DIR]",
	}[r.Action]
}
