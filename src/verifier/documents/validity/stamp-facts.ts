/** The facts from which ./decide-stamp.ts gives a stamp its answer. Those about the document itself are its `StampFinding`. */

import type { PosixSeconds } from '#base/calendar.js';
import type { TaiNs } from '#base/time/types.js';
import type { Theft } from '#evidence/moment/doubts/theft.js';
import type { Verdict } from '#evidence/answer/token-verdict.js';
import type { checkSignature } from '#evidence/time-stamp-token.js';
import type { KeyCertificate, StampFacts } from '#evidence/validity/stamp.js';
import type { ClaimContext } from './claims.js';

/** What holds for a token in every document. */
export type AskedToken =
  | { readonly isSignerKnown: true; readonly ofTaas: Verdict }
  | {
      readonly isSignerKnown: false;
      readonly ofTaas: Verdict | null;
      /** With the certificates that the token carries. */
      readonly signature: ReturnType<typeof checkSignature>;
      /** A subscriber has had the unit, but not at the token's time. */
      readonly isOwnUnit: boolean;
    };

/** Whether no TAA knows the token, or may yet know it. Only then do the reader's roots decide. */
export function isUnknownToTaas(token: AskedToken): boolean {
  if (token.isSignerKnown || token.isOwnUnit || token.ofTaas?.mayBecomeKnown === true) return false;
  return token.signature === 'sound' || token.signature === 'noCertificate';
}

/** Why the current list of a certificate could not be had. */
export type WhyUnfetched =
  | 'notFetched'
  /** A current list came, and does not clear the certificate. */
  | 'notUsable'
  /** Only a responder is named, and a request needs the key of the CA. */
  | 'noIssuer'
  /** The source is not guarded, and the certificate leads to no root. */
  | 'notAsked';

export interface Circumstances extends ClaimContext {
  readonly signedAt: PosixSeconds;
  readonly now: PosixSeconds;
  /** By the id of the certificate. */
  readonly failures: ReadonlyMap<string, WhyUnfetched>;
}

/** What the certificates, CRLs and OCSP responses that count for one document show about a token. */
export type CertificateFacts = Circumstances &
  (
    | { readonly is: 'registered'; readonly certificates: readonly KeyCertificate[] }
    /** A TAA may know of the key's theft, and have nothing else about its tokens. */
    | { readonly is: 'unaudited'; readonly stamp: StampFacts; readonly theft: Theft | null }
  );

/** A later stamp that covers the token, and that is good itself. */
export interface Cover {
  readonly at: PosixSeconds;
  /** Until when that stamp is valid; null if it has a Yes. */
  readonly validUntil: TaiNs | null;
}

export interface StampInDocument {
  readonly token: AskedToken;
  /** Absent if no certificate can matter. */
  readonly certificates?: CertificateFacts | undefined;
  /** The earliest first. */
  readonly covers: readonly Cover[];
  /** The reader accepts only tokens whose time two sites have confirmed. */
  readonly demandsConfirmed: boolean;
}
