/** What evidence says about a moment, in words for a judge: "vouched for", never "was right". */

import { X509Certificate } from 'node:crypto';
import { formatUtcOf } from '../../src/time/utc-label.js';
import { taiNs, type TaiNs } from '../../src/time/types.js';
import { hexOf } from '../../src/base/bytes.js';
import type { VerifiedBundle } from '../../src/verify/certificate-bundle.js';
import { sha256 } from '../../src/base/crypto.js';
import {
  type ClockAnswer,
  type IssuingAnswer,
  type JudgedMoment,
  type SignerAnswer,
} from '../../src/verify/moment.js';
import { countsRestrictions, leaseEndOf, widestLimit } from '../../src/verify/moment-facts.js';
import { STOPS_SETTLE_AFTER, type Restriction } from '../../src/verify/restriction.js';
import { jsonOf } from './answers.js';
import { formatNs, utc } from './durations.js';
import type { Json } from './output.js';

/** One audit says nothing of what came after it. */
const UNLESS_SINCE = ', unless an audit failed or the TSA was stopped since; give the next audit too';

type Fields = readonly (readonly [name: string, value: string])[];

export function momentFields(judged: JudgedMoment): Fields {
  const { moment, clock, issuing, signer, before, after, inForce } = judged;
  const [from, to] = [utcBy(judged, moment.earliest), utcBy(judged, moment.latest)];
  const at = from === to ? to : `between ${from} and ${to}`;
  return [
    ['moment', at],
    ['answer', answerOf(judged)],
    ['clock', clockText(clock, judged)],
    ['issuing', issuingText(issuing, judged)],
    ...(signer === null ? [] : [['signer', signerText(signer)] as const]),
    ...(inForce === null || inForce === before ? [] : [['permission', auditText(inForce)] as const]),
    ...(before === null ? [] : [['audit before', auditText(before)] as const]),
    ...(after === null ? [] : [['audit after', auditText(after)] as const]),
  ];
}

/** With the leap seconds of the audits, which may know of newer ones than this program. */
function utcBy({ before, after }: JudgedMoment, tai: TaiNs): string {
  const { taiMinusUtc } = (before ?? after)?.statement.measuredAt ?? {};
  return taiMinusUtc === undefined ? utc(tai) : formatUtcOf({ best: tai, taiMinusUtc });
}

function answerOf({ covered, issuing }: JudgedMoment): string {
  if (!covered) return 'NOT COVERED: not everything below is answered with yes';
  const settled = issuing.permitted && issuing.settled;
  return `the clock was vouched for, and the TSA was permitted to issue${settled ? '' : ' (provisional)'}`;
}

function clockText(answer: ClockAnswer, { before, after, failure }: JudgedMoment): string {
  const [first, next] = [nameOf(before), nameOf(after)];
  if (answer.vouched) {
    if (answer.by === 'lease')
      return `vouched for within ${formatNs(widestLimit(before, null))} by ${first}, in its lease${after === null ? UNLESS_SINCE : ''}`;
    const remark = answer.sameSession
      ? ''
      : '; the program of the TSA began anew in between, perhaps with another clock';
    return `vouched for within ${formatNs(widestLimit(before, after))}: ${first} was passed before and ${next} after it, and none failed in between${remark}`;
  }
  switch (answer.because) {
    case 'NO_AUDIT_BEFORE':
      return 'not covered: all audits given are later; give the audit before it too';
    case 'NO_AUDIT_AFTER':
      return `not covered: ${first} vouches until ${endOf(before)}; give the next audit too`;
    case 'AUDIT_FAILED':
      return `NOT vouched for: audit ${failure?.sequence ?? ''} failed${failure?.time == null ? '' : ` at ${utc(taiNs(failure.time))}`}`;
    case 'RESTRICTED_BETWEEN':
      return `not covered: between ${first} and ${next} the TSA was stopped or released, or a key of it was refused`;
    case 'UNITS_CHANGED':
      return `not covered: between ${first} and ${next} other time-stamping units were registered`;
    case 'AUDITS_TOO_OLD':
      return `not covered: ${first} and ${next} are from before state machine version 6, and vouch for their leases only`;
  }
}

function issuingText(answer: IssuingAnswer, judged: JudgedMoment): string {
  const { before, after, inForce, failure } = judged;
  const holder = nameOf(inForce);
  if (answer.permitted)
    return `permitted by ${holder}, until ${endOf(inForce)}${answer.settled ? '' : provisionText(judged)}`;
  switch (answer.because) {
    case 'NO_AUDIT_BEFORE':
      return 'not covered: no audit before it is given';
    case 'NOT_YET_CERTIFIED':
      return `not covered: ${nameOf(before)} was certified only later, and permits nothing before that; give the audit before it too`;
    case 'LEASE_ENDED':
      return `NOT permitted: the lease of ${holder} had ended at ${endOf(inForce)}`;
    case 'AUDIT_FAILED':
      return `NOT permitted: audit ${failure?.sequence ?? ''} had failed, or failed before ${nameOf(after)}`;
    case 'RESTRICTED':
      return `NOT permitted: ${answer.restriction === null ? 'the TSA was stopped' : restrictionText(answer.restriction)}`;
    case 'RESTRICTED_BETWEEN':
      return `not covered: the TSA was stopped or released, or a key of it was refused, before ${nameOf(after)}; ask the log when (taactl cert get DEVICE --at TIME)`;
  }
}

/** What could still contradict the permission. */
function provisionText({ moment, after, inForce }: JudgedMoment): string {
  if (after === null) return UNLESS_SINCE;
  if (inForce === null || !countsRestrictions(inForce))
    return '; provisional: audits from before state machine version 6 do not show whether a stop was recorded late. Ask for the audit log';
  const until = utc(taiNs(moment.latest + STOPS_SETTLE_AFTER));
  return `; provisional until an audit after ${until} shows that no stop was recorded late`;
}

const restrictionWords = {
  stopped: 'a stop order stood',
  released: 'a stop had been lifted, and no audit was passed since',
  keySuspended: 'its key was suspended',
  keyCompromised: 'its key was reported as compromised',
} as const satisfies Record<Restriction['kind'], string>;

const restrictionText = ({ kind, from, reason, leaf }: Restriction): string =>
  `${restrictionWords[kind]} since ${utc(taiNs(from))} (leaf ${leaf}${reason === '' ? '' : `: ${reason}`})`;

function signerText(answer: SignerAnswer): string {
  if (answer.registered)
    return `${subjectOf(answer.unit.der)}, a registered time-stamping unit of this device (SHA-256 ${hexOf(sha256(answer.unit.der))}). The token does not tell whose clock it used, if the unit serves several devices`;
  switch (answer.because) {
    case 'NO_AUDIT_BEFORE':
      return 'not judged: no audit before the token is given, which would name the time-stamping units';
    case 'NO_UNITS':
      return 'not covered: no time-stamping unit was registered for this device; nothing ties the token to it';
    case 'UNITS_NOT_GIVEN':
      return 'not covered: receipts do not hold the certificates of the time-stamping units; fetch a bracket (taactl cert get DEVICE --token FILE)';
    case 'ANOTHER_SIGNER':
      return 'ANOTHER ONE: no registered time-stamping unit of this device signed the token';
    case 'UNIT_NOT_VALID':
      return 'NOT VALID: the certificate of the time-stamping unit was not valid then';
  }
}

/** In one line, as OpenSSL reads it. Certificates of other authorities may hold what it cannot. */
export function subjectOf(der: Uint8Array): string {
  try {
    return new X509Certificate(der).subject.replaceAll('\n', ', ');
  } catch {
    return 'a certificate whose subject cannot be read';
  }
}

const nameOf = (audit: VerifiedBundle | null): string =>
  audit === null ? 'the next audit' : `audit ${audit.statement.sequence}`;

const endOf = (audit: VerifiedBundle | null): string =>
  audit === null ? '-' : formatUtcOf(leaseEndOf(audit));

function auditText({ statement }: VerifiedBundle): string {
  const { sequence, audited, measuredAt, auditor, result, limits } = statement;
  const difference = `TSA - UTC in [${formatNs(result.low, true)}, ${formatNs(result.high, true)}], limit ${formatNs(limits.offset)}`;
  return `${sequence} of ${audited.device}, measured ${measuredAt.utc} by ${auditor.node}: ${difference}`;
}

/** For programs: the answers with their reasons, and the audits by number. */
export const momentJson = (judged: JudgedMoment): Json => {
  const { covered, moment, clock, issuing, signer, before, after, inForce, failure } = judged;
  return {
    covered,
    earliest: utcBy(judged, moment.earliest),
    latest: utcBy(judged, moment.latest),
    clock: jsonOf(clock),
    issuing: jsonOf(issuing),
    signer:
      signer?.registered === true
        ? { registered: true, subject: subjectOf(signer.unit.der), sha256: hexOf(sha256(signer.unit.der)) }
        : jsonOf(signer),
    inForce: inForce?.statement.sequence ?? null,
    limitNs: clock.vouched ? String(widestLimit(before, clock.by === 'bracket' ? after : null)) : null,
    before: before?.statement.sequence ?? null,
    after: after?.statement.sequence ?? null,
    failure: jsonOf(failure),
  };
};
