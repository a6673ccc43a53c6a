/** Tests that the verifier combines proof files, evidence files and list files into one answer about a token. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { decode, encode, type CborMap } from '#base/cbor.js';
import { generateKey } from '#platform/pki/signer.js';
import { HOUR, taiNs } from '#base/time/types.js';
import { decodeCoverageStatement, encodeCoverageStatement } from '#evidence/coverage/statement.js';
import {
  encodeProofFile,
  nodeVerifier,
  readTimeStampToken,
  trustOfGenesis,
  verifyGenesis,
  type TimeStampToken,
} from '#verifier/index.js';
import { decodeTokenListsFile, encodeTokenListsFile } from '#evidence/moment/list-file.js';
import { decodeProofFile } from '#evidence/proof/file.js';
import { PooledEvidence } from '#evidence/proof/pool.js';
import { MS, S } from '../../../support/state-machine/cluster.js';
import { directoryFor } from '../../../support/directory-for.js';
import { taactlOnFirstDay as taactl } from '../../../support/today.js';
import { made, thefts, unitKey } from '../../../support/evidence/stories/answer-stories.js';
import { AuditedDevice, DAY, LEASE } from '../../../support/evidence/audited-device.js';
import { dueStatements, optIn, publishedEvidence, waitUntilDue } from '../../../support/evidence/coverage.js';
import { fixture } from '../../../support/evidence/fixtures.js';
import { RecordingScene } from '../../../support/evidence/stories/recording-stories.js';
import { unitCertificate } from '../../../support/evidence/token-maker.js';
import { Scene } from '../../../support/evidence/stories/token-stories.js';
import { askPool } from '../../../support/evidence/asking.js';

const proofOf = async (scene: RecordingScene): Promise<Uint8Array> =>
  encodeProofFile([{ token: scene.read, files: await scene.files() }]);

function poolOf({ tsa }: RecordingScene, ...files: readonly Uint8Array[]): PooledEvidence {
  const pool = new PooledEvidence(tsa.trust, nodeVerifier, taiNs(tsa.cluster.now));
  for (const file of files) {
    const added = pool.add(file);
    if (!added.ok) throw new Error(added.reason.code);
  }
  return pool;
}

/** The answer, which must be the same in both orders of the files, and from a proof that is saved from them. */
function answerOf(scene: RecordingScene, ...files: readonly Uint8Array[]): string {
  const pool = poolOf(scene, ...files);
  const saved = encodeProofFile([{ token: scene.read, files: pool.answerToken(scene.read, []).parts() }]);
  const verdicts = [
    askPool(pool, scene.read),
    askPool(poolOf(scene), scene.read, files.toReversed()),
    askPool(poolOf(scene, saved), scene.read),
  ];
  const answers = [...new Set(verdicts.map((verdict) => `${verdict?.answer}: ${verdict?.reason.en}`))];
  if (answers.length > 1) throw new Error(`the answers differ: ${answers.join(' / ')}`);
  return answers.join();
}

test('a proof gives Yes for seven days, and again with the doubts of a newer evidence file', async (t) => {
  const scene = new RecordingScene().recorded().idle(3);
  const proof = await proofOf(scene);
  t.regex(answerOf(scene.idle(7), proof), /^yes: .*on record since/);
  scene.tsa.wait(S);
  t.regex(answerOf(scene, proof), /^provisional: .*more than seven days old/);
  t.regex(answerOf(scene, proof, await publishedEvidence(scene.tsa)), /^yes/);
});

test('the list in an old proof lifts the theft that a new evidence file reports, and the statement settles the answer', async (t) => {
  const scene = new RecordingScene().recorded();
  const proof = await proofOf(scene);
  t.regex(answerOf(scene, proof), /^provisional: check again with newer evidence after 2026-12-25 /);
  const evidence = await publishedEvidence(scene.reportStolenUnit().tsa);
  t.regex(answerOf(scene, evidence), /^inDoubt: .*the list .* is not given/);
  t.regex(answerOf(scene, evidence, proof), /^yes/);
});

test('a Yes names the theft of its key, from a bracket and from a statement, until the report is withdrawn', async (t) => {
  const scene = new RecordingScene().recorded();
  const { tsa } = scene;
  const early = await proofOf(scene);
  const verdicts = async () =>
    [[await publishedEvidence(tsa), early], [await proofOf(scene)]].map((files) =>
      askPool(poolOf(scene, ...files), scene.read),
    );
  scene.reportStolenUnit();
  const { id, reported } = tsa.cluster.stateMachine.doubts().doubts[0] ?? t.fail();
  for (const verdict of await verdicts()) t.like(verdict, { answer: 'yes', theftReportedAt: reported });
  tsa.order({ command: 'withdrawDoubt', doubt: id, reason: 'found' });
  for (const verdict of await verdicts()) t.like(verdict, { answer: 'yes', theftReportedAt: undefined });
});

test('a doubt in the proof of another document counts until a newer file withdraws it', async (t) => {
  const scene = new RecordingScene().pass(-30, 30).idle(3);
  const { tsa } = scene;
  const evidence = await publishedEvidence(scene.tsa);
  const proof = await proofOf(scene);
  thefts.unitKey(tsa);
  const other = encodeProofFile([
    { token: { ...scene.read, info: Uint8Array.of(1) }, files: await scene.files() },
  ]);
  for (const clean of [proof, evidence]) t.regex(answerOf(scene, clean, other), /^inDoubt/);
  const pool = poolOf(scene);
  t.like(pool.openProof(other), { ok: true });
  t.is(askPool(pool, scene.read), null);
  t.like(askPool(pool, scene.read, [proof]), { answer: 'inDoubt' });
  tsa.order({
    command: 'withdrawDoubt',
    doubt: tsa.cluster.stateMachine.doubts().doubts[0]?.id ?? 0,
    reason: 'found',
  });
  t.regex(answerOf(scene, proof, await tsa.doubtsFile(), other), /^yes/);
});

test('at version 9, a proof that was saved before the next audit failed yields to newer evidence', async (t) => {
  const scene = new RecordingScene(9).pass(-30);
  scene.at(5);
  const early = await proofOf(scene);
  t.regex(answerOf(scene, early), /^provisional/);
  scene.at(30).audit(700n * MS);
  t.regex(answerOf(scene, early, await proofOf(scene)), /^notShown: audit 2 failed/);
  t.regex(answerOf(scene, early, await publishedEvidence(scene.tsa)), /^notShown: the token is not covered/);
});

test('a statement that settles a proof keeps the finding that the accuracy is disproved', async (t) => {
  const scene = new RecordingScene().signWith(unitKey, { accuracySeconds: 0, accuracyMs: 10 });
  for (const time of [-30, 30]) scene.at(time).audit(280n * MS);
  t.regex(
    answerOf(scene, await proofOf(scene), await publishedEvidence(scene.tsa)),
    /^yes: .*each token was checked; the stated accuracy is disproved$/,
  );
});

test('a proof with the bracket of another TSA does not turn a Yes into a No', async (t) => {
  const scene = new RecordingScene();
  const stranger = new AuditedDevice(SUPPORTED_VERSION, LEASE, scene.tsa.keyed, 'stranger');
  stranger.units([unitCertificate(generateKey('ecdsa-p256'), { serial: 1 })]);
  for (const time of [-30, 30]) scene.pass(time).at(time, stranger).audit();
  const wrong = encodeProofFile([
    { token: scene.read, files: (await scene.idle(3).fetch(stranger.device)).files },
  ]);
  t.regex(answerOf(scene, wrong), /^notShown: .*of this device/);
  for (const right of [await proofOf(scene), await publishedEvidence(scene.tsa)])
    t.regex(answerOf(scene, wrong, right), /^yes/);
});

test('proofs from before and after a recovery add up, and keep a doubt that it lost', async (t) => {
  const scene = new RecordingScene().pass(-30, 30).idle(3);
  const clean = await proofOf(scene);
  const restore = scene.tsa.backup();
  thefts.unitKey(scene.tsa);
  const doubted = await proofOf(scene);
  restore();
  scene.tsa.recover(HOUR);
  const later = await proofOf(scene);
  t.regex(answerOf(scene, clean, later), /^yes/);
  t.regex(answerOf(scene, doubted, later), /^inDoubt/);
});

test('a verdict names the hourly file that it lacks, also beside a proof that was saved before the record', async (t) => {
  const scene = new RecordingScene().unrecorded();
  const early = encodeProofFile([
    {
      token: scene.read,
      files: poolOf(scene)
        .answerToken(scene.read, await scene.files())
        .parts(),
    },
  ]);
  scene.at(40).recordTokens([scene.token]);
  const evidence = await publishedEvidence(scene.tsa);
  const lists = await scene.lists();
  const ofOtherHour = lists.map((file) =>
    encodeTokenListsFile({ ...decodeTokenListsFile(file), hour: 1, records: [] }),
  );
  t.regex(answerOf(scene, evidence, ...ofOtherHour), /^notShown: the list .* is not given/);
  for (const files of [[evidence], [evidence, early]]) {
    t.like(askPool(poolOf(scene, ...files), scene.read), {
      missingLists: [`${scene.device}.2026-12-23T00.tokens`],
    });
    t.regex(answerOf(scene, ...files, ...lists), /^yes/);
  }
});

test('a proof holds one day and one list, and does not grow when it is saved again', async (t) => {
  const scene = new RecordingScene().unrecorded();
  scene.at(40).recordTokens([scene.token]);
  const evidence = await publishedEvidence(scene.idle(5).tsa);
  const lists = await scene.lists();
  const parts = poolOf(scene, evidence, ...lists)
    .answerToken(scene.read, [])
    .parts()
    .map((part) => decode(part) as CborMap);
  const count = (key: string): number => parts.flatMap((part) => part.get(key) ?? []).length;
  t.deepEqual([count('days'), count('records')], [1, 1]);
  const first = await proofOf(scene);
  const second = await proofOf(scene.idle(1));
  t.is(
    poolOf(scene, first, second).answerToken(scene.read, []).parts().length,
    decodeProofFile(first).files.length,
  );
});

test('a proof stores a shared file once, and a renewal for one token keeps the files of the others', (t) => {
  const { read } = new RecordingScene();
  const other = { ...read, info: Uint8Array.of(1) };
  // Each token gets its own copy of the bytes, as from separate requests.
  const filesOf = (...parts: readonly number[]) => parts.map((part) => Uint8Array.of(part));
  const contentsOf = (proof: Uint8Array) => {
    const { files, stamps } = decodeProofFile(proof);
    return { stored: files.length, ofTokens: [...stamps.values()].map((own) => own.join()) };
  };
  const proof = encodeProofFile([
    { token: read, files: filesOf(1, 2, 1) },
    { token: other, files: filesOf(2, 3) },
  ]);
  t.deepEqual(contentsOf(proof), { stored: 3, ofTokens: ['1,2', '2,3'] });
  const renewed = encodeProofFile([{ token: read, files: filesOf(3, 4) }], proof);
  t.deepEqual(contentsOf(renewed), { stored: 3, ofTokens: ['3,4', '2,3'] });
});

test('a damaged proof never gives Yes, Altered or "not on record"', async (t) => {
  const scene = new RecordingScene().recorded().idle(3);
  const files = await scene.files();
  for (const [i, file] of files.entries()) {
    const at = Buffer.from(file).indexOf('path') + 12;
    for (const damaged of [file.with(at, (file[at] ?? 0) ^ 1), file.subarray(0, -1)]) {
      const proof = encodeProofFile([{ token: scene.read, files: files.with(i, damaged) }]);
      const verdict = askPool(poolOf(scene), scene.read, [proof]);
      t.regex(`${verdict?.answer}: ${verdict?.reason.en}`, /^notShown: the evidence does not verify/);
      t.notRegex(verdict?.reason.ja ?? '', /[a-z]{3} [a-z]{3}/);
    }
  }
});

test('a proof cannot bring its own genesis, and is refused under another', async (t) => {
  const scene = new RecordingScene().recorded();
  const proof = await proofOf(scene);
  const genesis = scene.tsa.genesisFile;
  const trust = trustOfGenesis(verifyGenesis(golden('genesis.cbor'), nodeVerifier).genesis);
  t.like(new PooledEvidence(trust, nodeVerifier, made.latest).add(proof), { code: 'EVIDENCE_NOT_PROVEN' });
  for (const file of [
    encodeProofFile([{ token: scene.read, files: [genesis] }]),
    encode(new Map(decode(proof) as CborMap).set('genesis', genesis)),
  ])
    t.like(poolOf(scene).add(file), { code: 'EVIDENCE_UNREADABLE' });
});

test('state machine version 8 refuses a statement about a recording unit', async (t) => {
  const scene = new Scene(new AuditedDevice(8));
  optIn(scene.at(-60));
  waitUntilDue(scene.pass(-30, 30).tsa);
  const statements = ((await dueStatements(scene.tsa)) ?? [])
    .map(decodeCoverageStatement)
    .map((one) =>
      encodeCoverageStatement({ ...one, units: one.units.map((unit) => ({ ...unit, recording: true })) }),
    );
  t.like(scene.tsa.cluster.propose('n1', { kind: 'coverage', statements }), {
    accepted: false,
    reason: 'COVERAGE_NOT_DUE',
  });
});

const golden = (name: string): Uint8Array => new Uint8Array(readFileSync(fixture(`formats/proof/${name}`)));

test('the golden proof, and the golden evidence file with its list, give the recorded token a Yes', (t) => {
  const trust = trustOfGenesis(verifyGenesis(golden('genesis.cbor'), nodeVerifier).genesis);
  const token = readTimeStampToken(golden('token.tst')) as TimeStampToken;
  for (const names of [['token.proof'], ['tsa.evidence', 'hour.tokens']]) {
    const pool = new PooledEvidence(trust, nodeVerifier, taiNs(made.latest + 7n * DAY));
    t.like(askPool(pool, token, names.map(golden)), { answer: 'yes', basis: 'recorded' });
  }
  t.deepEqual(
    encodeProofFile([{ token, files: decodeProofFile(golden('token.proof')).files }]),
    golden('token.proof'),
  );
  t.deepEqual(encodeTokenListsFile(decodeTokenListsFile(golden('hour.tokens'))), golden('hour.tokens'));
});

test('cert verify finds the list beside a bracket, takes a proof file, and answers in Japanese', async (t) => {
  const directory = directoryFor(t, 'taa-proof-');
  const path = (name: string): string => fixture(`formats/proof/${name}`);
  const genesis = ['--genesis', path('genesis.cbor')];
  const token = ['--token', path('token.tst')];
  const verify = (...args: readonly string[]) => taactl(['cert', 'verify', ...args, ...genesis]);
  for (const file of decodeProofFile(golden('token.proof')).files)
    writeFileSync(join(directory, `case.${(decode(file) as CborMap).get('type') as string}`), file);
  const bracket = join(directory, 'case.bracket');
  const without = await verify(bracket, ...token);
  t.regex(`${without.code} ${without.out}`, /^6 Not shown: the list .* is not given/);
  writeFileSync(join(directory, 'case.tokens'), golden('hour.tokens'));
  const { out } = await verify(bracket, ...token, '--language', 'ja');
  t.regex(out, /^はい（監査による）：.*2026-12-23 09:06:36（日本時間）から記録されています。/);
  t.notRegex(out, /^[a-z]|measured/m);
  for (const file of [bracket, path('token.proof')])
    t.like((await verify(file, ...token, '-o', 'json')).json(), {
      covered: true,
      basis: 'recorded',
      record: { recorded: true, since: '2026-12-23T00:06:36.000000000Z' },
    });
  t.regex((await verify(path('token.proof'))).err, /give --token FILE/);
  t.regex(
    (await verify(path('token.proof'), '--token', fixture('formats/coverage/token.tst'))).err,
    /another token/,
  );
  t.regex((await taactl(['cert', 'show', path('token.proof')])).out, /proof file.*1 token[^]*list.*2 tokens/);
});
