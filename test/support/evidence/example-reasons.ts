/** Holds an example of every reason that a verifier can give for an answer, for tests of the sentences that explain the reasons. */

import { builtinLeapTable, taiFromDate } from '#base/time/leap-table.js';
import { untranslated } from '#evidence/messages/text.js';
import type { Reason } from '#evidence/reasons/reason.js';
import { reasonTable } from '#evidence/reasons/table.js';

const march = (day: number) => taiFromDate(Date.UTC(2026, 2, day));

/** Every value that a reason can have. A sentence takes those that it needs. */
const values = {
  at: march(3),
  closedAt: null,
  end: march(4),
  latest: march(4),
  stampedAt: march(1),
  time: 1_772_668_800,
  reported: march(5),
  since: march(1),
  until: march(2),
  leapTable: builtinLeapTable,
  audit: 4,
  before: 4,
  after: 5,
  interval: 60_000_000_000n,
  leaf: 78,
  kind: 'stopped',
  isUndated: false,
  lacksDate: false,
  isFromTwoSites: true,
  evidence: 'tooOld',
  subject: 'token',
  node: 'tokyo',
  device: 'd-1',
  absent: ['d-2'],
  taa: 'other-taa',
  signer: 'Outside TSA',
  issuer: 'Outside CA',
  address: 'http://ca.example/1.crl',
  isAtHand: false,
  found: { fault: 'criticalExtension', name: 'Outside TSA', extension: '1.2.3' },
  revocationKnownAt: march(2),
  revocation: 'keyCompromise',
  answer: 'yesByAudits',
  basis: 'gate',
  contradiction: { doubt: 7 },
  algorithm: 'SHA-1',
  file: 'b.pdf',
  fingerprint: 'ab12',
  stampFile: 'a.tsr',
  ending: '.pdf',
  lineEnd: 'LF',
  container: 'email',
  part: 'archive',
  format: 'XAdES',
  count: 2,
  others: 2,
  page: 3,
  offset: 900,
  length: 900,
  limit: '100 levels',
  additions: ['metadata'],
  text: 'a suspicion',
  detail: 'a detail',
  progress: { read: 1, size: 2 },
  refusal: { codes: ['EVIDENCE_UNREADABLE', 'OTHER_DEVICE'], message: 'a detail' },
  quoted: [{ code: 'NO_UNITS' }],
};

/** These codes give the name of a value another type. */
const ownValues: Readonly<Record<string, object>> = {
  TOKEN_ALTERED: { text: untranslated('a sealed text') },
  NOT_A_TOKEN: { text: untranslated('a sealed text') },
  SENTENCE_OF_CALLER: { text: untranslated('a caller’s text') },
  NO_DEVICE_PERMITTED: { because: values.quoted },
  DEVICE_UNKNOWN: { because: values.quoted },
  VISIBLE_SIGNATURE_ADDED: { after: march(1) },
};

const example = (code: string, own = ownValues[code]) => ({ ...values, ...own, code }) as unknown as Reason;

export const exampleReasons = Object.keys(reasonTable).map((code) => example(code));

export const stopBecauseOf = (text: string): Reason => example('TSA_STOPPED', { text });
