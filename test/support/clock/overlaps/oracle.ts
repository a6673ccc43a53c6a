/**
 * Judges the outcome of a simulated scenario (a scene) of overlapping clock faults. Some faults cannot be detected at once, so each
 * *excuse* in this file tolerates a clock error of a given size for a given time. The rules are the same for all scenarios:
 *
 * - No clock's interval misses the true time by more than the excuses allow. Overlapping excuses add up.
 * - With two monitors, no majority of the clocks stays wrong for long, whatever the excuse.
 * - With two monitors and a lost site, resolving a contradiction between the other two clocks never makes them wrong by more than 20 ms.
 * - A clock does not keep waiting for a majority of the reference's server addresses while no address responds.
 * - An hour after all faults have ended, each node audits or asks an operator to release its clock. An hour after the first such release,
 *   each node audits.
 */

import { profiles } from '#clock/core/profile.js';
import { clamp, HOUR, MINUTE, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { DRIFT_PPB, isHonest, RATE_JUMP_PPB, type EventName } from './events.js';
import type { Scene } from './scenes.js';
import { SWING_PPB, TROUBLE_NS, type FalseLook, type Outcome } from './world.js';

export interface Excuse {
  readonly name: string;
  /** How many sites may be false at once; 0 if the excuse is not for this scene. */
  readonly sites: number;
  readonly sizeNs: bigint;
  /** Counted from the healing. */
  readonly endsNs: bigint;
}

const ms = (count: number): bigint => BigInt(count) * NS_PER_MS;
const ERRORS_MS: Partial<Record<EventName, number>> = {
  jump25: 25,
  jump60: 60,
  jump150: 150,
  jump1000: 1000,
  halfWrong: 60,
  strayAnswer: 200,
};
/** The pauses and leaps of the scenes in which a site is lost. */
const MOVES_MS: Partial<Record<EventName, number>> = { pause60: 60, pause150: 150, leap150: 150 };
const moveOf = (events: readonly EventName[]): bigint =>
  ms(events.reduce((sum, name) => sum + (MOVES_MS[name] ?? 0), 0));
const JUMPS = ['jump25', 'jump60', 'jump150', 'jump1000'] as const;

/** A clock that has followed the reference learns of the healing from its next samples, and from a vote, which a tie or a low budget slows down. */
const NOTICED_NS = 30n * MINUTE;

/** The generated policy's `taaStop`, and the least rate error that a clock assumes. */
const STOP_NS = ms(100);
const RHO_PPB = 15_000n;
/** Without samples, the bound grows by at least ρ, so no holdover lasts longer than this: 111 minutes. */
const HOLDOVER_NS = (STOP_NS * NS_PER_S) / RHO_PPB;
/** The truth leaves such a bound at the jump of the rate, plus the swing of the temperature, less ρ: 28 ppm, or 1.7 ms a minute. */
const ESCAPE_PPB = RATE_JUMP_PPB + SWING_PPB - RHO_PPB;

function excusesOf({ setup, events, gapsS }: Scene, sinceHealedNs: bigint): readonly Excuse[] {
  const timed = events.map((name, at) => {
    const laterS = gapsS.slice(at).reduce((sum, gap) => sum + gap, 0);
    return { name, at: -TROUBLE_NS - BigInt(laterS) * NS_PER_S };
  });
  const times = (...names: readonly EventName[]): readonly bigint[] =>
    timed.filter(({ name }) => names.includes(name)).map(({ at }) => at);
  const count = (...names: readonly EventName[]): number => times(...names).length;
  const isNear = (some: readonly bigint[], others: readonly bigint[], withinNs: bigint): boolean =>
    some.some((a) => others.some((b) => a - b <= withinNs && b - a <= withinNs));
  const errorNs = ms(events.reduce((sum, name) => sum + (ERRORS_MS[name] ?? 0), 0));
  const isRateLostInTie = setup === 'leased' && events.join() === 'halfWrong,rateJump';
  const rateJumpedAt = times('rateJump').at(-1) ?? 0n;
  const isPair = events.length <= 2;
  const withoutEarlierBound = count('rebootOne', 'pause') + 2 * count('rebootTwo');
  const isLostAroundJump = isNear(times('rebootOne', 'rebootTwo', 'pause'), times(...JUMPS), 5n * MINUTE);
  const hasOutage =
    count('silence') > 0 || (count('halfWrong') > 0 && events.filter((name) => !isHonest(name)).length > 1);
  // A third event may leave the oscillator cold, and the bound then grows by 3 ms a minute instead of 1 ms.
  const hiddenNs = ms(isPair ? 100 : 300);
  return [
    {
      name: 'a slow drift of the reference',
      sites: count('drift') > 0 ? 3 : 0,
      sizeNs: (-(times('drift')[0] ?? 0n) * DRIFT_PPB) / NS_PER_S,
      endsNs: NOTICED_NS,
    },
    {
      name: 'a jump that an outage or a tie hides',
      sites: hasOutage ? 3 : 0,
      sizeNs: errorNs < hiddenNs ? errorNs : hiddenNs,
      endsNs: NOTICED_NS,
    },
    {
      name: 'a majority that reboots or pauses around a jump',
      sites: withoutEarlierBound >= 2 && isLostAroundJump ? 3 : 0,
      sizeNs: errorNs,
      endsNs: NOTICED_NS,
    },
    {
      name: 'one clock that reboots or pauses around a jump, until it hears of the wait',
      sites: withoutEarlierBound === 1 && isLostAroundJump ? 1 : 0,
      sizeNs: errorNs,
      endsNs:
        (times('rebootOne', 'pause', ...JUMPS).at(-1) ?? 0n) + (count('partition') > 0 ? 16n : 3n) * MINUTE,
    },
    {
      name: 'a pause that no peer sees, until the next sample',
      sites:
        isNear(times('pause'), times('partition'), 15n * MINUTE) ||
        isNear(times('pause'), times('rebootTwo', 'restartAll'), 2n * MINUTE)
          ? count('pause')
          : 0,
      sizeNs: ms(500 * count('pause')),
      endsNs: (times('pause').at(-1) ?? 0n) + (count('silence') > 0 ? 16n : 6n) * MINUTE,
    },
    {
      // Within six minutes, the other clock has asked its reference, also after a lost packet.
      name: 'one of two clocks that pauses around a jump, until the other one has found the jump',
      sites: moveOf(events) > 0n && count(...JUMPS) > 0 ? 1 : 0,
      sizeNs: errorNs + moveOf(events),
      endsNs: -TROUBLE_NS + 6n * MINUTE,
    },
    {
      name: 'an oscillator that leaves its rate',
      sites: isRateLostInTie ? 0 : count('rateJump'),
      sizeNs: ms(40),
      endsNs: rateJumpedAt + HOUR,
    },
    {
      // No sample counts during the tie, so the error grows until the holdover ends.
      name: 'an oscillator that leaves its rate while the two servers of a leased line disagree',
      sites: isRateLostInTie ? 1 : 0,
      sizeNs: (clamp(sinceHealedNs - rateJumpedAt, 0n, HOLDOVER_NS) * ESCAPE_PPB) / NS_PER_S,
      endsNs: (times('halfWrong')[0] ?? 0n) + HOLDOVER_NS,
    },
  ].filter(({ sites, sizeNs }) => sites > 0 && sizeNs > 0n);
}

function isCovered({ sinceHealedNs, errorsNs }: FalseLook, excuses: readonly Excuse[]): boolean {
  return errorsNs.every((error, worse) => {
    const valid = excuses.filter(({ endsNs }) => sinceHealedNs <= endsNs);
    const sites = valid.reduce((sum, excuse) => sum + excuse.sites, 0);
    // The worse sites may have used up the excuses that are for few sites, and leave at best all but the largest of those.
    const largest = valid.reduce(
      (most, each) => (each.sites <= worse && each.sizeNs > most ? each.sizeNs : most),
      0n,
    );
    return worse < sites && error <= valid.reduce((sum, { sizeNs }) => sum + sizeNs, -largest);
  });
}

/**
 * The one exception to the hour: the rate makes a waiting clock spend its requests, and it then gets samples only as the budget refills.
 * A vote takes twice the samples of a start. Two starts may follow, because the first can still rest on the old rate. That is 32 requests,
 * at 16 an hour.
 */
function hourOf({ events }: Scene): bigint {
  const { samplesNeeded, budgetPerHour } = profiles['public-nict'];
  const withoutBudgetNs = (BigInt(4 * samplesNeeded) * HOUR) / BigInt(budgetPerHour);
  return events.includes('rateJump') && !events.every(isHonest) ? withoutBudgetNs : HOUR;
}

/** Monitors see a drift only once it exceeds the round trips. */
const MONITORS_END = [
  { aboveNs: ms(100), withinNs: 15n * MINUTE },
  { aboveNs: ms(20), withinNs: 30n * MINUTE },
];
const MONITORS_END_IN_DISPUTE = [{ aboveNs: ms(20), withinNs: 0n }];
const UNANSWERED_VOTE_NS = 30n * MINUTE;

export const minutesOf = (ns: bigint): number => Math.ceil(Number(ns) / Number(MINUTE));
export const msOf = (ns: bigint): number => Math.ceil(Number(ns) / Number(NS_PER_MS));

/** For how long at least so many sites were false by more than this. */
export const falseFor = ({ falseLooks }: Outcome, sites: number, aboveNs: bigint): bigint =>
  falseLooks
    .filter(({ errorsNs }) => (errorsNs[sites - 1] ?? 0n) > aboveNs)
    .reduce((sum, { lastsNs }) => sum + lastsNs, 0n);

export function faultsOf(scene: Scene, outcome: Outcome): readonly string[] {
  const { falseLooks, unansweredVoteNs, toSettleNs, toRecoverNs } = outcome;
  const faults: string[] = [];
  const totalOf = ({ errorsNs }: FalseLook): number => Number(errorsNs.reduce((sum, error) => sum + error));
  const [look] = falseLooks
    .filter((each) => !isCovered(each, excusesOf(scene, each.sinceHealedNs)))
    .sort((a, b) => totalOf(b) - totalOf(a));
  if (look !== undefined) {
    const excuses = excusesOf(scene, look.sinceHealedNs);
    const names = excuses.map(({ name }) => name).join('; ') || 'none';
    faults.push(
      `false by ${look.errorsNs.map(msOf).join(' and ')} ms at minute ${minutesOf(look.sinceHealedNs)} of the healing (excuses: ${names})`,
    );
  }
  const limits = moveOf(scene.events) > 0n ? MONITORS_END_IN_DISPUTE : MONITORS_END;
  for (const { aboveNs, withinNs } of scene.setup === 'monitors' ? limits : []) {
    const forNs = falseFor(outcome, 2, aboveNs);
    if (forNs > withinNs)
      faults.push(`a majority is off by over ${msOf(aboveNs)} ms for ${minutesOf(forNs)} minutes`);
  }
  if (unansweredVoteNs > UNANSWERED_VOTE_NS)
    faults.push(`a vote without answers lasts ${minutesOf(unansweredVoteNs)} minutes`);
  if (toSettleNs > hourOf(scene))
    faults.push(`a node neither audits nor asks for a person for ${minutesOf(toSettleNs)} minutes`);
  if (toRecoverNs !== null && toRecoverNs > HOUR)
    faults.push(`a node does not audit for ${minutesOf(toRecoverNs)} minutes after the release`);
  return faults;
}
