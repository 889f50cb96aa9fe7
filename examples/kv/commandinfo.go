package main

import (
	"cmp"
	"slices"

	"github.com/pando-go/pando/examples/kv/internal/resp"
	"github.com/pando-go/pando/examples/kv/internal/store"
)

// commandInfo is one entry of the COMMAND reply. Client libraries use it for routing.
type commandInfo struct {
	name              string
	arity             int
	flags             []string
	first, last, step int
}

// commandInfos lists every command that is served, by name.
func commandInfos() (list []commandInfo) {
	for _, c := range store.Commands() {
		list = append(list, commandInfo{c.Name, c.Arity, c.Flags.Names(), c.First, c.Last, c.Step})
	}
	for _, v := range serverCommands() {
		e := commandInfo{name: v.name, arity: v.arity, flags: v.infoFlags}
		if v.name == "watch" {
			e.first, e.last, e.step = 1, -1, 1
		}
		list = append(list, e)
	}
	slices.SortFunc(list, func(a, b commandInfo) int { return cmp.Compare(a.name, b.name) })
	return list
}

// write writes the ten elements of Redis 7.0. The last four are empty.
func (e commandInfo) write(w *resp.Writer) {
	w.Array(10)
	w.Text(e.name)
	w.Int(int64(e.arity))
	w.Set(len(e.flags))
	for _, f := range e.flags {
		w.Status(f)
	}
	w.Int(int64(e.first))
	w.Int(int64(e.last))
	w.Int(int64(e.step))
	w.Set(0)
	w.Array(0)
	w.Array(0)
	w.Array(0)
}
