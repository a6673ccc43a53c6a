/**
 * Tests that nodes and an agent keep working when the mount hangs that holds the credentials which they reload while running. These are the
 * credentials for the gate, SignServer, access to TSAs (`tsaAccess`), mail and webhooks. A node also reads the last three to check that
 * their copies in the safe are current. The cluster has only two nodes, so that one blocked node would stop all commits.
 */

import {
  chmodSync,
  appendFileSync,
  copyFileSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { stringify } from 'yaml';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { writeSafeNote } from '#node/runtime/backup/safe-note.js';
import { collectSafe } from '#operations/installer/safe/collect.js';
import { keyPairScene, writePair } from '../../../support/agent/key-pair-scene.js';
import { leapSecondsList } from '../../../support/base/time/transfer-files.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { until } from '../../../support/cluster/until.js';
import { directoryFor } from '../../../support/directory-for.js';
import { httpServer } from '../../../support/node/runtime/delivery/http-servers.js';
import { privateCa } from '../../../support/node/runtime/delivery/private-ca.js';
import { SmtpServer } from '../../../support/node/runtime/delivery/smtp-server.js';
import { hangFile } from '../../../support/platform/hung-file.js';

const VALID = { daysLeft: 5 };
const SITES = ['tokyo', 'osaka'];
const NODE_FILES = ['tsa-ca', 'tsa-account', 'tls.crt', 'tls.key', 'mail-ca', 'mail-account', 'webhook-ca'];
/** With a terminal, SIGHUP would stop the nodes. */
const WITHOUT_TERMINAL = { wrapper: ['setsid'] };

async function startNodes(t: ExecutionContext) {
  const mount = directoryFor(t);
  const at = (name: string): string => join(mount, name);
  const ca = privateCa(mount);
  for (const name of ['tsa-ca', 'mail-ca', 'webhook-ca']) copyFileSync(ca.file, at(name));
  for (const name of ['tsa-account', 'mail-account']) writeFileSync(at(name), `taa\n${name}\n`);
  writePair(mount, ca.issue(VALID));
  const mail = await SmtpServer.start({ tls: { ...ca.issue(), isImplicit: false } });
  t.teardown(() => mail.close());
  const webhook = await httpServer(t, () => [204], ca.issue());

  const smtp = {
    server: `127.0.0.1:${mail.port}`,
    ca: at('mail-ca'),
    accountFile: at('mail-account'),
    sender: 'notices@taa.example',
  };
  const cluster = await LabCluster.prepare({
    directory: directoryFor(t),
    sites: SITES,
    policy: new Map(),
    notices: { smtp, webhook: { ca: at('webhook-ca') } },
    process: WITHOUT_TERMINAL,
  });
  t.teardown(() => cluster.close());
  const tsa = {
    url: `${webhook.origin}/tsr`,
    ca: at('tsa-ca'),
    accountFile: at('tsa-account'),
    clientCertificate: at('tls.crt'),
    clientKey: at('tls.key'),
  };
  for (const [node, file] of cluster.files.configurations) {
    appendFileSync(file, stringify({ tsaAccess: [tsa] }));
    const { copied } = await collectSafe(file, Buffer.from('a long passphrase of the safe'), null);
    await writeSafeNote(file, { ...copied, node, hasLogKey: true });
  }
  await Promise.all(SITES.map((node) => cluster.startNode(node)));
  return { mount, cluster, mail, webhook };
}

test('nodes, gate and SignServer go on while all their replaceable files hang, and SIGTERM ends both programs', async (t) => {
  t.timeout(600_000);
  const { mount, cluster, mail, webhook } = await startNodes(t);
  const taactl = commandLine(cluster);
  const namesHungFile = async (node: string): Promise<boolean> => {
    const { warnings } = await cluster.statusOf(node);
    return warnings.some((warning) => warning.startsWith(`FILE_HANGS: ${mount}`));
  };
  const { pem } = await cluster.register('tsa');
  const access = { trust: cluster.files.genesis, tls: pem, endpoints: cluster.clientEndpoints() };
  const { ca, folders, inSync, start, stamp, certificateFindings } = await keyPairScene(t, access);
  for (const folder of Object.values(folders)) writePair(folder, ca.issue(VALID));
  const agent = await start();
  await until('SignServer to be in sync', () => inSync.at(-1) === true);

  const agentFiles = Object.values(folders).flatMap((folder) => [
    join(folder, 'tls.crt'),
    join(folder, 'tls.key'),
  ]);
  const ownCertificate = join(cluster.dataDirectory('osaka'), '..', 'tls.crt');
  for (const file of [...NODE_FILES.map((name) => join(mount, name)), ...agentFiles, ownCertificate])
    t.teardown(hangFile(file));
  agent.child.kill('SIGHUP');
  for (const node of SITES) cluster.process(node).signal('SIGHUP');

  for (const node of SITES) await until(`the finding of ${node}`, () => namesHungFile(node));
  await until('the findings of the agent', async () => (await certificateFindings()).length === 2);
  // Each further SIGHUP would take another thread, if reads were not limited.
  for (const node of SITES) cluster.process(node).signal('SIGHUP');
  const contacts = ['--email', 'ops@yamada.example', '--webhook', `${webhook.origin}/taa`];
  const tomorrow = new Date(Date.now() + 86_400_000).toISOString();
  t.like(await taactl('subscriber', 'set', 's-1', '--name', 'Yamada', ...contacts), { code: 0 });
  t.like(await taactl('notice', 'send', 'disclosure', '--from', tomorrow), { code: 0 });
  await mail.messages(1, 'ops@yamada.example');
  await until('the webhook', () => webhook.requests.length > 0);
  await until('a token', async () => (await stamp()).isGranted);
  const statusesBefore = inSync.length;
  await until('a new time status', () => inSync.length > statusesBefore && inSync.at(-1) === true);

  agent.child.kill('SIGTERM');
  await agent.exited;
  t.false(inSync.at(-1), 'the agent has closed SignServer');
  for (const node of SITES) {
    cluster.process(node).signal('SIGTERM');
    t.deepEqual(await cluster.process(node).exited, { code: null, signal: 'SIGTERM' });
    t.regex(readFileSync(join(cluster.dataDirectory(node), 'last-end'), 'utf8'), /^by a clean stop/);
  }

  cluster.launch('tokyo');
  await until('a start while the files hang', async () => (await cluster.statusOf('tokyo')).node === 'tokyo');
});

/** @throws if the process closes a file meanwhile */
const hasOpen = (pid: number, file: string): boolean =>
  readdirSync(`/proc/${pid}/fd`).some((fd) => readlinkSync(`/proc/${pid}/fd/${fd}`) === realpathSync(file));

test('SIGTERM ends a node whose check of the next start hangs in its worker', async (t) => {
  t.timeout(600_000);
  // Of a running node, only that worker reads the list.
  const leapSeconds = join(directoryFor(t), 'leap-seconds.list');
  writeFileSync(leapSeconds, leapSecondsList(builtinLeapTable));
  const cluster = await LabCluster.start({
    directory: directoryFor(t),
    sites: ['tokyo'],
    policy: new Map(),
    leapSeconds,
    process: WITHOUT_TERMINAL,
  });
  t.teardown(() => cluster.close());
  t.teardown(hangFile(leapSeconds));
  const node = cluster.process('tokyo');
  node.signal('SIGHUP');
  await until('the read of the list', () => hasOpen(node.pid, leapSeconds));
  node.signal('SIGTERM');
  t.deepEqual(await node.exited, { code: null, signal: 'SIGTERM' });
});

for (const name of ['issuing.key', 'log.key'])
  test(`a start that hangs on ${name} names that file, and SIGTERM ends it`, async (t) => {
    t.timeout(600_000);
    const directory = directoryFor(t);
    const cluster = await LabCluster.start({ directory, sites: ['tokyo'], policy: new Map() });
    t.teardown(() => cluster.close());
    cluster.process('tokyo').signal('SIGTERM');
    await cluster.process('tokyo').exited;

    const key = join(directory, 'nodes/tokyo/keys', name);
    t.teardown(hangFile(key));
    chmodSync(key, 0o600);
    const starting = cluster.launch('tokyo');
    const logLines = (): string[] => readFileSync(cluster.logFile('tokyo'), 'utf8').split('\n');
    await until('the finding', () =>
      logLines().some((line) => line.includes('FILE_HANGS') && line.includes(key)),
    );
    starting.signal('SIGTERM');
    t.deepEqual(await starting.exited, { code: null, signal: 'SIGTERM' });
  });

test('SIGTERM ends a start that hangs, and the next start says so', async (t) => {
  t.timeout(600_000);
  const directory = directoryFor(t);
  const cluster = await LabCluster.start({ directory, sites: ['tokyo'], policy: new Map() });
  t.teardown(() => cluster.close());
  const first = cluster.process('tokyo');
  first.signal('SIGTERM');
  await first.exited;

  // A start reads this file after it has opened the data directory.
  const findings = join(directory, 'nodes/tokyo/data/findings');
  writeFileSync(findings, '');
  const release = hangFile(findings);
  t.teardown(release);
  const starting = cluster.launch('tokyo');
  const lastEnds = (): readonly string[] =>
    readFileSync(cluster.logFile('tokyo'), 'utf8').match(/(?<=the last process ended )[^"]*/g) ?? [];
  await until('the open data directory', () => lastEnds().length > 0);
  starting.signal('SIGTERM');
  t.deepEqual(await starting.exited, { code: null, signal: 'SIGTERM' });

  release();
  await cluster.startNode('tokyo');
  t.deepEqual(lastEnds(), ['by a clean stop', 'on SIGTERM during its start']);
});
