/**
 * Words the findings about the gate's HTTPS certificate and the client certificate for SignServer. An invalid certificate closes nothing,
 * and leaves `/healthz` alone: a load balancer may not verify the certificate, and both hosts of a pair often share it.
 */

import type { PosixSeconds } from '#base/calendar.js';
import {
  describeRenewal,
  describeValidity,
  validityAt,
  type ValidityPeriod,
  type ValidityState,
} from '#platform/pki/validity.js';
import type { AgentFinding } from './status.js';

/** The section of the configuration that names the certificate. */
export type CertificateUser = 'gate' | 'signServer';

export interface CertificateInUse {
  readonly user: CertificateUser;
  readonly file: string;
  readonly validity: ValidityPeriod;
}

export interface CertificateStatus {
  readonly user: CertificateUser;
  readonly notAfter: PosixSeconds;
  readonly state: ValidityState;
  /** Null while the state is `valid`. */
  readonly finding: AgentFinding | null;
}

const wording = {
  gate: {
    subject: "the gate's HTTPS certificate",
    consequence: 'clients that verify it get no token',
    codes: { ending: 'GATE_CERTIFICATE_ENDS', invalid: 'GATE_CERTIFICATE_EXPIRED' },
  },
  signServer: {
    subject: 'the client certificate for SignServer',
    consequence: 'a SignServer that verifies it takes no time status, and stops issuing',
    codes: { ending: 'SIGN_SERVER_CERTIFICATE_ENDS', invalid: 'SIGN_SERVER_CERTIFICATE_EXPIRED' },
  },
} as const;

export function judgeCertificate(certificate: CertificateInUse, now: PosixSeconds): CertificateStatus {
  const { user, file, validity } = certificate;
  const state = validityAt(validity, now);
  const status = { user, notAfter: validity.notAfter, state };
  if (state === 'valid') return { ...status, finding: null };
  const { subject, consequence, codes } = wording[user];
  const fact = `${subject} ${describeValidity(validity, now)}`;
  const remedy = `${describeRenewal(validity, file)}, which the agent reads again within a minute`;
  const code = codes[state];
  const finding: AgentFinding =
    state === 'ending'
      ? { level: 'note', code, message: `${fact}; ${remedy}` }
      : { level: 'problem', code, message: `${fact}, so ${consequence}; ${remedy}` };
  return { ...status, finding };
}

/** Whether the finding only warns of a certificate's end. Such a note says nothing against today's tokens. */
export const isCertificateNote = ({ code }: AgentFinding): boolean =>
  Object.values(wording).some(({ codes }) => codes.ending === code);
