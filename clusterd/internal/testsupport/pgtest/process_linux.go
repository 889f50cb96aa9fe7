package pgtest

import (
	"os"
	"syscall"
)

// nobody is the user of servers that root starts. PostgreSQL and PgBouncer refuse to run as root.
const nobody = 65534

func chownToServer(dir string) error {
	if os.Getuid() != 0 {
		return nil
	}
	return os.Chown(dir, nobody, nobody)
}

// serverAttributes also makes a server exit when the test's process is killed.
func serverAttributes() *syscall.SysProcAttr {
	attr := &syscall.SysProcAttr{Pdeathsig: syscall.SIGQUIT}
	if os.Getuid() == 0 {
		attr.Credential = &syscall.Credential{Uid: nobody, Gid: nobody}
	}
	return attr
}
