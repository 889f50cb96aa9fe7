package cut

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// Config describes one attempt.
type Config struct {
	Attempt uint64        // a unique number other than 0
	Hosts   []string      // the nodes that may be primaries; at least one
	Shards  int           // the number of shards
	Limit   time.Duration // see [Participant.Limit]
}

// Ready is the output of a [Coordinator].
type Ready struct {
	Requests []Request
	Wake     time.Time // when Tick is due, unless Done is set
	Done     bool
	Err      error // if Done is set: nil if every host that was sent Freeze holds its share of the cut
}

// Coordinator makes one attempt at a cut.
type Coordinator struct {
	cfg       Config
	round     Round
	asked     []string              // the hosts that take part in this round
	awaited   []string              // those that have not replied yet
	positions map[string][]Position // the replies of this round that list shards
	out       Ready
}

// NewCoordinator begins an attempt.
func NewCoordinator(now time.Time, cfg Config) *Coordinator {
	c := &Coordinator{cfg: cfg}
	c.begin(Survey, cfg.Hosts, now.Add(cfg.Limit))
	return c
}

// Step handles a host's reply. The caller reports an undeliverable request as a refusal.
func (c *Coordinator) Step(now time.Time, from string, r Reply) {
	i := slices.Index(c.awaited, from)
	if c.out.Done || i < 0 || r.Attempt != c.cfg.Attempt || r.Round != c.round {
		return
	}
	c.awaited = slices.Delete(c.awaited, i, i+1)
	if r.Refusal != "" && c.round != Survey { // the other hosts may serve all shards
		c.fail(fmt.Errorf("%s: %s", from, r.Refusal))
		return
	}
	if len(r.Positions) > 0 {
		c.positions[from] = r.Positions
	}
	c.advance(now)
}

// Tick fails the attempt if the round has taken too long.
func (c *Coordinator) Tick(now time.Time) {
	if !c.out.Done && !now.Before(c.out.Wake) {
		c.fail(fmt.Errorf("%s did not respond in time", c.awaited[0]))
	}
}

// Ready returns the output. Each request is returned once.
func (c *Coordinator) Ready() Ready {
	out := c.out
	c.out.Requests = nil
	return out
}

func (c *Coordinator) advance(now time.Time) {
	switch err := c.checkCoverage(); {
	case c.round == Survey && err == nil:
		// The margin lets a participant report why its pause has failed.
		c.begin(Pause, slices.Sorted(maps.Keys(c.positions)), now.Add(c.cfg.Limit*3/2))
	case len(c.awaited) > 0:
	case c.round == Freeze:
		c.out.Done = true
	case err != nil:
		c.fail(err)
	default:
		// Waiting longer delays no writes, because each host resumes before it replies.
		c.begin(Freeze, c.asked, now.Add(4*c.cfg.Limit))
	}
}

// checkCoverage returns an error unless exactly one host has reported each shard.
func (c *Coordinator) checkCoverage() error {
	primaries := map[int]int{}
	for _, host := range c.asked {
		for _, p := range c.positions[host] {
			primaries[p.Shard]++
		}
	}
	for shard := range c.cfg.Shards {
		switch n := primaries[shard]; {
		case n == 0:
			return fmt.Errorf("shard %d has no available primary", shard)
		case n > 1:
			return fmt.Errorf("the primary of shard %d changed", shard)
		}
	}
	return nil
}

func (c *Coordinator) begin(round Round, hosts []string, deadline time.Time) {
	c.round, c.asked, c.awaited, c.out.Wake = round, hosts, slices.Clone(hosts), deadline
	c.broadcast(round)
	c.positions = map[string][]Position{}
}

func (c *Coordinator) fail(err error) {
	c.out.Done, c.out.Err = true, err
	if c.round == Pause {
		c.broadcast(Abort)
	}
}

func (c *Coordinator) broadcast(round Round) {
	for _, host := range c.asked {
		req := Request{To: host, Attempt: c.cfg.Attempt, Round: round}
		if round == Freeze {
			req.Positions = c.positions[host]
		}
		c.out.Requests = append(c.out.Requests, req)
	}
}
