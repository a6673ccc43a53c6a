/** Tests how a node handles a device that reports a stop order of which the log has no record, when no recovery explains the missing record. */

import test from 'ava';
import { LedgerError } from '#audit/errors.js';
import { encode } from '#base/cbor.js';
import { RecoveryGate, type GateDeps, type SessionStage } from '#node/core/recovery/gate.js';
import { ReportedStops } from '#node/core/recovery/reported-stops.js';
import type { StateMachineEvent } from '#state-machine/api.js';
import type { Device, Stop } from '#state-machine/model.js';

const obeyed = { order: 70, reason: 'contract ended' };

/** @param leaf the record at the index of the stop; null if the node lacks its history */
function node(
  size: number,
  leaf: { device?: string; reason?: string } | null = {},
  stop: Stop | null = null,
) {
  const state = { size, stop, alarms: [] as string[] };
  const device = (id: string) => ({ id, stop: state.stop, lastSequence: 9 }) as Device;
  const reported = new ReportedStops({ notify: ({ severity }) => state.alarms.push(severity) });
  const gate = new RecoveryGate({
    stateMachine: {
      recoveries: () => [],
      device: (id: string) => (id === 'removed' ? undefined : device(id)),
    } as unknown as GateDeps['stateMachine'],
    ledger: {
      get size() {
        return state.size;
      },
      leaf: (_index, done) =>
        leaf === null
          ? done(new LedgerError('missing', 'not fetched yet'))
          : done(null, encode({ v: 1, type: 'stopOrder', device: 'd1', reason: obeyed.reason, ...leaf })),
    },
    holds: { isHeld: () => false, isCurrent: true },
    caughtUp: { isReached: true },
    reported,
  });
  const judge = (stage: SessionStage, order = obeyed.order): string => {
    let answer = '';
    gate.judge('d1', { stop: { ...obeyed, order } }, stage, (barred) => {
      answer = barred?.refusal.reason ?? 'admitted';
    });
    return answer;
  };
  return { state, reported, device, judge };
}

test('a stop without a record is refused after the opening, and from then on before any record is made', (t) => {
  for (const { judge, state } of [node(60), node(90, { device: 'd2' }), node(90, { reason: 'another' })]) {
    t.deepEqual(
      [judge('hello'), judge('opened'), judge('hello')],
      ['admitted', 'STOP_NOT_ON_RECORD', 'STOP_NOT_ON_RECORD'],
    );
    t.deepEqual(state.alarms, ['alarm']);
  }
});

test('a node that lags at Hello admits a released device without an alarm', (t) => {
  const { judge, state } = node(60);
  t.is(judge('hello'), 'admitted');
  state.size = 90;
  t.deepEqual([judge('opened'), state.alarms], ['admitted', []]);
});

test('a node without history sends a released device on without an alarm, and admits a stopped one', (t) => {
  const { judge, state } = node(90, null);
  t.is(judge('hello'), 'CATCHING_UP');
  state.stop = { leaf: 70, reason: obeyed.reason, acknowledgedLeaf: 71 };
  t.deepEqual([judge('hello'), state.alarms], ['admitted', []]);
});

test('a stop that never got a number, and the stop of a removed device, are not lost', (t) => {
  t.is(node(90, { reason: 'another' }).judge('opened', 0), 'admitted');
  t.is(node(90, { device: 'removed' }).judge('opened'), 'admitted');
});

test('a new stop replaces the lost one, but an old stop that the snapshot has brought back does not', (t) => {
  const stop = { leaf: 50, reason: 'another', acknowledgedLeaf: null };
  t.is(node(60, {}, stop).judge('opened'), 'admitted');
  t.is(node(60, {}, { ...stop, acknowledgedLeaf: 51 }).judge('opened'), 'STOP_NOT_ON_RECORD');
});

test('a lost stop ends when people enter it again and release it while the device is away', (t) => {
  const { judge, state, reported, device } = node(60);
  judge('opened');
  const stop = { leaf: 61, reason: 'again', acknowledgedLeaf: null };
  reported.applied({ kind: 'stopOrdered', device: { ...device('d1'), stop } });
  t.deepEqual([judge('opened'), state.alarms], ['admitted', ['alarm', 'info']]);
});

test('the alarm about a lost stop ends when another node audits the device', (t) => {
  const { judge, state, reported } = node(60);
  judge('opened');
  reported.applied({ kind: 'measured', audit: { device: 'd1' } } as StateMachineEvent);
  t.deepEqual(state.alarms, ['alarm', 'info']);
});
