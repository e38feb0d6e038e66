package certs

import (
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

const day = 24 * time.Hour

func TestCertificatesAreShortEnoughForSafari(t *testing.T) {
	leaf := load(t, create(t, []string{"a"}, nil), "a").latest().pair.Leaf
	if valid := leaf.NotAfter.Sub(leaf.NotBefore); valid >= 825*day {
		t.Errorf("the certificate is valid for %v", valid)
	}
}

func TestExpiryIsAnnounced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := create(t, []string{"a"}, nil)
		f := load(t, dir, "a")
		time.Sleep(NodeValidity - 31*day)
		if err := f.CheckExpiry(); err != nil || time.Until(f.Expires()) != 31*day {
			t.Errorf("%v before the end: %v", time.Until(f.Expires()), err)
		}
		time.Sleep(2 * day)
		if err := f.CheckExpiry(); err == nil || !strings.Contains(err.Error(), "expires on 2001-12-31") {
			t.Errorf("29 days before the end: %v", err)
		}
		time.Sleep(30 * day)
		_, err := Load(filepath.Join(dir, CAFile), filepath.Join(dir, CertFile("a")), filepath.Join(dir, KeyFile("a")), nil)
		if err == nil || !strings.Contains(err.Error(), "renew the Secret") {
			t.Errorf("after the end: %v", err)
		}
	})
}

func TestCertificateExpiresWithItsAuthority(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := create(t, []string{"a"}, nil)
		time.Sleep(CAValidity - day)
		ca, key, err := authority(dir)
		if err != nil {
			t.Fatal(err)
		}
		ca.NotAfter = ca.NotAfter.Add(NodeValidity) // other issuers let a certificate outlast its CA
		if err := issue(dir, "b", []string{"b"}, ca, key); err != nil {
			t.Fatal(err)
		}
		f := load(t, dir, "b")
		err = f.CheckExpiry()
		if err == nil || !strings.Contains(err.Error(), "the CA") || time.Until(f.Expires()) != day {
			t.Errorf("%v before the end: %v", time.Until(f.Expires()), err)
		}
	})
}
