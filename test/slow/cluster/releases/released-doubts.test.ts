/** The verifier of the release that brought doubts reads the doubts files of later versions, and says yes to no new kind of doubt. */

import test from 'ava';
import { DAY, durNs, HOUR, MINUTE, taiNs } from '#base/time/types.js';
import type { Asked } from '#verifier/index.js';
import { MS } from '../../../support/state-machine/cluster.js';
import { clockChange } from '../../../support/state-machine/doubt-stories.js';
import {
  holdoverCommand,
  outageCommand,
  sampleCommand,
} from '../../../support/state-machine/outage-story.js';
import {
  releasedProgram,
  releasedVersions,
  RELEASES,
  type ReleasedVersion,
} from '../../../support/cluster/builds/released-program.js';
import { audited, bracketOf, made, thefts, token } from '../../../support/evidence/stories/answer-stories.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { minuteBehind, WrongClockStory } from '../../../support/evidence/stories/wrong-clock-story.js';

async function releasedAnswer(
  tsa: AuditedDevice,
  asked: Asked,
  evidence?: readonly Uint8Array[],
  version: ReleasedVersion = 7,
): Promise<string> {
  const { verify } = await releasedProgram(RELEASES[version]);
  const trust = verify.trustOfGenesis(verify.verifyGenesis(tsa.genesisFile, verify.nodeVerifier).genesis);
  const files = evidence ?? [await bracketOf(tsa), await tsa.doubtsFile()];
  const judged = verify.judgeMoment(files, asked, trust, verify.nodeVerifier);
  return judged.ok ? judged.answer : judged.message;
}

test.serial(
  'the released verifier doubts the times that a wrong clock wrote, and accepts the others',
  async (t) => {
    t.timeout(900_000);
    const story = minuteBehind();
    const answers = [];
    for (const second of [13, 45, 73]) {
      const evidence = await story.evidence(second);
      answers.push(await releasedAnswer(story.source, { token: evidence.token }, evidence.files));
    }
    t.deepEqual(answers, ['yesWithoutInterlock', 'inDoubt', 'yesWithoutInterlock']);
  },
);

test.serial(
  'the released verifier doubts a backdated token of a stolen unit, until the doubt is withdrawn',
  async (t) => {
    const tsa = audited(new AuditedDevice(8));
    thefts.unitKey(tsa, taiNs(made.latest + DAY));
    t.is(await releasedAnswer(tsa, { token }), 'inDoubt');
    t.is(await releasedAnswer(tsa, { at: made }), 'yes');
    tsa.order({
      command: 'withdrawDoubt',
      doubt: tsa.cluster.stateMachine.doubts().doubts[0]?.id ?? 0,
      reason: 'found',
    });
    t.is(await releasedAnswer(tsa, { token }), 'yes');
  },
);

test.serial('the released verifier gives no final answer while a recovery awaits its review', async (t) => {
  const tsa = audited(new AuditedDevice(8));
  tsa.recoverAndHold(HOUR);
  t.is(await releasedAnswer(tsa, { token }), 'provisional');
});

for (const version of [7, 8] as const)
  test.serial(
    `the verifier of version ${version} answers In doubt during an open proposed doubt, and accepts earlier tokens`,
    async (t) => {
      t.timeout(900_000);
      const story = new WrongClockStory(9).audits(10).settle();
      const facts = story.tsa.facts({ node: 'n2', offset: -2n * DAY - MINUTE });
      story.tsa.cluster.propose('n1', { kind: 'doubtRoot' });
      story.source.wait(HOUR);
      story.tsa.cluster.propose('n2', { kind: 'tokenFailure', facts });
      t.deepEqual(story.proposed, [[40, Infinity]]);
      for (const [second, answer] of [
        [13, 'yesWithoutInterlock'],
        [73, 'inDoubt'],
      ] as const) {
        const evidence = await story.evidence(second);
        t.is(await releasedAnswer(story.source, { token: evidence.token }, evidence.files, version), answer);
      }
    },
  );

for (const [ending, offset, answer] of [
  ['a comparison that agrees', 7n * MS, 'yes'],
  ['a contradiction', 300n * MS, 'inDoubt'],
] as const)
  test.serial(
    `the verifier of 0.5.0 gives a final Yes during an outage of the reference, and ${answer} after ${ending}`,
    async (t) => {
      t.timeout(900_000);
      const tsa = new AuditedDevice(10);
      const { cluster } = tsa;
      const lastSample = tsa.cluster.now;
      cluster.propose('n1', sampleCommand());
      tsa.outage = { age: durNs(HOUR), standardPpb: 100 };
      audited(tsa, () =>
        cluster.propose('n1', holdoverCommand(lastSample, cluster.now, cluster.now + 9n * DAY)),
      );
      t.is(await releasedAnswer(tsa, { token }, undefined, 9), 'yes');
      cluster.propose('n1', clockChange(cluster.now, 'holdover', 'disrupted', 'emptyIntersection'));
      cluster.propose('n1', outageCommand(lastSample, cluster.now, offset));
      t.is(await releasedAnswer(tsa, { token }, undefined, 9), answer);
    },
  );

for (const version of releasedVersions.filter((released) => released >= 7))
  test.serial(`the verifier of version ${version} applies doubts marked as automatic`, async (t) => {
    const story = new WrongClockStory(11).audits(10).audits(2, -60).audits(2).settle();
    const answers = [];
    for (const second of [13, 45]) {
      const evidence = await story.evidence(second);
      answers.push(await releasedAnswer(story.source, { token: evidence.token }, evidence.files, version));
    }
    t.deepEqual(answers, ['yesWithoutInterlock', 'inDoubt']);
  });
