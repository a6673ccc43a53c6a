/** Fetches the subscriber's monthly report from any node that has it, verifies the report with its receipt, and stores the report. */

import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { hexOf } from '#base/bytes.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { formatMonth, parseMonth } from '#base/time/month.js';
import type { BundleTrust } from '#evidence/certificate/bundle.js';
import { verifyReport } from '#evidence/report-receipt.js';
import { collectReport } from '#platform/wire/report-parts.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { writeDurably } from './store/durable-file.js';
import { SdkError } from './errors.js';

/** Retries are needed because all devices of a subscriber get the notice at once, and the file takes seconds to reach every node. */
const ROUNDS = 5;
const PAUSE_MS = 1_000;

/** A monthly report that the cluster made and confirmed. */
export interface Report {
  /** Opaque id of the subscriber. */
  readonly subscriber: string;
  /** In UTC, e.g. 2026-11. */
  readonly month: string;
  /** Starts at 1, and increases with each correction. */
  readonly number: number;
  /** SHA-256 of `bytes` in hexadecimal, as printed on the report's pages. */
  readonly sha256: string;
  /** The report itself, CBOR. */
  readonly bytes: Uint8Array;
  readonly receipt: Uint8Array;
  /** Where `bytes` are stored; the receipt has the same name with `.receipt`. */
  readonly file: string;
}

export interface ReportsDeps {
  readonly store: string;
  readonly trust: BundleTrust;
  readonly verifier: SignatureVerifier;
  /** A fetch function for each node, in the order in which they are tried. */
  readonly nodes: () => readonly Parameters<typeof collectReport>[0][];
  /** The subscriber named in the device's certificates; null before the first certificate. */
  readonly subscriber: () => string | null;
  readonly closed: AbortSignal;
}

/** @param number the report's number; null for the newest @throws SdkError */
export async function fetchReport(deps: ReportsDeps, month: string, number: number | null): Promise<Report> {
  if (typeof month !== 'string' || parseMonth(month) === null)
    throw new SdkError('OPTIONS_INVALID', 'the month of a report is written like 2026-11');
  if (number !== null && !(Number.isInteger(number) && number >= 1 && number < 2 ** 32))
    throw new SdkError('OPTIONS_INVALID', 'the number of a report is a whole number from 1');
  for (let round = 1; ; round += 1) {
    const errors: SdkError[] = [];
    for (const ask of deps.nodes()) {
      const found = await fetchFromNode(deps, ask, month, number).catch(errorOf);
      if (deps.closed.aborted) throw new SdkError('CANCELLED', 'the client was closed');
      if (!(found instanceof SdkError)) return storeReport(found);
      errors.push(found);
    }
    const error = mostInformative(errors);
    if (!error.retryable || round === ROUNDS) throw error;
    const pause = PAUSE_MS * round * (0.5 + Math.random());
    await delay(pause, undefined, { signal: deps.closed }).catch(() => undefined);
  }
}

async function fetchFromNode(
  { store, trust, verifier, subscriber: own }: ReportsDeps,
  ask: Parameters<typeof collectReport>[0],
  month: string,
  wanted: number | null,
): Promise<Report> {
  const { bytes, receipt } = await collectReport(ask, month, wanted ?? 0);
  const verdict = verifyReport(bytes, receipt, trust, verifier);
  if (!verdict.ok) throw new SdkError('VERIFICATION_FAILED', `the report on ${month}: ${verdict.message}`);
  const { subscriber, number, hash } = verdict;
  if (
    formatMonth(verdict.month) !== month ||
    number !== (wanted ?? number) ||
    subscriber !== (own() ?? subscriber)
  )
    throw new SdkError('VERIFICATION_FAILED', `a node gave another report than the one on ${month}`);
  const file = join(store, 'reports', `${month}-${number}.cbor`);
  return { subscriber, month, number, sha256: hexOf(hash), bytes, receipt, file };
}

function errorOf(cause: unknown): SdkError {
  if (cause instanceof SdkError) return cause;
  const { reason, detail } = RpcError.from(cause);
  return new SdkError(reason, detail, { cause });
}

/** Picks the error to report: a failed verification first, then a node that may have the report soon, an unreachable node last. */
function mostInformative(errors: readonly SdkError[]): SdkError {
  const answered = errors.filter(({ code }) => code !== 'UNREACHABLE' && code !== 'DEADLINE_EXCEEDED');
  return (
    answered.find(({ code }) => code === 'VERIFICATION_FAILED') ??
    answered.find(({ retryable }) => retryable) ??
    answered[0] ??
    errors[0] ??
    new SdkError('UNREACHABLE', 'there is no node')
  );
}

/** Writes the receipt first, so that a stored report always has its receipt. */
async function storeReport(report: Report): Promise<Report> {
  try {
    await writeDurably(`${report.file}.receipt`, report.receipt);
    await writeDurably(report.file, report.bytes);
    return report;
  } catch (cause) {
    throw new SdkError('STORE_UNUSABLE', `${report.file} cannot be written: ${String(cause)}`, { cause });
  }
}
