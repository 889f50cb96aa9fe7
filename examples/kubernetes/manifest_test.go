package kubernetes

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	apps "k8s.io/api/apps/v1"
	core "k8s.io/api/core/v1"
	policy "k8s.io/api/policy/v1"
	"sigs.k8s.io/yaml"
)

// manifest is what kv.yaml has.
type manifest struct {
	accounts map[string]core.ServiceAccount
	services map[string]core.Service
	budget   policy.PodDisruptionBudget
	set      apps.StatefulSet
}

// document is one part of a file of manifests.
type document struct {
	APIVersion, Kind string
	Metadata         struct{ Name string }
	text             []byte
}

// sort is its API version and kind.
func (d document) sort() string { return d.APIVersion + " " + d.Kind }

func documents(t *testing.T, file string) (all []document) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, part := range strings.Split(string(text), "\n---\n") {
		d := document{text: []byte(part)}
		if err := yaml.Unmarshal(d.text, &d); err != nil {
			t.Fatal(err)
		}
		all = append(all, d)
	}
	return all
}

// decode is strict: a field that does not exist is an error.
func (d document) decode(t *testing.T, v any) {
	t.Helper()
	if err := yaml.UnmarshalStrict(d.text, v); err != nil {
		t.Errorf("%s: %v", d.Kind, err)
	}
}

// read decodes kv.yaml.
func read(t *testing.T) manifest {
	t.Helper()
	m := manifest{accounts: map[string]core.ServiceAccount{}, services: map[string]core.Service{}}
	for _, d := range documents(t, "kv.yaml") {
		switch d.sort() {
		case "v1 ServiceAccount":
			var a core.ServiceAccount
			d.decode(t, &a)
			m.accounts[a.Name] = a
		case "v1 Service":
			var s core.Service
			d.decode(t, &s)
			m.services[s.Name] = s
		case "policy/v1 PodDisruptionBudget":
			d.decode(t, &m.budget)
		case "apps/v1 StatefulSet":
			d.decode(t, &m.set)
		default:
			t.Errorf("nothing here knows what %s is for", d.sort())
		}
	}
	return m
}

// What names something else finds it.
func TestManifestReferencesResolve(t *testing.T) {
	m := read(t)
	pod := m.set.Spec.Template
	labels := pod.Labels
	if !maps.Equal(m.set.Spec.Selector.MatchLabels, labels) || !maps.Equal(m.budget.Spec.Selector.MatchLabels, labels) {
		t.Errorf("the StatefulSet selects %v, the budget %v; the pods have %v", m.set.Spec.Selector, m.budget.Spec.Selector, labels)
	}
	c := pod.Spec.Containers[0]
	ports := map[string]int32{}
	for _, p := range c.Ports {
		ports[p.Name] = p.ContainerPort
	}
	for name, s := range m.services {
		if !maps.Equal(s.Spec.Selector, labels) {
			t.Errorf("service %s selects %v", name, s.Spec.Selector)
		}
		for _, p := range s.Spec.Ports {
			if ports[p.TargetPort.StrVal] != p.Port {
				t.Errorf("service %s: port %d leads to %v", name, p.Port, p.TargetPort)
			}
		}
	}
	if s := m.services[m.set.Spec.ServiceName]; s.Spec.ClusterIP != core.ClusterIPNone || !s.Spec.PublishNotReadyAddresses {
		t.Errorf("pods do not find each other by service %q", m.set.Spec.ServiceName)
	}
	if a, ok := m.accounts[pod.Spec.ServiceAccountName]; !ok || a.AutomountServiceAccountToken == nil || *a.AutomountServiceAccountToken {
		t.Errorf("the pods may ask the API server as %q", pod.Spec.ServiceAccountName)
	}
	if ports[c.ReadinessProbe.HTTPGet.Port.StrVal] != 7080 || ports[c.LivenessProbe.HTTPGet.Port.StrVal] != 7080 {
		t.Error("a probe does not ask the port of -admin")
	}
	if c.VolumeMounts[0].Name != m.set.Spec.VolumeClaimTemplates[0].Name || !slices.Contains(c.Args, "-dir="+c.VolumeMounts[0].MountPath) {
		t.Error("the data is not on the volume")
	}
	if *pod.Spec.TerminationGracePeriodSeconds < 60+15 {
		t.Error("a pod is killed before it has left: a node takes up to a minute, and some seconds to end")
	}
}

// The program knows each flag, and takes the command line as the first pod has it.
func TestSystemFlags(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a program")
	}
	program := filepath.Join(t.TempDir(), "kv.exe")
	build := exec.Command("go", "build", "-o", program, "./examples/kv")
	build.Dir = "../.."
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	args := read(t).set.Spec.Template.Spec.Containers[0].Args
	out, _ := exec.Command(program, args[0], "-h").CombinedOutput()
	for _, a := range args[1:] {
		if flag, _, _ := strings.Cut(a, "="); !strings.Contains(string(out), "\n  "+flag+" ") {
			t.Errorf("kv %s has no flag %s", args[0], flag)
		}
	}
}
