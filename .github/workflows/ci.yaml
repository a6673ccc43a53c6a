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
    # .ci/run wants Debian 12, Node 20 and root. Tests mount volumes and start containers, and a skipped test is a failure.
    container:
      image: node:20-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v4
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
