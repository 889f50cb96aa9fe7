package main

import (
	"strings"
	"time"

	"ergo.services/ergo/gen"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/examples/bench/peerbench/internal/benchpb"
)

// payload selects the message that crosses the network: an order, or a load with that many bytes of text.
type payload int

const (
	anOrder   payload = 0
	smallLoad payload = 53   // 64 bytes as protobuf
	largeLoad payload = 1012 // 1,024 bytes as protobuf
)

// plainLoad is a benchpb.Load as a plain struct.
type plainLoad struct {
	Seq  uint64
	Text string
}

// The texts of all loads. A plainLoad has letters, because JSON would escape zero bytes.
var (
	zeros   = make([]byte, largeLoad)
	letters = strings.Repeat("x", int(largeLoad))
)

// order is a benchpb.Order as a plain struct. R is how a runtime's messages refer to an actor.
type order[R any] struct {
	Seq      uint64
	ID       string
	Customer string
	Email    string
	Currency string
	Total    int64
	Express  bool
	Placed   time.Time
	Lines    []orderLine
	Labels   map[string]string
	ReplyTo  R
}

type orderLine struct {
	SKU      string
	Name     string
	Quantity int64
	Price    int64
}

// The orders of the runtimes that send plain structs. A PID of goakt cannot be part of a message.
type (
	pandoOrder order[actor.Ref[string]]
	goaktOrder order[string]
	ergoOrder  order[gen.PID]
)

// replyAddress stands for the ref in orders that cannot hold one.
const replyAddress = "pando://peerbench@127.0.0.1:40000/checkout"

func newOrder[R any](seq uint64, replyTo R) order[R] {
	return order[R]{
		Seq: seq, ID: "7f3c9a52-1e4b-4d86-b0a7-52c8e91d3f60", Customer: "Ada Lovelace", Email: "ada@example.com",
		Currency: "EUR", Total: 14_246, Express: true, Placed: time.Date(2026, 3, 14, 9, 26, 53, 589e6, time.UTC),
		Lines: []orderLine{
			{"KB-1042", "Mechanical keyboard", 1, 8_950},
			{"CB-0007", "USB-C cable, 2 m", 3, 899},
			{"MS-0310", "Wireless mouse", 1, 2_599},
		},
		Labels:  map[string]string{"channel": "web", "campaign": "spring", "region": "eu-west"},
		ReplyTo: replyTo,
	}
}

// protobuf returns a new protobuf message.
func (p payload) protobuf(seq uint64) proto.Message {
	if p != anOrder {
		return &benchpb.Load{Seq: seq, Text: zeros[:p]}
	}
	o := newOrder(seq, replyAddress)
	m := &benchpb.Order{
		Seq: o.Seq, Id: o.ID, Customer: o.Customer, Email: o.Email, Currency: o.Currency, Total: o.Total,
		Express: o.Express, Placed: timestamppb.New(o.Placed), Labels: o.Labels, ReplyTo: o.ReplyTo,
	}
	for _, l := range o.Lines {
		m.Lines = append(m.Lines, &benchpb.OrderLine{Sku: l.SKU, Name: l.Name, Quantity: l.Quantity, Price: l.Price})
	}
	return m
}

func (p payload) plainLoad(seq uint64) plainLoad { return plainLoad{seq, letters[:p]} }

// protobufMessages implements near.message for the runtimes that send protobuf.
type protobufMessages struct{ payload }

func (p protobufMessages) message(seq uint64) any { return p.protobuf(seq) }

// digest is what is compared between a sent and a received message.
type digest struct {
	seq uint64 // from 1
	sum int64  // of the numbers and of the lengths of the texts
}

// digestOf returns the zero digest for a message that is not of the benchmark.
func digestOf(m any) digest {
	switch m := m.(type) {
	case *benchpb.Load:
		return digest{m.Seq, int64(len(m.Text))}
	case plainLoad:
		return digest{m.Seq, int64(len(m.Text))}
	case *plainLoad:
		return digest{m.Seq, int64(len(m.Text))}
	case *benchpb.Order:
		return protobufOrderDigest(m)
	case pandoOrder:
		return (*order[actor.Ref[string]])(&m).digest(!m.ReplyTo.IsZero())
	case *goaktOrder:
		return (*order[string])(m).digest(m.ReplyTo != "")
	case ergoOrder:
		return (*order[gen.PID])(&m).digest(m.ReplyTo != gen.PID{})
	}
	return digest{}
}

func (o *order[R]) digest(hasRef bool) digest {
	sum := o.Total + o.Placed.Unix() + bit(o.Express) + bit(hasRef) +
		int64(len(o.ID)+len(o.Customer)+len(o.Email)+len(o.Currency)+len(o.Labels)+len(o.Labels["region"]))
	for _, l := range o.Lines {
		sum += l.Quantity*l.Price + int64(len(l.SKU)+len(l.Name))
	}
	return digest{o.Seq, sum}
}

func protobufOrderDigest(o *benchpb.Order) digest {
	sum := o.Total + o.Placed.GetSeconds() + bit(o.Express) + bit(o.ReplyTo != "") +
		int64(len(o.Id)+len(o.Customer)+len(o.Email)+len(o.Currency)+len(o.Labels)+len(o.Labels["region"]))
	for _, l := range o.Lines {
		sum += l.Quantity*l.Price + int64(len(l.Sku)+len(l.Name))
	}
	return digest{o.Seq, sum}
}

func bit(b bool) int64 {
	if b {
		return 1
	}
	return 0
}
