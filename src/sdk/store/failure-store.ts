/**
 * Stores the audits that ended without a certificate, as the nodes reported them: `failures/<year>/<month>/<day>.jsonl` by UTC date, one
 * line of JSON each. These lines explain the gaps between certificates. They are unsigned: the evidence is in the TAA's log.
 */

import { readFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { makeDirectory, syncDirectory } from '#platform/files/atomic-file.js';
import { listDirectory } from './certificate-store.js';
import type { VerdictEvent } from '../core/events.js';
import { SdkError } from '../errors.js';

/** Size limit of a day's file: about 3,000 lines, enough for a failure every minute. The last line is marked `dayIsFull`. */
export const MAX_DAY_BYTES = 512 * 1024;
/** Maximum number of queued writes. If the disk hangs, further failures are dropped. */
const MAX_WAITING = 1_000;
const MAX_REASON = 64;
const NEWLINE = 0x0a;

/** An audit without a certificate. */
export interface StoredFailure {
  /** When the outcome arrived: by distributed time or, without that, by the clock of the host. */
  readonly utc: string;
  /** The node that reported the outcome. */
  readonly node: string;
  /** Number of the audit; 0 if it had none yet. */
  readonly sequence: number;
  readonly verdict: 'fail' | 'inconclusive' | 'voided';
  /** A code of docs/reference/error-reasons.md. */
  readonly reason: string;
  /** The clock of the TSA − UTC(NICT) lay in [low, high]; both 0 if nothing was measured. Unit: ns, in decimal digits. */
  readonly lowNs: string;
  readonly highNs: string;
  /** Later failures of this day are not stored. */
  readonly dayIsFull?: true;
}

/**
 * Converts an outcome to a stored failure; null if the audit has a certificate or may still get one. @param utc e.g.
 * 2026-11-24T12:00:00.000Z
 */
export function failureOf({ node, outcome }: VerdictEvent, utc: string): StoredFailure | null {
  const { sequence, voided, reason, low, high, receipt } = outcome;
  const verdict = voided ? 'voided' : outcome.verdict;
  if (receipt.length > 0 || verdict === 'pass' || reason === 'AUDIT_PENDING') return null;
  return {
    utc,
    node,
    sequence,
    verdict,
    reason: reason.slice(0, MAX_REASON),
    lowNs: `${low}`,
    highNs: `${high}`,
  };
}

/** The failures in the `store` of `ConnectOptions`; can also be read while no client runs. */
export class FailureStore {
  readonly directory: string;
  #last: Promise<unknown> = Promise.resolve();
  #waiting = 0;

  /** @param store the directory that `connect` was given */
  constructor(store: string) {
    this.directory = join(store, 'failures');
  }

  /** Resolves once the failure is durable, or at once if its day's file is full. */
  store(failure: StoredFailure): Promise<void> {
    if (this.#waiting >= MAX_WAITING) return Promise.reject(new Error('the disk does not keep up'));
    this.#waiting += 1;
    const next = this.#last.then(() => this.#append(failure)).finally(() => (this.#waiting -= 1));
    this.#last = next.catch(() => undefined);
    return next;
  }

  /** Oldest first; the files are read as the iteration proceeds. @throws SdkError STORE_UNUSABLE */
  *list(): Generator<StoredFailure> {
    for (const year of listDirectory(this.directory))
      for (const month of listDirectory(join(this.directory, year)))
        for (const day of listDirectory(join(this.directory, year, month)))
          if (day.endsWith('.jsonl')) yield* readFailures(join(this.directory, year, month, day));
  }

  async #append(failure: StoredFailure): Promise<void> {
    const file = `${join(this.directory, ...failure.utc.slice(0, 10).split('-'))}.jsonl`;
    await makeDirectory(dirname(file));
    const handle = await open(file, 'a+', 0o600);
    try {
      const { size } = await handle.stat();
      if (size >= MAX_DAY_BYTES) return;
      // A crash may have left half a line. Start a new line, so that this entry stays readable.
      const isCut = size > 0 && (await handle.read(new Uint8Array(1), 0, 1, size - 1)).buffer[0] !== NEWLINE;
      const lineOf = (entry: StoredFailure): string => `${isCut ? '\n' : ''}${JSON.stringify(entry)}\n`;
      const isLast = size + Buffer.byteLength(lineOf(failure)) >= MAX_DAY_BYTES;
      await handle.appendFile(lineOf(isLast ? { ...failure, dayIsFull: true } : failure));
      await handle.datasync();
      if (size === 0) await syncDirectory(dirname(file));
    } finally {
      await handle.close();
    }
  }
}

function readFailures(file: string): readonly StoredFailure[] {
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch (cause) {
    throw new SdkError('STORE_UNUSABLE', `failures cannot be read: ${String(cause)}`, { cause });
  }
  return text.split('\n').flatMap((line) => {
    try {
      return [JSON.parse(line) as StoredFailure];
    } catch {
      // Empty, or cut short by a crash.
      return [];
    }
  });
}
