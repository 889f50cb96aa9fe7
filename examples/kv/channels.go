package main

import (
	"bytes"
	"encoding/binary"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/examples/kv/internal/store"
)

// publishTopic broadcasts every PUBLISH to all nodes, like the Redis Cluster bus, so that no
// subscriber misses one. A message holds the sender ID, the length of the channel's name, the name
// and the payload.
var publishTopic = pubsub.NewTopic[[]byte]("channels")

const senderIDLen = 8

// The kinds of subscription.
const (
	byName = iota
	byPattern
	subscriptionKinds
)

// channels holds the subscriptions of one node's clients.
type channels struct {
	node        *clusterd.Node    // nil: messages stay here
	senderID    [senderIDLen]byte // prefixes the messages that this node publishes
	mu          sync.Mutex
	subscribers [subscriptionKinds]map[string]map[*subscriber]bool
}

func newChannels() *channels {
	c := &channels{}
	binary.LittleEndian.PutUint64(c.senderID[:], rand.Uint64())
	for kind := range c.subscribers {
		c.subscribers[kind] = map[string]map[*subscriber]bool{}
	}
	return c
}

// start subscribes the node to messages published on other nodes.
func (c *channels) start(node *clusterd.Node) error {
	c.node = node
	receiver, err := actor.Spawn(node.System(), "", actor.Func(func(_ *actor.Context[[]byte], m []byte) error {
		if len(m) > senderIDLen && !bytes.HasPrefix(m, c.senderID[:]) { // publish has delivered our own
			c.deliver(m[senderIDLen:])
		}
		return nil
	}))
	if err != nil {
		return err
	}
	return publishTopic.Subscribe(node, receiver)
}

// publish sends a message and returns the number of matching local subscriptions, as Redis does. It
// is queued for them before the reply, so a later subscriber does not get it.
func (c *channels) publish(channel, text []byte) (receivers int, err error) {
	m := append(make([]byte, 0, senderIDLen+binary.MaxVarintLen32+len(channel)+len(text)), c.senderID[:]...)
	m = append(binary.AppendUvarint(m, uint64(len(channel))), channel...)
	m = append(m, text...)
	receivers = c.deliver(m[senderIDLen:])
	if c.node == nil {
		return receivers, nil
	}
	return receivers, publishTopic.Publish(c.node, m)
}

// deliver queues a message for the matching subscriptions and returns their number.
func (c *channels) deliver(m []byte) (receivers int) {
	n, size := binary.Uvarint(m)
	if size <= 0 || n > uint64(len(m)-size) {
		return 0
	}
	channel, text := m[size:size+int(n)], m[size+int(n):]
	c.each(channel, func(l *subscriber, kind int, name string) {
		receivers++
		l.put(message{kind, name, channel, text})
	})
	return receivers
}

// each calls f with each subscription that a channel matches.
func (c *channels) each(channel []byte, f func(l *subscriber, kind int, name string)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for l := range c.subscribers[byName][string(channel)] {
		f(l, byName, string(channel))
	}
	for pattern, all := range c.subscribers[byPattern] {
		if !store.Match([]byte(pattern), channel) {
			continue
		}
		for l := range all {
			f(l, byPattern, pattern)
		}
	}
}

func (c *channels) add(kind int, name string, l *subscriber) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.subscribers[kind][name] == nil {
		c.subscribers[kind][name] = map[*subscriber]bool{}
	}
	c.subscribers[kind][name][l] = true
}

func (c *channels) remove(kind int, name string, l *subscriber) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.subscribers[kind][name], l)
	if len(c.subscribers[kind][name]) == 0 {
		delete(c.subscribers[kind], name)
	}
}

// count returns how many clients of this node subscribe to a channel by its name.
func (c *channels) count(name string) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.subscribers[byName][name])
}

func (c *channels) names(kind int) []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Sorted(maps.Keys(c.subscribers[kind]))
}
