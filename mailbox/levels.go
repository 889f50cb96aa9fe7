package mailbox

// maxLevels bounds the queues of a mailbox: each takes memory, and is searched.
const maxLevels = 1024

// levels is an order of a few ranks, each a queue.
type levels struct {
	wiring *wiring // for its chunks, which are known at Init
	rank   func(msg any) int
	queues []fifo
	n      int
}

func (o *levels) add(msg any) {
	o.queues[o.level(msg)].push(o.wiring.chunks, msg)
	o.n++
}

// level asks the user's function. What is exempt, such as the order to stop, may be
// of a type that it does not expect: then it comes last.
func (o *levels) level(msg any) (l int) {
	last := len(o.queues) - 1
	if isExempt(msg) {
		defer func() {
			if recover() != nil {
				l = last
			}
		}()
	}
	return min(max(0, o.rank(ranked(msg))), last)
}

func (o *levels) next() any {
	o.n--
	for i := range o.queues {
		if q := &o.queues[i]; q.n > 0 {
			return q.pop(o.wiring.chunks)
		}
	}
	panic("mailbox: levels.next without a message")
}

func (o *levels) len() int { return o.n }
