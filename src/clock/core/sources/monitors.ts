/**
 * Other time sources, whose only purpose is to detect anomalies of the reference (accreditation criterion (1) 2,
 * docs/guides/criteria.md). They never enter the estimate or the bound. Any monitor can raise a suspicion. It is confirmed only by
 * several authenticated ones that agree with each other, and contradict this clock, for several rounds. The consequence is a
 * stop, never a correction.
 */

import { canStopClock, type Monitor } from '#base/time/monitor-votes.js';
import type { MonoNs, ReferenceAnomaly } from '#base/time/types.js';
import { boundAt, boundFromSample, type Bound } from '../bound.js';
import { tuning } from '../profile.js';
import type { Sample } from '../sample.js';

export interface MonitorView extends Monitor {
  readonly authenticated: boolean;
  /** Bound of TAI − mono from the monitor's last sample. */
  readonly says: Bound;
  /** Number of samples in a row that contradict this clock's bound. Samples that came while it had none are not counted. */
  readonly disagreements: number;
}

const overlap = (a: { lo: bigint; hi: bigint }, b: { lo: bigint; hi: bigint }): boolean =>
  a.lo <= b.hi && b.lo <= a.hi;

/**
 * Updates a monitor's view with one sample. `own` is null while this clock knows no time. Earlier findings then remain: a clock that
 * stopped because its reference is wrong must not drop that finding just because it has no time of its own.
 */
export function observe(
  previous: MonitorView | undefined,
  { name, operator }: Monitor,
  authenticated: boolean,
  sample: Sample,
  own: Bound | null,
  rhoColdPpb: bigint,
): MonitorView {
  const says = boundFromSample(sample, sample.m4, 0n, rhoColdPpb);
  const at = own !== null && own.mono > says.mono ? own.mono : says.mono;
  const before = previous?.disagreements ?? 0;
  const disagreements = own === null ? before : overlap(boundAt(own, at), boundAt(says, at)) ? 0 : before + 1;
  return { name, operator, authenticated, says, disagreements };
}

/**
 * Whether a smeared leap second explains the monitor's difference. Near a leap second that is no evidence against the
 * reference.
 */
export function looksSmeared(view: MonitorView, own: Bound): boolean {
  const at = own.mono > view.says.mono ? own.mono : view.says.mono;
  const said = boundAt(view.says, at);
  const known = boundAt(own, at);
  const apart = said.lo > known.hi ? said.lo - known.hi : known.lo - said.hi;
  return apart > 0n && apart <= tuning.smearMaxNs;
}

/** Whether the monitor has a vote against the reference: a single sample may be an accident, and an unauthenticated one forged. */
export const keepsContradicting = ({ authenticated, disagreements }: MonitorView): boolean =>
  authenticated && disagreements >= tuning.monitorRoundsToConfirm;

/** The monitors' joint verdict at `mono`, which is not before any of their samples. */
export function verdictOf(views: readonly MonitorView[], mono: MonoNs): ReferenceAnomaly {
  if (views.every(({ disagreements }) => disagreements === 0)) return 'none';
  const ranges = views.map((view) => ({ ...view, ...boundAt(view.says, mono) }));
  const firm = ranges.filter(keepsContradicting);
  const content = ranges.filter(({ authenticated, disagreements }) => authenticated && disagreements === 0);
  // The groups whose intervals share a point. As in Marzullo's algorithm, it is enough to test every lower end.
  const isConfirmed = firm.some(({ lo }) => {
    const group = firm.filter((other) => other.lo <= lo && lo <= other.hi);
    // A monitor that is too far away to tell the group from the reference supports neither.
    const supporting = content.filter((one) => group.some((other) => !overlap(one, other)));
    return canStopClock(group, supporting);
  });
  return isConfirmed ? 'confirmed' : 'suspected';
}
