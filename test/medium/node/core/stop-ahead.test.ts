/**
 * Tests a stop order that arrives while there is no quorum. The receiving node stops the device at once and keeps the order across a restart.
 * Once a quorum returns, the order is recorded with the time at which the node acted.
 */

import type { Order } from '#state-machine/orders/index.js';
import test from 'ava';
import type { CommandResult } from '#node/core/proposing/proposals.js';
import { SPOOL_RECORDS } from '#node/core/proposing/spool.js';
import { decode, type CborMap } from '#base/cbor.js';
import type { SessionResponse } from '#platform/wire/messages.js';
import {
  CLUSTER,
  clientKey,
  makeGenesis,
  registrationOf,
  orderCommand,
} from '../../../support/simulation/genesis.js';
import { SmallCluster, type SmallNode } from '../../../support/node/core/small-cluster.js';

const S = 1_000_000_000n;
const { command: registration, device } = registrationOf('tsa');

interface Stage {
  readonly cluster: SmallCluster;
  readonly cut: SmallNode;
  readonly links: readonly string[];
  /** What the device was told of stops. */
  readonly told: SessionResponse[];
  readonly order: (act: Order, nonce: number, node?: SmallNode) => CommandResult[];
  readonly committed: (act: Order, nonce: number) => void;
}

/** A follower that a device is connected to, cut off from the others. */
function cutOff(seed: number, genesis = makeGenesis(3)): Stage {
  const cluster = new SmallCluster(seed, {}, genesis);
  const order = (act: Order, nonce: number, node = cluster.leader): CommandResult[] => {
    const answers: CommandResult[] = [];
    node?.core?.submitSigned(orderCommand(act, new Uint8Array(16).fill(nonce)), (result) =>
      answers.push(result),
    );
    return answers;
  };
  const committed = (act: Order, nonce: number): void => {
    const answers = order(act, nonce);
    cluster.until(() => answers[0]?.status === 'accepted', 10n * S, act.command);
  };
  cluster.until(() => cluster.leader !== undefined, 10n * S, 'a leader');
  cluster.run(2n * S);
  cluster.leader?.core?.submitSigned(registration, () => undefined);
  const cut = cluster.nodes.find((node) => node !== cluster.leader) as SmallNode;
  cluster.until(() => cut.core?.stateMachine.device(device) !== undefined, 10n * S, 'the registration');
  const told: SessionResponse[] = [];
  const identity = `taa://${CLUSTER}/client/tsa`;
  const caller = { identity, spki: clientKey('tsa'), address: '' };
  const peer = cut.core?.openSession(
    caller,
    (message) => told.push(message) > 0,
    () => undefined,
  );
  peer?.receive({ kind: 'hello', session: new Uint8Array(16), software: '', stopReport: { stop: null } });
  cluster.until(() => told.length === 1, 10n * S, 'a session');
  told.length = 0;
  const links = cluster.nodes.flatMap(({ id }) =>
    id === cut.id ? [] : [`${id}>${cut.id}`, `${cut.id}>${id}`],
  );
  cluster.network.cut(links);
  cluster.until(() => cut.core?.certified() === false, 10n * S, 'it knows that it is alone');
  return { cluster, cut, links, told, order, committed };
}

const stop: Order = { command: 'stopClient', device, reason: 'its clock was tampered with' };

const stopsOn = (node: SmallNode): readonly CborMap[] => {
  const found: CborMap[] = [];
  const { ledger } = node.core ?? {};
  ledger?.leaves(0, ledger.size, (_error, leaves) => {
    for (const leaf of leaves ?? []) {
      const record = decode(leaf) as CborMap;
      if (record.get('type') === 'stopOrder') found.push(record);
    }
  });
  return found;
};

test('the device is stopped at once, and the order is recorded as delayed when there is a quorum again', (t) => {
  const { cluster, cut, links, told, order } = cutOff(1);
  const answers = order(stop, 90, cut);
  t.deepEqual(told, [{ kind: 'stopOrder', order: 0, reason: stop.reason }]);
  order(stop, 91, cut);
  t.is(told.length, 1, 'once');
  cluster.run(8n * S);
  t.is(answers[0]?.status, 'unknown', 'whoever ordered it is told that it is not on record');
  cluster.network.mend(links);
  cluster.until(() => told.length > 1, 20n * S, 'the order gets its name');
  const leaf = cut.core?.stateMachine.device(device)?.stop?.leaf;
  t.deepEqual(told[1], { kind: 'stopOrder', order: leaf, reason: stop.reason } as SessionResponse);
  const [record, ...others] = stopsOn(cut);
  t.is(others.length, 0);
  t.is(record?.get('delayed'), true);
});

test('a stop that waited only a second is dated by the time at which the node acted', (t) => {
  const { cluster, cut, links, order } = cutOff(1, makeGenesis(3, 'reference', 8));
  order(stop, 90, cut);
  cluster.run(S);
  cluster.network.mend(links);
  cluster.run(3n * S);
  t.true(stopsOn(cut).some((record) => record.has('happened')));
});

test('a node that dies before it could record it does so after its restart', (t) => {
  const { cluster, cut, links, order } = cutOff(2);
  order(stop, 90, cut);
  cluster.run(3n * S);
  cluster.kill(cut);
  cluster.boot(cut);
  cluster.run(2n * S);
  cluster.network.mend(links);
  const stopped = (): boolean =>
    cluster.nodes.every(({ core }) => core?.stateMachine.device(device)?.stop != null);
  cluster.until(stopped, 20n * S, 'the order is committed');
  t.is(stopsOn(cut)[0]?.get('delayed'), true);
});

test('an order that comes when the quorum has just been lost stops the device as soon as it is clear that nobody commits it', (t) => {
  const { cluster, cut, links, told, order } = cutOff(7);
  cluster.network.mend(links);
  cluster.until(() => cut.core?.certified() === true, 10n * S, 'it hears a leader');
  cluster.run(5n * S);
  cluster.network.cut(links);
  const answers = order(stop, 90, cut);
  t.true(cut.core?.certified(), 'it does not know yet');
  cluster.until(() => answers.length > 0, 10n * S, 'an answer');
  t.is(answers[0]?.status, 'unknown');
  t.deepEqual(told, [{ kind: 'stopOrder', order: 0, reason: stop.reason }]);
  cluster.network.mend(links);
  cluster.until(() => stopsOn(cut).length === 1, 20n * S, 'the order is on record');
});

test('denials during a long outage do not crowd a stop order out of the spool', (t) => {
  const { cluster, cut, links, order } = cutOff(6);
  for (let n = 0; n < SPOOL_RECORDS; n++)
    cut.core?.denied({ identity: `stranger ${n}`, reason: 'CLIENT_NOT_REGISTERED', address: undefined });
  order(stop, 90, cut);
  cluster.run(8n * S);
  cluster.kill(cut);
  cluster.boot(cut);
  cluster.run(2n * S);
  cluster.network.mend(links);
  cluster.until(() => stopsOn(cut).length === 1, 60n * S, 'the order is on record');
  t.is(stopsOn(cut)[0]?.get('delayed'), true);
});

test('a device is released if its stop order is finally refused', (t) => {
  const { cluster, cut, links, told, order, committed } = cutOff(3);
  order(stop, 90, cut);
  t.is(told.length, 1);
  // The others have used up the statement's nonce meanwhile.
  committed({ command: 'setDevicePolicy', device, policy: {} }, 90);
  cluster.network.mend(links);
  cluster.until(() => told.length > 1, 20n * S, 'a release');
  t.deepEqual(told[1], { kind: 'stopRelease', order: 0 });
});

test('an invalid order stops no device', (t) => {
  const { cut, told, order } = cutOff(4);
  order({ command: 'releaseClient', device, reason: 'no stop' }, 90, cut);
  order({ ...stop, device: 'd-unknown' }, 91, cut);
  const forged = orderCommand(stop, new Uint8Array(16).fill(92));
  cut.core?.submitSigned({ ...forged, signature: new Uint8Array(32) }, () => undefined);
  t.deepEqual(told, []);
});
