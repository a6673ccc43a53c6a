/** Gives the answer of `Verifier` about a time without a token, by the same examination as `taactl cert verify --at`. */

import { builtinLeapTable, taiFromDate } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { parseUtc } from '#base/time/utc-label.js';
import type { Overdue } from '#evidence/age/overdue.js';
import { answerOfRefusal, type Answer } from '#evidence/moment/rules/answer.js';
import { parseTypedMoment } from '#evidence/moment/question/leap-seconds.js';
import { chooseNextStep, type NextStep } from '#evidence/answer/next-step.js';
import { recogniseEvidence } from '#evidence/file-kinds.js';
import { describeMoment, describeRefusal } from '#evidence/messages/answers.js';
import type { Bilingual } from '#evidence/messages/text.js';
import type { Asked } from '#evidence/moment/index.js';
import type { TaaPools } from '#evidence/proof/taa-pools.js';
import { codeOfRefusal, listReasonCodes, type ReasonCode, type Refusal } from '#evidence/reasons/reason.js';
import { examineAudits, refusalOfFile } from '../examination/audits.js';
import { unarmoured } from '../examination/kinds.js';
import { dateInMs } from './arguments.js';
import { utcOrNull } from './json.js';
import { refusalFields, type RefusalFields } from '../documents/output/refusal.js';

/** A time, with the audits of one TSA around that time. */
export interface TimeQuestion {
  /** A string such as `2026-11-24T12:00:00.5Z` or `2026-11-24T21:00:00+09:00` can also name nanoseconds, or a leap second. */
  readonly at: Date | string;
  /** The bracket, the doubts file and any other file that `taactl cert get --at` has written, in any order. Receipts work too. */
  readonly evidence: readonly Uint8Array[];
}

/** The result of `Verifier.checkTime`, as plain JSON. Times are in UTC. */
export interface TimeAnswer {
  /** A Yes says that the clock of `device` was right, and that it was allowed to issue. `notVerified` is for files of no trusted TAA. */
  readonly answer: Answer | 'notVerified';
  /** What to do now. You may rely on the answer if this is `none`. */
  readonly next: NextStep;
  /** When to fetch the evidence again. Null unless `next` is `wait`, and a date is known. */
  readonly askAgainAt: string | null;
  /** Why a provisional answer is too old to accept even for the time being. Otherwise null. */
  readonly overdue: Overdue | null;
  /** Sentences for people, in English and Japanese. */
  readonly reason: Bilingual;
  /** Why the answer is what it is, for programs. */
  readonly reasonCodes: readonly ReasonCode[];
  /** The device whose audits are in `evidence`. Make sure that it is the one that you mean. Null if the audits do not verify. */
  readonly device: string | null;
  readonly tsa: string | null;
  /** The TAA that made the audits. `hash` is its fingerprint. */
  readonly taa: { readonly name: string; readonly hash: string } | null;
  /** The answer says nothing of what became known after this. */
  readonly knownAt: string | null;
  /** The files that were not used, by their positions in `evidence`, and why. */
  readonly refusedEvidence: readonly ({ readonly index: number } & RefusalFields)[];
}

/** @param pools get the doubts in the evidence, so they must serve no other check */
export function answerTime({ at, evidence }: TimeQuestion, pools: TaaPools, now: TaiNs): TimeAnswer {
  const asked = parseTime(at);
  const files = evidence.map((given, index) => {
    // A copy, because the doubts outlive the check, and the caller may use its buffer again.
    const bytes = unarmoured(new Uint8Array(given), true);
    return { index, bytes, kind: recogniseEvidence(bytes) ?? ('unknown' as const) };
  });
  for (const { bytes } of files) pools.add(bytes);
  const { finding, setAside, unreplaced } = examineAudits(withOnlyDoubts(pools), files, asked);
  const refusedEvidence = setAside.map(({ file, refusal }) => ({
    index: file.index,
    ...refusalFields(refusal),
  }));
  if (unreplaced !== null) return { ...answerOfRefused(refusalOfFile(unreplaced, files)), refusedEvidence };
  if (finding.is === 'refused') return { ...answerOfRefused(finding.refusal), refusedEvidence };
  if (finding.is !== 'moment') throw new Error('only single audits answer for a time');
  const { by, judged, verdict } = finding;
  const next = chooseNextStep(verdict, now);
  return {
    answer: verdict.answer,
    next,
    askAgainAt: next === 'wait' ? utcOrNull(verdict.askAgainAt ?? null, judged.leapTable) : null,
    overdue: verdict.overdue ?? null,
    reason: describeMoment(judged).title,
    reasonCodes: listReasonCodes(verdict.answer, verdict.reasons),
    device: judged.device,
    tsa: verdict.tsa,
    taa: { ...by.taa },
    knownAt: utcOrNull(verdict.knownAt, judged.leapTable),
    refusedEvidence,
  };
}

/** No signature ties a time to a TSA. So the added bracket of another TSA would answer in place of the given one. */
function withOnlyDoubts(pools: TaaPools): TaaPools {
  const emptied = pools.withoutEvidence({});
  for (const { pool } of pools.all)
    for (const device of pool.devices) for (const file of pool.doubtsFilesOf(device)) emptied.add(file);
  return emptied;
}

/** @throws TypeError */
function parseTime(at: Date | string): Asked {
  const posixMs = dateInMs(at);
  const label = posixMs === null ? at : utcOrNull(taiFromDate(posixMs));
  const wrong = 'at must be a Date, or a time such as 2026-11-24T12:00:00Z or 2026-11-24T21:00:00+09:00';
  if (typeof label !== 'string') throw new TypeError(wrong);
  return parseTypedMoment(label, (text) => {
    const time = parseUtc(text, builtinLeapTable);
    if (time === null) throw new TypeError(wrong);
    return time;
  });
}

const answerOfRefused = (refusal: Refusal): Omit<TimeAnswer, 'refusedEvidence'> => ({
  answer: answerOfRefusal(refusal.codes) ?? 'notVerified',
  next: 'askSender',
  askAgainAt: null,
  overdue: null,
  reason: describeRefusal(refusal).title,
  reasonCodes: [codeOfRefusal(refusal)],
  device: null,
  tsa: null,
  taa: null,
  knownAt: null,
});
