/** Tests the refusals of `taactl` commands, each with its exit code and with the error code by which a script recognises the refusal. */

import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import type { Role } from '#evidence/identity.js';
import { encodePem } from '#platform/pki/pem.js';
import { ArchivedLog } from '../../../support/archive/archived-log.js';
import { nodeOf } from '../../../support/console/world.js';
import { directoryFor } from '../../../support/directory-for.js';
import { DAY } from '../../../support/evidence/audited-device.js';
import { cluster as pki } from '../../../support/rpc/fake-node.js';
import { MONTH, TwoSubscribers } from '../../../support/rpc/two-subscribers.js';
import { text } from '../../../support/evidence/random.js';
import { exampleReport } from '../../../support/reporting/reports/example.js';
import { taactl } from '../../../support/taactl/run.js';

/** The exit code and the error's code, such as `1 NOT_WAITING`. */
async function refusalOf(args: readonly string[]): Promise<string> {
  const ran = await taactl(args);
  return `${ran.code} ${/^taactl: ([A-Z_]+): /m.exec(ran.err)?.[1] ?? ran.err}`;
}

/** A node, and `taactl` as a person with this role has set it up. */
async function sceneFor(t: ExecutionContext, role: Role, world = new TwoSubscribers()) {
  const { node, servers } = await nodeOf(t, world);
  // Only a laboratory accepts a key without a passphrase.
  const status = node.backend.admin.status();
  node.backend.admin.status = () => ({ ...status, laboratory: true });
  const directory = directoryFor(t);
  const file = (name: string, contents?: string | Uint8Array): string => {
    if (contents !== undefined) writeFileSync(join(directory, name), contents, { mode: 0o600 });
    return join(directory, name);
  };
  const isSubscriber = role === 'subscriber';
  const tls = isSubscriber ? world.person : pki.material(role, role);
  const settings = [
    `--endpoints=n1=127.0.0.1:${isSubscriber ? servers.ports.clients : servers.ports.administration}`,
    `--ca=${file('ca.crt', encodePem('CERTIFICATE', pki.rootDer))}`,
    `--cert=${file('own.crt', encodePem('CERTIFICATE', tls.chain[0] as Uint8Array))}`,
    `--key=${file('own.key', tls.key)}`,
    `--genesis=${file('genesis', world.genesisFile)}`,
  ];
  return { world, node, file, refusal: (...args: string[]) => refusalOf([...args, ...settings]) };
}

test('doctor refuses a person of a subscriber', async (t) => {
  const { refusal } = await sceneFor(t, 'subscriber');
  t.is(await refusal('doctor'), '5 ROLE_NOT_ALLOWED');
});

test('approval show refuses a record that is no waiting order', async (t) => {
  const { refusal } = await sceneFor(t, 'admin');
  t.is(await refusal('approval', 'show', '1'), '1 NOT_WAITING');
});

test('recovery review refuses nodes that are catching up, and a cluster that was never recovered', async (t) => {
  const { refusal, node } = await sceneFor(t, 'admin');
  const status = node.backend.admin.status();
  const nodes = (status.nodes ?? []).map((member) => ({ ...member, inForce: true }));
  node.backend.admin.status = () => ({ ...status, nodes, impairments: ['CATCHING_UP'] });
  t.is(await refusal('recovery', 'review'), '3 HOLDS_UNKNOWN');
  node.backend.admin.status = () => ({ ...status, nodes });
  t.is(await refusal('recovery', 'review'), '1 NOT_RECOVERED');
});

test('service export-final refuses a cluster that is not closed', async (t) => {
  const { refusal, file } = await sceneFor(t, 'admin');
  t.is(await refusal('service', 'export-final', '--out', file('final')), '1 NOT_CLOSED');
});

test('client ntp-keys fails if no node serves NTP', async (t) => {
  const { refusal, world } = await sceneFor(t, 'admin');
  t.is(await refusal('client', 'ntp-keys', world.device), '1 NO_NTP_KEYS');
});

test('cert get --doubts-only fails if the node has no doubts file', async (t) => {
  const { refusal, world, file } = await sceneFor(t, 'auditor');
  t.is(
    await refusal('cert', 'get', world.device, '--doubts-only', '--out', file('doubts')),
    '1 NO_DOUBTS_FILE',
  );
});

test('register list refuses an entry of a kind that only a newer program knows', async (t) => {
  const { refusal, world, node } = await sceneFor(t, 'auditor');
  world.order({ command: 'openEntry', entries: [{ kind: 'training', fields: {} }] });
  const { register } = node.backend;
  const entries = await register.entries();
  register.entries = () =>
    Promise.resolve(entries.map((entry) => ({ ...entry, kind: 'of-a-later-release' })));
  t.is(await refusal('register', 'list'), '1 PROGRAM_OLDER');
});

test('report verify refuses a file that is not the report on record', async (t) => {
  const world = new TwoSubscribers();
  world.wait(32n * DAY);
  world.report('s-1', text('the report on record'));
  const { refusal, file } = await sceneFor(t, 'subscriber', world);
  const other = file('other.cbor', (await exampleReport()).derived.file);
  t.is(await refusal('report', 'verify', 's-1', MONTH, '--file', other), '4 REPORT_DIFFERS');
});

test('drill site-loss refuses a site whose loss would stop the service', async (t) => {
  const { refusal, node } = await sceneFor(t, 'admin');
  const status = node.backend.admin.status();
  node.backend.admin.status = () => ({ ...status, criticalSites: ['tokyo'] });
  t.is(await refusal('drill', 'site-loss', 'tokyo'), '1 DRILL_REFUSED');
});

test('no evidence is taken from an archive whose first export has not finished', async (t) => {
  const log = new ArchivedLog().audit(1);
  const path = await log.exported(t);
  writeFileSync(join(path, 'UNFINISHED'), '');
  rmSync(join(path, 'checkpoint'));
  const out = join(directoryFor(t), 'audit');
  t.is(
    await refusalOf(['cert', 'get', log.tsa.device, '1', '--data-dir', path, '--out', out]),
    '1 ARCHIVE_UNFINISHED',
  );
});

test('an archive of a newer format is refused', async (t) => {
  const path = await new ArchivedLog().exported(t);
  writeFileSync(join(path, 'ARCHIVE'), 'taa-archive 2\n');
  rmSync(join(path, 'SHA256SUMS'));
  t.is(await refusalOf(['archive', 'verify', path]), '1 ARCHIVE_NEWER_VERSION');
});
