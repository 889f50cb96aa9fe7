package ring

import (
	"fmt"
	"testing"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

func TestBundlesKeepOrderAndSizeLimit(t *testing.T) {
	write := func(size int) ringpb.Body {
		return &ringpb.Packet_Write{Write: &ringpb.Write{Entry: &ringpb.Entry{Value: make([]byte, size)}}}
	}
	got := ""
	for _, p := range bundlePackets([]*ringpb.Packet{
		{Id: 1, To: "a", Body: write(10)},
		{Id: 2, To: "b", Body: write(maxBundle / 2)},
		{Id: 3, To: "a", Body: &ringpb.Packet_WriteReply{}},
		{Id: 4, To: "a", Body: &ringpb.Packet_Copies{}},
		{Id: 5, To: "a", Body: write(10)},
		{Id: 6, To: "b", Body: write(maxBundle / 2)},
		{Id: 7, To: "b", Body: &ringpb.Packet_Read{}},
	}) {
		got += fmt.Sprint(" ", p.Id)
		for _, next := range p.Bundled {
			got += fmt.Sprint("+", next.Id)
		}
	}
	if want := " 1+3 2 4 5 6+7"; got != want {
		t.Errorf("got%s, want%s", got, want)
	}
}
