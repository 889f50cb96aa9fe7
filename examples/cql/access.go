package main

import (
	"bytes"
	"log/slog"
	"sync"
	"time"

	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/internal/endpoint"
	"github.com/pando-go/pando/examples/internal/passwordfile"
)

// access configures authentication and TLS for clients.
type access struct {
	users     string // a file
	cert, key string // files
}

// check reads the files, so that a mistake is reported at startup. It refuses to serve other machines at
// the address clients without a login.
func (a *access) check(clients string) error {
	if err := endpoint.CheckTLS(a.cert, a.key); err != nil {
		return err
	}
	if a.users == "" {
		return endpoint.CheckPublic("clients", clients, false, "set -users")
	}
	if _, err := passwordfile.ReadUsers(a.users); err != nil {
		return cli.Usagef("-users: %s", err)
	}
	return nil
}

// users authenticates against a file, which it reads again at each login.
type users struct {
	file string
	log  *slog.Logger

	mu   sync.Mutex
	last map[string]string // passwords by name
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
	return passwordfile.Matches(password, parts[2]) && ok
}

func (u *users) reload() map[string]string {
	all, err := passwordfile.ReadUsers(u.file)
	u.mu.Lock()
	defer u.mu.Unlock()
	if err != nil {
		u.log.Error("cannot reload the users file; keeping the previous users", "reason", err)
		return u.last
	}
	u.last = all
	return all
}
