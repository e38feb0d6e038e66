package image

import (
	"bytes"
	"crypto/x509"
	"debug/elf"
	"os"
	"regexp"
	"strings"

	"github.com/simnode/simnode/usage"
)

// architecture returns the OCI name of a static Linux executable's architecture.
func architecture(executable []byte) (string, error) {
	refuse := func(why string) (string, error) {
		return "", usage.Errorf("the executable %s, but the image needs a static Linux binary: "+
			"give the directory of its main package, as in k8s image DIR, or build it with "+
			"CGO_ENABLED=0 GOOS=linux and the GOARCH of the cluster's nodes, and pass --executable FILE", why)
	}
	f, err := elf.NewFile(bytes.NewReader(executable))
	switch {
	case err != nil || (f.Type != elf.ET_EXEC && f.Type != elf.ET_DYN) || f.Entry == 0:
		return refuse("is not a Linux program")
	case f.OSABI != elf.ELFOSABI_NONE && f.OSABI != elf.ELFOSABI_LINUX:
		return refuse("is for another operating system")
	}
	for _, p := range f.Progs {
		if p.Type == elf.PT_INTERP {
			return refuse("is dynamically linked")
		}
	}
	names := map[elf.Machine]string{
		elf.EM_X86_64: "amd64", elf.EM_AARCH64: "arm64", elf.EM_386: "386", elf.EM_ARM: "arm",
		elf.EM_PPC64: "ppc64le", elf.EM_S390: "s390x", elf.EM_RISCV: "riscv64", elf.EM_LOONGARCH: "loong64",
	}
	switch {
	case names[f.Machine] == "":
		return refuse("is for the unsupported processor " + f.Machine.String())
	case f.Machine == elf.EM_PPC64 && f.Data == elf.ELFDATA2MSB:
		return "ppc64", nil
	}
	return names[f.Machine], nil
}

// CheckTag returns the error that Write would return for a tag.
func CheckTag(tag string) error {
	_, _, err := parseTag(tag)
	return err
}

// parseTag splits an image reference into its full name and its version. It fills in the defaults
// that the kubelet applies to a pod's image, because containerd finds an imported image only by
// that full name.
func parseTag(tag string) (name, version string, err error) {
	const component = `[a-z0-9]+(?:(?:\.|__?|-+)[a-z0-9]+)*`
	registry, rest, found := strings.Cut(tag, "/")
	if !found || (!strings.ContainsAny(registry, ".:") && registry != "localhost") {
		registry, rest = "docker.io", tag
	}
	path, version, found := strings.Cut(rest, ":")
	if !found {
		version = "latest"
	}
	if registry == "docker.io" && !strings.Contains(path, "/") {
		path = "library/" + path
	}
	name = registry + "/" + path
	valid := regexp.MustCompile(`^[a-zA-Z0-9][a-zA-Z0-9.-]*(:[0-9]+)?(/` + component + `)+:\w[\w.-]{0,127}$`)
	if len(name) > 255 || !valid.MatchString(name+":"+version) {
		return "", "", usage.Errorf("invalid image tag %q: expected [REGISTRY/]NAME[:VERSION] with a lower-case name, such as %s", tag, DefaultTag)
	}
	return name, version, nil
}

// SystemCertificates returns the CAs that this machine trusts: the file that SSL_CERT_FILE names,
// or the system's bundle.
func SystemCertificates() ([]byte, error) {
	files := []string{"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem"}
	if file := os.Getenv("SSL_CERT_FILE"); file != "" {
		files = []string{file}
	}
	for _, file := range files {
		if data, err := os.ReadFile(file); err == nil && x509.NewCertPool().AppendCertsFromPEM(data) {
			return data, nil
		}
	}
	return nil, usage.Errorf("found no CA certificates for the image in %s: set SSL_CERT_FILE to a PEM file with the CAs that pods should trust", strings.Join(files, ", "))
}
