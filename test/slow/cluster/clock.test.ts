/** Tests how a running cluster handles a silent reference, a wrong reference, a stop order and a forged order, as the TSA and the log show it. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import test from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import type { RegisteredClient } from '#lab/lab-cluster.js';
import { signAndSubmit } from '#operations/operator/submit-order.js';
import { CertificateStore } from '#sdk/index.js';
import type { Stop, TsaClient, VerdictEvent } from '#sdk/index.js';
import { durNs, NS_PER_MS } from '#base/time/types.js';
import type { CborMap, CborValue } from '#base/cbor.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { forgedSigner } from '../../support/cluster/builds/alterations.js';
import { alteredBuild } from '../../support/cluster/builds/altered-build.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { clockOf, recordsOf } from '../../support/cluster/one-node.js';
import { followReference } from '../../support/cluster/moved-reference.js';
import { TIMEOUT_MS, until } from '../../support/cluster/until.js';
import type { Clock } from '#operations/cluster-client/messages.js';

/** A tenth of a percent: without a reference, the bound of a clock grows by 1 ms a second. */
const RHO_PPB = 1_000_000;
const TAA_STOP_MS = 14;
const ms = (milliseconds: number): number => milliseconds * 1_000_000;
const POLICY: CborMap = new Map<string, CborValue>([
  [
    'audit',
    new Map<string, CborValue>([
      ['interval', ms(1000)],
      ['lease', ms(3000)],
      ['voidAfter', ms(10_000)],
    ]),
  ],
  ['taaAlarm', ms(TAA_STOP_MS)],
  ['taaStop', ms(TAA_STOP_MS)],
  // Makes an audit wait for the reference long enough to be caught by its jump.
  ['confirmBy', 'reference'],
]);

const directory = mkdtempSync(join(tmpdir(), 'taa-clock-'));
const sleep = (milliseconds: number): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, milliseconds));

let cluster: LabCluster;
let tsa: RegisteredClient;
let client: TsaClient | null = null;
const verdicts: VerdictEvent[] = [];
const stops: (Stop | null)[] = [];

test.before(async () => {
  cluster = await LabCluster.start({ directory, policy: POLICY, rhoFloorPpb: RHO_PPB });
  tsa = await cluster.register('tsa-1');
});

test.after.always(async () => {
  await client?.close();
  await (cluster as LabCluster | undefined)?.close();
  rmSync(directory, { recursive: true, force: true });
});

// ---- helpers -------------------------------------------------------------------------------------------------------

const widthNs = ({ now }: Clock): number =>
  Number(BigInt(now?.latestTaiNs ?? 0) - BigInt(now?.earliestTaiNs ?? 0));

async function ofType(node: string, type: string): Promise<readonly CborMap[]> {
  return (await recordsOf(cluster, node)).filter((record) => record.get('type') === type);
}

async function leafOf(type: string, fits: (record: CborMap) => boolean): Promise<CborMap> {
  let found: CborMap | undefined;
  await until(`a record ${type}`, async () => {
    found = (await ofType('tokyo', type)).find(fits);
    return found !== undefined;
  });
  return found as CborMap;
}

const allClocksAre = (state: RegExp): Promise<unknown> =>
  until(`every clock to be ${state.source}`, async () => {
    const clocks = await Promise.all(cluster.names.map((name) => clockOf(cluster, name)));
    return clocks.every((clock) => state.test(clock.state ?? ''));
  });

function startTsa(): TsaClient {
  const started = cluster.connectTsa(tsa, { auditEveryNs: 150n * NS_PER_MS, clock: cluster.hostClock() });
  started.on('verdict', (verdict) => verdicts.push(verdict));
  started.on('stop', (stop) => stops.push(stop));
  return started;
}

function interlockOf(of: TsaClient | null): string {
  const interlock = of?.state().interlock;
  if (interlock === undefined) return 'absent';
  return interlock.open ? 'open' : interlock.code;
}

// ---- the stories ---------------------------------------------------------------------------------------------------

test.serial('TAA − reference is measured and recorded by every node without any TSA', async (t) => {
  for (const name of cluster.names) {
    const host = await leafOf(
      'clockComparison',
      (candidate) => candidate.get('node') === name && candidate.get('source') === 'host clock',
    );
    t.is(host.get('role'), 'monitor', 'the clock of the host is compared, and steers nothing');
    const record = await leafOf(
      'clockComparison',
      (candidate) => candidate.get('node') === name && candidate.get('source') === 'laboratory reference',
    );
    t.is(record.get('role'), 'reference');
    t.true(Math.abs(Number(record.get('offset'))) < ms(100), 'a loopback away');
    t.true(Number(record.get('uncertainty')) > 0);
    t.true(Number(record.get('delay')) > 0);
  }
  t.is((await ofType('tokyo', 'sessionOpened')).length, 0, 'nobody asked');
});

test.serial(
  'a reference that stops: the bound grows by ρ, at the limit nobody is measured; it resumes after',
  async (t) => {
    client = startTsa();
    await client.permitted(TIMEOUT_MS);
    await cluster.reference.stop();
    await until('holdover', async () => (await clockOf(cluster, 'tokyo')).state === 'holdover');
    const earlier = await clockOf(cluster, 'tokyo');
    await sleep(3_000);
    const later = await clockOf(cluster, 'tokyo');
    const elapsed = Number(BigInt(later.now?.bestTaiNs ?? 0) - BigInt(earlier.now?.bestTaiNs ?? 0));
    const growth = ((widthNs(later) - widthNs(earlier)) / elapsed) * 1e9;
    t.log(`the width grew by ${growth.toFixed(0)} ppb of the time, ρ is ${later.rhoPpb} ppb on either side`);
    t.true(Number(later.rhoPpb) >= RHO_PPB);
    t.true(growth > 1.9 * RHO_PPB && growth < 2.2 * Number(later.rhoPpb), `${growth}`);
    const refusedSince = verdicts.length;
    const refusal = (): VerdictEvent | undefined =>
      verdicts.slice(refusedSince).find(({ outcome }) => outcome.reason === 'CLOCK_OUT_OF_TOLERANCE');
    await until('a refusal', () => refusal() !== undefined);
    // Each bound has grown from that node's own last samples, so another node's may be much narrower.
    t.true(widthNs(await clockOf(cluster, refusal()?.node ?? '')) / 2 > ms(TAA_STOP_MS) - ms(5));
    await until('the end of the lease', () => interlockOf(client) !== 'open');
    await allClocksAre(/outOfTolerance/);
    for (const name of cluster.names)
      t.is(Number((await clockOf(cluster, name)).holdLimitNs), ms(TAA_STOP_MS));
    await leafOf('notice', (record) => record.get('kind') === 'clockOut');
    await cluster.reference.start();
    await allClocksAre(/^synchronised/);
    await client.permitted(TIMEOUT_MS);
    t.is(interlockOf(client), 'open');
    await leafOf('clockHoldover', (record) => Number(record.get('halfWidth')) <= ms(TAA_STOP_MS));
    for (const name of cluster.names)
      t.false((await leafOf('clockOutage', (record) => record.get('node') === name)).get('contradicted'));
  },
);

test.serial(
  'a reference that moves by 200 ms ends the epoch on every node, and what was not issued is voided',
  async (t) => {
    const epochs = new Map<string, number>();
    for (const name of cluster.names) epochs.set(name, Number((await clockOf(cluster, name)).epoch));
    const newest = async (): Promise<number> =>
      Math.max(...(await ofType('tokyo', 'measurement')).map((record) => Number(record.get('sequence'))));
    // While the reference is silent, no sample can confirm a measurement, so the next one is sure to wait.
    await cluster.reference.stop();
    await sleep(500);
    const confirmed = await newest();
    // An inconclusive one waits for nothing.
    await leafOf(
      'measurement',
      (record) =>
        Number(record.get('sequence')) > confirmed &&
        (record.get('judgement') as CborMap).get('verdict') === 'pass',
    );
    cluster.jumpReference(200n * NS_PER_MS);
    await cluster.reference.start();
    for (const name of cluster.names) {
      const record = await leafOf(
        'clockTransition',
        (candidate) => candidate.get('node') === name && candidate.get('reason') === 'referenceJumped',
      );
      const clock = record.get('clock') as CborMap;
      t.true(Number(clock.get('epoch')) > (epochs.get(name) as number), `${name}: the epoch grew`);
    }
    // The node voids the audits of the old epoch, and so does the record of the clock's stop. Either may be committed first.
    const reasons: unknown[] = ['CLOCK_DISRUPTED', 'CLOCK_OUT_OF_TOLERANCE'];
    const voided = await leafOf(
      'voided',
      (record) => reasons.includes(record.get('reason')) && Number(record.get('sequence')) > confirmed,
    );
    t.is(voided.get('device'), tsa.device);
    const certified = (await ofType('tokyo', 'certificate')).filter(
      (record) => record.get('sequence') === voided.get('sequence'),
    );
    t.deepEqual(certified, [], 'it never becomes a certificate');
  },
);

test.serial(
  'no clock follows that jump, also after kill -9, until a release says whether the earlier time was right',
  async (t) => {
    const waits = async (name: string): Promise<boolean> =>
      (await clockOf(cluster, name)).referenceJumpNs !== 0n;
    for (const name of cluster.names) await until(`${name} to wait`, () => waits(name));
    const memory = join(cluster.dataDirectory('tokyo'), 'clock', 'memory');
    await until('the jump in the memory', () => readFileSync(memory, 'utf8').includes('"byNs"'));
    await cluster.process('tokyo').kill();
    cluster.launch('tokyo');
    await until('tokyo to wait again', () => waits('tokyo'));
    const taactl = commandLine(cluster);
    await until('the alarm', async () =>
      /CLOCK_REFERENCE_JUMPED: .*jumped by \+\d{3}/.test((await taactl('status')).out),
    );
    const release = ['clock', 'release', '--node', 'tokyo', '--reason', 'compared with GNSS'];
    const unanswered = await taactl(...release);
    t.is(unanswered.code, 2);
    t.regex(unanswered.err, /Was the time that tokyo served before the jump right\?/);
    t.regex(
      (await taactl(...release, '--earlier-time', 'wrong')).out,
      /taactl doubt add --faulty-node tokyo/,
    );
    await leafOf(
      'clockRelease',
      (record) => record.get('reason') === 'compared with GNSS; the earlier time was wrong',
    );
    await followReference(cluster);
  },
);

test.serial(
  'a stop order reaches a live TSA, is acknowledged, survives its restart; a release and a new pass reopen',
  async (t) => {
    const { administrator } = cluster.files;
    await client?.permitted(TIMEOUT_MS);
    t.is(interlockOf(client), 'open');
    const order = await signAndSubmit(cluster.operator, administrator, {
      command: 'stopClient',
      device: tsa.device,
      reason: 'suspected clock fault',
    });
    await until('the stop', () => interlockOf(client) === 'STOPPED');
    t.is(stops.at(-1)?.order, order.leaf);
    t.throws(() => client?.assertMayIssue(), { message: /suspected clock fault/ });
    t.is(
      (await leafOf('stopOrder', (record) => record.get('device') === tsa.device)).get('reason'),
      'suspected clock fault',
    );
    const acknowledgement = await leafOf(
      'stopAcknowledgement',
      (record) => record.get('device') === tsa.device,
    );
    t.is(acknowledgement.get('order'), order.leaf);
    t.true((acknowledgement.get('signature') as Uint8Array).length > 0);

    await client?.close();
    client = startTsa();
    t.is(interlockOf(client), 'STOPPED', 'from its own disk, before any node was reached');
    await until('a session', () => client?.state().connection.kind === 'connected');
    await sleep(1_000);
    t.is(interlockOf(client), 'STOPPED');

    const releaseKeepsSession = async (): Promise<boolean> => {
      await until('a session', () => client?.state().connection.kind === 'connected');
      stops.length = 0;
      const connection = client?.state().connection;
      await signAndSubmit(cluster.operator, administrator, {
        command: 'releaseClient',
        device: tsa.device,
        reason: 'the fault was found',
      });
      await until('the release', () => stops.includes(null));
      return isDeepStrictEqual(client?.state().connection, connection);
    };
    let isKept = await releaseKeepsSession();
    // A TSA rightly leaves a node that stands still, and such a release shows nothing about a live session.
    for (let again = 0; again < 2 && !isKept; again++) {
      await signAndSubmit(cluster.operator, administrator, {
        command: 'stopClient',
        device: tsa.device,
        reason: 'suspected again',
      });
      await until('the next stop', () => interlockOf(client) === 'STOPPED');
      isKept = await releaseKeepsSession();
    }
    t.true(isKept, 'told in the live session');
    await client.permitted(TIMEOUT_MS);
    t.is((await leafOf('stopRelease', () => true)).get('order'), order.leaf, 'the released order is named');
  },
);

test.serial('a certificate that the TSA never stored comes with the next one', async (t) => {
  await client?.close();
  const store = new CertificateStore(join(directory, 'clients', tsa.name, 'store'));
  const stored = (): readonly number[] => [...store.list()].map(({ sequence }) => sequence);
  const before = stored();
  const lost = [...store.list()].at(-1);
  rmSync(lost?.file ?? '');
  client = startTsa();
  await until('the lost certificate', () => stored().includes(lost?.sequence ?? 0));
  // It may also fetch an earlier one that was on its way when the TSA was closed.
  const kept = stored().filter((sequence) => before.includes(sequence));
  t.deepEqual(kept, before);
});

test.serial(
  'a taaStop that stops every clock holds after a restart, and an order can raise it again',
  async (t) => {
    const setLimits = (basedOn: number, ns: bigint) =>
      signAndSubmit(cluster.operator, cluster.files.administrator, {
        command: 'setClusterPolicy',
        basedOn,
        change: { audit: {}, taaAlarm: durNs(ns), taaStop: durNs(ns) },
      });
    await setLimits(1, 1n);
    await allClocksAre(/outOfTolerance|acquiring/);
    await cluster.process('osaka').stop();
    cluster.launch('osaka');
    const limitOfOsaka = async (): Promise<bigint | undefined> =>
      (await clockOf(cluster, 'osaka').catch(() => null))?.holdLimitNs;
    await until('an answer', async () => (await limitOfOsaka()) !== undefined);
    t.is(await limitOfOsaka(), 1n);
    await setLimits(2, 100n * NS_PER_MS);
    await allClocksAre(/^synchronised/);
    t.is(await limitOfOsaka(), 100_000_000n);
  },
);

test.serial(
  'a node that forges an administrator’s order is refused by every node, and that is on record',
  async (t) => {
    const forger = 'fukuoka';
    const build = alteredBuild([forgedSigner]);
    try {
      await cluster.process(forger).stop();
      await cluster.startNode(forger, { program: build.taad });
      const thief = cluster.files.enrol('auditor', 'thief');
      const connection = cluster.connectTo(thief, [forger]);
      const error = await t.throwsAsync(
        signAndSubmit(connection, thief, { command: 'stopClient', device: tsa.device, reason: 'malice' }),
        { instanceOf: RpcError },
      );
      connection.close();
      t.regex(error.message, /SIGNATURE_INVALID/);
      for (const name of cluster.names) {
        let refused: CborMap | undefined;
        await until(`the refusal in the log of ${name}`, async () => {
          refused = (await ofType(name, 'refused')).find(
            (record) => record.get('reason') === 'SIGNATURE_INVALID',
          );
          return refused !== undefined;
        });
        t.is(refused?.get('node'), forger);
      }
      const { value } = await cluster.operator.call('ListClients', {});
      t.deepEqual(
        value.clients.map(({ stopped }) => stopped),
        [false],
      );
    } finally {
      build.remove();
    }
  },
);
