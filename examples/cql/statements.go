package main

import (
	"container/list"
	"crypto/md5"
	"slices"
	"sync"

	"github.com/pando-go/pando/examples/cql/internal/native"
)

// statementCache is an LRU cache of prepared statements. Clients prepare an evicted statement again.
type statementCache struct {
	limit int // of statements

	mu    sync.Mutex
	byID  map[string]*list.Element // of *prepared
	order list.List                // most recently used first
	bytes int                      // total size
}

// statementBytes bounds what all prepared statements take in memory.
const statementBytes = 64 << 20

type prepared struct {
	id, text, inUse string
	*compiled
}

// footprint estimates the bytes that a cached statement keeps. Each has its own copy of the columns
// of its tables and of its result.
func (p *prepared) footprint() int {
	const tableColumnBytes, resultColumnBytes = 80, 280
	n := p.size + resultColumnBytes*len(p.columns)
	for _, t := range p.tables {
		n += tableColumnBytes * len(t.columns)
	}
	return n
}

// prepare keeps a statement. One text has the same id on all nodes.
func (s *statementCache) prepare(srv *server, text, inUse string) (*prepared, error) {
	c, err := compile(srv, text, inUse)
	if err != nil {
		return nil, err
	}
	sum := md5.Sum([]byte(inUse + "\x00" + text))
	p := &prepared{string(sum[:]), text, inUse, c}
	s.put(p)
	return p, nil
}

func (s *statementCache) put(p *prepared) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if old := s.byID[p.id]; old != nil {
		s.bytes += p.footprint() - old.Value.(*prepared).footprint()
		old.Value = p
		s.order.MoveToFront(old)
		return
	}
	s.byID[p.id] = s.order.PushFront(p)
	for s.bytes += p.footprint(); s.order.Len() > s.limit || s.bytes > statementBytes && s.order.Len() > 1; {
		last := s.order.Remove(s.order.Back()).(*prepared)
		delete(s.byID, last.id)
		s.bytes -= last.footprint()
	}
}

// find returns a statement, recompiled if the schema has changed. If its columns or bind markers
// differ now, the client must prepare it again.
func (s *statementCache) find(srv *server, id []byte) (*prepared, error) {
	s.mu.Lock()
	e := s.byID[string(id)]
	if e == nil {
		s.mu.Unlock()
		return nil, unprepared(id)
	}
	s.order.MoveToFront(e)
	p := e.Value.(*prepared)
	s.mu.Unlock()
	if p.version == srv.schema.current() && !slices.ContainsFunc(p.tables, srv.schema.hasChanged) {
		return p, nil
	}
	c, err := compile(srv, p.text, p.inUse)
	if err != nil {
		return nil, err
	}
	if !sameColumns(c.markers, p.markers) || !sameColumns(c.columns, p.columns) {
		return nil, unprepared(id)
	}
	p = &prepared{p.id, p.text, p.inUse, c}
	s.put(p)
	return p, nil
}

func sameColumns(a, b []native.Column) bool {
	return slices.EqualFunc(a, b, func(a, b native.Column) bool { return a.Name == b.Name && a.Type.String() == b.Type.String() })
}

func unprepared(id []byte) error {
	return &native.Error{Code: native.CodeUnprepared, Text: "this node does not have the prepared statement, or the table has changed: prepare it again", ID: id}
}
