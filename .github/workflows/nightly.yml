name: Nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  all:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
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
      - run: .ci/run all
      - run: make pages
        if: always()
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: report
          path: reports/out
  latest: # shows what a new release changes
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        include:
          - {name: redis, image: "redis:latest"}
          - {name: valkey, image: "valkey/valkey:latest"}
    env:
      IMAGE: ${{ matrix.image }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
          check-latest: true
      - run: sudo apt-get update && sudo apt-get install --yes redis-tools
      - run: make bin
      - name: All scenarios
        run: bin/clusterspec run --require --out reports/out/alone --target "docker:$IMAGE"
      - name: In one cluster with the reference
        if: ${{ !cancelled() }}
        run: >-
          bin/clusterspec run --require --out reports/out/mixed --id interop
          --target "mix:reference+docker:$IMAGE" --target "mix:docker:$IMAGE+reference"
      - name: The compose file
        if: ${{ !cancelled() }}
        run: REDIS_IMAGE="$IMAGE" compose/check.sh redis
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: latest-${{ matrix.name }}
          path: reports/out
  fuzz:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
          check-latest: true
      - run: make fuzz
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: failing-inputs
          path: "**/testdata/fuzz"
