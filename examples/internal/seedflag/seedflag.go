// Package seedflag has the flags by which the samples' nodes find each other: -seeds, or
// -discovery and -expect where the addresses are not known in advance.
package seedflag

import (
	"cmp"
	"flag"
	"net"
	"os"
	"strconv"
	"strings"

	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/internal/endpoint"
	"github.com/pando-go/pando/seedjoin/discovery"
	"github.com/pando-go/pando/seedjoin/discovery/kubernetes"
)

// Seeds are where a node finds the others: the fields of clusterd.Config with these names.
type Seeds struct {
	Symmetric bool
	Seeds     []string
	Discovery discovery.Config
	Expect    int

	seeds, source string // as the flags say
}

// Flags adds the flags.
func (s *Seeds) Flags(f *flag.FlagSet) {
	f.StringVar(&s.seeds, "seeds", "", "comma-separated `addresses` of the seed nodes, starting with the first seed (required unless -discovery is set)")
	f.BoolVar(&s.Symmetric, "symmetric", false, "let any majority of -seeds form the cluster, not only the first seed; must be the same on all nodes")
	f.StringVar(&s.source, "discovery", "", "`source` of seed addresses: file:PATH, dns:NAME:PORT, srv:NAME or kubernetes:SERVICE:PORTNAME. Default $PANDO_DISCOVERY")
	f.IntVar(&s.Expect, "expect", 0, "`number` of seed nodes that -discovery finds when all are running. Default $PANDO_EXPECT")
}

// Resolve applies the parsed flags. It falls back on the environment if they name no seeds.
func (s *Seeds) Resolve() error {
	s.Seeds = endpoint.Split(s.seeds)
	if len(s.Seeds) > 0 {
		if s.source != "" || s.Expect != 0 {
			return cli.Usagef("-seeds cannot be combined with -discovery or -expect")
		}
		for _, seed := range s.Seeds {
			if err := endpoint.Check("seeds", seed); err != nil {
				return err
			}
		}
		return nil
	}
	text := cmp.Or(s.source, os.Getenv("PANDO_DISCOVERY"))
	if text == "" {
		return cli.Usagef("-seeds is missing: specify the addresses of the seed nodes, such as 10.0.0.1:7001,10.0.0.2:7001, or use -discovery")
	}
	var err error
	if s.Discovery.Source, err = sourceOf(text); err != nil {
		return err
	}
	return s.expected()
}

// expected reads how many seed nodes there should be.
func (s *Seeds) expected() error {
	if text := os.Getenv("PANDO_EXPECT"); s.Expect == 0 && text != "" {
		n, err := strconv.Atoi(text)
		if err != nil {
			return cli.Usagef("$PANDO_EXPECT %q is not a number", text)
		}
		s.Expect = n
	}
	if s.Expect < 1 || s.Expect > discovery.Limit {
		return cli.Usagef("-expect %d: want the number of seed nodes that -discovery finds when all are running, 1 to %d", s.Expect, discovery.Limit)
	}
	return nil
}

// sourceOf reads the value of -discovery.
func sourceOf(text string) (discovery.Source, error) {
	kind, name, _ := strings.Cut(text, ":")
	if name != "" {
		switch kind {
		case "file":
			return &discovery.File{Path: name}, nil
		case "srv":
			return discovery.SRV{Name: name}, nil
		case "dns":
			if err := endpoint.Check("discovery", name); err != nil {
				return nil, err
			}
			host, port, _ := net.SplitHostPort(name)
			n, _ := strconv.Atoi(port) // both were checked
			return discovery.DNS{Name: host, Port: n}, nil
		case "kubernetes":
			if _, err := (kubernetes.Pod{}).Server(); err != nil {
				return nil, cli.Usagef("-discovery %s: this process is not in a pod (KUBERNETES_SERVICE_HOST is not set): use -seeds instead", text)
			}
			service, port, _ := strings.Cut(name, ":")
			return &kubernetes.Source{Service: service, Port: port}, nil
		}
	}
	return nil, cli.Usagef("-discovery %q: want file:PATH, dns:NAME:PORT, srv:NAME or kubernetes:SERVICE:PORTNAME", text)
}
