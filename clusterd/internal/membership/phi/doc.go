// Package phi is the failure detector of Pando's membership protocol. From the
// arrival times of a node's earlier replies, it estimates how likely it is that the node has failed.
//
//	d := phi.New(phi.Config{Interval: 250 * time.Millisecond}, now)
//	d.Heard(now)                // an answer came
//	if d.Suspect(now) { … }     // it should have come by now
//
// A [Detector] belongs to one observed node. It keeps the intervals between
// the last answers and their mean and deviation; φ is −log₁₀ of the chance
// that an answer comes later than this (Hayashibara et al., "The φ accrual
// failure detector", SRDS 2004). So a link whose answers come irregularly is
// given more time than one whose answers are punctual.
//
// Pass it the time of a clock that stops while the observer is paused, such as that of package detector,
// and not the wall clock. A node that was stopped, starved of CPU or collecting garbage has received no
// replies, but that says nothing about the other nodes.
//
// A Detector is a plain value for one goroutine and reads no clock.
//
// A suspected node is not necessarily dead. Package reach therefore requires several observers to agree.
package phi
