/** Fetches doubts from a running cluster. Staff and a subscriber's users make the same calls. */

import { fromStored, storedCauses, type Doubt, type DoubtPeriod } from '#evidence/doubts/doubt.js';
import type { Connection } from './connection.js';
import type { Answer } from './messages.js';
import { MalformedMessage } from '#platform/wire/malformed.js';

/** The node first has a root recorded and published, which takes a round of consensus and one of cosigning. */
const FILE_DEADLINE_MS = 20_000;

export type FetchedDoubts =
  | { readonly ok: true; readonly file: Uint8Array }
  | {
      readonly ok: false;
      /** `NOT_KEPT`: the state machine version is below 7. `NO_ROOT`: a copy of the log has no list for the device yet. */
      readonly reason: 'NOT_KEPT' | 'NO_ROOT';
      /** A sentence with the remedy. */
      readonly message: string;
    };

export const NOT_KEPT: FetchedDoubts = {
  ok: false,
  reason: 'NOT_KEPT',
  message:
    'The cluster keeps doubts only from state machine version 7 on. Its operator raises the version with taactl node raise-version.',
};

/** The doubts file of a device, dated about now for staff, and up to a minute ago for subscribers. It is not verified here: give it to `verifyDoubts`. @throws RpcError */
export async function fetchDoubtsFile(connection: Connection, device: string): Promise<FetchedDoubts> {
  const { file } = (await connection.call('GetDoubts', { device }, FILE_DEADLINE_MS)).value;
  return file.length === 0 ? NOT_KEPT : { ok: true, file };
}

export interface ListedDoubts {
  /** As in doubts files, with proposed, corrected and withdrawn doubts. A subscriber gets only those that concern its devices. */
  readonly doubts: readonly Doubt[];
  /** False: earlier doubts are unknown until `taactl doubt enter` has entered them, or a recovery awaits its review. */
  readonly complete: boolean;
}

export interface DoubtsOfNode extends ListedDoubts {
  /** With their whole periods. */
  readonly proposed: readonly Doubt[];
  readonly awaitsReview: boolean;
  readonly lacksClockHistory: boolean;
}

/** The doubts in the state of a node, without proof. Null while the state machine version is below 7. @throws RpcError */
export async function listDoubts(connection: Connection): Promise<DoubtsOfNode | null> {
  const listed = (await connection.call('ListDoubts', {})).value;
  if (!listed.kept) return null;
  const { doubts, proposed, complete, awaitsReview, lacksClockHistory } = listed;
  const applying = listed.listedProposals.map((one): Doubt => ({ ...doubtOf(one), proposed: true }));
  return {
    doubts: [...doubts.map(doubtOf), ...applying],
    proposed: proposed.map(doubtOf),
    complete,
    awaitsReview,
    lacksClockHistory,
  };
}

type ListedDoubt = Answer<'ListDoubts'>['doubts'][number];

function periodOf(period: ListedDoubt['period']): DoubtPeriod {
  if (period === null) throw new MalformedMessage('period', 'a doubt has one');
  return { since: period.sinceTaiNs || null, until: period.untilTaiNs };
}

/** @throws MalformedMessage, also for a cause that only a newer program knows: leaving it out would hide a doubt */
function doubtOf({ amendment, measured, ...message }: ListedDoubt): Doubt {
  const cause = storedCauses.find((known) => known === message.cause);
  if (cause === undefined) throw new MalformedMessage('cause', 'it is not known; use a newer program');
  return fromStored({
    id: Number(message.id),
    cause,
    devices: message.devices,
    node: message.node === '' ? null : message.node,
    key: message.keySha256.length === 0 ? null : message.keySha256,
    ...periodOf(message.period),
    reported: message.reportedTaiNs,
    amendment: amendment && {
      kind: amendment.withdrawn ? 'withdrawn' : 'corrected',
      time: amendment.timeTaiNs,
      leaf: Number(amendment.leafIndex),
      original: periodOf(amendment.original),
    },
    ...(measured && {
      measured: {
        low: measured.lowNs,
        high: measured.highNs,
        firstFailure: measured.firstFailureTaiNs,
        lastFailure: measured.lastFailureTaiNs,
      },
    }),
  });
}
