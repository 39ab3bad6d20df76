# This workflow has not run on GitHub yet. See CONTRIBUTING.md.
name: ci
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: golang:1.26-bookworm # .ci/run installs the servers of Debian 12
      options: --init --privileged # some tests create namespaces
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the checks compare with earlier releases
      - uses: mamba-org/setup-micromamba@v2
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run
        env:
          GOTOOLCHAIN: auto # the image turns off downloads of other releases
