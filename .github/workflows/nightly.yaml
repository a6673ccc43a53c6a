name: Nightly

on:
  schedule:
    # 03:17 in Japan.
    - cron: '17 18 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    strategy:
      fail-fast: false
      matrix:
        # The part "slow" runs for each change, in ci.yaml.
        part: [proto, seeds, clocks, versions, rocksdb, leveldb, release, years, sites, windows, benchmarks]
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    # Like .ci/run, .ci/nightly wants Debian 12, Node 26 and root.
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
      - if: matrix.part == 'release'
        uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - name: Keep the compiled RocksDB
        if: matrix.part == 'rocksdb' || matrix.part == 'release' || matrix.part == 'sites'
        uses: actions/cache@v5
        with:
          path: ~/.cache/taa
          key: rocksdb-${{ hashFiles('package-lock.json', 'scripts/rocksdb-binary.js') }}
          restore-keys: rocksdb-
      - name: Run one part of the nightly tests
        run: .ci/nightly ${{ matrix.part }}
