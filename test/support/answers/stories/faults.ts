/**
 * Holds the table of accidents and attacks that a simulation can contain. Any of them can overlap in time, unless they act on the same
 * thing, such as the clocks or the units.
 */

import type { Fault } from '../description.js';
import type { Story } from '../timeline.js';
import type { World } from '../world.js';
import { droppedFailures, falseReference, lyingNode, unprobedForDays, wrongClock } from './clocks.js';
import * as hosts from './hosts.js';
import * as outages from './outages.js';
import { recovery } from './recovery.js';
import { clockOutage } from './frozen-time.js';
import * as thefts from './thefts.js';
import { expiredUnit, foreignDevice, removedUnit, unregisteredUnit } from './units.js';
import { voidingByNode, voidingByTsa } from './voiding.js';

type Plot = (world: World) => Story;

/** Honest tokens may lose their Yes while it runs. */
const disturbing = (plot: Plot): Plot =>
  function* (world) {
    const from = world.time.now;
    yield* plot(world);
    world.disturb({ from, to: world.time.now });
  };

const inTurn =
  (subject: Parameters<World['inTurn']>[0], plot: Plot): Plot =>
  (world) =>
    world.inTurn(subject, plot(world));

const hostClock = inTurn('clocks', (world) => wrongClock(world, 'host'));

export const faults: Readonly<Record<Fault, Plot>> = {
  hostClock,
  tsaClock: inTurn('clocks', (world) => wrongClock(world, 'tsa')),
  manyFailures: hostClock,
  unprobedForDays,
  falseReference,
  droppedFailures: inTurn('clocks', droppedFailures),
  lyingNode: inTurn('nodes', inTurn('clocks', lyingNode)),
  pause: inTurn('clocks', hosts.pause),
  pauseInOutage: inTurn('clocks', hosts.pauseInOutage),
  pauseBeforeKill: inTurn('clocks', hosts.pauseBeforeKill),
  pauseBeforeReboot: inTurn('clocks', hosts.pauseBeforeReboot),
  pauseBeforeStall: inTurn('clocks', hosts.pauseBeforeStall),
  slewedPause: inTurn('clocks', hosts.slewedPause),
  wrongBoot: inTurn('clocks', hosts.wrongBoot),
  standby: hosts.standby,
  wrongJoin: inTurn('units', inTurn('clocks', hosts.wrongJoin)),
  slowLink: inTurn('clocks', hosts.slowLink),
  cachedToken: hosts.cachedToken,
  earlyDoubts: inTurn('clocks', hosts.earlyDoubts),
  heldConnection: disturbing(outages.heldConnection),
  heldAfterWelcome: disturbing(outages.heldAfterWelcome),
  outage: disturbing(outages.outage),
  restoredHost: disturbing(outages.restoredHost),
  refusal: outages.refusal,
  slowSignatures: outages.slowSignatures,
  withheldLists: outages.withheldLists,
  pastGate: outages.pastGate,
  newUrl: inTurn('nodes', outages.newUrl),
  partition: inTurn('nodes', disturbing(outages.partition)),
  nodeRestart: inTurn('nodes', disturbing(outages.nodeRestart)),
  stop: inTurn('stops', disturbing(outages.stop)),
  stopWithoutQuorum: inTurn('nodes', inTurn('stops', disturbing(outages.stopWithoutQuorum))),
  unregisteredUnit: inTurn('units', disturbing(unregisteredUnit)),
  expiredUnit: inTurn('units', disturbing(expiredUnit)),
  removedUnit: inTurn('units', disturbing(removedUnit)),
  foreignDevice: inTurn('units', foreignDevice),
  stolenUnitKey: inTurn('units', thefts.stolenUnitKey),
  stolenSpareKey: inTurn('units', thefts.stolenSpareKey),
  stolenDeviceKey: inTurn('clocks', thefts.stolenDeviceKey),
  stolenNode: inTurn('nodes', inTurn('clocks', thefts.stolenNode)),
  *stolenHost(world) {
    world.laterStories.push(thefts.stolenHost(world));
    yield 0;
  },
  voidingByNode: inTurn('nodes', voidingByNode),
  voidingByTsa: inTurn('clocks', voidingByTsa),
  recovery: inTurn('nodes', recovery),
  clockOutage: inTurn('nodes', clockOutage),
};
