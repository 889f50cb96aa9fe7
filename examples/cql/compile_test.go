package main

import (
	"fmt"
	"strings"
	"testing"
)

// TestNowIncreases: rows that a batch keys with now() keep the order of its statements.
func TestNowIncreases(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		var rows, want []string
		for i := range 12 {
			rows = append(rows, fmt.Sprintf("INSERT INTO shop.log (p, at, v) VALUES (1, now(), %d)", i))
			want = append(want, fmt.Sprint(i))
		}
		expectAnswers(k.connect(1), keyspace, "created", "CREATE TABLE shop.log (p int, at timeuuid, v int, PRIMARY KEY (p, at))", "created",
			"BEGIN BATCH "+strings.Join(rows, ";")+" APPLY BATCH", "void",
			"SELECT v FROM shop.log WHERE p = 1", strings.Join(want, "\n"))
	})
}
