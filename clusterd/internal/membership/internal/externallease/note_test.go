package externallease

import (
	"testing"

	"github.com/pando-go/pando/seedjoin/member"
)

func FuzzNote(f *testing.F) {
	for _, text := range []string{"", "x", Note{}.String(), Note{member.Identity{Cluster: member.ClusterID{1}, Branch: 2}, 3, 1 << 40}.String(), "00 1 2 3"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		n, ok := ParseNote(text)
		if !ok {
			if n != (Note{}) && len(text) == 0 {
				t.Errorf("%q: got %+v", text, n)
			}
			return
		}
		if again, ok := ParseNote(n.String()); !ok || again != n {
			t.Errorf("%q: got %+v, its text gives %+v, %t", text, n, again, ok)
		}
	})
}
