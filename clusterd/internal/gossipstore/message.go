package gossipstore

import (
	"github.com/pando-go/pando/clusterd/internal/gossipstore/spreadpb"
	"github.com/pando-go/pando/seedjoin/member"
)

// batchID identifies a batch that a member has sent down its broadcast tree.
type batchID struct {
	Origin member.Node
	Number uint64
}

func batchToProto(l batchID) *spreadpb.BatchID {
	return &spreadpb.BatchID{Origin: &spreadpb.Node{Address: l.Origin.Address, Uid: l.Origin.UID}, Number: l.Number}
}

func batchFromProto(l *spreadpb.BatchID) batchID {
	return batchID{Origin: member.Node{Address: l.GetOrigin().GetAddress(), UID: l.GetOrigin().GetUid()}, Number: l.GetNumber()}
}

func nodesToProto(list []member.Node) (out []*spreadpb.Node) {
	for _, n := range list {
		out = append(out, &spreadpb.Node{Address: n.Address, Uid: n.UID})
	}
	return out
}

func nodesFromProto(list []*spreadpb.Node) (out []member.Node) {
	for _, n := range list {
		out = append(out, member.Node{Address: n.Address, UID: n.Uid})
	}
	return out
}

// Row converts the entry to its wire and storage form.
func (e *Entry) Row() *spreadpb.Row {
	return &spreadpb.Row{
		Table: []byte(e.Table), Key: []byte(e.Key), Value: []byte(e.Value), Time: e.Stamp.Time, Node: e.Stamp.Node,
		Deleted: e.Deleted, Owned: e.Owned, Merged: e.Merged, DeletedAt: e.afterDeletion, AdmittedAt: e.admittedAt,
	}
}

// EntryOf is the inverse of [Entry.Row]. It returns nil for an invalid row.
func EntryOf(r *spreadpb.Row) *Entry {
	if len(r.Table) == 0 || r.Merged && !r.Deleted && len(r.Value) < generationSize || r.Time < 0 {
		return nil
	}
	e := &Entry{
		Table: string(r.Table), Key: string(r.Key), Value: string(r.Value), Stamp: Stamp{r.Time, r.Node},
		Deleted: r.Deleted, Owned: r.Owned, Merged: r.Merged, afterDeletion: r.DeletedAt, admittedAt: r.AdmittedAt,
	}
	e.keyHash = keyHashOf(e.Table, e.Key)
	return e
}

func rowsOf(list []*Entry) (rows []*spreadpb.Row) {
	for _, e := range list {
		rows = append(rows, e.Row())
	}
	return rows
}

func entriesOf(rows []*spreadpb.Row) (list []*Entry) {
	for _, r := range rows {
		if e := EntryOf(r); e != nil {
			list = append(list, e)
		}
	}
	return list
}
