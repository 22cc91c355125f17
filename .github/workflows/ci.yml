name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true
jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the number of commits selects the samples
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
          check-latest: true # the newest patch, where go.mod names the oldest
      - name: Allow user namespaces, for full disks and networks of our own
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/run
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: report
          path: reports/out
  macos:
    runs-on: macos-15
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
          check-latest: true
      - run: make core TARGETS='--target reference'
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: report-macos
          path: reports/out
