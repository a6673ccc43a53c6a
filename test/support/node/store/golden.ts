/** Encodes fixed inputs to give the contents of the golden files of the node's storage formats. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { LedgerSnapshot, LedgerOrigin } from '#audit/storage.js';
import { encodeIdentity, type DirectoryIdentity } from '#node/store/directory-files.js';
import { createGuard, openGuard, type GuardState } from '#node/store/raft-log/guard.js';
import { encodeSnapshot, encodeOrigin, SNAPSHOT_KEY, ORIGIN_KEY } from '#node/store/ledger/values.js';
import { encodeFileHead, encodeFrame, type JournalOperation } from '#node/store/journal/format.js';
import { encodeBlock, NO_HASH } from '#node/store/raft-log/block.js';
import {
  blockKey,
  BLOCKS_END,
  encodeHardState,
  encodeOutline,
  HARD_STATE_KEY,
  type Outline,
} from '#node/store/raft-log/outline.js';
import { encodeMarker, type LogMarker } from '#node/store/raft-log/trim.js';
import { seal } from '#node/store/sealed-value.js';
import { createWitnessFile, openWitnessFile } from '#node/store/witness-file.js';
import { logIndex, nodeId, term } from '#raft/types.js';
import { sha256 } from '#base/crypto.js';
import { asked, entry, hardState } from './harness.js';

export const incarnation = Uint8Array.from({ length: 16 }, (_, i) => i + 1);
const hash = (n: number): Uint8Array => sha256(Uint8Array.of(n));

export const goldenEntries = [entry(1, 1), entry(2, 1, ''), entry(3, 2)];
export const goldenHardState = hardState(7, 'tokyo', 2);
export const goldenOutline: Outline = {
  termRuns: [
    { firstIndex: logIndex(1), term: term(1) },
    { firstIndex: logIndex(4_000), term: term(7) },
  ],
};
export const goldenSnapshot: LedgerSnapshot = {
  appliedIndex: 300,
  appliedTime: 1_790_000_000_123_456_789n,
  size: 257,
  edge: [[hash(2)], [hash(3)]],
  tail: [Uint8Array.of(0xa0)],
  state: Uint8Array.of(1, 2, 3),
};
export const goldenGuard: GuardState = {
  term: term(7),
  vote: nodeId('tokyo'),
  lastIndex: logIndex(90_123),
  lastHash: hash(4),
  ledgerIndex: 300,
};
export const goldenMarker: LogMarker = { index: logIndex(40_960), term: term(3), time: 99n, hash: hash(8) };
export const goldenOrigin: LedgerOrigin = {
  appliedIndex: 40_960,
  appliedTerm: 3,
  time: 99n,
  size: 70_000,
  present: 300,
  next: { kind: 'tile', level: 0, index: 17 },
};
export const goldenWitness = { size: 257, root: hash(5) };
export const goldenIdentity: DirectoryIdentity = {
  clusterId: 'taa-example',
  nodeId: 'tokyo',
  incarnation,
  engine: 'rocksdb',
  genesisSha256: hash(6),
};

/** The second of them changes and removes what the first one put; the third writes an older value again. */
export const goldenBatches: readonly (readonly JournalOperation[])[] = [
  [
    { type: 'put', key: HARD_STATE_KEY, value: encodeHardState(goldenHardState) },
    { type: 'put', key: blockKey(1), value: encodeBlock(NO_HASH, goldenEntries).value },
    { type: 'put', key: blockKey(4), value: Uint8Array.of(4) },
    { type: 'put', key: blockKey(5), value: Uint8Array.of(5) },
  ],
  [
    { type: 'put', key: HARD_STATE_KEY, value: encodeHardState(hardState(8)) },
    { type: 'del', key: blockKey(4) },
    { type: 'clear', gte: blockKey(5), lt: BLOCKS_END },
    { type: 'settled' },
  ],
  [{ type: 'moved', key: blockKey(1), value: encodeBlock(NO_HASH, goldenEntries).value, frame: 17 }],
];

function journalFile(): Uint8Array {
  const secret = hash(9).subarray(0, 16);
  const frames = goldenBatches.map((orders, at) => encodeFrame(17 + at, orders, secret).parts);
  return Buffer.concat([encodeFileHead({ firstFrame: 17, secret }), ...frames.flat()]);
}

export async function golden(): Promise<ReadonlyMap<string, Uint8Array>> {
  const directory = mkdtempSync(join(tmpdir(), 'taa-golden-'));
  try {
    const guard = join(directory, 'guard');
    await createGuard(guard, incarnation);
    const openedGuard = await openGuard(guard, incarnation, { readOnly: false });
    await openedGuard.save(goldenGuard);
    await openedGuard.close();
    const witness = join(directory, 'witness');
    await createWitnessFile(witness, incarnation);
    const openedWitness = await openWitnessFile(witness, incarnation, { readOnly: false });
    await asked((done) => openedWitness.save(goldenWitness, done));
    await openedWitness.close();
    return new Map([
      ['journal-file', journalFile()],
      ['raft-block', encodeBlock(hash(0), goldenEntries).value],
      ['raft-hard-state', encodeHardState(goldenHardState)],
      ['raft-outline', encodeOutline(goldenOutline)],
      ['raft-marker', encodeMarker(goldenMarker)],
      ['ledger-origin', seal(ORIGIN_KEY, encodeOrigin(goldenOrigin))],
      ['ledger-image', seal(SNAPSHOT_KEY, encodeSnapshot(goldenSnapshot))],
      ['identity', encodeIdentity(goldenIdentity)],
      ['guard', Uint8Array.from(readFileSync(guard))],
      ['witness', Uint8Array.from(readFileSync(witness))],
    ]);
  } finally {
    rmSync(directory, { recursive: true });
  }
}
