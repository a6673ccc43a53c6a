/** Simulates the loss of every site, and the recovery from a backup. */

import { activeStaff } from '#state-machine/orders/release-held.js';
import { equalBytes } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { lostReports } from '#operations/procedures/recovery/lost-reports.js';
import type { Doubt } from '#evidence/doubts/doubt.js';
import { listedDoubts } from '#evidence/doubts/proposals.js';
import { taiNs } from '#base/time/types.js';
import { MS, S } from '../../simulation/units.js';
import { reason } from '../cluster.js';
import { ALWAYS } from '../oracle/facts.js';
import type { Story } from '../timeline.js';
import type { World } from '../world.js';
import { report, stealUnit } from './thefts.js';

export function* recovery(world: World): Story {
  const { cluster, time, prng, facts } = world;
  const backup = cluster.backUp();
  const backupAt = time.now;
  world.disturb({ from: backupAt, to: Infinity });
  if (prng.chance(0.6)) {
    world.disturb(ALWAYS);
    yield* stealUnit(world, prng.pick(world.hosts).unit, true);
  }
  yield world.intervals(0, 2);
  const hasCopy = prng.chance(0.8);
  const isReviewed = prng.chance(0.7);
  const copiedAt = hasCopy ? time.now - 100 * MS : backupAt - S;
  const copy = hasCopy
    ? [...listedDoubts(cluster.stateMachine.doubts(), cluster.stateMachine.stateMachineVersion())]
    : [];
  for (const node of cluster.nodes) cluster.kill(node);
  const destroyedAt = time.now;
  const endObstacle = facts.obstruct('nodeDown', null);
  time.trace('every site is lost');
  yield world.intervals(0, 1);
  // Until people have reviewed the recovery, no lost report excuses a Yes.
  facts.loseRecords(backupAt, isReviewed ? copiedAt : Infinity, destroyedAt);
  for (const device of world.devices) facts.add({ kind: 'held', at: time.now, device });
  // A TSA keeps a stop whose record is lost, and gets no session until people enter it again. These people never do.
  for (const host of world.hosts) {
    const last = facts.events.findLast(
      ({ kind, device }) => device === host.device && (kind === 'stopped' || kind === 'released'),
    );
    if (host.installation.disk.stop.kind === 'stop' && last?.lostAt !== undefined)
      facts.obstruct('disconnected', host);
  }
  // A held device gets no session.
  const endHold = facts.obstruct('disconnected', null);
  yield* cluster.recover(backup);
  endObstacle();
  for (const { sdk } of world.allHosts)
    sdk?.handle({ kind: 'nodesChanged', nodes: [...cluster.sites.keys()] });
  if (isReviewed) {
    yield* review(world, copy);
    endHold();
  } else world.disturb(ALWAYS);
}

/** As `taactl recovery review` and `release` do. @param doubts from the newest doubts files that people have */
function* review(world: World, doubts: readonly Doubt[]): Story {
  const { cluster, facts } = world;
  const { stateMachine } = cluster;
  for (const lost of lostReports({ doubts, keys: [] }, { doubts: stateMachine.doubts().doubts, keys: [] })) {
    if (lost.kind === 'doubt') yield* cluster.order(lost.order);
    else
      for (const theft of facts.thefts)
        if (theft.order && equalBytes(sha256(theft.order.spki), lost.key))
          yield* report(world, theft, theft.order);
  }
  const accepted = (): void => {
    for (const device of world.devices) facts.add({ kind: 'holdReleased', at: world.time.now, device });
  };
  yield* cluster.order(
    {
      command: 'releaseHeld',
      recoveredAt: stateMachine.recoveries().at(-1)?.at ?? taiNs(0n),
      devices: world.devices,
      staff: activeStaff(stateMachine.people()),
      reason,
    },
    { accepted },
  );
}
