name: CI

on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: "23 1 * * *" # the full run, the sweep and the search
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        command: >-
          ${{ fromJSON((github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '[
            "run all formatting tidy generated lint",
            "run all tests",
            "run all upgrades",
            "run all race",
            "run all modules",
            "sweep -t 3600 -d /tmp/sweep",
            "search 3600"
          ]' || '[
            "run formatting tidy generated lint",
            "run tests",
            "run upgrades",
            "run race",
            "run modules"
          ]') }}
    container:
      image: golang:1.27-bookworm # .ci/run installs Debian packages
      options: --init --shm-size=1g --privileged # some tests create network namespaces
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the upgrade tests build the released commits
          persist-credentials: false
      - name: Let the container's user own the checkout
        run: chown -R "$(id -u)" .
      - uses: actions/cache@v4
        with:
          path: |
            /go/pkg/mod
            ~/.cache/go-build
            ~/.cache/staticcheck
          # A cache is saved only under a new key, so each commit has its own, and starts from the newest one.
          key: ${{ matrix.command }}-${{ hashFiles('**/go.sum') }}-${{ github.sha }}
          restore-keys: |
            ${{ matrix.command }}-${{ hashFiles('**/go.sum') }}-
            ${{ matrix.command }}-
      - run: .ci/run tools
      - run: .ci/${{ matrix.command }}
      - name: Keep the logs of the seeds that failed
        if: failure() && startsWith(matrix.command, 'sweep')
        uses: actions/upload-artifact@v4
        with:
          name: sweep
          path: /tmp/sweep

  vulnerabilities:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: stable
      - run: go run golang.org/x/vuln/cmd/govulncheck@latest ./...
