package diagnosis

// The actions on a command line, which the Python package words as arguments.
const (
	// UseFlag is the mere mention of a flag. The detail is the flag, such as --data.
	UseFlag Action = "use-flag"
	// VaryValue gives a sweep the values of a key. The detail is the key's path.
	VaryValue Action = "vary-value"
	// Repeat continues a sweep with the command that began it.
	Repeat Action = "repeat"
)

// Flag returns the mention of a flag such as --data.
func Flag(flag string) Remedy { return UseFlag.As(flag).With(flag) }

// WithFlags makes err carry the mentions of flags that its text may contain.
func WithFlags(err error, flags ...string) error {
	for _, flag := range flags {
		err = Flag(flag).Wrap(err)
	}
	return err
}

// Set returns the flag for an override PATH=VALUE, which is quoted for a shell.
func Set(override string) Remedy { return SetValue.As("--set " + override).With(override) }
