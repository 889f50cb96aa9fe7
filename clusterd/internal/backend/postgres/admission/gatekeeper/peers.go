package gatekeeper

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/admission"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
)

const (
	maxPeers      = 4096 // beyond that, the least recently used one is forgotten
	maxHeld       = 256  // packets; beyond that the oldest is dropped, and its sender repeats it
	proofInterval = time.Second
)

// peers holds the results of proofs, and the packets that wait for one. The zero value is ready for use. It
// is safe for concurrent use.
type peers struct {
	mu        sync.Mutex
	byProcess map[uint64]*peer
	held      []*core.Packet
}

type peer struct {
	shared    bool // a proof has succeeded
	wasMember bool // so it may rejoin during an outage of the database
	lastProof time.Time
	lastUse   time.Time
}

// screen reports whether a packet may pass. Otherwise it holds the packet.
func (ps *peers) screen(packet *core.Packet) (pass bool) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if p := ps.use(packet.Process); p.shared || p.wasMember {
		return true
	}
	ps.held = append(ps.held[max(len(ps.held)+1-maxHeld, 0):], packet)
	return false
}

// conclude records the result of a proof, and returns the packets that have waited for it. A failure does
// not revoke an earlier success.
func (ps *peers) conclude(process uint64, shared bool) (held []*core.Packet) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if shared {
		ps.use(process).shared = true
	}
	var others []*core.Packet
	for _, packet := range ps.held {
		if packet.Process == process {
			held = append(held, packet)
		} else {
			others = append(others, packet)
		}
	}
	ps.held = others
	return held
}

func (ps *peers) shares(p admission.Peer) bool {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return ps.use(p.Process).shared
}

func (ps *peers) noteMember(process uint64) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.use(process).wasMember = true
}

func (ps *peers) noteProof(process uint64) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.use(process).lastProof = time.Now()
}

func (ps *peers) proofDue(process uint64) bool {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return time.Since(ps.use(process).lastProof) >= proofInterval
}

// use returns the record of a process, which it adds if necessary. Callers hold the lock.
func (ps *peers) use(process uint64) *peer {
	if ps.byProcess == nil {
		ps.byProcess = map[uint64]*peer{}
	}
	p := ps.byProcess[process]
	if p == nil {
		if len(ps.byProcess) == maxPeers {
			byUse := func(a, b uint64) int { return ps.byProcess[a].lastUse.Compare(ps.byProcess[b].lastUse) }
			delete(ps.byProcess, slices.MinFunc(slices.Collect(maps.Keys(ps.byProcess)), byUse))
		}
		p = new(peer)
		ps.byProcess[process] = p
	}
	p.lastUse = time.Now()
	return p
}
