/** Answers whether one verified certificate can still be relied on. */

import type { SignatureVerifier } from '#base/crypto.js';
import { ageOf } from '../age/overdue.js';
import { readPresent, type Present } from '../age/present.js';
import type { BundleTrust, VerifiedBundle } from '../certificate/bundle.js';
import type { Doubt } from '../doubts/doubt.js';
import type { DoubtsRefusal } from '../doubts/file.js';
import { signedAtOf } from '../moment/evidence.js';
import { withCarriedDoubts } from '../proof/carried-doubts.js';
import { conclude, type Judged } from './answer.js';
import { findingsOfCertificate, newestDoubts, type OtherDeviceRefusal } from './findings.js';
import { leapTableOf } from './leap-seconds.js';

/** The answer of `judgeCertificate`, with the audit that it is about. */
export interface JudgedCertificate extends Judged {
  readonly audit: VerifiedBundle;
}

/**
 * Says whether a verified certificate can be relied on, given the doubts that have arisen since it was issued.
 * @param audit as returned by `verifyCertificateBundle`, which does not know what was found after the receipt was made
 * @param doubtsFiles doubts files, evidence files or proof files of the same device; the newest doubts count. Without any, the answer is
 *   provisional at best
 * @param inLog doubts that the caller has read from the log, and that no file proves. They can only make the answer worse
 * @param now the present time. With it, doubts that are missing or more than seven days old make the answer `overdue`. Without it,
 *   doubts of any age count as current, which is safe only if the caller has just fetched them
 * @returns the answer, or why a doubts file does not hold; never throws, whatever the bytes
 */
export function judgeCertificate(
  audit: VerifiedBundle,
  doubtsFiles: readonly Uint8Array[],
  trust: BundleTrust,
  verifier: SignatureVerifier,
  inLog: readonly Doubt[] = [],
  now?: Present,
): JudgedCertificate | DoubtsRefusal | OtherDeviceRefusal {
  const { statement, recoveries, lines } = audit;
  const { device } = statement.audited;
  const file = newestDoubts(withCarriedDoubts(doubtsFiles, [device]), device, trust, verifier);
  if (file?.ok === false) return file;
  const present = now === undefined ? undefined : readPresent(now);
  const doubts = findingsOfCertificate({ file, inLog, now: present }, statement, recoveries.length);
  const passed = statement.verdict === 'pass' ? 'yes' : 'no';
  const conclusion = conclude([passed], [], doubts, signedAtOf(lines), statement.tokenAudit !== undefined);
  return {
    ok: true,
    ...conclusion,
    ...ageOf(conclusion, present),
    device,
    leapTable: leapTableOf([statement]),
    audit,
  };
}
