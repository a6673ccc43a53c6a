/**
 * Tests the last days of a month from the view of two subscribers, with three sites of real processes and a real mail server. To skip days,
 * the test stops all nodes and sets the reference's time forward.
 */

import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import type { CertificateHolder } from '#lab/cluster-files.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { freePorts } from '#lab/ports.js';
import type { Notice, TsaClient } from '#sdk/index.js';
import { taiNs } from '#base/time/types.js';
import { MailServer, eximPath } from '../../support/node/runtime/mail-server.js';
import { readMail, type Mail } from '../../support/node/runtime/read-mail.js';
import { taactl, type Ran } from '../../support/taactl/run.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { leaderOf } from '../../support/cluster/one-node.js';
import { until } from '../../support/cluster/until.js';
import { withShortTimers } from '../../support/cluster/short-timers.js';

const HOUR = 3_600_000;
/** The first month that ends late enough for all acts to lie ahead. */
const soon = new Date(Date.now() + 72 * HOUR);
const midnight = Date.UTC(soon.getUTCFullYear(), soon.getUTCMonth() + 1, 1);
const month = soon.toISOString().slice(0, 7);
const hoursBefore = (hours: number): string => new Date(midnight - hours * HOUR).toISOString();

const subscribers = {
  yamada: { name: '山田 "タイム", =1+1', language: 'ja', mailbox: 'ops', devices: ['yamada-1', 'yamada-2'] },
  acme: { name: 'Acme Stamps', language: 'en', mailbox: 'desk', devices: ['acme-1'] },
} as const;
type Subscriber = keyof typeof subscribers;
const both = ['yamada', 'acme'] as const;

const directory = mkdtempSync(join(tmpdir(), 'taa-month-'));
const mailDirectory = mkdtempSync(join(tmpdir(), 'taa-mail-'));
// Not a hook: ava runs none when every test of the file is skipped.
process.on('exit', () => {
  for (const each of [directory, mailDirectory]) rmSync(each, { recursive: true, force: true });
});
const holders = new Map<string, CertificateHolder>();
const devices = new Map<string, TsaClient>();
const heard: Record<Subscriber, Notice[]> = { yamada: [], acme: [] };
/** By how much the clocks of devices are wrong. Nanoseconds. */
const wrong = new Map<string, bigint>();
let ahead = BigInt(midnight - 60 * HOUR - Date.now()) * 1_000_000n;
let cluster: LabCluster;
let mailServer: MailServer;

function act(title: string, body: (t: ExecutionContext) => Promise<void>): void {
  if (eximPath !== undefined) test.serial(title, body);
  else test.serial.skip(`${title} (Exim is not installed: apt-get install exim4-daemon-light)`, body);
}

test.after.always(async () => {
  await switchDevicesOff();
  await (cluster as LabCluster | undefined)?.close();
  await (mailServer as MailServer | undefined)?.stop();
});

act('two subscribers bring three devices to a cluster at version 5', async (t) => {
  cluster = await LabCluster.start({ ...stage(), stateMachineVersion: 5 });
  for (const id of both)
    for (const device of subscribers[id].devices) {
      const holder = cluster.files.enrol('client', device);
      holders.set(device, holder);
      await admin('client', 'register', '--client-cert', holder.files.certificate, '--subscriber', id);
    }
  await t.notThrowsAsync(allPermitted());
});

act('the cluster is upgraded, and learns whom to tell', async (t) => {
  await switchDevicesOff();
  await cluster.close();
  const [port = 0] = await freePorts(1);
  mailServer = new MailServer(mailDirectory, port);
  await mailServer.start();
  const smtp = { server: `127.0.0.1:${port}`, tls: 'none', sender: 'TAA <notices@taa.example>' };
  cluster = await LabCluster.start({
    ...stage(),
    process: withShortTimers(),
    notices: { smtp, issuer: 'Midori Time Audit' },
  });
  await until(
    'every member knows version 6',
    async () => (await admin('node', 'raise-version', '6')).code === 0,
  );
  const change = join(directory, 'change.yaml');
  writeFileSync(change, 'reportDay: 1\nsuspensionNotice: 1h\n');
  await admin('policy', 'change', change, '--based-on', '1');
  for (const id of both) {
    const { name, language, mailbox } = subscribers[id];
    const contact = ['--language', language, '--email', `${mailbox}@yamada.example`];
    await admin('subscriber', 'set', id, '--name', name, ...contact);
  }
  await t.notThrowsAsync(allPermitted());
});

act('a maintenance is announced to both in their language, and acknowledged', async (t) => {
  const when = ['--from', hoursBefore(48), '--until', hoursBefore(46)];
  await admin('service', 'suspend', '--site', 'osaka', ...when, '--reason', 'power inspection');
  for (const id of both) {
    const notice = await told(id, 'serviceSuspended');
    t.regex(notice.subject, id === 'yamada' ? /^【時刻監査】/ : /^\[Time audit\] The service is suspended/);
    t.is((await mailWith(id, notice)).text.trim(), notice.text.trim());
    await until('the acknowledgement', async () => (await owed(id)).notAcknowledged.length === 0);
  }
});

act('the mail server is away; a device fails that night, and a key is stolen', async (t) => {
  await mailServer.stop();
  wrong.set('acme-1', 2_000_000_000n);
  await told('acme', 'deviceFailing');
  wrong.clear();
  await told('acme', 'deviceRecovered');
  const stolen = holders.get('yamada-2')?.files.certificate ?? '';
  const reported = await admin('key', 'compromise', stolen, '--reason', 'its server was stolen');
  t.is((reported.json()['certificatesInDoubt'] as unknown[]).length, 1);
  await until('a warning', async () => (await admin('status')).out.includes('ECONNREFUSED'));
  await until('both failures on record', async () => {
    const held = (await deliveries()).filter(({ outcome }) => outcome === 'deferred');
    return both.every((id) => held.some(({ subscriber }) => subscriber === id));
  });
});

act('a day later it is back, and the site that sends is lost: every message arrives', async (t) => {
  const waiting = { yamada: await waitingFor('yamada'), acme: await waitingFor('acme') };
  t.true(waiting.acme.length >= 2 && waiting.yamada.length >= 1);
  await stopTheClocks();
  await mailServer.start();
  const before = (await mails('acme')).length;
  await goOnAt(midnight - 35 * HOUR);
  await until('a first message', async () => (await mails('acme')).length > before);
  await cluster.process(await leaderOf(cluster)).kill();
  for (const id of both) {
    await until('the others', async () => (await waitingFor(id)).length === 0);
    for (const number of waiting[id]) await mailWith(id, { number });
  }
  t.true((await mails('yamada')).some(({ text }) => text.includes('its server was stolen')));
  t.false(
    (await mails('acme')).some(({ text }) => text.includes('yamada-2')),
    'nothing of others',
  );
});

act('the month ends, and both get their report by e-mail', async (t) => {
  await stopTheClocks();
  await goOnAt(midnight - 8_000);
  switchDevicesOn();
  for (const id of both) {
    const name = `report-${id}-${month}-1`;
    const { files, text } = await mailWhere(id, (mail) => mail.files.size > 0);
    if (id === 'acme') t.regex(text, /^acme-1 (failed \d+ audit|は、.*不合格になりました)/);
    t.deepEqual(
      [...files.keys()],
      ['pdf', 'csv', 'cbor', 'cbor.receipt'].map((end) => `${name}.${end}`),
    );
    for (const [file, bytes] of files) writeFileSync(join(directory, file), bytes);
    t.regex(
      files.get(`${name}.pdf`)?.toString('latin1') ?? '',
      new RegExp(`^%PDF.*/Lang \\(${subscribers[id].language}\\)`, 's'),
    );
    const rows = String(files.get(`${name}.csv`)).matchAll(/^(device|failure),d-\w+,([\w-]+),/gm);
    const named = [...rows].map(([, about, device]) => `${about} ${device}`);
    t.deepEqual(
      named.filter((row) => row.startsWith('device')).sort(),
      subscribers[id].devices.map((device) => `device ${device}`),
    );
    if (id === 'acme') t.true(named.includes('failure acme-1'));
  }
  await until('both deliveries on record', async () => {
    const whole = (await deliveries()).filter(({ reply }) => reply.endsWith('4 of 4 files'));
    return both.every((id) => whole.some(({ subscriber }) => subscriber === id));
  });
});

act('both get the same report by the SDK, and its receipt verifies without the cluster', async (t) => {
  for (const id of both) {
    const { values } = await told(id, 'reportMade');
    t.is(values['month'], month);
    const file = join(directory, `report-${id}-${month}-1.cbor`);
    const fetched = await (devices.get(subscribers[id].devices[0]) as TsaClient).report(month);
    t.true(readFileSync(file).equals(fetched.bytes));
    const evidence = ['--file', file, '--receipt', `${file}.receipt`, '--genesis', cluster.files.genesisFile];
    const verified = await taactl(['report', 'verify', id, month, ...evidence]);
    t.is(verified.code, 0, verified.err);
  }
});

act('one looks up the failure, and nothing of the other', async (t) => {
  const holder = cluster.files.enrol('subscriber', 'acme-desk');
  await admin('person', 'register', holder.files.certificate, '--subscriber', 'acme');
  const history = (device: string): Promise<Ran> =>
    commandLine(cluster, { holder })(
      'client',
      'history',
      device,
      '--since',
      month,
      '--until',
      month,
      '--failed',
      '--json',
    );
  const audits = (await history('acme-1')).json()['audits'] as { result: string; offsetMs: number }[];
  t.true(audits.some(({ result, offsetMs }) => result === 'failed' && Math.round(offsetMs / 1000) === 2));
  t.regex((await history('yamada-1')).err, /no device yamada-1/);

  const asSubscriber = commandLine(cluster, { holder });
  const pdf = join(directory, 'own.pdf');
  const html = join(directory, 'own.html');
  await asSubscriber('report', 'get', 'acme', month, '--out', pdf);
  t.true(readFileSync(pdf).equals(readFileSync(join(directory, `report-acme-${month}-1.pdf`))), 'as mailed');
  await asSubscriber('report', 'get', 'acme', month, '--format', 'html', '--out', html);
  const page = readFileSync(html, 'utf8');
  t.true(page.includes('Midori Time Audit'));
  const [, printed = ''] = /taactl (report verify [^\n<]+)/.exec(page) ?? [];
  const verified = await asSubscriber(...printed.split(' '));
  t.is(verified.code, 0, verified.err);
  t.true(page.includes(/[0-9a-f]{64}/.exec(verified.out)?.[0] ?? 'no hash was printed'));
});

act('an operator gets the very pages that were sent', async (t) => {
  const again = join(directory, 'again.pdf');
  await admin('report', 'get', 'yamada', month, '--out', again);
  t.true(readFileSync(again).equals(readFileSync(join(directory, `report-yamada-${month}-1.pdf`))));
});

act('an auditor derives the same reports from a copied directory', async (t) => {
  await admin('report', 'verify', 'acme', month);
  await cluster.process('osaka').stop();
  const copy = join(directory, 'copy');
  cpSync(cluster.dataDirectory('osaka'), copy, { recursive: true });
  for (const id of both) {
    const file = join(directory, `report-${id}-${month}-1.cbor`);
    const ran = await taactl([
      'report',
      'verify',
      id,
      month,
      '--file',
      file,
      '--data-dir',
      copy,
      '--genesis',
      cluster.files.genesisFile,
      '-o',
      'json',
    ]);
    t.is(ran.code, 0, ran.err);
    t.false([null, ran.json()['madeBy']].includes(ran.json()['confirmedBy']), 'confirmed at another site');
  }
  const verified = await taactl([
    'audit',
    'verify',
    '--data-dir',
    copy,
    '--genesis',
    cluster.files.genesisFile,
  ]);
  t.is(verified.code, 0, verified.out + verified.err);
});

// ---- the stage -----------------------------------------------------------------------------------------------------

const stage = () => ({ directory: join(directory, 'cluster'), policy: LAB_POLICY, ahead });

async function allPermitted(): Promise<void> {
  switchDevicesOn();
  await Promise.all([...devices.values()].map((device) => device.permitted(180_000)));
}

/** @throws unless it succeeds */
async function admin(...args: string[]): Promise<Ran> {
  const ran = await commandLine(cluster)(...args, '-o', 'json');
  if (ran.code !== 0) throw new Error(`taactl ${args.join(' ')}: ${ran.err}`);
  return ran;
}

function switchDevicesOn(): void {
  for (const id of both)
    for (const name of subscribers[id].devices) {
      const right = cluster.hostClock(ahead);
      const clock = {
        timescale: 'tai',
        now: () => taiNs((right.now() as bigint) + (wrong.get(name) ?? 0n)),
      } as const;
      const device = cluster.connectTsa(holders.get(name) as CertificateHolder, { clock });
      devices.set(
        name,
        device.on('notice', (notice) => heard[id].push(notice)),
      );
    }
}

async function switchDevicesOff(): Promise<void> {
  await Promise.all([...devices.values()].map((device) => device.close()));
  devices.clear();
}

async function stopTheClocks(): Promise<void> {
  await switchDevicesOff();
  await Promise.all(cluster.names.map((name) => cluster.process(name).stop()));
}

/** @param time ms since 1970 */
async function goOnAt(time: number): Promise<void> {
  ahead = BigInt(time - Date.now()) * 1_000_000n;
  cluster.skipAhead(ahead);
  await Promise.all(cluster.names.map((name) => cluster.startNode(name)));
}

async function told(id: Subscriber, topic: string): Promise<Notice> {
  const find = (): Notice | undefined => heard[id].find((notice) => notice.topic === topic);
  await until(`${topic} at a device of ${id}`, () => find() !== undefined);
  return find() as Notice;
}

const mails = async (id: Subscriber): Promise<readonly Mail[]> =>
  (await mailServer.letters(subscribers[id].mailbox)).map(readMail);

async function mailWhere(id: Subscriber, isMeant: (mail: Mail) => boolean): Promise<Mail> {
  await until(`an e-mail to ${id}`, async () => (await mails(id)).some(isMeant));
  return (await mails(id)).find(isMeant) as Mail;
}

const mailWith = (id: Subscriber, { number }: { readonly number: number | string }): Promise<Mail> =>
  mailWhere(id, ({ header }) => header('X-TAA-Notice') === String(number));

const owed = async (id: Subscriber) =>
  (await admin('subscriber', 'show', id)).json() as {
    notAcknowledged: string[];
    contacts: { waiting: string[] }[];
  };

const waitingFor = async (id: Subscriber): Promise<readonly string[]> =>
  (await owed(id)).contacts.flatMap(({ waiting }) => waiting);

/** What is on record of messages. */
async function deliveries() {
  const { records } = (await admin('audit', 'tail', '--type', 'noticesSent', '-n', '100')).json() as {
    records: { record: { results: Record<'subscriber' | 'outcome' | 'reply', string>[] } }[];
  };
  return records.flatMap(({ record }) => record.results);
}
