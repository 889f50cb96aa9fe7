package main

import (
	"bytes"
	"crypto/subtle"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"

	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/internal/endpoint"
	"github.com/pando-go/pando/examples/internal/passwordfile"
	"github.com/pando-go/pando/examples/kv/internal/store"
)

// access holds the password and TLS settings for client connections.
type access struct {
	password, passwordFile string
	cert, key              string // files
}

// checkListener refuses to serve other machines without a password.
func (a *access) checkListener(clients string) error {
	return endpoint.CheckPublic("clients", clients, a.password != "" || a.passwordFile != "", "set -requirepass-file")
}

// resolve reads the files, so that mistakes are reported at startup.
func (a *access) resolve() error {
	if a.password != "" && a.passwordFile != "" {
		return cli.Usagef("-requirepass and -requirepass-file are mutually exclusive")
	}
	if err := endpoint.CheckTLS(a.cert, a.key); err != nil {
		return err
	}
	if a.passwordFile == "" {
		return nil
	}
	var err error
	if a.password, err = passwordfile.Read(a.passwordFile); err != nil {
		return cli.Usagef("-requirepass-file: %s", err)
	}
	return nil
}

// Authentication errors, in Redis's words.
const (
	errNoAuth    = "NOAUTH Authentication required."
	errNoHello   = "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO AUTH <user> <pass> option can be used to authenticate the client and select the RESP protocol version at the same time"
	errWrongPass = "WRONGPASS invalid username-password pair or user is disabled."
	errNoPass    = "ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?"
)

// needsAuth reports whether the client has yet to authenticate.
func (c *client) needsAuth() bool { return c.srv.password != "" && !c.authenticated }

// checkUnauthenticated returns the error for a command before AUTH, or "" if it is allowed.
func (c *client) checkUnauthenticated(args [][]byte) (fault string) {
	v := c.srv.serverCommands.find(args[0])
	if v == nil {
		fault = check(store.Lookup(args[0]), args)
	} else {
		fault = v.check(args)
		if v.noAuth() {
			return fault
		}
	}
	if fault == "" {
		return errNoAuth
	}
	return fault
}

// login authenticates the client if user and password are right. The only user is "default".
func (c *client) login(user, password []byte) bool {
	if string(user) != "default" || !c.srv.acceptsPassword(password) {
		return false
	}
	c.authenticated = true
	return true
}

func (s *server) acceptsPassword(given []byte) bool {
	return s.password == "" || subtle.ConstantTimeCompare([]byte(s.password), given) == 1
}

func (c *client) auth(args [][]byte) {
	user := []byte("default")
	switch {
	case len(args) > 3:
		c.w.Error(errSyntax)
		return
	case len(args) == 3:
		user = args[1]
	case c.srv.password == "":
		c.w.Error(errNoPass)
		return
	}
	if !c.login(user, args[len(args)-1]) {
		c.w.Error(errWrongPass)
		return
	}
	c.w.OK()
}

// credentials are what kv backup and the launcher need to connect to a node as clients.
type credentials struct {
	access
	ca string // file with the CAs of the nodes' certificates
}

// wrapTLS starts TLS on conn if a CA or a certificate is set.
func (c *credentials) wrapTLS(conn net.Conn, address string) (net.Conn, error) {
	switch {
	case c.ca == "" && c.cert == "":
		return conn, nil
	case c.ca == "":
		return endpoint.PinnedClient(conn, c.cert, c.key)
	}
	text, err := endpoint.ReadPEM(c.ca)
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("%s has no certificate", c.ca)
	}
	host, _, _ := net.SplitHostPort(address)
	return tls.Client(conn, &tls.Config{RootCAs: roots, ServerName: host}), nil
}

// redisCLIFlags returns the flags that redis-cli needs to connect.
func (c *credentials) redisCLIFlags() (text string) {
	if c.cert != "" {
		text = " --tls --cacert " + c.caFile()
	}
	if c.password != "" {
		text += " --askpass"
	}
	return text
}

// caFile returns the file for redis-cli --cacert. The nodes' certificate file works only if its
// chain ends with a self-signed certificate; otherwise the result is a placeholder.
func (c *credentials) caFile() string {
	if pair, err := endpoint.LoadPair(c.cert, c.key); err == nil {
		last, err := x509.ParseCertificate(pair.Certificate[len(pair.Certificate)-1])
		if err == nil && bytes.Equal(last.RawIssuer, last.RawSubject) {
			return c.cert
		}
	}
	return "AUTHORITY-FILE"
}
