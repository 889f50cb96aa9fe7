package harness

import pa "github.com/asynkron/protoactor-go/actor"

// Dispatcher runs actors on another dispatcher, while the gate is open.
type Dispatcher struct {
	Gate *Gate
	Next pa.Dispatcher
}

// Schedule runs a mailbox once the gate is open.
func (d *Dispatcher) Schedule(fn func()) { d.Gate.Pass(func() { d.Next.Schedule(fn) }) }

// Throughput is 1, so that closing the gate pauses a busy actor after its current message.
func (d *Dispatcher) Throughput() int { return 1 }
