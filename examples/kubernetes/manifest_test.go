package kubernetes

import (
	"fmt"
	"maps"
	"net/url"
	"os"
	"os/exec"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	admission "k8s.io/api/admissionregistration/v1"
	apps "k8s.io/api/apps/v1"
	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	networking "k8s.io/api/networking/v1"
	policy "k8s.io/api/policy/v1"
	"sigs.k8s.io/yaml"

	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/internal/proctest"
)

// manifest is a StatefulSet and the objects that belong to it.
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
	for part := range strings.SplitSeq(string(text), "\n---\n") {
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

// read decodes the manifest of a StatefulSet.
func read(t *testing.T, file string) manifest {
	t.Helper()
	m := manifest{accounts: map[string]core.ServiceAccount{}, services: map[string]core.Service{}}
	for _, d := range documents(t, file) {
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
		case "networking.k8s.io/v1 NetworkPolicy":
			d.decode(t, new(networking.NetworkPolicy))
		case "apps/v1 StatefulSet":
			d.decode(t, &m.set)
		default:
			t.Errorf("nothing here knows what %s is for", d.sort())
		}
	}
	return m
}

// readOrders returns the pod of orders.yaml.
func readOrders(t *testing.T) core.PodSpec {
	var deployment apps.Deployment
	for _, d := range documents(t, "orders.yaml") {
		d.decode(t, map[string]any{
			"v1 Service":                         new(core.Service),
			"apps/v1 Deployment":                 &deployment,
			"networking.k8s.io/v1 NetworkPolicy": new(networking.NetworkPolicy),
			"policy/v1 PodDisruptionBudget":      new(policy.PodDisruptionBudget),
		}[d.sort()])
	}
	return deployment.Spec.Template.Spec
}

// What names something else finds it.
func TestManifestReferencesResolve(t *testing.T) {
	t.Run("kv", func(t *testing.T) { checkReferences(t, read(t, "kv.yaml"), "-probes", "-dir") })
	t.Run("orders", func(t *testing.T) {
		checkReferences(t, read(t, "orders-statefulset.yaml"), "PANDO_PROBES", "PANDO_DIR")
	})
	t.Run("polls", func(t *testing.T) { checkReferences(t, read(t, "polls.yaml"), "PANDO_PROBES", "") })
}

// checkReferences takes the names of the flags or variables for the probes' address and the data directory.
// The second is empty for pods without a volume.
func checkReferences(t *testing.T, m manifest, probes, dir string) {
	pod := m.set.Spec.Template
	labels := pod.Labels
	if !maps.Equal(m.set.Spec.Selector.MatchLabels, labels) || !maps.Equal(m.budget.Spec.Selector.MatchLabels, labels) {
		t.Errorf("the StatefulSet selects %v, the budget %v; the pods have %v", m.set.Spec.Selector, m.budget.Spec.Selector, labels)
	}
	c := pod.Spec.Containers[0]
	settings := slices.Clone(c.Args)
	for _, v := range c.Env {
		settings = append(settings, v.Name+"="+v.Value)
	}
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
	if m.set.Spec.PodManagementPolicy != "Parallel" {
		t.Error("pods start one by one, but the first is not ready until every seed is up")
	}
	if a, ok := m.accounts[pod.Spec.ServiceAccountName]; !ok || a.AutomountServiceAccountToken == nil || *a.AutomountServiceAccountToken {
		t.Errorf("the pods may ask the API server as %q", pod.Spec.ServiceAccountName)
	}
	for _, probe := range []*core.HTTPGetAction{c.StartupProbe.HTTPGet, c.LivenessProbe.HTTPGet, c.ReadinessProbe.HTTPGet, c.Lifecycle.PreStop.HTTPGet} {
		if !slices.Contains(settings, fmt.Sprint(probes, "=0.0.0.0:", ports[probe.Port.StrVal])) {
			t.Errorf("%s does not use the port of %s", probe.Path, probes)
		}
	}
	if dir != "" && (c.VolumeMounts[0].Name != m.set.Spec.VolumeClaimTemplates[0].Name || !slices.Contains(settings, dir+"="+c.VolumeMounts[0].MountPath)) {
		t.Error("the data is not on the volume")
	}
	preStop, err := url.Parse(c.Lifecycle.PreStop.HTTPGet.Path)
	must(t, err)
	wait, err := time.ParseDuration(preStop.Query().Get("wait"))
	must(t, err)
	if *pod.Spec.TerminationGracePeriodSeconds < int64(wait.Seconds())+60+15 {
		t.Error("a pod is killed before it has left: a node takes up to a minute, and some seconds to end")
	}
}

var statefulSets = []string{"kv.yaml", "orders-statefulset.yaml", "polls.yaml"}

// A wrong cluster domain would keep the first pods apart, and a rolling update could not correct it.
func TestPodNamesOmitTheClusterDomain(t *testing.T) {
	for _, file := range statefulSets {
		spec := read(t, file).set.Spec
		want := core.EnvVar{Name: "DOMAIN", Value: spec.ServiceName + ".$(POD_NAMESPACE).svc"}
		if env := spec.Template.Spec.Containers[0].Env; !slices.Contains(env, want) {
			t.Errorf("%s: DOMAIN is not %s", file, want.Value)
		}
	}
}

// The kubelet runs preStop after a failed probe too, and a frozen process never responds to it.
func TestFailedProbesRestartPromptly(t *testing.T) {
	for _, file := range statefulSets {
		c := read(t, file).set.Spec.Template.Spec.Containers[0]
		checkGracePeriod(t, file, c.StartupProbe)
		checkGracePeriod(t, file, c.LivenessProbe)
	}
	checkGracePeriod(t, "orders.yaml", readOrders(t).Containers[0].LivenessProbe)
}

func checkGracePeriod(t *testing.T, file string, probe *core.Probe) {
	t.Helper()
	if grace := probe.TerminationGracePeriodSeconds; grace == nil || *grace < 1 || *grace > 10 {
		t.Errorf("%s: a probe that restarts the container needs its own grace period of a few seconds", file)
	}
}

func TestUpdatePolicyCoversTheStatefulSets(t *testing.T) {
	var rule admission.ValidatingAdmissionPolicy
	var binding admission.ValidatingAdmissionPolicyBinding
	parts := documents(t, "update-policy.yaml")
	parts[0].decode(t, &rule)
	parts[1].decode(t, &binding)
	if binding.Spec.PolicyName != rule.Name {
		t.Errorf("the binding names the policy %q, want %q", binding.Spec.PolicyName, rule.Name)
	}
	for _, file := range statefulSets {
		if got, want := read(t, file).set.Labels, binding.Spec.ParamRef.Selector.MatchLabels; !maps.Equal(got, want) {
			t.Errorf("%s: got the labels %v, want %v", file, got, want)
		}
	}
}

// A client of package app connects to the cluster port. Its pod cannot have the nodes' labels, because the
// Services would send it traffic.
func TestNetworkPoliciesAdmitClients(t *testing.T) {
	wholeNamespace := func(p networking.NetworkPolicyPeer) bool {
		return p.PodSelector != nil && p.PodSelector.Size() == 0 && p.NamespaceSelector == nil
	}
	admitsClients := func(r networking.NetworkPolicyIngressRule) bool {
		return r.Ports[0].Port.StrVal == "cluster" && slices.ContainsFunc(r.From, wholeNamespace)
	}
	for _, file := range []string{"orders.yaml", "orders-statefulset.yaml", "polls.yaml"} {
		var network networking.NetworkPolicy
		for _, d := range documents(t, file) {
			if d.Kind == "NetworkPolicy" {
				d.decode(t, &network)
			}
		}
		if !slices.ContainsFunc(network.Spec.Ingress, admitsClients) {
			t.Errorf("%s: other pods of the namespace cannot reach the cluster port", file)
		}
	}
}

// readRestore decodes orders-restore.yaml.
func readRestore(t *testing.T) (claim core.PersistentVolumeClaim, job batch.Job) {
	parts := documents(t, "orders-restore.yaml")
	parts[0].decode(t, &claim)
	parts[1].decode(t, &job)
	return claim, job
}

func TestRestoreJobFillsTheVolumeOfTheFirstPod(t *testing.T) {
	set := read(t, "orders-statefulset.yaml").set
	claim, job := readRestore(t)
	template, node, restorer := set.Spec.VolumeClaimTemplates[0], set.Spec.Template.Spec, job.Spec.Template.Spec
	for what, pair := range map[string]struct{ got, want any }{
		"claim's name":     {claim.Name, template.Name + "-" + set.Name + "-0"},
		"claim's labels":   {claim.Labels, set.Spec.Selector.MatchLabels},
		"claim's spec":     {claim.Spec, template.Spec},
		"mounted claim":    {restorer.Volumes[0].PersistentVolumeClaim.ClaimName, claim.Name},
		"mount":            {restorer.Containers[0].VolumeMounts[0], node.Containers[0].VolumeMounts[0]},
		"image":            {restorer.Containers[0].Image, node.Containers[0].Image},
		"security context": {restorer.SecurityContext, node.SecurityContext},
	} {
		if !reflect.DeepEqual(pair.got, pair.want) {
			t.Errorf("%s: got %v, want %v", what, pair.got, pair.want)
		}
	}
}

// The program knows each flag, and takes the command line as the first pod has it.
func TestSystemFlags(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a program")
	}
	program := proctest.Build(t, "examples/kv")
	args := read(t, "kv.yaml").set.Spec.Template.Spec.Containers[0].Args
	out, _ := exec.Command(program, args[0], "-h").CombinedOutput()
	for _, a := range args[1:] {
		if flag, _, _ := strings.Cut(a, "="); !regexp.MustCompile(`\n  ` + flag + `\s`).Match(out) {
			t.Errorf("kv %s has no flag %s", args[0], flag)
		}
	}
}

func TestWritesAreRefusedBeforeTheMemoryLimit(t *testing.T) {
	c := read(t, "kv.yaml").set.Spec.Template.Spec.Containers[0]
	settings := map[string]string{}
	for _, arg := range c.Args {
		name, value, _ := strings.Cut(arg, "=")
		settings[name] = value
	}
	for _, v := range c.Env {
		settings[v.Name] = strings.Replace(v.Value, "iB", "b", 1)
	}
	size := func(name string) int64 {
		var n cli.Size
		must(t, n.Set(settings[name]))
		return int64(n)
	}
	const overhead = 400 << 20 // see docs/operations/storage.md; the sample uses no entity cache
	needed, soft, hard := size("-maxmemory")+size("-maxmemory-clients")+overhead, size("GOMEMLIMIT"), c.Resources.Limits.Memory().Value()
	if needed > soft || soft > hard*9/10 {
		t.Errorf("the flags allow %d bytes, GOMEMLIMIT %d, and the container %d", needed, soft, hard)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
