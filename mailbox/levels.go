package mailbox

// maxLevels limits the number of levelQueues' queues, since each one uses memory and is scanned by pop.
const maxLevels = 1024

// levelQueues is a priorityQueue with one FIFO for each of a few levels.
type levelQueues struct {
	wiring *wiring // supplies the chunk pool, which is not known before Init
	rank   func(msg any) int
	queues []fifo
	n      int
}

func (o *levelQueues) push(msg any) {
	o.queues[o.level(msg)].push(o.wiring.chunks, msg)
	o.n++
}

// level calls the user's function. An exempt message, such as a reply, may have a type that the function
// does not expect. If it panics on one, that message gets the last level.
func (o *levelQueues) level(msg any) (l int) {
	last := len(o.queues) - 1
	if ranksLast(msg) {
		return last
	}
	if isExempt(msg) {
		defer func() {
			if recover() != nil {
				l = last
			}
		}()
	}
	return min(max(0, o.rank(rankingKey(msg))), last)
}

func (o *levelQueues) pop() any {
	o.n--
	for i := range o.queues {
		if q := &o.queues[i]; q.n > 0 {
			return q.pop(o.wiring.chunks)
		}
	}
	panic("mailbox: levels.next without a message")
}

func (o *levelQueues) len() int { return o.n }
