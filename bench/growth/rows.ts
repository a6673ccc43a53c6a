/** The features whose input can grow. Ten times the usual size is within each feature's stated limit. */

import { addUnit, importRegister, listTsas } from './administration.js';
import { checkFolderOnPage, checkIdenticalOnPage, checkNamesakesOnPage, openConsole } from './browser.js';
import { checkWithCertificates } from './certificates.js';
import {
  checkAlteredText,
  checkAndSaveProofs,
  checkOffline,
  checkPdfWithStamps,
  checkWithDetails,
  checkWithEvidenceFile,
} from './check.js';
import {
  copiesOfDocument,
  coveredPdfs,
  differentDocuments,
  identicalDocuments,
  zippedDocuments,
} from './documents.js';
import { useLibrary, useSdk } from './libraries.js';
import { getReport, verifyLog, verifyReport } from './logs.js';
import type { Cost, Trial } from './trial.js';

export interface Row {
  readonly name: string;
  /** What the size counts. */
  readonly counts: string;
  readonly usual: number;
  /** Makes an input of that size, and measures only the feature. */
  readonly measure: (trial: Trial, size: number) => Promise<Cost>;
  /** A file below `dist`. A build without that file lacks the feature, and is not measured. */
  readonly needs?: string;
}

const VERIFIER = 'src/verifier/entry/verifier.js';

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
    name: 'check-identical',
    counts: 'documents',
    usual: 150,
    measure: async (trial, size) => checkWithEvidenceFile(trial, await identicalDocuments(trial, size)),
  },
  {
    name: 'check-invoices',
    counts: 'documents',
    usual: 200,
    measure: async (trial, size) => checkWithEvidenceFile(trial, await coveredPdfs(trial, size)),
  },
  { name: 'check-certificates', counts: 'documents', usual: 200, measure: checkWithCertificates },
  {
    name: 'check-details',
    counts: 'documents',
    usual: 100,
    measure: async (trial, size) => checkWithDetails(trial, await differentDocuments(trial, size)),
  },
  { name: 'check-save-proof', counts: 'documents', usual: 100, measure: checkAndSaveProofs },
  { name: 'check-pdf', counts: 'stamps', usual: 20, measure: checkPdfWithStamps },
  { name: 'check-altered', counts: 'megabytes', usual: 10, measure: checkAlteredText },
  { name: 'register-import', counts: 'rows', usual: 50, measure: importRegister },
  { name: 'client-list', counts: 'TSAs', usual: 100, measure: listTsas },
  { name: 'client-add-unit', counts: 'earlier units', usual: 10, measure: addUnit },
  { name: 'report-get', counts: 'TSAs', usual: 10, measure: getReport },
  { name: 'report-verify', counts: 'audits', usual: 720, measure: verifyReport },
  { name: 'audit-verify', counts: 'audits', usual: 500, measure: verifyLog },
  {
    name: 'library-documents',
    counts: 'documents',
    usual: 100,
    measure: useLibrary('sentProofs'),
    needs: VERIFIER,
  },
  {
    name: 'library-evidence',
    counts: 'added proofs',
    usual: 100,
    measure: useLibrary('addedProofs'),
    needs: VERIFIER,
  },
  {
    name: 'library-repeated',
    counts: 'repetitions',
    usual: 100,
    measure: useLibrary('oneProof'),
    needs: VERIFIER,
  },
  { name: 'page-folder', counts: 'documents', usual: 100, measure: checkFolderOnPage },
  { name: 'page-identical', counts: 'documents', usual: 150, measure: checkIdenticalOnPage },
  {
    name: 'page-namesakes',
    counts: 'documents',
    usual: 20,
    measure: checkNamesakesOnPage,
    needs: 'src/verifier/pages/same-names.js',
  },
  { name: 'console', counts: 'TSAs', usual: 100, measure: openConsole },
  { name: 'sdk-permissions', counts: 'calls', usual: 100_000, measure: useSdk('permissions') },
  { name: 'sdk-tokens', counts: 'tokens', usual: 1_000, measure: useSdk('tokens') },
  { name: 'sdk-audits', counts: 'audits', usual: 10, measure: useSdk('audits') },
];
