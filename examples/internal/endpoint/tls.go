package endpoint

import (
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"sync/atomic"

	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/remote/wholefile"
)

// CheckTLS verifies the values of -client-tls-cert and -client-tls-key, which may both be empty.
func CheckTLS(cert, key string) error {
	switch {
	case cert == "" && key == "":
		return nil
	case cert == "" || key == "":
		return cli.Usagef("-client-tls-cert and -client-tls-key must be used together")
	}
	if _, err := LoadPair(cert, key); err != nil {
		return cli.Usagef("-client-tls-cert, -client-tls-key: %s", err)
	}
	return nil
}

// TLS wraps a listener in TLS. Each handshake reloads the files, which may have been renewed. If
// that fails, it uses the previous certificate. If cert is empty, it returns l.
func TLS(l net.Listener, cert, key string, log *slog.Logger) net.Listener {
	if cert == "" {
		return l
	}
	log = proclimit.Logger(log)
	var last atomic.Pointer[tls.Certificate]
	if pair, err := LoadPair(cert, key); err == nil { // the files may break before the first client
		last.Store(&pair)
	}
	return tls.NewListener(l, &tls.Config{GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
		pair, err := LoadPair(cert, key)
		if err == nil {
			last.Store(&pair)
			return &pair, nil
		}
		if old := last.Load(); old != nil {
			log.Error("cannot reload the client-facing certificate; keeping the previous one", "reason", err)
			return old, nil
		}
		return nil, err
	}})
}

// LoadPair reads a certificate and its private key.
func LoadPair(cert, key string) (tls.Certificate, error) {
	c, err := ReadPEM(cert)
	if err != nil {
		return tls.Certificate{}, err
	}
	k, err := ReadPEM(key)
	if err != nil {
		return tls.Certificate{}, err
	}
	return tls.X509KeyPair(c, k)
}

// ReadPEM reads a file of certificates or keys, however an editor has saved it.
func ReadPEM(path string) ([]byte, error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	text, err := wholefile.Text(content)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return []byte(text), nil
}

// PinnedClient returns a TLS client that accepts only this certificate, whatever names it has.
func PinnedClient(conn net.Conn, cert, key string) (net.Conn, error) {
	own, err := LoadPair(cert, key)
	if err != nil {
		return nil, err
	}
	return tls.Client(conn, &tls.Config{InsecureSkipVerify: true, VerifyConnection: func(s tls.ConnectionState) error {
		if !bytes.Equal(s.PeerCertificates[0].Raw, own.Certificate[0]) {
			return errors.New("the node presented a different certificate")
		}
		return nil
	}}), nil
}
