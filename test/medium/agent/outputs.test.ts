import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { parseAgentConfig, type Command } from '#agent/config.js';
import { statusAt, type AgentStatus, type HostClocks } from '#agent/core/status.js';
import type { AgentEvent } from '#agent/log.js';
import { Commands } from '#agent/outputs/commands.js';
import { closeOutputs } from '#agent/outputs/index.js';
import { ntpTimeOf } from '#agent/outputs/ntp.js';
import { SignServerStatus } from '#agent/outputs/sign-server.js';
import { StatusFile } from '#agent/outputs/status-file.js';
import { SignServerStandIn } from '../../support/agent/sign-server.js';
import {
  NOON_MS,
  clocksAt,
  snapshotOf,
  startScriptedTsa,
  stopped,
  timeOf,
} from '../../support/agent/snapshots.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';

const openAt = (clocks: HostClocks): AgentStatus => statusAt(snapshotOf(clocks), clocks);
const open = openAt(clocksAt(0));

async function signServerScene(t: ExecutionContext, change = {}) {
  const server = await SignServerStandIn.start(t);
  const events: AgentEvent[] = [];
  const output = new SignServerStatus({ ...server.config, tls: null, ca: null, ...change }, (event) =>
    events.push(event),
  );
  const tell = async (status: AgentStatus, clocks = clocksAt(0, Date.now())): Promise<void> => {
    output.update(status, clocks);
    await output.finish();
  };
  return { server, output, events, tell };
}

test('SignServer’s time status is true only until the deadline, and false has no expiry', async (t) => {
  const { server, output, tell } = await signServerScene(t);
  const clocks = clocksAt(0, Date.now());
  server.now = () => clocks.wallMs;
  await tell(open, clocks);
  t.like(Object.fromEntries(server.entries), {
    TIMESOURCE0_INSYNC: { value: 'true', expiration: clocks.wallMs + 2_000 },
    LEAPSECOND: { value: 'NONE', expiration: clocks.wallMs + 2_000 },
  });
  await tell(stopped, clocks);
  t.like(server.entries.get('TIMESOURCE0_INSYNC'), { value: 'false', expiration: 0 });
  t.false(output.health.isFailing);
  await tell(openAt(clocksAt(0, Date.UTC(2016, 11, 31, 12))), clocks);
  t.is(server.entries.get('LEAPSECOND')?.value, 'POSITIVE');
});

test('the agent sends false to SignServer without waiting for an unanswered true', async (t) => {
  const { server, output, tell } = await signServerScene(t);
  server.isStuck = true;
  output.update(open, clocksAt(0, Date.now()));
  await until('the request', () => server.requests === 1);
  server.isStuck = false;
  await tell(stopped);
  t.is(server.entries.get('TIMESOURCE0_INSYNC')?.value, 'false');
});

test('a SignServer with another clock is not told true, and a wrong worker is named', async (t) => {
  const { server, events, tell } = await signServerScene(t);
  server.now = () => Date.now() - 3_600_000;
  await tell(stopped);
  await tell(open);
  t.false(server.issues);
  t.regex(events[0]?.message ?? '', /SignServer's clock is at least \d+ ms from that of this host/);
  const wrong = await signServerScene(t, { worker: 'Other' });
  await wrong.tell(open);
  t.regex(wrong.events[0]?.message ?? '', /HTTP status 404; check that Other is a StatusPropertiesWorker/);
});

test('a server that answers without confirming the time status counts as a failure', async (t) => {
  const { output, events, tell } = await signServerScene(t, { url: await startScriptedTsa(t) });
  await tell(stopped);
  t.true(output.health.isFailing);
  t.regex(events[0]?.message ?? '', /the response does not confirm it/);
});

test('the status file has the newest status, and is removed if it cannot be replaced', async (t) => {
  const path = join(directoryFor(t), 'status.json');
  writeFileSync(`${path}.new`, 'left by an agent that was killed');
  const events: AgentEvent[] = [];
  const file = new StatusFile(path, (event) => events.push(event));
  for (const status of [stopped, stopped, open]) file.update(status, clocksAt(0));
  await file.finish();
  t.like(JSON.parse(readFileSync(path, 'utf8')), {
    open: true,
    sequence: 4,
    writtenMs: NOON_MS,
    expiresMs: NOON_MS + 2_000,
  });
  t.is(statSync(path).mode & 0o777, 0o644);
  t.deepEqual(events, []);
  mkdirSync(`${path}.new`);
  file.update(stopped, clocksAt(0));
  await file.finish();
  t.deepEqual([existsSync(path), file.health.isFailing], [false, true]);
  rmSync(`${path}.new`, { recursive: true });
  file.update(open, clocksAt(0));
  await file.finish();
  t.deepEqual(
    events.map(({ code }) => code),
    ['OUTPUT_FAILED', 'OUTPUT_WORKS'],
  );
});

test('NTP is served while the interlock is closed, but not in holdover, in doubt or from a stalled agent', (t) => {
  const clocks = clocksAt(0);
  const served = (change: Parameters<typeof snapshotOf>[1], now = clocks): bigint | undefined =>
    ntpTimeOf({ snapshot: snapshotOf(clocks, change), clocks: now })?.posixNs;
  t.is(served({ interlock: stopped }), BigInt(NOON_MS) * 1_000_000n);
  t.is(served({ time: { ...timeOf(NOON_MS), state: 'holdover' } }), undefined);
  t.is(served({ time: { ...timeOf(NOON_MS), leap: 'doubtful' } }), undefined);
  t.is(served({ time: { state: 'unsynchronised', reason: '' } }), undefined);
  t.is(served({}, clocksAt(2_000)), undefined);
});

/** Each command notes its name and TAA_CODE in a file, and then runs its script with the directory as $0. */
function commandScene(t: ExecutionContext, scripts: { close?: string; open?: string }, timeoutMs = 60_000) {
  const directory = directoryFor(t);
  const command = (name: 'close' | 'open'): Command => [
    'sh',
    '-c',
    `echo "${name} $TAA_CODE" >>"$0/ran"; ${scripts[name] ?? ':'}`,
    directory,
  ];
  const events: AgentEvent[] = [];
  const commands = new Commands({ close: command('close'), open: command('open'), timeoutMs }, (event) =>
    events.push(event),
  );
  const ran = (): string[] => readFileSync(join(directory, 'ran'), 'utf8').trim().split('\n');
  const tell = async (status: AgentStatus): Promise<void> => {
    commands.update(status);
    await commands.finish();
  };
  return { directory, commands, events, ran, tell };
}

test('each command runs once for each change, and the closing one first', async (t) => {
  const { events, ran, tell } = commandScene(t, {});
  for (const status of [open, open, stopped, stopped, open]) await tell(status);
  t.is(events.filter(({ code }) => code === 'COMMAND_DONE').length, 4);
  t.deepEqual(ran(), ['close OPEN', 'open OPEN', 'close STOPPED', 'open OPEN']);
});

test('the TSA is not started while the closing command fails, which is repeated', async (t) => {
  const { directory, commands, events, ran, tell } = commandScene(t, { close: 'test ! -e "$0/broken"' });
  writeFileSync(join(directory, 'broken'), '');
  await tell(stopped);
  await tell(open);
  t.true(commands.health.isFailing && ran().every((line) => line.startsWith('close')));
  t.regex(events[0]?.message ?? '', /^commands: onClose .* ended with exit code 1$/);
  rmSync(join(directory, 'broken'));
  await until('the repetition', () => {
    commands.update(open);
    return ran().includes('open OPEN');
  });
  await commands.finish();
  t.false(commands.health.isFailing);
});

test('closing kills a running opening command, and a command that hangs times out', async (t) => {
  const { commands, ran, tell } = commandScene(t, { open: 'sleep 600' }, 600_000);
  commands.update(open);
  await until('the opening', () => ran().includes('open OPEN'));
  await tell(stopped);
  t.is(ran().at(-1), 'close STOPPED');
  const hanging = commandScene(t, { close: 'sleep 600' }, 50);
  await hanging.tell(stopped);
  t.regex(hanging.events[0]?.message ?? '', /was killed when it had run for 0.05 s/);
});

test('arguments reach the program without a shell, and one broken output does not keep another open', async (t) => {
  const directory = directoryFor(t);
  const made = join(directory, 'a b; $HOME');
  const signServer = { url: 'https://127.0.0.1:1/', worker: 'w', ca: 'missing.pem' };
  const config = (settings: object) =>
    parseAgentConfig(join(directory, 'agent.yaml'), JSON.stringify(settings));
  const events: AgentEvent[] = [];
  t.false(await closeOutputs(config({ signServer, onClose: ['touch', made] }), () => undefined));
  t.true(existsSync(made));
  t.false(
    await closeOutputs(config({ onClose: [join(directory, 'missing')] }), (event) => events.push(event)),
  );
  t.regex(events[0]?.message ?? '', /cannot be started: .*ENOENT/);
});
