/**
 * Tests the retirement of two TSAs, from `taactl client retire` until three months after their service ends. The TSA `solo` runs until its
 * end date. The TSA `p1` shares a unit with a third TSA, `p2`, and is switched off early. At each step the test reads the output of taactl
 * as an operator would, and follows its advice.
 */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { DAY, durNs, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { dayOf } from '#evidence/coverage/statement.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { recordsOfType } from '#operations/auditor/coverage/records.js';
import { fetchClients } from '#operations/cluster-client/answers.js';
import { lookUpDevice, nameOf } from '#operations/cluster-client/device-lookup.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';
import { encodePem } from '#platform/pki/pem.js';
import type { TsaClient } from '#sdk/index.js';
import { connection } from '../../support/cluster/command-line.js';
import { withShortTimers } from '../../support/cluster/short-timers.js';
import { until } from '../../support/cluster/until.js';
import { taactl, type Ran } from '../../support/taactl/run.js';

const TIMEOUT_MS = 600_000;
const base = mkdtempSync(join(tmpdir(), 'taa-retirement-'));
const at = (...names: string[]): string => join(base, ...names);
const validity = { notBefore: 1e9, notAfter: 4e9 };
const own = createUnit('Solo TSA', validity);
const shared = createUnit('Pair TSA', validity);
const tsas = {
  solo: { subscriber: 'single', unit: own },
  p1: { subscriber: 'pair', unit: shared },
  p2: { subscriber: 'pair', unit: shared },
};
type Name = keyof typeof tsas;
const running = new Map<Name, TsaClient>();
let cluster: LabCluster;
let ahead = 0n;
let firstDay = '';

test.after.always(async () => {
  await switchOff(...running.keys());
  await (cluster as LabCluster | undefined)?.close();
  rmSync(base, { recursive: true, force: true });
});

const nowMs = (): number => Date.now() + Number(ahead / NS_PER_MS);
const dayAt = (ms: number): string => new Date(ms).toISOString().slice(0, 10);

function run(line: string): Promise<Ran> {
  const flags = [
    ...connection(cluster.files.administrator, cluster.ports),
    '--genesis',
    cluster.files.genesisFile,
  ];
  return taactl([...line.split(' '), ...flags], { TAACTL_COLUMNS: '80' });
}

/** @returns all that it printed, in one line */
async function succeed(line: string): Promise<string> {
  const { code, out, err } = await run(line);
  if (code !== 0) throw new Error(`${line}: ${out}${err}`);
  return (out + err).replaceAll(/\s+/g, ' ');
}

function switchOn(...names: Name[]): void {
  for (const name of names) running.set(name, cluster.connectTsa(cluster.files.enrol('client', name)));
}

async function switchOff(...names: Name[]): Promise<void> {
  for (const name of names) {
    await running.get(name)?.close();
    running.delete(name);
  }
}

async function passes(...names: Name[]): Promise<void> {
  const certified = async (): Promise<readonly number[]> =>
    (await fetchClients(cluster.access.connection))
      .filter((client) => names.some((name) => name === nameOf(client)))
      .map(({ certifiedSequence }) => Number(certifiedSequence));
  const before = await cluster.retry(certified);
  await until('passed audits', async () => (await certified()).every((now, i) => now > (before[i] ?? 0) + 1));
}

async function stamp(tsa: Name, name: string): Promise<void> {
  await passes(tsa);
  const request = encodeTimeStampRequest({ digest: sha256(Buffer.from(name)), nonce: 1n });
  mkdirSync(at(tsa), { recursive: true });
  writeFileSync(at(tsa, `${name}.txt`), name);
  writeFileSync(
    at(tsa, `${name}.tsr`),
    answerTimeStampRequest(request, tsas[tsa].unit, BigInt(nowMs()) * NS_PER_MS),
  );
  await passes(tsa);
}

async function goToDay(day: number): Promise<void> {
  const names = [...running.keys()];
  await switchOff(...names);
  await Promise.all(cluster.names.map((name) => cluster.process(name).stop()));
  cluster.skipAhead((ahead = BigInt(day) * DAY));
  await Promise.all(cluster.names.map((name) => cluster.startNode(name)));
  switchOn(...names);
  await passes('p2');
  const due = dayOf(taiFromDate(nowMs())) - 4;
  await until('the statements', async () => {
    const days = await recordsOfType(openLog(cluster.operator), 'coverageRoot');
    return days.some(({ fields }) => fields.day >= due);
  });
}

/** @param states what `client list` says of each TSA @param retired those about which no other screen may complain */
async function readScreens(
  t: ExecutionContext,
  states: Record<Name, RegExp>,
  retired: readonly Name[],
): Promise<void> {
  const list = (await run('client list')).out;
  for (const [name, state] of Object.entries(states))
    t.regex(list, new RegExp(`^${name} .*${state.source} .* pass$`, 'm'));
  const publication = await succeed(`coverage publish --out ${at('public')}`);
  const screens = [await succeed('status'), await succeed('expiry'), (await run('compliance status')).out];
  for (const name of retired) {
    for (const screen of screens) t.notRegex(screen, new RegExp(`\\b${name}\\b`));
    t.notRegex(publication, new RegExp(`of ${name}\\b`));
  }
}

/** @returns the tokens without a Yes from the published evidence, each with its reason */
async function withoutPublicYes(tsa: Name): Promise<string> {
  const check = ['check', at(tsa), '--evidence', at('public', `${tsa}.evidence`), '-o', 'json'];
  const { rows } = (await taactl([...check, '--genesis', cluster.files.genesisFile])).json();
  return (rows as Record<'file' | 'answer' | 'reason', string>[])
    .filter(({ answer }) => answer !== 'yes')
    .map(({ file, reason }) => `${basename(file)}: ${reason}`)
    .join('\n');
}

async function reportOf(subscriber: string, day: string): Promise<string> {
  const file = at(`${subscriber}-${day}.html`);
  const get = `report get ${subscriber} ${day.slice(0, 7)} --format html --language en --out ${file}`;
  await until('the report', async () => (await run(get)).code === 0);
  return readFileSync(file, 'utf8').replaceAll(/<style>[^]*?<\/style>|<[^>]+>/g, ' ');
}

const ENDS = /, ends \d{4}-\d\d-\d\d/.source;

test.serial('an ordered retirement is listed with its date, and the TSA is served until then', async (t) => {
  t.timeout(TIMEOUT_MS);
  const options = { directory: at('cluster'), policy: new Map(), process: withShortTimers() };
  cluster = await LabCluster.start({ ...options, sites: ['tokyo', 'osaka'] });
  firstDay = dayAt(nowMs());
  const policy = {
    interval: durNs(2n * NS_PER_S),
    lease: durNs(20n * NS_PER_S),
    maxDelay: durNs(400n * NS_PER_MS),
  };
  for (const [name, { subscriber, unit }] of Object.entries(tsas)) {
    const { identity, signer } = cluster.files.enrol('client', name);
    await cluster.order({
      command: 'registerClient',
      subscriber,
      identity,
      spki: signer.spki,
      policy,
      details: null,
    });
    writeFileSync(at('unit.crt'), encodePem('CERTIFICATE', unit.certificate));
    await succeed(`client add-unit ${name} ${at('unit.crt')}`);
    await succeed(`coverage enable ${name} --reason consent`);
  }
  t.regex(await succeed('client list'), /solo .*not audited yet/);
  switchOn('solo', 'p1', 'p2');
  await passes('solo', 'p1', 'p2');
  await succeed('client retire solo --reason replaced');
  t.regex(await succeed('client retire p1 --reason replaced'), /run: taactl client retire p1 --now/);
  await Promise.all([stamp('solo', 'served'), stamp('p2', 'with-p1')]);
  await readScreens(t, { solo: RegExp(`active${ENDS}`), p1: RegExp(`active${ENDS}`), p2: /active/ }, []);
});

test.serial('a TSA that is switched off early is retired at once', async (t) => {
  t.timeout(TIMEOUT_MS);
  await passes('p1');
  await switchOff('p1');
  await succeed('client retire p1 --now --reason off');
  // Until its last lease has ended, p1 may have made a token of the shared unit, and no later audit vouches for its clock.
  const { leaseEndTaiNs } = await lookUpDevice(cluster.access, 'p1');
  await until('the end of its lease', () => taiFromDate(nowMs()) > BigInt(leaseEndTaiNs));
  await stamp('p2', 'alone');
  await readScreens(t, { solo: RegExp(`active${ENDS}`), p1: RegExp(`retired${ENDS}`), p2: /active/ }, ['p1']);
});

test.serial('after the end, no screen calls a retired TSA to account', async (t) => {
  t.timeout(TIMEOUT_MS);
  await goToDay(92);
  await stamp('p2', 'after-the-end');
  await readScreens(t, { solo: /retired/, p1: /retired/, p2: /active/ }, ['solo', 'p1']);
  t.is(await withoutPublicYes('solo'), '');
  t.regex(await withoutPublicYes('p2'), /^after-the-end\.tsr: .*not published yet.*$/);
  t.regex(await reportOf('pair', firstDay), /p1 was retired on/);
});

test.serial(
  'the order that frees its place names the partner, and the way that spares the partner',
  async (t) => {
    t.timeout(TIMEOUT_MS);
    await switchOff('solo');
    const disable = 'coverage disable p1 --reason retired';
    t.regex(
      await succeed(`${disable} --dry-run`),
      /p1 shares a unit with p2.* taactl client remove-unit p1 SHA256.* four days later/,
    );
    await succeed(`client remove-unit p1 ${hexOf(sha256(shared.certificate))}`);
    await stamp('p2', 'unit-removed');
    await goToDay(96);
    t.notRegex(await succeed(disable), /p2|shares/);
    t.regex(await succeed(`coverage publish --out ${at('public')}`), /files of p1 were removed/);
    await stamp('p2', 'disabled');
  },
);

test.serial(
  'three months after the end, every token has its public Yes, and the screens are quiet',
  async (t) => {
    t.timeout(TIMEOUT_MS);
    await goToDay(184);
    await readScreens(t, { solo: /retired/, p1: /retired/, p2: /active/ }, ['solo', 'p1']);
    t.deepEqual([await withoutPublicYes('solo'), await withoutPublicYes('p2')], ['', '']);
    const day = dayAt(nowMs() - 55 * 86_400_000);
    t.regex(await reportOf('pair', day), /p1 \(retired\)/);
  },
);
