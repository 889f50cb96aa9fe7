package sim

import (
	"fmt"
	"strings"
	"time"
)

// Script describes a run. It has one command per line, each followed by its indented output. Comments begin
// with #.
//
//	# A crashed node is removed.
//	seeds n1 n2 n3
//	start n1 n2 n3
//	settle 10s
//	crash n3
//	run 10s
//	state
//	    n1 up view 5 leader n1 converged: n1 up 1, n2 up 2
//
// In the following commands, N is a node such as n1, A and B are lists of nodes, and D is a duration. The
// commands up to "without" configure the simulation, and must precede all others:
//
//	seed S               use the random seed S; if present, it is the first line
//	timing fast|lan|wan  the timing of all nodes
//	rejoin D             a removed node restarts after D
//	skew D               clocks differ by up to D
//	drift P              clocks run fast or slow by up to the fraction P, at most 0.05
//	minimum N            how many members must be there before joiners become up
//	downing S            the strategy of all nodes, as downing.Parse reads it; keep-referee:n3 names a node
//	symmetric true       every seed may form a cluster
//	islands report       separate clusters are reported, but not merged
//	without R            disables protocol rule R: see package rules
//	seeds A              the seed list, the first seed first; alias1 spells n1 in another way
//	list A | S           A have seeds of their own at their next start
//	data A X             A find data X on their disks at their next start; - is none
//	nonvoting A          A ask for no vote from their next start on; voting A ends that
//	name N X             gives N the cluster name X at its next start
//	alone N              operator's override: N forms a cluster although seeds are silent
//	start A              starts A; the seed list determines their roles
//	crash A, restart A, freeze A, thaw A, leave A
//	shutdown N           an operator at N wants the whole cluster to stop
//	recover N            an operator lets N and the nodes that it hears continue without a quorum
//	slow A D             A do everything up to D late; 0s ends that
//	down N at M          an operator at M wants N down
//	cut A | B            both ways; cut A > B only from A to B
//	delay K A > B D      messages of the kinds K from A to B are up to D late, and others overtake them
//	lose K A > B         or are lost; K is some of prepare promise accept ack refusal commit pending delta heartbeat gone
//	heal, heal A | B     the first also ends delay, lose and dns
//	links D to D [loss P] [duplicate P] [reorder P]
//	names                addresses are names, which nodes resolve and dial; it precedes start and the commands up to disconnect
//	dns stale A          the resolvers of A keep their current answers
//	dns slow A D         they take D to answer
//	dns down A           they fail
//	dns wrong A | N M    they return the IP address of M for the name of N
//	dns ok A             they work again
//	move A               A, which are stopped, get new IP addresses; nothing answers at the old ones
//	swap A               each of A, which are stopped, gets the IP address of the next
//	nat A                connections from A do not show their IP addresses
//	disconnect A         the connections from A are closed
//	store                prints the holder of the external lease, for downing lease-majority
//	store cut A          A do not reach it; store heal ends that
//	run D                let D pass
//	settle D             let time pass until all is calm, at most D
//	finish D             like settle and calm, if the protocol guarantees convergence: see [Sim.Finish]
//	calm [A]             checks that all running nodes, or only A, have converged
//	state                how every node sees the cluster
//	voters [A]           the voters, as each node knows them
//	events [A]           the membership events since the previous call
//	notes [A]            the operator messages since the previous call
type Script struct{ lines []line }

// line is one command, or a comment or empty line, which stays as it is.
type line struct {
	number int // in the text, from 1
	text   string
}

// outputIndent is how lines of output begin in a script.
const outputIndent = "    "

// ParseScript reads a script and forgets the output in it. It may begin with a byte-order
// mark, and its lines may end in CRLF.
func ParseScript(text string) Script {
	var s Script
	text = strings.TrimPrefix(text, "\ufeff")
	for i, l := range strings.Split(strings.TrimRight(text, "\r\n"), "\n") {
		if !strings.HasPrefix(l, outputIndent) {
			s.lines = append(s.lines, line{i + 1, strings.TrimSpace(l)})
		}
	}
	return s
}

// Outcome is the result of a script.
type Outcome struct {
	Text    string        // the script with its output
	Hash    uint64        // see [Sim.Hash]
	Events  uint64        // the number of events
	Packets uint64        // the number of packets sent
	Time    time.Duration // the simulated time
}

// Run runs the script in a new simulation. The error is a *[Failure] for the first violated invariant, or
// describes the first invalid line.
func (sc Script) Run(cfg Config) (Outcome, error) {
	p := interpreter{cfg: cfg}
	var text strings.Builder
	for _, l := range sc.lines {
		fmt.Fprintln(&text, l.text)
		if l.text == "" || strings.HasPrefix(l.text, "#") {
			continue
		}
		out, err := p.exec(l.text)
		if err != nil {
			return p.outcome(text.String()), fmt.Errorf("line %d: %s: %w", l.number, l.text, err)
		}
		for _, t := range out {
			fmt.Fprintf(&text, "%s%s\n", outputIndent, t)
		}
	}
	return p.outcome(text.String()), nil
}

// String returns the script without output.
func (sc Script) String() string {
	var text strings.Builder
	for _, l := range sc.lines {
		fmt.Fprintln(&text, l.text)
	}
	return text.String()
}

func (p *interpreter) outcome(text string) Outcome {
	p.ensureSim()
	return Outcome{Text: text, Hash: p.sim.Hash(), Events: p.sim.Events(), Packets: p.sim.Packets(), Time: p.sim.Now()}
}
