package certs

import (
	"crypto/rand"
	"crypto/x509"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestCertificatesUnfitForANode(t *testing.T) {
	for _, c := range []struct {
		change func(*x509.Certificate)
		want   string
	}{
		{func(*x509.Certificate) {}, "<nil>"},
		{func(c *x509.Certificate) { c.Subject.CommonName, c.DNSNames = "me", []string{"me", "a"} }, `is for ["me"], but this node is named "a"`},
		{func(c *x509.Certificate) { c.Subject.Organization, c.DNSNames = nil, []string{"me"} }, `is for ["me"], but this node is named "a"`},
		{func(c *x509.Certificate) { c.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth} }, "both server and client"},
		{func(c *x509.Certificate) { c.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth} }, "both server and client"},
		{func(c *x509.Certificate) { c.NotAfter = time.Now().Add(-time.Minute) }, "valid from"},
	} {
		dir := t.TempDir()
		ca, caKey, err := authority(dir)
		if err != nil {
			t.Fatal(err)
		}
		leaf, key, err := template("a", time.Hour)
		if err != nil {
			t.Fatal(err)
		}
		c.change(leaf)
		der, err := x509.CreateCertificate(rand.Reader, leaf, ca, &key.PublicKey, caKey)
		if err != nil {
			t.Fatal(err)
		}
		certPath, keyPath := filepath.Join(dir, CertFile("a")), filepath.Join(dir, KeyFile("a"))
		if err := writePair(certPath, keyPath, der, key); err != nil {
			t.Fatal(err)
		}
		files, err := Load(filepath.Join(dir, CAFile), certPath, keyPath, nil)
		if err == nil {
			err = files.CheckNode("a")
		}
		if !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("got %v, want %s", err, c.want)
		}
	}
}

func TestNodesNameStaysOutOfOtherCertificates(t *testing.T) {
	dir := t.TempDir()
	if err := Create(dir, []string{"a"}, nil, nil); err != nil {
		t.Fatal(err)
	}
	if err := Create(dir, []string{"b", "c"}, []string{"me"}, []string{"a", "B", "front"}); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"b": "[b localhost front]", "c": "[c localhost front]", "me": "[]"} {
		pair, err := LoadPair(filepath.Join(dir, CertFile(name)), filepath.Join(dir, KeyFile(name)))
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(pair.Leaf.DNSNames); got != want || IsClientOnly(pair.Leaf) != (name == "me") {
			t.Errorf("%s is valid for %s and %v, want %s", name, got, pair.Leaf.ExtKeyUsage, want)
		}
	}
}
