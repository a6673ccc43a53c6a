/** Fetches the evidence for a token and judges it, as `taactl cert get` and `cert verify` do. */

import { directorySource, evidenceOfMoment } from '../../../src/auditor/evidence/source.js';
import { orNull } from '../../../src/base/cbor-reader.js';
import { clockAnswer, issuingAnswer, signerAnswer } from '../../../src/verify/answer/answer.js';
import { decodeBracket, encodeBracket } from '../../../src/verify/moment/bracket.js';
import {
  judgeMoment,
  readMomentQuery,
  type JudgedMoment,
  type MomentRefusal,
} from '../../../src/verify/moment/index.js';
import { RpcError } from '../../../src/wire/rpc-error.js';
import { trust, verifier } from './cluster.js';
import type { LogCopy } from './log-copy.js';
import type { Prohibition } from './oracle.js';

export type Files = readonly Uint8Array[];
export type Judgement = JudgedMoment | MomentRefusal;

/** Empty if the log has nothing about the device. */
export async function fetchFiles(log: LogCopy, device: string, token: Uint8Array): Promise<Files> {
  const query = readMomentQuery({ token });
  if ('ok' in query) throw new Error(query.message);
  try {
    const source = directorySource(log, { device, identity: device });
    return (await evidenceOfMoment(source, { token }, query.when, verifier)).files;
  } catch (error) {
    if (error instanceof RpcError && error.reason === 'NOT_FOUND') return [];
    throw error;
  }
}

export const judge = (files: Files, token: Uint8Array): Judgement =>
  judgeMoment(files, { token }, trust, verifier);

export const isFinalYes = (judged: Judgement): boolean =>
  judged.ok && (judged.answer === 'yes' || judged.answer === 'yesWithoutInterlock');

/** The answer with its reasons, in one line. */
export function summarise(judged: Judgement): string {
  if (!judged.ok) return `refused ${judged.codes.join(' ')}`;
  const { answer, clock, issuing, signer, missing, doubts } = judged;
  const codes = [clock, issuing, signer].flatMap((part) =>
    part !== null && 'because' in part && part.because !== 'NO_INTERLOCK' ? [part.because] : [],
  );
  return [...new Set([answer, ...codes, ...missing, ...doubts.standing.map(({ cause }) => cause)])].join(' ');
}

const assertions: Readonly<Record<string, Prohibition>> = {
  AUDIT_FAILED: 'failed',
  LEASE_ENDED: 'noLease',
  ANOTHER_SIGNER: 'unregistered',
  UNIT_NOT_VALID: 'expired',
  stopped: 'stopped',
  released: 'awaitsAudit',
  keyCompromised: 'keyRevoked',
};

/** What the reasons of a No assert about the device. A reason that is not listed above stays as it is, and is never true. */
export function assertionsOf(judged: JudgedMoment): readonly string[] {
  const { clock, issuing, signer } = judged;
  return [
    ...(clockAnswer(judged) === 'no' && !clock.vouched ? [clock.because] : []),
    ...(issuingAnswer(judged) === 'no' && !issuing.permitted
      ? [issuing.restriction?.kind ?? issuing.because]
      : []),
    ...(signerAnswer(judged) === 'no' && signer?.registered === false ? [signer.because] : []),
  ].map((reason) => assertions[reason] ?? reason);
}

/** The evidence without each of its parts in turn. */
export function* omissions(files: Files): Generator<readonly [what: string, files: Files]> {
  for (const [i, file] of files.entries()) {
    yield [`file ${i}`, files.toSpliced(i, 1)];
    const bracket = orNull(() => decodeBracket(file));
    if (bracket === null) continue;
    const { receipts, records } = bracket;
    const changed = (change: Partial<typeof bracket>): Files =>
      files.with(i, encodeBracket({ ...bracket, doubts: undefined, ...change }));
    for (const j of receipts.keys())
      yield [`receipt ${j} of file ${i}`, changed({ receipts: receipts.toSpliced(j, 1) })];
    for (const j of records.keys())
      yield [`record ${j} of file ${i}`, changed({ records: records.toSpliced(j, 1) })];
  }
}
