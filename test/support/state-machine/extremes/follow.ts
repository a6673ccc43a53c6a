/**
 * Applies each extreme variant of an example command in place of the original, and passes the result through state snapshot, notices,
 * history index and monthly report.
 */

import { asError } from '#base/thrown.js';
import { restoreStateMachine } from '#state-machine/state-machine.js';
import { monthOfTai } from '#state-machine/subscribers/reports.js';
import { DAY, taiNs } from '#base/time/types.js';
import { Random } from '../../evidence/random.js';
import { Cluster, MS, registration, type Step } from '../cluster.js';
import { replay } from '../recorded-story.js';
import { variantsOf } from './command-variants.js';
import { buildIndex, makeReports, restoreSnapshot, wordNotices } from './consumers.js';
import { trusting, type Example } from './examples.js';

export interface Tally {
  tried: number;
  accepted: number;
  reports: number;
  readonly notices: Set<string>;
  /** By the place of the throw, the first variant that met it. */
  readonly failures: Map<string, string>;
}

export const newTally = (): Tally => ({
  tried: 0,
  accepted: 0,
  reports: 0,
  notices: new Set(),
  failures: new Map(),
});

/** A value may be harmless until a later command computes with it. */
const LATER_ENTRIES = 8;

export async function followVariants(
  { title, history, at }: Example,
  seed: number,
  tally: Tally,
): Promise<void> {
  const { genesis, steps } = history;
  const deps = trusting(history.deps);
  const before = new Cluster(genesis, deps);
  replay(before, { entries: steps.slice(0, at) });
  const state = before.stateMachine.snapshot();
  const { payload, time } = steps[at] as Step;
  const variants = variantsOf(payload, before.stateMachine.stateMachineVersion(), new Random(seed));
  for (let next = variants.next(); next.done !== true;) {
    const cluster = Object.assign(new Cluster(genesis, deps), {
      stateMachine: restoreStateMachine(state, genesis, deps),
      index: at,
      now: time,
      leaves: [...before.leaves],
      steps: [...before.steps],
      random: new Random(~seed),
    });
    let isSound = false;
    try {
      if (cluster.applyPayload(next.value.payload(at)).accepted) {
        restoreSnapshot(cluster);
        replay(cluster, { entries: steps.slice(at + 1, at + 1 + LATER_ENTRIES) });
        // A report needs a subscriber.
        for (const { name } of cluster.stateMachine.people())
          if (cluster.stateMachine.devices().length === 0) cluster.order(name, registration('reader'));
        // Cluster time is zero until the first stamp, and no report is older than the genesis.
        const month = monthOfTai(time === 0n ? genesis.createdAt : taiNs(time));
        passMonth(cluster);
        restoreSnapshot(cluster);
        for (const kind of wordNotices(cluster, before.leaves.length)) tally.notices.add(kind);
        tally.reports += await makeReports(cluster, buildIndex(cluster), month);
        isSound = true;
      }
    } catch (error) {
      const { stack = '' } = asError(error);
      const place = stack.slice(stack.indexOf('\n    at '));
      if (!tally.failures.has(place))
        tally.failures.set(place, `${title}, with ${next.value.title}: ${stack}`);
    }
    tally.tried += 1;
    tally.accepted += Number(isSound);
    next = variants.next(isSound);
  }
}

/** Deadlines pass, and a clock dates the end of the month. */
function passMonth(cluster: Cluster): void {
  const best = taiNs((cluster.now += 32n * DAY));
  cluster.propose(cluster.stateMachine.membership().current.members[0]?.id ?? '', {
    kind: 'clockTransition',
    from: 'holdover',
    to: 'synchronised',
    clock: {
      earliest: taiNs(best - MS),
      best,
      latest: taiNs(best + MS),
      epoch: 1,
      samples: 4,
      rhoPpb: 15_000,
      taiMinusUtc: 37,
      leap: 'none',
      unmonitored: true,
      peers: 'agree',
    },
  });
}
