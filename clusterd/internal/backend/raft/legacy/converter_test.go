package legacy

import "testing"

func TestFewShardsAreConvertedAtATime(t *testing.T) {
	for size, want := range map[int]int{0: 256, convertingBytes / 4: 4, 10 * convertingBytes: 1} {
		c, admitted := NewConverter(&testHost{size: size}), 0
		for admitted < 256 && c.Admit(uint32(admitted)) {
			admitted++
		}
		if admitted != want {
			t.Errorf("got %d shards of %d bytes, want %d", admitted, size, want)
		}
		if !c.End(0) || !c.Admit(256) {
			t.Errorf("no shard of %d bytes follows one that has ended", size)
		}
	}
}
