// Package viewchain is what one node knows of the chain of views: which it has acknowledged, which
// it knows to be decided, and which to be active. Views are decided by the voters of the one
// before, as in Paxos. Other packages say who proposes and who may act.
//
//	c.Acknowledge(proposal, ballot) // a leader's proposal is the newest view here
//	c.Learn(decided, now, keep)     // a quorum has acknowledged it
//	c.Activate(number)              // all its voters know it
package viewchain
