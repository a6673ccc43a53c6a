/** Tests that the TypeScript verifier and the Python verifier, which share no code, give the same answer about a moment from a bracket. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { anchorsFileFromLog } from '#operations/auditor/evidence/anchors.js';
import { encodePem } from '#platform/pki/pem.js';
import { taiNs } from '#base/time/types.js';
import { decodeBracket } from '#evidence/moment/bracket.js';
import { nodeVerifier } from '#base/crypto.js';
import { posixLabel } from '#base/calendar.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { isDoubtsFile } from '#evidence/moment/files.js';
import { encodeProofFile, readAnchorsFile } from '#verifier/index.js';
import { judgeAnchors } from '#evidence/moment/anchors.js';
import { anchor, outsideUnit } from '../../support/archive/eventful-log.js';
import { S } from '../../support/state-machine/cluster.js';
import { needs } from '../../support/needs.js';
import { reportClockFault, thefts, unitKey } from '../../support/evidence/stories/answer-stories.js';
import { minuteBehind } from '../../support/evidence/stories/wrong-clock-story.js';
import { unitCertificate } from '../../support/evidence/token-maker.js';
import { AuditedDevice, DAY, LEASE, instant } from '../../support/evidence/audited-device.js';
import { hasPython, SecondVerifier } from '../../support/evidence/second-verifier.js';
import {
  betweenPasses,
  lateFailures,
  stealUnit,
  TokenStory,
} from '../../support/evidence/stories/token-audit-stories.js';
import { oldEvidenceStories } from '../../support/evidence/stories/old-evidence-stories.js';
import { otherMomentStories } from '../../support/evidence/stories/other-moment-stories.js';
import {
  Scene,
  sceneOf,
  tokenStories as storiesOfTokens,
} from '../../support/evidence/stories/token-stories.js';
import {
  basisStories,
  CONFIRMED,
  confirmedStories,
  filesAroundSettlement,
  filesWithFormerPartner,
  NO_GATE,
  RecordingScene,
  recordStories,
  settledScene,
} from '../../support/evidence/stories/recording-stories.js';
import { leapSecondStories } from '../../support/evidence/stories/leap-second-stories.js';
import { directoryFor } from '../../support/directory-for.js';
import { close } from '../../support/evidence/closing.js';
import { withDoubt } from '../../support/evidence/with-doubt.js';
import { askAudits } from '../../support/evidence/asking.js';
import { bracketFromLog } from '../../support/operations/auditor/bracket-from-log.js';

/** The first verifier is asked without a present time, and at time 0 no evidence is old. */
const NOTHING_AGES = ['--now', '0'];

const python = new SecondVerifier();
test.after.always(() => python.close());
const needsPython = hasPython ? test.serial : needs('python3', test.serial.skip);

const stories: Readonly<Record<string, (tsa: AuditedDevice) => void>> = {
  'nothing happened': (tsa) => tsa.wait(100n * S),
  'the lease ended': (tsa) => tsa.wait(LEASE + 200n * S),
  'an audit failed': (tsa) => {
    tsa.wait(50n * S);
    tsa.audit(700_000_000n);
    tsa.wait(50n * S);
  },
  'the TSA was stopped': (tsa) => {
    const { device } = tsa;
    tsa.wait(50n * S);
    tsa.order({ command: 'stopClient', device, reason: 'drill' });
    tsa.wait(20n * S);
    tsa.order({ command: 'releaseClient', device, reason: 'over' });
    tsa.wait(30n * S);
  },
};

const lateStories: typeof stories = {
  'a stop was recorded late': (tsa) => {
    tsa.wait(20n * S);
    const record = tsa.stopUnrecorded('drill');
    tsa.wait(40n * S);
    tsa.audit();
    tsa.wait(20n * S);
    record();
    tsa.order({ command: 'releaseClient', device: tsa.device, reason: 'over' });
  },
  'a certificate came late': (tsa) => {
    tsa.wait(100n * S);
    tsa.audit(0n, 150n * S);
  },
};

const doubtStories: typeof stories = {
  'a unit was stolen, and the period corrected': (tsa) => {
    const first = tsa.cluster.now;
    tsa.units([unitCertificate(unitKey)]);
    tsa.wait(100n * S);
    thefts.unitKey(tsa, taiNs(first));
    const doubt = tsa.cluster.stateMachine.doubts().doubts[0]?.id ?? 0;
    const period = { since: taiNs(first + 50n * S), until: taiNs(first + 100n * S) };
    tsa.order({ command: 'correctDoubt', doubt, ...period, reason: 'the logs of the HSM' });
  },
  'the clock of the node was faulty': (tsa) => {
    tsa.wait(100n * S);
    reportClockFault(tsa, 'n1');
  },
  'the cluster was recovered': (tsa) => {
    tsa.wait(50n * S);
    tsa.recover(150n * S);
  },
  'the certificate ended before the next audit': (tsa) => tsa.wait(2n * DAY),
};

for (const [title, between] of Object.entries({ ...stories, ...lateStories, ...doubtStories })) {
  needsPython(`both verifiers say the same when ${title}`, async (t) => {
    t.timeout(120_000);
    const tsa = new AuditedDevice(7);
    const first = tsa.audit();
    between(tsa);
    tsa.audit();
    tsa.wait(2n * DAY + 50n * S);
    tsa.audit();
    const moments = [-10n, 10n, 90n, 190n, 250n, 370n, 90_000n].map((seconds) => first + seconds * S);
    const asked = instant(first + 10n * S);
    const doubts = await tsa.doubtsFile();
    const bracket = withDoubt(
      await bracketFromLog(tsa.log(), tsa.device, asked.at),
      doubts,
      asked,
      tsa.trust,
    );
    await compareVerifiers(t, tsa, [bracket, doubts], moments);
  });
}

const tokenStories: Readonly<Record<string, () => TokenStory>> = {
  ...Object.fromEntries(
    Object.entries(betweenPasses).map(([title, [happens]]) => [
      title,
      () => new TokenStory(happens).passAgain().settle(),
    ]),
  ),
  ...Object.fromEntries(
    Object.entries(lateFailures).map(([title, [tell]]) => [title, () => tell().settle()]),
  ),
  'two days have not passed yet': () => new TokenStory().passAgain(),
  'the unit was stolen': () => {
    const story = new TokenStory().passAgain();
    stealUnit(story);
    return story;
  },
};

for (const [title, tell] of Object.entries(tokenStories)) {
  needsPython(`both verifiers say the same of audits by token when ${title}`, async (t) => {
    t.timeout(120_000);
    const story = tell();
    const moments = [-20n, 0n, 30n, 52n, 400n].map((seconds) => story.moment + seconds * S);
    await compareVerifiers(t, story.source, await story.evidence(), moments);
  });
}

needsPython(
  'both verifiers doubt the times that a wrong clock wrote, and not the audits around them',
  async (t) => {
    t.timeout(120_000);
    const story = minuteBehind();
    for (const second of [22, 45]) {
      const { files } = await story.evidence(second);
      await compareVerifiers(t, story.source, files, [story.start + BigInt(second) * S]);
    }
  },
);

async function answerToToken(
  t: ExecutionContext,
  { tsa, token }: Scene,
  given: readonly Uint8Array[],
  present = NOTHING_AGES,
): Promise<unknown> {
  const file = writerFor(t);
  const [, ...files] = given.flatMap((bytes, i) => ['--with', file(`file${i}`, bytes)]);
  const words = [file('genesis', tsa.genesisFile), ...files, '--token', file('token', token), ...present];
  return JSON.parse((await python.run('verify_moment', ...words)).out);
}

for (const [title, [answer]] of Object.entries(storiesOfTokens))
  needsPython(`the second verifier gives a token ${answer} if ${title}`, async (t) => {
    t.timeout(120_000);
    const scene = sceneOf(title);
    t.like(await answerToToken(t, scene, (await scene.fetch()).files), { answer });
  });

for (const [title, [answer, kind, tell]] of Object.entries(oldEvidenceStories))
  needsPython(`the second verifier gives a token a ${kind} ${answer} if ${title}`, async (t) => {
    t.timeout(120_000);
    const scene = new Scene();
    t.like(await answerToToken(t, scene, await tell(scene)), { answer });
  });

for (const [title, [answer, , , tell]] of Object.entries(otherMomentStories))
  needsPython(
    `the second verifier tells the moments of brackets apart, and says ${answer} if ${title}`,
    async (t) => {
      t.timeout(120_000);
      const scene = new Scene();
      t.like(await answerToToken(t, scene, await tell(scene)), { answer });
    },
  );

for (const [title, [answer, basis, , tell]] of Object.entries({ ...basisStories, ...recordStories }))
  needsPython(
    `the second verifier gives a proof file ${answer} with the basis ${basis} if ${title}`,
    async (t) => {
      t.timeout(120_000);
      t.deepEqual(await answerToProof(t, settledScene(tell), 0n), { answer, basis });
    },
  );

for (const [title, [answer, basis, reason, tell]] of Object.entries(confirmedStories))
  needsPython(`the second verifier gives a recorded token ${answer} if ${title}`, async (t) => {
    t.timeout(120_000);
    const scene = settledScene(tell, 11);
    t.deepEqual(await answerToProof(t, scene, 0n), { answer, basis });
    const isByAudits = answer === 'yes' && reason !== CONFIRMED;
    t.deepEqual(
      await answerToProof(t, scene, 0n, undefined, '--confirmed'),
      isByAudits ? { answer: 'notShown', basis: null } : { answer, basis },
    );
  });

for (const [title, [answer, tell]] of Object.entries(leapSecondStories))
  needsPython(`the second verifier gives a confirmed token ${answer} if ${title}`, async (t) => {
    t.timeout(120_000);
    t.like(await answerToProof(t, tell(), 0n), { answer });
  });

needsPython('the second verifier takes no token without a record for a confirmed one', async (t) => {
  t.timeout(120_000);
  const scene = settledScene((early) => early.pass(-30, 30), 11);
  t.like(await answerToProof(t, scene, 0n), { answer: 'yes' });
  t.like(await answerToProof(t, scene, 0n, undefined, '--confirmed'), { answer: 'notShown' });
});

for (const [answer, kind, tell] of [
  ['yes', 'a recorded token', (scene: RecordingScene) => scene.recorded()],
  ['provisional', 'a token of a key that does not record', (scene: RecordingScene) => scene.pass(-30, 30)],
  ['notShown', 'a backdated token of a recording key', (scene: RecordingScene) => scene.unrecorded()],
] as const)
  needsPython(`after the closing, the second verifier gives ${kind} ${answer} for ever`, async (t) => {
    t.timeout(120_000);
    const scene = tell(new RecordingScene(11));
    await close(scene.tsa);
    for (const age of [0n, 3_653n * DAY]) t.like(await answerToProof(t, scene, age), { answer });
  });

needsPython('the second verifier gives a final Yes only with recent doubts of every host', async (t) => {
  t.timeout(120_000);
  const scene = new RecordingScene(11);
  const { brackets, early, inTime } = await filesAroundSettlement(scene);
  const answerWith = (doubts: readonly Uint8Array[]) =>
    answerToProof(t, scene, 0n, [...brackets, ...early, ...doubts]);
  for (const host of [0, 1]) t.like(await answerWith(inTime.toSpliced(host, 1)), { answer: 'provisional' });
  t.like(await answerWith(inTime), { answer: 'yes' });
});

needsPython('the second verifier gives Yes even with the files of a former partner host', async (t) => {
  t.timeout(120_000);
  const scene = new RecordingScene(11);
  t.like(await answerToProof(t, scene, 0n, await filesWithFormerPartner(scene)), { answer: 'yes' });
});

needsPython(
  'the second verifier names the newest doubt in force about the clock beside a Yes for a TSA without the gate',
  async (t) => {
    t.timeout(120_000);
    const scene = new RecordingScene(10);
    const { tsa, device } = scene;
    tsa.interlock = NO_GATE;
    scene.pass(-30, 30);
    const [, named, withdrawn = 0] = [1_000, 2_000, 3_000].map((time) => {
      const until = taiNs(scene.at(time).cluster.now);
      tsa.order({ command: 'addDoubt', device, since: taiNs(until - 60n * S), until, reason: 'a call' });
      return tsa.cluster.stateMachine.doubts().doubts.at(-1)?.id;
    });
    tsa.order({ command: 'withdrawDoubt', doubt: withdrawn, reason: 'a mistake' });
    scene.pass(4_000).at(4_010).audit(S);
    t.is(tsa.cluster.stateMachine.doubts().proposed?.length, 1);
    t.deepEqual(await answerToProof(t, scene.idle(3), 0n), {
      answer: 'yes',
      basis: 'hostClock',
      wrongClock: named,
    });
  },
);

needsPython(
  'the second verifier gives a proof file that is eight days old a provisional answer',
  async (t) => {
    t.like(await answerToProof(t, new RecordingScene().recorded().idle(3), 8n * DAY), {
      answer: 'provisional',
    });
  },
);

needsPython(
  'the second verifier ages a bracket, and says when a provisional answer is overdue',
  async (t) => {
    const scene = new Scene().pass(-30, 30);
    const early = (await scene.fetch()).files;
    const settled = (await scene.idle(3).fetch()).files;
    const answerAfter = (days: bigint, files: readonly Uint8Array[]) =>
      answerToToken(t, scene, files, ['--now', String((scene.tsa.cluster.now + days * DAY) / S)]);
    const overdue = { answer: 'provisional', overdue: true };
    t.like(await answerAfter(6n, settled), { answer: 'yes' });
    t.like(await answerAfter(8n, settled), overdue);
    t.like(
      await answerAfter(
        0n,
        settled.filter((file) => !isDoubtsFile(file)),
      ),
      overdue,
    );
    const unsettled = [...early, await scene.tsa.doubtsFile()];
    t.like(await answerAfter(5n, unsettled), { answer: 'provisional', overdue: undefined });
    t.like(await answerAfter(7n, unsettled), overdue);
  },
);

async function answerToProof(
  t: ExecutionContext,
  scene: RecordingScene,
  age: bigint,
  files?: readonly Uint8Array[],
  ...demand: readonly string[]
): Promise<unknown> {
  const { tsa } = scene;
  const file = writerFor(t);
  const proof = encodeProofFile([{ token: scene.read, files: files ?? (await scene.files()) }]);
  const flags = ['--token', file('token', scene.token), '--now', String((tsa.cluster.now + age) / S)];
  return JSON.parse(
    (
      await python.run(
        'verify_moment',
        file('genesis', tsa.genesisFile),
        file('proof', proof),
        ...flags,
        ...demand,
      )
    ).out,
  );
}

const anchorStories = {
  'the second audit has no anchor yet': [null, 0n, ['inTime', null]],
  'the anchor of the second audit is late': [3n * DAY, 0n, ['inTime', 'late']],
  'the clock of the service was behind': [100n * S, -DAY, ['early', 'early']],
} as const;

for (const [title, [after, error, timings]] of Object.entries(anchorStories)) {
  needsPython(`both verifiers name the same outside time-stamps when ${title}`, async (t) => {
    const story = new TokenStory();
    const { source: tsa, moment } = story;
    await anchor({ tsa });
    story.passAgain();
    if (after !== null) {
      story.wait(after + 3_600n * S);
      await anchor({ tsa }, (request) =>
        answerTimeStampRequest(request, outsideUnit, tsa.cluster.now - 37n * S + error),
      );
    }
    const files = await story.evidence();
    const anchors = (await anchorsFileFromLog(tsa.log(), files[0], [outsideUnit.root])) ?? new Uint8Array(0);
    const judged = askAudits(files, instant(moment), tsa.trust, nodeVerifier);
    if (!judged.ok) throw new Error(judged.message);
    const { audits } = judgeAnchors(judged, readAnchorsFile(anchors) ?? [], [outsideUnit.root]);
    t.deepEqual(
      audits.map(({ anchor: found }) => found?.timing ?? null),
      [...timings],
    );

    const file = writerFor(t);
    const given = [
      file('genesis', tsa.genesisFile),
      file('bracket', files[0]),
      '--anchors',
      file('anchors', anchors),
    ];
    const under = async (root: Uint8Array): Promise<unknown> =>
      JSON.parse(
        (await python.run('verify_moment', ...given, '--tsa-roots', file('root', root), String(moment))).out,
      );
    const expected = audits.map(({ sequence, anchor: found }) =>
      found === null
        ? { sequence, time: null }
        : {
            sequence,
            time: posixLabel(found.time),
            late: found.timing === 'late',
            early: found.timing === 'early',
          },
    );
    t.like(await under(outsideUnit.root), { anchors: expected });
    t.like(await under(story.tsa.unit.root), { anchors: [{ time: null }, { time: null }] });
    const behind = (mark: string): Uint8Array =>
      Buffer.from(
        mark + encodePem('CERTIFICATE', outsideUnit.root) + encodePem('CERTIFICATE', story.tsa.unit.root),
      );
    t.like(await under(behind('  ')), { anchors: expected });
    t.like(await under(behind('# ')), { anchors: [{ time: null }, { time: null }] }, 'commented out');
    const unended = encodePem('CERTIFICATE', story.tsa.unit.root).trimEnd();
    t.like(await under(behind(unended)), { anchors: expected }, 'joined without a line break');
  });
}

/** @returns a function that writes a file into a new directory, and returns its path */
function writerFor(t: ExecutionContext): (name: string, bytes: Uint8Array) => string {
  const directory = directoryFor(t, 'taa-second-moment-');
  return (name, bytes) => {
    writeFileSync(join(directory, name), bytes);
    return join(directory, name);
  };
}

async function compareVerifiers(
  t: ExecutionContext,
  tsa: Pick<AuditedDevice, 'genesisFile' | 'trust'>,
  [bracket, doubts]: readonly [Uint8Array, Uint8Array],
  moments: readonly bigint[],
): Promise<void> {
  const file = writerFor(t);
  const beside = decodeBracket(bracket).doubts === undefined ? ['--doubts', file('doubts', doubts)] : [];
  const files = [file('genesis', tsa.genesisFile), file('bracket', bracket), ...beside];
  const { out } = await python.run('verify_moment', ...files, ...NOTHING_AGES, ...moments.map(String));
  const own = moments.map((moment) => {
    const judged = askAudits([bracket, doubts], instant(moment), tsa.trust, nodeVerifier);
    if (!judged.ok) throw new Error(judged.message);
    const { clock, issuing, answer } = judged;
    const settled = issuing.permitted && issuing.settled;
    return { clock: clock.vouched, issuing: issuing.permitted, settled, answer };
  });
  const second = out
    .trimEnd()
    .split('\n')
    .map((line): unknown => JSON.parse(line));
  t.deepEqual(second, own);
}
