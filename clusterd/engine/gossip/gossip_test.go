package gossip

import "testing"

func TestKinds(t *testing.T) {
	for i, name := range kinds {
		if k, err := ParseKind(name); err != nil || k != Kind(i) || k.String() != name {
			t.Errorf("%s: got %v, %v", name, k, err)
		}
	}
	if k, err := ParseKind(""); err != nil || k != ByDelegate {
		t.Errorf("no name: got %v, %v, want the default", k, err)
	}
	if _, err := ParseKind("rumour"); err == nil {
		t.Error("got no error for a strategy that does not exist")
	}
}
