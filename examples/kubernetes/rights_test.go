package kubernetes

import (
	"encoding/json"
	"encoding/pem"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	rbac "k8s.io/api/rbac/v1"

	"github.com/pando-go/pando/clusterd/lease"
	leases "github.com/pando-go/pando/clusterd/lease/kubernetes"
	"github.com/pando-go/pando/seedjoin/discovery/kubernetes"
)

// The pods have the rights that discovery and the lease use, and no others.
func TestRBACGrantsLeastPrivilege(t *testing.T) {
	var role rbac.Role
	var binding rbac.RoleBinding
	accounts := map[string]bool{}
	for _, d := range documents(t, "rights.yaml") {
		switch d.sort() {
		case "v1 ServiceAccount":
			accounts[d.Metadata.Name] = true
		case "rbac.authorization.k8s.io/v1 Role":
			d.decode(t, &role)
		case "rbac.authorization.k8s.io/v1 RoleBinding":
			d.decode(t, &binding)
		default:
			t.Errorf("nothing here knows what %s is for", d.sort())
		}
	}
	if binding.RoleRef.Name != role.Name || len(binding.Subjects) != 1 || !accounts[binding.Subjects[0].Name] {
		t.Errorf("the binding does not join the role and the account: %+v", binding)
	}
	granted := map[string]bool{}
	for _, r := range role.Rules {
		for _, verb := range r.Verbs {
			granted[r.APIGroups[0]+" "+r.Resources[0]+" "+verb] = true
		}
	}

	api := newAPI(t)
	source := &kubernetes.Source{Service: "kv", API: api.URL, Account: api.account}
	if _, err := source.Discover(t.Context()); err != nil {
		t.Error(err)
	}
	register := &leases.Register{Name: "kv", API: api.URL, Account: api.account}
	defer register.Close()
	store := lease.New(register)
	if _, err := store.Acquire(t.Context(), "a", time.Minute); err != nil {
		t.Error(err)
	}
	if _, err := store.Renew(t.Context(), "a", time.Minute, ""); err != nil {
		t.Error(err)
	}
	if !maps.Equal(api.used, granted) {
		t.Errorf("granted is %v, used is %v", granted, api.used)
	}
}

// apiServer notes which rights a request needs, and has as much of an API server as the
// requests of a pod ask for.
type apiServer struct {
	*httptest.Server
	account string // folder of the service account

	mu      sync.Mutex
	used    map[string]bool // group, resource and verb
	objects map[string]map[string]any
}

func newAPI(t *testing.T) *apiServer {
	t.Helper()
	s := &apiServer{account: t.TempDir(), used: map[string]bool{}, objects: map[string]map[string]any{}}
	s.Server = httptest.NewTLSServer(s)
	t.Cleanup(s.Close)
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw})
	for name, text := range map[string]string{"token": "t", "namespace": "default", "ca.crt": string(ca)} {
		if err := os.WriteFile(filepath.Join(s.account, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

// ServeHTTP implements http.Handler.
func (s *apiServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	path := strings.Split(r.URL.Path, "/") // /apis/GROUP/v1/namespaces/NAMESPACE/RESOURCE/NAME
	name := strings.Join(path[7:], "")
	verb := map[string]string{"GET": "get", "POST": "create", "PATCH": "patch"}[r.Method]
	if r.Method == "GET" && name == "" {
		verb = "list"
	}
	s.used[path[2]+" "+path[6]+" "+verb] = true
	text, _ := io.ReadAll(r.Body)
	var sent map[string]any
	switch _ = json.Unmarshal(text, &sent); verb { // a question has no body
	case "list":
		sent = map[string]any{"items": []any{}}
	case "get":
		if sent = s.objects[name]; sent == nil {
			w.WriteHeader(http.StatusNotFound)
			return
		}
	default: // a patch names all fields
		meta := sent["metadata"].(map[string]any)
		if verb == "create" {
			name = meta["name"].(string)
		}
		meta["resourceVersion"] = "1"
		s.objects[name] = sent
	}
	_ = json.NewEncoder(w).Encode(sent) // who asked is gone
}
