// Package featurebench measures what each feature of typed entities costs, on both backends and with a
// distant database. The results are in docs/reference/benchmarks.md.
//
// It uses only the public API, so a copy in the checkout of a release measures that release.
package featurebench
