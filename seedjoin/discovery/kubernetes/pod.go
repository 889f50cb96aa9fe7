package kubernetes

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/pando-go/pando/remote/wholefile"
)

// Account is where Kubernetes mounts a pod's service account.
const Account = "/var/run/secrets/kubernetes.io/serviceaccount"

// Pod gives a program running in a pod access to the API server, over HTTPS with the pod's service
// account. It is safe for concurrent use.
type Pod struct {
	// API is the URL of the API server. By default it is derived from KUBERNETES_SERVICE_HOST and
	// KUBERNETES_SERVICE_PORT.
	API string
	// Account is the directory that contains token, ca.crt and namespace. The default is the
	// constant [Account].
	Account string
}

// Server returns the URL of the API server, or an error if the configuration is invalid.
func (p Pod) Server() (*url.URL, error) {
	api := p.API
	if api == "" {
		host, port := os.Getenv("KUBERNETES_SERVICE_HOST"), os.Getenv("KUBERNETES_SERVICE_PORT")
		if host == "" || port == "" {
			return nil, errors.New("not in a pod (KUBERNETES_SERVICE_HOST is not set): set API and Account to reach an API server from outside")
		}
		api = "https://" + net.JoinHostPort(host, port)
	}
	u, err := url.Parse(api)
	if err != nil || u.Scheme != "https" || u.Host == "" || strings.ContainsAny(api, "@?") { // errors of requests quote the URL
		return nil, errors.New("API: want an https URL without credentials or a query")
	}
	return u, nil
}

// Secret reads a file of the service account: token, ca.crt or namespace. The file is read on every
// call, because Kubernetes rotates the token every hour.
func (p Pod) Secret(name string) (string, error) {
	content, err := os.ReadFile(filepath.Join(cmp.Or(p.Account, Account), name))
	if errors.Is(err, fs.ErrNotExist) {
		err = fmt.Errorf("%w: check that automountServiceAccountToken is not false", err)
	}
	if err != nil {
		return "", fmt.Errorf("service account: %w", err)
	}
	text, err := wholefile.Text(content)
	if err != nil {
		return "", fmt.Errorf("service account: %s: %w", name, err)
	}
	return strings.TrimSpace(text), nil
}

// idleTimeout is that of a connection without requests.
const idleTimeout = 90 * time.Second

// Client returns an HTTP client that trusts only the PEM-encoded CA certificates in ca, or an error
// if ca is invalid. The client does not follow redirects, so the token is never sent to another
// server.
//
// The client uses HTTP/1.1, which discards a connection after a request times out. HTTP/2 would
// keep using it: if the API server lost power, every request would time out until the operating
// system closed the connection many minutes later.
func Client(ca string) (*http.Client, error) {
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM([]byte(ca)) {
		return nil, errors.New("ca.crt contains no certificate")
	}
	return &http.Client{
		Transport: &http.Transport{
			TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12},
			IdleConnTimeout: idleTimeout,
		},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}, nil
}

// Refusal returns the error for a non-2xx response. It includes the API server's message from body,
// which usually names a missing permission.
func Refusal(status string, body []byte) error {
	var s struct{ Message string }
	if json.Unmarshal(body, &s) != nil || s.Message == "" {
		return fmt.Errorf("the API server returned %s", status)
	}
	return fmt.Errorf("the API server returned %s: %.300s", status, s.Message)
}
