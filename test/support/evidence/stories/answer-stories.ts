/** Builds a test TSA with a token that all evidence supports, and later discoveries that can put the token in doubt, such as stolen keys. */

import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { durNs, taiNs, type TaiInterval } from '#base/time/types.js';
import { readTimeStampToken } from '#evidence/time-stamp-token.js';
import { S } from '../../state-machine/cluster.js';
import { DAY, type AuditedDevice } from '../audited-device.js';
import { makeToken, unitCertificate } from '../token-maker.js';
import { bracketFromLog } from '../../operations/auditor/bracket-from-log.js';

export const unitKey = generateKey('ecdsa-p256');
export const token = makeToken(unitKey, { genTime: '20261223000626Z' });
export const made = readTimeStampToken(token)?.made as TaiInterval;
/** 2026-12-23 00:05:26 UTC */
export const SINCE = taiNs(made.earliest - 60n * S);

/** Audits 1 and 2 are 20 s before and 40 s after the token, and audit 3 settles them. */
export function audited<T extends AuditedDevice>(tsa: T, meanwhile: (tsa: T) => void = () => undefined): T {
  tsa.units([unitCertificate(unitKey)]);
  tsa.wait(made.earliest - tsa.cluster.now - 20n * S);
  tsa.audit();
  tsa.wait(60n * S);
  tsa.audit();
  meanwhile(tsa);
  tsa.wait(2n * DAY);
  tsa.audit();
  tsa.wait(60n * S);
  return tsa;
}

export const bracketOf = (tsa: AuditedDevice, moment = made): Promise<Uint8Array> =>
  bracketFromLog(tsa.log(), tsa.device, moment);

const reason = 'stolen';

/** By the cause of the doubt. */
export const thefts = {
  unitKey: (tsa: AuditedDevice, since = SINCE): void => {
    const uses = { units: [tsa.device], node: null, retired: null };
    tsa.order({ command: 'compromiseKey', spki: spkiOf(unitKey), since, uses, reason });
  },
  deviceKey: (tsa: AuditedDevice, since = SINCE): void =>
    tsa.order({ command: 'revokeCredential', device: tsa.device, spki: tsa.key.spki, since, reason }),
  nodeKey: (tsa: AuditedDevice, since = SINCE): void => {
    const spki = tsa.genesis.members[0]?.issuingKey ?? new Uint8Array(0);
    tsa.order({ command: 'compromiseKey', spki, since, reason });
  },
} as const;

export function reportClockFault({ cluster }: AuditedDevice, node: string): void {
  const now = taiNs(cluster.now);
  const clock = { earliest: now, best: now, latest: now, epoch: 1, samples: 1, rhoPpb: 1, taiMinusUtc: 37 };
  cluster.propose(node, {
    kind: 'clockTransition',
    from: 'synchronised',
    to: 'disrupted',
    clock: { ...clock, leap: 'none', unmonitored: false, peers: 'unknown' },
  });
}

export const withCertificateLife = (tsa: AuditedDevice, life: bigint): void =>
  tsa.order({ command: 'setDevicePolicy', device: tsa.device, policy: { certificateLife: durNs(life) } });
