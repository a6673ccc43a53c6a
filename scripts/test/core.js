// The slow tests that .ci/run takes for every change, each chosen for a risk that the quick tests cannot see. .ci/nightly runs the others.
// The core should take at most five minutes on two processors, so a new file needs a risk of its own, or replaces another file.

export const core = {
  'a running cluster answers its operators and subscribers wrongly': ['cluster/shared'],
  'the service stops with its leader': ['cluster/faults/leader.test.ts'],
  'a read shows an old state as current': ['cluster/faults/current-reads.test.ts'],
  'a crash loses what was acknowledged': ['cluster/faults/durability.test.ts'],
  'a cluster that lost its majority cannot be recovered': ['cluster/members/recovery.test.ts'],
  // A cluster of the last release is upgraded node by node, and a directory of the first is continued. .ci/nightly has the other upgrades.
  'what a release stored does not open': [
    'cluster/upgrades/upgrade-from-last.test.ts',
    'cluster/releases/released-directory.test.ts',
  ],
  'nodes of two releases judge a command differently': ['state-machine/released-limits.test.ts'],
  'one command ends every node': ['state-machine/extreme-commands.test.ts'],
  'the agent lets a TSA issue that must not': ['agent/fail-closed.test.ts'],
  'a report sends a customer to too few documents': ['reporting/doubted-documents.test.ts'],
  'a second verifier disagrees with ours': ['evidence/second-verifier.test.ts'],
  'consensus breaks an invariant': ['raft/simulation.test.ts'],
  'the interval of a clock misses the true time': ['clock/edge-worlds.test.ts'],
  // The table of the backups runs restic for minutes, so it is left to .ci/nightly.
  'a safeguard stops working without a word': ['anchors', 'archive', 'clocks', 'notices'].map(
    (name) => `safeguards/${name}.test.ts`,
  ),
  'an older Node fails without naming the cause': ['deploy/old-node.test.ts'],
  'the page for checking fails in a browser': ['verifier/pages/check-page.test.ts'],
};
