package client

import (
	"strings"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/run/study"
)

const reserveDisk = "reserve the disk space that a pod needs with " +
	"k8s run --value resources.requests.ephemeral-storage=SIZE"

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

// wordRemedy words a remedy for a user of k8s run, who does not write the pods' command line. Other
// k8s commands show the remedy too, so it names the command whose flags it means.
func wordRemedy(r diagnosis.Remedy) string {
	const startOver = "delete the study's results and start over with k8s run --fresh"
	return map[diagnosis.Action]string{
		diagnosis.StartOver:        startOver,
		diagnosis.NewRun:           "start over under another k8s run --name",
		diagnosis.ResumeWith:       startOver + " and --set " + r.Detail,
		diagnosis.OtherArchive:     "start over under another k8s run --name",
		diagnosis.OmitResume:       "repeat k8s run without --resume, to compute this program's own work",
		diagnosis.OtherModel:       r.Text + study.BuildAdvice,
		diagnosis.OtherOutput:      "give k8s run another --name or --path",
		diagnosis.OtherCheckpoint:  "after the run's name, write @" + r.Detail,
		diagnosis.TakeCheckpoints:  "repeat its k8s run with --fresh and --checkpoint-every-sim",
		diagnosis.KeepCheckpoints:  "repeat its k8s run with --fresh, --checkpoint-every-sim and --keep-every 1",
		diagnosis.MoreNodes:        "give k8s run more --ranks",
		diagnosis.SameScenario:     "give all of them the same program, scenario, input files, seed, end and overrides",
		diagnosis.MoreOutputSpace:  "check the free space of the store and of the pod's node",
		diagnosis.OtherDataDir:     "check the disk of the pod's node",
		diagnosis.OtherPort:        "check whether a sidecar uses that port",
		diagnosis.AdvertiseAddress: "set SIMNODE_ADVERTISE in the value extraEnv",
		diagnosis.OtherCertificate: "give k8s run --secret a certificate that lists this name",
		diagnosis.MorePagingSpace:  reserveDisk,
		diagnosis.OtherPagingDisk: "mount a disk with the values extraVolumes and extraVolumeMounts, " +
			"and k8s run --value extraArgs=[--paging-dir=DIR]",
	}[r.Action]
}
