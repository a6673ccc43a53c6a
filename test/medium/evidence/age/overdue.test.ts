/**
 * Tests that every form of evidence counts as too old (overdue) after seven days, so that a check exits with code 6. Evidence that lacks
 * the device's doubts, or the later records that make a Yes final, also leads to that exit code.
 */

import { readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { parseCertificate } from '#base/x509.js';
import { DAY, HOUR, MINUTE, NS_PER_MS, taiNs } from '#base/time/types.js';
import { isDoubtsFile } from '#evidence/moment/files.js';
import { encodeProofFile, nodeVerifier } from '#verifier/index.js';
import type { BuiltIn } from '#verifier/pages/outcome.js';
import { presentAnswer } from '#verifier/pages/outcome-messages.js';
import { PooledEvidence } from '#evidence/proof/pool.js';
import type { Present } from '#evidence/age/present.js';
import { ArchivedLog } from '../../../support/archive/archived-log.js';
import { directoryFor } from '../../../support/directory-for.js';
import { close } from '../../../support/evidence/closing.js';
import { evidenceFileOf, optIn, publishedEvidence } from '../../../support/evidence/coverage.js';
import { LongLog } from '../../../support/evidence/long-log.js';
import { RecordingScene } from '../../../support/evidence/stories/recording-stories.js';
import { Scene } from '../../../support/evidence/stories/token-stories.js';
import { taactl, type Ran } from '../../../support/taactl/run.js';
import { onDate } from '../../../support/today.js';
import { answerNamed, unnamed } from '../../../support/verifier/pages/named-taas.js';
import { askAudits, summaryOf, askPool } from '../../../support/evidence/asking.js';

/** A TSA stamps invoice.txt between two audits. Each command runs on the date that the log has reached. */
function invoiceStory(t: ExecutionContext) {
  const log = new LongLog();
  const folder = directoryFor(t);
  const at = (name: string): string => join(folder, name);
  log.registerUnit();
  optIn(log);
  log.audits(2);
  log.stamp(folder, 'invoice');
  writeFileSync(at('genesis'), log.genesisFile);
  const run = (...args: readonly string[]): Promise<Ran> => onDate(log.cluster.now, () => taactl(args));
  const offline = (...args: readonly string[]) => run(...args, '--genesis', at('genesis'));
  const token = ['--token', at('invoice.tsr')];
  /** Saves the evidence of today in every form. @returns an archive */
  const saveEvidence = async (): Promise<string> => {
    await log.doubtsFile();
    const archive = await new ArchivedLog(log).exported(t);
    const source = ['--data-dir', archive];
    await offline('check', at('invoice.txt'), '--save-proof', ...source);
    await offline('cert', 'get', ...token, '--out', at('case'), ...source);
    await offline('cert', 'get', log.device, '2', '--out', at('audit'), ...source);
    return archive;
  };
  return { log, folder, at, run, offline, token, saveEvidence };
}

/** The evidence of the invoice is final, and saved in every form. */
async function settledStory(t: ExecutionContext) {
  const story = invoiceStory(t);
  const { log, at, offline, token } = story;
  log.audits(2);
  writeFileSync(at('old.evidence'), await publishedEvidence(log));
  log.audits(1);
  const archive = await story.saveEvidence();
  writeFileSync(at('old.evidence'), await evidenceFileOf(log));
  writeFileSync(at('old.proof'), readFileSync(at('invoice.txt.proof')));
  rmSync(at('invoice.txt.proof'));
  let fetches = 0;
  const check = (...source: readonly string[]) => offline('check', at('invoice.txt'), ...source);
  const forms: Readonly<Record<string, (...flags: readonly string[]) => Promise<Ran>>> = {
    'proof file': (...flags) => check('--evidence', at('old.proof'), ...flags),
    'evidence file': (...flags) => check('--evidence', at('old.evidence'), ...flags),
    archive: (...flags) => check('--data-dir', archive, ...flags),
    'token by its proof file': (...flags) => offline('cert', 'verify', at('old.proof'), ...token, ...flags),
    bracket: (...flags) => offline('cert', 'verify', at('case.bracket'), ...token, ...flags),
    certificate: (...flags) => offline('cert', 'verify', at('audit.receipt'), ...flags),
    'bracket from an archive': (...flags) =>
      offline('cert', 'get', ...token, '--out', at(`again${++fetches}`), '--data-dir', archive, ...flags),
  };
  return { ...story, archive, forms };
}

/** The exit code, the answer and why it is overdue, from `check` or `cert`. */
function outcomeOf(ran: Ran): readonly unknown[] {
  const json = ran.json();
  const [{ answer, overdue } = json] = (json['documents'] ?? []) as readonly Record<string, unknown>[];
  return [ran.code, answer, overdue];
}

const JSON_OUTPUT = ['-o', 'json'];

function reportTheft(log: LongLog): void {
  const { spki } = parseCertificate(log.unit.certificate);
  const uses = { units: [log.device], node: null, retired: null };
  log.order({ command: 'compromiseKey', spki, since: null, uses, reason: 'stolen' });
}

test('every form of evidence gives its Yes for seven days, and then exits with 6', async (t) => {
  const { log, forms, archive, offline } = await settledStory(t);
  log.wait(7n * DAY - HOUR);
  for (const [form, ask] of Object.entries(forms))
    t.deepEqual(outcomeOf(await ask(...JSON_OUTPUT)), [0, 'yes', null], form);
  log.wait(2n * HOUR);
  for (const [form, ask] of Object.entries(forms)) {
    t.deepEqual(outcomeOf(await ask(...JSON_OUTPUT)), [6, 'provisional', 'oldDoubts'], form);
    const { out } = await ask();
    t.regex(
      out,
      /is genuine, and (audit 2 was passed\. On|on) 20\S+ \S+ UTC the answer was "Yes.* If the TAA still runs, add/,
      form,
    );
  }
  t.like((await offline('archive', 'verify', archive, ...JSON_OUTPUT)).json(), { verdict: 'intact' });
});

test('a current evidence file or proof file supplies the doubts for every older form', async (t) => {
  const { log, at, forms, offline } = await settledStory(t);
  const expectWithCurrentFiles = async (expected: readonly unknown[]): Promise<void> => {
    log.wait(30n * DAY);
    writeFileSync(at('new.evidence'), await evidenceFileOf(log));
    await offline(
      'check',
      at('invoice.txt'),
      '--evidence',
      at('old.proof'),
      '--evidence',
      at('new.evidence'),
      '--save-proof',
    );
    writeFileSync(at('new.proof'), readFileSync(at('invoice.txt.proof')));
    rmSync(at('invoice.txt.proof'));
    for (const current of [at('new.evidence'), at('new.proof')])
      for (const [form, given] of [
        ['certificate', [current]],
        ['bracket', [current]],
        ['bracket', ['--doubts', current]],
        ['archive', ['--evidence', current]],
      ] as const) {
        const ran = await forms[form]?.(...given, ...JSON_OUTPUT);
        // The theft of a unit's key says nothing against an audit of the clock.
        const wanted = form === 'certificate' ? [0, 'yes', null] : expected;
        t.deepEqual(ran && outcomeOf(ran), wanted, `${form} ${given.join(' ')}`);
      }
  };
  await expectWithCurrentFiles([0, 'yes', null]);
  reportTheft(log);
  await expectWithCurrentFiles([6, 'inDoubt', null]);
});

test('the page ages a certificate and a bracket, and takes their doubts from a given or built-in evidence file', async (t) => {
  const { log, at } = await settledStory(t);
  log.wait(8n * DAY);
  writeFileSync(at('new.evidence'), await evidenceFileOf(log));
  const onPage = (names: readonly string[], builtIn: BuiltIn = {}) => {
    const files = ['genesis', ...names].map((name) => unnamed(readFileSync(at(name))));
    return answerNamed({ files, at: '', builtIn }, taiNs(log.cluster.now));
  };
  const withEvidence = { genesis: readFileSync(at('genesis')), evidence: readFileSync(at('new.evidence')) };
  const ofBracket = readdirSync(at('.')).filter((name) => name.startsWith('case.'));
  for (const names of [
    ['audit.receipt', 'audit.doubts'],
    [...ofBracket, 'invoice.tsr'],
  ]) {
    t.like(onPage(names), { judged: { answer: 'provisional', overdue: 'oldDoubts' } });
    t.like(onPage([...names, 'new.evidence']), { judged: { answer: 'yes' } });
    t.like(onPage(names, withEvidence), { judged: { answer: 'yes' } });
  }
});

test('the evidence file of another TSA gives a certificate no Yes, and is set aside beside the right doubts', async (t) => {
  const { log, at, forms } = await settledStory(t);
  const [other] = log.cluster.stateMachine.devices().filter(({ id }) => id !== log.device);
  const files = [await log.doubtsFile(other?.id)];
  writeFileSync(at('other.proof'), encodeProofFile([{ token: new RecordingScene().read, files }]));
  const beside = await forms['certificate']?.(at('other.proof'), ...JSON_OUTPUT);
  t.like(beside?.json(), { verified: true, refusedEvidence: [{ file: at('other.proof') }] });
  rmSync(at('audit.doubts'));
  const ran = await forms['certificate']?.(at('other.proof'), ...JSON_OUTPUT);
  t.like(ran?.json(), { verified: false, reasons: ['DOUBTS_OF_ANOTHER_DEVICE'] });
});

test('evidence without a doubts file exits with 6 at once', async (t) => {
  const { at, forms } = await settledStory(t);
  for (const name of ['case.doubts', 'audit.doubts']) rmSync(at(name));
  for (const form of ['bracket', 'certificate']) {
    const ran = await forms[form]?.(...JSON_OUTPUT);
    t.deepEqual(ran && outcomeOf(ran), [6, 'provisional', 'noDoubts'], form);
  }
});

test('a bracket from before a stop waits for nine days, and then exits with 6 even beside the doubts of today', async (t) => {
  const { log, at, offline, token, saveEvidence } = invoiceStory(t);
  await saveEvidence();
  log.order({ command: 'stopClient', device: log.device, reason: 'under review' });
  const outcomes = async () => {
    writeFileSync(at('case.doubts'), await log.doubtsFile());
    return [
      outcomeOf(await offline('cert', 'verify', at('case.bracket'), ...token, ...JSON_OUTPUT)),
      outcomeOf(await offline('check', at('invoice.txt'), '--evidence', at('case.doubts'), ...JSON_OUTPUT)),
    ];
  };
  const waits = [0, 'provisional', null];
  t.deepEqual(await outcomes(), [waits, waits]);
  log.wait(9n * DAY - MINUTE);
  t.deepEqual(await outcomes(), [waits, waits]);
  log.wait(2n * MINUTE);
  const overdue = [6, 'provisional', 'unsettled'];
  t.deepEqual(await outcomes(), [overdue, overdue]);
});

test('a new proof file settles an early bracket, and so does published evidence beside an early proof', async (t) => {
  const { log, at, offline, token, saveEvidence } = invoiceStory(t);
  await saveEvidence();
  renameSync(at('invoice.txt.proof'), at('early.proof'));
  log.audits(2);
  await publishedEvidence(log);
  log.wait(10n * DAY);
  log.audits(1);
  await log.doubtsFile();
  const archive = await new ArchivedLog(log).exported(t);
  await offline('check', at('invoice.txt'), '--save-proof', '--data-dir', archive);
  const verify = (...names: readonly string[]) =>
    offline('cert', 'verify', ...names.map(at), ...token, ...JSON_OUTPUT);
  t.deepEqual(outcomeOf(await verify('case.bracket')), [6, 'provisional', 'unsettled']);
  t.deepEqual(outcomeOf(await verify('case.bracket', 'invoice.txt.proof')), [0, 'yes', null]);
  const files = ['genesis', 'case.bracket', 'invoice.tsr', 'invoice.txt.proof'].map((name) =>
    unnamed(readFileSync(at(name))),
  );
  t.like(answerNamed({ files, at: '' }, taiNs(log.cluster.now)), { judged: { answer: 'yes' } });

  writeFileSync(at('new.evidence'), await evidenceFileOf(log));
  t.deepEqual(outcomeOf(await verify('early.proof', 'new.evidence')), [0, 'yes', null]);
});

test('a reader is told to wait for a date only until that date', async (t) => {
  const { log, at, offline } = invoiceStory(t);
  log.audits(1);
  writeFileSync(at('early.evidence'), await publishedEvidence(log));
  log.stamp(at('.'), 'later');
  const advice = async (): Promise<readonly string[]> => {
    const unpublished = await offline('check', at('later.txt'), '--evidence', at('early.evidence'));
    const files = ['genesis', 'later.tsr', 'early.evidence'].map((name) => unnamed(readFileSync(at(name))));
    const now = taiNs(log.cluster.now);
    return [unpublished.out, presentAnswer(answerNamed({ files, at: '' }, now), now).title.en];
  };
  for (const text of await advice())
    t.regex(text, /Check again with newer evidence after 20\S+ \S+ UTC, or ask/);
  log.wait(5n * DAY);
  for (const text of await advice()) t.regex(text, /Check again with newer evidence, or ask/);
});

test('an early proof names its settlement only until that date', async (t) => {
  const { log, at, offline, saveEvidence } = invoiceStory(t);
  await saveEvidence();
  const check = async () => (await offline('check', at('invoice.txt'), '--save-proof')).out;
  t.regex(await check(), /Check again with newer evidence after 20[^]*save it again after 20/);
  log.wait(3n * DAY);
  t.regex(await check(), /Check again with newer evidence\.[^]*save it again when there is newer evidence/);
});

test('a token that is newer than its doubts file keeps exit code 0', async (t) => {
  const { log, folder, at, offline, token, saveEvidence } = invoiceStory(t);
  const minuteOld = await log.doubtsFile();
  log.wait(MINUTE);
  log.stamp(folder, 'invoice');
  await saveEvidence();
  writeFileSync(at('case.doubts'), minuteOld);
  const ran = await offline('cert', 'verify', at('case.bracket'), ...token, ...JSON_OUTPUT);
  t.like(ran.json(), { findings: { state: 'outdated' } });
  t.deepEqual(outcomeOf(ran), [0, 'provisional', null]);
});

test('the answer of a running cluster does not age against the clock of the reader, also beside old files', async (t) => {
  const { log, folder, at, token } = await settledStory(t);
  const { auditor } = await log.listen(t, folder);
  writeFileSync(at('invoice.txt.proof'), readFileSync(at('old.proof')));
  for (const args of [
    ['check', at('invoice.txt')],
    ['cert', 'get', ...token, '--out', at('live')],
  ]) {
    // The reader has the real clock, which TLS needs. The log ends in November 2026, more than a week earlier.
    const ran = await taactl([...args, ...auditor, ...JSON_OUTPUT]);
    t.deepEqual(outcomeOf(ran), [0, 'yes', null], args[0]);
  }
});

test('a kept pool goes on ageing, and refuses an invalid date', async (t) => {
  const scene = new RecordingScene().recorded().idle(3);
  const proof = encodeProofFile([{ token: scene.read, files: (await scene.fetch()).files }]);
  let now: Present = new Date(Number(scene.tsa.cluster.now / NS_PER_MS));
  const pool = new PooledEvidence(scene.tsa.trust, nodeVerifier, () => now);
  pool.add(proof);
  t.like(askPool(pool, scene.read), { answer: 'yes', overdue: undefined });
  now = taiNs(scene.tsa.cluster.now + 8n * DAY);
  t.like(askPool(pool, scene.read), { answer: 'provisional', overdue: 'oldDoubts', askAgainAt: undefined });
  now = new Date('not a date');
  t.throws(() => askPool(pool, scene.read), { instanceOf: RangeError });
});

/** The answer of the library, some time after the log's last record. */
function judgedAfter(time: bigint, { tsa, token }: Scene, files: readonly Uint8Array[]) {
  return askAudits(files, { token }, tsa.trust, nodeVerifier, [], taiNs(tsa.cluster.now + time));
}

test('the old doubts of one partner make the answer of a group overdue', async (t) => {
  const scene = new Scene();
  const partner = scene.partner();
  scene.pass(-30, 30).idle(3);
  const ofPartner = await partner.doubtsFile();
  const { bracket, supplement, others } = await scene.fetch();
  const records = [bracket, supplement, others[0]?.bracket, others[0]?.supplement].filter(
    (file) => file != null,
  );
  scene.idle(8);
  const own = await scene.tsa.doubtsFile();
  t.like(judgedAfter(0n, scene, [...records, own]), { answer: 'provisional', overdue: 'noDoubts' });
  t.like(judgedAfter(0n, scene, [...records, own, ofPartner]), {
    answer: 'provisional',
    overdue: 'oldDoubts',
    formerly: { answer: 'yes' },
  });
  t.like(judgedAfter(0n, scene, [...records, own, await partner.doubtsFile()]), { answer: 'yes' });
});

test('an overdue answer claims no former Yes for evidence that was never final', async (t) => {
  const scene = new Scene().pass(-30, 30);
  const early = await scene.tsa.doubtsFile();
  const { files } = await scene.idle(3).fetch();
  const judged = judgedAfter(8n * DAY, scene, [...files.filter((file) => !isDoubtsFile(file)), early]);
  t.like(judged, { overdue: 'oldDoubts', formerly: { answer: 'provisional' } });
  t.regex(summaryOf(judged).reason.en, /^the evidence is genuine, and on .* the answer was "Provisional"/);
});

test('the final evidence of a closed TAA never gets overdue, unlike an early bracket beside its final doubts', async (t) => {
  const scene = new RecordingScene(11).recorded();
  const early = (await scene.fetch()).files;
  await close(scene.idle(3).tsa);
  const years = 3_653n * DAY;
  t.like(judgedAfter(years, scene, (await scene.fetch()).files), { answer: 'yes', overdue: undefined });
  t.like(judgedAfter(years, scene, [...early, await scene.tsa.doubtsFile()]), { overdue: 'unsettled' });
});
