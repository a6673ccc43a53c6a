name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # .ci/run wants Debian 12, Node 26 and root. Tests mount volumes and start containers, and a skipped test is a failure.
    container:
      image: node:26-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
        with:
          # Tests of upgrades build the earlier releases from their commits.
          fetch-depth: 0
          persist-credentials: false
      - name: Let git read the checkout, which another account owns
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Run the tests and the linter
        run: .ci/run
      - name: Look for known vulnerabilities in the dependencies
        if: ${{ !cancelled() }}
        run: npm audit

  # Together with the core in the job above, every slow test runs for each change.
  slow:
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: node:26-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - name: Let git read the checkout, which another account owns
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # For the S3 server.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - name: Run a quarter of the other slow tests
        run: .ci/nightly --shard ${{ matrix.shard }}/4 slow

  # Releases are built on Linux, so that build is what must run on people's computers.
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - run: npm run build
      - uses: actions/upload-artifact@v7
        with:
          name: dist
          path: dist
          retention-days: 1

  desktop:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        system: [windows-latest, macos-latest]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 20
    steps:
      - name: Keep the line ends of the stamped samples
        run: git config --global core.autocrlf false
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - run: npm ci --ignore-scripts
      - uses: actions/download-artifact@v8
        with:
          name: dist
          path: dist
      - name: Check documents, and make and use keys
        run: npx ava dist/test/desktop/offline.test.js
      - name: Run the two commands of the README, as on a fresh clone
        if: runner.os == 'macOS'
        run: |
          git clean -xdf
          npm start -- --once
          npm test
