package pgtest

import (
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const pgBouncerConfig = `[databases]
* = host=%s port=%s
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = %d
unix_socket_dir =
auth_type = md5
auth_file = users.txt
pool_mode = transaction
server_round_robin = 1
server_login_retry = 1
`

// PgBouncer starts PgBouncer in transaction mode in front of a database, until the test ends. It
// returns a URL for pgx that turns off named prepared statements, which older versions do not support.
func PgBouncer(t testing.TB, databaseURL string) string {
	t.Helper()
	u := ParseURL(t, databaseURL)
	return Redirect(*u, startPgBouncer(t, u)) + "&default_query_exec_mode=exec"
}

func startPgBouncer(t testing.TB, u *url.URL) (address string) {
	t.Helper()
	program, dir := find(t, "pgbouncer", "/usr/sbin"), tempDir(t)
	var p *process
	t.Cleanup(func() {
		p.stop(os.Kill)
		os.RemoveAll(dir)
	})
	quote := func(s string) string { return `"` + strings.ReplaceAll(s, `"`, `""`) + `"` }
	password, _ := u.User.Password()
	err := onFreePort(func(port int) error {
		address = fmt.Sprint("127.0.0.1:", port)
		err := errors.Join(
			os.WriteFile(filepath.Join(dir, "users.txt"), fmt.Appendln(nil, quote(u.User.Username()), quote(password)), 0o644),
			os.WriteFile(filepath.Join(dir, "pgbouncer.ini"), fmt.Appendf(nil, pgBouncerConfig, u.Hostname(), u.Port(), port), 0o644),
		)
		if err == nil {
			p, err = launch(command(dir, program, "pgbouncer.ini"), "process up")
		}
		return err
	})
	must(t, err)
	return address
}
