/** A TAA that audits one time-stamping unit, for tests of what a CA's revocation does to a Yes. */

import { bytesOf } from '#base/bytes.js';
import { posixSeconds, type PosixSeconds } from '#base/calendar.js';
import { sha256 } from '#base/crypto.js';
import { DAY, DAY_S, NS_PER_S } from '#base/time/types.js';
import { hashGenesisFile } from '#evidence/fingerprint.js';
import { optIn, publishedEvidence } from '../evidence/coverage.js';
import { LongLog } from '../evidence/long-log.js';
import type { Holder } from '../evidence/openssl-ca.js';
import type { Files } from './validity.js';

/** A text and its token. @param carried the certificates in the token, which no signature covers */
export function stampedText(unit: Holder, at: PosixSeconds, carried = [unit], name = 'a.txt'): Files {
  const text = bytesOf(`the invoice ${name}`);
  return { [name]: text, [`${name}.tsr`]: unit.stamp(at, sha256(text), carried) };
}

/** The unit records no tokens. A token of `stampedAt` gets a final Yes from `evidence`, four days later. */
export async function auditUnit(unit: Holder) {
  const log = new LongLog();
  const clock = (): PosixSeconds => posixSeconds(log.cluster.now as never, 37);
  log.interlock = { checks: 'token', probed: true, records: false };
  log.units([unit.certificate]);
  optIn(log);
  log.audits(2);
  const stampedAt = clock();
  log.wait(NS_PER_S);
  log.audits(2);
  log.wait(4n * DAY);
  log.audits(2);
  const evidence = await publishedEvidence(log);
  const now = clock();
  const genesis = log.genesisFile;
  const current = { from: now - DAY_S, until: now + DAY_S };
  return {
    stampedAt,
    now,
    current,
    evidence,
    genesis,
    fingerprint: hashGenesisFile(genesis).fingerprint,
    /** The options of a current CRL that reports the unit's key stolen. */
    theft: { ...current, revoked: [{ holder: unit, at: current.from, reason: 'keyCompromise' }] },
  };
}
