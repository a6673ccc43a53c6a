/**
 * Words the findings about the gate's HTTPS certificate and the client certificate for SignServer. An invalid certificate neither stops the
 * TSA nor changes `/healthz`: a load balancer may not verify the certificate, and both hosts of a pair often share one certificate.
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
  /** Why the present files have not taken over; null if they are in use. */
  readonly refusal: string | null;
}

export interface CertificateStatus {
  readonly user: CertificateUser;
  readonly notAfter: PosixSeconds;
  readonly state: ValidityState;
  readonly isRenewalRefused: boolean;
  readonly findings: readonly AgentFinding[];
}

const wording = {
  gate: {
    subject: "the gate's HTTPS certificate",
    peers: 'clients',
    consequence: 'clients that verify it get no token',
    codes: {
      ending: 'GATE_CERTIFICATE_ENDS',
      invalid: 'GATE_CERTIFICATE_EXPIRED',
      refused: 'GATE_CERTIFICATE_NOT_RENEWED',
    },
  },
  signServer: {
    subject: 'the client certificate for SignServer',
    peers: 'servers',
    consequence: 'a SignServer that verifies it takes no time status, and stops issuing',
    codes: {
      ending: 'SIGN_SERVER_CERTIFICATE_ENDS',
      invalid: 'SIGN_SERVER_CERTIFICATE_EXPIRED',
      refused: 'SIGN_SERVER_CERTIFICATE_NOT_RENEWED',
    },
  },
} as const;

export function judgeCertificate(certificate: CertificateInUse, now: PosixSeconds): CertificateStatus {
  const { user, validity, refusal } = certificate;
  return {
    user,
    notAfter: validity.notAfter,
    state: validityAt(validity, now),
    isRenewalRefused: refusal !== null,
    findings: [...validityFindings(certificate, now), ...renewalFindings(certificate)],
  };
}

function validityFindings(
  { user, file, validity }: CertificateInUse,
  now: PosixSeconds,
): readonly AgentFinding[] {
  const state = validityAt(validity, now);
  if (state === 'valid') return [];
  const { subject, peers, consequence, codes } = wording[user];
  const fact = `${subject} ${describeValidity(validity, now)}`;
  // A running gate refuses a file that has lost an intermediate certificate which is still valid.
  const refusesRemoval = user === 'gate' && state === 'ending' && validity.endsWithIssuer === true;
  const restart = refusesRemoval ? 'Restart the agent after such a removal' : 'The agent needs no restart';
  const remedy = `${describeRenewal(validity, file, peers)}. ${restart}`;
  const code = codes[state];
  return state === 'ending'
    ? [{ level: 'note', code, message: `${fact}; ${remedy}` }]
    : [{ level: 'problem', code, message: `${fact}, so ${consequence}; ${remedy}` }];
}

/** Only a note, because the pair in use goes on working. Its end has findings of its own. */
function renewalFindings({ user, refusal }: CertificateInUse): readonly AgentFinding[] {
  if (refusal === null) return [];
  const { subject, codes } = wording[user];
  return [{ level: 'note', code: codes.refused, message: `${subject} stays as it was: ${refusal}` }];
}

/** Whether the finding says that the agent does not use the present files of this certificate. */
export const isRefusedRenewal = ({ code }: AgentFinding, user: CertificateUser): boolean =>
  code === wording[user].codes.refused;

/** Whether the finding only warns of a certificate's end, or of a refused renewal. Such a note says nothing against today's tokens. */
export const isCertificateNote = ({ code }: AgentFinding): boolean =>
  Object.values(wording).some(({ codes }) => code === codes.ending || code === codes.refused);
