/** The same documents with other evidence, or in another order. The cost must follow the documents, so each pair has a limit for its ratio. */

import { linkSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { busyHours, pathByCustomer, pathByTime } from '../../test/support/evidence/busy-hours.js';
import { publishedTsas } from '../../test/support/evidence/published-tsas.js';
import { requestFor } from '../../test/support/verifier/documents/documents.js';
import { checkOnPage } from './browser.js';
import { checkOffline, countGoodAnswers } from './check.js';
import { differentDocuments } from './documents.js';
import { checkInvoices, useVerifier } from './libraries.js';
import type { Cost, Trial } from './trial.js';

const TSAS = 60;
const CUSTOMERS = 10;
const DOUBTS = 1_500;
/** About 94 tokens a second, which is within a TSA's default quota, and makes hourly lists of 12 MB. */
const RECORDS_OF_HOUR = 1_320;

/** `path` holds the documents and all their evidence, and `documents` only the documents. */
interface Input {
  readonly path: string;
  readonly documents: string;
  readonly evidence: readonly string[];
  readonly genesis: string;
}

export interface Pair {
  readonly name: string;
  readonly documents: number;
  /** The cheap case, and the case that must not cost much more. */
  readonly cases: readonly [string, string];
  readonly maxRatio: number;
  readonly measure: (trial: Trial, documents: number, isCheap: boolean) => Promise<Cost>;
}

function put(path: string, bytes: Uint8Array): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, bytes);
}

function inputIn(folder: string, name: string): Input {
  const path = join(folder, name);
  const evidence = readdirSync(path).filter((file) => file.endsWith('.evidence'));
  return {
    path,
    documents: join(path, 'documents'),
    evidence: evidence.map((file) => join(path, file)),
    genesis: join(folder, 'genesis'),
  };
}

async function withEvidenceFiles(trial: Trial, count: number, isCheap: boolean): Promise<Input> {
  const folder = await trial.input(`tsas-${count}`, async (into) => {
    const { genesis, evidence, ask } = await publishedTsas(TSAS);
    put(join(into, 'genesis'), genesis);
    for (const [name, files] of Object.entries({ one: evidence.slice(0, 1), all: evidence })) {
      for (const [n, bytes] of files.entries()) put(join(into, name, `${n}.evidence`), bytes);
      for (let n = 0; n < count; n++) {
        const text = Buffer.from(`invoice ${n}`);
        put(join(into, name, 'documents', `${n}.txt`), text);
        put(join(into, name, 'documents', `${n}.txt.tsr`), ask(requestFor(text)));
      }
    }
  });
  return inputIn(folder, isCheap ? 'one' : 'all');
}

async function withHourlyLists(trial: Trial, count: number, isCheap: boolean): Promise<Input> {
  const folder = await trial.input(`hours-${count}`, async (into) => {
    const hours = Math.ceil(count / CUSTOMERS);
    const load = { hours, recordsOfHour: RECORDS_OF_HOUR, customers: CUSTOMERS };
    const { tsa, evidence, lists, documents } = await busyHours(load);
    put(join(into, 'genesis'), tsa.genesisFile);
    for (const one of documents.filter(({ hour, customer }) => hour * CUSTOMERS + customer < count)) {
      put(join(into, 'by-time', 'documents', pathByTime(one)), one.bytes);
      put(join(into, 'by-customer', 'documents', pathByCustomer(one)), one.bytes);
    }
    for (const [name, bytes] of new Map(lists).set('tsa.evidence', evidence)) {
      put(join(into, 'by-time', name), bytes);
      linkSync(join(into, 'by-time', name), join(into, 'by-customer', name));
    }
  });
  return inputIn(folder, isCheap ? 'by-time' : 'by-customer');
}

async function inCheck(trial: Trial, { documents, evidence, genesis }: Input): Promise<Cost> {
  const flags = evidence.flatMap((path) => ['--evidence', path]);
  const run = await trial.taactl('check', documents, ...flags, '--genesis', genesis);
  return { ...run, done: countGoodAnswers(run.output) };
}

const onPage = (trial: Trial, { path, genesis }: Input): Promise<Cost> =>
  checkOnPage(trial, { genesis: readFileSync(genesis) }, (page) => page.setInputFiles('#folder', path));

const ofEvidenceFiles = {
  documents: 1_000,
  cases: ['1 evidence file', `${TSAS} files`],
  maxRatio: 2,
} as const;
const ofOrder = { documents: 130, cases: ['by time', 'by customer'], maxRatio: 1.3 } as const;

export const PAIRS: readonly Pair[] = [
  {
    ...ofEvidenceFiles,
    name: 'check-tsas',
    measure: async (trial, count, isCheap) => inCheck(trial, await withEvidenceFiles(trial, count, isCheap)),
  },
  {
    ...ofEvidenceFiles,
    name: 'page-tsas',
    measure: async (trial, count, isCheap) => onPage(trial, await withEvidenceFiles(trial, count, isCheap)),
  },
  {
    ...ofEvidenceFiles,
    name: 'library-tsas',
    measure: async (trial, count, isCheap) => {
      const { documents, genesis, evidence } = await withEvidenceFiles(trial, count, isCheap);
      return useVerifier(trial, { work: 'evidenceFiles', count, folder: documents, genesis, evidence });
    },
  },
  {
    ...ofOrder,
    name: 'check-order',
    measure: async (trial, count, isCheap) => inCheck(trial, await withHourlyLists(trial, count, isCheap)),
  },
  {
    ...ofOrder,
    name: 'page-order',
    measure: async (trial, count, isCheap) => onPage(trial, await withHourlyLists(trial, count, isCheap)),
  },
  {
    name: 'check-doubts',
    documents: 300,
    cases: ['no doubts', `${DOUBTS} doubts`],
    maxRatio: 2,
    measure: async (trial, count, isCheap) =>
      checkOffline(trial, await differentDocuments(trial, count, isCheap ? 0 : DOUBTS)),
  },
  {
    name: 'library-invoices',
    documents: 1_000,
    cases: ['a hash and a signature', 'checkDocument'],
    // The profile is flat, and no single step takes a tenth. So this limit only keeps the cost from growing.
    maxRatio: 12,
    measure: checkInvoices,
  },
];
