/**
 * Checks that a statement does not contradict itself. Invariant: it never claims more than its own numbers support. The
 * verdict is no stronger than the interval allows, the combined interval is no narrower than the sum of the two legs,
 * and each UTC label names the instant beside it.
 */

import { NS_PER_S } from '#base/time/types.js';
import { civilFromDays, daysFromCivil } from '#base/time/utc-label.js';
import { isOid } from '#base/der.js';
import { isClusterId, isIdentityName } from '../identity.js';
import { taaOids } from '#base/oids.js';
import { StatementError, midpoint, type Difference, type TimeAuditStatement } from './statement-facts.js';

const maxText = 512;

/** @throws StatementError STATEMENT_INCONSISTENT */
export function requireConsistent(statement: TimeAuditStatement): void {
  requireNames(statement);
  requireCounts(statement);
  const { legs, result, limits, validity, lease, verdict } = statement;
  requireDifference('TSA − UTC', result);
  requireDifference('TSA − TAA', legs.tsaMinusTaa);
  requireDifference('TAA − UTC', legs.taaMinusUtc);
  check(
    result.low <= legs.tsaMinusTaa.low + legs.taaMinusUtc.low &&
      result.high >= legs.tsaMinusTaa.high + legs.taaMinusUtc.high,
    'the combined interval is narrower than its two legs together',
  );
  check(limits.offset > 0n && limits.delay > 0n, 'a limit is not positive');
  requireVerdict(statement);
  requireInstants(statement);
  check(validity.from.tai < validity.to.tai, 'the evidence validity ends before it begins');
  check(lease >= 0n && (lease === 0n || verdict === 'pass'), 'only a pass permits a device to issue');
  requireTokenAudit(statement);
}

function requireTokenAudit({ tokenAudit, lease }: TimeAuditStatement): void {
  if (tokenAudit === undefined) return;
  check(lease === 0n, 'it gives a lease to a TSA without interlock');
  check(tokenAudit.resolution > 0n, 'the resolution of the tokens is not positive');
  check(tokenAudit.unit.length === 32, 'the hash of the unit does not have 32 bytes');
}

function requireNames(statement: TimeAuditStatement): void {
  const { clusterId, policy, source, auditor, audited, extensions } = statement;
  check(isClusterId(clusterId), 'the cluster id is not a DNS-like name in lower case');
  check(isIdentityName(auditor.node), 'the node is not a name');
  for (const name of [policy.oid, source.oid, ...extensions.map((extension) => extension.oid)]) {
    if (name !== null && !isOid(name)) check(false, `${JSON.stringify(name)} is not an object identifier`);
  }
  for (const text of [
    source.name,
    auditor.site,
    audited.device,
    audited.subscriber,
    audited.distinguishedName,
  ]) {
    check(text === null || (text.length > 0 && text.length <= maxText), 'a name is empty or too long');
  }
  const seen = new Set(extensions.map((extension) => extension.oid));
  check(seen.size === extensions.length, 'an extension stands twice');
  check(!seen.has(taaOids.clockConfirmation), 'the confirmation of the clock is not the first extension');
  check(!seen.has(taaOids.tokenAudit), 'the extension of an audit by token comes after an unknown one');
  check(!seen.has(taaOids.referenceOutage), 'the extension of an outage comes after an unknown one');
}

function requireCounts(statement: TimeAuditStatement): void {
  const {
    policy,
    serial,
    measurementLeafHash,
    sequence: number,
    legs,
    clock,
    assumptions,
    measuredAt,
  } = statement;
  const counts = [policy.version, serial, number, legs.tsaMinusTaa.samples, clock.epoch, assumptions.rhoPpb];
  check(
    counts.every((count) => Number.isSafeInteger(count) && count >= 0),
    'a count is not an integer of 0 or more',
  );
  check(number >= 1, 'the audit sequence begins at 1');
  check(legs.tsaMinusTaa.samples >= 1, 'there is no sample');
  check(legs.tsaMinusTaa.delay >= 0n, 'the delay is negative');
  check(measurementLeafHash.length === 32, 'the leaf hash has not 32 bytes');
  check(Number.isSafeInteger(measuredAt.taiMinusUtc), 'TAI − UTC is not an integer');
}

function requireDifference(what: string, { low, offset, high, uncertainty }: Difference): void {
  check(low <= offset && offset <= high, `${what}: the best estimate lies outside its interval`);
  const half = high - offset > offset - low ? high - offset : offset - low;
  check(uncertainty === half, `${what}: the uncertainty is not the half-width of the interval`);
}

/** `inconclusive` is always consistent: it can have reasons that the statement does not contain. */
function requireVerdict({ verdict, result, limits, legs, clock, confirmation }: TimeAuditStatement): void {
  if (verdict === 'pass') {
    check(
      0n - limits.offset < result.low && result.high < limits.offset,
      'it passes an interval not within the limit',
    );
    check(legs.tsaMinusTaa.delay <= limits.delay, 'it passes a measurement with too long a delay');
    check(
      clock.state === 'synchronised' || clock.state === 'holdover',
      'it passes on a clock that was not in policy',
    );
    check(
      confirmation?.peers !== 'disagree' && confirmation?.anomaly !== 'confirmed',
      'it passes on a clock that the other nodes, or the monitors of its reference, found wrong',
    );
  }
  if (verdict === 'fail') {
    check(
      result.low >= limits.offset || result.high <= 0n - limits.offset,
      'it fails an interval that reaches within the limit',
    );
  }
}

function requireInstants({ measuredAt, validity }: TimeAuditStatement): void {
  const { earliest, latest, taiMinusUtc, utc } = measuredAt;
  check(earliest <= latest, 'its times of measurement are in the wrong order');
  check(
    parseUtcLabel(utc) === midpoint(measuredAt) - BigInt(taiMinusUtc) * NS_PER_S,
    'the UTC label does not name the instant of measurement',
  );
  for (const instant of [validity.from, validity.to]) {
    const label = parseUtcLabel(instant.utc);
    // A leap second between the measurement and this instant shifts the label by one second. Only a leap-second table
    // could tell.
    const distance = label === null ? null : instant.tai - label - BigInt(taiMinusUtc) * NS_PER_S;
    check(
      distance !== null && distance % NS_PER_S === 0n && distance >= -NS_PER_S && distance <= NS_PER_S,
      'a UTC label of the evidence validity does not name its instant',
    );
  }
}

const labelPattern = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{9}Z$/;

/**
 * The UTC nanoseconds that a label names, or null if it is malformed. 23:59:60 counts as the second after :59, so that
 * adding the TAI − UTC from before the leap gives TAI within the inserted second, too.
 */
function parseUtcLabel(text: string): bigint | null {
  if (!labelPattern.test(text)) return null;
  const [year, month, day] = [digitsIn(text, 0, 4), digitsIn(text, 5, 7), digitsIn(text, 8, 10)];
  const [hour, minute, second] = [digitsIn(text, 11, 13), digitsIn(text, 14, 16), digitsIn(text, 17, 19)];
  const leap = second === 60 && minute === 59 && hour === 23;
  if (month < 1 || month > 12 || hour > 23 || minute > 59 || (second > 59 && !leap)) return null;
  const days = daysFromCivil(year, month, day);
  const date = civilFromDays(days);
  if (date.month !== month || date.day !== day) return null;
  const seconds = days * 86_400 + hour * 3600 + minute * 60 + second;
  return BigInt(seconds) * NS_PER_S + BigInt(digitsIn(text, 20, 29));
}

function digitsIn(text: string, from: number, to: number): number {
  let value = 0;
  for (let at = from; at < to; at++) value = 10 * value + text.charCodeAt(at) - 0x30;
  return value;
}

function check(holds: boolean, otherwise: string): void {
  if (!holds)
    throw new StatementError('STATEMENT_INCONSISTENT', `the statement contradicts itself: ${otherwise}`);
}
