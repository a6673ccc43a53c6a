/** Tests which checkpoints a ledger deletes as redundant. */

import test from 'ava';
import { sha256 } from '#base/crypto.js';
import { RedundantCheckpoints } from '#node/store/ledger/redundant-checkpoints.js';
import { checkpointText } from '#evidence/log/checkpoint.js';
import { Random } from '../../../../support/evidence/random.js';

function note(size: number, members: number): Uint8Array {
  const membership = members === 0 ? null : { version: members, hash: sha256(Uint8Array.of(members)) };
  const text = checkpointText({ origin: 'c1/log', size, root: sha256(Uint8Array.of(1)), membership });
  return Buffer.from(`${text}\n\u2014 c1/log ${Buffer.alloc(68).toString('base64')}\n`);
}

test('after redundant checkpoints are removed, each record is still proven by the same members, at most seconds later', (t) => {
  const random = new Random(5);
  for (let round = 0; round < 300; round++) {
    const spare = new RedundantCheckpoints();
    const all: { size: number; members: number; at: number }[] = [];
    const gone = new Set<number>();
    let size = 0;
    let at = random.below(100_000);
    let members = 0;
    for (let step = 0; step < 60; step++) {
      at += random.below(random.pick([50, 3_000, 30_000]));
      if (random.below(15) === 0) members += 1;
      size += 1 + random.below(9);
      all.push({ size, members, at });
      spare.add(size, note(size, members), at);
      if (random.below(4) > 0) continue;
      const durable = Math.max(0, size - random.below(20));
      for (const one of spare.take(durable)) {
        t.false(gone.has(one), 'named once');
        gone.add(one);
        const after = all.find((other) => other.size > one && !gone.has(other.size));
        t.true(after !== undefined && after.size <= durable, 'what a crash leaves is proven without it');
      }
    }
    const kept = all.filter((one) => !gone.has(one.size));
    for (const one of all) {
      const proof = kept.find((other) => other.size >= one.size);
      t.true(proof?.members === one.members && proof.at - one.at < 10_000);
    }
  }
});

test('a steady stream of checkpoints leaves one for each ten seconds', (t) => {
  const spare = new RedundantCheckpoints();
  let left = 0;
  for (let second = 0; second < 600; second++) {
    spare.add(second + 1, note(second + 1, 0), second * 1000);
    left += 1;
    if (second % 7 === 0 || second === 599) left -= spare.take(second + 1).length;
  }
  t.is(left, 60);
});

test('a value that is not a checkpoint is never removed', (t) => {
  const spare = new RedundantCheckpoints();
  spare.add(1, Uint8Array.of(1), 0);
  spare.add(2, note(2, 0), 0);
  t.deepEqual(spare.take(9), []);
});
