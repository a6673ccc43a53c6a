/** Tests that the findings of a node's clock become records, and that those which need an operator also reach the systemd journal. */

import test from 'ava';
import type { AnomalyEvent, ClockEvent, ClockService, PolicyLimits } from '#clock/index.js';
import type { NodeCore } from '#node/core/node.js';
import type { ClockConfig } from '#node/runtime/config/clock.js';
import { ClockRecorder } from '#node/runtime/timekeeping/records.js';
import { monoNs } from '#base/time/types.js';

const anomaly = (code: AnomalyEvent['code'], source: string | null, detail: string): ClockEvent => ({
  kind: 'anomaly',
  code,
  source,
  detail,
  mono: monoNs(0n),
  tai: null,
  epoch: 1,
});

/** What became of these events: names of records, lines of the journal, errors that end the process, limits for the clock. */
function told(events: readonly ClockEvent[], state = 'synchronised') {
  const records: string[] = [];
  const journal: string[] = [];
  const fatal: Error[] = [];
  const limits: PolicyLimits[] = [];
  const silent = (): (() => void) => () => undefined;
  const recorder = new ClockRecorder(
    {
      nodeCommands: {
        clockAnomaly: (code: string) => records.push(code),
        leapCheck: ({ phase }: { readonly phase: string }) => records.push(phase),
      },
      stateMachine: {
        stateMachineVersion: () => 9,
        policy: () => ({ version: 1, taaAlarm: 5n, taaStop: 8n }),
      },
      impairments: () => [],
      onGrowth: silent,
      fail: (error: Error) => fatal.push(error),
    } as unknown as NodeCore,
    {
      on: silent,
      onPeerRound: silent,
      onPeerQuiet: silent,
      reading: () => ({ mono: 0n, state }),
      limits: { policyVersion: 1 },
      setLimits: (given: PolicyLimits) => limits.push(given),
    } as unknown as ClockService,
    { sources: [], hostClock: null } as unknown as ClockConfig,
    { notify: ({ severity, code, message }) => journal.push(`${severity} ${code} ${message}`) },
    events,
  );
  recorder.close();
  return { records, journal, fatal, limits, recorder };
}

test('an unusable source and a lost clock memory go to the journal, and other findings only to the records', (t) => {
  const { records, journal } = told([
    anomaly('sourceUnresolved', 'nict', 'the name ntp.example has no address; check it'),
    anomaly('tooFewAddresses', null, 'the references have 1 address; name another server'),
    anomaly('peerSocketFailed', null, 'UDP 192.0.2.1:9: bind EADDRNOTAVAIL'),
    anomaly('suspectSample', 'nict', 'an answer lies apart'),
    anomaly('persistFailed', null, 'the clock memory cannot be written'),
    anomaly('persistRecovered', null, 'the clock memory can be written again'),
    anomaly('memoryRejected', null, 'the clock memory is gone; the clock is quarantined'),
  ]);
  t.deepEqual(records, [
    'sourceUnresolved',
    'tooFewAddresses',
    'peerSocketFailed',
    'suspectSample',
    'persistFailed',
    'persistRecovered',
    'memoryRejected',
  ]);
  t.deepEqual(journal, [
    'warning CLOCK_SOURCE nict: the name ntp.example has no address; check it',
    'warning CLOCK_SOURCE the references have 1 address; name another server',
    'warning CLOCK_PEERS UDP 192.0.2.1:9: bind EADDRNOTAVAIL',
    'warning CLOCK_MEMORY the clock memory cannot be written',
    'info CLOCK_MEMORY the clock memory can be written again',
    'warning CLOCK_MEMORY the clock memory is gone; the clock is quarantined',
  ]);
});

test('the process ends when its clock thread has ended', (t) => {
  const { fatal } = told([anomaly('workerStopped', null, 'the clock’s thread ended by itself')]);
  t.deepEqual(
    fatal.map(({ message }) => message),
    ['the clock’s thread ended by itself'],
  );
});

test('the daily check is repeated only by a clock that has time, and never after a later leap-second event', (t) => {
  const repeated = (phases: readonly string[], state?: string) => {
    const { records, recorder } = told(
      phases.map((phase) => ({ kind: 'leap', phase }) as ClockEvent),
      state,
    );
    return [recorder.repeatDailyCheck(), ...records.slice(phases.length)];
  };
  t.deepEqual(repeated(['dailyCheck']), [true, 'dailyCheck']);
  t.deepEqual(
    [repeated([]), repeated(['dailyCheck'], 'acquiring'), repeated(['dailyCheck', 'doubtful'])],
    [[false], [false], [false]],
  );
});

test('a node gives its clock the limits of the policy', (t) => {
  t.like(told([]).limits, [{ syncNs: 5n, holdNs: 8n }]);
});
