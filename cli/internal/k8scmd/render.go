//go:build !nok8s

package k8scmd

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/atomicfile"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/k8s"
	"github.com/simnode/simnode/k8s/client"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/usage"
)

// maxClientSide is the size, in bytes, of the largest bundle that a plain "kubectl apply" accepts.
// That command copies the ConfigMap, in base64, into an annotation of at most 256 KiB.
const maxClientSide = 188 << 10

func (e *env) k8sRenderCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "render [FILE] [flags]",
		Short: "Print Kubernetes manifests for a scenario or a standing cluster",
		Long: `Validates the scenario in FILE and prints manifests that run it, with the scenario and its tables inside. They are
those of the Helm chart, and no cluster is contacted:

  simnode k8s render airspace-us --ranks 4 --image IMAGE | kubectl apply -f -

With --upload, what is too large for the manifests, and the checkpoint of --from, first go to the store, through a pod.
So does the program of --build.

A scenario with a sweep section, or any with --replications or --vary, becomes a sweep; --once selects a single run
instead. --shape cluster needs no FILE and defines a standing cluster for simnode submit.

The output contains new secret keys unless --secret names a Secret, and a new claim for checkpoints and results
unless --claim or --store is given. "kubectl delete -f" deletes that claim too; deleting the Job leaves all other
objects.

Exit codes: 0 done, 1 the upload failed, 2 bad usage, values or scenario, 3 the API server is unreachable.`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return nil
			}
			return command.OneFile(cmd, args)
		},
		ValidArgsFunction: command.ScenarioFiles,
	}
	f := e.releaseFlags(cmd)
	shape := command.NewWord("SHAPE", "run", "sweep", "cluster")
	shape.Text = "" // no default
	shape.Add(cmd, "shape", "", "run, sweep or cluster (default: run or sweep, according to FILE)")
	uploads := cmd.Flags().Bool("upload", false,
		"first put a scenario or tables that are too large for the manifests into the store")
	kube := newKubeFlags(cmd)
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		if flag := command.FirstGiven(cmd.Flags(), "kubeconfig", "context"); flag != "" && !*uploads {
			return usage.Errorf("--%s needs --upload, without which no cluster is contacted", flag)
		}
		defer f.base.close()
		var r *k8sRelease
		describe := func(c *client.Client) (err error) {
			f.base.client = c
			r, err = e.release(cmd, f, args)
			return err
		}
		var err error
		if *uploads && cmd.Flags().Changed("from") {
			err = e.withClient(cmd, kube, describe)
		} else {
			err = describe(nil)
		}
		if err != nil {
			return err
		}
		upload, err := r.planUpload(releaseName(f.run.File), nil)
		if err != nil {
			return err
		}
		upload = r.withFork(upload)
		if _, err := r.Render(); err != nil { // refuse bad values before anything is uploaded
			return err
		}
		if *uploads && (upload != nil || f.build.dir != "") {
			err = e.withClient(cmd, kube, func(c *client.Client) error {
				return e.uploadWithProgram(cmd.Context(), c, r, &f.build, upload)
			})
		} else {
			err = e.explainUpload(r, f.run.File)
		}
		if err != nil {
			return err
		}
		manifests, err := r.Render()
		if err != nil {
			return err
		}
		if len(r.packed) > maxClientSide && k8s.Get(r.Values, "scenario.packed") != nil {
			fmt.Fprintf(e.Stderr, "the packed scenario is %d KiB, too large for a plain kubectl apply: "+
				"use kubectl apply --server-side\n", len(r.packed)>>10)
		}
		if r.shape == "cluster" && r.Namespace == "" && bytes.Contains(manifests, []byte("\nkind: Secret\n")) {
			fmt.Fprintf(e.Stderr, "without --namespace, the certificate lacks the Service's full name, %s-api.NAMESPACE.svc, "+
				"so clients in other namespaces cannot verify it: add --namespace\n", r.Name)
		}
		_, err = e.Stdout.Write(manifests)
		return err
	})
	return e.addBuildFlags(cmd, &f.build)
}

func uploadFor(ctx context.Context, c *client.Client, r k8s.Release, upload *client.Upload) error {
	r.Namespace = c.Namespace
	objects, err := r.Objects()
	if err != nil {
		return err
	}
	return c.Upload(ctx, objects, upload)
}

// explainUpload says how the pods get what is not in the manifests of a release.
func (e *env) explainUpload(r *k8sRelease, file string) error {
	large := scenario.LargeTables(r.packed)
	pack := fmt.Sprintf("%s k8s pack %s --out WHERE", e.Program, usage.Quote(file))
	if r.forkFiles != nil {
		e.Notify("warning: the job fails unless the checkpoint of --from is in the store: " +
			"before you apply the manifests, repeat this command with --upload")
	}
	switch {
	case len(large) > 0 && r.tooLarge:
		e.Notify(fmt.Sprintf("warning: the table %s is too large for the manifests, and the job fails "+
			"unless it is in the store: before you apply them, repeat this command with --upload",
			large[0].Shown))
	case len(large) > 0 && !archive.IsObjectStore(file):
		e.Notify(fmt.Sprintf("the pods read the table %s from the directory \"tables\" beside the "+
			"packed scenario: \"%s\" writes both", large[0].Shown, pack))
	case r.tooLarge:
		return usage.Errorf("the scenario and its tables are %d KiB when packed, and the ConfigMap "+
			"limit is %d KiB: add --upload, or write them to the claim or an object store with \"%s\", "+
			"and pass that location to --packed-at", len(r.packed)>>10, maxInConfigMap>>10, pack)
	}
	return nil
}

func (e *env) k8sRoleCommand() *cobra.Command {
	namespace := ""
	cmd := &cobra.Command{
		Use:   "role [flags]",
		Short: "Print the Kubernetes Role that the k8s commands need",
		Long: `Prints a Role named simnode with the permissions that the k8s commands need in a namespace. No cluster is contacted.
An administrator grants it with:

  simnode k8s role -n NAMESPACE | kubectl apply -f -
  kubectl create rolebinding simnode -n NAMESPACE --role simnode --user USER

Exit codes: 0 done, 2 bad usage.`,
		Args: command.NoArguments,
	}
	cmd.Flags().StringVarP(&namespace, "namespace", "n", "", "Kubernetes `NAMESPACE` (default: from the current context)")
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, _ []string) error {
		role, err := client.Role(namespace)
		if err = cmp.Or(err, command.NotEmpty(cmd.Flags(), "namespace")); err == nil {
			_, err = e.Stdout.Write(role)
		}
		return err
	})
	return cmd
}

func (e *env) k8sPackCommand() *cobra.Command {
	out := ""
	cmd := &cobra.Command{
		Use:   "pack FILE [flags]",
		Short: "Pack a scenario and its tables into one file",
		Long: `Validates the scenario in FILE and packs it with the files that it reads. Every command accepts the packed scenario
as its FILE, also in an object store, and gives the same results as with the original. Streamed tables of more than
4 MiB go into the directory "tables" beside it.

The flags select the files to pack, such as a table that only --set or --vary refers to. They are not stored: pass
them again when you run it.

Exit codes: 0 done, 1 the file could not be written, 2 bad usage or scenario.`,
		Args:              command.OneFile,
		ValidArgsFunction: command.ScenarioFiles,
	}
	f := e.newK8sFlags(cmd.Flags())
	cmd.Flags().StringVar(&out, "out", "",
		"`WHERE` to write: NAME.simnode, locally or at an s3://, gs:// or azblob:// URL (default NAME.simnode for NAME.yaml)")
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		if err := f.run.Parse(cmd.Flags()); err != nil {
			return err
		}
		f.run.File = e.Locate(args[0])
		out = cmp.Or(out, session.ScenarioName(f.run.File)+".simnode")
		// This check also prevents overwriting the original scenario.
		if name, _, _ := strings.Cut(out, "?"); filepath.Ext(name) != ".simnode" {
			return usage.Errorf("--out %q: expected the name of a file that ends in .simnode", out)
		}
		shape, err := f.pickShape(cmd.Context(), cmd.Flags(), "")
		if err != nil {
			return err
		}
		packed, err := e.packScenario(cmd, f, shape)
		if err != nil {
			return err
		}
		large := scenario.LargeTables(packed)
		store := tablestore.Beside(out)
		from := tablestore.OfScenario(f.run.File)
		if err := tablestore.Put(cmd.Context(), store, large, from.Open); err != nil {
			return err
		}
		for _, t := range large {
			e.Notify(fmt.Sprintf("the table %s is in %s: keep that directory beside the packed scenario",
				t.Shown, archive.Shown(archive.Join(store, "tables"))))
		}
		if err := writePacked(cmd.Context(), out, packed); err != nil {
			return err
		}
		return e.Printf("wrote %s (%d bytes)\n", out, len(packed))
	})
	return cmd
}

func writePacked(ctx context.Context, where string, packed []byte) error {
	if archive.IsURL(where) {
		return archive.Upload(ctx, where, packed)
	}
	if err := os.MkdirAll(filepath.Dir(where), 0o777); err != nil {
		return err
	}
	copies, err := scenario.BundleAsRun(packed, scenario.Options{})
	if err != nil {
		return err
	}
	claim, err := written.ClaimFile(where)
	if err != nil {
		return err
	}
	defer claim.Done()
	modes := copies.Modes(filepath.Dir(where))
	o := atomicfile.Options{Suffix: "." + rand.Text() + ".partial", Mode: modes.Scenario & modes.Inputs}
	return atomicfile.WriteBytes(where, o, packed)
}
