/** Observes one laboratory node, with the same calls as `taactl status` and `taactl clock status`. */

import { taiNs } from '#base/time/types.js';
import type { GetClockResponse__Output as Clock } from '#platform/wire/gen/taa/v1/GetClockResponse.js';
import type { GetStatusResponse__Output as Status } from '#platform/wire/gen/taa/v1/GetStatusResponse.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { LabCluster } from '../lab-cluster.js';
import type { NodeAnswer, NodeObservation } from './observation.js';

const CALL_TIMEOUT_MS = 3_000;

export async function observeNode(cluster: LabCluster, name: string): Promise<NodeObservation> {
  if (!cluster.isRunning(name)) return { name, isRunning: false, answer: null };
  try {
    const [status, clock] = await cluster.ask(name, (connection) =>
      Promise.all([
        connection.call('GetStatus', {}, CALL_TIMEOUT_MS),
        connection.call('GetClock', {}, CALL_TIMEOUT_MS),
      ]),
    );
    return { name, isRunning: true, answer: answerOf(status.value, clock.value) };
  } catch (error) {
    if (error instanceof RpcError) return { name, isRunning: true, answer: null };
    throw error;
  }
}

function answerOf(status: Status, clock: Clock): NodeAnswer {
  const { state, now } = clock;
  const serves = state === 'CLOCK_STATE_SYNCHRONISED' || state === 'CLOCK_STATE_HOLDOVER';
  const mayBeHeld = !serves && state !== 'CLOCK_STATE_UNSYNCHRONISED' && state !== 'CLOCK_STATE_ACQUIRING';
  const isHeld = (mayBeHeld && clock.toSynchronisationNs === '-1') || clock.referenceJumpNs !== '0';
  return {
    leader: status.leader,
    term: Number(status.term),
    records: Number(status.logSize),
    isWell: status.impairments.length === 0,
    clock: serves ? 'serving' : isHeld ? 'held' : 'searching',
    holdoverLeft: state === 'CLOCK_STATE_HOLDOVER' ? BigInt(clock.holdoverLeftNs) : null,
    epoch: Number(clock.epoch),
    samples: Number(clock.acceptedSamples),
    time:
      serves && now !== null ? { tai: taiNs(BigInt(now.bestTaiNs)), taiMinusUtc: now.taiMinusUtcS } : null,
    leapList: clock.leapStatus?.tableHash ?? '',
    hears: clock.clockPeers
      .filter(({ silent, answered }) => !silent && answered !== '0')
      .map(({ name }) => name),
  };
}
