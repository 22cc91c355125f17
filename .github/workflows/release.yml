name: Release
on:
  push:
    tags: ["v*"]
jobs:
  image:
    permissions:
      contents: read
      packages: write
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
          check-latest: true
      - name: Publish the image for amd64 and arm64
        env:
          TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          .ci/publish-image "ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/reference" "$GITHUB_REF_NAME"
  archives:
    permissions:
      contents: write
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the program takes its version from the tag
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26"
          check-latest: true # the newest patch, where go.mod names the oldest
      - run: make dist
      - name: Attach the archives to the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh release view "$GITHUB_REF_NAME" >/dev/null 2>&1 || gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes
          gh release upload "$GITHUB_REF_NAME" --clobber bin/dist/*
