package main

import (
	"bytes"
	"crypto/subtle"
	"fmt"
	"log/slog"
	"net"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/internal/endpoint"
	"github.com/pando-go/pando/remote/textfile"
)

// access configures authentication and TLS for clients.
type access struct {
	users     string // a file
	cert, key string // files
}

// check reads the files, so that a mistake is reported at startup.
func (a *access) check() error {
	if (a.cert == "") != (a.key == "") {
		return cli.Usagef("-client-tls-cert and -client-tls-key must be used together")
	}
	if a.cert != "" {
		if _, err := endpoint.LoadPair(a.cert, a.key); err != nil {
			return cli.Usagef("-client-tls-cert, -client-tls-key: %s", err)
		}
	}
	if a.users == "" {
		return nil
	}
	if _, err := readUsers(a.users); err != nil {
		return cli.Usagef("-users: %s", err)
	}
	return nil
}

// listener wraps l in TLS if there is a certificate.
func (a *access) listener(l net.Listener, log *slog.Logger) net.Listener {
	if a.cert == "" {
		return l
	}
	return endpoint.TLS(l, a.cert, a.key, log)
}

// users authenticates against a file, which it reads again at each login.
type users struct {
	file string
	log  *slog.Logger

	mu   sync.Mutex
	last map[string]string // passwords by name
}

// readUsers reads lines of the form name:password. It skips empty lines and lines that begin with #.
func readUsers(file string) (map[string]string, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	all, n := map[string]string{}, 0
	for line := range strings.Lines(textfile.Decode(text)) {
		n++
		if line = strings.TrimSuffix(line, "\n"); line == "" || line[0] == '#' {
			continue
		}
		name, password, ok := strings.Cut(line, ":")
		if !ok || name == "" || password == "" {
			return nil, fmt.Errorf("%s, line %d: want name:password", file, n)
		}
		all[name] = password
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%s contains no users", file)
	}
	return all, nil
}

// authFailureDelay delays the response to a wrong password.
const authFailureDelay = 200 * time.Millisecond

// authenticate checks a SASL PLAIN response, in which a zero byte precedes the name and the password.
func (u *users) authenticate(said []byte) bool {
	parts := bytes.SplitN(said, []byte{0}, 3)
	if len(parts) != 3 {
		return false
	}
	password, ok := u.reload()[string(parts[1])]
	return subtle.ConstantTimeCompare([]byte(password), parts[2]) == 1 && ok
}

func (u *users) reload() map[string]string {
	all, err := readUsers(u.file)
	u.mu.Lock()
	defer u.mu.Unlock()
	if err != nil {
		u.log.Error("cannot reload the users file; keeping the previous users", "reason", err)
		return u.last
	}
	u.last = all
	return all
}
