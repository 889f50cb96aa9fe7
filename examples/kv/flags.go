package main

import (
	"flag"

	"github.com/pando-go/pando/examples/internal/cli"
)

// clientFlags defines the flags for client connections. The launcher accepts them too and forwards
// them to its nodes.
func clientFlags(f *flag.FlagSet, a *access, l *limits) {
	f.StringVar(&a.password, "requirepass", "", "`password` that clients must provide; visible to anyone who can list this machine's processes")
	f.StringVar(&a.passwordFile, "requirepass-file", "", "`file` that contains the client password, which is required unless -clients is a loopback address")
	f.StringVar(&a.cert, "client-tls-cert", "", "certificate `file`; with -client-tls-key, enables TLS for clients")
	f.StringVar(&a.key, "client-tls-key", "", "private key `file` for -client-tls-cert")
	f.IntVar(&l.clients, "maxclients", l.clients, "maximum `number` of connected clients")
	f.Var(&l.output, "client-output-buffer-limit", "maximum `size` of a client's unread replies, or of the commands that wait behind them, before it is disconnected, such as 256mb; 0 means no limit")
	f.Var(&l.query, "client-query-buffer-limit", "maximum `size` of a command")
	f.Var(&l.data, "maxmemory", "maximum `size` of the memory for stored data, estimated as four times its size (eight without -dir); at the limit, commands that add data fail; 0 means no limit")
	f.Var(&l.all, "maxmemory-clients", "maximum total `size` of all client buffers before the largest clients are disconnected; 0 means no limit")
}

// forwardedFlags returns the client flags that were set in f.
func forwardedFlags(f *flag.FlagSet) []string {
	return cli.Forward(f, func(f *flag.FlagSet) { clientFlags(f, new(access), new(limits)) })
}
