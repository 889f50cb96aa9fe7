package kubernetes

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	core "k8s.io/api/core/v1"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// After an installation as in the guide, pods that lose all volumes wait, and its steps restore a backup.
func TestSystemRestoreSteps(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	s, _ := newOrdersSet(t)
	r := &restoreRun{podSet: s, bin: t.TempDir(), upload: t.TempDir()}
	must(t, os.Symlink(proctest.Build(t, "clusterd/pandoctl"), filepath.Join(r.bin, "pandoctl")))
	r.startPods(0, 1, 2)
	s.await(s.container.ReadinessProbe.HTTPGet, 0, 1, 2)
	s.createConfigMap(guideSection(t, "A StatefulSet"))
	s.placeOrders(0)
	r.run("mkdir backups && pandoctl backup-cluster backups/monday -admin " + s.address(0, "7080"))

	r.killPods()
	r.deleteVolumes()
	r.startPods(0, 1, 2)
	r.awaitRefusalOfNewStore(0, 1, 2)

	clear(s.configMaps) // as in another Kubernetes cluster
	for _, step := range restoreSteps(t) {
		r.step(step)
	}
	s.checkOrders(1)
	s.await(s.container.Lifecycle.PreStop.HTTPGet, 0) // the others have copied the data
}

// guideSection returns the text below a heading of the guide.
func guideSection(t *testing.T, heading string) string {
	page, err := os.ReadFile("../../docs/operations/kubernetes.md")
	must(t, err)
	_, text, _ := strings.Cut(string(page), "\n## "+heading+"\n")
	text, _, _ = strings.Cut(text, "\n## ")
	return text
}

// restoreSteps returns the lines of the guide's script.
func restoreSteps(t *testing.T) []string {
	script := regexp.MustCompile("(?s)```sh\nset -e\n(.*?)\n```").FindStringSubmatch(guideSection(t, "Restoring a backup"))
	if script == nil {
		t.Fatal("the guide has no script that restores a backup")
	}
	return strings.Split(strings.ReplaceAll(script[1], "\\\n", ""), "\n")
}

// restoreRun does to a podSet what Kubernetes would do for the script's kubectl commands.
type restoreRun struct {
	*podSet
	bin    string // the directory with pandoctl
	upload string // the Job's scratch volume
	job    *proctest.Process
}

func (r *restoreRun) step(line string) {
	const inJob = "kubectl exec -i job/orders-restore --"
	is := func(command string) bool { return strings.HasPrefix(line, "kubectl "+command) }
	switch {
	case is("get configmap"):
		r.createConfigMap(line)
	case is("scale statefulset/orders --replicas=0"):
		r.killPods()
	case is("delete pvc -l app=orders"):
		r.deleteVolumes()
	case is("create -f examples/kubernetes/orders-restore.yaml"):
		r.startJob()
	case is("wait job/orders-restore --for=condition=complete"):
		if code := r.job.Ends(time.Minute); code != 0 {
			r.t.Fatalf("the Job has failed with exit code %d", code)
		}
	case is("scale statefulset/orders --replicas=3"):
		// In the worst order, and with a further pod, enough pods for a new store form the cluster.
		r.startPods(1, 2, 3)
		r.awaitRefusalOfNewStore(1, 2, 3)
		r.startPods(0)
	case is("rollout status statefulset/orders"):
		r.await(r.container.ReadinessProbe.HTTPGet, 0, 1, 2)
	case is("wait job/orders-restore"), is("logs -f job/orders-restore"), is("delete job/orders-restore"):
	case strings.Contains(strings.Replace(line, inJob, "", 1), "kubectl"):
		r.t.Fatalf("the test does not know the step %q", line)
	default:
		r.run(r.mounted(strings.Replace(line, inJob, "", 1)))
	}
}

func (r *restoreRun) startPods(pods ...int) {
	for _, pod := range pods {
		r.start(pod, byte(131+pod))
	}
	r.updateDNS()
}

func (r *restoreRun) killPods() {
	for pod := range 3 {
		r.kill(pod)
	}
}

// awaitRefusalOfNewStore waits until the pods are members, and are unready because of the ConfigMap.
func (r *restoreRun) awaitRefusalOfNewStore(pods ...int) {
	for _, pod := range pods {
		r.await(&core.HTTPGetAction{Path: "/startup"}, pod)
		proctest.Eventually(r.t, time.Minute, func() error {
			err := request("GET", r.address(pod, "7081")+r.container.ReadinessProbe.HTTPGet.Path)
			if !strings.Contains(fmt.Sprint(err), "PANDO_EXISTING") {
				return fmt.Errorf("pod %d: got %v, want it to wait for the data", pod, err)
			}
			return nil
		})
	}
}

func (r *restoreRun) deleteVolumes() {
	for pod, process := range r.pods {
		if process != nil {
			r.t.Fatalf("pod %d still uses its volume", pod)
		}
		must(r.t, os.RemoveAll(r.volume(pod)))
	}
}

func (r *restoreRun) startJob() {
	must(r.t, os.MkdirAll(filepath.Join(r.volume(0), "lost+found"), 0o700)) // as on a new file system
	_, job := readRestore(r.t)
	command := job.Spec.Template.Spec.Containers[0].Command // sh -c SCRIPT
	r.job = proctest.StartCommand(r.t, r.shell(r.mounted(command[2])))
}

// mounted replaces the paths of the Job's volumes.
func (r *restoreRun) mounted(script string) string {
	return strings.NewReplacer(" /data", " "+r.volume(0), " /upload", " "+r.upload).Replace(script)
}

func (r *restoreRun) shell(script string) *exec.Cmd {
	cmd := exec.Command("sh", "-c", script)
	cmd.Dir, cmd.Env = r.dir, []string{fmt.Sprint("PATH=", r.bin, ":", os.Getenv("PATH")), "PANDO_TOKEN=" + secret}
	return cmd
}

func (r *restoreRun) run(script string) {
	if out, err := r.shell(script).CombinedOutput(); err != nil {
		r.t.Fatalf("%s: %v\n%s", script, err, out)
	}
}
