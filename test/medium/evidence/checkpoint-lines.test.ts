/**
 * Tests that a signature line of a checkpoint counts for a node only if both name and key match. Lines that others add must not invalidate the
 * checkpoint.
 */

import test from 'ava';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { checkpointText, verifyCheckpoint } from '#evidence/log/checkpoint.js';
import { formatNote, type NoteSignature } from '#evidence/log/note.js';
import { ORIGIN, plainBy, SECONDS, stampedBy, testPolicy } from '../../support/evidence/log-keys.js';
import { text } from '../../support/evidence/random.js';

const policy = testPolicy();
const checkpoint = { origin: ORIGIN, size: 12, root: sha256(text('root')) };
const ofTokyo = plainBy(policy, 'tokyo', checkpoint);
const plain = plainBy(policy, 'osaka', checkpoint);
const stamped = stampedBy(policy, 'osaka', checkpoint, SECONDS);

function reasonsWith(...signatures: readonly NoteSignature[]): readonly string[] {
  const note = formatNote({ text: checkpointText(checkpoint), signatures });
  const verdict = verifyCheckpoint(note, policy, nodeVerifier);
  return verdict.ok ? [] : verdict.reasons;
}

for (const [what, change] of [
  ['name', { name: 'witness.example/w1' }],
  ['key', { keyId: '01020304' }],
] as const)
  test(`a signature line with an unknown ${what} neither counts for a checkpoint nor spoils it`, (t) => {
    t.deepEqual(reasonsWith(ofTokyo, { ...plain, ...change }, stamped), ['belowQuorum', 'belowSites']);
    t.deepEqual(reasonsWith(ofTokyo, plain, { ...stamped, ...change }), ['noIndependentTime']);
    for (const line of [plain, stamped]) {
      const foreign = { ...line, ...change, signature: line.signature.toReversed() };
      t.deepEqual(reasonsWith(ofTokyo, plain, stamped, foreign), []);
    }
  });
