/** Tests the early warnings about a node's clocks that an operator gets in `taactl status` and the systemd journal. */

import test from 'ava';
import type { AnomalyEvent, ClockService, ClockStatus } from '#clock/index.js';
import { profiles } from '#clock/core/profile.js';
import { budgetWarning, ClockWarnings } from '#node/runtime/timekeeping/warnings.js';
import { wrongClockFinding } from '#node/runtime/timekeeping/host-clock.js';
import type { ClockState } from '#base/time/types.js';
import { NS_PER_S, monoNs } from '#base/time/types.js';
import { SimulatedWorld } from '../../../../support/clock/simulated-world.js';

/** What the clock of a simulated world says of itself, as its worker would. */
const statusOf = ({ discipline }: SimulatedWorld): ClockStatus =>
  ({
    sources: discipline.sourceStatus(),
    toSynchronisationNs: discipline.status().toSynchronisationNs,
    delayOfRestartNs: discipline.status().delayOfRestartNs,
  }) as unknown as ClockStatus;

test('a node warns when a restart would leave it waiting for its query budget', (t) => {
  const options = {
    seed: 4,
    profile: profiles['public-nict'],
    addresses: ['192.0.2.1', '192.0.2.2'],
  };
  let world = new SimulatedWorld(options);
  const served = (): void => {
    t.true(world.runUntil(() => world.reading().state === 'synchronised'));
    world.run(120n * NS_PER_S);
  };
  const restart = (): void => {
    world = new SimulatedWorld({ ...options, memory: world.discipline.memory(true), start: world.truth });
  };
  served();
  for (let starts = 1; starts < 6; starts++) {
    t.is(budgetWarning(statusOf(world), true), null, `after ${starts} starts`);
    restart();
    served();
  }
  const warned = budgetWarning(statusOf(world), true);
  t.false(warned?.isWaiting);
  t.regex(
    warned?.message ?? '',
    /^this node is not safe to restart: .*\(nict may be asked [345] more times now\).* without time for 1\d min longer/,
  );
  restart();
  world.run(60n * NS_PER_S);
  const waits = budgetWarning(statusOf(world), false);
  t.true(waits?.isWaiting);
  t.regex(
    waits?.message ?? '',
    /^this node serves time within 1\d min if its references answer: .*Do not restart it/,
  );
});

test('waiting for the polling budget is logged once, and a refused source is a warning until it is used again', async (t) => {
  const journal: string[] = [];
  let state: ClockState = 'acquiring';
  let wait: bigint = 564n * NS_PER_S;
  const fault = 'the name has no address';
  const sources = [{ name: 'nict', role: 'reference', questionsLeft: 0, refusals: [], lastMono: 0n, fault }];
  const quiet = { sources, contradictingMonitors: [], waitsFor: null, referenceJumpNs: null, standard: null };
  const clock = {
    status: () => Promise.resolve({ ...quiet, toSynchronisationNs: wait, delayOfRestartNs: wait }),
    reading: () => ({ state }),
  } as unknown as ClockService;
  const concerns = new ClockWarnings(clock, {
    notify: ({ severity, code, message }) => journal.push(`${severity} ${code} ${message}`),
  });
  t.teardown(() => concerns.close());
  t.deepEqual(concerns.warnings, []);
  await concerns.check();
  await concerns.check();
  const told =
    'this node serves time within 10 min if its references answer: the polling budget of its references is used up ' +
    '(nict may be asked 0 more times now), as after many starts in a row. ' +
    'Do not restart it: a restart does not shorten the wait';
  t.deepEqual(journal, [`warning CLOCK_SOURCE ${told}`]);
  t.deepEqual(concerns.warnings, [told]);
  state = 'synchronised';
  await concerns.check();
  t.deepEqual(concerns.warnings, []);
  t.regex(concerns.notes.join(), /^this node is not safe to restart/);
  wait = 0n;
  await concerns.check();
  t.deepEqual(concerns.warnings, []);
  const anomaly = (code: AnomalyEvent['code'], detail: string): AnomalyEvent => ({
    kind: 'anomaly',
    code,
    source: 'nict',
    detail,
    mono: monoNs(0n),
    tai: null,
    epoch: 1,
  });
  concerns.onAnomaly(anomaly('sourceRefused', 'no usable time from 192.0.2.1: no answer'));
  t.deepEqual(concerns.warnings, ['nict: no usable time from 192.0.2.1: no answer']);
  concerns.onAnomaly(anomaly('sourceUsable', ''));
  t.deepEqual(concerns.warnings, []);
  concerns.onAnomaly(anomaly('sourceUnresolved', 'the name has no address'));
  await concerns.check();
  t.deepEqual(concerns.warnings, ['nict: the name has no address']);
  for (const source of sources) source.lastMono = 1n;
  await concerns.check();
  t.deepEqual(concerns.warnings, []);
});

test('a warning about NTS keys names the latest cause, and ends with the keys, before the source is asked again', async (t) => {
  const world = new SimulatedWorld({ seed: 1 });
  world.run(60n * NS_PER_S);
  const status = () => Promise.resolve({ ...world.discipline.status(), workerDelayMs: 0 });
  const warnings = new ClockWarnings({ status, reading: () => world.reading() }, { notify: () => undefined });
  t.teardown(() => warnings.close());
  const after = async (input: Parameters<SimulatedWorld['inputAt']>[1]): Promise<readonly string[]> => {
    const seen = world.events.length;
    world.inputAt(world.reading().mono + 1n, input);
    world.run(2n);
    for (const event of world.events.slice(seen)) if (event.kind === 'anomaly') warnings.onAnomaly(event);
    await warnings.check();
    return warnings.warnings;
  };
  const trouble = { kind: 'trouble', source: 'nict', code: 'keysNotEstablished' } as const;
  t.deepEqual(await after({ ...trouble, detail: 'no address' }), ['nict: no address']);
  t.deepEqual(await after({ ...trouble, detail: 'refused' }), ['nict: refused']);
  t.deepEqual(await after({ kind: 'addresses', source: 'nict', addresses: ['192.0.2.1'] }), []);
});

test('a host clock that is far from the TAA clock raises an alarm', (t) => {
  const at = (seconds: number, uncertaintyNs = 1_000_000n) =>
    wrongClockFinding({ offsetNs: BigInt(seconds * 1e3) * 1_000_000n, uncertaintyNs });
  t.is(at(3600)?.code, 'hostClockWrong');
  t.regex(
    at(3600)?.detail ?? '',
    /^the clock of this host is 60 minutes ahead of the TAA clock\. .*chronyc makestep/,
  );
  t.regex(at(-32_400)?.detail ?? '', /9 hours behind/);
  t.regex(at(-1.5)?.detail ?? '', /1\.5 seconds behind/);
  t.is(at(0.9), null);
  t.is(at(1.5, 600_000_000n), null, 'it may be right');
});

test("the lack of the kernel's time stamps is a note, and no warning", async (t) => {
  const world = new SimulatedWorld({ seed: 1 });
  world.run(5n * NS_PER_S);
  const kernelStamps = [
    { source: 'a', kind: 'kernel', note: null },
    { source: 'b', kind: 'program', note: 'no koffi' },
  ] as const;
  const status = () => Promise.resolve({ ...world.discipline.status(), workerDelayMs: 0, kernelStamps });
  const warnings = new ClockWarnings({ status, reading: () => world.reading() }, { notify: () => t.fail() });
  t.teardown(() => warnings.close());
  await warnings.check();
  t.deepEqual([warnings.notes, warnings.warnings], [['b: no koffi'], []]);
});
