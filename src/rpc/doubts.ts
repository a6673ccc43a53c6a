/** Builds the responses about doubts for LogService and SubscriberService. */

import { areComplete, type KnownDoubts } from '#evidence/doubts/known-doubts.js';
import type { Doubt } from '#evidence/doubts/doubt.js';
import { doubtToProto } from '#platform/wire/doubts.js';
import type { ListDoubtsResponse } from '#platform/wire/gen/taa/v1/ListDoubtsResponse.js';

export interface DoubtsInNode extends KnownDoubts {
  readonly listedProposals?: readonly Doubt[];
  /** A wrong clock may have written times that are not in doubt, until people run `taactl doubt enter`. */
  readonly lacksClockHistory?: boolean;
}

/** What the services need of a node. */
export interface DoubtsBackend {
  /** Null while the state machine version is below 7. */
  known(): DoubtsInNode | null;
  /** The doubts file of a device, with a recent date if the cluster has a quorum; empty below version 7. Rejects with an RpcError. */
  file(
    device: string,
    isForStaff: boolean,
    signal: AbortSignal,
    isPossiblyOld?: boolean,
  ): Promise<Uint8Array>;
}

/** @param isOwn limits the list to a subscriber's devices, hiding other devices' doubts and any other device that shares a doubt */
export function listDoubts(source: DoubtsBackend, isOwn?: (device: string) => boolean): ListDoubtsResponse {
  const known = source.known();
  const visible = (doubts: readonly Doubt[] = []) =>
    doubts.flatMap((doubt) => {
      const devices = doubt.devices.filter(isOwn ?? (() => true));
      return doubt.devices.length > 0 && devices.length === 0 ? [] : [doubtToProto({ ...doubt, devices })];
    });
  return {
    doubts: visible(known?.doubts),
    proposed: visible(known?.proposed),
    listedProposals: visible(known?.listedProposals),
    awaitsReview: known?.awaitsReview === true,
    lacksClockHistory: known?.lacksClockHistory === true,
    kept: known !== null,
    complete: known !== null && areComplete(known),
  };
}
