/** Fetches the evidence for a token and judges the token, as `taactl cert get` and `cert verify` do. */

import { momentFilesFromLog } from '#operations/auditor/evidence/bracket.js';
import { doubtsFileFromLog } from '#operations/auditor/evidence/doubts-from-log.js';
import { directorySource, evidenceOfMoment, sharedJudging } from '#operations/auditor/evidence/source.js';
import { orNull } from '#base/cbor-reader.js';
import { taiNs } from '#base/time/types.js';
import { clockAnswer, issuingAnswer, signerAnswer } from '#evidence/moment/rules/answer.js';
import { describeMoment } from '#evidence/messages/answers.js';
import { decodeBracket, encodeBracket, type LogExcerpt } from '#evidence/moment/bracket.js';
import { readMomentQuery, type JudgedMoment, type MomentRefusal } from '#evidence/moment/index.js';
import { decodeSupplement, encodeSupplement } from '#evidence/moment/supplement.js';
import { isDoubtsFile, openMomentFile } from '#evidence/moment/files.js';
import { readTimeStampToken, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { judgeFetched } from '../evidence/judge-fetched.js';
import type { Prng } from '../simulation/prng.js';
import { verifier } from './signatures.js';
import type { Cluster } from './cluster.js';
import type { LogCopy } from './log-copy.js';
import type { Prohibition } from './oracle/prohibitions.js';
import { askAudits } from '../evidence/asking.js';

export type Files = readonly Uint8Array[];
export type Judgement = JudgedMoment | MomentRefusal;

/** Empty if the log has nothing about the device. */
export async function fetchFiles(log: LogCopy, device: string, token: Uint8Array): Promise<Files> {
  const query = readMomentQuery({ token });
  if ('ok' in query) throw new Error(query.message);
  try {
    const source = directorySource(log, { device, identity: device });
    return (await evidenceOfMoment(source, { token }, query.when, sharedJudging(verifier))).files;
  } catch (error) {
    if (error instanceof RpcError && error.reason === 'NOT_FOUND') return [];
    throw error;
  }
}

/** The bracket and the supplement for the time that lies so many nanoseconds after the token's moment began. */
export async function fetchFilesNear(
  log: LogCopy,
  device: string,
  token: Uint8Array,
  offset: number,
): Promise<Files> {
  const time = taiNs(
    (readTimeStampToken(token) as TimeStampToken).made.earliest + BigInt(Math.round(offset)),
  );
  try {
    const { bracket, supplement } = await momentFilesFromLog(log, device, { earliest: time, latest: time });
    return [bracket, supplement ?? []].flat();
  } catch (error) {
    if (error instanceof RpcError && error.reason === 'NOT_FOUND') return [];
    throw error;
  }
}

export const judge = ({ trust }: Cluster, files: Files, token: Uint8Array): Judgement =>
  askAudits(files, { token }, trust, verifier);

/** As a program that has itself made `fetched` from the log, and may have been sent further files. */
export const judgeFromLog = (
  { trust }: Cluster,
  fetched: Files,
  token: Uint8Array,
  further?: Files,
): Judgement => judgeFetched(fetched, { token }, trust, verifier, further);

export const isFinalYes = (judged: Judgement): boolean =>
  judged.ok && (judged.answer === 'yes' || judged.answer === 'yesWithoutInterlock');

/** By the words that people read, whatever the product holds about the token. */
export const isPlainYes = (judged: Judgement): boolean =>
  judged.ok && isFinalYes(judged) && describeMoment(judged).title.en.startsWith('Yes:');

export const isConfirmed = (judged: Judgement): boolean =>
  judged.ok && judged.record?.recorded === true && judged.record.confirmed === true;

export const isPrematureNo = (judged: Judgement): boolean => judged.ok && judged.mayBeForbidden === true;

/** The evidence, and this log's doubts file of each of its devices. */
export async function withNewestDoubts(log: LogCopy, files: Files): Promise<Files> {
  const devices = new Set(files.flatMap((file) => openMomentFile(file).device ?? []));
  const fetched = await Promise.all([...devices].map((device) => doubtsFileFromLog(log, device)));
  return [...files, ...fetched.flatMap((one) => (one.ok ? [one.file] : []))];
}

/** The evidence with the doubts file of this log in place of its own. */
export async function withDoubtsOf(log: LogCopy, device: string, files: Files): Promise<Files> {
  const fetched = await doubtsFileFromLog(log, device);
  const others = files
    .filter((file) => !isDoubtsFile(file))
    .map((file) => excerptIn(file)?.encode({}) ?? file);
  return fetched.ok ? [...others, fetched.file] : others;
}

/** The answer with its reasons, in one line. */
export function summarise(judged: Judgement): string {
  if (!judged.ok) return `refused ${judged.codes.join(' ')}`;
  const { answer, clock, issuing, signer, missing, doubts } = judged;
  const codes = [clock, issuing, signer, judged.record].flatMap((part) =>
    part !== null && 'because' in part && part.because !== 'NO_INTERLOCK' ? [part.because] : [],
  );
  const members = judged.group.flatMap(({ state }) =>
    state === 'notCleared' || state === 'notGiven' ? [state] : [],
  );
  return [
    ...new Set([answer, ...members, ...codes, ...missing, ...doubts.inForce.map(({ cause }) => cause)]),
  ].join(' ');
}

const assertions: Readonly<Record<string, Prohibition>> = {
  AUDIT_FAILED: 'failed',
  LEASE_ENDED: 'noLease',
  ANOTHER_SIGNER: 'unregistered',
  UNIT_NOT_VALID: 'expired',
  stopped: 'stopped',
  released: 'awaitsAudit',
  keySuspended: 'awaitsAudit',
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

/** The evidence without each device, file, receipt and record in turn, and without several parts at random. */
export function* omissions(files: Files, prng: Prng): Generator<readonly [what: string, files: Files]> {
  const owners = files.map((file) => openMomentFile(file).device);
  for (const device of new Set(owners))
    yield [`the files of ${device}`, files.filter((_, i) => owners[i] !== device)];
  const excerpts = files.map(excerptIn);
  for (const [i, excerpt] of excerpts.entries()) {
    yield [`file ${i}`, files.toSpliced(i, 1)];
    if (excerpt === null) continue;
    const { receipts, records, encode } = excerpt;
    for (const j of receipts.keys())
      yield [`receipt ${j} of file ${i}`, files.with(i, encode({ receipts: receipts.toSpliced(j, 1) }))];
    for (const j of records.keys())
      yield [`record ${j} of file ${i}`, files.with(i, encode({ records: records.toSpliced(j, 1) }))];
  }
  const some = <T>(parts: readonly T[]): T[] => parts.filter(() => prng.chance(0.7));
  for (let left = 3; left > 0; left--)
    yield [
      'several parts',
      files.map(
        (file, i) =>
          excerpts[i]?.encode({ receipts: some(excerpts[i].receipts), records: some(excerpts[i].records) }) ??
          file,
      ),
    ];
}

export function excerptIn(
  file: Uint8Array,
): (LogExcerpt & { encode: (change: Partial<LogExcerpt>) => Uint8Array }) | null {
  const bracket = orNull(() => decodeBracket(file));
  if (bracket !== null)
    return { ...bracket, encode: (change) => encodeBracket({ ...bracket, doubts: undefined, ...change }) };
  const supplement = orNull(() => decodeSupplement(file));
  return supplement && { ...supplement, encode: (change) => encodeSupplement({ ...supplement, ...change }) };
}
