package main

import (
	"flag"

	"github.com/pando-go/pando/examples/internal/cli"
)

// clientFlags defines the flags for client connections. The launcher accepts them too and forwards
// them to its nodes.
func clientFlags(f *flag.FlagSet, a *access, l *limits) {
	f.StringVar(&a.password, "requirepass", "", "`password` that clients must say; whoever can list this machine's processes reads it here")
	f.StringVar(&a.passwordFile, "requirepass-file", "", "`file` with that password")
	f.StringVar(&a.cert, "client-tls-cert", "", "`file` with a certificate; with -client-tls-key clients are talked to in TLS")
	f.StringVar(&a.key, "client-tls-key", "", "`file` with its private key")
	f.IntVar(&l.clients, "maxclients", l.clients, "`number` of clients that may be connected")
	f.Var(&l.output, "client-output-buffer-limit", "`size` of the replies that one client may leave unread, such as 256mb; beyond it the connection is closed, 0 never")
	f.Var(&l.query, "client-query-buffer-limit", "`size` of a command")
	f.Var(&l.all, "maxmemory-clients", "`size` of what all clients together may make the node hold; beyond it those are closed that hold most, 0 never")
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
