/**
 * Builds what all generated folders share: a root and a CA, their time-stamping units, two TAAs, and the
 * genuine and forged evidence about them. OpenSSL is the CA.
 */

import type { PosixSeconds } from '#base/calendar.js';
import { DAY_S, MINUTE, NS_PER_S } from '#base/time/types.js';
import { withSiblingKey } from '../../answers/adding-up/revocation-world.js';
import { startCaServer } from '../../evidence/ca-server.js';
import { redated } from '../../evidence/ocsp-dates.js';
import { evidenceFileOf, optIn, publishedEvidence, recordDueDays } from '../../evidence/coverage.js';
import { LongLog } from '../../evidence/long-log.js';
import { AUTHORITY, Holder, UNIT } from '../../evidence/openssl-ca.js';
import type { HasTeardown } from '../../teardown.js';
import { days, noonOf } from './timeline.js';

/** What a reader has: the evidence of a TAA, the root, or the CA's current CRL. */
export type Source = 'taa' | 'secondTaa' | 'roots' | 'crl';

interface UnitFacts {
  /** Each of these sources makes a genuine stamp of the unit good. */
  readonly vouchedBy: readonly Source[];
  /** Only for a key that the sender holds: the source from which a reader learns not to trust that key. */
  readonly exposedBy?: Source | 'anybody';
}

export const unitFacts = {
  audited: { vouchedBy: ['taa', 'roots'] },
  auditedElsewhere: { vouchedBy: ['secondTaa', 'roots'] },
  unaudited: { vouchedBy: ['roots'] },
  /** The TAA knows of the theft, and the CA does not. */
  reported: { vouchedBy: [], exposedBy: 'taa' },
  /** The CA knows of the theft, and the TAA does not. */
  revoked: { vouchedBy: [], exposedBy: 'crl' },
  /** The same, and the certificate has ended since. */
  revokedAndEnded: { vouchedBy: [], exposedBy: 'crl' },
  unauditedAndRevoked: { vouchedBy: [], exposedBy: 'anybody' },
  unauditedAndEnded: { vouchedBy: [], exposedBy: 'anybody' },
  /** Below a namesake of the CA. */
  homeMade: { vouchedBy: [], exposedBy: 'anybody' },
} as const satisfies Record<string, UnitFacts>;

export type UnitName = keyof typeof unitFacts;

export const factsOf = (unit: UnitName): UnitFacts => unitFacts[unit];

const TAI_MINUS_UTC = 37;
const HOUR_S = 3_600;

function makeAuthorities(address: string) {
  const below = (issuer: string): readonly string[] => [
    `crlDistributionPoints=URI:${address}/${issuer}.crl`,
    `authorityInfoAccess=caIssuers;URI:${address}/${issuer}.crt`,
  ];
  const root = new Holder('Root');
  const ca = root.issue('CA', { extensions: [...AUTHORITY, ...below('root')] });
  const namesake = new Holder('CA');
  const lasting = { extensions: [...UNIT, ...below('ca')] };
  const ending = { ...lasting, until: noonOf(days.theft) };
  const units: Record<UnitName, Holder> = {
    audited: ca.issueUnit('audited', lasting),
    auditedElsewhere: ca.issueUnit('auditedElsewhere', lasting),
    unaudited: ca.issueUnit('unaudited', lasting),
    reported: ca.issueUnit('reported', lasting),
    revoked: ca.issueUnit('revoked', lasting),
    revokedAndEnded: ca.issueUnit('revokedAndEnded', ending),
    unauditedAndRevoked: ca.issueUnit('unauditedAndRevoked', lasting),
    unauditedAndEnded: ca.issueUnit('unauditedAndEnded', ending),
    homeMade: namesake.issueUnit('homeMade', lasting),
  };
  return { root, ca, namesake, units };
}

function registered(...units: readonly Holder[]): LongLog {
  const log = new LongLog();
  log.interlock = { checks: 'token', probed: true, records: false };
  log.units(units.map(({ certificate }) => certificate));
  optIn(log);
  return log;
}

/** Two audits pass before that time, and two after it. */
function auditAround(log: LongLog, time: PosixSeconds): void {
  log.cluster.now = BigInt(time + TAI_MINUS_UTC) * NS_PER_S - (5n * MINUTE) / 2n;
  log.audits(4);
}

async function runTaas(units: Readonly<Record<UnitName, Holder>>) {
  const first = registered(units.audited, units.reported, units.revoked, units.revokedAndEnded);
  const second = registered(units.auditedElsewhere);
  let evidenceBeforeTheft: Uint8Array = new Uint8Array(0);
  for (const day of Object.values(days)) {
    auditAround(first, noonOf(day));
    auditAround(second, noonOf(day));
    if (day !== days.theft) continue;
    await recordDueDays(first);
    evidenceBeforeTheft = await evidenceFileOf(first);
    const { spki } = units.reported.fields;
    const uses = { units: [first.device], node: null, retired: null };
    first.order({ command: 'compromiseKey', spki, since: null, uses, reason: 'stolen' });
  }
  return {
    taa: { log: first, evidence: await publishedEvidence(first), evidenceBeforeTheft },
    secondTaa: { log: second, evidence: await publishedEvidence(second) },
  };
}

function makeRevocationData({ root, ca, namesake, units }: ReturnType<typeof makeAuthorities>) {
  const until = noonOf(days.last) + 30 * DAY_S;
  const early = { from: noonOf(days.extended) - HOUR_S, until };
  const current = { from: noonOf(days.forged) + HOUR_S, until };
  const theft = { at: noonOf(days.theft), reason: 'keyCompromise' };
  const stolen = (...holders: readonly Holder[]) => holders.map((holder) => ({ holder, ...theft }));
  const checkDay = noonOf(days.last) + 2 * DAY_S;
  return {
    rootCrl: root.crl(early),
    crl: ca.crl({
      ...current,
      revoked: stolen(units.revoked, units.revokedAndEnded, units.unauditedAndRevoked),
    }),
    /** It lists nothing, and has not ended. */
    crlBeforeTheft: ca.crl(early),
    /** The CA's responder has not heard of the theft. */
    cleanResponse: redated(ca.ocsp(units.revoked), ca, { from: checkDay, until: checkDay + DAY_S }),
    forgedCleanCrl: namesake.crl({ from: checkDay, until }),
    forgedRevocation: namesake.crl({ ...current, revoked: stolen(units.audited, units.unaudited) }),
    caWithSiblingKey: withSiblingKey(ca, units.revoked),
  };
}

export async function makeWorld(t: HasTeardown) {
  const server = await startCaServer(t);
  const authorities = makeAuthorities(server.address);
  const data = makeRevocationData(authorities);
  server.files.set('/root.crl', data.rootCrl);
  server.files.set('/ca.crl', data.crl);
  server.files.set('/root.crt', authorities.root.certificate);
  server.files.set('/ca.crt', authorities.ca.certificate);
  const taas = await runTaas(authorities.units);
  /** The time of every check, in TAI. */
  const now = taas.taa.log.cluster.now;
  return { ...authorities, ...data, ...taas, now };
}

export type World = Awaited<ReturnType<typeof makeWorld>>;
