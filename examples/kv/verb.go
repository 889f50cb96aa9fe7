package main

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/examples/kv/internal/store"
)

// verb is a command that is not about the keys of one slot.
type verb struct {
	name  string
	arity int // as that of a store.Command
	flags verbFlags
	words []string // flags as COMMAND lists them
	run   func(*client, [][]byte)
	subs  []*verb // what the second word may be; their arity counts both
}

type verbFlags uint8

const (
	duringMulti verbFlags = 1 << iota // done at once, also after MULTI
	neverQueued                       // refused after MULTI
)

// check finds what is wrong with the words whatever they mean.
func (v *verb) check(args [][]byte) (fault string) {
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

// sub is the subcommand that the second word names, nil if there is none.
func (v *verb) sub(args [][]byte) *verb {
	name := v.name + "|" + sub(args)
	if i := slices.IndexFunc(v.subs, func(s *verb) bool { return s.name == name }); i >= 0 {
		return v.subs[i]
	}
	return nil
}

// open tells that who has not said the password may say it.
func (v *verb) open() bool { return slices.Contains(v.words, "no_auth") }

// call runs the verb if the number of words is right.
func (v *verb) call(c *client, args [][]byte) {
	if fault := v.check(args); fault != "" {
		if c.tx != nil {
			c.tx.spoilt = true
		}
		c.w.Error(fault)
		return
	}
	v.do(c, args)
}

// do runs what check has found well.
func (v *verb) do(c *client, args [][]byte) {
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
func (c *client) help(v *verb) {
	c.w.Array(len(v.subs) + 1)
	c.w.Status(strings.ToUpper(v.name) + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:")
	for _, s := range v.subs {
		_, name, _ := strings.Cut(s.name, "|")
		c.w.Status(strings.ToUpper(name))
	}
}

// subs makes the subcommands of a verb, and HELP.
func subs(of string, list ...*verb) []*verb {
	list = append(list, &verb{name: "help", arity: 2})
	for _, s := range list {
		s.name = of + "|" + s.name
	}
	return list
}

// verbs lists them by name.
func verbs() []*verb {
	stale := []string{"loading", "stale", "fast"}
	connection := []string{"noscript", "loading", "stale", "fast", "no_auth", "allow_busy"}
	multi := []string{"noscript", "loading", "stale", "fast", "allow_busy"}
	return append(pubsubVerbs(), []*verb{
		{"asking", 1, 0, []string{"fast"}, (*client).ok, nil},
		{"auth", -2, 0, connection, (*client).auth, nil},
		{"client", -2, 0, nil, nil, clientSubs()},
		{"cluster", -2, 0, nil, nil, clusterSubs()},
		{"command", -1, 0, []string{"loading", "stale"}, (*client).command, commandSubs()},
		{"config", -2, 0, nil, nil, configSubs()},
		{"dbsize", 1, 0, []string{"readonly", "fast"}, (*client).dbsize, nil},
		{"discard", 1, duringMulti, multi, (*client).discard, nil},
		{"echo", 2, 0, stale, (*client).echo, nil},
		{"exec", 1, duringMulti, []string{"noscript", "loading", "stale", "skip_slowlog"}, (*client).exec, nil},
		{"flushall", -1, neverQueued, []string{"write"}, (*client).flush, nil},
		{"flushdb", -1, neverQueued, []string{"write"}, (*client).flush, nil},
		{"hello", -1, neverQueued, connection, (*client).hello, nil},
		{"info", -1, 0, []string{"loading", "stale"}, (*client).info, nil},
		{"keys", 2, 0, []string{"readonly"}, (*client).keys, nil},
		{"multi", 1, duringMulti, multi, (*client).multi, nil},
		{"ping", -1, 0, []string{"fast"}, (*client).ping, nil},
		{"quit", -1, duringMulti, connection, (*client).quit, nil},
		{"randomkey", 1, 0, []string{"readonly"}, (*client).randomKey, nil},
		{"readonly", 1, 0, stale, (*client).ok, nil},
		{"readwrite", 1, 0, stale, (*client).ok, nil},
		{"reset", 1, duringMulti, connection, (*client).reset, nil},
		{"role", 1, 0, []string{"noscript", "loading", "stale", "fast"}, (*client).role, nil},
		{"scan", -2, 0, []string{"readonly"}, (*client).scan, nil},
		{"select", 2, 0, stale, (*client).selectDB, nil},
		{"time", 1, 0, stale, (*client).time, nil},
		{"unwatch", 1, 0, multi, (*client).unwatch, nil},
		{"wait", 3, 0, []string{"noscript"}, (*client).wait, nil},
		{"watch", -2, duringMulti, multi, (*client).watch, nil},
	}...)
}

// verbIndex finds verbs by name. It never changes; it is filled here and not in
// verbs, which refers to methods that look into it.
type verbIndex map[string]*verb

func newVerbIndex() verbIndex {
	index := verbIndex{}
	for _, v := range verbs() {
		index[v.name] = v
	}
	return index
}

// find finds a verb by its name in any case, nil if there is none.
func (x verbIndex) find(name []byte) *verb {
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

// sub is the second word in small letters.
func sub(args [][]byte) string { return strings.ToLower(string(args[1])) }

func (c *client) ping(args [][]byte) {
	switch {
	case len(args) < 3 && c.listens():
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
	c.deafen()
	c.tx, c.watches, c.known = nil, nil, false
	c.introduce("", c.lib, false)
	c.w.Status("RESET")
}

func (c *client) selectDB(args [][]byte) {
	switch n, fault := store.Int32(args[1]); {
	case fault != "":
		c.w.Error(fault)
	case n != 0:
		c.w.Error("ERR SELECT is not allowed in cluster mode")
	default:
		c.w.OK()
	}
}

// ok answers what is taken and means nothing. ASKING: a slot moves in one instant, so nobody is
// ever told to ask. READONLY and READWRITE: replicas serve no reads.
func (c *client) ok([][]byte) { c.w.OK() }

// hello is HELLO [version [AUTH user password] [SETNAME name]].
func (c *client) hello(args [][]byte) {
	v3, name := c.w.V3, c.name
	if len(args) > 1 {
		switch version, ok := store.Int(args[1]); {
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
			if name = string(args[i]); !isName(name) {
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
	if c.stranger() {
		c.w.Error(errNoHello)
		return
	}
	c.introduce(name, c.lib, v3)
	c.greet()
	if c.ear != nil {
		c.ear.out.Lock() // messages change their form where the reply is
		defer c.ear.out.Unlock()
		c.ear.v3 = v3
		c.send()
	}
}

func (c *client) greet() {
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

// wait is WAIT replicas milliseconds: for all slots that this connection has
// written to since it last asked.
func (c *client) wait(args [][]byte) {
	want, ok := store.Int(args[1])
	millis, ok2 := store.Int(args[2])
	switch {
	case !ok:
		c.w.Error(errInteger)
		return
	case !ok2:
		c.w.Error("ERR timeout is not an integer or out of range")
		return
	case millis < 0:
		c.w.Error("ERR timeout is negative")
		return
	}
	limit := askTime
	if millis > 0 && millis < askTime.Milliseconds() {
		limit = time.Duration(millis) * time.Millisecond
	}
	end, have := time.Now().Add(limit), -1
	for slot := range c.wrote {
		n := c.srv.backend.wait(slot, int(want), max(time.Until(end), time.Millisecond))
		if have < 0 || n < have {
			have = n
		}
	}
	clear(c.wrote)
	c.w.Int(int64(max(have, 0)))
}
