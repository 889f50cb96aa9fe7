package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/coder/websocket"

	"github.com/pando-go/pando/seedjoin/member"
)

const (
	reconnectPause  = 300 * time.Millisecond // between connection attempts
	connectTimeout  = 3 * time.Second        // for one attempt
	readTimeout     = 13 * time.Second       // without a frame; a live node sends one every heartbeatEvery
	maxPendingLines = 64                     // unacknowledged lines; say blocks at this limit
	maxStateBytes   = 4 << 20                // largest cluster state that is read
)

// errRefused wraps a node's permanent refusal of this user; retrying does not help.
var errRefused = errors.New("refused")

// frame holds the fields that are read from any frame of a server. A line has no type.
type frame struct {
	lineFrame
	Type     string   `json:"type"`
	Home     string   `json:"home"`
	Epoch    string   `json:"epoch"`
	Users    []string `json:"users"`
	Unlisted uint32   `json:"unlisted"`
	Joined   []string `json:"joined"`
	Left     []string `json:"left"`
}

// client is one user in one room. When its node dies, it reconnects through another one. Its lines
// arrive once and missed lines are replayed, as long as the room has them.
type client struct {
	room, user string
	author     string            // of this client's lines, on every connection
	show       func(frame)       // each frame in order; called by run
	note       func(text string) // reports the connection's status to the user; called by run

	addresses []string // HTTP addresses, in the order to try; owned by run
	epoch     string   // owned by run
	last      uint64   // newest line; owned by run

	mu      sync.Mutex
	pending []lineFrame // said, and not acknowledged yet, in order
	number  uint64
	acked   uint64        // newest acknowledged line
	shown   uint64        // newest line given to show
	present frame         // the newest presence frame
	changed chan struct{} // closed and replaced when one of these changes
}

func newClient(address, room, user string) *client {
	return &client{
		room: room, user: user, author: strings.ToLower(rand.Text()[:16]),
		show: func(frame) {}, note: func(string) {},
		addresses: []string{address}, changed: make(chan struct{}),
	}
}

// say queues one line. It blocks while too many are unacknowledged.
func (c *client) say(ctx context.Context, text string) error {
	return c.wait(ctx, func() bool {
		if len(c.pending) >= maxPendingLines {
			return false
		}
		c.number++
		c.pending = append(c.pending, lineFrame{Room: c.room, User: c.user, Text: text, ID: lineID(c.author, c.number)})
		c.signal()
		return true
	})
}

// waitAcked waits until all queued lines have been acknowledged and shown.
func (c *client) waitAcked(ctx context.Context) error {
	return c.wait(ctx, func() bool { return len(c.pending) == 0 && c.shown >= c.acked })
}

// presence returns the newest frame that lists who is in the room.
func (c *client) presence() frame {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.present
}

// wait calls ok, with the lock held, at each change until it returns true.
func (c *client) wait(ctx context.Context, ok func() bool) error {
	for {
		c.mu.Lock()
		done, changed := ok(), c.changed
		c.mu.Unlock()
		if done {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// signal wakes all waiters. The caller holds the lock.
func (c *client) signal() {
	close(c.changed)
	c.changed = make(chan struct{})
}

// run keeps the user in the room until ctx ends or it is refused.
func (c *client) run(ctx context.Context) error {
	web := &http.Client{Timeout: connectTimeout}
	defer web.CloseIdleConnections()
	for down := false; ; down = true {
		if down {
			select {
			case <-time.After(reconnectPause):
			case <-ctx.Done():
			}
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		address := c.addresses[0]
		connected, err := c.connect(ctx, web, address)
		switch {
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case errors.Is(err, errRefused):
			return err
		case connected:
			c.note(fmt.Sprintf("lost connection to %s (%s); reconnecting", address, closeText(err)))
		case !down:
			c.note(fmt.Sprintf("%s is not responding; retrying", address))
		}
		c.addresses = append(c.addresses[1:], address) // round robin
	}
}

// connect serves one connection until it ends.
func (c *client) connect(ctx context.Context, web *http.Client, address string) (connected bool, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	conn, err := c.dial(ctx, address)
	if err != nil {
		return false, err
	}
	defer conn.CloseNow()
	conn.SetReadLimit(1 << 20)
	c.note("connected to " + address)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	wg.Go(func() { c.write(ctx, conn); cancel() })
	members := make(chan []string, 1)
	wg.Go(func() { followMembers(ctx, web, address, members) })
	for {
		b, err := readFrame(ctx, conn)
		if err != nil {
			return true, err
		}
		select {
		case found := <-members:
			c.addresses = append([]string{address}, slices.DeleteFunc(found, func(a string) bool { return a == address })...)
		default:
		}
		var f frame
		if json.Unmarshal(b, &f) == nil {
			c.handleFrame(f)
		}
	}
}

// readFrame reads with a timeout. It does not ping, because in a slow room a ping would queue
// behind the lines that the node has not read yet.
func readFrame(ctx context.Context, conn *websocket.Conn) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	_, b, err := conn.Read(ctx)
	return b, err
}

func (c *client) dial(ctx context.Context, address string) (*websocket.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	q := url.Values{"room": {c.room}, "user": {c.user}}
	if c.epoch != "" {
		q.Set("epoch", c.epoch)
		q.Set("after", strconv.FormatUint(c.last, 10))
	}
	conn, answer, err := websocket.Dial(ctx, "ws://"+address+"/ws?"+q.Encode(), nil)
	if err != nil && answer != nil && answer.StatusCode >= 400 && answer.StatusCode < 500 {
		text, _ := io.ReadAll(io.LimitReader(answer.Body, 1024)) // a part of it is better than nothing
		return nil, fmt.Errorf("%w by %s: %s", errRefused, address, strings.TrimSpace(string(text)))
	}
	return conn, err
}

// write sends all pending lines, starting with the oldest. The room ignores duplicates.
func (c *client) write(ctx context.Context, conn *websocket.Conn) {
	sent := ""
	for {
		var next *lineFrame
		err := c.wait(ctx, func() bool {
			i := 1 + slices.IndexFunc(c.pending, func(f lineFrame) bool { return f.ID == sent })
			if i < len(c.pending) {
				next = &c.pending[i]
			}
			return next != nil
		})
		if err != nil || conn.Write(ctx, websocket.MessageText, encode(next)) != nil {
			return
		}
		sent = next.ID
	}
}

// handleFrame updates the client's state from a frame and shows the frame.
func (c *client) handleFrame(f frame) {
	switch {
	case f.Type == "" && c.epoch != "" && f.Seq <= c.last:
		return // replayed
	case f.Type == "":
		c.last = f.Seq
	case f.Type == "room" && f.Epoch != "":
		c.epoch = f.Epoch
	case f.Type == "reset":
		c.last = f.Seq
	}
	c.show(f)
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case f.Type == "":
		c.shown = f.Seq
	case f.Type == "said":
		c.acked = max(c.acked, f.Seq)
		c.dropPending(f.ID)
	case f.Type == "error" && f.ID != "":
		c.dropPending(f.ID)
	case f.Type == "presence":
		c.present = f
	case f.Type == "reset":
		c.shown, c.acked = f.Seq, min(c.acked, f.Seq)
	}
	c.signal()
}

// dropPending drops the pending lines up to id, since lines are answered in order.
func (c *client) dropPending(id string) {
	i := slices.IndexFunc(c.pending, func(f lineFrame) bool { return f.ID == id })
	c.pending = slices.Clone(c.pending[i+1:])
}

// followMembers sends the members' HTTP addresses every few seconds until ctx ends. A newer list
// replaces one that was not received.
func followMembers(ctx context.Context, web *http.Client, address string, to chan []string) {
	tick := time.NewTicker(connectTimeout)
	defer tick.Stop()
	for {
		if found, err := httpAddresses(ctx, web, address); err == nil && len(found) > 0 {
			select {
			case <-to:
			default:
			}
			to <- found
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// httpAddresses asks one node for the HTTP addresses of the members that are up.
func httpAddresses(ctx context.Context, web *http.Client, address string) ([]string, error) {
	s, err := getMembers(ctx, web, address)
	if err != nil {
		return nil, err
	}
	var found []string
	for _, m := range s.Members {
		if page := m.Meta[metaHTTP]; page != "" && m.Status == member.Up.String() {
			found = append(found, page)
		}
	}
	return found, nil
}

// getMembers asks one node for GET /members.
func getMembers(ctx context.Context, web *http.Client, address string) (clusterState, error) {
	var s clusterState
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/members", nil)
	if err != nil {
		return s, err
	}
	answer, err := web.Do(r)
	if err != nil {
		return s, err
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		return s, fmt.Errorf("members of %s: %s", address, answer.Status)
	}
	return s, json.NewDecoder(io.LimitReader(answer.Body, maxStateBytes)).Decode(&s)
}

// closeText describes to the user why a connection ended.
func closeText(err error) string {
	var closed websocket.CloseError
	switch {
	case errors.As(err, &closed) && closed.Reason != "":
		return closed.Reason
	case errors.As(err, &closed):
		return "it closed the connection"
	}
	return "connection lost"
}
