/** Tests how the state machine records the backups that nodes report. */

import test from 'ava';
import { restoreStateMachine } from '#state-machine/state-machine.js';
import { statementCodec } from '#state-machine/audits/statements.js';
import { nodeVerifier } from '#base/crypto.js';
import { taiNs } from '#base/time/types.js';
import { bornAt } from '../../../support/state-machine/cluster.js';
import { raised } from '../../../support/state-machine/people-story.js';

const hash = new Uint8Array(32);
const made = { kind: 'backupMade', size: 1, root: hash, until: taiNs(0n), documents: 0, head: hash } as const;

test('a copy of the keys is remembered through later backups without them, and through a restart', (t) => {
  const cluster = raised(6);
  const said = [false, true, false].map((keys) =>
    cluster.propose('n1', { ...made, keys }).records[0]?.get('keysCopied'),
  );
  t.deepEqual(said, [false, true, true]);
  const deps = { verifier: nodeVerifier, statements: statementCodec };
  const backups = restoreStateMachine(cluster.stateMachine.snapshot(), cluster.genesis, deps).backups();
  t.deepEqual([backups.get('n1')?.keysCopied, backups.has('n2')], [true, false]);
});

test('no backup is ahead of the log, and version 5 knows none', (t) => {
  const reasons = [
    raised().propose('n1', { ...made, keys: false, size: 1_000 }),
    raised(6).propose('n1', { ...made, keys: false, until: taiNs(1n << 62n) }),
    bornAt(5).propose('n1', { ...made, keys: false }),
  ].map(({ reason }) => reason);
  t.deepEqual(reasons, ['MALFORMED', 'MALFORMED', 'MALFORMED']);
});
