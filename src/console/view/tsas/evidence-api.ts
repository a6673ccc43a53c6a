/** The API of the evidence page. The server supplies the wording of an answer, from src/verify/answer. */

import type { Device } from '../../../client/device-summary.js';
import { fileRoute, route } from '../api.js';
import type { Bilingual } from '../language.js';
import type { Tone } from '../components.js';

/** `at` is a time as the user typed it. */
export type Moment = { readonly device: string; readonly at: string };

export interface Evidence {
  readonly name: string;
  readonly moment: string;
  readonly laboratory: boolean;
  readonly isOwnGenesis: boolean;
  /** As in the JSON of taactl cert verify. */
  readonly answer: string;
  readonly tone: Tone;
  readonly title: Bilingual<string>;
  readonly scope: Bilingual<string> | null;
  readonly lines: readonly {
    readonly label: Bilingual<string>;
    readonly text: Bilingual<string>;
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
  readonly sequence: number;
  readonly label: string;
  readonly node: string;
  readonly found: Device['found'];
}

export const evidence = route<Moment, Evidence>('tsas/evidence');
export const evidenceFile = fileRoute<Moment>('tsas/evidence-file');
export const supplementFile = fileRoute<Moment>('tsas/supplement-file');
export const anchorsFile = fileRoute<Moment>('tsas/anchors-file');
export const doubtsFile = fileRoute<Moment>('tsas/doubts-file');
