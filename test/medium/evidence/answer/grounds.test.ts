/** Tests that an answer names its basis and its open questions, whether the evidence is a bracket or a coverage statement. */

import test from 'ava';
import { taiNs } from '#base/time/types.js';
import { encodeProofFile, nodeVerifier, readTimeStampToken } from '#verifier/index.js';
import { verifyCoverage } from '#operations/auditor/coverage/verify.js';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { openMomentFile } from '#evidence/moment/files.js';
import { describeMoment } from '#evidence/messages/answers.js';
import { PooledEvidence } from '#evidence/proof/pool.js';
import type { Asked, JudgedMoment } from '#evidence/moment/index.js';
import { MS, S } from '../../../support/state-machine/cluster.js';
import { made, thefts, unitKey } from '../../../support/evidence/stories/answer-stories.js';
import { AuditedDevice, DAY } from '../../../support/evidence/audited-device.js';
import { optIn, publishedEvidence } from '../../../support/evidence/coverage.js';
import {
  basisStories,
  confirmedStories,
  filesAroundSettlement,
  filesWithFormerPartner,
  GATE,
  NO_GATE,
  RecordingScene,
  recordStories,
  settledScene,
} from '../../../support/evidence/stories/recording-stories.js';
import { inBer } from '../../../support/evidence/token-maker.js';
import { Scene, stop } from '../../../support/evidence/stories/token-stories.js';
import { askAudits, summaryOf, askPool, type Worded } from '../../../support/evidence/asking.js';

function judge(
  { tsa, token }: RecordingScene,
  files: readonly Uint8Array[],
  asked: Asked = { token },
): JudgedMoment {
  const judged = askAudits(files, asked, tsa.trust, nodeVerifier);
  if (!judged.ok) throw new Error(judged.message);
  return judged;
}

async function byStatements(scene: RecordingScene, ...further: Uint8Array[]): Promise<Worded | null> {
  const files = [await publishedEvidence(scene.tsa), ...(await scene.lists()), ...further];
  return askPool(
    new PooledEvidence(scene.tsa.trust, nodeVerifier, taiNs(scene.tsa.cluster.now)),
    scene.read,
    files,
  );
}

const lineOf = (judged: JudgedMoment, name: string): string =>
  describeMoment(judged).lines.find(({ field }) => field === name)?.text.en ?? '';

for (const [title, [answer, basis, reason, tell]] of Object.entries({ ...basisStories, ...recordStories }))
  test(`brackets and statements give ${answer} with the basis ${basis} if ${title}`, async (t) => {
    const scene = settledScene(tell);
    const judged = judge(scene, await scene.files());
    t.like(judged, { answer, basis });
    const fetched = judge(scene, (await scene.fetch()).files);
    t.like(fetched, { answer, basis });
    t.regex(describeMoment(fetched).title.en, reason, 'with the lists that cert get fetches');
    t.regex(describeMoment(judged).title.en, reason);
    for (const verdict of [summaryOf(judged), await byStatements(scene)]) {
      t.like(verdict, { answer, basis: basis ?? undefined });
      t.regex(verdict?.reason.en ?? '', reason);
    }
  });

for (const [title, [answer, basis, reason, tell, isPublished]] of Object.entries(confirmedStories))
  test(`a recorded token gets ${answer} from the log, from a proof and from statements if ${title}`, async (t) => {
    const scene = settledScene(tell, 11);
    for (const { device } of scene.hosts) {
      const judged = judge(scene, (await scene.fetch(device)).files);
      t.like(judged, { answer, basis });
      t.regex(describeMoment(judged).title.en, reason);
    }
    const proof = encodeProofFile([{ token: scene.read, files: (await scene.fetch()).files }]);
    t.like(await byStatements(scene), { answer: isPublished === false ? 'notShown' : answer });
    const withProof = await byStatements(scene, proof);
    t.like(withProof, { answer, basis: basis ?? undefined });
    t.regex(withProof?.reason.en ?? '', reason);
  });

test('a recorded token needs no evidence of the partner, but its files include that for older verifiers', async (t) => {
  const scene = new RecordingScene(11);
  const partner = scene.partner();
  const { files, others } = await scene.recorded().idle(3).fetch();
  t.like(others, [{ source: { device: partner.device } }]);
  const own = files.filter((file) => openMomentFile(file).device === scene.device);
  t.like(judge(scene, own), { answer: 'yes', group: [], partners: [partner.device] });
});

test('a mark in a list from before version 11 confirms nothing', async (t) => {
  const [, , , tell] = confirmedStories['it is confirmed, and the next audit failed'] ?? [];
  for (const [version, answer] of [
    [10, 'inDoubt'],
    [11, 'yes'],
  ] as const) {
    const scene = settledScene((early) => tell?.(early), version);
    t.like(judge(scene, await scene.files()), { answer });
  }
});

test('the Yes for a confirmed token claims a time between request and answer, and not a right clock', async (t) => {
  const scene = new RecordingScene(11).recording().pass(-30);
  scene.at(10).recordTokens([scene.token], 'confirmed');
  const judged = judge(scene, await scene.pass(30).idle(3).files());
  const verdict = summaryOf(judged);
  t.like(verdict, { answer: 'yes', isConfirmed: true });
  for (const { en } of [describeMoment(judged).title, verdict.reason]) t.notRegex(en, /vouched/);
  t.regex(lineOf(judged, 'basis'), /between the request and the answer, give or take/);
});

test('a settled bracket gives no final Yes with a doubts file from before the settlement', async (t) => {
  const scene = new RecordingScene(11);
  const { brackets, early, inTime } = await filesAroundSettlement(scene);
  const judged = judge(scene, [...brackets, ...early]);
  t.like(judged, { answer: 'provisional', missing: ['doubts'] });
  t.regex(lineOf(judged, 'missing'), /from less than two days after the moment/);
  for (const host of [0, 1])
    t.like(judge(scene, [...brackets, ...early, ...inTime.toSpliced(host, 1)]), { answer: 'provisional' });
  t.like(judge(scene, [...brackets, ...inTime]), { answer: 'yes' });
});

test('the files of a former partner do not keep a token from its answer', async (t) => {
  const scene = new RecordingScene(11);
  t.like(judge(scene, await filesWithFormerPartner(scene)), { answer: 'yes', device: scene.device });
});

test('leaving out the audits of a program without the gate gives no stronger basis', async (t) => {
  const scene = new RecordingScene();
  for (const [time, report] of [
    [-60, GATE],
    [-20, NO_GATE],
    [20, GATE],
  ] as const) {
    scene.at(time).restartProgram();
    scene.tsa.interlock = report;
    scene.pass(time);
  }
  const receipts = await Promise.all(
    [1, 3].map((audit) => receiptFromLog(scene.tsa.log(), scene.device, audit)),
  );
  t.like(judge(scene, receipts, { at: made }), { covered: true, basis: 'unknown' });
});

test('a statement has the weakest basis for the rest of a day with too many changes', async (t) => {
  const scene = settledScene((early) => {
    for (let i = 0; i < 30; i++) {
      early.tsa.interlock = i % 3 === 0 ? NO_GATE : GATE;
      early.pass(5 * i - 200);
    }
    early.pass(-30, 30);
  });
  t.like(await byStatements(scene), { answer: 'yes', basis: 'hostClock' });
});

test('a new token is not shown until it is recorded, and its row says when to ask again', async (t) => {
  const scene = new RecordingScene().unrecorded();
  const before = summaryOf(judge(scene, await scene.files()));
  t.like(before, { answer: 'notShown', askAgainAt: made.earliest + 300n * S });
  t.regex(
    before.reason.en,
    /may still be on its way; check again with evidence from 2026-12-23 00:11:26 UTC or later/,
  );
  t.notRegex(before.reason.en, /ask the TSA/);
  t.notRegex(
    JSON.stringify(describeMoment(judge(scene, await scene.files()))),
    /not on record(?! yet)|outside the TSA/,
  );
  scene.at(40).recordTokens([scene.token]);
  t.like(summaryOf(judge(scene, await scene.files())), {
    answer: 'provisional',
    basis: 'recorded',
    recordedAt: made.earliest + 40n * S,
    askAgainAt: made.earliest + 2n * S + 2n * DAY,
  });
});

test('a row advises asking the TSA or adding its list only where that can change the answer', async (t) => {
  const stepsOf = (scene: RecordingScene, files: readonly Uint8Array[]) =>
    summaryOf(judge(scene, files))
      .reason.en.match(/ask the TSA whether|add the TSA's list/gi)
      ?.join()
      .toLowerCase() ?? '';
  const stories: readonly (readonly [string, (scene: RecordingScene) => unknown, boolean])[] = [
    ['not shown', (scene) => scene.unrecorded(), true],
    ['in doubt', (scene) => scene.unrecorded().reportStolenUnit(), true],
    ['no', (scene) => stop(scene.recording().pass(-30).at(-20)), false],
  ];
  for (const [answer, tell, isOpen] of stories) {
    const scene = settledScene(tell);
    t.is(stepsOf(scene, await scene.files()), isOpen ? 'ask the tsa whether' : '', answer);
    t.is(stepsOf(scene, await scene.withoutLists()), isOpen ? "add the tsa's list" : '', answer);
  }
});

for (const [lease, passes, isInPart] of [
  ['covers the whole moment', [-30, 30], false],
  ['ends within the moment', [-179], true],
  ['begins within the moment', [-1], true],
] as const)
  test(`the Yes for a confirmed token claims a permission ${isInPart ? 'in part' : 'throughout'} if the lease ${lease}`, async (t) => {
    const scene = new RecordingScene().recording().pass(passes[0]);
    scene.at(10).recordTokens([scene.token], 'confirmed');
    const judged = judge(
      scene,
      await scene
        .pass(...passes.slice(1))
        .idle(3)
        .files(),
    );
    t.is(judged.answer, 'yes');
    t.is(JSON.stringify(describeMoment(judged)).includes('to issue in a part of the moment'), isInPart);
  });

test('a record holds for every encoding of its token', async (t) => {
  const scene = new RecordingScene().recorded();
  t.like(judge(scene, await scene.files(), { token: inBer(scene.token, 'indefinite') }), {
    basis: 'recorded',
  });
});

test('without the list of one host, the answer says that the list is not given, and never "not on record"', async (t) => {
  const scene = new RecordingScene();
  scene.partner();
  const files = await scene.unrecorded().idle(3).withoutLists();
  for (const lists of [[], await scene.lists([scene.tsa])])
    t.regex(
      describeMoment(judge(scene, [...files, ...lists])).title.en,
      /^Not shown: the list .* is not given/,
    );
});

test('a recorded token of a stolen unit names the theft, and is in doubt without its list', async (t) => {
  const scene = new RecordingScene().recorded().reportStolenUnit().idle(3);
  const judged = judge(scene, await scene.files());
  t.regex(lineOf(judged, 'stolen unit'), /reported stolen.*not backdated/);
  t.is(lineOf(judged, 'doubts'), '');
  t.regex(
    describeMoment(judge(scene, await scene.withoutLists())).title.en,
    /^In doubt: .*The list .* is not given/,
  );
});

test('an answer about a time names the units that were stolen later, and the partners', async (t) => {
  const scene = new RecordingScene();
  const partner = scene.partner();
  thefts.unitKey(scene.pass(-30, 30).idle(3).tsa, taiNs(made.latest + DAY));
  const { bracket, supplement } = await scene.fetch();
  const judged = judge(scene, [bracket, supplement ?? [], await scene.tsa.doubtsFile()].flat(), { at: made });
  t.like(judged, { answer: 'yes', partners: [partner.device], stolenUnits: [{ cause: 'unitKey' }] });
  t.regex(lineOf(judged, 'stolen unit'), /does not hold for tokens of that key/);
  t.true(lineOf(judged, 'partners').includes(partner.device));
  t.is(lineOf(judged, 'doubts'), '', 'it does not say that no stolen key concerns it');
});

test('at version 9, a proposed doubt gives In doubt and awaits a decision, unless a doubt in force applies too', async (t) => {
  const scene = new RecordingScene(9).pass(-30, 30).idle(1);
  const { tsa } = scene;
  // Only the last twelve hours of such a report come into force by themselves.
  tsa.sendReport({
    report: 'tokenFault',
    at: tsa.cluster.now,
    from: made.earliest - S,
    until: tsa.cluster.now,
    offset: S,
  });
  const verdicts = async () => [summaryOf(judge(scene, await scene.files())), await byStatements(scene)];
  for (const verdict of await verdicts()) {
    t.like(verdict, { answer: 'inDoubt', awaitsDecision: true });
    t.regex(verdict?.reason.en ?? '', /; the doubt awaits a decision/);
  }
  thefts.unitKey(tsa);
  for (const verdict of await verdicts()) {
    t.like(verdict, { answer: 'inDoubt', awaitsDecision: undefined });
    t.regex(verdict?.reason.en ?? '', /reported stolen/);
  }
});

for (const [offset, accuracyMs, says] of [
  [280n, 10, /stated accuracy of ±10.ms is disproved/],
  [-280n, 10, /is disproved/],
  [280n, undefined, /states no accuracy/],
  [8n, 10, /^$/],
  [280n, 400, /^$/],
] as const)
  test(`the moment holds the true time of a token with an accuracy of ${accuracyMs} ms from a clock that is off by ${offset} ms`, async (t) => {
    const scene = new RecordingScene().signWith(unitKey, {
      genTime: '20261223000626.001Z',
      accuracySeconds: undefined,
      accuracyMs,
    });
    for (const time of [-30, 30]) scene.at(time).audit(offset * MS);
    const judged = judge(scene, await scene.idle(3).files());
    const trueTime = made.earliest + MS - offset * MS;
    t.is(judged.answer, 'yes');
    t.true(judged.moment.earliest <= trueTime && trueTime <= judged.moment.latest);
    t.regex(lineOf(judged, 'accuracy'), says);
    for (const { en } of [describeMoment(judged).title, summaryOf(judged).reason])
      t.is(/the stated accuracy is disproved/i.test(en), says.source.includes('disproved'));
  });

for (const [version, offset, accuracyMs, remark] of [
  [9, 280n, 100, 'disproved by an audit of that day'],
  [9, -30n, 10, 'disproved by an audit of that day'],
  [9, 280n, 250, 'not checked'],
  [9, 280n, 500, undefined],
  [9, 280n, undefined, undefined],
  [9, 8n, 10, undefined],
  [8, 280n, 10, 'not checked'],
] as const)
  test(`by a statement of version ${version}, an accuracy of ${accuracyMs} ms with an error of ${offset} ms is ${remark ?? 'not remarked on'}`, async (t) => {
    const scene = new Scene(new AuditedDevice(version)).signWith(unitKey, {
      accuracySeconds: undefined,
      accuracyMs,
    });
    const { tsa } = scene;
    const token = readTimeStampToken(scene.token);
    optIn(tsa);
    for (const time of [-90, -30, 30, 90, 150]) scene.at(time).audit(time === 30 ? offset * MS : 0n);
    const file = await publishedEvidence(tsa);
    const pool = new PooledEvidence(tsa.trust, nodeVerifier, taiNs(tsa.cluster.now));
    const verdict = token && askPool(pool, token, [file]);
    t.is(verdict?.answer, 'yes');
    t.is(verdict?.reason.en.split('the stated accuracy is ')[1], remark);
    for await (const { faults } of verifyCoverage(tsa.log(), tsa.trust)) t.deepEqual(faults, []);
  });

test('at version 9, a No awaits no decision, although a doubt about that time is proposed', async (t) => {
  // The lease of the only audit ended long before the token.
  const scene = new RecordingScene(9).pass(-200).idle(1);
  const { tsa } = scene;
  const { now } = tsa.cluster;
  tsa.sendReport({ report: 'tokenFault', at: now, from: made.earliest - S, until: now, offset: S });
  const judged = judge(scene, await scene.files());
  t.true(judged.doubts.awaitsDecision);
  t.like(summaryOf(judged), { answer: 'no', awaitsDecision: undefined });
});
