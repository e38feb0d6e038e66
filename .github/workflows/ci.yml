# Checks every commit, and publishes a release and its manual for each version tag that passes.
# Every job takes Go's latest patch: go.mod names the first version, which lacks the security fixes.
name: CI

on:
  push:
    branches: [main]
    tags: ["v[0-9]*"]
  pull_request:

permissions:
  contents: read

jobs:
  # Each stage of .ci/run is a job. docs/internals/testing.md says what they check.
  check:
    name: ${{ matrix.stage }}
    strategy:
      fail-fast: false
      matrix:
        stage: [format, install, lint, tags, tests, program, python, page, arm64, race, chaos]
        include:
          # These Debian packages need root, which the stages do not have here.
          - {stage: page, packages: fonts-dejavu-core}
          - {stage: arm64, packages: qemu-user-static}
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # .ci/api compares with the commit of the last release
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: 1.27.x
          check-latest: true
          # The first job to end saves the cache of all, and this one compiles nothing.
          cache: ${{ matrix.stage != 'format' }}
      - if: matrix.stage == 'page'
        uses: actions/setup-node@v5
        with:
          node-version: 26
      - if: matrix.stage == 'format' || matrix.stage == 'python'
        uses: mamba-org/setup-micromamba@v2
      - if: matrix.packages
        name: Install the packages that need root
        run: |
          sudo apt-get update
          sudo apt-get install -y --no-install-recommends ${{ matrix.packages }}
      - run: .ci/run ${{ matrix.stage }}
        env:
          CHROMIUM: /usr/bin/google-chrome

  macos:
    runs-on: macos-15
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: 1.27.x
          check-latest: true
      # The plain go command, without the settings of the Makefile.
      - run: go test ./...

  vulnerabilities:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: 1.27.x
          check-latest: true
      - run: go run golang.org/x/vuln/cmd/govulncheck@v1.11.0 ./...

  # The build runs outside tools, so it has no right to publish.
  release:
    if: github.ref_type == 'tag'
    needs: [check, macos, vulnerabilities]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Compare the tag with the version
        run: |
          version=$(deploy/version.sh)
          if [ "$GITHUB_REF_NAME" != "$version" ]; then
            echo "the tag is $GITHUB_REF_NAME, but the source has $version: see docs/internals/releases.md"
            exit 1
          fi
      - uses: actions/setup-go@v6
        with:
          go-version: 1.27.x
          check-latest: true
          cache: false
      - uses: actions/setup-python@v6
        with:
          python-version: "3.13"
      - run: python3 -m pip install 'hatchling==1.32.*'
      - run: make release
      - name: Write the site with the released program
        run: |
          tar -C "$RUNNER_TEMP" --strip-components=1 -xzf dist/simnode_*_linux_amd64.tar.gz
          "$RUNNER_TEMP/simnode" docs --out "$RUNNER_TEMP/site"
      - uses: actions/upload-artifact@v4
        with:
          name: dist
          path: dist/
          if-no-files-found: error
      - uses: actions/upload-pages-artifact@v4
        with:
          path: ${{ runner.temp }}/site

  publish:
    needs: release
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v5
        with:
          name: dist
          path: dist
      - name: Attach the archives and wheels to a release
        run: gh release create "$GITHUB_REF_NAME" dist/* --verify-tag --generate-notes --prerelease="$PRERELEASE"
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          PRERELEASE: ${{ contains(github.ref_name, '-') }}

  site:
    if: ${{ !contains(github.ref_name, '-') }}
    needs: publish
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.pages.outputs.page_url }}
    steps:
      - id: pages
        uses: actions/deploy-pages@v4
