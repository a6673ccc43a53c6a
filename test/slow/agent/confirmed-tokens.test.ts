/**
 * Tests that, a month later, recorded tokens with a right time get a Yes and those with a wrong time do not. Real agents record the tokens
 * of `openssl ts`. Two accidents cause wrong times: one TSA's host is paused, and another TSA's spare host comes back with a wrong clock.
 * Both accidents are then repeated with units that do not record their tokens.
 */

import { execFile } from 'node:child_process';
import { once } from 'node:events';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:http';
import { connect, createServer as createTcpServer, type AddressInfo, type Socket } from 'node:net';
import { tmpdir, uptime } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import test from 'ava';
import { readResponse } from '#agent/core/tokens.js';
import { readTokenState } from '#agent/tokens/files.js';
import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { backUp } from '#node/runtime/backup/index.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { freePorts } from '#lab/ports.js';
import { DAY_MS, NS_PER_MS } from '#base/time/types.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { AgentProcess, post, writeAgentFiles } from '../../support/agent/setup.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { until } from '../../support/cluster/until.js';
import { needs } from '../../support/needs.js';
import { hasOpenssl } from '../../support/openssl.js';
import { taactl } from '../../support/taactl/run.js';
import { makeUnit } from '../../support/tsa/real-tsas.js';
import { libfaketime } from '../../support/years/production-cluster.js';

const step =
  hasOpenssl && libfaketime !== undefined ? test.serial : needs('OpenSSL and libfaketime', test.serial.skip);
const TIMEOUT_MS = 600_000;
const PAUSE_MS = 8_000;
const STANDBY_OFF_MS = 2.4 * DAY_MS;
const SHIFTED_CLOCKS = new URL('../../support/agent/shifted-clocks.js', import.meta.url).href;

interface Stamp {
  readonly file: string;
  readonly hash: string;
  readonly at: string;
}

const base = mkdtempSync(join(tmpdir(), 'taa-confirmed-'));
const ends: (() => unknown)[] = [];
const stamps: Record<'right' | 'wrong' | 'rightByAudits', Stamp[]> = {
  right: [],
  wrong: [],
  rightByAudits: [],
};
let cluster: LabCluster | undefined;
/** How far the cluster's time is ahead of this machine's. */
let aheadMs = 0;

test.after.always(async () => {
  for (const end of ends.reverse()) await end();
  await cluster?.close();
  rmSync(base, { recursive: true, force: true });
});

async function startClusterAhead(ms: number): Promise<LabCluster> {
  await cluster?.close();
  aheadMs = ms;
  cluster = await LabCluster.start({
    directory: join(base, 'cluster'),
    policy: new Map(),
    sites: ['tokyo', 'osaka'],
    ahead: BigInt(ms) * NS_PER_MS,
  });
  return cluster;
}

const operator = (...args: string[]) => commandLine(cluster as LabCluster)(...args);

async function order(...args: string[]): Promise<void> {
  const { code, out, err } = await operator(...args);
  if (code !== 0) throw new Error(out + err);
}

/** A host with an agent, and with `openssl ts` behind its gate. */
async function addHost(name: string, subscriber: string, unit: ReturnType<typeof makeUnit>, records = true) {
  const directory = join(base, name);
  mkdirSync(directory, { recursive: true });
  const { pem, files } = (cluster as LabCluster).files.enrol('client', name);
  await order(
    'client',
    'register',
    '--client-cert',
    files.certificate,
    '--subscriber',
    subscriber,
    '--interval',
    '20s',
    '--lease',
    '60s',
  );
  await order('client', 'add-unit', name, unit.certificate, ...(records ? ['--record-tokens'] : []));
  const clocks = { lostMs: 0, hostErrorMs: 0, signerErrorMs: 0, bootMs: 0, reboots: 0 };
  const setClocks = (changes: Partial<typeof clocks> = {}): void => {
    const { lostMs, hostErrorMs, bootMs, reboots } = Object.assign(clocks, changes);
    writeFileSync(
      join(directory, 'shifts'),
      `${lostMs} ${aheadMs + hostErrorMs} ${bootMs} ${reboots}`.padEnd(64),
      {
        flag: 'r+',
      },
    );
  };
  writeFileSync(join(directory, 'shifts'), '');

  let requests = 0;
  const reply = async (query: Buffer): Promise<Buffer> => {
    const file = join(directory, `${requests++}.tsq`);
    writeFileSync(file, query);
    const offsetS = (aheadMs + clocks.hostErrorMs + clocks.signerErrorMs) / 1000;
    const env = { ...process.env, LD_PRELOAD: libfaketime, FAKETIME: `${offsetS < 0 ? '' : '+'}${offsetS}` };
    const args = 'ts -reply -config unit.cnf -signer unit.pem -inkey unit.key -queryfile'.split(' ');
    const options = { cwd: unit.directory, env, encoding: 'buffer' } as const;
    return (await promisify(execFile)('openssl', [...args, file], options)).stdout;
  };
  const server = createServer((request, response) => {
    buffer(request)
      .then(reply)
      .then(
        (body) => response.end(body),
        () => response.writeHead(500).end(),
      );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  ends.push(() => server.close().closeAllConnections());
  const listen = `127.0.0.1:${(await freePorts(1)).join()}`;

  let documents = 0;
  const ask = async (): Promise<Stamp | null> => {
    const file = join(directory, `${++documents}.txt`);
    const content = Buffer.from(`${name} ${documents}`);
    const query = encodeTimeStampRequest({ digest: sha256(content), nonce: 1n, wantsCertificate: true });
    const response = await post(`http://${listen}`, query);
    const token = readResponse(response);
    if (token.kind !== 'token') return null;
    writeFileSync(file, content);
    writeFileSync(`${file}.tsr`, response);
    const at = new Date(Number(token.from / NS_PER_MS)).toISOString();
    return { file, hash: hexOf(sha256(token.content)), at };
  };
  return {
    directory,
    clocks,
    setClocks,
    ask,
    start(settings: object = {}): AgentProcess {
      setClocks();
      const { genesis: trust } = (cluster as LabCluster).files;
      const config = writeAgentFiles(
        directory,
        { trust, tls: pem, endpoints: (cluster as LabCluster).clientEndpoints() },
        { gate: { listen, tsa: `http://127.0.0.1:${(server.address() as AddressInfo).port}` }, ...settings },
      );
      const env = { NODE_OPTIONS: `--import=${SHIFTED_CLOCKS}`, CLOCK_SHIFTS: join(directory, 'shifts') };
      const agent = new AgentProcess(config, { env });
      ends.push(() => agent.kill());
      return agent;
    },
    /** Gets a right token, well after the audit that opened the gate, and waits for its record. */
    async stamp(): Promise<Stamp> {
      await until('an open gate', async () => (await ask()) !== null);
      await sleep(2_500);
      let stamp: Stamp | null = null;
      while (stamp === null) stamp = await ask();
      if (records)
        await until('an empty journal', () => readdirSync(join(directory, 'store', 'tokens')).length === 0);
      return stamp;
    },
  };
}

async function stop(agent: AgentProcess): Promise<void> {
  agent.child.kill('SIGTERM');
  await agent.exited;
}

/** @returns the tokens that left before the gate closed */
async function pause(
  host: Awaited<ReturnType<typeof addHost>>,
  agent: AgentProcess,
  most = Infinity,
): Promise<readonly Stamp[]> {
  const wrong: Stamp[] = [];
  agent.child.kill('SIGSTOP');
  await sleep(PAUSE_MS);
  host.setClocks({ lostMs: host.clocks.lostMs + PAUSE_MS, hostErrorMs: -PAUSE_MS });
  agent.child.kill('SIGCONT');
  for (let stamp = await host.ask(); stamp !== null; stamp = await host.ask())
    if (wrong.push(stamp) === most) break;
  await sleep(3_000);
  host.setClocks({ hostErrorMs: 0 });
  return wrong;
}

step('the tokens that leave a paused machine are listed for stamping again', async (t) => {
  t.timeout(TIMEOUT_MS);
  await startClusterAhead(0);
  const host = await addHost('paused', 'paused', makeUnit(join(base, 'unit-1'), 'paused', 'ec'));
  const agent = host.start();
  await agent.logged('OPEN');
  stamps.right.push(await host.stamp());
  // A routine time query may find the pause before any token has left.
  while (stamps.wrong.length === 0) {
    stamps.wrong.push(...(await pause(host, agent)));
    stamps.right.push(await host.stamp());
  }
  await agent.logged('TOKENS_EXPIRED');
  await stop(agent);
  const listed = readFileSync(join(host.directory, 'store', 'expired-tokens.csv'), 'utf8');
  t.deepEqual(
    listed.match(/[\da-f]{64}/g),
    stamps.wrong.map(({ hash }) => hash),
  );
});

/** The only ways from a host to the TAA, which lead to these sites. */
async function linkTo(...nodes: readonly string[]) {
  const sockets: Socket[] = [];
  let isCut = false;
  const endpoints = [];
  for (const node of nodes) {
    const server = createTcpServer((near) => {
      const far = connect(cluster?.ports.get(node)?.clients ?? 0, '127.0.0.1');
      for (const socket of [near, far]) sockets.push(socket.setNoDelay().on('error', () => undefined));
      near.pipe(far).pipe(near);
      if (isCut) cut();
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    ends.push(() => server.close());
    endpoints.push({ node, address: `127.0.0.1:${(server.address() as AddressInfo).port}` });
  }
  function cut(): void {
    isCut = true;
    for (const socket of sockets.splice(0)) socket.destroy();
  }
  ends.push(cut);
  return { cut, mend: () => (isCut = false), settings: { discover: false, endpoints } };
}

/** The files that the recipe of the guide finds among the responses in this directory. */
async function expiredByGuide(directory: string, certificate: string): Promise<readonly string[]> {
  const [, recipe = ''] =
    /```sh\n(for [^]*?)```/.exec(readFileSync('docs/guides/recording.md', 'utf8')) ?? [];
  copyFileSync(certificate, join(directory, 'unit-2.crt'));
  copyFileSync(join(directory, 'store', 'expired-tokens.csv'), join(directory, 'expired-tokens.csv'));
  const { stdout } = await promisify(execFile)('sh', ['-c', recipe], { cwd: directory });
  return stdout
    .trim()
    .split('\n')
    .map((name) => join(directory, name));
}

for (const [name, reached, signal] of [
  ['one', 'one site', 'SIGTERM'],
  ['none', 'no site', 'SIGKILL'],
] as const)
  step(`the tokens of a paused host that reaches ${reached} stay contradicted after ${signal}`, async (t) => {
    t.timeout(TIMEOUT_MS);
    const unit = makeUnit(join(base, `unit-${name}`), name, 'ec');
    const host = await addHost(name, name, unit);
    const wrong: Stamp[] = [];
    while (wrong.length === 0) {
      const link = await linkTo('tokyo');
      const agent = host.start(link.settings);
      await host.stamp();
      if (name === 'none') link.cut();
      wrong.push(...(await pause(host, agent, 3)));
      await agent.logged('CLOCK_DISAGREES');
      agent.child.kill(signal);
      await agent.exited;
    }
    const next = host.start();
    await next.logged('TOKENS_EXPIRED');
    stamps.right.push(await host.stamp());
    await stop(next);
    stamps.wrong.push(...wrong);
    t.deepEqual(
      new Set(await expiredByGuide(host.directory, unit.certificate)),
      new Set(wrong.map(({ file }) => `${file}.tsr`)),
    );
  });

type Host = Awaited<ReturnType<typeof addHost>>;

/** Ends or holds up the agent, while the host's clock is corrected. @returns the agent that runs afterwards */
type Interruption = (host: Host, agent: AgentProcess, settings: object) => Promise<AgentProcess>;

const endedBy =
  (signal: NodeJS.Signals, isRebooted: boolean): Interruption =>
  async (host, agent, settings) => {
    agent.child.kill(signal);
    await agent.exited;
    host.setClocks({ hostErrorMs: 0 });
    // The monotonic clock and the uptime go back together, so that only the boot id tells this from a pause.
    if (isRebooted) host.setClocks({ lostMs: host.clocks.lostMs + 20_000, reboots: host.clocks.reboots + 1 });
    return host.start(settings);
  };

const stalled: Interruption = async (host, agent) => {
  agent.child.kill('SIGSTOP');
  await sleep(11_000);
  host.setClocks({ hostErrorMs: 0 });
  agent.child.kill('SIGCONT');
  await agent.logged('CLOCK_JUMPED');
  return agent;
};

const expiredOf = ({ directory }: Host): readonly string[] => {
  const file = join(directory, 'store', 'expired-tokens.csv');
  return existsSync(file) ? (readFileSync(file, 'utf8').match(/[\da-f]{64}/g) ?? []) : [];
};

/** Issues tokens while the host reaches no node, interrupts the agent, and waits until the journal is empty again. */
async function issueInOutage(name: string, pauseMs: number, interrupt: Interruption) {
  const host = await addHost(name, name, makeUnit(join(base, `unit-${name}`), name, 'ec'));
  const link = await linkTo('tokyo', 'osaka');
  const agent = host.start(link.settings);
  await host.stamp();
  link.cut();
  agent.child.kill('SIGSTOP');
  await sleep(pauseMs);
  host.setClocks({ lostMs: pauseMs, hostErrorMs: -pauseMs });
  agent.child.kill('SIGCONT');
  const issued: Stamp[] = [];
  await until('three tokens', async () => {
    const stamp = await host.ask();
    return stamp !== null && issued.push(stamp) === 3;
  });
  const next = await interrupt(host, agent, link.settings);
  link.mend();
  await host.stamp();
  await stop(next);
  return { issued, expired: expiredOf(host) };
}

for (const [name, event, interrupt] of [
  ['restarted', 'a restart', endedBy('SIGTERM', false)],
  ['killed', 'a kill', endedBy('SIGKILL', false)],
  ['stalled', 'a stall', stalled],
] as const)
  step(`${event} of the agent in an outage hides no pause, and without a pause costs no token`, async (t) => {
    t.timeout(TIMEOUT_MS);
    const [paused, sound] = await Promise.all([
      issueInOutage(`${name}-paused`, PAUSE_MS, interrupt),
      issueInOutage(name, 0, interrupt),
    ]);
    t.deepEqual(
      paused.expired,
      paused.issued.map(({ hash }) => hash),
    );
    t.deepEqual(sound.expired, []);
    stamps.wrong.push(...paused.issued);
    stamps.right.push(...sound.issued);
  });

step('a reboot or a power cut in an outage costs no token', async (t) => {
  t.timeout(TIMEOUT_MS);
  for (const { issued, expired } of await Promise.all([
    issueInOutage('rebooted', 0, endedBy('SIGTERM', true)),
    issueInOutage('power-cut', 0, endedBy('SIGKILL', true)),
  ])) {
    t.deepEqual(expired, []);
    stamps.rightByAudits.push(...issued);
  }
});

step('a standby that comes back with a wrong signer puts the times of its partner in doubt', async (t) => {
  t.timeout(TIMEOUT_MS);
  const unit = makeUnit(join(base, 'unit-2'), 'pair', 'ec');
  const active = await addHost('active', 'pair', unit);
  const standby = await addHost('standby', 'pair', unit);
  const first = standby.start();
  await first.logged('OPEN');
  await until('a good round of probes', () => readTokenState(standby.directory)?.probing.trustedAt != null);
  await stop(first);

  await startClusterAhead(STANDBY_OFF_MS);
  const agent = active.start();
  await agent.logged('OPEN');
  const stamp = await active.stamp();
  stamps.right.push(stamp);
  standby.setClocks({ signerErrorMs: -2_000 });
  const second = standby.start();
  await second.logged('TSA_CLOCK_WRONG');
  const ask = ['cert', 'get', 'active', '--at', stamp.at, '--out', join(base, 'time'), '-o', 'json'];
  await until('the doubt', async () => /"answer": ?"inDoubt"/.test((await operator(...ask)).out));
  t.is(await standby.ask(), null);
  await Promise.all([stop(agent), stop(second)]);
});

step(
  'a standby that does not record boots with a wrong clock, and its doubt ends without any person',
  async (t) => {
    t.timeout(TIMEOUT_MS);
    const unit = makeUnit(join(base, 'unit-3'), 'plain', 'ec');
    const active = await addHost('plain-a', 'plain', unit, false);
    const standby = await addHost('plain-b', 'plain', unit, false);
    const first = standby.start();
    await first.logged('OPEN');
    await stop(first);

    await startClusterAhead(2 * STANDBY_OFF_MS);
    const agent = active.start();
    await agent.logged('OPEN');
    stamps.rightByAudits.push(await active.stamp());
    // The wrong clock must not write the time of that token.
    await sleep(8_000);
    standby.setClocks({ hostErrorMs: -3_000, bootMs: Math.floor(1000 * uptime()) - 1000 });
    const second = standby.start();
    const doubt = async () => /^.*plain-b.*$/m.exec((await operator('doubt', 'list')).out)?.[0] ?? '';
    // The doubt is only proposed while one site alone has found the error.
    await until('the doubt', async () => /open +in force/.test(await doubt()));
    standby.setClocks({ hostErrorMs: 0 });
    await second.logged('OPEN');
    await until('the end of the doubt', async () => /Z +in force/.test(await doubt()));
    t.notRegex((await operator('doubt', 'list')).out, /plain-b.*proposed/);
    await Promise.all([stop(agent), stop(second)]);
  },
);

step('a paused machine that does not record reports the times that it wrote', async (t) => {
  t.timeout(TIMEOUT_MS);
  const host = await addHost('frozen', 'frozen', makeUnit(join(base, 'unit-4'), 'frozen', 'ec'), false);
  const agent = host.start();
  await agent.logged('OPEN');
  let wrong: readonly Stamp[] = [];
  for (await host.stamp(); wrong.length === 0; await host.stamp()) wrong = await pause(host, agent);
  await t.notThrowsAsync(agent.logged('CLOCK_JUMPED'));
  await stop(agent);
  stamps.wrong.push(...wrong);
});

step('a month later the right tokens have a final Yes, and the wrong ones have none', async (t) => {
  t.timeout(TIMEOUT_MS);
  const { files } = await startClusterAhead(40 * DAY_MS);
  const check = ({ file }: Stamp): string[] => ['check', file, `${file}.tsr`, '-o', 'json'];
  for (const stamp of stamps.right) {
    await until('the settlement', async () => !(await operator(...check(stamp))).out.includes('provisional'));
    const online = await operator(...check(stamp), '--save-proof');
    const offline = await taactl([...check(stamp), '--genesis', files.genesisFile]);
    for (const { out, err } of [online, offline])
      t.regex(
        out,
        /"answer": ?"yes"[^]*The time was checked and confirmed\. The token has been on record since/,
        out + err,
      );
  }
  for (const stamp of stamps.rightByAudits) {
    await until('the settlement', async () => !(await operator(...check(stamp))).out.includes('provisional'));
    t.regex((await operator(...check(stamp))).out, /"answer": ?"yes"/);
  }
  for (const stamp of stamps.wrong)
    t.regex((await operator(...check(stamp))).out, /"answer": ?"(notShown|no|inDoubt)"/);
  await order('audit', 'verify');
});

step('an archive, a backup and a data directory give those answers too', async (t) => {
  t.timeout(TIMEOUT_MS);
  const { files } = cluster as LabCluster;
  const archive = join(base, 'archive');
  const backup = join(base, 'backup');
  await order('archive', 'export', archive);
  const silent = () => undefined;
  await backUp(
    {
      configFile: files.configurations.get('tokyo') ?? '',
      to: backup,
      keysPassphraseFile: null,
      recordTimeoutMs: 0,
    },
    { say: silent, warn: silent, progress: silent },
  );
  await cluster?.close();
  for (const copy of [archive, backup, (cluster as LabCluster).dataDirectory('tokyo')])
    for (const stamp of [...stamps.right, ...stamps.wrong]) {
      const flags = ['--data-dir', copy, '--genesis', files.genesisFile, '-o', 'json'];
      const { out, err } = await taactl(['check', stamp.file, `${stamp.file}.tsr`, ...flags]);
      t.regex(
        out,
        stamps.right.includes(stamp) ? /"answer": ?"yes"/ : /"answer": ?"(notShown|no|inDoubt)"/,
        copy + err,
      );
    }
});
