name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The packages bring this Node along, and need the libraries of this Debian or later ones. The image has the compiler for RocksDB.
    container:
      image: node:26-bookworm
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Let git read the checkout, which another account owns
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Check that the tag names the version
        run: |
          version=$(node -p 'require("./package.json").version')
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "The tag is $GITHUB_REF_NAME, but package.json has the version $version." >&2
            exit 1
          fi
      # The images copy these programs and their libraries from this system.
      - name: Install security updates and tini
        run: apt-get update && apt-get upgrade --yes && apt-get install --yes --no-install-recommends tini
      # No cache is used, so that a release contains only what this run has compiled.
      - name: Build the packages
        run: SOURCE_DATE_EPOCH=$(git log -1 --format=%ct) npm run release -- release
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: release
          if-no-files-found: error
          retention-days: 1

  # A job of its own, so that no code of a dependency runs with the right to write.
  draft:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - run: sha256sum --check SHA256SUMS
      - name: Attach the files to a draft release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "$GITHUB_REF_NAME" --notes 'See CHANGELOG.md.' ./*
