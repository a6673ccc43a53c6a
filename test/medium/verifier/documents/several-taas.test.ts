/** Tests a check of documents with the evidence of two TAAs, on the verification page and with `taactl check`. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { noteLines } from '#verifier/documents/output/summary.js';
import type { CheckRecord } from '#verifier/documents/record.js';
import { bytesSource } from '#verifier/documents/source.js';
import { checkOnPage, openPage } from '#verifier/pages/checking.js';
import { answerRequest, type BuiltIn } from '#verifier/pages/outcome.js';
import { readGivenFile } from '#verifier/pages/given-files.js';
import { presentAnswer } from '#verifier/pages/outcome-messages.js';
import { HOUR, NS_PER_MS, NS_PER_S, taiNs } from '#base/time/types.js';
import { decodeProofFile } from '#evidence/proof/file.js';
import { ArchivedLog } from '../../../support/archive/archived-log.js';
import { directoryFor } from '../../../support/directory-for.js';
import { replaced, type Files } from '../../../support/verifier/documents/documents.js';
import { bothSides, MovedTsa, wholeMove, type Side } from '../../../support/verifier/documents/moved-tsa.js';
import { taactlOnFirstDay as taactl } from '../../../support/today.js';
import { unnamed } from '../../../support/verifier/pages/named-taas.js';

const GENUINE = ['after', 'before', 'during', 'switched', 'switching'];
const FORGED = ['forged-after', 'forged-before', 'forged-during'];

/** The tests that share it do not change it. */
let shared: Promise<MovedTsa> | undefined;
const sharedMove = (): Promise<MovedTsa> => (shared ??= wholeMove());

/** By default the page is pinned to both TAAs. @returns the record, or what the page asks for instead */
async function onPage(
  tsa: MovedTsa,
  given: Files,
  builtIn: BuiltIn = { genesis: Object.values(tsa.geneses) },
  published = '',
): Promise<CheckRecord | string> {
  const now = taiNs(tsa.now);
  const files = await Promise.all(
    Object.entries(given).map(([name, bytes]) =>
      readGivenFile({ name, open: () => Promise.resolve(bytesSource(bytes)) }),
    ),
  );
  const outcome = answerRequest({ files, builtIn, at: '', published }, now);
  if (outcome.is !== 'documents') return presentAnswer(outcome, now).title.en;
  if (outcome.distrust !== undefined) return presentAnswer(outcome.distrust, now).title.en;
  const pools = openPage(builtIn, now)?.pools ?? null;
  const period = { checkedAt: now, from: null, until: null };
  return (await checkOnPage({ files, trusted: outcome.trusted, pools, ...period })).record;
}

/** For each document, "ANSWER by TAA: REASON". */
async function linesOf(tsa: MovedTsa, evidence: Files): Promise<Readonly<Record<string, string>>> {
  const { documents } = (await onPage(tsa, { ...tsa.documents(), ...evidence })) as CheckRecord;
  return Object.fromEntries(
    documents.map(({ file, answer, taa, reason }) => [
      file.replace('.txt', ''),
      tsa.withSides(`${answer} by ${taa?.name}: ${reason.en}`),
    ]),
  );
}

/** Proof files and published evidence must both give these answers. */
async function expectAnswers(t: ExecutionContext, tsa: MovedTsa, expected: Readonly<Record<string, RegExp>>) {
  for (const evidence of [await tsa.proofs(), await tsa.published()]) {
    const lines = await linesOf(tsa, evidence);
    for (const [name, line] of Object.entries(expected)) t.regex(lines[name] ?? '', line, name);
  }
}

const each = (names: readonly string[], line: RegExp) =>
  Object.fromEntries(names.map((name) => [name, line]));

test('documents from before, during and after a move get Yes in one offline check, and unrecorded ones do not', async (t) => {
  await expectAnswers(t, await sharedMove(), {
    before: /^yes by OLD: .*on record since .*no evidence (from|shows that) NEW/i,
    switching: /^yes by OLD: .*The record counts for NEW too\.$/,
    during: /^yes by \w+: .*answers Yes\.$/,
    switched: /^yes by NEW: .*The record counts for OLD too\.$/,
    after: /^yes by NEW: .*no evidence shows that (it|OLD) served the TSA then\.$/i,
    ...each(
      FORGED,
      /^notShown by \w+: Ask the TSA whether it issued this token\. The token is not on record/,
    ),
  });
});

for (const side of bothSides)
  test(`a theft that the ${side} TAA learns after the move counts against exactly the tokens that neither TAA has on record`, async (t) => {
    await expectAnswers(t, (await wholeMove()).reportTheft(side), {
      ...each(GENUINE, /^yes/),
      ...each(FORGED, new RegExp(`^inDoubt by ${side.toUpperCase()}: .*reported stolen`)),
    });
  });

/** The key does not record at the old TAA, which therefore says Yes to whatever a thief dates into its time. */
function moveOfOrdinaryKey(atNew: 'recording' | 'ordinary'): MovedTsa {
  const tsa = new MovedTsa().join('old', 'ordinary').audits('old').stamp('before').audits('old');
  return tsa.join('new', atNew).audits('old', 'new').stamp('during').audits('old', 'new');
}

test('a token that a thief dates before the move gets no Yes, although the TAA that knows of the theft has nothing about that time', async (t) => {
  const tsa = await moveOfOrdinaryKey('ordinary').settle();
  await expectAnswers(t, tsa, { before: /^yes by OLD/ });
  const ofOld = await tsa.proofs(['old']);
  const stolen = /^inDoubt by NEW: .*reported stolen.*OLD answers Yes\.$/;
  await expectAnswers(t, tsa.reportTheft('new'), { before: stolen });
  const another = (await tsa.proofs(['new']))['during.txt.proof'] as Uint8Array;
  t.regex((await linesOf(tsa, { ...ofOld, 'during.txt.proof': another }))['before'] ?? '', stolen);
});

test("the new TAA's demand for a record counts only while it serves, and leaving its files out shows", async (t) => {
  const tsa = await moveOfOrdinaryKey('recording').settle();
  await expectAnswers(t, tsa, { before: /^yes by OLD/, during: /^notShown by NEW: .*not on record/ });
  const ofOld = await tsa.published(['old']);
  const withoutList = { ...ofOld, 'new.evidence': (await tsa.published())['new.evidence'] as Uint8Array };
  t.regex((await linesOf(tsa, withoutList))['during'] ?? '', /^notShown by NEW: Add the TSA's list/);
  t.regex((await linesOf(tsa, ofOld))['during'] ?? '', /^yes by OLD: .* There is no evidence from NEW\.$/);
  const [note] = noteLines((await onPage(tsa, { ...tsa.documents(), ...ofOld })) as CheckRecord);
  t.regex(tsa.withSides(note?.en ?? ''), /^There is no evidence from NEW about 2 good documents\./);
});

test("a TAA's stop or failed audit outweighs the other's Yes while it serves, but not in a pause of its audits or after they end", async (t) => {
  const tsa = moveOfOrdinaryKey('ordinary');
  const onlyAtOld = (name: string) => tsa.audits('old').stamp(name).audits('old');
  const failAtNew = () => {
    tsa.taas.new.audit(700n * NS_PER_MS);
    tsa.wait(5n * NS_PER_S);
  };
  tsa.wait(HOUR);
  onlyAtOld('paused').audits('old', 'new').order('new', 'stopClient');
  onlyAtOld('stopped').order('new', 'releaseClient').audits('old', 'new').audits('old', 'new');
  failAtNew();
  tsa.stamp('failed').audits('old', 'new').audits('old', 'new');
  failAtNew();
  tsa.stamp('failed-last').audits('old').wait(HOUR);
  onlyAtOld('failing');
  failAtNew();
  tsa.wait(HOUR);
  await onlyAtOld('left').settle();
  const lines = await linesOf(tsa, await tsa.proofs());
  for (const [name, line] of Object.entries({
    paused: /^yes by OLD: .*NEW answers No, but no evidence shows that it served/,
    stopped: /^no by NEW: A stop order stood.*OLD answers Yes\.$/,
    ...each(['failed', 'failed-last', 'failing'], /^no by NEW: Audit \d+ failed/),
    left: /^yes by OLD: .*NEW answers No, but no evidence shows that it served/,
  }))
    t.regex(lines[name] ?? '', line, name);
  const published = await linesOf(tsa, await tsa.published());
  t.regex(published['failed'] ?? '', /^notShown by NEW: Ask the TSA .*proof file\. .*the TSA's clock/i);
  t.regex(published['stopped'] ?? '', /^yes by OLD: .*NEW answers Not shown \(the token is not covered/);
});

test('a pinned page trusts only its own geneses, and any other page needs the fingerprint of each', async (t) => {
  const tsa = await sharedMove();
  const files = { ...tsa.documents(['switched']), ...(await tsa.published()) };
  const geneses = tsa.geneses;
  const old = tsa.fingerprint('old');
  const next = tsa.fingerprint('new');
  const outcomeOf = async (given: Files, builtIn: BuiltIn, typed = '') => {
    const record = await onPage(tsa, { ...files, ...given }, builtIn, typed);
    return typeof record === 'string' ? record : `${record.documents[0]?.answer} of ${record.geneses.length}`;
  };
  t.is(await outcomeOf(geneses, { genesis: geneses.old }), 'notShown of 1');
  t.is(await outcomeOf({}, { genesis: geneses.old }), 'notShown of 1');
  t.is(await outcomeOf(geneses, { genesis: [geneses.new, geneses.old] }), 'yes of 2');
  t.is(await outcomeOf(geneses, {}), 'Type the fingerprint of each TAA');
  t.is(await outcomeOf(geneses, {}, old), 'notShown of 1');
  t.is(await outcomeOf(geneses, {}, next), 'yes of 1');
  t.is(await outcomeOf(geneses, {}, `${next.toUpperCase()}, ${old}`), 'yes of 2');
  t.is(await outcomeOf(geneses, {}, `${old} ${next.slice(1)}`), 'The fingerprint is not understood');
  t.is(await outcomeOf({ old: geneses.old }, {}, `${old} ${next}`), 'The genesis is missing');
});

test('a page with two geneses answers for a token alone, and for the bracket of either TAA', async (t) => {
  const tsa = await sharedMove();
  const name = 'switched';
  const token = tsa.documents([name])[`${name}.tsr`] as Uint8Array;
  const shown = (...files: readonly Uint8Array[]): string => {
    const now = taiNs(tsa.now);
    const builtIn = { genesis: Object.values(tsa.geneses) };
    const request = { builtIn, files: [token, ...files].map(unnamed), at: '', published: '' };
    const { title, lead, sections } = presentAnswer(answerRequest(request, now), now);
    const fingerprint = sections.at(-1)?.lines.at(-1)?.exact;
    return `${bothSides.find((side) => tsa.fingerprint(side) === fingerprint)} ${title.en} ${lead.en}`;
  };
  const proofOf = async (...sides: Side[]) => (await tsa.proofs(sides))[`${name}.txt.proof`] as Uint8Array;
  t.regex(
    shown(await proofOf('old', 'new')),
    /^new No document was checked For the token alone: Yes, by audits: /,
  );
  t.regex(shown(...decodeProofFile(await proofOf('old')).files), /^old Not shown: .*not on record/);
  t.regex(
    shown(...decodeProofFile(await proofOf('new')).files),
    /^new No document was checked For the token alone: Yes, by audits: /,
  );
});

const GOOD = 'Yes, by audits';

function onDisk(t: ExecutionContext, tsa: MovedTsa, names = GENUINE) {
  const root = directoryFor(t);
  const write = (folder: string, files: Files): readonly string[] => {
    mkdirSync(join(root, folder), { recursive: true });
    return Object.entries(files).map(([name, bytes]) => {
      writeFileSync(join(root, folder, name), bytes);
      return join(root, folder, name);
    });
  };
  write('in', tsa.documents(names));
  const [old = [], next = []] = write('.', tsa.geneses).map((path) => ['--genesis', path]);
  return {
    root,
    write,
    genesis: { old, new: next, both: [...old, ...next] },
    evidence: async (side: Side) =>
      write(`site-${side}`, await tsa.published([side])).flatMap((path) => ['--evidence', path]),
    archive: async (side: Side) => {
      await tsa.taas[side].doubtsFile();
      return ['--data-dir', await new ArchivedLog(tsa.taas[side]).exported(t)];
    },
    check: async (...flags: readonly (readonly string[])[]) => {
      const ran = await taactl(['check', join(root, 'in'), ...flags.flat()]);
      return { ...ran, text: tsa.withSides(`${ran.code}\n${ran.out}${ran.err}`) };
    },
  };
}

test('check names the TAA of each answer in the table, the CSV file, the report and the JSON', async (t) => {
  const tsa = await wholeMove();
  const { root, genesis, archive, check } = onDisk(t, tsa);
  const archives = [...(await archive('new')), ...(await archive('old'))];
  const csv = join(root, 'a.csv');
  const report = join(root, 'a.html');
  const { text } = await check(archives, genesis.both, ['--final', '--csv-file', csv, '--report', report]);
  t.regex(
    text,
    /^0\nFILE .* ENDS +TAA +REASON\n.*after.* NEW {2}.*\n.*before.* OLD {2}[^]*^5 documents: 5 Yes, by audits\./m,
  );
  t.regex(
    tsa.withSides(readFileSync(csv, 'utf8')),
    new RegExp(`,Warning,TAA\r\n[^]*before\\.tsr.*,${tsa.fingerprint('old')},.*,OLD\r\n`),
  );
  const html = tsa.withSides(readFileSync(report, 'utf8'));
  t.regex(html, new RegExp(`${tsa.fingerprint('old')}.*${tsa.fingerprint('new')}.*"TAA"><bdi>NEW<`));
  const [old, next] = bothSides.map((side) => ({ hash: tsa.fingerprint(side) }));
  const json = (await check(archives, genesis.both, ['-o', 'json'])).json();
  t.deepEqual(json['genesis'], { name: 'taa.test', ...old, laboratory: true, pinned: true });
  t.like(json, {
    geneses: [old, next],
    documents: [{ taa: next }, { taa: old }],
    rows: [{ taa: next, otherTaas: [{ ...old, answer: 'no', isServed: false }] }],
  });
  t.regex((await check(archives)).text, /^6\n[^]*5 No evidence[^]*until you name the TAA/);
  t.regex((await check(archives, archives.slice(0, 2), genesis.both)).text, /^2\n.*two copies/);
  t.regex((await check(archives.slice(0, 2), genesis.new, genesis.new)).text, /^6\nFILE .* ENDS +REASON\n/);
});

test('evidence of an unknown TAA gives exit code 4 after the full report', async (t) => {
  const tsa = await wholeMove();
  const { write, genesis, archive, evidence, check } = onDisk(t, tsa, ['during']);
  const ofOld = await evidence('old');
  const ofNew = await evidence('new');
  const list = (await tsa.published(['old']))['old-during.tokens'] as Uint8Array;
  const renamed = write('.', { 'a.tokens': replaced(list, 'taa.test/log\n', 'old.test/log\n') });
  for (const [foreign, error] of [
    [ofOld, /EVIDENCE_NOT_PROVEN.*old\.evidence: it was altered, or is of a TAA whose genesis is not given/],
    [['--evidence', ...renamed], /a\.tokens: it is of the TAA old\.test, whose genesis is not given/],
    [await archive('old'), new RegExp(`ANOTHER_CLUSTER.*${tsa.fingerprint('old')}`)],
  ] as const) {
    const { text, err } = await check(foreign, ofNew, genesis.new);
    t.regex(text, new RegExp(`^4\n[^]*1 document: 1 ${GOOD}[^]*was not used as evidence`));
    t.regex(err, error);
  }
});

test('a saved proof holds the parts of each TAA that has a say, and still serves somebody who trusts one of them', async (t) => {
  const tsa = await wholeMove();
  const { root, genesis, archive, evidence, check } = onDisk(t, tsa);
  const saving = await check(await archive('old'), await evidence('new'), genesis.both, ['--save-proof']);
  t.is(saving.text.match(/^Saved /gm)?.length, 5, saving.text);
  const offline = await check(genesis.both);
  t.regex(offline.text, /^0\n[^]*switching.*The record counts for NEW too/);
  const proof = readFileSync(join(root, 'in/during.txt.proof'));
  const { text } = await check(genesis.new, ['--save-proof']);
  t.regex(text, new RegExp(`during\\.txt .* ${GOOD} [^]*Warning: a part of .+during\\.txt\\.proof was not`));
  t.notRegex(text, /Warning: .*after\.txt\.proof/);
  t.regex(text, /Not saved: .+during\.txt\.proof: .*also holds evidence of another TAA/);
  t.deepEqual(readFileSync(join(root, 'in/during.txt.proof')), proof);
});

test('check asks the cluster of the new TAA beside the files of the old one, and stays offline if each TAA has files', async (t) => {
  const tsa = await wholeMove();
  const { root, genesis, evidence, check } = onDisk(t, tsa);
  const ofOld = await evidence('old');
  const ofNew = await evidence('new');
  const { auditor, used } = await tsa.taas.new.listen(t, root);
  t.is((await check(auditor, genesis.old, ofOld, ofNew)).code, 0);
  t.is(used.calls, 0);
  t.regex((await check(auditor, genesis.old, ofOld)).text, /^0\n.*\n.*after.* Yes, by audits .* NEW {2}/);
});

test('a subscriber learns of the theft of a key that the new TAA has removed, and the proof keeps that theft', async (t) => {
  const tsa = (await moveOfOrdinaryKey('ordinary').settle()).reportTheft('new');
  const { root, genesis, evidence, check } = onDisk(t, tsa, ['before']);
  const taa = tsa.taas.new;
  taa.registerUnit();
  const { subscriber, backend } = await taa.listen(t, root);
  backend.doubts.known = () => taa.cluster.stateMachine.doubts();
  const stolen = /^6\n.*\n.* In doubt .* NEW +.*reported stolen/;
  t.regex((await check(subscriber, genesis.old, await evidence('old'), ['--save-proof'])).text, stolen);
  t.regex((await check(genesis.both)).text, stolen);
});

test('cert page builds in every genesis that it is given', async (t) => {
  const tsa = await sharedMove();
  const { root, genesis } = onDisk(t, tsa, []);
  const out = join(root, 'verify.html');
  const written = await taactl(['cert', 'page', ...genesis.both, '--out', out, '-o', 'json']);
  t.like(written.json(), { genesis: tsa.fingerprint('old'), furtherGeneses: tsa.fingerprint('new') });
  const encoded = Object.values(tsa.geneses).map((file) => Buffer.from(file).toString('base64'));
  t.true(readFileSync(out, 'utf8').includes(`data-genesis="${encoded.join(' ')}"`));
});
