package creds

import (
	"crypto/x509"
	"encoding/pem"
	"log/slog"
	"time"
)

const (
	// Warnings about a certificate start warnBefore its expiry, and repeat every remindEvery. One
	// that is valid for less than shortLived is taken to be renewed automatically, so warnings
	// start only in its last third.
	warnBefore  = 30 * 24 * time.Hour
	shortLived  = 7 * 24 * time.Hour
	remindEvery = 24 * time.Hour
)

// validity is the period in which a certificate is valid.
type validity struct {
	what                string // for the log
	subject             string
	notBefore, notAfter time.Time
}

// validities returns the periods of the node's certificate and of the authority that expires last.
// There may be several authorities during a rotation.
func (p *Pair) validities() (list []validity) {
	if leaf := p.Leaf(); leaf != nil {
		list = append(list, validity{"certificate", namesOf(leaf), leaf.NotBefore, leaf.NotAfter})
	}
	var last *x509.Certificate
	for _, ca := range p.authorities {
		if last == nil || ca.NotAfter.After(last.NotAfter) {
			last = ca
		}
	}
	if last != nil {
		list = append(list, validity{"authority", last.Subject.String(), last.NotBefore, last.NotAfter})
	}
	return list
}

// Leaf returns the node's certificate, or nil if a callback supplies it.
func (p *Pair) Leaf() *x509.Certificate {
	if len(p.Server.Certificates) == 0 {
		return nil
	}
	cert := &p.Server.Certificates[0]
	if cert.Leaf == nil && len(cert.Certificate) > 0 {
		leaf, _ := x509.ParseCertificate(cert.Certificate[0]) // checkTLS has parsed it
		return leaf
	}
	return cert.Leaf
}

// certificatesOf returns the certificates in a PEM file. Like AppendCertsFromPEM, it skips those that
// cannot be parsed.
func certificatesOf(text []byte) (list []*x509.Certificate) {
	for {
		var block *pem.Block
		block, text = pem.Decode(text)
		if block == nil {
			return list
		}
		if cert, err := x509.ParseCertificate(block.Bytes); err == nil && block.Type == "CERTIFICATE" {
			list = append(list, cert)
		}
	}
}

// Expiry returns when the certificate expires, or its CA if that is earlier, and whether either is due
// for renewal. The CA counts only with [Files]. The time is zero if a callback supplies the certificate.
func (p *Pair) Expiry() (expires time.Time, due bool) {
	for _, t := range p.validities() {
		if expires.IsZero() || t.notAfter.Before(expires) {
			expires = t.notAfter
		}
		due = due || !time.Now().Before(t.warnAt())
	}
	return expires, due
}

// warnAt returns when the certificate is due for renewal.
func (t validity) warnAt() time.Time {
	if life := t.notAfter.Sub(t.notBefore); life < shortLived {
		return t.notAfter.Add(-life / 3)
	}
	return t.notAfter.Add(-warnBefore)
}

// logExpiry logs if the certificate is not valid now or expires soon. It returns when to check
// again.
func (t validity) logExpiry(log *slog.Logger, now time.Time) (next time.Time) {
	warnAt := t.warnAt()
	args := []any{"what", t.what, "for", t.subject}
	switch {
	case now.Before(t.notBefore):
		log.Error("certificate is not valid yet and other nodes will reject it; check the system clock", append(args, "valid_from", t.notBefore)...)
		return earlier(t.notBefore, now.Add(remindEvery))
	case now.Before(warnAt):
		return warnAt
	case now.Before(t.notAfter):
		log.Warn("certificate expires soon: replace it", append(args, "expires", t.notAfter, "left", t.notAfter.Sub(now).Round(time.Minute))...)
		return earlier(t.notAfter, now.Add(remindEvery))
	}
	log.Error("certificate has expired and other nodes will reject it; replace it", append(args, "expired", t.notAfter)...)
	return now.Add(remindEvery)
}

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

// certCheckInterval is how often the files are checked for new certificates.
const certCheckInterval = 10 * time.Minute

// Watch logs the expiring certificates of source until stop is closed. A replaced certificate is
// checked at the next tick.
func Watch(source func() *Pair, log *slog.Logger, stop <-chan struct{}) {
	var known *Pair
	var due time.Time
	ticker := time.NewTicker(certCheckInterval)
	defer ticker.Stop()
	for {
		pair, now := source(), time.Now()
		if pair != known || !now.Before(due) {
			known, due = pair, now.Add(remindEvery)
			for _, t := range pair.validities() {
				due = earlier(due, t.logExpiry(log, now))
			}
		}
		select {
		case <-ticker.C:
		case <-stop:
			return
		}
	}
}
