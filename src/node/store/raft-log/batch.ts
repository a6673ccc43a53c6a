/** Plans the writes of one `persist` call on the Raft log, and computes the state of the log after those writes. */

import type { LogBatch } from '#raft/storage.js';
import type { Entry, HardState } from '#raft/types.js';
import type { Operation } from '../engines/kv.js';
import { encodeBlock } from './block.js';
import {
  blockKey,
  encodeHardState,
  encodeOutline,
  extendRuns,
  HARD_STATE_KEY,
  OUTLINE_KEY,
  type LogEnd,
} from './outline.js';
import type { TermRun } from '#raft/core/log.js';

/** Payload bytes after which a batch continues in a further block, so that reading one entry reads at most about this. */
const BLOCK_PAYLOAD_BYTES = 1 << 20;

export interface LogState extends LogEnd {
  readonly hardState: HardState;
  readonly termRuns: readonly TermRun[];
}

/** The operations of one batch, and the state once they are durable. */
export function planBatch(
  state: LogState,
  batch: LogBatch,
  truncated: boolean,
): { readonly operations: readonly Operation[]; readonly next: LogState } {
  const operations: Operation[] = [];
  const hardState = batch.hardState ?? state.hardState;
  if (batch.hardState !== undefined) {
    operations.push({ type: 'put', key: HARD_STATE_KEY, value: encodeHardState(hardState) });
  }
  const termRuns = extendRuns(state.termRuns, batch.entries);
  if (truncated || termRuns !== state.termRuns) {
    operations.push({ type: 'put', key: OUTLINE_KEY, value: encodeOutline({ termRuns }) });
  }
  let { lastHash } = state;
  for (const entries of splitIntoBlocks(batch.entries)) {
    const { value, hash } = encodeBlock(lastHash, entries);
    operations.push({ type: 'put', key: blockKey(entries[0]?.index ?? 0), value });
    lastHash = hash;
  }
  const last = batch.entries.at(-1);
  return {
    operations,
    next: {
      hardState,
      lastIndex: last?.index ?? state.lastIndex,
      lastTerm: last?.term ?? state.lastTerm,
      lastHash,
      termRuns,
    },
  };
}

function* splitIntoBlocks(entries: readonly Entry[]): Generator<readonly Entry[]> {
  let start = 0;
  let bytes = 0;
  for (const [i, { payload }] of entries.entries()) {
    if (i > start && bytes + payload.length > BLOCK_PAYLOAD_BYTES) {
      yield entries.slice(start, i);
      start = i;
      bytes = 0;
    }
    bytes += payload.length;
  }
  if (start < entries.length) yield entries.slice(start);
}
