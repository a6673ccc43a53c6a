/** Observes one laboratory node, with the same calls as `taactl status` and `taactl clock status`. */

import { RpcError } from '#platform/wire/rpc-error.js';
import type { LabCluster } from '../lab-cluster.js';
import type { NodeAnswer, NodeObservation } from './observation.js';
import type { Clock, Status } from '#operations/cluster-client/messages.js';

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
  const serves = state === 'synchronised' || state === 'holdover';
  const mayBeHeld = !serves && state !== 'unsynchronised' && state !== 'acquiring';
  const isHeld = (mayBeHeld && clock.toSynchronisationNs === -1n) || clock.referenceJumpNs !== 0n;
  return {
    leader: status.leader,
    term: Number(status.term),
    records: Number(status.logSize),
    isWell: status.impairments.length === 0,
    clock: serves ? 'serving' : isHeld ? 'held' : 'searching',
    holdoverLeft: state === 'holdover' ? clock.holdoverLeftNs : null,
    epoch: Number(clock.epoch),
    samples: Number(clock.acceptedSamples),
    time: serves && now !== null ? { tai: now.bestTaiNs, taiMinusUtc: now.taiMinusUtcS } : null,
    leapList: clock.leapStatus?.tableHash ?? '',
    hears: clock.clockPeers
      .filter(({ silent, answered }) => !silent && answered !== 0n)
      .map(({ name }) => name),
  };
}
