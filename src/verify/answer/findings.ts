/** What the given doubts files say about a certificate or a moment, and whether they are new enough to say it. */

import type { SignatureVerifier } from '../../base/crypto.js';
import type { TaiNs } from '../../time/types.js';
import type { BundleTrust } from '../certificate-bundle.js';
import type { TimeAuditStatement } from '../statement.js';
import { doubtsAbout, liftedDoubtsAbout, type Doubt, type DoubtQuery } from '../doubts/doubt.js';
import { verifyDoubts, type DoubtsRefusal, type VerifiedDoubts } from '../doubts/file.js';

export interface Findings {
  readonly state:
    /** The file lists every doubt that was known at a time after the moment. */
    | 'current'
    /** No doubts file was given. */
    | 'missing'
    /** The file is older than the moment, or than a compromise or recovery that the evidence shows. */
    | 'outdated'
    /** The cluster has not yet entered its doubts from before state machine version 7. */
    | 'unknown';
  /** The date of the file; null without one. */
  readonly asOf: TaiNs | null;
  /** The doubts that apply. They count in every state. */
  readonly standing: readonly Doubt[];
  /** Doubts that applied until people withdrew them or corrected their period. */
  readonly lifted: readonly Doubt[];
}

export interface OtherDeviceRefusal {
  readonly ok: false;
  readonly codes: readonly 'DOUBTS_OF_ANOTHER_DEVICE'[];
  readonly message: string;
}

/** Verifies all files and returns the newest, because a doubt can be withdrawn as well as added. Null if none is given. */
export function newestDoubts(
  files: readonly Uint8Array[],
  device: string,
  trust: BundleTrust,
  verifier: SignatureVerifier,
): VerifiedDoubts | DoubtsRefusal | OtherDeviceRefusal | null {
  const verified: VerifiedDoubts[] = [];
  for (const file of files) {
    const doubts = verifyDoubts(file, trust, verifier);
    if (!doubts.ok) return { ...doubts, message: `the doubts file does not verify: ${doubts.message}` };
    if (doubts.device !== device) {
      const message = `the doubts file is of device ${doubts.device}, but the evidence is of ${device}`;
      return { ok: false, codes: ['DOUBTS_OF_ANOTHER_DEVICE'], message };
    }
    verified.push(doubts);
  }
  // Leaf numbers are used again after a recovery.
  return verified.sort((a, b) => b.recoveries.length - a.recoveries.length || b.leaf - a.leaf)[0] ?? null;
}

/** What a doubts file must be newer than. */
export interface Horizon {
  readonly time: TaiNs;
  /** The number of recoveries that the evidence shows. */
  readonly recoveries: number;
  /** The leaf of the newest compromise that the evidence shows; -1 without one. */
  readonly leaf: number;
}

export function findingsOf(file: VerifiedDoubts | null, query: DoubtQuery, horizon: Horizon): Findings {
  if (file === null) return { state: 'missing', asOf: null, standing: [], lifted: [] };
  const recoveries = file.recoveries.length - horizon.recoveries;
  const isOutdated =
    file.asOf < horizon.time || recoveries < 0 || (recoveries === 0 && file.leaf < horizon.leaf);
  return {
    state: !file.complete ? 'unknown' : isOutdated ? 'outdated' : 'current',
    asOf: file.asOf,
    standing: doubtsAbout(file.doubts, query),
    lifted: liftedDoubtsAbout(file.doubts, query),
  };
}

export const certificateOf = ({
  auditor,
  measuredAt,
}: TimeAuditStatement): DoubtQuery['certificates'][number] => ({
  node: auditor.node,
  measured: measuredAt,
});

/** @param recoveries how many its receipt shows */
export const findingsOfCertificate = (
  file: VerifiedDoubts | null,
  statement: TimeAuditStatement,
  recoveries: number,
): Findings =>
  findingsOf(
    file,
    { device: statement.audited.device, certificates: [certificateOf(statement)] },
    { time: statement.measuredAt.latest, recoveries, leaf: -1 },
  );
