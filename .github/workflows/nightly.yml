name: Nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  all:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the number of commits selects the samples
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      - run: .ci/run all
      - run: make pages
        if: always()
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: report
          path: reports/out
