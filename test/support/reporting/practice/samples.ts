/** Holds sample data for tests of the TAA's practice statement: a filled-in text, and the settings of a cluster. */

import { englishDraft } from '#reporting/practice/draft-en.js';
import { japaneseDraft } from '#reporting/practice/draft-ja.js';
import type { PracticeTerms } from '#reporting/practice/terms.js';
import type { PracticeVersion } from '#reporting/practice/version.js';

export const filledIn = (draft: string): string =>
  draft.replace(/\[FILL IN: [^\]]*\]|【記入: [^】]*】/g, 'Example');

export const written = [
  { language: 'ja', source: filledIn(japaneseDraft) },
  { language: 'en', source: filledIn(englishDraft) },
] as const;

const MS = 1_000_000n;
const DAY = 86_400_000n * MS;

export const terms: PracticeTerms = {
  cluster: 'taa.example.jp',
  genesis: { fingerprint: 'ab'.repeat(32), fileHash: 'cd'.repeat(32) },
  sites: ['tokyo', 'osaka', 'tokyo'],
  policyOid: '1.2.3.4',
  sourceName: 'UTC(NICT)',
  sourceOid: '',
  taaAlarm: 10n * MS,
  taaStop: 50n * MS,
  limit: 500n * MS,
  interval: 60_000n * MS,
  maxDelay: 100n * MS,
  certificateLife: DAY,
  lease: 180_000n * MS,
  suspensionNotice: 7n * DAY,
  terminationNotice: 91n * DAY,
  reportDay: 20,
  signatures: 2,
};

export const said = { from: 20_819, summary: '', url: 'https://taa.example.jp/policy/' };

const earlierText = (genesis: string): string =>
  `# TAA policy\n## D1.7 Technical information\nCertificates are verified from the genesis. Its SHA-256 is ${genesis}.\n`;

/** A part of a policy as release 0.12 published it for these terms. */
export const earlierVersion: PracticeVersion = {
  ...said,
  number: 1,
  texts: [{ language: 'en', source: earlierText('{genesis}'), text: earlierText(terms.genesis.fileHash) }],
  stated: new Map([
    ['genesis', terms.genesis.fileHash],
    ['sites', 'osaka, tokyo'],
    ['retention', 'evidence 10, operation 5, access 3'],
  ]),
  earlier: [],
};
