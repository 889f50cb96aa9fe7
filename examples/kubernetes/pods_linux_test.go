package kubernetes

import (
	"bufio"
	"cmp"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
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

const (
	namespace = "shop"
	domain    = "kv-nodes." + namespace + ".svc"
	secret    = "0123456789abcdef" // the token and the password
)

// podSet runs the container of a manifest as processes, each on its own loopback address. A
// hosts file in a mount namespace stands in for the DNS records of the headless Service.
type podSet struct {
	t            *testing.T
	container    core.Container
	program, dir string
	dnsName      func(pod int) string
	ports        map[string]string // free ports that replace those of the manifest
	nodePorts    []string          // by pod; see ownPort
	configMaps   map[string]string // values by "name/key"
	pods         [4]*proctest.Process
	ips          [4]netip.Addr
}

func newStatefulSet(t *testing.T) *podSet {
	c := read(t, "kv.yaml").set.Spec.Template.Spec.Containers[0]
	c.Args = append(c.Args, "-shards=8", "-proxy")
	return newPodSet(t, c, func(pod int) string { return fmt.Sprintf("kv-%d.%s", pod, domain) })
}

func newPodSet(t *testing.T, c core.Container, dnsName func(pod int) string) *podSet {
	s := &podSet{t: t, container: c, dnsName: dnsName, program: proctest.Build(t, "examples/"+c.Name), dir: t.TempDir(), ports: map[string]string{}, configMaps: map[string]string{}}
	free := proctest.Ports(t, 6)
	for i, port := range []string{"7001", "7080", "7081", "7101", "8080", "8081"} {
		_, s.ports[port], _ = net.SplitHostPort(free[i])
	}
	for _, address := range proctest.Ports(t, len(s.pods)) {
		_, port, _ := net.SplitHostPort(address)
		s.nodePorts = append(s.nodePorts, port)
	}
	s.writeSecrets()
	s.updateDNS()
	must(t, os.WriteFile(filepath.Join(s.dir, "nsswitch.conf"), []byte("hosts: files\n"), 0o600))
	if out, err := s.command("true").CombinedOutput(); err != nil {
		t.Skipf("cannot use a mount namespace: %v: %s", err, out)
	}
	return s
}

// command returns a command that resolves names only with the set's hosts file.
func (s *podSet) command(program string) *exec.Cmd {
	const script = `mount --bind hosts /etc/hosts && mount --bind nsswitch.conf /etc/nsswitch.conf && exec "$0" "$@"`
	cmd := exec.Command("unshare", "--map-root-user", "--mount", "sh", "-c", script, program)
	cmd.Dir, cmd.Env = s.dir, []string{"PATH=" + os.Getenv("PATH"), "GODEBUG=netdns=go"}
	return cmd
}

// writeSecrets creates the password file, the join secret, and a wildcard certificate that is its own CA.
func (s *podSet) writeSecrets() {
	public, private, err := ed25519.GenerateKey(nil)
	must(s.t, err)
	template := &x509.Certificate{DNSNames: []string{"*." + domain}, IsCA: true, BasicConstraintsValid: true, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(1, 0, 0)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	must(s.t, err)
	key, err := x509.MarshalPKCS8PrivateKey(private)
	must(s.t, err)
	cert := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	for name, data := range map[string][]byte{"password": []byte(secret), "join": []byte(secret + secret), "ca.crt": cert, "tls.crt": cert, "tls.key": pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})} {
		must(s.t, os.WriteFile(filepath.Join(s.dir, name), data, 0o440))
	}
}

// start runs a pod with its volume at the address 127.0.77.host. It does not update DNS.
func (s *podSet) start(pod int, host byte) {
	s.ips[pod] = netip.AddrFrom4([4]byte{127, 0, 77, host})
	name, ip := fmt.Sprint(s.container.Name, "-", pod), s.ips[pod].String()
	replace := []string{"0.0.0.0", ip, "127.0.0.1", ip, "=/data", "=" + s.volume(pod), "=/tls", "=" + s.dir, "=/secrets", "=" + s.dir}
	for port, free := range s.ports {
		replace = append(replace, ":"+port, ":"+free)
	}
	cmd := s.command(s.program)
	for _, v := range s.container.Env {
		value := cmp.Or(v.Value, secret) // a test may fill in the value of a secret
		if v.ValueFrom == nil {
			value = s.ownPort(pod, v.Name, strings.NewReplacer(replace...).Replace("=" + v.Value)[1:])
		} else if field := v.ValueFrom.FieldRef; field != nil {
			value = map[string]string{"metadata.name": name, "metadata.namespace": namespace, "status.podIP": ip}[field.FieldPath]
		} else if ref := v.ValueFrom.ConfigMapKeyRef; ref != nil {
			var exists bool
			if value, exists = s.configMaps[ref.Name+"/"+ref.Key]; !exists {
				if ref.Optional == nil || !*ref.Optional {
					s.t.Fatalf("the pod cannot start without the ConfigMap %s", ref.Name)
				}
				continue
			}
		}
		cmd.Env, replace = append(cmd.Env, v.Name+"="+value), append(replace, "$("+v.Name+")", value)
	}
	for _, arg := range s.container.Args {
		cmd.Args = append(cmd.Args, strings.NewReplacer(replace...).Replace(arg))
	}
	s.pods[pod] = proctest.StartCommand(s.t, cmd)
}

// createConfigMap follows the first command in text that creates a ConfigMap.
func (s *podSet) createConfigMap(text string) {
	m := regexp.MustCompile(`kubectl create configmap (\S+) --from-literal=(\w+)=(\w+)`).FindStringSubmatch(text)
	if m == nil {
		s.t.Fatalf("no command creates a ConfigMap in %q", text)
	}
	s.configMaps[m[1]+"/"+m[2]] = m[3]
}

// volume returns the directory that stands in for a pod's volume.
func (s *podSet) volume(pod int) string {
	return filepath.Join(s.dir, fmt.Sprint("data-", s.container.Name, "-", pod))
}

// ownPort gives each pod its own cluster port in a variable of package app, whose nodes listen on all
// interfaces.
func (s *podSet) ownPort(pod int, variable, value string) string {
	shared := ":" + s.ports["7101"]
	switch variable {
	case "PANDO_ADDRESS":
		return strings.Replace(value, shared, ":"+s.nodePorts[pod], 1)
	case "PANDO_SEEDS":
		for _, port := range s.nodePorts {
			value = strings.Replace(value, shared, ":"+port, 1)
		}
	}
	return value
}

// kill stops a pod without letting it leave. It does not update DNS.
func (s *podSet) kill(pod int) {
	s.pods[pod].Kill()
	s.pods[pod] = nil
}

// updateDNS publishes the current addresses of the running pods.
func (s *podSet) updateDNS() {
	var hosts []byte
	for pod, process := range s.pods {
		if process != nil {
			hosts = fmt.Appendf(hosts, "%s %s\n", s.ips[pod], s.dnsName(pod))
		}
	}
	must(s.t, os.WriteFile(filepath.Join(s.dir, "hosts"), hosts, 0o600))
}

func (s *podSet) address(pod int, port string) string {
	return net.JoinHostPort(s.ips[pod].String(), s.ports[port])
}

// await waits until a probe or hook of the manifest succeeds on the given pods.
func (s *podSet) await(probe *core.HTTPGetAction, pods ...int) {
	s.t.Helper()
	for _, pod := range pods {
		proctest.Eventually(s.t, 2*time.Minute, func() error { return request("GET", s.address(pod, "7081")+probe.Path) })
	}
}

// request returns an error unless the response is 200. A POST carries the token.
func request(method, target string) error {
	req, err := http.NewRequest(method, "http://"+target, nil)
	if err != nil {
		return err
	}
	if method == "POST" {
		req.Header.Set("Authorization", "Bearer "+secret)
	}
	resp, err := (&http.Client{Timeout: 10 * time.Second}).Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if text, _ := io.ReadAll(resp.Body); resp.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s: %s", target, resp.Status, text)
	}
	return nil
}

// expect repeats a Redis command until its reply contains want.
func (s *podSet) expect(pod int, command, want string) {
	s.t.Helper()
	proctest.Eventually(s.t, time.Minute, func() error {
		conn, err := net.Dial("tcp", s.address(pod, "7001"))
		if err != nil {
			return err
		}
		defer conn.Close()
		must(s.t, conn.SetDeadline(time.Now().Add(10*time.Second)))
		fmt.Fprintf(conn, "AUTH %s\r\n%s\r\nQUIT\r\n", secret, command)
		in := bufio.NewReader(conn)
		_, _ = in.ReadString('\n') // if AUTH fails, so does the command
		reply, err := io.ReadAll(in)
		if got := strings.TrimSuffix(string(reply), "+OK\r\n"); !strings.Contains(got, want) {
			return fmt.Errorf("%s: got %q, %v, want %q", command, got, err, want)
		}
		return nil
	})
}
