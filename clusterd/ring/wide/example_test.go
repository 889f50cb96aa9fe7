package wide_test

import (
	"fmt"

	"github.com/pando-go/pando/clusterd/ring/wide"
)

func ExampleMerge() {
	row := &wide.Row{Cells: []*wide.Cell{{Column: 1, Written: 10, Value: []byte("old")}, {Column: 2, Written: 30, Value: []byte("new")}}}
	for _, c := range wide.Merge(row, &wide.Row{Deleted: new(int64(20))}).Cells {
		fmt.Println(c.Column, string(c.Value))
	}
	// Output: 2 new
}
