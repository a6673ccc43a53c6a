/** Tests that a real cluster audits TSAs that contain none of this project's code: `openssl ts`, and BouncyCastle with planted offsets. */

import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { freePorts } from '#lab/ports.js';
import { signAndSubmit } from '#operations/operator/submit-order.js';
import { durNs } from '#base/time/types.js';
import { readMeasurementRecord, readCertificateRecord } from '#evidence/log/audit-records.js';
import { readSignedData } from '#evidence/certificate/cms.js';
import { decodeStatement, type TimeAuditStatement } from '#verifier/index.js';
import { AgentProcess, writeAgentFiles } from '../../support/agent/setup.js';
import { ANY_SIGNER } from '../../support/agent/snapshots.js';
import { block } from '../../sites/support/guides.js';
import { commandLine, connection } from '../../support/cluster/command-line.js';
import { until } from '../../support/cluster/until.js';
import { needs } from '../../support/needs.js';
import { hasOpenssl } from '../../support/openssl.js';
import { runInShell, runInTerminal, runnableBlocks } from '../../support/taactl/documents.js';
import {
  hasBouncyCastle,
  makeUnit,
  plantOffset,
  startBouncyCastleTsa,
  startOpensslTsa,
  type RealTsa,
  type Unit,
} from '../../support/tsa/real-tsas.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';

const GUIDE = 'guides/token-audits.md';
const MS = 1_000_000n;
/** Safely less than three of the guide's intervals. */
const VOUCHED_GAP_MS = 29_000;

const hasTools = hasOpenssl && spawnSync('curl', ['--version']).status === 0;
const hasJava = hasTools && hasBouncyCastle();
// The tests mostly wait for audits, and a waiting cluster takes processor time too. So they wait together.
const needsTools = hasTools ? test : test.skip;
const needsJava = hasJava ? test : needs('Java', test.skip);

let directory: string;
let cluster: LabCluster;
let unit: Unit;
let bouncyCastle: RealTsa;
const closers: (() => Promise<void>)[] = [];

test.before(async () => {
  directory = mkdtempSync(join(tmpdir(), 'taa-real-tsas-'));
  if (!hasTools) return;
  unit = makeUnit(join(directory, 'unit'), 'Example Unit 1', 'ec');
  cluster = await LabCluster.start({ directory: join(directory, 'cluster'), policy: LAB_POLICY });
  closers.push(() => cluster.close());
  if (!hasJava) return;
  bouncyCastle = await startBouncyCastleTsa(unit);
  closers.push(() => bouncyCastle.close());
});

test.after.always(async () => {
  await Promise.all(closers.map((close) => close()));
  rmSync(directory, { recursive: true, force: true });
});

/** taactl as the administrator. @throws unless it succeeds */
async function admin(...args: string[]) {
  const ran = await commandLine(cluster)(...args);
  if (ran.code !== 0) throw new Error(`taactl ${args.join(' ')}: ${ran.out}${ran.err}`);
  return ran;
}

const register = (name: string, url: string, interval: string) =>
  admin(
    ...['client', 'register', '--url', url, '--name', name, '--subscriber', 'example-corp'],
    ...['--unit', unit.certificate, '--interval', interval],
  );

interface PastAudit {
  readonly utc: string;
  readonly result: string;
  readonly reason: string;
  readonly lowNs: string;
  readonly highNs: string;
}

const historyOf = async (name: string): Promise<readonly PastAudit[]> =>
  (await admin('client', 'history', name, '--json')).json()['audits'] as PastAudit[];

/** The first audit with this result or reason that is measured after `time`, in POSIX ms. */
async function auditAfter(name: string, time: number, outcome: string): Promise<PastAudit> {
  const found: PastAudit[] = [];
  let seen = '';
  await until(`${outcome} of ${name}`, async () => {
    // Each call of taactl opens connections, so it runs only when there is something new.
    await delay(400);
    const { clients } = (await cluster.operator.call('ListClients', {})).value;
    const client = clients.find(({ identity }) => identity.endsWith(`/${name}`));
    const state = `${client?.lastSequence} ${client?.certifiedSequence}`;
    if (state === seen) return false;
    seen = state;
    const matches = ({ utc, result, reason }: PastAudit): boolean =>
      Date.parse(utc) > time && [result, reason].includes(outcome);
    return found.push(...(await historyOf(name)).filter(matches)) > 0;
  });
  return found[0] as PastAudit;
}

/** A shell in a new folder, with the administrator's settings, the unit's certificate and `TSA_URL`. */
function shellFor(
  name: string,
  url: string,
  { certificate }: Unit = unit,
): (script: string, run?: typeof runInShell) => string {
  const folder = join(directory, name);
  mkdirSync(folder);
  copyFileSync(certificate, join(folder, 'unit.pem'));
  const { administrator, genesisFile } = cluster.files;
  const environment = {
    TAACTL_ENDPOINTS: connection(administrator, cluster.ports)[1] ?? '',
    TAACTL_CA: administrator.files.authority,
    TAACTL_CERT: administrator.files.certificate,
    TAACTL_KEY: administrator.files.key,
    TAACTL_GENESIS: genesisFile,
    TSA_URL: url,
    no_proxy: '127.0.0.1',
  };
  return (script, run = runInShell) => {
    const { code, out, err } = run(script.replaceAll('appliance-1', name), folder, environment);
    if (code !== 0) throw new Error(`${script} ended with ${code}: ${out}${err}`);
    return out;
  };
}

/** The first word of each line. Ids and times differ between runs, and these labels do not. */
const labelsOf = (output: string): readonly string[] => output.match(/^[A-Za-z]+\b(?!-)/gm) ?? [];

/** @param offset of the TSA's clock, in ns */
async function followGuide(
  t: ExecutionContext,
  name: string,
  url: string,
  offset: bigint,
  signer = unit,
): Promise<void> {
  const [registration = '', status = '', stamp = '', check = ''] = runnableBlocks(GUIDE);
  const shell = shellFor(name, url, signer);
  const registered = shell(registration);
  const first = await auditAfter(name, 0, 'passed');
  t.true(BigInt(first.lowNs) <= offset && offset <= BigInt(first.highNs), JSON.stringify(first));
  let passedAt = Date.parse(first.utc);
  let shown = '';
  for (;;) {
    const before = passedAt;
    // A genTime in whole seconds stands for that whole second, so the audits around the token must keep clear of it.
    await until('the next second but one', () => Date.now() > before + 2_000);
    shown += shell(`${status}${stamp}`, runInTerminal);
    passedAt = Date.parse((await auditAfter(name, Date.now() + 2_000, 'passed')).utc);
    // After inconclusive audits the two passes may be too far apart to vouch for this token, so another one is made.
    if (passedAt - before < VOUCHED_GAP_MS) break;
  }
  const answer = shell(check);
  // On a busy machine the other sites may miss their turns, and the last site takes over. The simulator checks the turns.
  t.regex(answer, /^sites +(Two|One)/m);
  t.regex(answer, /^1 document: 1 Provisional\.[^]*^Saved contract\.txt\.proof\./m);
  t.regex(answer, /"Yes,\s+by\s+spot\s+checks"/);
  t.regex(answer, /^signer +Yes: the token was signed by CN=Example Unit 1/m);
  const page = readFileSync(join(findPackageRoot(), 'docs', GUIDE), 'utf8');
  const outputs = [...page.matchAll(/```sh run\n[^`]*```\n\n```text\n([^`]*)```/g)];
  t.is(outputs.length, 3);
  const [opening = ''] = block('token-audits.md', 'audited by token at', 'text').split('\n');
  t.true(shown.includes(`${opening.replace('appliance-1', name)}\n`), shown);
  // The guide shows a terminal, where the answer comes first. A pipe gets that answer in a table.
  const documented = outputs.flatMap(([, text = '']) => labelsOf(text.replace(/^Provisional: .*/, '')));
  const seen = labelsOf(registered + shown + answer);
  t.deepEqual(
    documented.filter((label) => !seen.includes(label)),
    [],
  );
}

needsTools('the guide to audits by token works with openssl ts, and its end is noticed', async (t) => {
  t.timeout(300_000);
  t.deepEqual(runnableBlocks('ja/token-audits.md'), runnableBlocks(GUIDE));
  const rsaUnit = makeUnit(join(directory, 'rsa'), 'Example Unit 1');
  const tsa = await startOpensslTsa(rsaUnit);
  closers.push(() => tsa.close());
  await followGuide(t, 'openssl-1', tsa.url, 0n, rsaUnit);
  await tsa.close();
  await auditAfter('openssl-1', 0, 'TSA_UNREACHABLE');
  t.regex((await admin('client', 'list')).out, /^openssl-1 .* no token/m);
  t.regex((await admin('notice', 'list')).out, /tokensUnusable/);
  await admin('client', 'stop', 'openssl-1', '--reason', 'it has ended');
});

needsJava('the guide works with BouncyCastle, and a clock that goes wrong gets a no', async (t) => {
  t.timeout(300_000);
  const url = `${bouncyCastle.url}guide`;
  await plantOffset(url, 337);
  await followGuide(t, 'bouncy-1', url, 337n * MS);
  await plantOffset(url, -1_800);
  const failed = await auditAfter('bouncy-1', 0, 'failed');
  const asked = await commandLine(cluster)(
    ...['cert', 'get', 'bouncy-1', '--at', failed.utc, '--out', join(directory, 'wrong')],
  );
  t.is(asked.code, 6);
  t.regex(asked.out, /^No: audit \d+ failed/);
  t.regex((await admin('notice', 'list')).out, /deviceFailing/);
  await admin('client', 'stop', 'bouncy-1', '--reason', 'its clock is wrong');
});

needsJava(
  'the gate of taa-agent passes a right token of BouncyCastle, and withholds a wrong one',
  async (t) => {
    t.timeout(300_000);
    const { pem } = await cluster.register('gated', { lease: durNs(600_000n * MS) });
    const listen = `127.0.0.1:${(await freePorts(1))[0]}`;
    const clientPath = 'gated?milliseconds';
    // The probes ask a clock that stays right. One that found the planted offset first would close the gate, which then judges no token.
    const gate = { listen, tsa: bouncyCastle.url, ...ANY_SIGNER, probe: { path: '/probed?milliseconds' } };
    const identity = { trust: cluster.files.genesis, tls: pem, endpoints: cluster.clientEndpoints() };
    const agent = new AgentProcess(writeAgentFiles(join(directory, 'agent'), identity, { gate }));
    t.teardown(() => agent.kill());
    await agent.logged('OPEN');
    const shell = shellFor('gated', `http://${listen}/${clientPath}`);
    const stamp = runnableBlocks(GUIDE)[2] ?? '';
    const verify = 'openssl ts -verify -queryfile contract.tsq -in contract.tsr -CAfile unit.pem';
    // After a stall the gate is closed for a moment, and then refuses a request without judging any token.
    await until('a token through the gate', () => shell(`${stamp}${verify}`).includes('Verification: OK'));
    await plantOffset(`${bouncyCastle.url}${clientPath}`, 5_000);
    const hasFoundWrongTime = (): boolean => agent.events.some(({ code }) => code === 'TOKEN_TIME_WRONG');
    t.false(hasFoundWrongTime(), 'a right token was withheld for its time');
    await until('a token that is withheld for its time', () => {
      if (hasFoundWrongTime()) return true;
      t.regex(shell(`${stamp}openssl ts -reply -in contract.tsr -text`), /time source is not available/);
      return false;
    });
  },
);

const DEVICES = 25;
const AUDITS = 200;

(hasJava ? test.serial : needs('Java', test.serial.skip))(
  'the planted offset lies inside the certified interval in each of 200 audits by token',
  async (t) => {
    t.timeout(600_000);
    const log = openLog(cluster.operator);
    let read = await log.size();
    // From −384 to +384 ms, so that the TSAs' seconds begin at different instants.
    const offsetOf = (i: number): number => 32 * (i - 12);
    await Promise.all(
      Array.from({ length: DEVICES }, async (_, i) => {
        const url = `${bouncyCastle.url}${i}${i % 4 === 3 ? '?milliseconds' : ''}`;
        await plantOffset(url, offsetOf(i));
        await register(`planted-${i}`, url, '3s');
      }),
    );
    const planted = new Map<string, bigint>();
    for (const { device, identity } of (await cluster.operator.call('ListClients', {})).value.clients) {
      const [, i] = /planted-(\d+)$/.exec(identity) ?? [];
      if (i !== undefined) planted.set(device, BigInt(offsetOf(Number(i))) * MS);
    }
    const certified: TimeAuditStatement[] = [];
    const failed: number[] = [];
    await until(`${AUDITS} certificates`, async () => {
      await delay(900);
      for await (const { index, leaf } of log.leaves(read, await log.size())) {
        read = index + 1;
        const measured = readMeasurementRecord(leaf);
        const issued = readCertificateRecord(leaf);
        if (measured?.judgement.verdict === 'fail') failed.push(index);
        if (issued !== null && planted.has(issued.device))
          certified.push(decodeStatement(readSignedData(issued.der).content));
      }
      return (
        certified.length >= AUDITS && new Set(certified.map(({ audited }) => audited.device)).size === DEVICES
      );
    });
    const isWrong = ({ audited, result }: TimeAuditStatement): boolean => {
      const truth = planted.get(audited.device) ?? 0n;
      return truth < result.low || result.high < truth;
    };
    t.deepEqual([certified.filter(isWrong), failed], [[], []]);
    const widths = certified
      .map(({ result }) => Number(result.high - result.low) / 1e6)
      .sort((a, b) => a - b);
    t.log(
      `${widths.length} audits; width in ms: median ${widths[widths.length >> 1]}, largest ${widths.at(-1)}`,
    );
    t.true(certified.some(({ tokenAudit }) => tokenAudit?.resolution === 1_000n * MS));
    t.true(certified.some(({ tokenAudit }) => tokenAudit?.resolution === MS));
    // Their audits would go on beside the other tests.
    const { administrator } = cluster.files;
    for (const device of planted.keys())
      await signAndSubmit(cluster.operator, administrator, { command: 'stopClient', device, reason: 'done' });
    // Without interlock they could still make tokens with the unit, which the other tests use too.
    for (const { device, units } of (await cluster.operator.call('ListClients', {})).value.clients) {
      const order = {
        command: 'registerUnits',
        device,
        replaces: new Uint8Array(units),
        details: null,
      } as const;
      if (planted.has(device)) await signAndSubmit(cluster.operator, administrator, order);
    }
    await admin('audit', 'verify');
  },
);
