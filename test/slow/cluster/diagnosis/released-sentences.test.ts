/**
 * The monitors of release 0.11.0 and today's meet the same faults. What is read from the released sentences must be what today's monitors
 * state as fields. Today's sentences must read the same too, because released programs still decide by them.
 */

import test from 'ava';
import type * as historyModule from '#node/runtime/monitors/history-copies.js';
import type * as linksModule from '#node/runtime/monitors/links.js';
import type * as peersModule from '#node/runtime/monitors/peers.js';
import type * as serviceModule from '#node/runtime/monitors/service.js';
import type * as doubtsModule from '#node/runtime/backends/doubts.js';
import type * as alarmModule from '#node/core/health/check-alarm.js';
import type * as wordsModule from '#platform/wire/missing-history.js';
import type * as errorModule from '#platform/wire/rpc-error.js';
import { encodeFacts, type NodeWarning } from '#platform/wire/facts/findings.js';
import {
  readOlderError,
  readOlderFinding,
  readOlderLinkFault,
  readOlderShutDowns,
} from '#platform/wire/facts/older-nodes.js';
import { OPEN_END } from '#evidence/doubts/doubt.js';
import { importFrom } from '../../../support/cluster/builds/other-builds.js';
import { RELEASE_0_11, releasedProgram } from '../../../support/cluster/builds/released-program.js';
import { LeaseWorld, WatchingNode } from '../../../support/diagnosis/lease-world.js';

type Load = <Module>(path: string) => Promise<Module>;

const released: Load = async (path) =>
  importFrom((await releasedProgram(RELEASE_0_11)).directory, `src/${path}.js`);
const today: Load = (path) => importFrom(process.cwd(), `src/${path}.js`);
const logger = { notify: () => undefined };

/** A released monitor gives plain sentences. */
const sentenceOf = (warning: NodeWarning | string): string =>
  typeof warning === 'string' ? warning : warning.message;

async function linkFaults(load: Load) {
  const { LinkMonitor } = await load<typeof linksModule>('node/runtime/monitors/links');
  const shared = new Map<string, readonly string[]>();
  const connections = new Map([['b', false]]);
  const monitor = new LinkMonitor({
    node: 'a',
    connections: () => connections,
    send: () => true,
    sharedNames: () => shared,
    logger,
  });
  monitor.close();
  let receive: (from: string, kind: 'linkProbe', bytes: Uint8Array) => void = () => undefined;
  monitor.attach({ onMessage: (handler) => void (receive = handler) })(() => undefined);
  const after = (isConnected: boolean, silent = false) => {
    connections.set('b', isConnected);
    for (let check = 0; check < 4; check += 1) monitor.check();
    if (isConnected) receive('b', 'linkProbe', new Uint8Array(4_096));
    return monitor.statuses([{ name: 'b', silent, answered: 1 }]);
  };
  const statuses = [...after(false), ...after(true, true)];
  const small = sentenceOf(monitor.describe({ from: 'b', to: 'a', passesSmallMessages: true }));
  for (const isConnected of [false, true, false, true]) after(isConnected);
  statuses.push(...after(false));
  shared.set('b', ['192.0.2.1:7401', '192.0.2.9:7401']);
  statuses.push(...after(false));
  return { statuses, small };
}

test('the fault of a link is read from the sentence of a released node', async (t) => {
  const kinds = ['passesNothing', 'silentClock', 'unsteady', 'sharedName'];
  t.deepEqual(
    (await linkFaults(today)).statuses.map(({ fault }) => fault),
    kinds,
  );
  for (const load of [released, today]) {
    const { statuses, small } = await linkFaults(load);
    t.deepEqual(
      statuses.map(({ problem }) => readOlderLinkFault(problem)),
      kinds,
    );
    t.deepEqual(readOlderFinding(small), { code: '', peer: 'b', kind: 'losesLargeMessages' });
  }
});

async function peerWarnings(load: Load): Promise<readonly NodeWarning[]> {
  const { PeerMonitor } = await load<typeof peersModule>('node/runtime/monitors/peers');
  const { RpcError } = await load<typeof errorModule>('platform/wire/rpc-error');
  const errors = [
    RpcError.from({
      code: 14,
      details: 'No connection established. Last error: connect ECONNREFUSED 192.0.2.1:7401',
    }),
    new RpcError('SHUTTING_DOWN'),
    RpcError.from({ code: 14, details: 'No connection established. Last error: certificate has expired' }),
    new RpcError('IDENTITY_NOT_ACCEPTED', 'its key is unknown'),
  ];
  let now = 0;
  const monitor = new PeerMonitor(
    () => errors.map((_, i) => `n${i}`),
    logger,
    () => now,
  );
  monitor.close();
  for (const [i, error] of errors.entries())
    monitor.onEvent({ kind: 'lost', peer: `n${i}`, lane: 'control', wasOpen: false, error });
  now = 60_000;
  monitor.check();
  return monitor.warnings;
}

async function doubtWarnings(load: Load): Promise<readonly NodeWarning[]> {
  const { NodeDoubtsBackend } = await load<typeof doubtsModule>('node/runtime/backends/doubts');
  const lasting = { until: OPEN_END };
  const known = {
    unknownUntil: 1n,
    lacksClockHistory: true,
    awaitsReview: true,
    proposed: [{}],
    doubts: [lasting],
  };
  return Reflect.get(NodeDoubtsBackend.prototype, 'warnings', { known: () => known });
}

async function codedWarnings(load: Load): Promise<readonly NodeWarning[]> {
  const { CheckAlarm } = await load<typeof alarmModule>('node/core/health/check-alarm');
  const alarm = new CheckAlarm('DISK_SLOW', logger);
  alarm.update('it is slow');
  return alarm.warnings;
}

for (const [what, warningsOf, kinds] of [
  ['a silent peer', peerWarnings, ['unheard', 'unheard', 'refused', 'refused']],
  ['doubts', doubtWarnings, ['notEntered', '', 'notReviewed', 'proposed', 'lasting']],
  ['a repeated check', codedWarnings, ['']],
] as const)
  test(`the facts about ${what} are read from the warnings of a released node`, async (t) => {
    const facts = (await warningsOf(today)).map(encodeFacts);
    t.deepEqual(
      facts.map(({ kind }) => kind),
      [...kinds],
    );
    for (const load of [released, today])
      t.deepEqual((await warningsOf(load)).map(sentenceOf).map(readOlderFinding), facts);
  });

test('the TSAs that were shut down are read from the notes of a released node, which names five', async (t) => {
  const { ServiceMonitor } = await released<typeof serviceModule>('node/runtime/monitors/service');
  const world = new LeaseWorld(6);
  const node = new WatchingNode(world, ServiceMonitor);
  const readAfter = (count: number) => {
    for (const tsa of world.tsas.slice(0, count)) {
      tsa.state = 'shutDown';
      node.recordShutDown(tsa);
    }
    for (let second = 0; second < 6; second += 1) world.passSecond();
    return readOlderShutDowns(node.board.shown);
  };
  t.like(readAfter(2), { tsas: ['tsa-0', 'tsa-1'], hasUnnamed: false });
  t.like(readAfter(6), { tsas: { length: 5 }, hasUnnamed: true });
});

test('what a node lacks of the history is read from the refusal of a released node', async (t) => {
  for (const load of [released, today]) {
    const { stillFetching } = await load<typeof historyModule>('node/runtime/monitors/history-copies');
    const { buildingIndex } = await load<typeof wordsModule>('platform/wire/missing-history');
    const refusalWith = (progress: object | null) =>
      stillFetching({ catchUp: { progress } } as Parameters<typeof stillFetching>[0]);
    const details = [
      refusalWith(null).detail,
      refusalWith({ hasSource: false }).detail,
      buildingIndex(7, 900),
    ];
    t.deepEqual(
      details.map((detail) => readOlderError('CATCHING_UP', detail).missingHistory),
      [{ kind: 'fetching' }, { kind: 'noSource' }, { kind: 'indexing', read: 7, size: 900 }],
    );
  }
});
