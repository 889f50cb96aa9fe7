//go:build !linux

package pgtest

import "syscall"

func chownToServer(string) error { return nil }

func serverAttributes() *syscall.SysProcAttr { return nil }
