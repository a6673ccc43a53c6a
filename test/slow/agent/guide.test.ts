/**
 * Tests joining.md and agent.md of docs/guides/tsa against real nodes: a TSA joins, changes its unit, and then makes two mistakes. A plain
 * clock joins too, as plain-clock.md says.
 */

import { execFile, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { SIGNER_NOT_REGISTERED, TIME_NOT_AVAILABLE, readResponse } from '#agent/core/tokens.js';
import { fingerprintOf, readTokenState } from '#agent/tokens/files.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { freePorts } from '#lab/ports.js';
import { startTimeStampServer, type TimeStampServer } from '#lab/rfc3161/server.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { connect, enrolledOptions } from '#sdk/index.js';
import { pemOf } from '#sdk/tls.js';
import { DAY, NS_PER_MS } from '#base/time/types.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { AgentProcess, agentProgram, post } from '../../support/agent/setup.js';
import { commandLine, connection } from '../../support/cluster/command-line.js';
import { until } from '../../support/cluster/until.js';
import { taactlOnScreen } from '../../support/taactl/run.js';
import { inTerminal, keptScreen, linesNotShown } from '../../support/terminal.js';
import { block, blocksOf } from '../../sites/support/guides.js';

const readGuide = (name: string): string =>
  readFileSync(join(findPackageRoot(), 'docs/guides/tsa', name), 'utf8');
const guide = readGuide('agent.md') + readGuide('joining.md');
const plainClockGuide = readGuide('plain-clock.md');
const base = mkdtempSync(join(tmpdir(), 'taa-agent-guide-'));
const file = (name: string): string => join(base, name);
const first = createUnit('Unit 1');
const second = createUnit('Unit 2');
const third = createUnit('Unit 3');
const ends: (() => unknown)[] = [];
const ports = { gate: 0, status: 0 };
let cluster: LabCluster;
let tsa: TimeStampServer;
let agent: AgentProcess;

/** The arguments of the guide's command line that begins like this. @param value replaces its placeholder */
function argumentsInGuide(start: string, value = '', text = guide): string[] {
  const [, line = ''] = new RegExp(`^ *(?:sudo .*)?(${start}.*)$`, 'm').exec(text) ?? [];
  return line
    .replace(/HASH|SHA256|[\da-f]{64}/, value)
    .split(' ')
    .slice(1);
}

const agentCommand = (word: string, value?: string, text = guide, config = 'agent.yaml'): Promise<string> =>
  new Promise((resolve) => {
    const args = [agentProgram, ...argumentsInGuide(`taa-agent ${word}`, value, text), '--config', config];
    execFile(process.execPath, args, { cwd: base }, (_error, out, err) => resolve(out + err));
  });

/** What `taa-agent check` shows on a terminal, as the samples of the guides do. */
const checkOnScreen = (config: string, columns = 100): Promise<string> =>
  inTerminal(`"$NODE" "$AGENT" check --config ${config}; echo "[exit code $?]"`, {
    cwd: base,
    env: { NODE: process.execPath, AGENT: agentProgram, PATH: process.env['PATH'] },
    columns,
  });

/** Waits for a screen of `taa-agent check`, and holds the kept one against the same pattern. */
async function keepCheck(t: ExecutionContext, name: string, expected: RegExp): Promise<void> {
  let screen = '';
  await until(name, async () => expected.test((screen = await checkOnScreen('agent.yaml', 80))));
  t.regex(keptScreen(name, 'taa-agent check', screen), expected, `the kept screen ${name} is out of date`);
}

async function operator(...args: string[]): Promise<string> {
  const { code, out, err } = await commandLine(cluster)(...args);
  if (code !== 0) throw new Error(out + err);
  return out + err;
}

/** This TSA does not record, so that no test waits a minute for its lists. */
function approve(fingerprint: string): Promise<void> {
  const args = argumentsInGuide('taactl client approve-unit', fingerprint);
  return until('the announcement', async () => (await operator(...args)) !== '');
}

const untilChecked = (line: RegExp): Promise<void> =>
  until(line.source, async () => line.test(await agentCommand('check')));
const get = async (path: string): Promise<string> =>
  (await fetch(`http://127.0.0.1:${ports.status}${path}`)).text();
const stamp = (): Promise<Buffer> =>
  post(`http://127.0.0.1:${ports.gate}/`, encodeTimeStampRequest({ digest: randomBytes(32), nonce: 1n }));
const untilRejected = (rejection: Uint8Array): Promise<void> =>
  until('the rejection', async () => (await stamp()).equals(rejection));

const saveToken = (name: string): Promise<void> =>
  until(`the token ${name}`, async () => {
    const response = await stamp();
    writeFileSync(file(`${name}.tsr`), response);
    return readResponse(response).kind === 'token';
  });

function startAgent(): void {
  agent = new AgentProcess(file('agent.yaml'));
  ends.push(() => agent.kill());
}

test.before(async () => {
  cluster = await LabCluster.start({
    directory: file('cluster'),
    sites: ['tokyo', 'osaka'],
    policy: new Map(),
    ntp: true,
  });
  ends.push(() => cluster.close());
  tsa = await startTimeStampServer({ unit: first, wholeSeconds: true });
  ends.push(() => tsa.close());
  [ports.gate = 0, ports.status = 0] = await freePorts(2);
  const gate = (/^gate: .*/m.exec(guide)?.[0] ?? '')
    .replace('0.0.0.0:8318', `127.0.0.1:${ports.gate}`)
    .replace(':8080/', `:${tsa.port}/`);
  const lines = [
    gate,
    `status: 127.0.0.1:${ports.status}`,
    'directory: state',
    'chrony: { configuration: chrony.conf }',
  ];
  writeFileSync(file('agent.yaml'), lines.join('\n'));
  const [, chronyLines = ''] = /sed -i '\$a (.*)'.*chrony\.conf/.exec(guide) ?? [];
  // The first line is Debian's.
  writeFileSync(file('chrony.conf'), `makestep 1 3\n${chronyLines.replaceAll('\\n', '\n')}`);
  writeFileSync(file('unit-1.crt'), pemOf(first.certificate) + pemOf(first.root));
  writeFileSync(file('unit-2.crt'), second.certificate);
});

test.after.always(async () => {
  for (const end of ends.reverse()) await end();
  rmSync(base, { recursive: true, force: true });
});

test.serial('a TSA that joins by the guide has its unit registered', async (t) => {
  t.regex(await agentCommand('request'), /units: \S*Unit 1$/m);
  const enrolled = await operator(
    'client',
    'enrol',
    file('tsa.csr'),
    '--subscriber',
    'acme',
    '--authority',
    file('cluster'),
    '--out',
    file('tsa-1.enrolment'),
  );
  t.regex(enrolled, /^unit +CN=Unit 1, until/m);
  t.regex(enrolled, /does not record its tokens, and that choice is for ever/);
  t.regex(await operator(...argumentsInGuide('taactl client ntp-keys')), /^server 127\.0\.0\.1 port/m);
  t.regex(await agentCommand('enrol', /^genesis +(\w+)/m.exec(enrolled)?.[1]), /^This TSA is/);
  startAgent();
  await saveToken('first');
  await untilChecked(/^ok +TOKENS/m);
  await keepCheck(t, 'healthy-agent-check', /^All is well: the TSA may issue\.\n\nok .*code 0/s);
  // The names of the cluster and of chrony's file are this test's own.
  const sample = block('tsa/joining.md', 'TSA_PORT', 'text').replaceAll(
    /^ok +(CREDENTIAL|CHRONY_SLEW).*$/gm,
    '…',
  );
  t.deepEqual(linesNotShown(sample, await checkOnScreen('agent.yaml')), []);
});

test.serial('a plain clock joins by the guide, is certified, and raises no alarm', async (t) => {
  const [port = 0] = await freePorts(1);
  const settings = [
    /^plainClock: .*/m.exec(plainClockGuide)?.[0],
    `status: 127.0.0.1:${port}`,
    'directory: clock',
    'chrony: { configuration: chrony.conf }',
  ];
  writeFileSync(file('clock.yaml'), settings.join('\n'));
  const onServer = (word: string, value?: string) => agentCommand(word, value, plainClockGuide, 'clock.yaml');
  const enrol = argumentsInGuide('taactl client enrol', '', plainClockGuide).map((word) =>
    word === 'lab-data' ? file('cluster') : word.startsWith('clock-1.') ? file(word) : word,
  );
  t.regex(await onServer('request'), /enrol it with --plain-clock/);
  await t.throwsAsync(operator(...enrol.with(2, file('tsa.csr'))), { message: /request of a TSA/ });
  const enrolled = await operator(...enrol);
  t.notRegex(enrolled, /^taactl:/m);
  t.regex(await onServer('enrol', /^genesis +(\w+)/m.exec(enrolled)?.[1]), /^This clock is/);

  const clock = new AgentProcess(file('clock.yaml'));
  t.teardown(() => clock.kill());
  await until('a check without findings', async () =>
    /^(ok .*\n)+ok +CLOCK.*\n$/.test(await onServer('check')),
  );
  await until('health', async () => (await fetch(`http://127.0.0.1:${port}/healthz`)).ok);
  t.deepEqual(
    clock.events.filter(({ code }) => /LEASE|UNIT|OUTPUT/.test(code)),
    [],
  );
  const history = await taactlOnScreen(
    [
      ...argumentsInGuide('taactl client history', '', plainClockGuide),
      ...connection(cluster.files.administrator, cluster.ports),
    ],
    100,
  );
  const samples = blocksOf(plainClockGuide, 'text').filter((sample) => /CLOCK:|WORST/.test(sample));
  // The guide's clock has had several audits.
  const screens = (await checkOnScreen('clock.yaml')) + history.out.replace('1 audit,', '1 audits,');
  t.is(samples.length, 2);
  t.deepEqual(linesNotShown(samples.join(''), screens), []);
  t.notRegex(await operator('client', 'show', 'clock-1'), /would not get a Yes/);

  // Whatever a node says, only the host's own setting opens an agent that has no lease.
  await clock.kill();
  writeFileSync(file('clock.yaml'), settings.slice(1).join('\n'));
  const unaware = new AgentProcess(file('clock.yaml'));
  t.teardown(() => unaware.kill());
  await unaware.logged('NO_LEASE');
  t.is((await fetch(`http://127.0.0.1:${port}/healthz`)).status, 503);
});

test.serial('a TSA can join through standard input and output', (t) => {
  const piped = (input: string, ...args: readonly string[]): string =>
    spawnSync(process.execPath, [agentProgram, ...args, '--config', 'agent.yaml'], {
      cwd: base,
      input: readFileSync(file(input)),
      encoding: 'utf8',
    }).stdout;
  t.regex(
    piped('unit-1.crt', 'request', '--name', 'tsa-1', '--unit', '-', '--out', '-'),
    /^-----BEGIN CERTIFICATE REQUEST-----.*-----\n$/s,
  );
  t.regex(piped('tsa-1.enrolment', 'enrol', '-'), /^This TSA is/);
});

test.serial('a second agent on the same directory leaves the files of the first alone', async (t) => {
  writeFileSync(file('second.yaml'), 'directory: state');
  const waiting = new AgentProcess(file('second.yaml'));
  t.teardown(() => waiting.kill());
  await Promise.all([waiting.logged('STORE_IN_USE'), waiting.logged('STARTED')]);
  waiting.child.kill('SIGTERM');
  await waiting.exited;
  t.not(readTokenState(file('state'))?.findings, null);
});

test.serial('a TSA announces its next unit, which counts once people have approved it', async (t) => {
  const [fingerprint = ''] = /^[0-9a-f]{64}/m.exec(await agentCommand('announce')) ?? [];
  t.regex(await agentCommand('check'), /UNIT_AWAITS_APPROVAL/);
  await approve(fingerprint);
  await untilChecked(/^ok +TOKENS/m);
  await sleep(1_000);
  await saveToken('before');
  tsa.configure({ unit: second });
  await saveToken('after');
  t.false(agent.events.some(({ code }) => code.startsWith('SIGNER')));
});

// The guide's steps end here. These settings keep the periods of the faults below short, so that the tests need not wait for them to pass.
test.serial('the agent starts again with a shorter timeout and more probes', async (t) => {
  agent.child.kill('SIGTERM');
  t.is(await agent.exited, 0);
  const settings = readFileSync(file('agent.yaml'), 'utf8');
  writeFileSync(file('agent.yaml'), settings.replace(/ }$/m, ', timeout: 2s, probe: { every: 2s } }'));
  startAgent();
  await saveToken('restarted');
  await untilChecked(/^ok +TOKENS/m);
});

test.serial('a unit that is used without notice is withheld, shown and reported', async (t) => {
  const isReported = async (): Promise<boolean> =>
    /"signerProblem": ?"unregistered"/.test(await operator('client', 'show', 'tsa-1', '-o', 'json'));
  tsa.configure({ unit: third });
  await untilRejected(SIGNER_NOT_REGISTERED);
  await agent.logged('SIGNER_UNREGISTERED');
  await until('the report', isReported);
  await untilChecked(/^problem SIGNER_UNREGISTERED/m);
  await keepCheck(
    t,
    'wrong-signer-agent-check',
    /^Something needs attention: .*SIGNER_UNREGISTERED.*code 1/s,
  );
  t.regex(await get('/status'), /"level":"problem","code":"SIGNER_UNREGISTERED"/);
  t.regex(await get('/metrics'), /^taa_agent_finding\{code="SIGNER_UNREGISTERED",level="problem"\} 1$/m);
  await t.throwsAsync(operator('client', 'approve-unit', 'tsa-1', '0'.repeat(64)), {
    message: /announces no unit/,
  });
  await approve(fingerprintOf(third.certificate));
  await until('the end of the report', async () => !(await isReported()));
});

test.serial(
  'a TSA that is 1.2 s ahead closes the gate, also for the next run, until it is corrected',
  async (t) => {
    const trustedAt = (): bigint => readTokenState(file('state'))?.probing.trustedAt ?? 0n;
    const earlier = cluster.hostClock().now() ?? 0n;
    await until(
      'a good round well after the earlier tokens',
      () => trustedAt() > earlier + 5_000n * NS_PER_MS,
    );
    await saveToken('doubtful');
    tsa.configure({ offsetNs: 1_200n * NS_PER_MS });
    await untilChecked(/^problem TSA_CLOCK_WRONG/m);
    await agent.kill();
    startAgent();
    await agent.logged('TSA_CLOCK_WRONG');
    t.false(agent.events.some(({ code }) => code === 'OPEN'));
    await untilRejected(TIME_NOT_AVAILABLE);
    await until('the status', async () =>
      (await get('/healthz')).includes('"open":false,"code":"TSA_CLOCK_WRONG"'),
    );
    tsa.configure({ offsetNs: 0n });
    await untilChecked(/^ok +TOKENS/m);
    await saveToken('corrected');
  },
);

test.serial(
  'three days later, its first token and those around the change of unit get a final Yes',
  async (t) => {
    agent.child.kill('SIGTERM');
    t.is(await agent.exited, 0);
    await cluster.close();
    cluster = await LabCluster.start({ directory: file('cluster'), policy: new Map(), ahead: 3n * DAY });
    // The host's clock has stayed behind, so the later audit is one of distributed time.
    const client = connect({ ...enrolledOptions(file('state')), store: file('state/store') });
    t.teardown(() => client.close());
    await client.permitted();
    const expected = { first: 'yes', before: 'yes', after: 'yes', doubtful: 'inDoubt' };
    for (const [name, answer] of Object.entries(expected)) {
      const token = ['--token', file(`${name}.tsr`)];
      const fetched = await commandLine(cluster)('cert', 'get', ...token, '--out', file(name));
      const { out } = await commandLine(cluster)(
        'cert',
        'verify',
        file(`${name}.bracket`),
        ...token,
        '--final',
        '-o',
        'json',
      );
      t.is(/"answer": ?"(\w+)"/.exec(out)?.[1], answer, `${name}: ${fetched.out}${fetched.err}`);
    }
    await operator('audit', 'verify');
  },
);
