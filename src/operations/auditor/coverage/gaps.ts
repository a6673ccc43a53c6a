/**
 * Finds the token lists whose tokens may get a weaker answer from public evidence than from the cluster. A coverage statement lists the
 * periods that get a Yes, but neither the reason for a *gap* between them nor the node that audited. So a statement gives no Yes in or near a
 * gap, and a doubt about any node removes the Yes for its period, even if another node audited.
 *
 *   periods       [───────────────]      [──────────────────────────────]
 *   a node in doubt                                    [────]
 *   lists           ─ a ─ b ─── c ── d ── e ──── f ──── g ───── h ──       c, d, e and g are in a gap
 */

import { NS_PER_S, taiNs, type TaiInterval } from '#base/time/types.js';
import type { VerifiedEvidence } from '#evidence/coverage/file.js';
import { dayOf, MAX_MOMENT, windowOf, type UnitCoverage } from '#evidence/coverage/statement.js';
import { doubtsAbout } from '#evidence/doubts/doubt.js';
import type { TokenListRecord } from '#evidence/token-lists.js';

/** A list states no accuracy. This covers the longest moment that a statement answers for, with a `genTime` in whole seconds. */
const MARGIN = MAX_MOMENT / 2n + NS_PER_S;

const intersection = (a: TaiInterval, b: TaiInterval): TaiInterval => ({
  earliest: a.earliest > b.earliest ? a.earliest : b.earliest,
  latest: a.latest < b.latest ? a.latest : b.latest,
});

const isEmpty = ({ earliest, latest }: TaiInterval): boolean => earliest > latest;

const widened = (earliest: bigint, latest: bigint, by: bigint): TaiInterval => ({
  earliest: taiNs(earliest - by),
  latest: taiNs(latest + by),
});

/** The moments of all tokens for which the list counts; null if there can be none. */
export function spanOfList({ earliest, latest, since, until }: TokenListRecord): TaiInterval | null {
  const span = intersection(widened(earliest, latest, MARGIN), widened(since, until, MARGIN));
  return isEmpty(span) ? null : span;
}

/** A list does not say which unit signed a token, so each recording unit of that time must be covered. */
export function touchesGap(evidence: VerifiedEvidence, span: TaiInterval): boolean {
  for (let day = dayOf(span.earliest); day <= dayOf(span.latest); day++) {
    const part = intersection(span, windowOf(day));
    const units = (evidence.statements.get(day)?.units ?? []).filter(
      ({ recording, registrations }) =>
        recording && registrations.some((one) => !isEmpty(intersection(one, part))),
    );
    if (units.length === 0 || !units.every((unit) => answersFor(evidence, unit, part))) return true;
  }
  return false;
}

function answersFor({ doubts: files }: VerifiedEvidence, unit: UnitCoverage, span: TaiInterval): boolean {
  const period = unit.periods.find(
    ({ earliest, latest }) => earliest <= span.earliest && span.latest <= latest,
  );
  if (period === undefined) return false;
  const measured = widened(span.earliest, span.latest, period.distance);
  return files.every(({ device, doubts }) => {
    const certificates = [...new Set(doubts.map(({ node }) => node ?? ''))].map((node) => ({
      node,
      measured,
    }));
    return doubtsAbout(doubts, { device, certificates }).length === 0;
  });
}
