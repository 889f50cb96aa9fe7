package sim

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// resolver is a node's source of IP addresses. The zero value is correct and immediate.
type resolver struct {
	answers    map[int]int // by node id: the IP address that is returned instead of the current one
	stale      bool        // a node without an entry in answers is newer, and resolves to its first IP address
	delay      time.Duration
	down       bool
	graceUntil time.Duration // until then the dials and aliases from before its repair may last
}

func (r *resolver) faulty() bool { return len(r.answers) > 0 || r.delay > 0 || r.down }

// lookup returns the IP address that from's resolver has for the name of owner, or 0 if it is down.
func (from *node) lookup(owner *node) int {
	if from.resolver.down {
		return 0
	}
	if ip, ok := from.resolver.answers[owner.id]; ok {
		return ip
	}
	if from.resolver.stale {
		return owner.id
	}
	return owner.ip
}

// setAnswer makes the name of node id resolve to ip.
func (r *resolver) setAnswer(id, ip int) {
	if r.answers == nil {
		r.answers = map[int]int{}
	}
	r.answers[id] = ip
}

// repairResolvers makes the resolvers of nodes correct and immediate again.
func (s *Sim) repairResolvers(nodes []*node) {
	for _, n := range nodes {
		if n.resolver.faulty() {
			n.resolver = resolver{graceUntil: s.now + faultGrace}
		}
	}
}

// nodeAt returns the node that has an IP address, or nil.
func (s *Sim) nodeAt(ip int) *node {
	if i := slices.IndexFunc(s.nodes[1:], func(n *node) bool { return n.ip == ip }); i >= 0 {
		return s.nodes[i+1]
	}
	return nil
}

// cmdNames turns addresses into names, which nodes must resolve and dial.
func cmdNames(s *Sim, args []string) ([]string, error) {
	if len(args) > 0 || len(s.live(nil)) > 0 {
		return nil, fmt.Errorf("%w: names takes no value and comes before start", ErrCommand)
	}
	s.names = true
	return nil, nil
}

// withNames returns a command that needs names, and that may change who reaches whom.
func withNames(word string, do func(*Sim, []string) error) func(*Sim, []string) ([]string, error) {
	return func(s *Sim, args []string) ([]string, error) {
		if !s.names || len(args) == 0 {
			return nil, fmt.Errorf("%w: %s takes nodes and comes after names", ErrCommand, word)
		}
		s.recordAction("%s %s", word, strings.Join(args, " "))
		err := do(s, args)
		s.markMisled()
		return nil, err
	}
}

// withNodes returns a command that passes the named nodes to do.
func withNodes(do func(*Sim, []*node) error) func(*Sim, []string) error {
	return func(s *Sim, args []string) error {
		ids, err := parseNodes(args)
		if err != nil {
			return err
		}
		nodes := make([]*node, len(ids))
		for i, id := range ids {
			nodes[i] = s.node(id)
		}
		return do(s, nodes)
	}
}

// cmdDNS changes the resolvers of some nodes.
func cmdDNS(s *Sim, args []string) error {
	var change func(*node)
	switch mode, last := args[0], len(args)-1; {
	case last == 0:
	case mode == "ok":
		change = func(n *node) { s.repairResolvers([]*node{n}) }
	case mode == "down":
		change = func(n *node) { n.resolver.down = true }
	case mode == "stale":
		change = s.cacheAnswers
	case mode == "slow" && last > 1:
		d, err := parseDuration(args[last:])
		if err != nil {
			return err
		}
		args, change = args[:last], func(n *node) { n.resolver.delay = min(d, maxDelay) }
	case mode == "wrong" && last > 3 && args[last-2] == "|":
		ids, err := parseNodes(args[last-1:])
		if err != nil {
			return err
		}
		args, change = args[:last-2], func(n *node) { n.resolver.setAnswer(ids[0], s.node(ids[1]).ip) }
	}
	if change == nil {
		return fmt.Errorf("%w: dns ok A, dns down A, dns stale A, dns slow A D, or dns wrong A | N M", ErrCommand)
	}
	ids, err := parseNodes(args[1:])
	for _, id := range ids {
		change(s.node(id))
	}
	return err
}

// cacheAnswers makes n's resolver keep its current answers.
func (s *Sim) cacheAnswers(n *node) {
	for _, o := range s.nodes[1:] {
		if _, cached := n.resolver.answers[o.id]; !cached && !n.resolver.stale {
			n.resolver.setAnswer(o.id, o.ip)
		}
	}
	n.resolver.stale = true
}

var errMovesRunning = fmt.Errorf("%w: only a stopped node can change its IP address", ErrCommand)

// cmdMove gives nodes unused IP addresses. Nothing answers at their old ones.
func cmdMove(s *Sim, nodes []*node) error {
	if slices.ContainsFunc(nodes, (*node).running) {
		return errMovesRunning
	}
	for _, n := range nodes {
		s.moves++
		n.ip = MaxID + s.moves
	}
	return nil
}

// cmdSwap gives each node the IP address of the next one, and the last that of the first.
func cmdSwap(_ *Sim, nodes []*node) error {
	if slices.ContainsFunc(nodes, (*node).running) {
		return errMovesRunning
	}
	for i, n := range nodes[1:] {
		nodes[i].ip, n.ip = n.ip, nodes[i].ip
	}
	return nil
}

// cmdNAT hides the source addresses of the nodes' connections.
func cmdNAT(_ *Sim, nodes []*node) error {
	for _, n := range nodes {
		n.nat = true
	}
	return nil
}

// cmdDisconnect closes the nodes' outbound connections.
func cmdDisconnect(_ *Sim, nodes []*node) error {
	for _, n := range nodes {
		maps.DeleteFunc(n.conns, func(_ string, c *conn) bool { return c.open })
	}
	return nil
}
