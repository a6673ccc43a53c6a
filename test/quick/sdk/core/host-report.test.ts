/** Tests how a TSA reports that its own clock is wrong: in the report that accompanies its readings, and as a fault after its machine was paused. */

import test from 'ava';
import { hostReportOfReadings } from '#evidence/host-report.js';
import { rarelyAudited } from '../../../support/sdk/scene.js';
import {
  MS,
  S,
  VirtualCluster,
  VirtualTsa,
  run,
  type ClientOptions,
} from '../../../support/sdk/virtual-cluster.js';

const THREE_SITES = ['n1', 'n2', 'n3'];
const PLAIN = Uint8Array.of(1);
const RECORDING = Uint8Array.of(2);

function sites(names: readonly string[], options: ClientOptions = {}) {
  const cluster = new VirtualCluster([...names]);
  cluster.policy = rarelyAudited;
  for (const node of cluster.nodes.values()) node.takesHostReport = true;
  const reports = () =>
    cluster
      .node('n1')
      .heard.flatMap((message) =>
        message.kind === 'signedReadings' ? [hostReportOfReadings(message.statement)] : [],
      );
  return { cluster, reports, tsa: new VirtualTsa(cluster, options) };
}

test('a TSA with a right clock signs its uptime and admits nothing', (t) => {
  const { cluster, reports, tsa } = sites(THREE_SITES, { ownOffset: 0n });
  run(cluster, 2n * S);
  const [{ uptime = 0n, wrongClock } = {}] = reports().filter((report) => report !== null);
  const age = (tsa.clocks().uptime ?? 0n) - uptime;
  t.true(age > 0n && age < 2n * S);
  t.is(wrongClock, undefined);
});

test('a node of an earlier version gets no report about the host', (t) => {
  const { cluster, reports } = sites(THREE_SITES);
  cluster.node('n1').takesHostReport = false;
  run(cluster, 2n * S);
  t.deepEqual(reports(), [null]);
});

for (const names of [THREE_SITES, ['n1']])
  test(`a TSA that starts 3 s behind ${names.length} sites admits that in its first audit`, (t) => {
    const { cluster, reports } = sites(names, { ownOffset: -3n * S });
    run(cluster, 2n * S);
    const { low = 0n, high = 0n } = reports()[0]?.wrongClock ?? {};
    t.true(-3n * S - 20n * MS < low && low <= -3n * S && -3n * S <= high && high < -3n * S + 20n * MS);
  });

test('a TSA admits nothing on the word of one of several sites', (t) => {
  const { cluster, reports } = sites(THREE_SITES, { ownOffset: 0n });
  cluster.node('n1').clockError = 3n * S;
  for (const name of ['n2', 'n3']) cluster.node(name).unreachable = true;
  run(cluster, 10n * S);
  t.deepEqual([...new Set(reports().map((report) => report?.wrongClock))], [undefined]);
});

function paused(names: readonly string[], registered: readonly Uint8Array[], pause = 60n * S) {
  const { cluster, tsa } = sites(names);
  const tokenLog = { rate: 100, burst: 100, units: [RECORDING] };
  for (const node of cluster.nodes.values())
    node.deviceState = { takesWrongTokens: true, registered, tokenLog };
  run(cluster, 25n * S);
  const resumed = cluster.truth;
  tsa.pause(pause);
  let lastWritten = resumed;
  for (; tsa.state === 'open' && (tsa.servedError ?? 0n) < -pause / 2n; run(cluster, 10n * MS))
    lastWritten = cluster.truth - pause;
  run(cluster, 10n * S);
  return { tsa, resumed, lastWritten, faults: cluster.reports.filter((one) => one.report === 'tokenFault') };
}

for (const names of [THREE_SITES, ['n1']])
  test(`with ${names.length} sites, a pause is reported with every time that the TSA could write after it`, (t) => {
    const { tsa, faults, resumed, lastWritten } = paused(names, [PLAIN, RECORDING]);
    const [{ at, from, until, offset } = { at: 0n, from: 0n, until: 0n, offset: 0n }] = faults;
    t.true(resumed - 30n * S < from && from <= resumed);
    t.true(lastWritten <= until && until < lastWritten + 4n * S);
    t.is(offset / S, -59n);
    t.true(until < at + offset, 'the report leaves it to audits whether the clock is still wrong');
    t.deepEqual([tsa.state, tsa.errors()], ['open', ['CLOCK_JUMPED']]);
  });

test('a pause is not reported if every unit records its tokens', (t) => {
  t.deepEqual(paused(THREE_SITES, [RECORDING]).faults, []);
});

test('a pause within the limit is not reported', (t) => {
  t.deepEqual(paused(THREE_SITES, [PLAIN], 200n * MS).faults, []);
});
