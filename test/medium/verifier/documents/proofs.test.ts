/** Tests how `taactl check` and verify.html find, use and save proof files and hourly list files. */

import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { freeTextIn } from '#operations/auditor/evidence/free-text.js';
import { answerForToken, answerNamed, unnamed } from '../../../support/verifier/pages/named-taas.js';
import { presentAnswer } from '#verifier/pages/outcome-messages.js';
import { DAY, taiNs } from '#base/time/types.js';
import { encodeProofFile } from '#evidence/proof/file.js';
import { directoryFor } from '../../../support/directory-for.js';
import { taactlOnFirstDay as taactl } from '../../../support/today.js';
import { thefts } from '../../../support/evidence/stories/answer-stories.js';
import { evidenceFileOf } from '../../../support/evidence/coverage.js';
import { replaced, sample } from '../../../support/verifier/documents/documents.js';
import { fixture } from '../../../support/evidence/fixtures.js';
import { recordedInvoice } from '../../../support/evidence/recorded-invoice.js';
import { zipOf } from '../../../support/verifier/documents/zip.js';

async function setUp(t: ExecutionContext, reasonOfStop?: string) {
  const files = await recordedInvoice(directoryFor(t), reasonOfStop);
  const expect = async (
    words: readonly string[],
    exitCode: number,
    text: RegExp,
    genesis = ['--genesis', files.genesis],
  ): Promise<void> => {
    const { code, out, err } = await taactl(['check', ...words, ...genesis]);
    t.regex(out + err, text);
    t.is(code, exitCode);
  };
  return {
    ...files,
    expect,
    proof: `${files.genuine}.proof`,
    saving: ['--evidence', files.evidence, '--save-proof'],
  };
}

const ON_RECORD = /Unchanged since .* on record since 2026-12-23 /;

test('check finds the hourly list beside the evidence file, and never takes a missing list for a missing record', async (t) => {
  const { expect, genuine, forged, evidence, list } = await setUp(t);
  await expect([genuine, '--evidence', evidence], 0, ON_RECORD);
  await expect(
    [genuine, '--evidence', evidence, '-o', 'json'],
    0,
    /"basis": "recorded",\s+"recordedAt": "2026-12-23T/,
  );
  await expect([forged, '--evidence', evidence], 6, /Matches its stamp.* Not shown .*not on record/);
  writeFileSync(list, '<html>Not found</html>');
  await expect(
    [genuine, '--evidence', evidence],
    6,
    /Add the TSA's list.*\.tokens was not used as evidence.*web page/s,
  );
  writeFileSync(list, '');
  await expect([genuine, '--evidence', evidence], 6, /Add the TSA's list.*is empty/s);
  rmSync(list);
  await expect(
    [forged, '--evidence', evidence],
    6,
    /Add the TSA's list.*Lists not given: \S+2026-12-23T00\.tokens/s,
  );
});

test('a recorded invoice keeps its date after a theft, with a warning that its saved proof repeats', async (t) => {
  const {
    expect,
    scene: { tsa },
    spki,
    genuine,
    forged,
    evidence,
    saving,
  } = await setUp(t);
  const uses = { units: [tsa.device], node: null, retired: null };
  tsa.order({ command: 'compromiseKey', spki, since: null, uses, reason: 'stolen' });
  writeFileSync(evidence, await evidenceFileOf(tsa));
  await expect([genuine, ...saving], 0, /Unchanged since.*Warning.*reported stolen.*keep a proof file/s);
  await expect([genuine, '-o', 'json'], 0, /"code": "stolenKey"/);
  await expect([forged, '--evidence', evidence], 6, /^(?!.*keep a proof).*In doubt/s);
});

test('a saved proof is enough offline, but only under the genesis that the user gives', async (t) => {
  const { expect, genuine, evidence, proof, saving } = await setUp(t);
  await expect([genuine, ...saving], 0, /^Saved .*genuine\.pdf\.proof\./m);
  rmSync(dirname(evidence), { recursive: true });
  for (const words of [[genuine], [dirname(genuine)], [genuine, '--evidence', proof]])
    await expect(words, 0, ON_RECORD);
  await expect([genuine], 6, /No evidence.*only with the TAA's --genesis/s, []);
  await expect([genuine], 6, /No evidence.*proof was not used/s, [
    '--genesis',
    fixture('formats/coverage/genesis.cbor'),
  ]);
});

test('a renamed document finds the proof that was saved under its old name', async (t) => {
  const { expect, genuine, saving } = await setUp(t);
  await expect([genuine, ...saving], 0, ON_RECORD);
  const renamed = join(dirname(genuine), '請求書.pdf');
  renameSync(genuine, renamed);
  await expect([renamed], 0, ON_RECORD);
});

test('the file that macOS puts beside a proof is skipped, and not taken for damaged evidence', async (t) => {
  const { expect, genuine, evidence } = await setUp(t);
  writeFileSync(join(dirname(genuine), '._genuine.pdf.proof'), Uint8Array.of(0, 5, 22, 7));
  await expect([dirname(genuine), '--evidence', evidence], 0, /^(?!.*Warning).*Skipped 1 file/s);
});

test('a doubt in newer evidence counts against a saved proof', async (t) => {
  const { expect, scene, genuine, evidence, list, saving } = await setUp(t);
  await expect([genuine, ...saving], 0, ON_RECORD);
  rmSync(list);
  thefts.deviceKey(scene.tsa);
  writeFileSync(evidence, await evidenceFileOf(scene.tsa));
  await expect([genuine, '--evidence', evidence], 6, / In doubt .*reported stolen/);
});

test('saving a proof names the free text in it', async (t) => {
  const { expect, scene, genuine, proof } = await setUp(t, 'a quarrel with the landlord');
  writeFileSync(proof, encodeProofFile([{ token: scene.read, files: await scene.files() }]));
  await expect(
    [genuine, '--save-proof'],
    0,
    /^Saved .*can read this free text: "a quarrel with the landlord"/m,
  );
  scene.tsa.recover(DAY);
  for (const file of [
    await scene.tsa.doubtsFile(),
    await evidenceFileOf(scene.tsa),
    ...(await scene.lists()),
  ])
    t.true(freeTextIn(file).some(({ text }) => text === 'fire'));
});

test('saving again keeps the record that only the earlier proof holds', async (t) => {
  const { expect, genuine, list, saving } = await setUp(t);
  await expect([genuine, ...saving], 0, ON_RECORD);
  rmSync(list);
  await expect([genuine, ...saving], 0, /^Saved /m);
  await expect([genuine], 0, ON_RECORD);
});

test('no proof is saved over a foreign file, for an altered document, or without evidence', async (t) => {
  const { expect, genuine, proof, saving } = await setUp(t);
  writeFileSync(proof, 'of the printer');
  await expect([genuine, ...saving], 6, /Not saved: .*move it away/);
  t.is(readFileSync(proof, 'utf8'), 'of the printer');
  rmSync(proof);
  writeFileSync(genuine, replaced(readFileSync(genuine), '10000 yen', '90000 yen'));
  await expect([genuine, ...saving], 4, /Altered/);
  writeFileSync(genuine, sample('stamped.pdf'));
  await expect([genuine, ...saving], 6, /Not saved: .*no evidence/);
  t.false(existsSync(proof));
});

test('the documents in a ZIP file get one proof beside it, which also counts inside one', async (t) => {
  const { expect, genuine, saving } = await setUp(t);
  const zip = join(dirname(genuine), 'x.zip');
  const entry = ['../a.pdf', readFileSync(genuine)] as const;
  writeFileSync(zip, zipOf([entry]));
  await expect([zip, ...saving], 0, /^Saved \S+x\.zip\.proof\./m);
  await expect([zip], 0, ON_RECORD);
  writeFileSync(zip, zipOf([entry, ['b.proof', readFileSync(`${zip}.proof`)]]));
  rmSync(`${zip}.proof`);
  await expect([zip], 0, ON_RECORD);
});

test('saving the proof of a ZIP file again keeps the evidence of the documents that this run passes over', async (t) => {
  const { expect, genuine, forged, saving } = await setUp(t);
  const zip = join(dirname(genuine), 'x.zip');
  const original = readFileSync(genuine);
  const pack = (first: Uint8Array): void =>
    writeFileSync(
      zip,
      zipOf([
        ['a.pdf', first],
        ['b.pdf', readFileSync(forged)],
      ]),
    );
  pack(original);
  await expect([zip, ...saving], 6, /^Saved /m);
  pack(replaced(original, '10000 yen', '90000 yen'));
  await expect([zip, ...saving], 4, /^Saved /m);
  pack(original);
  await expect([zip], 6, ON_RECORD);
});

test('verify.html answers for a token from its proof file, and asks for what is missing', async (t) => {
  const { scene, evidence, list } = await setUp(t);
  const { token, tsa } = scene.idle(1);
  const titleOf = (files: readonly Uint8Array[], daysLater = 0n): string => {
    const now = taiNs(tsa.cluster.now + daysLater * DAY);
    return answerForToken(presentAnswer(answerNamed({ files: files.map(unnamed), at: '' }, now), now)).en;
  };
  for (const files of [await scene.files(), [evidence, list].map((path) => readFileSync(path))]) {
    const proof = encodeProofFile([{ token: scene.read, files }]);
    t.regex(titleOf([proof, token, tsa.genesisFile]), /^Yes, by audits: .*on record since/);
    t.regex(titleOf([proof, token, tsa.genesisFile], 8n), /^Provisional/);
    t.regex(titleOf([proof, sample('invoice.txt.tsr'), tsa.genesisFile]), /^The proof file is for another/);
    t.regex(titleOf([proof, token, readFileSync(fixture('formats/coverage/genesis.cbor'))]), /^Not verified/);
    t.regex(titleOf([proof, token]), /^The genesis is missing/);
    t.regex(titleOf([proof, tsa.genesisFile]), /^Which document/);
  }
  t.regex(titleOf([...(await scene.files()), token, tsa.genesisFile]), /^Yes, by audits: .*on record since/);
});
