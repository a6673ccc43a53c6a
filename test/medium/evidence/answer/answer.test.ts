/** Tests the answer about a moment or a certificate: the evidence that a Yes needs, and every condition that prevents a Yes. */

import { readFileSync } from 'node:fs';
import test from 'ava';
import { knowsMore } from '#operations/auditor/evidence/source.js';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { decode, encode, type CborMap } from '#base/cbor.js';
import { readInstant } from '#platform/files/written-instant.js';
import { generateKey } from '#platform/pki/signer.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { taiNs } from '#base/time/types.js';
import { parseTypedMoment, utcMomentOf } from '#evidence/moment/question/leap-seconds.js';
import { decodeDoubtsFile, encodeDoubtsFile } from '#evidence/doubts/file.js';
import {
  decodeBracket,
  encodeBracket,
  nodeVerifier,
  trustOfGenesis,
  verifyCertificateBundle,
  verifyGenesis,
} from '#verifier/index.js';
import { hasGap } from '#evidence/moment/evidence.js';
import { answerOfRefusal } from '#evidence/moment/rules/answer.js';
import { describeMoment } from '#evidence/messages/answers.js';
import type { Asked, JudgedMoment } from '#evidence/moment/index.js';
import { clusterId, runOf, S } from '../../../support/state-machine/cluster.js';
import {
  audited,
  bracketOf,
  made,
  reportClockFault,
  SINCE,
  thefts,
  token,
  withCertificateLife,
} from '../../../support/evidence/stories/answer-stories.js';
import { AuditedDevice, DAY, instant, LEASE } from '../../../support/evidence/audited-device.js';
import { fixture } from '../../../support/evidence/fixtures.js';
import { judgeFetched } from '../../../support/evidence/judge-fetched.js';
import { makeToken } from '../../../support/evidence/token-maker.js';
import { withDoubt } from '../../../support/evidence/with-doubt.js';
import { askCertificate, askAudits } from '../../../support/evidence/asking.js';
import { bracketFromLog } from '../../../support/operations/auditor/bracket-from-log.js';

const FAILS = 700_000_000n;

function judge(tsa: AuditedDevice, files: readonly Uint8Array[], asked: Asked = { token }): JudgedMoment {
  const judged = askAudits(files, asked, tsa.trust, nodeVerifier);
  if (!judged.ok) throw new Error(judged.message);
  return judged;
}

/** By all that the cluster gives for that moment now. */
async function answerAt(tsa: AuditedDevice, time: bigint): Promise<JudgedMoment> {
  const files = [await bracketOf(tsa, instant(time).at), await tsa.doubtsFile()];
  return judgeFetched(files, instant(time), tsa.trust) as JudgedMoment;
}

function certificateAnswer(tsa: AuditedDevice, receipt: Uint8Array, doubts: readonly Uint8Array[]) {
  const audit = verifyCertificateBundle(null, receipt, tsa.trust, nodeVerifier);
  if (!audit.ok) throw new Error(audit.message);
  return askCertificate(audit, doubts, tsa.trust, nodeVerifier);
}

test('yes takes both audits, the settlement and doubts that are dated after the moment', async (t) => {
  const tsa = new AuditedDevice();
  const early = await tsa.doubtsFile();
  let unsettled = Promise.resolve<Uint8Array>(new Uint8Array(0));
  audited(tsa, () => void (unsettled = bracketOf(tsa)));
  const bracket = await bracketOf(tsa);
  const doubts = await tsa.doubtsFile();
  const now = tsa.cluster.now - (tsa.cluster.now % S);
  t.like(judge(tsa, [doubts, bracket]), { answer: 'yes', covered: true, knownAt: now });
  t.is(withDoubt(bracket, doubts, { token }, tsa.trust), bracket, 'without a doubt it stays as it was');
  const lacks = (files: readonly Uint8Array[], asked?: Asked) => {
    const { answer, covered, missing, doubts } = judge(tsa, files, asked);
    t.deepEqual([answer, covered], ['provisional', true]);
    return [...missing, doubts.state];
  };
  t.deepEqual(lacks([bracket]), ['doubts', 'missing']);
  t.deepEqual(lacks([bracket, early]), ['doubts', 'outdated']);
  t.deepEqual(lacks([await unsettled, doubts]), ['settlement', 'current']);
  const first = await receiptFromLog(tsa.log(), tsa.device, 1);
  t.deepEqual(lacks([first, doubts], { at: made }), ['nextAudit', 'settlement', 'current']);
  t.like(certificateAnswer(tsa, first, [doubts]), { answer: 'yes' });
  t.like(certificateAnswer(tsa, first, []), { answer: 'provisional', missing: ['doubts'] });
  t.like(certificateAnswer(tsa, first, [early]), { answer: 'provisional', missing: ['doubts'] });
});

for (const [cause, steal] of Object.entries(thefts))
  test(`evidence is in doubt once its ${cause} has been reported stolen`, async (t) => {
    const tsa = audited(new AuditedDevice());
    const old = await bracketOf(tsa);
    const receipt = await receiptFromLog(tsa.log(), tsa.device, 1);
    const before = await tsa.doubtsFile();
    tsa.wait(DAY);
    steal(tsa);
    const doubts = await tsa.doubtsFile();
    const inDoubt = { answer: 'inDoubt', covered: false, doubts: { inForce: [{ cause, since: SINCE }] } };
    t.like(judge(tsa, [old, doubts]), inDoubt, 'a bracket from before the report');
    t.like(judge(tsa, [doubts, old, before]), inDoubt, 'the newer file counts');
    t.like(certificateAnswer(tsa, receipt, [doubts]), cause === 'unitKey' ? { answer: 'yes' } : inDoubt);
    const fresh = withDoubt(await bracketOf(tsa), doubts, { token }, tsa.trust);
    t.like(judge(tsa, [fresh]), inDoubt, 'a new bracket alone');
    t.like(judge(tsa, [fresh, before]), inDoubt, 'also beside an older file');
    t.regex(
      describeMoment(judge(tsa, [fresh])).title.en,
      /^In doubt: the .*key .* was reported stolen on 2026-12-26 00:08:06 UTC, as of 2026-12-23 00:05:26 UTC\.$/,
    );
    t.false(describeMoment(judge(tsa, [fresh])).lines.some(({ tone }) => tone === 'good'));
  });

test('a theft after the moment leaves it alone, and a faulty clock concerns only its own certificates', async (t) => {
  for (const steal of [thefts.deviceKey, thefts.nodeKey]) {
    const tsa = audited(new AuditedDevice());
    steal(tsa, taiNs(made.latest + DAY));
    t.like(judge(tsa, [await bracketOf(tsa), await tsa.doubtsFile()]), { answer: 'yes' });
  }
  for (const [node, answer] of [
    ['n1', 'inDoubt'],
    ['n2', 'yes'],
  ] as const) {
    const tsa = audited(new AuditedDevice(), (story) => reportClockFault(story, node));
    t.like(await answerAt(tsa, made.earliest), { answer }, node);
  }
});

test('taking the doubt out of a bracket or out of its list never gives yes', async (t) => {
  const tsa = audited(new AuditedDevice());
  const clean = decodeDoubtsFile(await tsa.doubtsFile());
  thefts.unitKey(tsa);
  const doubts = await tsa.doubtsFile();
  const bracket = withDoubt(await bracketOf(tsa), doubts, { token }, tsa.trust);
  const held = decodeBracket(bracket);
  t.deepEqual(encodeBracket(held), bracket);
  t.like(judge(tsa, [encodeBracket({ ...held, doubts: undefined })]), { answer: 'provisional' });
  const refusal = (...files: readonly Uint8Array[]) => askAudits(files, { token }, tsa.trust, nodeVerifier);
  const fields = decode(bracket) as CborMap;
  for (const changed of [
    new Map([...fields, ['v', 1]]),
    new Map([...fields].filter(([key]) => key !== 'doubts')),
  ])
    t.like(refusal(encode(changed)), { codes: ['RECEIPT_UNREADABLE'] });
  const file = decodeDoubtsFile(doubts);
  for (const own of [clean.own, file.common])
    t.like(refusal(encodeBracket({ ...held, doubts: encodeDoubtsFile({ ...file, own }) })), {
      codes: ['DOUBTS_ALTERED'],
    });
  t.is(answerOfRefusal(['DOUBTS_ALTERED']), 'altered');
  const identity = `taa://${clusterId}/client/other`;
  const spki = new AuditedDevice().key.spki;
  tsa.order({ command: 'registerClient', subscriber: 's-2', identity, spki, policy: {}, details: null });
  const other = await tsa.doubtsFile(tsa.cluster.stateMachine.deviceByIdentity(identity)?.id);
  const withOthers = [await bracketOf(tsa), other];
  t.like(judge(tsa, withOthers), { answer: 'provisional', doubts: { state: 'missing' } });
  t.like(askAudits(withOthers, { at: made }, tsa.trust, nodeVerifier), {
    codes: ['DOUBTS_OF_ANOTHER_DEVICE'],
  });
  for (let at = 0; at < bracket.length; at += 307) {
    const judged = refusal(bracket.with(at, (bracket[at] ?? 0) ^ 1));
    t.false(judged.ok && judged.covered, `byte ${at}`);
  }
});

test('a doubts file from before a theft that the bracket itself shows is outdated', async (t) => {
  const tsa = new AuditedDevice();
  const first = tsa.audit();
  tsa.wait(60n * S);
  tsa.audit();
  const before = await tsa.doubtsFile();
  thefts.deviceKey(tsa, taiNs(first));
  const asked = instant(first + 10n * S);
  t.like(judge(tsa, [await bracketOf(tsa, asked.at), before], asked), { doubts: { state: 'outdated' } });
  for (const doubts of [[], [before]])
    t.like(judge(tsa, [await bracketOf(tsa, asked.at), ...doubts], asked), {
      answer: 'notShown',
      unexplained: 'deviceKey',
    });
});

test('a recovery does not cancel a doubt that it lost, and the abandoned one of two recoveries does not count', async (t) => {
  const tsa = audited(new AuditedDevice());
  const bracket = await bracketOf(tsa);
  const restore = tsa.backup();
  thefts.unitKey(tsa);
  const lost = await tsa.doubtsFile();
  restore();
  tsa.recover(3600n * S);
  for (let i = 0; i < 5; i++) tsa.audit();
  const stale = await tsa.doubtsFile();
  restore();
  tsa.recover(DAY);
  const fresh = await tsa.doubtsFile();
  t.like(judge(tsa, [bracket, fresh]), { answer: 'yes' });
  t.like(judge(tsa, [withDoubt(bracket, lost, { token }, tsa.trust), fresh]), { answer: 'inDoubt' });
  t.true(knowsMore(lost, fresh, tsa.genesisFile));
  t.false(knowsMore(stale, fresh, tsa.genesisFile));
  t.is(judge(tsa, [bracket, fresh, stale]).knownAt, judge(tsa, [bracket, fresh]).knownAt);
  thefts.unitKey(tsa);
  const doubt = tsa.cluster.stateMachine.doubts().doubts.at(-1)?.id ?? 0;
  tsa.order({ command: 'withdrawDoubt', doubt, reason: 'it was found in the safe' });
  t.like(judge(tsa, [bracket, lost, await tsa.doubtsFile()]), { answer: 'yes' });
});

test('a doubt that was withdrawn or moved away gives yes again, and is still shown', async (t) => {
  const tsa = audited(new AuditedDevice());
  thefts.deviceKey(tsa);
  const bracket = withDoubt(await bracketOf(tsa), await tsa.doubtsFile(), { token }, tsa.trust);
  const doubt = judge(tsa, [bracket]).doubts.inForce[0]?.id ?? 0;
  const said = async (): Promise<string> => {
    const judged = judge(tsa, [bracket, await tsa.doubtsFile()]);
    t.like(judged, { answer: 'yes', doubts: { lifted: [{ id: doubt }] } });
    return describeMoment(judged).lines.find(({ field }) => field === 'former doubt')?.text.en ?? '';
  };
  const until = taiNs(tsa.cluster.now);
  tsa.order({ command: 'correctDoubt', doubt, since: taiNs(made.latest + DAY), until, reason: 'a typo' });
  t.regex(await said(), /corrected the period .* first reported as from 2026-12-23 00:05:26 UTC/);
  tsa.order({ command: 'withdrawDoubt', doubt, reason: 'it was found in the safe' });
  t.regex(await said(), /withdrew this doubt/);
});

test('doubts from before version 7 are unknown until they are entered', async (t) => {
  const tsa = audited(new AuditedDevice(6));
  for (const { id } of tsa.genesis.members)
    tsa.cluster.propose(id, { kind: 'nodeStarted', run: runOf(id), version: '1', supports: 7 });
  tsa.order({ command: 'raiseVersion', version: 7 });
  t.like(await answerAt(tsa, made.earliest), { answer: 'provisional', doubts: { state: 'unknown' } });
  tsa.order({ command: 'enterDoubts', doubts: [], logSize: tsa.cluster.leaves.length });
  t.like(await answerAt(tsa, made.earliest), { answer: 'yes' });
});

test('at version 7, the bracket of an earlier moment gives no yes for a token after a failed audit', async (t) => {
  const tsa = new AuditedDevice(7);
  const first = tsa.audit();
  tsa.wait(60n * S);
  const second = tsa.audit();
  const earlier = await bracketOf(tsa, instant(first + S).at);
  tsa.wait(30n * S);
  tsa.audit(FAILS);
  tsa.wait(3n * DAY);
  const asked = instant(second + 60n * S);
  const chosen = judge(tsa, [earlier, await tsa.doubtsFile()], asked);
  t.like(chosen, { answer: 'provisional', missing: ['nextAudit', 'settlement'] });
  t.like(describeMoment(chosen), { tone: 'doubt' });
  t.regex(
    describeMoment(chosen).title.en,
    /^Provisional: .* but the next audit and evidence from two days later are missing\. Check again .* after /,
  );
  t.like(await answerAt(tsa, asked.at.earliest), { answer: 'no', failure: { sequence: 3 } });
});

test('at version 7, two passes 5.6 days apart do not vouch for the time after the first certificate ended', async (t) => {
  const tsa = new AuditedDevice(7);
  const first = tsa.audit();
  tsa.wait((56n * DAY) / 10n);
  tsa.audit();
  t.like(await answerAt(tsa, first + DAY - S), { clock: { vouched: true, by: 'bracket' } });
  for (const after of [DAY, 3n * DAY])
    t.like(await answerAt(tsa, first + after), {
      answer: 'no',
      clock: { vouched: false, because: 'CERTIFICATE_ENDED' },
    });
  const short = new AuditedDevice(7);
  withCertificateLife(short, LEASE / 2n);
  const measured = short.audit();
  t.like(await answerAt(short, measured + LEASE - S), { answer: 'notShown', clock: { vouched: false } });
});

test('leaving audits out gives "not shown", never a no that the log contradicts', async (t) => {
  const tsa = new AuditedDevice();
  const first = tsa.audit();
  for (let i = 0; i < 5; i++) {
    tsa.wait(100n * S);
    tsa.audit();
  }
  const receipts = [
    await receiptFromLog(tsa.log(), tsa.device, 1),
    await receiptFromLog(tsa.log(), tsa.device, 6),
  ];
  for (const files of [receipts, receipts.slice(0, 1)])
    t.like(judge(tsa, files, instant(first + 250n * S)), { answer: 'notShown', covered: false });
});

test('only a wrong signature is "altered"; an algorithm that is not judged is "not shown"', async (t) => {
  const tsa = audited(new AuditedDevice());
  const files = [await bracketOf(tsa), await tsa.doubtsFile()];
  const answer = (other: Uint8Array) => judge(tsa, files, { token: other }).answer;
  t.is(answer(token.with(token.length - 1, (token.at(-1) ?? 0) ^ 1)), 'altered');
  t.is(answer(makeToken(generateKey('ecdsa-p256'))), 'notShown');
  t.is(answer(makeToken(generateKey('ecdsa-p256'), { hash: 'sha1' })), 'notShown');
  t.deepEqual([['TOKEN_ALTERED'], ['NOT_IN_LOG'], ['TOKEN_UNREADABLE'], ['OTHER_LOG']].map(answerOfRefusal), [
    'altered',
    'altered',
    'notShown',
    null,
  ]);
});

test('a recovery puts the lost period in doubt, and is the only place where the numbers of audits jump', async (t) => {
  const tsa = new AuditedDevice();
  const first = tsa.audit();
  tsa.wait(60n * S);
  tsa.audit();
  tsa.wait(10n * S);
  const lost = tsa.cluster.now;
  const stale = await tsa.doubtsFile();
  tsa.recover(3600n * S);
  tsa.wait(10n * S);
  const again = tsa.audit();
  tsa.wait(60n * S);
  tsa.audit();
  tsa.wait(3n * DAY);
  tsa.audit();
  const beyond = await answerAt(tsa, lost + 600n * S);
  t.like(beyond, {
    answer: 'inDoubt',
    clock: { because: 'RECOVERY_BETWEEN' },
    before: { statement: { sequence: 2 } },
  });
  t.true((beyond.after?.statement.sequence ?? 0) > 1_000_000);
  t.like(await answerAt(tsa, lost + 10n * S), { answer: 'inDoubt', clock: { by: 'lease' } });
  for (const time of [first + 10n * S, again + 10n * S]) t.like(await answerAt(tsa, time), { answer: 'yes' });
  const asked = instant(first + 10n * S);
  t.like(judge(tsa, [await bracketOf(tsa, asked.at), stale], asked), { doubts: { state: 'outdated' } });
  const leased = instant(lost + 10n * S);
  t.like(judge(tsa, [await bracketOf(tsa, leased.at)], leased), {
    answer: 'notShown',
    unexplained: 'recovery',
  });
  const audit = (sequence: number, leaf: number, recoveries: number) => ({ sequence, leaf, recoveries });
  t.false(hasGap([audit(1, 10, 0), audit(4, 13, 0), audit(9_000, 20, 1)]));
  t.true(hasGap([audit(1, 10, 0), audit(5, 13, 0)]));
  t.true(hasGap([audit(9_000, 20, 1), audit(12_000, 25, 1)]));
});

/** Audited every second around the end of 2026, where only the cluster knows of a leap second, if there is one. */
function aroundNewYear(inserted: boolean) {
  const tsa = new AuditedDevice();
  const midnight = readInstant('2027-01-01', builtinLeapTable);
  tsa.wait(midnight - 10n * S + S / 10n - tsa.cluster.now);
  for (let second = -10; second < 40; second++) {
    if (inserted && second === 1) tsa.taiMinusUtc = 38;
    if (second !== 0) tsa.audit();
    tsa.wait(S);
  }
  const ask = async (text: string) => {
    const asked = parseTypedMoment(text, (written) => readInstant(written, builtinLeapTable));
    const bracket = await bracketFromLog(tsa.log(), tsa.device, utcMomentOf(asked.atUtc, asked.isLeapSecond));
    return askAudits([bracket], asked, tsa.trust, nodeVerifier);
  };
  return { midnight, ask };
}

test('a bracket knows a leap second that only the cluster knew, and answers for 23:59:60', async (t) => {
  const { midnight, ask } = aroundNewYear(true);
  for (const [text, tenths, shown = text] of [
    ['2026-12-31 23:59:58.5 UTC', -15n],
    ['2026-12-31 23:59:60.5 UTC', 5n],
    ['2027-01-01 08:59:60.5 JST', 5n, '2026-12-31 23:59:60.5 UTC'],
    ['2027-01-01 00:00:00.2 UTC', 12n],
    ['2027-01-01 00:00:20.5 UTC', 215n],
    ['2027-01-01 00:00:31 UTC', 320n],
  ] as const) {
    const judged = await ask(text);
    const time = midnight + (tenths * S) / 10n;
    t.like(judged, { moment: { earliest: time, latest: time }, clock: { by: 'bracket' } }, text);
    t.is(judged.ok && describeMoment(judged).lines[0]?.text.en, shown);
  }
  t.like(await aroundNewYear(false).ask('2026-12-31T23:59:60.5Z'), { codes: ['NO_SUCH_SECOND'] });
  await t.throwsAsync(ask('2026-12-30T23:59:60Z'), { message: /does not exist/ });
});

test('the golden doubts file and the golden bracket with a doubt verify for ever', (t) => {
  const golden = (name: string) => new Uint8Array(readFileSync(fixture(`formats/${name}.cbor`)));
  const trust = trustOfGenesis(verifyGenesis(golden('doubts-genesis'), nodeVerifier).genesis);
  const bracket = golden('bracket-doubted');
  const doubts = golden('doubts');
  t.deepEqual(encodeBracket(decodeBracket(bracket)), bracket);
  t.deepEqual(encodeDoubtsFile(decodeDoubtsFile(doubts)), doubts);
  t.like(askAudits([bracket], { at: made }, trust, nodeVerifier), { answer: 'inDoubt' });
  t.like(askAudits([bracket, doubts], { at: made }, trust, nodeVerifier), {
    answer: 'yes',
    doubts: { lifted: [{ cause: 'unitKey', since: SINCE, amendment: { kind: 'withdrawn' } }] },
  });
});
