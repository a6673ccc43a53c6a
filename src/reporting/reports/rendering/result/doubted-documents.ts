/**
 * Tells a subscriber which documents to check after a doubt. The advice must include every document that `taactl check` puts in doubt
 * (src/evidence/doubts/doubt.ts), and those are more than the documents of the doubt's own period:
 *
 * - The thief of a time-stamping unit's key can write any date, so the period of such a doubt limits nothing.
 * - A token rests on the audit before it and on the audit after it. If a TSA is audited on the 9th and on the 12th, a doubt about the 12th
 *   also concerns a token of the 10th.
 */

import { DAY, taiNs, type TaiNs } from '#base/time/types.js';
import type { DeviceReport, ReportedConcern, Span } from '../../core/format.js';
import type { RenderContext } from '../context.js';
import { certifiedDays } from '../figures.js';
import type { Phrases } from './phrases.js';

/** A time on the first day and on the last day to check. Null if the report cannot show a limit on that side. */
interface Reach {
  readonly first: TaiNs | null;
  readonly last: TaiNs | null;
}

/** Empty if the report shows nothing in doubt. */
export function adviceAboutDoubts({ report }: RenderContext, phrases: Phrases): readonly string[] {
  const { concerns, devices, period } = report.content;
  const { advice } = phrases.say;
  const inForce = concerns.filter((concern) => putsInDoubt(concern, concerns));
  if (inForce.length === 0) return devices.some(({ audits }) => audits.inDoubt > 0) ? [advice.checkAll] : [];
  const ofUnits = inForce.filter(({ cause }) => cause === 'unitKey');
  const reaches = inForce
    .filter(({ cause }) => cause !== 'unitKey')
    .map((doubt) => reachOf(doubt, devices, period));
  return [
    ...(ofUnits.length === 0 ? [] : [advice.checkAllOf(phrases.who(ofUnits))]),
    ...(reaches.length === 0 ? [] : [adviceAboutDays(widest(reaches), phrases)]),
  ];
}

function putsInDoubt(concern: ReportedConcern, all: readonly ReportedConcern[]): boolean {
  if (concern.withdrawn) return false;
  if (concern.kind === 'doubt' || concern.kind === 'recordsLost') return true;
  // The doubt about a stolen unit may have been moved to another month, and then still applies to every date.
  const isLifted = all.some(
    ({ kind, leaf, withdrawn }) => kind === 'doubt' && leaf === concern.leaf && withdrawn,
  );
  return concern.kind === 'keyCompromised' && concern.cause === 'unitKey' && !isLifted;
}

function adviceAboutDays({ first, last }: Reach, phrases: Phrases): string {
  const { advice } = phrases.say;
  if (first === null && last === null) return advice.checkAll;
  const to = last === null ? null : taiNs(last + 1n);
  return advice.checkDated(phrases.days([{ from: first, to }]));
}

function reachOf(
  { device, since, until }: ReportedConcern,
  devices: readonly DeviceReport[],
  month: Span,
): Reach {
  const isWithinMonth = since !== null && since >= month.from && until !== null && until < month.to;
  // A TSA that got no certificate in the month, such as a spare, has none in a period within the month either.
  const concerned = devices
    .filter((one) => device === '' || one.device === device)
    .filter(({ audits }) => !isWithinMonth || audits.certified + audits.inDoubt > 0);
  const toSoundAudits = concerned.map((tsa): Reach => {
    const soundDays = certifiedDays(tsa, month);
    return {
      first: soundDays.findLast((start) => since !== null && start + DAY <= since) ?? null,
      last: soundDays.find((start) => until !== null && start > until) ?? null,
    };
  });
  const { first, last } = widest([{ first: since, last: until }, ...toSoundAudits]);
  // The report does not say at which hour a day's audits took place, and a token's time has a tolerance, so one more day is added.
  return {
    first: first === null ? null : taiNs(first - DAY),
    last: last === null ? null : taiNs(last + DAY),
  };
}

/** @param reaches not empty */
const widest = (reaches: readonly Reach[]): Reach =>
  reaches.reduce((a, b) => ({
    first: a.first === null || b.first === null ? null : a.first < b.first ? a.first : b.first,
    last: a.last === null || b.last === null ? null : a.last > b.last ? a.last : b.last,
  }));
