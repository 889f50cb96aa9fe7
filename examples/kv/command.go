package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/pando-go/pando/examples/kv/internal/store"
)

// serverCommand is a command that is not about the keys of one slot.
type serverCommand struct {
	name      string
	arity     int // as in store.Command
	flags     multiFlags
	infoFlags []string // flags as COMMAND lists them
	run       func(*client, [][]byte)
	subs      []*serverCommand // subcommands; their arity counts both names
}

type multiFlags uint8

const (
	immediate multiFlags = 1 << iota // runs at once, even after MULTI
	noMulti                          // refused after MULTI
)

// check returns the error for a wrong arity or an unknown subcommand, or "".
func (v *serverCommand) check(args [][]byte) (fault string) {
	switch n := len(args); {
	case n != v.arity && (v.arity > 0 || n < -v.arity):
		return "ERR wrong number of arguments for '" + v.name + "' command"
	case len(v.subs) == 0 || n < 2:
		return ""
	}
	if s := v.sub(args); s != nil {
		return s.check(args)
	}
	return fmt.Sprintf("ERR unknown subcommand '%.128s'. Try %s HELP.", args[1], strings.ToUpper(v.name))
}

// sub returns the subcommand that args[1] names, or nil.
func (v *serverCommand) sub(args [][]byte) *serverCommand {
	name := v.name + "|" + sub(args)
	if i := slices.IndexFunc(v.subs, func(s *serverCommand) bool { return s.name == name }); i >= 0 {
		return v.subs[i]
	}
	return nil
}

// noAuth reports whether the command is allowed before authentication.
func (v *serverCommand) noAuth() bool { return slices.Contains(v.infoFlags, "no_auth") }

// call checks the command and runs it.
func (v *serverCommand) call(c *client, args [][]byte) {
	if fault := v.check(args); fault != "" {
		if c.tx != nil {
			c.tx.dirty = true
		}
		c.w.Error(fault)
		return
	}
	v.do(c, args)
}

// do runs a command that has passed check.
func (v *serverCommand) do(c *client, args [][]byte) {
	switch {
	case len(v.subs) == 0 || len(args) < 2:
		v.run(c, args)
	case sub(args) == "help":
		c.help(v)
	default:
		v.sub(args).run(c, args)
	}
}

// help lists subcommands.
func (c *client) help(v *serverCommand) {
	c.w.Array(len(v.subs) + 1)
	c.w.Status(strings.ToUpper(v.name) + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:")
	for _, s := range v.subs {
		_, name, _ := strings.Cut(s.name, "|")
		c.w.Status(strings.ToUpper(name))
	}
}

// subs prefixes subcommands with their command's name, and adds HELP.
func subs(of string, list ...*serverCommand) []*serverCommand {
	list = append(list, &serverCommand{name: "help", arity: 2})
	for _, s := range list {
		s.name = of + "|" + s.name
	}
	return list
}

// serverCommands returns the command table.
func serverCommands() []*serverCommand {
	stale := []string{"loading", "stale", "fast"}
	connection := []string{"noscript", "loading", "stale", "fast", "no_auth", "allow_busy"}
	multi := []string{"noscript", "loading", "stale", "fast", "allow_busy"}
	return append(pubsubCommands(), []*serverCommand{
		{"asking", 1, 0, []string{"fast"}, (*client).ok, nil},
		{"auth", -2, 0, connection, (*client).auth, nil},
		{"client", -2, 0, nil, nil, clientSubs()},
		{"cluster", -2, 0, nil, nil, clusterSubs()},
		{"command", -1, 0, []string{"loading", "stale"}, (*client).command, commandSubs()},
		{"config", -2, 0, nil, nil, configSubs()},
		{"dbsize", 1, 0, []string{"readonly", "fast"}, (*client).dbsize, nil},
		{"discard", 1, immediate, multi, (*client).discard, nil},
		{"echo", 2, 0, stale, (*client).echo, nil},
		{"exec", 1, immediate, []string{"noscript", "loading", "stale", "skip_slowlog"}, (*client).exec, nil},
		{"flushall", -1, noMulti, []string{"write"}, (*client).flush, nil},
		{"flushdb", -1, noMulti, []string{"write"}, (*client).flush, nil},
		{"hello", -1, noMulti, connection, (*client).hello, nil},
		{"info", -1, 0, []string{"loading", "stale"}, (*client).info, nil},
		{"keys", 2, 0, []string{"readonly"}, (*client).keys, nil},
		{"multi", 1, immediate, multi, (*client).multi, nil},
		{"ping", -1, 0, []string{"fast"}, (*client).ping, nil},
		{"quit", -1, immediate, connection, (*client).quit, nil},
		{"randomkey", 1, 0, []string{"readonly"}, (*client).randomKey, nil},
		{"readonly", 1, 0, stale, (*client).ok, nil},
		{"readwrite", 1, 0, stale, (*client).ok, nil},
		{"reset", 1, immediate, connection, (*client).reset, nil},
		{"role", 1, 0, []string{"noscript", "loading", "stale", "fast"}, (*client).role, nil},
		{"scan", -2, 0, []string{"readonly"}, (*client).scan, nil},
		{"select", 2, 0, stale, (*client).selectDB, nil},
		{"time", 1, 0, stale, (*client).time, nil},
		{"unwatch", 1, 0, multi, (*client).unwatch, nil},
		{"wait", 3, 0, []string{"noscript"}, (*client).wait, nil},
		{"watch", -2, immediate, multi, (*client).watch, nil},
	}...)
}

// commandIndex maps names to commands and never changes. It is built at run time, because the
// commands refer to methods that use it.
type commandIndex map[string]*serverCommand

func newCommandIndex() commandIndex {
	index := commandIndex{}
	for _, v := range serverCommands() {
		index[v.name] = v
	}
	return index
}

// find looks a command up by its name in any case. It returns nil if there is none.
func (x commandIndex) find(name []byte) *serverCommand {
	var small [16]byte
	if len(name) > len(small) {
		return nil
	}
	for i, b := range name {
		if b >= 'A' && b <= 'Z' {
			b += 'a' - 'A'
		}
		small[i] = b
	}
	return x[string(small[:len(name)])]
}

// sub returns args[1] in lower case.
func sub(args [][]byte) string { return strings.ToLower(string(args[1])) }

func (c *client) ping(args [][]byte) {
	switch {
	case len(args) < 3 && c.inSubscribedMode():
		c.w.Array(2)
		c.w.Text("pong")
		c.w.Bulk(slices.Concat(args[1:]...))
	case len(args) == 1:
		c.w.Status("PONG")
	case len(args) == 2:
		c.w.Bulk(args[1])
	default:
		c.w.Error("ERR wrong number of arguments for 'ping' command")
	}
}

func (c *client) echo(args [][]byte) { c.w.Bulk(args[1]) }

func (c *client) quit([][]byte) {
	c.closing = true
	c.w.OK()
}

func (c *client) reset([][]byte) {
	c.unsubscribeAll()
	c.tx, c.watches, c.authenticated = nil, nil, false
	c.setInfo("", c.lib, false)
	c.w.Status("RESET")
}

func (c *client) selectDB(args [][]byte) {
	switch n, fault := store.ParseInt32(args[1]); {
	case fault != "":
		c.w.Error(fault)
	case n != 0:
		c.w.Error("ERR SELECT is not allowed in cluster mode")
	default:
		c.w.OK()
	}
}

// ok accepts a command that has no effect. ASKING has none because slots migrate atomically,
// without ASK. READONLY and READWRITE have none because replicas serve no reads.
func (c *client) ok([][]byte) { c.w.OK() }

// hello is HELLO [version [AUTH user password] [SETNAME name]].
func (c *client) hello(args [][]byte) {
	v3, name := c.w.V3, c.name
	if len(args) > 1 {
		switch version, ok := store.ParseInt(args[1]); {
		case !ok:
			c.w.Error("ERR Protocol version is not an integer or out of range")
			return
		case version != 2 && version != 3:
			c.w.Error("NOPROTO unsupported protocol version")
			return
		default:
			v3 = version == 3
		}
	}
	for i := 2; i < len(args); i++ {
		switch option := strings.ToLower(string(args[i])); {
		case option == "setname" && i+1 < len(args):
			i++
			name = string(args[i])
			if !isName(name) {
				c.w.Error(errName)
				return
			}
		case option == "auth" && i+2 < len(args):
			if !c.login(args[i+1], args[i+2]) {
				c.w.Error(errWrongPass)
				return
			}
			i += 2
		default:
			c.w.Error("ERR Syntax error in HELLO option '" + string(args[i]) + "'")
			return
		}
	}
	if c.needsAuth() {
		c.w.Error(errNoHello)
		return
	}
	c.setInfo(name, c.lib, v3)
	c.writeHello()
	if c.subscriber != nil {
		c.backlog.fillDuring(c.subscriber.writeMu.Lock) // messages switch protocol exactly at the reply
		defer c.subscriber.writeMu.Unlock()
		c.subscriber.v3 = v3
		c.send()
	}
}

func (c *client) writeHello() {
	c.w.Map(7)
	c.w.Text("server")
	c.w.Text("redis")
	c.w.Text("version")
	c.w.Text(redisVersion)
	c.w.Text("proto")
	if c.w.V3 {
		c.w.Int(3)
	} else {
		c.w.Int(2)
	}
	c.w.Text("id")
	c.w.Int(c.id)
	c.w.Text("mode")
	c.w.Text("cluster")
	c.w.Text("role")
	c.w.Text("master")
	c.w.Text("modules")
	c.w.Array(0)
}

// role is ROLE: every node has slots of its own.
func (c *client) role([][]byte) {
	c.w.Array(3)
	c.w.Text("master")
	c.w.Int(0)
	c.w.Array(0)
}
