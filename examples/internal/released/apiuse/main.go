// Command apiuse prints a Go file that uses every exported name of several versions of a module: functions
// with their signatures, types with their fields and methods, and interfaces also with an implementation.
// The file compiles against a later version if programs written against those versions do, even if a type
// has moved behind an alias.
//
// The script record runs it on checkouts of all releases, oldest first:
//
//	go run ./apiuse PACKAGE CHECKOUT...
//
// That file detects removals. TestExportedNames also detects additions, by comparing the names that the
// working tree exports with the lists in testdata.
package main

import (
	"fmt"
	"os"
)

func main() {
	if len(os.Args) < 3 {
		fmt.Fprintln(os.Stderr, "usage: apiuse PACKAGE CHECKOUT...")
		os.Exit(2)
	}
	if err := run(os.Args[1], os.Args[2:]); err != nil {
		fmt.Fprintln(os.Stderr, "apiuse:", err)
		os.Exit(1)
	}
}

func run(packageName string, checkouts []string) error {
	p := newProgram()
	for _, dir := range checkouts {
		public, err := load(dir)
		if err != nil {
			return fmt.Errorf("%s: %w", dir, err)
		}
		p.add(public...)
	}
	src, err := p.source(packageName)
	if err != nil {
		return err
	}
	_, err = os.Stdout.Write(src)
	return err
}
