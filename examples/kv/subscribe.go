package main

import (
	"maps"
	"slices"
	"strings"

	"github.com/pando-go/pando/examples/kv/internal/store"
)

// This file is SUBSCRIBE, PUBLISH and their kin.

// pubsubVerbs lists them for verbs.
func pubsubVerbs() []*verb {
	words := []string{"pubsub", "noscript", "loading", "stale"}
	return []*verb{
		{"psubscribe", -2, neverQueued, words, func(c *client, args [][]byte) { c.subscribe(byPattern, args) }, nil},
		{"publish", 3, 0, []string{"pubsub", "loading", "stale", "fast"}, (*client).publish, nil},
		{"pubsub", -2, 0, nil, nil, subs("pubsub",
			&verb{name: "channels", arity: -2, run: (*client).pubsubChannels},
			&verb{name: "numpat", arity: 2, run: func(c *client, _ [][]byte) { c.w.Int(int64(len(c.srv.channels.names(byPattern)))) }},
			&verb{name: "numsub", arity: -2, run: (*client).pubsubNumsub},
		)},
		{"punsubscribe", -1, neverQueued, words, func(c *client, args [][]byte) { c.unsubscribe(byPattern, args) }, nil},
		{"subscribe", -2, neverQueued, words, func(c *client, args [][]byte) { c.subscribe(byName, args) }, nil},
		{"unsubscribe", -1, neverQueued, words, func(c *client, args [][]byte) { c.unsubscribe(byName, args) }, nil},
	}
}

func (c *client) publish(args [][]byte) {
	n, err := c.srv.channels.publish(args[1], args[2])
	if err != nil {
		c.w.Error("ERR " + err.Error())
		return
	}
	c.w.Int(int64(n))
}

func (c *client) subscribe(sort int, args [][]byte) {
	if c.ear == nil {
		c.ear = newListener(c.conn, func() {
			c.srv.log.Warn("connection of a client closed: it does not read what it has subscribed to", "from", c.from, "bytes", listenerBytes)
		})
	}
	c.ear.out.Lock() // no message overtakes the reply
	defer c.ear.out.Unlock()
	c.ear.v3 = c.w.V3
	for _, name := range args[1:] {
		c.ear.mu.Lock()
		c.ear.wants[sort][string(name)] = true
		c.ear.mu.Unlock()
		c.srv.channels.add(sort, string(name), c.ear)
		c.confirm(args, name)
	}
	c.send()
}

// unsubscribe without names gives up all of the sort.
func (c *client) unsubscribe(sort int, args [][]byte) {
	names := args[1:]
	if c.ear != nil {
		c.ear.out.Lock()
		defer c.ear.out.Unlock()
		for _, name := range slices.Sorted(maps.Keys(c.ear.wants[sort])) {
			if len(args) == 1 {
				names = append(names, []byte(name))
			}
		}
	}
	if len(names) == 0 {
		c.confirm(args, nil)
	}
	for _, name := range names {
		c.giveUp(sort, string(name))
		c.confirm(args, name)
	}
	c.send()
}

func (c *client) giveUp(sort int, name string) {
	if c.ear == nil {
		return
	}
	c.srv.channels.remove(sort, name, c.ear)
	c.ear.mu.Lock()
	defer c.ear.mu.Unlock()
	delete(c.ear.wants[sort], name)
}

// confirm tells what was done, and how many subscriptions there are now.
func (c *client) confirm(args [][]byte, name []byte) {
	push(&c.w, 3)
	c.w.Text(strings.ToLower(string(args[0])))
	if name == nil {
		c.w.Null()
	} else {
		c.w.Bulk(name)
	}
	c.w.Int(int64(c.subscriptions()))
}

// subscriptions is how many the connection has. Only its goroutine changes them.
func (c *client) subscriptions() (n int) {
	if c.ear != nil {
		for _, names := range c.ear.wants {
			n += len(names)
		}
	}
	return n
}

// deafen ends all subscriptions, and what delivers them.
func (c *client) deafen() {
	if c.ear == nil {
		return
	}
	for sort, names := range c.ear.wants {
		for _, name := range slices.Collect(maps.Keys(names)) {
			c.giveUp(sort, name)
		}
	}
	c.ear.mu.Lock()
	defer c.ear.mu.Unlock()
	c.ear.stop()
	c.ear = nil
}

// listens tells that the connection takes messages in place of replies: version 2 of the
// protocol cannot tell them apart, so most commands are refused then.
func (c *client) listens() bool { return !c.w.V3 && c.subscriptions() > 0 }

// deafTo is what a client that listens is told of a command, "" if it may be done.
func (c *client) deafTo(args [][]byte) (fault string) {
	name := strings.ToLower(string(args[0]))
	if v := c.srv.verbs.find(args[0]); v != nil {
		if v.check(args) != "" || strings.HasSuffix(name, "subscribe") || name == "ping" || name == "quit" || name == "reset" {
			return ""
		}
		if len(v.subs) > 0 && len(args) > 1 {
			name = v.sub(args).name
		}
	} else if check(store.Lookup(args[0]), args) != "" {
		return ""
	}
	return "ERR Can't execute '" + name + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context"
}

// pubsubChannels is PUBSUB CHANNELS [pattern]: those of this node, as in Redis Cluster.
func (c *client) pubsubChannels(args [][]byte) {
	if len(args) > 3 {
		c.w.Error("ERR unknown subcommand or wrong number of arguments for '" + string(args[1]) + "'. Try PUBSUB HELP.")
		return
	}
	names := c.srv.channels.names(byName)
	if len(args) == 3 {
		names = slices.DeleteFunc(names, func(name string) bool { return !store.Match(args[2], []byte(name)) })
	}
	c.w.Array(len(names))
	for _, name := range names {
		c.w.Text(name)
	}
}

func (c *client) pubsubNumsub(args [][]byte) {
	c.w.Array(2 * len(args[2:]))
	for _, name := range args[2:] {
		c.w.Bulk(name)
		c.w.Int(int64(c.srv.channels.count(string(name))))
	}
}
