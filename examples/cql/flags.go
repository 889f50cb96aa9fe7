package main

import (
	"flag"

	"github.com/pando-go/pando/examples/internal/cli"
)

// clientFlags adds the flags that configure serving clients. The launcher forwards them to its
// nodes.
func clientFlags(f *flag.FlagSet, a *access, l *limits) {
	f.StringVar(&a.users, "users", "", "`file` with a line name:password for each user; without it everybody is let in")
	f.StringVar(&a.cert, "client-tls-cert", "", "`file` with a certificate; with -client-tls-key clients are talked to in TLS")
	f.StringVar(&a.key, "client-tls-key", "", "`file` with its private key")
	f.IntVar(&l.clients, "max-clients", l.clients, "`number` of clients that may be connected")
	f.Var(&l.frame, "max-frame", "`size` of a request")
	f.Var(&l.all, "max-memory", "`size` of the requests and responses of all clients together; what is beyond it gets the error Overloaded")
	f.IntVar(&l.statements, "max-statements", l.statements, "`number` of prepared statements that a node keeps")
}

// forwardedFlags returns the client flags that were set in f.
func forwardedFlags(f *flag.FlagSet) (args []string) {
	of := cli.Flags("", "", nil)
	clientFlags(of, new(access), new(limits))
	f.Visit(func(given *flag.Flag) {
		if of.Lookup(given.Name) != nil {
			args = append(args, "-"+given.Name+"="+given.Value.String())
		}
	})
	return args
}
