# Checks every commit with .ci/run, and builds a release for each version tag that passes.
name: CI

on:
  push:
    branches: [main]
    tags: ["v[0-9]*"]
  pull_request:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # .ci/api compares with the commits of the releases
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      - uses: actions/setup-node@v5
        with:
          node-version: 22
      - uses: mamba-org/setup-micromamba@v2
      - name: Install the packages that need root
        run: |
          sudo apt-get update
          sudo apt-get install -y --no-install-recommends qemu-user-static zstd fonts-dejavu-core
      - run: .ci/run
        env:
          CHROMIUM: /usr/bin/google-chrome

  release:
    if: github.ref_type == 'tag'
    needs: check
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
          cache: false
      - uses: actions/setup-python@v6
        with:
          python-version: "3.13"
      - run: python3 -m pip install 'hatchling==1.32.*'
      - run: make release
        env:
          VERSION: ${{ github.ref_name }}
      - uses: actions/upload-artifact@v4
        with:
          name: simnode-${{ github.ref_name }}
          path: dist/
          if-no-files-found: error
