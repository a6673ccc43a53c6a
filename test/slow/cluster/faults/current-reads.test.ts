/**
 * Tests that, straight after a restriction such as a stop is ordered at one node (Osaka), a read through another node (Tokyo) either shows
 * the restriction or is marked as possibly old. The tests never wait for replication or retry a read.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { taiFromDate } from '#base/time/leap-table.js';
import { consolePages } from '#console/pages.js';
import { startConsole } from '#console/server.js';
import { TOKEN_HEADER } from '#console/view/api.js';
import type { CertificateHolder } from '#lab/cluster-files.js';
import type { LabCluster, RegisteredClient } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { backUp } from '#node/runtime/backup/index.js';
import type { Connection } from '#operations/cluster-client/connection.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';
import { signAndSubmit } from '#operations/operator/submit-order.js';
import type { Order } from '#state-machine/orders/index.js';
import { pausedCosigning } from '../../../support/cluster/builds/alterations.js';
import { alteredBuild } from '../../../support/cluster/builds/altered-build.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { linkedCluster } from '../../../support/cluster/linked-cluster.js';
import { handLeadershipTo } from '../../../support/cluster/one-node.js';
import { until } from '../../../support/cluster/until.js';

const directory = mkdtempSync(join(tmpdir(), 'taa-current-'));
const noCosigning = join(directory, 'no-cosigning');
const build = alteredBuild([pausedCosigning]);
let linked: Awaited<ReturnType<typeof linkedCluster>>;
let cluster: LabCluster;

test.before(async () => {
  const process = { program: build.taad, environment: { TAA_TEST_NO_COSIGNING: noCosigning } };
  linked = await linkedCluster({ directory: join(directory, 'cluster'), policy: LAB_POLICY, process });
  ({ cluster } = linked);
  await Promise.all(cluster.names.map((name) => cluster.startNode(name)));
});

test.after.always(async () => {
  await linked.close();
  build.remove();
  rmSync(directory, { recursive: true, force: true });
});

interface Restriction {
  readonly order: Order;
  /** The type of its record. */
  readonly type: string;
  /** Whether the answer over gRPC shows the order. */
  readonly shows: (connection: Connection) => Promise<boolean | undefined>;
  readonly command: readonly string[];
  /** What the command prints as JSON only after the order. */
  readonly prints: RegExp;
}

function restrictionsOf(
  { device, signer: { spki } }: RegisteredClient,
  { name }: CertificateHolder,
): Restriction[] {
  const reason = `because-of-${name}`;
  const client = async (connection: Connection) =>
    (await connection.call('ListClients', { device })).value.clients[0];
  const command = ['client', 'show', device];
  const since = taiFromDate(Date.now() - 120_000);
  const end = taiFromDate(Date.now() - 60_000);
  return [
    {
      order: { command: 'addDoubt', device, since, until: end, reason },
      type: 'doubtAdded',
      shows: async (connection) =>
        (await connection.call('ListDoubts', {})).value.doubts.some(({ devices }) =>
          devices.includes(device),
        ),
      command: ['doubt', 'list'],
      prints: new RegExp(device),
    },
    {
      order: { command: 'stopClient', device, reason },
      shows: async (connection) => (await client(connection))?.stopped,
      type: 'stopOrder',
      command,
      prints: new RegExp(reason),
    },
    {
      order: {
        command: 'suspendService',
        scope: { of: 'device', name: device },
        from: null,
        until: null,
        reason,
      },
      shows: async (connection) =>
        (await connection.call('ListInterruptions', {})).value.interruptions.some(
          (one) => one.name === device,
        ),
      type: 'serviceSuspended',
      command: ['service', 'list'],
      prints: new RegExp(reason),
    },
    {
      order: { command: 'suspendCredential', device, spki, reason },
      shows: async (connection) => (await client(connection))?.keys[0]?.suspended,
      type: 'credential',
      command,
      prints: /"suspended": true/,
    },
    {
      order: { command: 'revokeCredential', device, spki, reason },
      shows: async (connection) => (await client(connection))?.keys[0]?.compromised,
      type: 'credential',
      command,
      prints: /"compromised": true/,
    },
    {
      order: { command: 'suspendPerson', name, reason },
      shows: async (connection) =>
        (await connection.call('ListPeople', {})).value.people.find((one) => one.name === name)?.suspended,
      type: 'person',
      command: ['person', 'list'],
      prints: new RegExp(`"${name}"[^}]*"suspended": true`),
    },
  ];
}

/** A reader with these endpoints, who always tries Tokyo first. */
async function readerAt(t: ExecutionContext, nodes: readonly string[], holder = cluster.files.administrator) {
  const direct = cluster.connectTo(holder, nodes);
  const ofConsole = cluster.connectTo(holder, nodes);
  const running = await startConsole({
    connected: { ...cluster.access, connection: ofConsole },
    pages: consolePages(undefined),
    port: 0,
    terminal: { confirm: () => Promise.resolve() },
  });
  t.teardown(async () => {
    await running.close();
    for (const each of [direct, ofConsole]) each.close();
  });
  const [origin = '', token = ''] = running.address.split('/#token=');
  const taactl = commandLine(cluster, {
    holder,
    ports: new Map([...cluster.ports].filter(([node]) => nodes.includes(node))),
  });
  const said = (isShown: boolean | undefined, isMarked: boolean): string =>
    `${isShown ? 'shown' : 'missing'}${isMarked ? ', marked' : ''}`;
  const overGrpc = async (shows: Restriction['shows']): Promise<string> => {
    const connection = direct.forTask();
    return said(await shows(connection), connection.possiblyOld !== null);
  };
  const withTaactl = async ({ command, prints }: Restriction): Promise<string> => {
    const { code, out, err } = await taactl(...command, '-o', 'json');
    return code === 0 ? said(prints.test(out), /tokyo\s+cannot\s+prove/.test(err)) : err;
  };
  const inConsole = async (type: string, leaf: number): Promise<string> => {
    const request = {
      method: 'POST',
      headers: { origin, [TOKEN_HEADER]: token },
      body: JSON.stringify({ type, device: '', node: '', person: '', until: '', end: 0 }),
    };
    const text = await (await fetch(`${origin}/api/log/find`, request)).text();
    return text.startsWith('{"answer"')
      ? said(text.includes(`"leaf":${leaf},`), text.includes('"possiblyOld"'))
      : text;
  };
  const read = async (restriction: Restriction, leaf: number) => {
    for (const each of [direct, ofConsole]) each.preferNode('tokyo');
    const [checkpoint, ...lists] = await Promise.all([
      overGrpc(async (connection) => (await openLog(connection).checkpoint()).size > leaf),
      ...[overGrpc(restriction.shows), withTaactl(restriction), inConsole(restriction.type, leaf)],
    ]);
    return { checkpoint, lists };
  };
  return { taactl, read };
}

test.serial('an election causes no warning and no failed publication', async (t) => {
  t.timeout(600_000);
  const { device } = await cluster.register('public');
  await cluster.order({ command: 'setCoverage', device, choice: 'public', reason: 'agreed' });
  const taactl = commandLine(cluster);
  await handLeadershipTo(cluster, 'osaka');
  await cluster.process('osaka').kill();
  const ran = await Promise.all([
    taactl('person', 'list'),
    taactl('coverage', 'publish', '--out', join(directory, 'site')),
  ]);
  for (const each of ran) t.like(each, { code: 0, err: '' });
  t.regex(ran[1].out, /^public /m);
  await cluster.startNode('osaka');
});

const cutOff = (): void => linked.linksOf('tokyo').forEach((link) => link.cut());

const scenes: readonly {
  name: string;
  leader?: string;
  begin?: () => void;
  isCutOff?: true;
  cannotCosign?: true;
}[] = [
  { name: 'a healthy follower' },
  { name: 'a lagging follower', begin: () => linked.linksOf('tokyo').forEach((link) => link.delay(60)) },
  { name: 'a follower that is cut off', begin: cutOff, isCutOff: true },
  { name: 'a leader that is cut off', leader: 'tokyo', begin: cutOff, isCutOff: true },
  { name: 'a quorum that cannot cosign', begin: () => writeFileSync(noCosigning, ''), cannotCosign: true },
];

for (const [
  at,
  { name, leader = 'osaka', begin, isCutOff = false, cannotCosign = false },
] of scenes.entries())
  test.serial(`every read through ${name} shows the last order, or is marked as possibly old`, async (t) => {
    t.timeout(600_000);
    for (const link of linked.linksOf('tokyo')) {
      link.heal();
      link.delay(0);
    }
    const tsa = await cluster.register(`tsa-${at}`);
    const auditor = cluster.files.enrol('auditor', `auditor-${at}`);
    const registered = await cluster.order({
      command: 'registerPerson',
      name: auditor.name,
      role: 'auditor',
      spki: auditor.signer.spki,
    });
    await until('the scene', async () => {
      const { impairments, publishedSize } = await cluster.statusOf('tokyo');
      return impairments.length === 0 && Number(publishedSize) > registered.leaf;
    });
    await handLeadershipTo(cluster, leader);
    const alone = await readerAt(t, ['tokyo']);
    const withOthers = await readerAt(t, cluster.names);
    begin?.();

    const expected = (isOld: boolean) => ({
      checkpoint: isOld || cannotCosign ? 'missing, marked' : 'shown',
      lists: Array(3).fill(isOld ? 'missing, marked' : 'shown'),
    });
    for (const restriction of restrictionsOf(tsa, auditor)) {
      const { leaf } = await cluster.ask('osaka', (osaka) =>
        signAndSubmit(osaka, cluster.files.administrator, restriction.order),
      );
      const seen = await Promise.all([alone, withOthers].map(({ read }) => read(restriction, leaf)));
      t.deepEqual(seen, [expected(isCutOff), expected(false)], restriction.order.command);
    }
    t.is(
      (await commandLine(cluster, { holder: auditor })('client', 'list')).code,
      5,
      'the suspended auditor',
    );

    const isOld = isCutOff || cannotCosign;
    for (const command of [
      ['audit', 'verify'],
      ['archive', 'export', join(directory, `archive-${at}`)],
      ['coverage', 'publish', '--out', join(directory, 'site')],
    ]) {
      const ran = [await alone.taactl(...command), await withOthers.taactl(...command)];
      t.deepEqual(
        ran.map(({ code }) => code),
        [isOld ? 6 : 0, cannotCosign ? 6 : 0],
        ran.map(({ out, err }) => out + err).join(),
      );
    }
    const again = await alone.taactl('archive', 'export', join(directory, `archive-${at}`));
    t.is(again.code, isOld ? 6 : 0, 'an archive that is ahead of an old state shows no rollback');
    const doubts = await alone.taactl(
      'cert',
      'get',
      tsa.device,
      '--doubts-only',
      '--out',
      join(directory, tsa.name),
    );
    t.is(doubts.code, isOld ? 3 : 0, doubts.err);
    const warnings: string[] = [];
    await backUp(
      {
        configFile: cluster.files.configurations.get('tokyo') ?? '',
        to: join(directory, 'backup'),
        keysPassphraseFile: null,
        recordTimeoutMs: 0,
      },
      { say: () => undefined, progress: () => undefined, warn: (text) => warnings.push(text) },
    );
    t.is(warnings.join().includes('may lack the newest orders'), isOld);
  });
