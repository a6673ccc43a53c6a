/**
 * Nodes up to release 0.11.0 state some facts only in their sentences. This module reads those sentences into the fields that later nodes
 * send, so that no other code depends on a wording. The patterns describe released programs, and never follow a change of today's texts.
 */

import type { ErrorFacts, MissingHistory } from './errors.js';

/** The facts in an error's detail, such as `SIGNER_SUSPENDED: …`. */
export function readOlderError(reason: string, detail: string): ErrorFacts {
  return {
    refusal: reason === 'COMMAND_REFUSED' ? (/^([A-Z][A-Z0-9_]*)(?::|$)/.exec(detail)?.[1] ?? null) : null,
    missingHistory: reason === 'CATCHING_UP' ? readMissingHistory(detail) : null,
  };
}

function readMissingHistory(detail: string): MissingHistory | null {
  if (detail.startsWith('this node is still fetching old records')) return { kind: 'fetching' };
  if (detail.startsWith('this node lacks old records, and no member')) return { kind: 'noSource' };
  const progress = /of past audits: (\d+) of (\d+) records are read/.exec(detail);
  return progress && { kind: 'indexing', read: Number(progress[1]), size: Number(progress[2]) };
}
