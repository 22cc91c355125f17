name: clusterspec
description: Test a server or a client library that speaks Redis Cluster, and keep the report
author: clusterspec
branding: { icon: check-circle, color: green }
inputs:
  target:
    description: What to test, as clusterspec run --target takes it; several are written on lines of their own. Empty where clusterspec.yaml names it
    default: ""
  client:
    description: Client libraries to test instead of a server, as clusterspec run --client takes them, each on a line of its own
    default: ""
  declaration:
    description: File of known deviations and features that are not there
    default: ""
  baseline:
    description: report.json of an earlier run; only what fails newly counts
    default: ""
  suite:
    description: Only this part of the suite (core, commands, control); empty or all for everything
    default: ""
  level:
    description: Only scenarios of this level (must, should, may); empty for all
    default: ""
  args:
    description: Further flags of clusterspec run, split at blanks and line ends; what has blanks itself stands in clusterspec.yaml
    default: ""
  version:
    description: Version of clusterspec to install, a tag, a branch or a commit; empty for the one this action is pinned to
    default: ""
  report:
    description: Folder of the report
    default: clusterspec-report
  artifact:
    description: Name of the report's artifact; empty for that of the folder, with the job's number behind it in a matrix
    default: ""
outputs:
  exit-code:
    description: Exit code of clusterspec run
    value: ${{ steps.run.outputs.exit-code }}
  artifact:
    description: Name of the report's artifact
    value: ${{ steps.prepare.outputs.artifact }}
runs:
  using: composite
  steps:
    # Paths come from the environment: in a container job the expressions github.action_path and runner.temp name folders of the host.
    - name: Prepare
      id: prepare
      shell: bash
      env:
        VERSION: ${{ inputs.version }}
        REPORT: ${{ inputs.report }}
        ARTIFACT: ${{ inputs.artifact }}
        JOB: ${{ github.job }}
        INDEX: ${{ strategy.job-index }}
        JOBS: ${{ strategy.job-total }}
      run: |
        if [ -z "$ARTIFACT" ]; then
          ARTIFACT=$(basename "$REPORT")
          # Runners that are not GitHub's may not tell which job of a matrix this is.
          if [ "${JOBS:-2}" -gt 1 ]; then ARTIFACT="$ARTIFACT-$JOB-${INDEX:-$RANDOM$RANDOM}"; fi
        fi
        sources=$VERSION
        if [ -z "$sources" ]; then
          sources=$(cd "$GITHUB_ACTION_PATH" && find . -name .git -prune -o -type f -print0 | LC_ALL=C sort -z | xargs -0 cat | cksum | tr ' ' '-')
        fi
        {
          echo "artifact=${ARTIFACT//[^A-Za-z0-9._-]/-}"
          echo "folder=$RUNNER_TEMP/clusterspec"
          echo "key=clusterspec-$(uname -sm | tr ' ' '-')-${sources//[^A-Za-z0-9._-]/-}"
        } >> "$GITHUB_OUTPUT"
    # A branch moves, so only what cannot is kept.
    - name: Take the program from an earlier run
      if: inputs.version == '' || startsWith(inputs.version, 'v') && contains(inputs.version, '.')
      uses: actions/cache@v5
      with:
        path: ${{ steps.prepare.outputs.folder }}
        key: ${{ steps.prepare.outputs.key }}
    # Everything Go does here stays in these lines: later steps have the Go, or the lack of it, that they had. Modules, and a newer Go if one is needed, come
    # into a folder that is removed: in the usual one they would be in the way of a cache that a later step restores.
    - name: Install clusterspec
      shell: bash
      env:
        VERSION: ${{ inputs.version }}
        GOBIN: ${{ steps.prepare.outputs.folder }}
        GOTOOLCHAIN: auto
        GOWORK: "off"
        GOFLAGS: -trimpath -buildvcs=false -mod=readonly -modcacherw
        CGO_ENABLED: "0"
      run: |
        if [ -x "$GOBIN/clusterspec" ]; then exit 0; fi
        unset GOOS GOARCH GOROOT
        own="$RUNNER_TEMP/clusterspec-go"
        mkdir -p "$own"
        cd "$own" # where no go.mod asks for another Go
        minor=$(go version 2>/dev/null | sed -nE 's/.* go1\.([0-9]+).*/\1/p' || true)
        if [ "${minor:-0}" -lt 21 ]; then # which cannot fetch the Go that a module asks for
          wanted=$(sed -n 's/^go //p' "$GITHUB_ACTION_PATH/go.mod")
          machine=$(uname -m | sed -e s/x86_64/amd64/ -e s/aarch64/arm64/)
          archive="https://go.dev/dl/go$wanted.$(uname -s | tr '[:upper:]' '[:lower:]')-$machine.tar.gz"
          echo "There is no Go from 1.21 on in this job; taking $archive for this step"
          if command -v curl > /dev/null; then curl -fsSL "$archive"; else wget -qO- "$archive"; fi | tar -xz
          PATH="$own/go/bin:$PATH"
        fi
        known=$(GOTOOLCHAIN=local go env GOMODCACHE)/cache/download
        from=$(GOTOOLCHAIN=local go env GOPROXY)
        export GOMODCACHE="$own/modules"
        if [ -n "$VERSION" ]; then
          GOFLAGS="-trimpath -modcacherw" go install "github.com/clusterspec/clusterspec@$VERSION"
        else
          if [ "${known#/}" != "$known" ]; then from="file://$known,$from"; fi # what is here need not be fetched
          (cd "$GITHUB_ACTION_PATH" && GOPROXY="$from" go install .)
        fi
        cd "$RUNNER_TEMP" && rm -rf "$own"
    - name: Run the suite
      id: run
      shell: bash
      env:
        FOLDER: ${{ steps.prepare.outputs.folder }}
        TARGETS: ${{ inputs.target }}
        CLIENTS: ${{ inputs.client }}
        DECLARATION: ${{ inputs.declaration }}
        BASELINE: ${{ inputs.baseline }}
        SUITE: ${{ inputs.suite }}
        LEVEL: ${{ inputs.level }}
        ARGS: ${{ inputs.args }}
        REPORT: ${{ inputs.report }}
      run: |
        flags=(--require --out "$REPORT")
        while IFS= read -r target; do
          if [ -n "$target" ]; then flags+=(--target "$target"); fi
        done <<< "$TARGETS"
        while IFS= read -r client; do
          if [ -n "$client" ]; then flags+=(--client "$client"); fi
        done <<< "$CLIENTS"
        if [ -n "$DECLARATION" ]; then flags+=(--declaration "$DECLARATION"); fi
        if [ -n "$BASELINE" ]; then flags+=(--baseline "$BASELINE"); fi
        if [ -n "$SUITE" ]; then flags+=(--suite "$SUITE"); fi
        if [ -n "$LEVEL" ]; then flags+=(--level "$LEVEL"); fi
        read -r -d '' -a more <<< "$ARGS" || true # which is how it says that the text has ended
        code=0
        "$FOLDER/clusterspec" run "${flags[@]}" "${more[@]}" || code=$?
        echo "exit-code=$code" >> "$GITHUB_OUTPUT"
        exit "$code"
    - name: Job summary
      if: always()
      shell: bash
      env:
        REPORT: ${{ inputs.report }}
      run: if [ -f "$REPORT/summary.md" ]; then cat "$REPORT/summary.md" >> "$GITHUB_STEP_SUMMARY"; fi
    - name: Keep the report
      if: always()
      uses: actions/upload-artifact@v6
      with:
        name: ${{ steps.prepare.outputs.artifact }}
        path: ${{ inputs.report }}
        if-no-files-found: warn
