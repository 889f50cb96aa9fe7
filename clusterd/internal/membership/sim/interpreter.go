package sim

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/internal/membership/rules"
)

// interpreter runs the commands of a script.
type interpreter struct {
	cfg Config
	sim *Sim // nil until a command needs it
}

// ErrCommand is returned for an invalid line in a script.
var ErrCommand = errors.New("sim: not a command")

// exec runs one command, which is not empty, and returns what it prints.
func (p *interpreter) exec(text string) ([]string, error) {
	args := strings.Fields(text)
	word, args := args[0], args[1:]
	if done, err := p.configure(word, args); done {
		return nil, err
	}
	p.ensureSim()
	if ask, ok := queries[word]; ok {
		ids, err := parseNodes(args)
		if err != nil {
			return nil, err
		}
		return ask(p.sim, ids), nil
	}
	do, ok := commands[word]
	if !ok {
		return nil, fmt.Errorf("%w: %s", ErrCommand, word)
	}
	out, err := do(p.sim, args)
	if err == nil {
		err = p.sim.Err()
	}
	return out, err
}

// ensureSim creates the Sim on first use.
func (p *interpreter) ensureSim() {
	if p.sim == nil {
		p.sim = New(p.cfg)
	}
}

// configure runs the commands that must precede the creation of the Sim.
func (p *interpreter) configure(word string, args []string) (done bool, err error) {
	set, ok := settings[word]
	if !ok {
		return false, nil
	}
	if p.sim != nil || len(args) != 1 {
		return true, fmt.Errorf("%w: %s takes one value and comes before seeds, start and all other commands", ErrCommand, word)
	}
	return true, set(&p.cfg, args[0])
}

var settings = map[string]func(*Config, string) error{
	"seed":      set(func(c *Config) *uint64 { return &c.Seed }, func(v string) (uint64, error) { return strconv.ParseUint(v, 10, 64) }),
	"rejoin":    set(func(c *Config) *time.Duration { return &c.Rejoin }, time.ParseDuration),
	"skew":      set(func(c *Config) *time.Duration { return &c.Skew }, time.ParseDuration),
	"minimum":   set(func(c *Config) *int { return &c.MinMembers }, strconv.Atoi),
	"symmetric": set(func(c *Config) *bool { return &c.Symmetric }, strconv.ParseBool),
	"without": func(c *Config, v string) (err error) {
		c.Without, err = rules.Parse(c.Without.String() + " " + v)
		return err
	},
	"islands": func(c *Config, v string) error {
		if v != "heal" && v != "report" {
			return fmt.Errorf("%w: islands %s, want heal or report", ErrCommand, v)
		}
		c.ReportIslands = v == "report"
		return nil
	},
	"drift": func(c *Config, v string) (err error) {
		c.Drift, err = strconv.ParseFloat(v, 64)
		if err == nil && !(c.Drift >= 0 && c.Drift <= 0.05) {
			err = fmt.Errorf("%w: drift of %s, want 0 to 0.05", ErrCommand, v)
		}
		return err
	},
	"downing": func(c *Config, v string) (err error) {
		if id, ok := strings.CutPrefix(v, "keep-referee:n"); ok {
			v = "keep-referee:" + hostPrefix + id
		}
		c.Downing, err = downing.Parse(v)
		return err
	},
	"timing": func(c *Config, v string) error {
		t, ok := map[string]func() engine.Timing{"fast": engine.Fast, "lan": engine.Lan, "wan": engine.Wan}[v]
		if !ok {
			return fmt.Errorf("%w: no timing %s", ErrCommand, v)
		}
		c.Timing = t()
		return nil
	},
}

// set returns a setting that parses its value with read, and stores it in field.
func set[T any](field func(*Config) *T, read func(string) (T, error)) func(*Config, string) error {
	return func(c *Config, v string) (err error) {
		*field(c), err = read(v)
		return err
	}
}

// queries print something about nodes, all of them if none are named.
var queries = map[string]func(*Sim, []int) []string{
	"state":  (*Sim).stateText,
	"voters": (*Sim).voterText,
	"events": (*Sim).eventText,
	"notes":  (*Sim).noteText,
}

var commands = map[string]func(*Sim, []string) ([]string, error){
	"seeds": cmdSeeds,
	"data":  withLastArg("a word", func(s *Sim, id int, word string) error { s.SetData(id, strings.TrimPrefix(word, "-")); return nil }),
	"list":  cmdList,

	"nonvoting": forEachNode(infallible(func(s *Sim, id int) { s.SetNonVoting(id, true) })),
	"voting":    forEachNode(infallible(func(s *Sim, id int) { s.SetNonVoting(id, false) })),

	"names":      cmdNames,
	"dns":        withNames("dns", cmdDNS),
	"move":       withNames("move", withNodes(cmdMove)),
	"swap":       withNames("swap", withNodes(cmdSwap)),
	"nat":        withNames("nat", withNodes(cmdNAT)),
	"disconnect": withNames("disconnect", withNodes(cmdDisconnect)),

	"name":     cmdName,
	"alone":    forEachNode(infallible((*Sim).FoundAlone)),
	"start":    forEachNode(infallible((*Sim).Start)),
	"restart":  forEachNode(infallible((*Sim).Start)),
	"crash":    forEachNode(infallible((*Sim).Crash)),
	"freeze":   forEachNode(infallible((*Sim).Freeze)),
	"thaw":     forEachNode(infallible((*Sim).Thaw)),
	"leave":    forEachNode((*Sim).Leave),
	"shutdown": forEachNode((*Sim).Shutdown),
	"recover":  forEachNode((*Sim).Recover),
	"down":     cmdDown,
	"cut":      cmdCut,
	"delay":    cmdFilter(false),
	"lose":     cmdFilter(true),
	"heal":     cmdHeal,
	"links":    cmdLinks,
	"store":    cmdStore,
	"slow":     withLastArg("a duration", cmdSlow),
	"run":      cmdRun,
	"settle":   cmdSettle,
	"finish":   cmdFinish,
	"calm":     cmdCalm,
}

// infallible makes a command of a method that cannot fail.
func infallible(f func(*Sim, int)) func(*Sim, int) error {
	return func(s *Sim, id int) error {
		f(s, id)
		return nil
	}
}

// forEachNode returns a command that calls f for each named node. Errors from f become part of the script's
// output.
func forEachNode(f func(*Sim, int) error) func(*Sim, []string) ([]string, error) {
	return func(s *Sim, args []string) (out []string, err error) {
		ids, err := parseNodes(args)
		for _, id := range ids {
			if refused := f(s, id); refused != nil {
				out = append(out, refused.Error())
			}
		}
		return out, err
	}
}

// parseNodes reads names of nodes.
func parseNodes(args []string) ([]int, error) {
	var ids []int
	for _, a := range args {
		digits, ok := strings.CutPrefix(a, "n")
		id := parseID(digits)
		if !ok || id == 0 {
			return nil, fmt.Errorf("%w: %s is no node", ErrCommand, a)
		}
		ids = append(ids, id)
	}
	return ids, nil
}

func cmdSeeds(s *Sim, args []string) ([]string, error) {
	var list []string
	for _, a := range args {
		if other, ok := strings.CutPrefix(a, strings.TrimSuffix(aliasPrefix, ":")); ok {
			a = aliasPrefix + other
		} else {
			a = strings.Replace(a, "n", hostPrefix, 1)
		}
		if idOf(a) == 0 {
			return nil, fmt.Errorf("%w: %s is no node", ErrCommand, a)
		}
		list = append(list, a)
	}
	s.SetSeeds(list...)
	return nil, nil
}

// withLastArg returns a command that calls f for each named node, and passes it the command's last
// argument.
func withLastArg(what string, f func(s *Sim, id int, last string) error) func(*Sim, []string) ([]string, error) {
	return func(s *Sim, args []string) ([]string, error) {
		if len(args) < 2 {
			return nil, fmt.Errorf("%w: it takes nodes and %s", ErrCommand, what)
		}
		ids, err := parseNodes(args[:len(args)-1])
		for _, id := range ids {
			if wrong := f(s, id, args[len(args)-1]); wrong != nil {
				return nil, wrong
			}
		}
		return nil, err
	}
}

// cmdList gives nodes seeds of their own: list A | S.
func cmdList(s *Sim, args []string) ([]string, error) {
	ids, seeds, _, err := parseGroups(args)
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		s.SetNodeSeeds(id, seeds...)
	}
	return nil, nil
}

func cmdName(s *Sim, args []string) ([]string, error) {
	if len(args) != 2 {
		return nil, fmt.Errorf("%w: name takes a node and a name", ErrCommand)
	}
	ids, err := parseNodes(args[:1])
	if err == nil {
		s.Rename(ids[0], args[1])
	}
	return nil, err
}

func cmdDown(s *Sim, args []string) ([]string, error) {
	ids, err := parseNodes(slices.DeleteFunc(slices.Clone(args), func(a string) bool { return a == "at" }))
	if err != nil || len(ids) != 2 {
		return nil, errors.Join(err, fmt.Errorf("%w: down N at M", ErrCommand))
	}
	if refused := s.Down(ids[1], ids[0]); refused != nil {
		return []string{refused.Error()}, nil
	}
	return nil, nil
}

// parseGroups reads `A | B` or `A > B`.
func parseGroups(args []string) (a, b []int, sign string, err error) {
	at := slices.IndexFunc(args, func(s string) bool { return s == "|" || s == ">" })
	if at < 1 || at == len(args)-1 {
		return nil, nil, "", fmt.Errorf("%w: two lists of nodes with | or > between them", ErrCommand)
	}
	a, errA := parseNodes(args[:at])
	b, errB := parseNodes(args[at+1:])
	return a, b, args[at], errors.Join(errA, errB)
}

func cmdCut(s *Sim, args []string) ([]string, error) {
	a, b, sign, err := parseGroups(args)
	switch {
	case err != nil:
	case sign == ">":
		s.CutOneWay(a, b)
	default:
		s.Cut(a, b)
	}
	return nil, err
}

func cmdHeal(s *Sim, args []string) ([]string, error) {
	if len(args) == 0 {
		s.Heal()
		return nil, nil
	}
	a, b, _, err := parseGroups(args)
	if err == nil {
		s.HealBetween(a, b)
	}
	return nil, err
}

func cmdLinks(s *Sim, args []string) ([]string, error) {
	l := Link{}
	if len(args) < 3 || len(args)%2 == 0 || args[1] != "to" {
		return nil, fmt.Errorf("%w: links D to D [loss P] [duplicate P] [reorder P]", ErrCommand)
	}
	var errs [2]error
	l.Min, errs[0] = time.ParseDuration(args[0])
	l.Max, errs[1] = time.ParseDuration(args[2])
	if err := errors.Join(errs[:]...); err != nil {
		return nil, err
	}
	if l.Min < 0 || l.Max < l.Min || l.Max > maxDelay {
		return nil, fmt.Errorf("%w: links take %v to %v", ErrCommand, l.Min, l.Max)
	}
	for i := 3; i < len(args); i += 2 {
		field, ok := map[string]*float64{"loss": &l.Loss, "duplicate": &l.Duplicate, "reorder": &l.Reorder}[args[i]]
		if !ok {
			return nil, fmt.Errorf("%w: links know no %s", ErrCommand, args[i])
		}
		part, err := strconv.ParseFloat(args[i+1], 64)
		if err != nil || !(part >= 0 && part <= 1) {
			return nil, fmt.Errorf("%w: %s %s, want a part from 0 to 1", ErrCommand, args[i], args[i+1])
		}
		*field = part
	}
	s.SetLinks(l)
	return nil, nil
}

// cmdStore disconnects nodes from the external lease, reconnects them, or prints the lease's holder.
func cmdStore(s *Sim, args []string) ([]string, error) {
	if len(args) == 0 {
		if id := s.StoreOwner(); id != 0 {
			return []string{name(id) + " holds the lease"}, nil
		}
		return []string{"nobody holds the lease"}, nil
	}
	ids, err := parseNodes(args[1:])
	switch {
	case err == nil && args[0] == "cut" && len(ids) > 0:
		s.CutStore(ids...)
	case err == nil && args[0] == "heal" && len(ids) == 0:
		s.HealStore()
	default:
		err = errors.Join(err, fmt.Errorf("%w: store, store cut A, or store heal", ErrCommand))
	}
	return nil, err
}

func cmdSlow(s *Sim, id int, late string) error {
	d, err := parseDuration([]string{late})
	if err == nil {
		s.Slow(id, d)
	}
	return err
}

func parseDuration(args []string) (time.Duration, error) {
	if len(args) != 1 {
		return 0, fmt.Errorf("%w: one duration", ErrCommand)
	}
	d, err := time.ParseDuration(args[0])
	if err == nil && d < 0 {
		err = fmt.Errorf("%w: time does not go back by %s", ErrCommand, args[0])
	}
	return d, err
}

func cmdRun(s *Sim, args []string) ([]string, error) {
	d, err := parseDuration(args)
	if err == nil {
		s.Run(d)
	}
	return nil, err
}

func cmdSettle(s *Sim, args []string) ([]string, error) {
	d, err := parseDuration(args)
	if err != nil {
		return nil, err
	}
	if !s.Settle(d) {
		return []string{"not calm: " + withNodeNames(s.whyNotCalm())}, nil
	}
	return nil, s.Calm()
}

func cmdFinish(s *Sim, args []string) ([]string, error) {
	d, err := parseDuration(args)
	if err == nil {
		err = s.Finish(d)
	}
	return nil, err
}

func cmdCalm(s *Sim, args []string) ([]string, error) {
	ids, err := parseNodes(args)
	if err != nil {
		return nil, err
	}
	return nil, s.Calm(ids...)
}
