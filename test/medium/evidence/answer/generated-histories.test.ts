/** Tests properties that the answer about a token must have in every randomly generated history of a cluster, whichever genuine evidence is given. */

import test from 'ava';
import { taiNs } from '#base/time/types.js';
import { momentFilesFromLog } from '#operations/auditor/evidence/bracket.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { generateKey } from '#platform/pki/signer.js';
import { nodeVerifier } from '#verifier/index.js';
import { momentReasons } from '#evidence/answer/moment-reasons.js';
import type { JudgedMoment } from '#evidence/moment/index.js';
import { choicesOfEvidence, fetchOwnFiles, judge } from '../../../support/comparison/answers.js';
import { generateHistory } from '../../../support/comparison/histories.js';
import { loadProgram } from '../../../support/comparison/program.js';
import type { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { judgeFetched } from '../../../support/evidence/judge-fetched.js';
import { made } from '../../../support/evidence/stories/answer-stories.js';
import { Scene, stop, UNIT } from '../../../support/evidence/stories/token-stories.js';
import { unitCertificate } from '../../../support/evidence/token-maker.js';
import { runs } from '../../../support/runs.js';
import { Prng } from '../../../support/simulation/prng.js';
import { S } from '../../../support/state-machine/cluster.js';
import { askAudits } from '../../../support/evidence/asking.js';

/** In these histories, a host issues while it is forbidden, beside a standby that has been idle for more than a week. */
const BESIDE_IDLE_STANDBY = [55, 201, 202];

const seedsUpTo = (count: number): readonly number[] => Array.from({ length: count }, (_, at) => at + 1);

test('the log decides every No, and no files give a good token a No', async (t) => {
  t.timeout(1_800_000);
  const program = await loadProgram(findPackageRoot());
  for (const seed of new Set([...BESIDE_IDLE_STANDBY, ...seedsUpTo(runs(200))])) {
    const question = await generateHistory(seed, [program]);
    const choices = await choicesOfEvidence(program, question);
    const own = judgeFetched(choices.own, { token: question.token }, question.trust);
    if (!own.ok) continue;
    const story = `seed ${seed}: ${question.story}`;
    t.is(own.mayBeForbidden, undefined, story);
    // Fetching the evidence again would bring nothing new, so the answer from the saved files must not ask for that.
    t.like(judge(program, question, choices.own).judgement, { askAgainAt: undefined }, story);
    if (BESIDE_IDLE_STANDBY.includes(seed)) t.like(own, { answer: 'no' }, story);
    for (const [choice, files] of Object.entries(choices)) {
      const { judgement } = judge(program, question, files);
      if (judgement === null || !judgement.ok) continue;
      t.false(own.covered && judgement.answer === 'no', `${choice}, ${story}`);
    }
  }
});

test('after a recovery, the advice about a stop that may have ended is to check against the log (seed 1301)', async (t) => {
  const program = await loadProgram(findPackageRoot());
  const question = await generateHistory(1301, [program]);
  const { judgement } = judge(program, question, (await fetchOwnFiles(program, question)).slice(0, 1));
  const reasons = judgement?.ok === true ? momentReasons(judgement) : [];
  t.deepEqual(
    reasons.map(({ code }) => code),
    ['PROHIBITION_MAY_HAVE_ENDED', 'MAY_BE_FORBIDDEN', 'CHECK_AGAINST_LOG'],
  );
});

const SPARE_UNIT = unitCertificate(generateKey('ecdsa-p256'));
/** Seconds from the token's time. The old host's last lease ends at −7,020 s. */
const INSTANTS = [-7_150, -7_000, -5_000, -3_000, -1_000, 1_000, 3_000, 5_000];

/** The old host is off. A successor takes over its unit and issues the token, while people tidy up the old host in any order. */
function replaceHost(scene: Scene, prng: Prng): void {
  const joinsAt = prng.pick(INSTANTS.filter((instant) => instant < 0));
  let successor: AuditedDevice | undefined;
  let hasSpare = false;
  let isStopped = false;
  let hasLeft = false;
  scene.pass(-7_260, -7_200);
  for (const instant of INSTANTS) {
    if (instant === 1_000 && successor !== undefined)
      for (const second of [-30, 30]) scene.at(second, successor).audit();
    const old = scene.at(instant);
    const step = prng.pick(['stop', 'units', 'units', 'leave', 'nothing']);
    if (instant === joinsAt) successor = scene.partner();
    else if (step === 'stop' && !isStopped) {
      stop(old);
      isStopped = true;
    } else if (step === 'units' && !hasLeft) {
      hasSpare = !hasSpare;
      old.units(hasSpare ? [UNIT, SPARE_UNIT] : [UNIT]);
    } else if (step === 'leave' && instant > 0 && !hasLeft) {
      old.units([SPARE_UNIT]);
      hasLeft = true;
    }
  }
  scene.idle(3);
}

test("no bracket of a replaced host gives No about its successor's token", async (t) => {
  t.timeout(1_800_000);
  let withheld = 0;
  for (const seed of seedsUpTo(runs(100))) {
    const scene = new Scene();
    const { tsa, token } = scene;
    replaceHost(scene, new Prng(seed));
    t.like((await scene.fetch()).joint, { answer: 'yes' }, `seed ${seed}`);
    for (const second of [-7_230, ...INSTANTS]) {
      const time = taiNs(made.earliest + BigInt(second + 10) * S);
      const moment = { earliest: time, latest: time };
      const { bracket, supplement } = await momentFilesFromLog(tsa.log(), tsa.device, moment);
      const files = [bracket, supplement ?? []].flat();
      const judged = askAudits(files, { token }, tsa.trust, nodeVerifier) as JudgedMoment;
      t.not(judged.answer, 'no', `seed ${seed}, the bracket of ${second + 10} s`);
      if (judged.isOfAnotherMoment === true) withheld += 1;
    }
  }
  t.true(withheld > 0);
});
