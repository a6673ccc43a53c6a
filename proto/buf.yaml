# `buf breaking` compares these files with the last release: a client that was built from that release must read the same on the wire and
# in JSON. `.ci/nightly proto` runs the comparison.
version: v2
breaking:
  use:
    - WIRE_JSON
