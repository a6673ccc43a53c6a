/**
 * Tests that evidence which ends with a TSA forbidden to issue does not give a later token a No, because a release or a passed audit may
 * have followed. That No needs a record from after the token's time, or a search of the log.
 */

import test from 'ava';
import { summariseMoment } from '#evidence/answer/outcome.js';
import { answerToken } from '#evidence/answer/explain-token.js';
import { directorySource, evidenceOfMoment } from '#operations/auditor/evidence/source.js';
import { nodeVerifier } from '#verifier/index.js';
import { describeMoment } from '#evidence/messages/answers.js';
import type { JudgedMoment } from '#evidence/moment/index.js';
import { noFacts } from '#evidence/answer/token-facts.js';
import { judgeFetched } from '../../../support/evidence/judge-fetched.js';
import { made } from '../../../support/evidence/stories/answer-stories.js';
import { oldEvidenceStories } from '../../../support/evidence/stories/old-evidence-stories.js';
import { Scene, stop } from '../../../support/evidence/stories/token-stories.js';
import { S } from '../../../support/state-machine/cluster.js';
import { askAudits, summaryOf } from '../../../support/evidence/asking.js';

function judge({ token, tsa }: Scene, files: readonly Uint8Array[]): JudgedMoment {
  const judged = askAudits(files, { token }, tsa.trust, nodeVerifier);
  if (!judged.ok) throw new Error(judged.message);
  return judged;
}

async function answerIf(title: string): Promise<JudgedMoment> {
  const scene = new Scene();
  const story = oldEvidenceStories[title];
  if (story === undefined) throw new Error(`no story: ${title}`);
  return judge(scene, await story[2](scene));
}

for (const [title, [answer, kind, tell]] of Object.entries(oldEvidenceStories))
  test(`a token gets ${answer} (${kind}) if ${title}`, async (t) => {
    const scene = new Scene();
    const files = await tell(scene);
    const judged = judge(scene, files);
    t.like(judged, { answer, mayBeForbidden: true });
    if (kind === 'unproven') {
      t.like(judgeFetched(files, { token: scene.token }, scene.tsa.trust), { answer: 'no' });
      t.regex(summaryOf(judged).reason.en, /a stop order stood|audit \d+ failed/);
    }
    const { reason } = summaryOf(judged);
    for (const { en } of [reason, describeMoment(judged).title])
      t.is(/check again with evidence from/i.test(en), kind === 'premature', en);
  });

test('a premature No names the stop, and the second from which evidence can decide', async (t) => {
  const verdict = summaryOf(await answerIf('its evidence ends during a stop'));
  t.like(verdict, { askAgainAt: made.earliest + 3n * S });
  t.regex(
    verdict.reason.en,
    /^a stop order stood since .* too old .* from 2026-12-23 00:06:29 UTC or later$/,
  );
  t.regex(verdict.reason.ja, /停止指示が出ていました.* 09:06:29（日本時間）以降の証拠/);
});

test('after the closing, a premature No leads to the final evidence', async (t) => {
  const verdict = summaryOf(await answerIf('its bracket is from before the closing of its TAA'));
  t.like(verdict, { needsFinalEvidence: true, askAgainAt: undefined });
});

for (const [title, [answer]] of Object.entries(oldEvidenceStories))
  if (/^(its evidence ends|a failure stands)(?!.*expired)/.test(title))
    test(`the Yes of another TAA does not count for a token if ${title}`, async (t) => {
      const other = new Scene().pass(-30, 30).idle(3);
      const { facts = noFacts, ...verdict } = summariseMoment(judge(other, (await other.fetch()).files));
      const yes = { ...verdict, recordedAt: made.latest, facts: { ...facts, isRecorded: true } };
      t.is(yes.answer, 'yes');
      const combined = answerToken([
        { taa: { name: 'A', hash: 'a' }, files: { outcomes: [yes] } },
        { taa: { name: 'B', hash: 'b' }, files: { outcomes: [summariseMoment(await answerIf(title))] } },
      ]);
      t.like(combined, { answer, taa: { name: 'B' } });
    });

test('a cluster that has recorded nothing since a stop says No at the first question', async (t) => {
  const scene = new Scene();
  const { tsa, token } = scene;
  stop(scene.pass(-60).at(-40));
  const sourceNow = () => {
    const { stateMachine, leaves } = tsa.cluster;
    const log = { ...tsa.log(), stateMachine, published: leaves.length, genesisFile: tsa.genesisFile };
    return directorySource(log, { device: tsa.device, identity: tsa.device });
  };
  let view = sourceNow();
  scene.at(600);
  const source: typeof view = {
    ...view,
    momentFiles: (...question) => view.momentFiles(...question),
    doubts: async () => ({ ok: true, file: await tsa.doubtsFile() }),
    catchUp: () => void (view = sourceNow()),
  };
  t.is((await evidenceOfMoment(source, { token }, made)).joint?.answer, 'no');
});
