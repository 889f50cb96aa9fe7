package main

import (
	"slices"
	"strings"

	"github.com/pando-go/pando/examples/kv/internal/store"
)

// This file implements CLIENT and COMMAND.

const (
	errName   = "ERR Client names cannot contain spaces, newlines or special characters."
	errLookup = "ERR Invalid command specified"
)

func clientSubs() []*serverCommand {
	return subs("client",
		&serverCommand{name: "getname", arity: 2, run: (*client).clientGetName},
		&serverCommand{name: "id", arity: 2, run: func(c *client, _ [][]byte) { c.w.Int(c.id) }},
		&serverCommand{name: "info", arity: 2, run: func(c *client, _ [][]byte) { c.w.Verbatim(c.infoLine() + "\n") }},
		&serverCommand{name: "list", arity: -2, run: (*client).clientList},
		&serverCommand{name: "no-evict", arity: 3, run: (*client).clientSwitch},
		&serverCommand{name: "no-touch", arity: 3, run: (*client).clientSwitch},
		&serverCommand{name: "setinfo", arity: 4, run: (*client).clientSetInfo},
		&serverCommand{name: "setname", arity: 3, run: (*client).clientSetName},
	)
}

func (c *client) clientGetName([][]byte) {
	if c.name == "" {
		c.w.Null()
		return
	}
	c.w.Text(c.name)
}

func (c *client) clientSetName(args [][]byte) {
	name := string(args[2])
	if !isName(name) {
		c.w.Error(errName)
		return
	}
	c.setInfo(name, c.lib, c.w.V3)
	c.w.OK()
}

// isName reports whether s may appear in a line of CLIENT LIST.
func isName(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return r < '!' || r > '~' })
}

func (c *client) clientSetInfo(args [][]byte) {
	if lib := string(args[3]); strings.EqualFold(string(args[2]), "lib-name") && isName(lib) {
		c.setInfo(c.name, lib, c.w.V3)
	}
	c.w.OK()
}

// clientSwitch accepts ON or OFF for settings that have no effect here.
func (c *client) clientSwitch(args [][]byte) {
	if word := strings.ToLower(string(args[2])); word != "on" && word != "off" {
		c.w.Error(errSyntax)
		return
	}
	c.w.OK()
}

// clientList is CLIENT LIST [TYPE type] [ID id...].
func (c *client) clientList(args [][]byte) {
	var ids []int64
	normal := true
	switch option := strings.ToLower(string(slices.Concat(args[2:min(3, len(args))]...))); {
	case len(args) == 2:
	case option == "type" && len(args) == 4:
		switch kind := strings.ToLower(string(args[3])); kind {
		case "normal":
		case "master", "replica", "slave", "pubsub":
			normal = false
		default:
			c.w.Error("ERR Unknown client type '" + string(args[3]) + "'")
			return
		}
	case option == "id" && len(args) > 3:
		for _, word := range args[3:] {
			id, ok := store.ParseInt(word)
			if !ok {
				c.w.Error("ERR Invalid client ID")
				return
			}
			ids = append(ids, id)
		}
	default:
		c.w.Error(errSyntax)
		return
	}
	var b strings.Builder
	for _, other := range c.srv.clients.list() {
		if normal && (ids == nil || slices.Contains(ids, other.id)) {
			b.WriteString(other.infoLine() + "\n")
		}
	}
	c.w.Verbatim(b.String())
}

func commandSubs() []*serverCommand {
	return subs("command",
		&serverCommand{name: "count", arity: 2, run: func(c *client, _ [][]byte) { c.w.Int(int64(len(c.srv.commandInfos))) }},
		&serverCommand{name: "docs", arity: -2, run: func(c *client, _ [][]byte) { c.w.Map(0) }},
		&serverCommand{name: "getkeys", arity: -4, run: (*client).commandKeys},
		&serverCommand{name: "info", arity: -2, run: (*client).commandInfo},
		&serverCommand{name: "list", arity: -2, run: (*client).commandList},
	)
}

// command is COMMAND without a subcommand.
func (c *client) command([][]byte) {
	c.w.Array(len(c.srv.commandInfos))
	for _, e := range c.srv.commandInfos {
		e.write(&c.w)
	}
}

func (c *client) commandInfo(args [][]byte) {
	if len(args) == 2 {
		c.command(nil)
		return
	}
	c.w.Array(len(args) - 2)
	for _, name := range args[2:] {
		i := slices.IndexFunc(c.srv.commandInfos, func(e commandInfo) bool { return e.name == strings.ToLower(string(name)) })
		if i < 0 {
			c.w.Null()
			continue
		}
		c.srv.commandInfos[i].write(&c.w)
	}
}

// commandList is COMMAND LIST [FILTERBY MODULE|ACLCAT|PATTERN text]. There are no
// modules here and no categories.
func (c *client) commandList(args [][]byte) {
	match := func(string) bool { return true }
	if len(args) > 2 {
		if len(args) != 5 || !strings.EqualFold(string(args[2]), "filterby") {
			c.w.Error(errSyntax)
			return
		}
		switch strings.ToLower(string(args[3])) {
		case "pattern":
			match = func(name string) bool { return matches(args[4], name) }
		case "module", "aclcat":
			match = func(string) bool { return false }
		default:
			c.w.Error(errSyntax)
			return
		}
	}
	var names []string
	for _, e := range c.srv.commandInfos {
		if match(e.name) {
			names = append(names, e.name)
		}
	}
	c.w.Array(len(names))
	for _, name := range names {
		c.w.Text(name)
	}
}

// commandKeys is COMMAND GETKEYS.
func (c *client) commandKeys(args [][]byte) {
	words := args[2:]
	cmd := store.Lookup(words[0])
	switch {
	case strings.EqualFold(string(words[0]), "watch"):
		c.writeKeys(words[1:])
		return
	case cmd == nil && c.srv.serverCommands.find(words[0]) != nil:
		c.w.Error("ERR The command has no key arguments")
		return
	case cmd == nil || cmd.Flags&store.Internal != 0:
		c.w.Error(errLookup)
		return
	case !cmd.ArityOK(len(words)):
		c.w.Error("ERR Invalid number of arguments specified for command")
		return
	}
	keys := cmd.Keys(nil, words)
	if len(keys) == 0 {
		c.w.Error("ERR Invalid arguments specified for command")
		return
	}
	c.writeKeys(keys)
}
