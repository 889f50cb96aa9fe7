//go:build !linux

package postgrestest

import "syscall"

func chownToServer(string) error { return nil }

func serverAttributes() *syscall.SysProcAttr { return nil }
