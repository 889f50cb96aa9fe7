//go:build !linux

package main

import "log"

func main() { log.Fatal("durablebench runs only on Linux, since it reads /proc and /sys") }
