/** Tests the check of documents on verify.html: which files and evidence the page accepts, and its messages while a file is missing. */

import { readFileSync } from 'node:fs';
import test, { type ExecutionContext } from 'ava';
import { bytesOf } from '#base/bytes.js';
import { taiFromDate } from '#base/time/leap-table.js';
import type { CheckRecord } from '#verifier/documents/record.js';
import { bytesSource, type DocumentFile } from '#verifier/documents/source.js';
import { checkOnPage, openPage } from '#verifier/pages/checking.js';
import type { GivenFile } from '#verifier/pages/outcome.js';
import { readGivenFile } from '#verifier/pages/given-files.js';
import { answerNamed, unnamed } from '../../../support/verifier/pages/named-taas.js';
import { bannerOfDocuments } from '#verifier/pages/banner/documents.js';
import { savedPage } from '../../../support/verifier/pages/banners.js';
import { reportPage } from '#verifier/documents/output/report/html.js';
import { directoryFor } from '../../../support/directory-for.js';
import { fixture } from '../../../support/evidence/fixtures.js';
import { recordedInvoice } from '../../../support/evidence/recorded-invoice.js';
import {
  april,
  recordOf,
  replaced,
  sample,
  type Files,
} from '../../../support/verifier/documents/documents.js';

const read = (path: string): Uint8Array => new Uint8Array(readFileSync(path));

const fileOf = (name: string, bytes: Uint8Array): DocumentFile => ({
  name,
  open: () => Promise.resolve(bytesSource(bytes)),
});

async function readScene(t: ExecutionContext) {
  const made = await recordedInvoice(directoryFor(t));
  return {
    genesis: read(made.genesis),
    evidence: read(made.evidence),
    list: read(made.list),
    invoice: read(made.genuine),
    token: made.scene.token,
    now: taiFromDate(made.nowMs),
  };
}

type Scene = Awaited<ReturnType<typeof readScene>>;

/** The tests that share it do not change it. */
let shared: Promise<Scene> | undefined;
const sceneFor = (t: ExecutionContext): Promise<Scene> => (shared ??= readScene(t));

/** On a page that holds the genesis and the evidence file, but no hourly list. */
async function recordOnPage({ genesis, evidence, now }: Scene, given: Files): Promise<CheckRecord> {
  const builtIn = { genesis, evidence };
  const files = await Promise.all(
    Object.entries(given).map(([name, bytes]) => readGivenFile(fileOf(name, bytes))),
  );
  const outcome = answerNamed({ files, builtIn, at: '' }, now);
  if (outcome.is !== 'documents') throw new Error(`the page answers: ${outcome.is}`);
  const pools = openPage(builtIn, now)?.pools ?? null;
  const period = { checkedAt: now, from: null, until: null };
  const checked = await checkOnPage({ files, trusted: outcome.trusted, pools, ...period });
  return checked.record;
}

test('the page says "One more step" only if a missing list is all that stands against the documents', async (t) => {
  const scene = await sceneFor(t);
  const { invoice, list, evidence } = scene;
  const waiting = await recordOnPage(scene, { 'a.pdf': invoice });
  t.regex(
    bannerOfDocuments(waiting, undefined, savedPage).lead.en,
    /^1 document matches its stamp\.\n.*Ask the TSA for the proof file or for its hourly lists/,
  );
  const companions: Readonly<Record<string, Files>> = {
    'the list': { 'hour.tokens': list },
    'an altered document': { 'b.pdf': replaced(invoice, '10000 yen', '90000 yen') },
    'a document of another TSA': { 'b.pdf': sample('stamped.pdf') },
    'a document without a stamp': { 'b.txt': bytesOf('Dear court') },
    'damaged evidence': { 'newer.evidence': evidence.subarray(0, -1) },
  };
  for (const [what, files] of Object.entries(companions)) {
    const record = await recordOnPage(scene, { 'a.pdf': invoice, ...files });
    t.not(bannerOfDocuments(record, undefined, savedPage).title.en, 'One more step', what);
  }
});

test('a page whose genesis or evidence is damaged, or of another TAA, does not open', async (t) => {
  const { genesis, evidence, list, now } = await sceneFor(t);
  t.truthy(openPage({ genesis, evidence }, now)?.evidence);
  const damaged = {
    'a truncated genesis': { genesis: genesis.subarray(0, -1) },
    'a truncated second genesis': { genesis: [genesis, genesis.subarray(0, -1)], evidence },
    'truncated evidence': { genesis, evidence: evidence.subarray(0, -1) },
    'a list in place of the evidence': { genesis, evidence: list },
    'evidence without a genesis': { evidence },
    'evidence of another TAA': { genesis: read(fixture('formats/members-genesis.cbor')), evidence },
  };
  for (const [what, builtIn] of Object.entries(damaged)) t.is(openPage(builtIn, now), null, what);
});

test('the page does not pass over evidence in a folder that comes without a genesis', async (t) => {
  const { invoice, evidence, now } = await sceneFor(t);
  const check = async (...given: readonly DocumentFile[]) => {
    const files = await Promise.all(given.map(readGivenFile));
    return checkOnPage({ files, trusted: [], pools: null, checkedAt: now, from: null, until: null });
  };
  const document = fileOf('x/a.pdf', invoice);
  t.like(await check(document), { record: { documents: [{ answer: 'noEvidence' }] } });
  t.like(await check(document, fileOf('x/tsa.evidence', evidence)), {
    record: { unreadEvidence: ['x/tsa.evidence'] },
  });
});

test('a token without its document keeps its answer beside a file that is set aside, and gets none beside a second question', async (t) => {
  const { genesis, evidence, list, token, now } = await sceneFor(t);
  const outcomeWith = (further: readonly GivenFile[], at = '') => {
    const files = [...[genesis, evidence, list, token].map(unnamed), ...further];
    return answerNamed({ files, at }, now);
  };
  t.like(outcomeWith([]), { is: 'token', verdict: { basis: 'recorded' } });
  const damaged = (['unknown', 'unreadable', 'tooLarge'] as const).map((kind) => ({
    kind,
    bytes: new Uint8Array(0),
  }));
  for (const file of [...damaged, unnamed(read(fixture('formats/doubts.cbor')))])
    t.like(outcomeWith([{ ...file, name: 'a.doubts' }]), {
      verdict: { basis: 'recorded' },
      setAside: [{ name: 'a.doubts' }],
    });
  t.like(outcomeWith([unnamed(read(fixture('tokens/rsa.tsr')))]), { is: 'documents' });
  t.like(outcomeWith([], '2026-12-23 00:06:23'), { lack: 'document' });
});

test('the report of the page states each end of the period that was checked', async (t) => {
  const periods = [
    [{}, />All dates</],
    [{ from: april(1) }, />From 2026-04-01 [^<a-z]+</],
    [{ until: april(9) }, />Before 2026-04-09 /],
    [{ from: april(1), until: april(9) }, />From 2026-04-01 [^<]+ until before 2026-04-09 /],
  ] as const;
  for (const [period, text] of periods)
    t.regex(reportPage(await recordOf({ 'a.pdf': sample('stamped.pdf') }, period), 'en'), text);
});
