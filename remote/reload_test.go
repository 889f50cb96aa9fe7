package remote

import (
	"crypto/x509"
	"testing"
	"testing/synctest"
	"time"
)

func TestReloadIgnoresUnusableCertificate(t *testing.T) {
	for reason, spoil := range map[string]func(*authority){
		"expired":       func(a *authority) { a.to = time.Now().Add(-time.Hour) },
		"not yet valid": func(a *authority) { a.from = time.Now().Add(time.Hour) },
		"clientAuth":    func(a *authority) { a.usages = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth} },
		"serverAuth":    func(a *authority) { a.usages = []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth} },
	} {
		dir := t.TempDir()
		t.Run(reason, func(t *testing.T) {
			bubble(t, func(c *cluster) {
				ca := newAuthority(t)
				var log logged
				a := c.start("a:1", 1, log.config, func(c *Config) { c.TLSFiles = ca.files(dir, []*authority{ca}, "a") })
				b := c.start("b:1", 2, log.config, func(c *Config) { c.TLS = ca.config("b") })
				synctest.Wait()
				spoil(ca)
				ca.files(dir, []*authority{ca}, "a")
				time.Sleep(time.Second) // files are read at most this often
				a.tell(b.pid("box/1"), "x")
				b.tell(a.pid("box/1"), "x")
				time.Sleep(time.Second)
				wantTexts(t, "at a", a.texts("box/1"), "x")
				wantTexts(t, "at b", b.texts("box/1"), "x")
				if !log.has("ERROR", "keeping the previous versions", reason) {
					t.Error("the log does not tell why")
				}
			})
		})
	}
}

func TestReloadAdoptsACertificateOnceItIsValid(t *testing.T) {
	dir := t.TempDir()
	bubble(t, func(c *cluster) {
		ca := newAuthority(t)
		var log logged
		a := c.start("a:1", 1, log.config, func(c *Config) { c.TLSFiles = ca.files(dir, []*authority{ca}, "a") })
		b := c.start("b:1", 2, func(c *Config) { c.TLS = ca.config("b") })
		synctest.Wait()
		ca.from = time.Now().Add(time.Minute)
		ca.files(dir, []*authority{ca}, "a")
		for _, valid := range []bool{false, true} {
			time.Sleep(40 * time.Second)
			c.Reset("a:1", "b:1")
			a.tell(b.pid("box/1"), "x")
			time.Sleep(5 * time.Second)
			if reloaded := log.has("INFO", "files reloaded"); reloaded != valid {
				t.Errorf("reloaded = %v, want %v", reloaded, valid)
			}
		}
		wantTexts(t, "at b", b.texts("box/1"), "x", "x")
	})
}
