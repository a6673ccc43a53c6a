import { spawnSync } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import test from 'ava';
import { prepareHost, requireChronyAccepts, requirePackages } from '#operations/installer/host-setup.js';
import type { Machine } from '#operations/installer/machine.js';
import type { NodeAccount } from '#operations/installer/node-account/tasks.js';
import { suppliedChrony } from '#operations/installer/settings.js';
import { awaitBackupSource, awaitNode, startNode } from '#operations/installer/start.js';
import { needs } from '../../../support/needs.js';
import { FakeMachine, put, textAt } from '../../../support/operations/installer/machine.js';

const WANTED = 'server 192.0.2.123\nmaxslewrate 7\n';

test('wherever the preparation is interrupted, the node starts 16 s after a chronyd that has the new settings', async (t) => {
  for (let programs = 1, wasInterrupted = true; wasInterrupted; programs++) {
    const machine = new FakeMachine(t);
    const bringUp = (): Promise<void> => prepareHost(machine, WANTED).then(() => startNode(machine));
    await machine.sleep(60_000);
    machine.programsLeft = programs;
    wasInterrupted = await bringUp().then(
      () => false,
      () => true,
    );
    machine.programsLeft = Infinity;
    await bringUp();
    t.deepEqual(machine.units.get('chrony'), { startedMs: 160_000, chrony: WANTED });
    t.is(machine.units.get('taad')?.startedMs, 176_000);
    t.true(machine.units.has('taad-backup.timer') && existsSync(machine.paths.sysctl));
  }
});

test('corrected settings replace chrony.conf until an operator has edited it', async (t) => {
  const machine = new FakeMachine(t);
  for (const text of ['server wrong\n', WANTED, null]) await prepareHost(machine, text);
  t.is(machine.units.get('chrony')?.chrony, WANTED);
  put(machine.paths.chrony, 'server  192.0.2.123\n');
  await prepareHost(machine, WANTED);
  t.is(textAt(machine.paths.chrony), 'server  192.0.2.123\n');
  t.regex(machine.output, /warning: .* lacks: maxslewrate 7\./);
});

test('chronyd is left alone beneath a running node', async (t) => {
  const machine = new FakeMachine(t);
  machine.start('taad');
  await prepareHost(machine, WANTED);
  t.regex(machine.units.get('chrony')?.chrony ?? '', /debian/);
  t.regex(machine.output, /warning: chronyd is NOT set up/);
});

test('a host without the zone of the leap seconds is told the package', async (t) => {
  const machine = new FakeMachine(t);
  rmSync(machine.paths.leapZone);
  await t.throwsAsync(requirePackages(machine, true), {
    code: 'SITE_NOT_PREPARED',
    message: /apt install tzdata-legacy$/,
  });
});

const answering =
  (value: unknown): NodeAccount =>
  async () =>
    value as never;

test('the wait names the missing site once, and ends at its limit or with the node', async (t) => {
  const machine = new FakeMachine(t);
  machine.asNode = answering({ reasons: ['NO_QUORUM'], view: { isLeader: false, silent: ['osaka'] } });
  await t.throwsAsync(awaitNode(machine, 60_000), {
    code: 'SITE_STEP_FAILED',
    message: /does not keep running/,
  });
  machine.start('taad');
  t.is(await awaitNode(machine, 60_000), 'waiting');
  t.is(machine.output, 'not ready: NO_QUORUM; no connection to osaka\n');
});

test('a survivor is awaited until its clock serves, but not for a key that it can only get later', async (t) => {
  const machine = new FakeMachine(t);
  machine.start('taad');
  const outcome = (...reasons: readonly string[]): Promise<string> => {
    machine.asNode = answering({ reasons, view: { isLeader: true, silent: [] } });
    return awaitNode(machine, 0);
  };
  t.is(await outcome('CLOCK_NOT_SYNCHRONISED', 'SECOND_MEMBER_NEEDED'), 'waiting');
  t.is(await outcome('SECOND_MEMBER_NEEDED', 'SIGNER_UNAVAILABLE'), 'alone');
  t.is(await outcome('SIGNER_UNAVAILABLE'), 'waiting');
});

test('a member that joins the survivor is awaited, although it reports that a second member is needed', async (t) => {
  const machine = new FakeMachine(t);
  machine.start('taad');
  machine.asNode = answering({ reasons: ['SECOND_MEMBER_NEEDED'], view: { isLeader: false, silent: [] } });
  t.is(await awaitNode(machine, 10_000), 'waiting');
});

test('a node that does not answer is given up at once only if its configuration is newer than its start', async (t) => {
  for (const [ageMs, outcome, waitedMs] of [
    [5_000, 'unreachable', 0],
    [86_400_000, 'waiting', 600_000],
  ] as const) {
    const machine = new FakeMachine(t);
    machine.start('taad');
    await machine.sleep(3_600_000);
    const begunMs = machine.uptimeMs();
    machine.asNode = async (task: string, ..._args: readonly unknown[]) =>
      (task === 'readiness' ? { reasons: ['the node does not answer'], view: null } : ageMs) as never;
    t.is(await awaitNode(machine, 600_000), outcome);
    t.is(machine.uptimeMs() - begunMs, waitedMs);
  }
});

const withChronyd = spawnSync('chronyd', ['--version']).status === 0 ? test : needs('chronyd', test.skip);

withChronyd(
  'a line that chronyd refuses is named with an example, and the supplied lines pass',
  async (t) => {
    const attempt: Machine['attempt'] = async (program, ...args) => {
      const { status, stdout, stderr } = spawnSync(program, args, { encoding: 'utf8' });
      return { isOk: status === 0, stdout, stderr };
    };
    const machine = Object.assign(new FakeMachine(t), { attempt });
    await requireChronyAccepts(machine, suppliedChrony());
    await t.throwsAsync(requireChronyAccepts(machine, '# time\n\nmaxslewrate 7\nserver 127.0.0.1 ibust\n'), {
      message: /refuses the line "server 127\.0\.0\.1 ibust" .*\[server 192\.0\.2\.123\]/,
    });
  },
);

test('the first backup waits to the limit for a checkpoint, and only briefly for a history', async (t) => {
  for (const [obstacle, waitedMs] of [
    ['checkpoint', 600_000],
    ['history', 30_000],
  ] as const) {
    const machine = new FakeMachine(t);
    const begunMs = machine.uptimeMs();
    machine.asNode = answering(obstacle);
    t.is(await awaitBackupSource(machine, 600_000), obstacle);
    t.is(machine.uptimeMs() - begunMs, waitedMs);
  }
});
