/**
 * Tests that tokens which a TSA issued with a wrong clock are In doubt a month later by every way of verifying, and that its other tokens
 * get a Yes. The agents are real, and `openssl ts` is the TSA. libfaketime gives each process its clock from a file.
 *
 * Each token claims a time within a lease, so that only a doubt can take its Yes. A busy machine lets leases run out, so the scenes read
 * the leases and the doubts from the cluster before they go on.
 */

import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { buffer } from 'node:stream/consumers';
import test from 'ava';
import { createConsoleTerminal } from '../../../cmd/shared/console-terminal.js';
import { readResponse } from '#agent/core/tokens.js';
import { readTokenState } from '#agent/tokens/files.js';
import { sha256 } from '#base/crypto.js';
import { tsasPage } from '#console/routes/tsas.js';
import { startConsole } from '#console/server.js';
import { TOKEN_HEADER } from '#console/view/api.js';
import { LabCluster, subscriberOf } from '#lab/lab-cluster.js';
import { freePorts } from '#lab/ports.js';
import { connect, type ConnectOptions } from '#sdk/index.js';
import { builtinLeapTable, posixNsFromTai, taiFromPosixNs } from '#base/time/leap-table.js';
import { DAY, NS_PER_MS, NS_PER_S, durNs, taiNs } from '#base/time/types.js';
import { OPEN_END } from '#evidence/doubts/doubt.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { AgentProcess, post, writeAgentFiles } from '../../support/agent/setup.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { unbrokenLease } from '../../support/cluster/leases.js';
import { until } from '../../support/cluster/until.js';
import { needs } from '../../support/needs.js';
import { hasOpenssl } from '../../support/openssl.js';
import { taactl } from '../../support/taactl/run.js';
import { makeUnit } from '../../support/tsa/real-tsas.js';
import { libfaketime } from '../../support/years/production-cluster.js';

type Answer = 'yes' | 'inDoubt';

const step =
  hasOpenssl && libfaketime !== undefined ? test.serial : needs('OpenSSL and libfaketime', test.serial.skip);
const TIMEOUT_MS = 600_000;
/** How far the time of a token in whole seconds reaches to either side, with its accuracy. */
const TOKEN_REACH = 3n * NS_PER_S;
/** With all its margins, a doubt begins less than this before the time that the wrong clock would have written at the last pass. */
const DOUBT_MARGIN = 10n * NS_PER_S;
const base = mkdtempSync(join(tmpdir(), 'taa-wrong-clocks-'));
const ends: (() => unknown)[] = [];
const identities = new Map<string, ConnectOptions['tls']>();
const stamps: { device: string; file: string; at: string; answer: Answer }[] = [];
let cluster: LabCluster;

test.after.always(async () => {
  for (const end of ends.reverse()) await end();
  rmSync(base, { recursive: true, force: true });
});

async function operator(...args: string[]): Promise<string> {
  const { code, out, err } = await commandLine(cluster)(...args);
  if (code !== 0) throw new Error(out + err);
  return out;
}

/** All instants are TAI ns. */
const now = (): bigint => cluster.hostClock().now() ?? 0n;

const isoOf = (time: bigint): string =>
  new Date(Number(posixNsFromTai(taiNs(time), builtinLeapTable) / NS_PER_MS)).toISOString();

const untilAfter = (time: bigint): Promise<void> => until(isoOf(time), () => now() > time);

/** @returns null if the response has no token */
function timeIn(response: Uint8Array): bigint | null {
  const token = readResponse(response);
  return token.kind === 'token' ? taiFromPosixNs(token.from, builtinLeapTable) : null;
}

/** A TSA with a subscriber and a clock of its own. */
async function startTsa(name: string, intervalS: bigint, signingMs = 0) {
  const { directory, certificate } = makeUnit(join(base, name), name, 'ec');
  const clock = join(directory, 'clock');
  const setClock = (offset: string): void => {
    writeFileSync(`${clock}.new`, offset);
    renameSync(`${clock}.new`, clock);
  };
  setClock('+0');
  const env = {
    ...process.env,
    LD_PRELOAD: libfaketime,
    FAKETIME_TIMESTAMP_FILE: clock,
    FAKETIME_NO_CACHE: '1',
    FAKETIME_DONT_FAKE_MONOTONIC: '1',
    FAKETIME_FORCE_MONOTONIC_FIX: '0',
  };
  let requests = 0;
  const reply = async (query: Uint8Array, clockEnv: object = {}): Promise<Buffer> => {
    const file = `${requests++}.tsq`;
    writeFileSync(join(directory, file), query);
    const args = `ts -reply -config unit.cnf -signer unit.pem -inkey unit.key -queryfile ${file}`.split(' ');
    const { stdout } = await promisify(execFile)('openssl', args, {
      cwd: directory,
      env: { ...env, ...clockEnv },
      encoding: 'buffer',
    });
    return sleep(signingMs, stdout);
  };
  const server = createServer((request, response) => {
    if (request.url === '/password') response.writeHead(401).end();
    else
      void buffer(request)
        .then(reply)
        .then(
          (body) => response.end(body),
          () => response.writeHead(500).end(),
        );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  ends.push(() => server.close().closeAllConnections());
  const interval = durNs(intervalS * NS_PER_S);
  const { pem, device } = await cluster.register(name, { interval, lease: durNs(3n * interval) });
  identities.set(name, pem);
  await operator('client', 'add-unit', name, certificate);
  await operator('coverage', 'enable', name, '--reason', 'test');
  const state = () => readTokenState(directory);
  const lease = () => unbrokenLease(cluster, device);
  const doubts = async () => {
    const { value } = await cluster.operator.call('ListDoubts', {});
    const isOwn = ({ devices }: (typeof value.doubts)[number]): boolean => devices.includes(device);
    return { inForce: value.doubts.filter(isOwn), proposed: value.proposed.filter(isOwn) };
  };
  /** The end of the newest token that must get a Yes. */
  let goodUntil = 0n;
  const keep = (document: string, response: Buffer, time: bigint, answer: Answer): void => {
    const file = join(directory, document);
    writeFileSync(file, document);
    writeFileSync(`${file}.tsr`, response);
    stamps.push({ device: name, file, answer, at: isoOf(time) });
    if (answer === 'yes') goodUntil = time + TOKEN_REACH;
  };
  return {
    directory,
    setClock,
    state,
    lease,
    doubts,
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    async startAgent(settings: object, sharesClock: boolean): Promise<AgentProcess> {
      const identity = { trust: cluster.files.genesis, tls: pem, endpoints: cluster.clientEndpoints() };
      const agent = new AgentProcess(
        writeAgentFiles(directory, identity, settings),
        sharesClock ? { env } : {},
      );
      ends.push(() => agent.kill());
      await agent.logged('OPEN');
      return agent;
    },
    async stopAgent(agent: AgentProcess): Promise<void> {
      await untilAfter(goodUntil);
      await until(`the doubt about ${name}`, async () => {
        const { inForce, proposed } = await doubts();
        return inForce.length + proposed.length > 0;
      });
      await until('the records', () => state()?.faults.length === 0 && state()?.wrongTokens === undefined);
      agent.child.kill('SIGTERM');
      await agent.exited;
    },
    /**
     * Steps the clock back into a lease, as soon as the doubt about that step will spare the good tokens.
     * @returns what the clock reads after the step
     */
    async stepBack(seconds: bigint): Promise<bigint> {
      const error = seconds * NS_PER_S;
      let reading = 0n;
      await until(`a lease of ${name} for ${seconds} s`, async () => {
        const { from, until: end, lastPass } = await lease();
        reading = now() - error;
        const isLeased = from + TOKEN_REACH < reading && now() < end;
        return isLeased && goodUntil < lastPass - error - DOUBT_MARGIN;
      });
      setClock(`-${seconds}`);
      return reading;
    },
    /** Resolves when the agent has nothing left to report, and audits have given each doubt an end. */
    async doubtsEnded(): Promise<void> {
      await until(`the end of the doubts about ${name}`, async () => {
        const waiting = state();
        if (waiting?.faults.length !== 0 || waiting.wrongTokens || waiting.laterWrongTokens) return false;
        const { inForce, proposed } = await doubts();
        return [...inForce, ...proposed].every(({ period }) => period?.untilTaiNs !== OPEN_END);
      });
      await untilAfter(now() + TOKEN_REACH);
    },
    /** Asks until a token claims a time within a lease. @returns that time */
    async stamp(url: string, document: string, answer: Answer, maxAge = DAY): Promise<bigint> {
      let claimed = 0n;
      await until(`a token of ${name}`, async () => {
        const { from, until: end } = await lease();
        if (now() < from + TOKEN_REACH) return false;
        const response = await post(url, queryFor(document));
        const time = timeIn(response);
        if (time === null || now() - time > maxAge) return false;
        if (time < from + TOKEN_REACH || end < time + TOKEN_REACH) return false;
        keep(document, response, time, answer);
        claimed = time;
        return true;
      });
      return claimed;
    },
    /** The TSA signs a reading that its wrong clock has shown. By the time that `openssl` runs, the clock may be past the failed audit. */
    async backdate(document: string, reading: bigint): Promise<void> {
      const frozen = { TZ: 'UTC', FAKETIME: isoOf(reading).slice(0, 19).replace('T', ' ') };
      const response = await reply(queryFor(document), frozen);
      keep(document, response, timeIn(response) ?? 0n, 'inDoubt');
    },
  };
}

const queryFor = (document: string): Uint8Array =>
  encodeTimeStampRequest({ digest: sha256(Buffer.from(document)), nonce: 1n, wantsCertificate: true });

/** The host's clock steps back, and a token leaves before the TSA has stopped. With a long interval, no audit sees that. */
async function stepOfTheHost(name: string, intervalS: bigint, wrongUntil: string): Promise<void> {
  const tsa = await startTsa(name, intervalS);
  const agent = await tsa.startAgent({ statusFile: 'status.json' }, true);
  await tsa.stamp(tsa.url, 'before.txt', 'yes');
  await tsa.backdate('backdated.txt', await tsa.stepBack(10n));
  await agent.logged('TSA_CLOCK_WRONG');
  await agent.logged(wrongUntil);
  tsa.setClock('+0');
  await tsa.stopAgent(agent);
}

/** The host's clock steps back behind a gate, and a client reaches the TSA directly, also after the agent was killed. */
async function bypassedGate(): Promise<void> {
  const tsa = await startTsa('bypassed', 3n);
  const listen = `127.0.0.1:${(await freePorts(1)).join()}`;
  const settings = { gate: { listen, tsa: tsa.url } };
  const agent = await tsa.startAgent(settings, true);
  await tsa.stamp(`http://${listen}`, 'before.txt', 'yes');
  const errorS = 20n;
  await tsa.backdate('past-the-gate.txt', await tsa.stepBack(errorS));
  await agent.logged('AUDIT_FAILED');
  await until('a doubt in force', async () => (await tsa.doubts()).inForce.length > 0);
  await agent.kill();
  const afterLease = (await cluster.retry(tsa.lease)).until + TOKEN_REACH;
  await untilAfter(afterLease);
  await tsa.backdate('after-the-lease.txt', afterLease - errorS * NS_PER_S);
  tsa.setClock('+0');
  const restarted = await tsa.startAgent(settings, true);
  await tsa.doubtsEnded();
  await tsa.stamp(`http://${listen}`, 'after.txt', 'yes');
  await tsa.stopAgent(restarted);
}

async function slowTsa(): Promise<void> {
  const tsa = await startTsa('slow', 10n, 700);
  const listen = `127.0.0.1:${(await freePorts(1)).join()}`;
  const agent = await tsa.startAgent(
    { gate: { listen, tsa: tsa.url, timeout: '4s', probe: { every: '2s' } } },
    false,
  );
  const stampedAt = await tsa.stamp(`http://${listen}`, 'before.txt', 'yes');
  await until('a later round', () => (tsa.state()?.probing.trustedAt ?? 0n) > stampedAt + DOUBT_MARGIN);
  // The gate reports the tokens from its timeout before the last good round on, and such a round may begin until the step.
  await tsa.stamp(`http://${listen}`, 'just-before.txt', 'inDoubt', 4n * NS_PER_S);
  // With a shorter step, the wrong clock of a slow run would reach the time of the first token, which is then rightly in doubt.
  tsa.setClock(`-${TIMEOUT_MS / 1000}`);
  await agent.logged('TSA_CLOCK_WRONG');
  await until('a doubt in force', async () => (await tsa.doubts()).inForce.length > 0);
  tsa.setClock('+0');
  await tsa.doubtsEnded();
  await tsa.stamp(`http://${listen}`, 'after.txt', 'yes');
  await tsa.stopAgent(agent);
}

async function wrongFromTheStart(): Promise<void> {
  const tsa = await startTsa('sampled', 10n);
  tsa.setClock('-5');
  const running = join(tsa.directory, 'running');
  const agent = await tsa.startAgent(
    { onClose: ['rm', '-f', running], onOpen: ['touch', running], probe: { tsa: tsa.url } },
    false,
  );
  await agent.logged('TSA_CLOCK_WRONG');
  await until('the closing command', () => !existsSync(running));
  // This TSA ignores the command, until even its wrong clock is past that moment.
  await untilAfter(now() + 6n * NS_PER_S);
  await tsa.stamp(tsa.url, 'backdated.txt', 'inDoubt');
  await tsa.stopAgent(agent);
}

async function refusedProbes(): Promise<void> {
  const tsa = await startTsa('unprobed', 10n);
  const listen = `127.0.0.1:${(await freePorts(1)).join()}`;
  const agent = await tsa.startAgent({ gate: { listen, tsa: tsa.url, probe: { path: '/password' } } }, false);
  await tsa.backdate('past-the-gate.txt', await tsa.stepBack(20n));
  await until('a withheld token', async () => {
    await post(`http://${listen}`, queryFor('withheld'));
    return agent.events.some(({ code }) => code === 'TOKEN_TIME_WRONG');
  });
  tsa.setClock('+0');
  await tsa.stopAgent(agent);
  const probing = await tsa.startAgent({ gate: { listen, tsa: tsa.url } }, false);
  await tsa.doubtsEnded();
  await tsa.stamp(`http://${listen}`, 'after.txt', 'yes');
  await tsa.stopAgent(probing);
}

step('agents report the wrong clocks of six TSAs, and the gate of the slow one opens again', async (t) => {
  t.timeout(TIMEOUT_MS);
  const options = { directory: join(base, 'cluster'), policy: new Map() };
  cluster = await LabCluster.start({ ...options, sites: ['tokyo', 'osaka'] });
  ends.push(() => cluster.close());
  await Promise.all([
    stepOfTheHost('failing', 3n, 'AUDIT_FAILED'),
    stepOfTheHost('unaudited', 30n, 'TSA_CLOCK_WRONG'),
    bypassedGate(),
    slowTsa(),
    wrongFromTheStart(),
    refusedProbes(),
  ]);
  t.regex(await operator('notice', 'list'), /wrongTokens/);
  await cluster.close();
  // Also from the first of a month, this passes the 20th of the next, when the reports are due.
  cluster = await LabCluster.start({ ...options, ahead: 52n * DAY });
  // A final answer needs a later audit.
  for (const [name, tls] of identities) {
    const { plan, genesis: trust } = cluster.files;
    const client = connect({
      cluster: plan.clusterId,
      trust,
      tls,
      endpoints: cluster.clientEndpoints(),
      store: join(base, name, 'store'),
    });
    await client.permitted().finally(() => client.close());
  }
});

const answerIn = (json: string): string | undefined => /"answer": ?"(\w+)"/.exec(json)?.[1];

step(
  'taactl check doubts the tokens of wrong clocks, with the cluster and with the evidence file',
  async (t) => {
    t.timeout(TIMEOUT_MS);
    const site = join(base, 'site');
    await until(
      'the statements',
      async () => !/"days": ?[01]\b/.test(await operator('coverage', 'publish', '--out', site, '-o', 'json')),
    );
    for (const { device, file, answer } of stamps) {
      const check = ['check', file, `${file}.tsr`, '-o', 'json'];
      const offline = [
        '--evidence',
        join(site, `${device}.evidence`),
        '--genesis',
        cluster.files.genesisFile,
      ];
      for (const { out, err } of [await commandLine(cluster)(...check), await taactl([...check, ...offline])])
        t.is(answerIn(out), answer, out + err);
    }
  },
);

step('the console doubts the times that wrong clocks wrote', async (t) => {
  const { administrator: person, plan, genesis } = cluster.files;
  const identity = { clusterId: plan.clusterId, role: 'admin', name: person.name } as const;
  const connected = {
    connection: cluster.operator,
    credentials: { identity, person, tls: person.tls, isKeyEncrypted: false },
  };
  const terminal = createConsoleTerminal(new PassThrough(), { write: () => true });
  const running = await startConsole({ connected, terminal, pages: [tsasPage(genesis)], port: 0 });
  t.teardown(() => running.close().finally(() => terminal.close()));
  const { origin, hash } = new URL(running.address);
  const headers = { origin, [TOKEN_HEADER]: hash.slice('#token='.length) };
  const { clients } = (await cluster.retry(() => cluster.operator.call('ListClients', {}))).value;
  for (const { device: name, at, answer } of stamps) {
    const device = clients.find((client) => client.identity.endsWith(`/${name}`))?.device;
    const response = await fetch(`${origin}/api/tsas/evidence`, {
      method: 'POST',
      headers,
      body: JSON.stringify({ device, at }),
    });
    const text = await response.text();
    t.is(answerIn(text), answer, text);
  }
});

/** No probe has seen this TSA's clock, so its doubt is only proposed. The other agents admit their errors. */
const otherAnomalies = new Map([['unprobed', /withheld for a wrong time: [1-9]/]]);

step('the monthly reports name the wrong clocks', async (t) => {
  t.timeout(TIMEOUT_MS);
  for (const name of identities.keys()) {
    const month = stamps.findLast(({ device }) => device === name)?.at.slice(0, 7) ?? '';
    const file = join(base, `${name}.html`);
    await until(
      'the report',
      async () =>
        (await operator(
          'report',
          'get',
          subscriberOf(name),
          month,
          '--format',
          'html',
          '--language',
          'en',
          '--out',
          file,
        )) !== '',
    );
    const text = readFileSync(file, 'utf8').replace(/<[^>]+>/g, ' ');
    const [, anomalies = ''] = /Time anomalies(.*?)Audits/s.exec(text) ?? [];
    t.regex(anomalies, otherAnomalies.get(name) ?? /wrote wrong times: [1-9]/, name);
    t.is(text.includes('wrote wrong times'), name !== 'unprobed', name);
    if (name === 'bypassed') t.notRegex(anomalies, /await a decision/);
  }
  await operator('audit', 'verify');
});
