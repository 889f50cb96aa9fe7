name: CI

on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: "23 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 150
    container:
      image: golang:1.26-bookworm # .ci/run installs Debian packages
      options: --init --shm-size=1g --privileged # some tests create network namespaces
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the upgrade tests build the released commits
          persist-credentials: false
      - name: Let the container's user own the checkout
        run: chown -R "$(id -u)" .
      - name: Quick checks
        if: github.event_name == 'pull_request'
        run: .ci/run quick
      - name: All checks
        if: github.event_name == 'push' || github.event_name == 'workflow_dispatch'
        run: .ci/run
      - name: Search for new failures
        if: github.event_name == 'schedule'
        run: .ci/run tools search 60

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
