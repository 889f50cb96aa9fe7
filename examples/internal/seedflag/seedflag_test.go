package seedflag

import (
	"io"
	"reflect"
	"strings"
	"testing"

	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/seedjoin/discovery"
	"github.com/pando-go/pando/seedjoin/discovery/kubernetes"
)

func TestSeeds(t *testing.T) {
	for _, tt := range []struct {
		name, args     string
		source, expect string // in the environment
		want           Seeds
		fault          string // in the error; "" = none
	}{
		{"seeds", "-seeds a:1,b:2", "", "", Seeds{Seeds: []string{"a:1", "b:2"}}, ""},
		{"seeds go before the environment", "-seeds a:1", "file:x", "3", Seeds{Seeds: []string{"a:1"}}, ""},
		{"a file", "-discovery file:C:/seeds -expect 3", "", "", Seeds{Discovery: of(&discovery.File{Path: "C:/seeds"}), Expect: 3}, ""},
		{"DNS", "-discovery dns:pando.test:7001 -expect 3", "", "", Seeds{Discovery: of(discovery.DNS{Name: "pando.test", Port: 7001}), Expect: 3}, ""},
		{"SRV", "-discovery srv:_p._tcp.test -expect 3", "", "", Seeds{Discovery: of(discovery.SRV{Name: "_p._tcp.test"}), Expect: 3}, ""},
		{"Kubernetes", "-discovery kubernetes:kv:cluster -expect 3", "", "", Seeds{Discovery: of(&kubernetes.Source{Service: "kv", Port: "cluster"}), Expect: 3}, ""},
		{"Kubernetes, the only port", "-discovery kubernetes:kv -expect 3", "", "", Seeds{Discovery: of(&kubernetes.Source{Service: "kv"}), Expect: 3}, ""},
		{"the environment", "", "srv:x", "5", Seeds{Discovery: of(discovery.SRV{Name: "x"}), Expect: 5}, ""},
		{"flags go before the environment", "-discovery srv:y -expect 3", "srv:x", "5", Seeds{Discovery: of(discovery.SRV{Name: "y"}), Expect: 3}, ""},

		{"nothing", "", "", "", Seeds{}, "-seeds is missing"},
		{"both", "-seeds a:1 -discovery srv:x", "", "", Seeds{}, "cannot be combined with -discovery"},
		{"no address", "-seeds a", "", "", Seeds{}, `-seeds "a" is not HOST:PORT`},
		{"no number", "-discovery srv:x", "", "", Seeds{}, "-expect 0: want the number"},
		{"too many", "-discovery srv:x -expect 1000", "", "", Seeds{}, "-expect 1000: want the number"},
		{"a number that is none", "", "srv:x", "three", Seeds{}, `$PANDO_EXPECT "three" is not a number`},
		{"no port", "-discovery dns:pando.test -expect 3", "", "", Seeds{}, "not HOST:PORT"},
		{"no path", "-discovery file: -expect 3", "", "", Seeds{}, "want file:PATH"},
		{"no such kind", "-discovery consul:x -expect 3", "", "", Seeds{}, "want file:PATH"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Setenv("PANDO_DISCOVERY", tt.source)
			t.Setenv("PANDO_EXPECT", tt.expect)
			t.Setenv("KUBERNETES_SERVICE_HOST", "127.0.0.1") // nobody is asked
			t.Setenv("KUBERNETES_SERVICE_PORT", "1")
			got, err := read(tt.args)
			if tt.fault != "" {
				if err == nil || !strings.Contains(err.Error(), tt.fault) {
					t.Errorf("got %v, want %q in it", err, tt.fault)
				}
				return
			}
			got.seeds, got.source = "", ""
			if len(got.Seeds) == 0 {
				got.Seeds = nil
			}
			if err != nil || !reflect.DeepEqual(got, tt.want) {
				t.Errorf("got %+v, %v, want %+v", got, err, tt.want)
			}
		})
	}
}

func TestKubernetesOutsideOfAPod(t *testing.T) {
	t.Setenv("KUBERNETES_SERVICE_HOST", "")
	if _, err := read("-discovery kubernetes:kv -expect 3"); err == nil || !strings.Contains(err.Error(), "not in a pod") || !strings.Contains(err.Error(), "-seeds") {
		t.Errorf("got %v", err)
	}
}

func of(s discovery.Source) discovery.Config { return discovery.Config{Source: s} }

func read(args string) (s Seeds, err error) {
	f := cli.Flags("test", "", io.Discard)
	s.Flags(f)
	if err := cli.Parse(f, strings.Fields(args)); err != nil {
		return s, err
	}
	return s, s.Resolve()
}
