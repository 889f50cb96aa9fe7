package message

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/membership/gossip"
	"github.com/pando-go/pando/seedjoin/member"
)

// The limits of what one message may name.
const (
	MaxFacts   = 1 << 14 // facts, and nodes in a list
	MaxRecords = 250_000 // addresses in a cluster: the members and the tombstones of a day
)

// Check returns the first fault of a received body that shows without the receiver's state.
func Check(b Body) error {
	if b == nil || reflect.ValueOf(b).IsNil() {
		return errors.New("empty message")
	}
	return b.check()
}

func (*Heartbeat) check() error   { return nil }
func (*Lack) check() error        { return nil }
func (*Refusal) check() error     { return nil }
func (*PingRequest) check() error { return nil }
func (*PingAck) check() error     { return nil }
func (*Gone) check() error        { return nil }
func (*Ended) check() error       { return nil }

func (d *Digest) check() error {
	if n := len(d.Buckets); n != 0 && n != gossip.Buckets {
		return fmt.Errorf("digest with %d buckets", n)
	}
	return nil
}

func (r *Request) check() error {
	if len(r.Buckets) > gossip.Buckets || len(r.Have) > 2*MaxRecords || len(r.Want) > 2*MaxRecords {
		return fmt.Errorf("request for %d buckets, %d had, %d wanted", len(r.Buckets), len(r.Have), len(r.Want))
	}
	return nil
}

func (d *Delta) check() error {
	if len(d.Records) > MaxFacts || len(d.Rows) > MaxFacts {
		return fmt.Errorf("delta of %d records and %d rows", len(d.Records), len(d.Rows))
	}
	for _, r := range d.Records {
		if err := r.Validate(); err != nil {
			return err
		}
	}
	for _, row := range d.Rows {
		if err := row.Validate(); err != nil {
			return err
		}
	}
	return checkNote(&d.Note)
}

func (a *Aside) check() error { return checkNote(&a.Note) }

// checkNote refuses a note that is too large or names invalid nodes.
func checkNote(n *gossip.Note) error {
	if len(n.Seen) > MaxFacts {
		return fmt.Errorf("note with %d seen", 64*len(n.Seen))
	}
	return errors.Join(checkNodes(n.Share), checkNodes(n.Missing))
}

func checkNodes(list []member.Node) error {
	if len(list) > MaxFacts {
		return fmt.Errorf("list of %d nodes", len(list))
	}
	for _, n := range list {
		if err := n.Validate(); err != nil {
			return err
		}
	}
	return nil
}

func (w *Welcome) check() error {
	if err := cmp.Or(w.View.Validate(), w.Record.Validate()); err != nil {
		return err
	}
	switch {
	case !w.Record.Live():
		return fmt.Errorf("welcome of %s, which was removed", w.Record.Node)
	case w.Active > w.View.Number:
		return fmt.Errorf("view %d active before it is decided", w.Active)
	case w.Ages != nil && slices.ContainsFunc(w.Ages.Views, func(a Age) bool { return a.Number > w.View.Number }):
		return fmt.Errorf("welcome to view %d with the age of a later one", w.View.Number)
	}
	return nil
}

func (p *Prepare) check() error { return cmp.Or(p.Term.Leader.Validate(), checkNodes(p.Share)) }

func (p *Promise) check() error {
	if p.Acked != nil {
		if err := p.Acked.Validate(); err != nil {
			return err
		}
	}
	return checkNodes(p.Missing)
}

func (a *Accept) check() error {
	return cmp.Or(a.Term.Leader.Validate(), a.Change.Validate(), checkNodes(a.Share))
}

func (a *Ack) check() error   { return checkNodes(a.Missing) }
func (k *Known) check() error { return checkNodes(k.Missing) }

func (c *Commit) check() error {
	if err := checkNodes(c.Share); err != nil {
		return err
	}
	if c.View != nil {
		return c.View.Validate()
	}
	return c.Change.Validate()
}

func (p *Pending) check() error { return cmp.Or(p.Ballot.Leader.Validate(), p.Change.Validate()) }

func (p *Poll) check() error      { return checkNodes(p.Nodes) }
func (v *Vouch) check() error     { return checkNodes(v.Nodes) }
func (r *Recovered) check() error { return r.View.Validate() }
