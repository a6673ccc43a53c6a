/** The features whose input can grow. Ten times the usual size is within each feature's stated limit. */

import type { Build } from '../support/builds.js';
import {
  checkAlteredText,
  checkAndSaveProofs,
  checkOffline,
  checkPdfWithStamps,
  checkWithDetails,
} from './check.js';
import { copiesOfDocument, differentDocuments, zippedDocuments } from './documents.js';
import type { Cost, Trial } from './trial.js';

export interface Row {
  readonly name: string;
  /** What the size counts. */
  readonly counts: string;
  readonly usual: number;
  /** Makes an input of that size, and measures only the feature. */
  readonly measure: (trial: Trial, size: number) => Promise<Cost>;
  /** For a feature that the other build may lack. */
  readonly isOffered?: (build: Build) => boolean;
}

export const ROWS: readonly Row[] = [
  {
    name: 'check-proofs',
    counts: 'documents',
    usual: 100,
    measure: async (trial, size) => checkOffline(trial, await differentDocuments(trial, size)),
  },
  {
    name: 'check-zip',
    counts: 'documents',
    usual: 100,
    measure: async (trial, size) => checkOffline(trial, await zippedDocuments(trial, size)),
  },
  {
    name: 'check-copies',
    counts: 'copies',
    usual: 100,
    measure: async (trial, size) => checkOffline(trial, await copiesOfDocument(trial, size)),
  },
  {
    name: 'check-details',
    counts: 'documents',
    usual: 100,
    measure: async (trial, size) => checkWithDetails(trial, await differentDocuments(trial, size)),
  },
  { name: 'check-save-proof', counts: 'documents', usual: 100, measure: checkAndSaveProofs },
  { name: 'check-pdf', counts: 'stamps', usual: 20, measure: checkPdfWithStamps },
  { name: 'check-altered', counts: 'megabytes', usual: 10, measure: checkAlteredText },
];
