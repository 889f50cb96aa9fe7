package main

import (
	"flag"

	"github.com/pando-go/pando/examples/internal/cli"
)

// clientFlags adds the flags that configure serving clients. The launcher forwards them to its
// nodes.
func clientFlags(f *flag.FlagSet, a *access, l *limits) {
	f.StringVar(&a.users, "users", "", "`file` with one name:password line per user; required unless -clients is a loopback address")
	f.StringVar(&a.cert, "client-tls-cert", "", "certificate `file`; with -client-tls-key, enables TLS for clients")
	f.StringVar(&a.key, "client-tls-key", "", "private key `file` for -client-tls-cert")
	f.IntVar(&l.clients, "max-clients", l.clients, "maximum `number` of connected clients")
	f.Var(&l.frame, "max-frame", "maximum `size` of a request")
	f.Var(&l.all, "max-memory", "maximum total `size` of all clients' requests and responses; further requests fail with Overloaded")
	f.IntVar(&l.statements, "max-statements", l.statements, "maximum `number` of prepared statements cached per node")
}

// forwardedFlags returns the client flags that were set in f.
func forwardedFlags(f *flag.FlagSet) []string {
	return cli.Forward(f, func(f *flag.FlagSet) { clientFlags(f, new(access), new(limits)) })
}
