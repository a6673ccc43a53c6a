/** Tests which devices a node reports for flooding the ledger with records, on virtual time. The policy has one audit a minute. */

import test, { type ExecutionContext } from 'ava';
import { encode, type CborObject } from '#base/cbor.js';
import { FindingBoard } from '#node/runtime/findings/board.js';
import { RecordFloodMonitor } from '#node/runtime/monitors/record-floods.js';
import type { NodeCore } from '#node/core/node.js';
import { durNs, HOUR } from '#base/time/types.js';
import { Cluster, S } from '../../../../support/state-machine/cluster.js';

const PERIOD = 30n * S;
const AUDIT = [{ type: 'measurement' }, { type: 'confirmation' }, { type: 'certificate' }];
const SESSION = [{ type: 'sessionOpened' }, { type: 'sessionClosed' }];

function watch(t: ExecutionContext) {
  const cluster = new Cluster();
  const device = cluster.device('noisy');
  const sound = cluster.device('sound');
  const leaves: Uint8Array[] = [];
  const journal: string[] = [];
  const impairments: string[] = [];
  let mono = 0n;
  const core = {
    stateMachine: cluster.stateMachine,
    clusterTimeNow: cluster.now,
    impairments: () => impairments,
    options: { environment: { mono: () => mono } },
    ledger: {
      size: 0,
      leaves: (start: number, count: number, done: (error: null, found: Uint8Array[]) => void) =>
        done(null, leaves.slice(start, start + count)),
    },
  };
  const board = new FindingBoard({ notify: ({ message }) => void journal.push(message) });
  const monitor = new RecordFloodMonitor(core as unknown as NodeCore, board);
  t.teardown(() => monitor.close());
  /** Each has about 1,000 bytes. */
  const recordsOf = (id: string, records: readonly CborObject[]) =>
    records.map((record) => encode({ ...record, device: id, rest: new Uint8Array(950) }));
  const setInterval = (interval: bigint): void => {
    const policy = { interval: durNs(interval), lease: durNs(3n * interval) };
    t.is(cluster.order('ada', { command: 'setDevicePolicy', device, policy }).reason, '');
  };
  setInterval(60n * S);
  /** In each period, the device causes these records so many times. @returns the findings at the end */
  const pass = async (
    periods: number,
    times: number,
    records: readonly CborObject[] = AUDIT,
    logged = PERIOD,
  ): Promise<string> => {
    const caused = Array<Uint8Array[]>(times).fill(recordsOf(device, records)).flat();
    for (let period = 0; period < periods; period++) {
      core.ledger.size = leaves.push(...caused, ...recordsOf(sound, AUDIT));
      mono += PERIOD;
      core.clusterTimeNow += logged;
      await monitor.check();
    }
    return board.shown.map(({ message }) => message).join('\n');
  };
  return { pass, setInterval, journal, impairments };
}

test('a device with ten audits a second is named with the bytes of a year, until it has calmed down', async (t) => {
  const { pass, journal } = watch(t);
  await pass(1, 20);
  t.is(await pass(1, 300), '');
  // 30 records a second are 946 million a year.
  t.regex(
    await pass(1, 300),
    /^DEVICE_FILLS_LEDGER: \S+\/noisy causes about 110000 records an hour, where its policy implies 180\. .* 190 GB on every node, and 980 GB in every backup.*auditEveryNs.*$/,
  );
  await pass(10, 270);
  t.is(journal.length, 1);
  t.is(await pass(20, 1), '');
});

test('a device that keeps connecting is named, also while cluster time stands still', async (t) => {
  t.regex(await watch(t).pass(6, 30, SESSION, 0n), /7200 records an hour.*keeps connecting/);
});

test('a policy that allows the pace ends the finding about a flood at once', async (t) => {
  const { pass, setInterval } = watch(t);
  t.regex(await pass(20, 6), /noisy/);
  setInterval(5n * S);
  t.is(await pass(1, 6), '');
});

for (const [what, ...flow] of [
  ['eight programs of one device', 40, 4],
  ['a few minutes of repeated audits', 6, 10],
  ['token lists', 5, 500, [{ type: 'tokenList' }]],
  ['acknowledgements of many notices', 5, 500, [{ type: 'noticeAcknowledgement' }]],
  ['orders of people', 5, 500, [{ type: 'doubtAdded', signer: 'ada' }]],
  ['hours of audits with which a node catches up', 5, 300, AUDIT, 5n * HOUR],
] as [string, ...Parameters<ReturnType<typeof watch>['pass']>][])
  test(`${what} are no flood of records`, async (t) => {
    t.is(await watch(t).pass(...flow), '');
  });

test('restarts of a device that is audited hourly are no flood of records', async (t) => {
  const { pass, setInterval } = watch(t);
  setInterval(HOUR);
  t.is(await pass(5, 1, [...SESSION, ...AUDIT]), '');
});

test('a node that cannot serve names a device for its audits, but not for connecting again and again', async (t) => {
  const { pass, impairments } = watch(t);
  impairments.push('CLOCK_QUARANTINED');
  t.is(await pass(6, 30, SESSION), '');
  t.regex(await pass(3, 300), /noisy/);
});
