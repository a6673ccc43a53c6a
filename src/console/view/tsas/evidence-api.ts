/** The API of the evidence page. The server supplies the wording of an answer, from src/evidence/answer. */

import { fileRoute, route } from '../api.js';
import type { Bilingual } from '../language.js';
import type { Tone } from '../components.js';

/** `at` is a time as the user typed it. */
export type Moment = { readonly device: string; readonly at: string };

/** `token` is the file of a time-stamp token, in Base64. */
export type Token = { readonly device: string; readonly token: string };

/** In Base64 this still fits into one request. Tokens with their certificates have a few kilobytes. */
export const MAX_TOKEN_FILE_BYTES = 48_000;

export interface Evidence {
  readonly name: string;
  readonly laboratory: boolean;
  readonly isOwnGenesis: boolean;
  /** As in the JSON of taactl cert verify. */
  readonly answer: string;
  readonly tone: Tone;
  readonly title: Bilingual;
  readonly scope: Bilingual | null;
  readonly lines: readonly {
    readonly label: Bilingual;
    readonly text: Bilingual;
    /** A hash that follows the text. */
    readonly exact: string | null;
    readonly tone: Tone;
  }[];
  /** The reasons that whoever gets the files can read. */
  readonly freeText: readonly string[];
  readonly hasSupplement: boolean;
  readonly hasDoubtsFile: boolean;
  readonly hasAnchorsFile: boolean;
  readonly before: EvidenceAudit | null;
  readonly after: EvidenceAudit | null;
}

export interface EvidenceAudit {
  /** If several hosts share a unit, this may be another device than the one that was asked about. */
  readonly device: string;
  readonly sequence: number;
}

export interface TokenEvidence extends Evidence {
  /** False while no node can prove that it is current, because the file could then lack a doubt. */
  readonly hasProofFile: boolean;
}

/** The answer for a file that is no token, or whose token was altered. */
export interface RefusedToken {
  readonly name: string;
  readonly refusal: Bilingual;
}

export const evidence = route<Moment, Evidence & { readonly moment: string }>('tsas/evidence');
export const tokenEvidence = route<Token, TokenEvidence | RefusedToken>('tsas/token-evidence');
export const proofFile = fileRoute<Token>('tsas/proof-file');
export const evidenceFile = fileRoute<Moment>('tsas/evidence-file');
export const supplementFile = fileRoute<Moment>('tsas/supplement-file');
export const anchorsFile = fileRoute<Moment>('tsas/anchors-file');
export const doubtsFile = fileRoute<Moment>('tsas/doubts-file');
export const certificatePdf = fileRoute<{ device: string; sequence: number; language: string }>(
  'tsas/certificate-pdf',
);
