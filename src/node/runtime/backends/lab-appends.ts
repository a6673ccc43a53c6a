/**
 * Batches all laboratory appends of one event-loop iteration into one command, so that they share the cost of its envelope, hash and log
 * entry. Each request is answered with its own range of leaves.
 */

import { MAX_LAB_ITEMS } from '#state-machine/commands/node-commands.js';
import type { LabBackend } from '#rpc/backend.js';
import type { CommandResult } from '../../core/proposing/proposals.js';
import { isErrorReason } from '#platform/wire/reasons.js';

/** A batch takes no further request beyond this many bytes of records. */
const MAX_COMMAND_BYTES = 1 << 20;

type Answer = Parameters<Parameters<LabBackend['append']>[1]>[0];

interface Request {
  readonly records: readonly Uint8Array[];
  readonly done: (answer: Answer) => void;
}

export class LabAppendBatcher implements LabBackend {
  readonly #submit: (items: readonly Uint8Array[], done: (result: CommandResult) => void) => void;
  readonly #atEndOfTurn: (task: () => void) => void;
  #requests: Request[] = [];
  #items = 0;
  #bytes = 0;

  constructor(
    submit: (items: readonly Uint8Array[], done: (result: CommandResult) => void) => void,
    atEndOfTurn: (task: () => void) => void = setImmediate,
  ) {
    this.#submit = submit;
    this.#atEndOfTurn = atEndOfTurn;
  }

  append(records: readonly Uint8Array[], done: (answer: Answer) => void): void {
    const bytes = records.reduce((sum, record) => sum + record.length, 0);
    const full = this.#items + records.length > MAX_LAB_ITEMS || this.#bytes + bytes > MAX_COMMAND_BYTES;
    if (full && this.#requests.length > 0) this.#flush();
    this.#requests.push({ records, done });
    this.#items += records.length;
    this.#bytes += bytes;
    if (this.#requests.length === 1) this.#atEndOfTurn(() => this.#flush());
  }

  /** Also called early when a batch is full, so the scheduled call may find nothing to submit. */
  #flush(): void {
    const requests = this.#requests;
    if (requests.length === 0) return;
    this.#requests = [];
    this.#items = 0;
    this.#bytes = 0;
    const [only] = requests;
    const items =
      requests.length === 1 && only ? only.records : requests.flatMap(({ records }) => [...records]);
    this.#submit(items, (result) => {
      let before = 0;
      for (const { records, done } of requests) {
        done(partOf(result, before));
        before += records.length;
      }
    });
  }
}

function partOf(result: CommandResult, before: number): Answer {
  switch (result.status) {
    case 'accepted':
      return { firstLeaf: (result.leaf ?? 0) + before };
    case 'refused':
      return { refused: isErrorReason(result.reason) ? result.reason : 'COMMAND_REFUSED' };
    case 'overloaded':
      return { refused: 'OVERLOADED' };
    case 'noClusterTime':
      return { refused: 'NO_CLUSTER_TIME' };
    case 'unknown':
      return { refused: 'OUTCOME_UNKNOWN' };
  }
}
