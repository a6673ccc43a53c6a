import { peerTuning } from '#clock/core/peers.js';

/** Hours of virtual time would cost hundreds of times as much at the product's pace of peer rounds. Other tests share this process. */
export function withSlowRounds<T>(
  pace: { readonly restNs: bigint; readonly roundNs: bigint },
  run: () => T,
): T {
  const usual = { ...peerTuning };
  Object.assign(peerTuning, pace);
  try {
    return run();
  } finally {
    Object.assign(peerTuning, usual);
  }
}
