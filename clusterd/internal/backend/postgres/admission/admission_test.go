package admission

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/pando-go/pando/seedjoin/member"
)

func TestProofNeedsBothDirections(t *testing.T) {
	for sees, want := range map[[2]bool]Step{{true, true}: Shared, {true, false}: Separate, {false, true}: Separate, {false, false}: Separate} {
		var p Proof
		for node := int64(0); !p.Ended(); node = 1 - node { // node 0 writes the receipt 1, and node 1 the receipt 2
			p = p.Reply(sees[node] && p.Receipt == 2-node, 1+node)
		}
		if p.Step != want {
			t.Errorf("nodes that see each other's writes %v: got step %d, want %d", sees, p.Step, want)
		}
	}
}

func peer(i int) Peer { return Peer{member.Node{Address: fmt.Sprint("n", i), UID: 1}, uint64(i)} }

func always(Peer) bool { return true }

func TestRoleFollowsFromKinds(t *testing.T) {
	status := func(role Role, kinds ...string) *Status { return &Status{1, role, kinds} }
	for _, tt := range []struct {
		name  string
		older []*Status
		want  Role
	}{
		{"alone", nil, Host},
		{"one common kind", []*Status{status(Host, "cart", "mail"), nil}, Host},
		{"no common kind", []*Status{status(Host, "mail")}, OtherProgram},
		{"common only with a refused node", []*Status{status(Host, "mail"), status(OtherProgram, "cart")}, OtherProgram},
		{"silent member", []*Status{status(Host, "mail"), nil}, Pending},
		{"host with only jobs", []*Status{status(Host)}, Host},
		{"no live host", []*Status{status(Caller), status(OtherProgram, "mail")}, Host},
		{"other program has joined first", []*Status{status(Caller), status(Pending, "mail")}, Pending},
	} {
		var members []Peer
		for i := range len(tt.older) + 1 {
			members = append(members, peer(i))
		}
		r, self := NewRoster(Pending, []string{"account", "cart"}), peer(len(tt.older))
		r.SetView(self.Node, 1, members)
		for i, s := range tt.older {
			if s != nil {
				r.Receive(peer(i).Node, *s)
			}
		}
		r.Decide(always)
		if got := r.Status().Role; got != tt.want {
			t.Errorf("%s: got role %d, want %d", tt.name, got, tt.want)
		}
		r.Reset()
		r.SetView(self.Node, 1, []Peer{self})
		r.Decide(always)
		if got := r.Status().Role; tt.want != Pending && got != tt.want {
			t.Errorf("%s: got role %d after a rejoin, want %d", tt.name, got, tt.want)
		}
	}
}

// Nodes of two databases join and leave. Views arrive late, and statuses are delayed, lost and repeated.
func TestAdmittedMembersShareOneDatabase(t *testing.T) {
	type message struct {
		from   Peer
		status Status
	}
	for seed := range uint64(300) {
		rng := rand.New(rand.NewPCG(seed, 0))
		var members []Peer
		var sent []message
		var view uint64
		rosters, database := map[Peer]*Roster{}, map[Peer]int{}
		deliver := func(to Peer, m message) {
			rosters[to].Receive(m.from.Node, m.status)
			rosters[to].Decide(func(p Peer) bool { return database[p] == database[to] })
		}
		admitted := func() []Peer {
			return slices.DeleteFunc(slices.Clone(members), func(p Peer) bool { return rosters[p].Status().Role == Pending })
		}
		for step := range 400 {
			if len(members) < 3 {
				p := peer(step)
				members, view = append(members, p), view+1
				rosters[p], database[p] = NewRoster(Host, nil), rng.IntN(2)
			}
			i := rng.IntN(len(members))
			switch p, event := members[i], rng.IntN(20); {
			case event == 0 && len(members) > 1:
				members, view = slices.Delete(members, i, i+1), view+1
			case event < 4:
				rosters[p].SetView(p.Node, view, slices.Clone(members))
			case event < 9 || len(sent) == 0:
				sent = append(sent[max(len(sent)-5, 0):], message{p, rosters[p].Status()})
			default:
				deliver(p, sent[rng.IntN(len(sent))])
			}
			all := admitted()
			if slices.ContainsFunc(all, func(p Peer) bool { return database[p] != database[all[0]] }) {
				t.Fatalf("seed %d, step %d: the admitted members %v have different databases", seed, step, all)
			}
		}
		for range 3 {
			for _, to := range members {
				rosters[to].SetView(to.Node, view, members)
				for _, from := range members {
					deliver(to, message{from, rosters[from].Status()})
				}
			}
		}
		all := admitted()
		if len(all) == 0 || slices.ContainsFunc(members, func(p Peer) bool { return database[p] == database[all[0]] && !slices.Contains(all, p) }) {
			t.Fatalf("seed %d: only %v of %v are admitted in a quiet network", seed, all, members)
		}
	}
}
