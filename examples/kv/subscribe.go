package main

import (
	"maps"
	"slices"
	"strings"

	"github.com/pando-go/pando/examples/kv/internal/store"
)

// This file implements the Pub/Sub commands.

// pubsubCommands is the Pub/Sub part of serverCommands.
func pubsubCommands() []*serverCommand {
	words := []string{"pubsub", "noscript", "loading", "stale"}
	return []*serverCommand{
		{"psubscribe", -2, noMulti, words, func(c *client, args [][]byte) { c.subscribe(byPattern, args) }, nil},
		{"publish", 3, 0, []string{"pubsub", "loading", "stale", "fast"}, (*client).publish, nil},
		{"pubsub", -2, 0, nil, nil, subs("pubsub",
			&serverCommand{name: "channels", arity: -2, run: (*client).pubsubChannels},
			&serverCommand{name: "numpat", arity: 2, run: func(c *client, _ [][]byte) { c.w.Int(int64(len(c.srv.channels.names(byPattern)))) }},
			&serverCommand{name: "numsub", arity: -2, run: (*client).pubsubNumsub},
		)},
		{"punsubscribe", -1, noMulti, words, func(c *client, args [][]byte) { c.unsubscribe(byPattern, args) }, nil},
		{"subscribe", -2, noMulti, words, func(c *client, args [][]byte) { c.subscribe(byName, args) }, nil},
		{"unsubscribe", -1, noMulti, words, func(c *client, args [][]byte) { c.unsubscribe(byName, args) }, nil},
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

func (c *client) subscribe(kind int, args [][]byte) {
	if c.subscriber == nil {
		c.subscriber = newSubscriber(c.conn, func() {
			c.srv.log.Warn("client connection closed: subscriber is not reading its messages", "from", c.from, "bytes", subscriberBufferLimit)
		}, func(bytes int) { c.trackMemory(inMessages, bytes) })
	}
	c.backlog.fillDuring(c.subscriber.writeMu.Lock) // no message overtakes the reply
	defer c.subscriber.writeMu.Unlock()
	c.subscriber.v3 = c.w.V3
	for _, name := range args[1:] {
		c.addSubscription(kind, string(name))
		c.confirm(args, name)
	}
	c.send()
}

// unsubscribe without names removes all subscriptions of the kind.
func (c *client) unsubscribe(kind int, args [][]byte) {
	names := args[1:]
	if c.subscriber != nil {
		c.backlog.fillDuring(c.subscriber.writeMu.Lock)
		defer c.subscriber.writeMu.Unlock()
		for _, name := range slices.Sorted(maps.Keys(c.subscriber.subscribed[kind])) {
			if len(args) == 1 {
				names = append(names, []byte(name))
			}
		}
	}
	if len(names) == 0 {
		c.confirm(args, nil)
	}
	for _, name := range names {
		c.removeSubscription(kind, string(name))
		c.confirm(args, name)
	}
	c.send()
}

func (c *client) addSubscription(kind int, name string) {
	if c.subscriber.subscribed[kind][name] {
		return
	}
	c.subscriber.nameBytes += subscriptionOverhead + len(name)
	c.trackMemory(inSubscriptions, c.subscriber.nameBytes)
	c.subscriber.mu.Lock()
	c.subscriber.subscribed[kind][name] = true
	c.subscriber.mu.Unlock()
	c.srv.channels.add(kind, name, c.subscriber)
}

func (c *client) removeSubscription(kind int, name string) {
	if c.subscriber == nil || !c.subscriber.subscribed[kind][name] {
		return
	}
	c.subscriber.nameBytes -= subscriptionOverhead + len(name)
	c.trackMemory(inSubscriptions, c.subscriber.nameBytes)
	c.srv.channels.remove(kind, name, c.subscriber)
	c.subscriber.mu.Lock()
	defer c.subscriber.mu.Unlock()
	delete(c.subscriber.subscribed[kind], name)
}

// confirm acknowledges one change of subscription, with the new count.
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

// subscriptions returns the connection's number of subscriptions. Only its goroutine changes them.
func (c *client) subscriptions() (n int) {
	if c.subscriber != nil {
		for _, names := range c.subscriber.subscribed {
			n += len(names)
		}
	}
	return n
}

// unsubscribeAll removes all subscriptions and stops the writer goroutine.
func (c *client) unsubscribeAll() {
	if c.subscriber == nil {
		return
	}
	for kind, names := range c.subscriber.subscribed {
		for _, name := range slices.Collect(maps.Keys(names)) {
			c.removeSubscription(kind, name)
		}
	}
	c.backlog.fillDuring(c.subscriber.writeMu.Lock) // a blocked write counts as memory until it ends
	defer c.subscriber.writeMu.Unlock()
	c.subscriber.mu.Lock()
	defer c.subscriber.mu.Unlock()
	c.subscriber.stop()
	c.subscriber = nil
}

// inSubscribedMode reports whether a RESP2 connection has subscriptions. RESP2 cannot tell messages
// from replies, so most commands are then refused.
func (c *client) inSubscribedMode() bool { return !c.w.V3 && c.subscriptions() > 0 }

// checkSubscribedMode returns the error for a command that subscribed mode forbids, or "".
func (c *client) checkSubscribedMode(args [][]byte) (fault string) {
	name := strings.ToLower(string(args[0]))
	if v := c.srv.serverCommands.find(args[0]); v != nil {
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
