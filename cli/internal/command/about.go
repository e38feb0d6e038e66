package command

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/scenario"
)

func (e *Env) schemaCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "schema",
		Short: "Print the JSON Schema of scenario files, for editors",
		Args:  NoArguments,
		RunE: e.WrapRun(func(*cobra.Command, []string) error {
			schema, err := scenario.Schema(e.Models)
			if err != nil {
				return err
			}
			_, err = e.Stdout.Write(schema)
			return err
		}),
	}
}

func (e *Env) versionCommand() *cobra.Command {
	var build bool
	cmd := &cobra.Command{
		Use:   "version [flags]",
		Short: "Print version, commit and Go version",
		Args:  NoArguments,
		RunE: e.WrapRun(func(*cobra.Command, []string) error {
			if !build {
				return e.Printf("%s\n", e.version())
			}
			if version.Build() == "" {
				return errors.New("this program cannot read its executable, whose hash names the build")
			}
			return e.Printf("%s\n", version.Build())
		}),
	}
	cmd.Flags().BoolVar(&build, "build", false, "print only the hash of this executable, by which results name their build")
	return cmd
}

func (e *Env) version() string { return e.Program + " " + version.String() }

func (e *Env) completionCommand() *cobra.Command {
	shells := []string{"bash", "zsh", "fish"}
	return &cobra.Command{
		Use:   "completion bash|zsh|fish",
		Short: "Generate a shell completion script",
		Long: fmt.Sprintf(`Prints a shell completion script. To load it in the current shell:

  bash  source <(%[1]s completion bash)
  zsh   source <(%[1]s completion zsh)
  fish  %[1]s completion fish | source`, e.Program),
		ValidArgs: shells,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) != 1 {
				return fmt.Errorf("%s needs one shell: bash, zsh or fish", cmd.Name())
			}
			if err := NewWord("SHELL", shells...).Set(args[0]); err != nil {
				return fmt.Errorf("unknown shell %q: %w", args[0], err)
			}
			return nil
		},
		RunE: e.WrapRun(func(cmd *cobra.Command, args []string) error {
			switch args[0] {
			case "bash":
				return cmd.Root().GenBashCompletionV2(e.Stdout, true)
			case "zsh":
				return cmd.Root().GenZshCompletion(e.Stdout)
			}
			return cmd.Root().GenFishCompletion(e.Stdout, true)
		}),
	}
}
