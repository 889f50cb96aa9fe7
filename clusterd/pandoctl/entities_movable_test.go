package main

import (
	"errors"
	"log/slog"
	"math"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/sharding"
)

type boardState struct {
	Text   string
	Ratio  float64
	Root   *boardNode
	Moody  moodyValue
	Hidden string `json:"-"`
}

type boardNode struct{ Left, Right *boardNode }

// moodyValue has a marshaler that fails as the value says.
type moodyValue struct{ mood string }

func (v moodyValue) MarshalText() ([]byte, error) {
	switch v.mood {
	case "panic":
		panic("boom")
	case "error":
		return nil, errors.New("refused")
	}
	return []byte(v.mood), nil
}

func (v *moodyValue) UnmarshalText(text []byte) error { v.mood = string(text); return nil }

// board makes the state that a message names, and replies with the number of its messages.
type board struct {
	sharding.Movable[boardState]
	messages int
}

func (b *board) Receive(c *actor.Context[shopMessage], m shopMessage) error {
	b.messages++
	s := &b.State
	*s = boardState{Text: m.Value, Hidden: "hidden"}
	switch m.Value {
	case "become":
		c.Become(actor.Func(b.Receive)())
	case "NaN":
		s.Ratio = math.NaN()
	case "bytes":
		s.Text = "a\xff\x00\x1b[2J\u009bz"
	case "markup":
		s.Text = `<b>&\u003c`
	case "large":
		s.Text = strings.Repeat("é", 500_000)
	case "panic", "error":
		s.Moody.mood = m.Value
	case "cycle":
		s.Root = new(boardNode)
		s.Root.Left = s.Root
	case "shared": // it has 2^64 paths
		for range 64 {
			s.Root = &boardNode{s.Root, s.Root}
		}
	}
	c.Reply(b.messages)
	return nil
}

type maskedBoard struct{ board }

func (b *maskedBoard) InspectState() any { return "masked" }

// slate has neither a Movable nor an Inspector.
type slate struct{ Text string }

func (s *slate) Receive(c *actor.Context[shopMessage], m shopMessage) error {
	s.Text = m.Value
	c.Reply(0)
	return nil
}

func TestEntityShowsMovableState(t *testing.T) {
	node := func(i int) clusterd.Config {
		cfg := clusterd.Config{Logger: slog.New(slog.DiscardHandler)}
		if i == 2 { // node 1 relays the queries
			cfg.Services = []clusterd.Service{
				sharding.Host(actor.NewKind("board", func(string) actor.Behavior[shopMessage] { return new(board) })),
				sharding.Host(actor.NewKind("masked", func(string) actor.Behavior[shopMessage] { return new(maskedBoard) })),
				sharding.Host(actor.NewKind("slate", func(string) actor.Behavior[shopMessage] { return new(slate) })),
			}
		}
		return cfg
	}
	runAdmins(t, 2, node, func(int) admin.Config { return admin.Config{} }, func(c *terminal) {
		s := &shop{terminal: c}
		time.Sleep(5 * time.Second)
		for _, tt := range []struct {
			kind, message string
			code          int
			want          []string
		}{
			{"board", "soup", 0, []string{`STATE\n  \{\n    "Text": "soup",`, "!hidden"}},
			{"board", "become", 0, []string{`"Text": "become"`}},
			{"board", "NaN", 0, []string{`"Ratio": "NaN"`}},
			{"board", "bytes", 0, []string{"\"a\uFFFD", `\\u0000\\u001b`, "!\x1b|\u009b"}},
			{"board", "markup", 0, []string{`"<b>&\\\\u003c"`}},
			{"board", "large", 0, []string{`\(93\d{4} more bytes\)`}},
			{"board", "panic", 1, []string{"cannot read the state: panic: boom"}},
			{"board", "error", 1, []string{"cannot read the state: .*Moody.*refused"}},
			{"board", "cycle", 0, []string{`"Text": ?"cycle"`}},
			{"board", "shared", 0, []string{`"Text": ?"shared"`, "!more bytes"}},
			{"masked", "soup", 0, []string{`STATE\n  "masked"`, "!Text"}},
			{"masked", "become", 0, []string{`STATE\n  "masked"`, "!Text"}},
			{"slate", "soup", 0, []string{"embed sharding.Movable or implement sharding.Inspector", "!STATE"}},
		} {
			ask := func(message string) int {
				m := wrapperspb.String(message)
				n, err := actor.Ask[int](s.T.Context(), actor.EntityRef[shopMessage](s.Node(2).System(), tt.kind, tt.message).With(m))
				if err != nil {
					s.T.Fatal(err)
				}
				return n
			}
			before, line := ask(tt.message), "entity "+tt.kind+" "+tt.message
			if text := s.expect(line, tt.code, tt.want...); len(text) > 70<<10 {
				s.T.Errorf("%s: got %d bytes", line, len(text))
			}
			s.expect(line+withoutToken, 0, "!STATE|Text|cannot read")
			s.expect(line+" -o json"+withoutToken, 0, "!contents")
			if after := ask("reset"); tt.kind != "slate" && after != before+1 {
				s.T.Errorf("%s: the entity has restarted", line)
			}
		}
	})
}
