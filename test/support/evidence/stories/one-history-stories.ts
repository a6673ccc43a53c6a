/**
 * Holds scenarios in which a copy of the log has diverged from the original, and scenarios about the dates that anchors prove. They test the
 * TypeScript and Python verifiers.
 */

import { HOUR, taiNs } from '#base/time/types.js';
import { nodeVerifier, type Answer } from '#verifier/index.js';
import { PooledEvidence, type PoolOptions } from '#evidence/proof/pool.js';
import { S } from '../../state-machine/cluster.js';
import { anchor, first, proofOf, second } from '../anchoring.js';
import { made } from './answer-stories.js';
import { DAY, type AuditedDevice } from '../audited-device.js';
import { RecordingScene } from './recording-stories.js';

export function poolOf(
  { tsa }: RecordingScene,
  files: readonly Uint8Array[],
  options?: PoolOptions,
): PooledEvidence {
  const pool = new PooledEvidence(tsa.trust, nodeVerifier, taiNs(tsa.cluster.now), options);
  for (const file of files) if (!pool.add(file).ok) throw new Error('a file does not verify');
  return pool;
}

type Step = (tsa: AuditedDevice) => unknown;

const reason = 'found';
const around = (shift: bigint) => ({
  since: taiNs(made.earliest + shift - HOUR),
  until: taiNs(made.latest + shift + HOUR),
});
const lastId = ({ cluster }: AuditedDevice): number => cluster.stateMachine.doubts().doubts.at(-1)?.id ?? 0;

export const doubt: Step = (tsa) => tsa.order({ command: 'addDoubt', node: 'n1', ...around(0n), reason });
const doubtElsewhere: Step = (tsa) => tsa.order({ command: 'addDoubt', node: 'n1', ...around(-DAY), reason });
const withdraw: Step = (tsa) => tsa.order({ command: 'withdrawDoubt', doubt: lastId(tsa), reason });
const moveAway: Step = (tsa) =>
  tsa.order({ command: 'correctDoubt', doubt: lastId(tsa), ...around(-DAY), reason });
const wait: Step = (tsa) => tsa.wait(S);
const goOn: Step = (tsa) => {
  for (let audits = 0; audits < 5; audits++) {
    tsa.wait(60n * S);
    tsa.audit();
  }
};

export interface Fork {
  /** Before the log is copied. */
  readonly common?: readonly Step[];
  readonly original?: readonly Step[];
  readonly copy?: readonly Step[];
}

/** A proof from the original log, and a later doubts file from its copy, with which the scene goes on. */
export async function forked(
  { common = [], original = [], copy = [] }: Fork,
  scene = new RecordingScene(11).recorded().idle(3),
) {
  const { tsa } = scene;
  for (const step of common) step(tsa);
  const restore = tsa.backup();
  for (const step of original) step(tsa);
  const proof = await proofOf(scene);
  restore();
  for (const step of [...copy, goOn]) step(tsa);
  return { scene, proof, later: await scene.idle(1).tsa.doubtsFile() };
}

export const forkStories: Readonly<Record<string, readonly [Answer, isContradiction: boolean, Fork]>> = {
  'omits the doubt': ['inDoubt', true, { original: [doubt] }],
  'omits a doubt about another time': ['yes', true, { original: [doubtElsewhere] }],
  'gives the doubt another period without an order': [
    'inDoubt',
    true,
    { original: [doubt], copy: [doubtElsewhere] },
  ],
  'withdraws another doubt with the same id': [
    'inDoubt',
    true,
    { original: [doubt], copy: [wait, doubt, goOn, withdraw] },
  ],
  'has a withdrawal from before the earlier file': [
    'inDoubt',
    true,
    { common: [doubt], original: [goOn], copy: [withdraw] },
  ],
  'omits the withdrawal': ['inDoubt', true, { common: [doubt], original: [withdraw] }],
  'adds a doubt': ['inDoubt', false, { copy: [doubt] }],
  'withdraws the doubt': ['yes', false, { common: [doubt], copy: [goOn, withdraw] }],
  'corrects the doubt': ['yes', false, { common: [doubt], copy: [goOn, moveAway] }],
  'has lost the doubt in a recovery': [
    'inDoubt',
    false,
    { original: [doubt], copy: [(tsa) => tsa.recover(HOUR)] },
  ],
};

type Tell = (scene: RecordingScene) => Promise<unknown>;

const anchored =
  (...anchors: readonly (readonly [after: bigint, units?: (typeof first)[], error?: bigint])[]): Tell =>
  async (scene) => {
    scene.recorded();
    for (const [after, units, error] of anchors) await anchor(scene.tsa, after, units, error);
    scene.idle(3);
  };

/** The holder trusts only the service `first`. The audit after the token is 30 s later than the token. */
export const outsideDateStories: Readonly<Record<string, readonly [Answer, RegExp, Tell]>> = {
  'an anchor of the same day': [
    'yes',
    /; the token was on record by 2026-12-23 02:06:\d\d UTC, says ".First."$/,
    anchored([2n * HOUR], [DAY]),
  ],
  'an anchor just within two days': ['yes', /on record by 2026-12-25/, anchored([2n * DAY - 40n * S])],
  'an anchor just after two days': [
    'notShown',
    /^the token was on record by .*more than two days/,
    anchored([2n * DAY - 20n * S]),
  ],
  'an anchor weeks later': [
    'notShown',
    /^the token was on record by 2027-01-13 .*backdating/,
    anchored([21n * DAY]),
  ],
  'an anchor from before the token': ['notShown', /before the token's time/, anchored([HOUR, [first], -DAY])],
  'an anchor of another service': [
    'notShown',
    /does not count: .*"Second root" is needed/,
    anchored([HOUR, [second]]),
  ],
  'an anchor after that of another service': ['yes', /First/, anchored([HOUR, [second]], [HOUR])],
  'one checkpoint that two services have stamped': ['yes', /First/, anchored([HOUR, [second, first]])],
  'no anchor': ['notShown', /^no outside time-stamp/, anchored()],
  'no anchor yet': ['provisional', /awaits an outside time-stamp/, async (scene) => scene.recorded().idle(1)],
  'an anchor from before the record': [
    'notShown',
    /^no outside time-stamp/,
    async (scene) => {
      await anchor(scene.tsa, 0n);
      scene.recorded().idle(3);
    },
  ],
  'a key that does not record': [
    'notShown',
    /this key does not record/,
    async (scene) => {
      await anchor(scene.pass(-30, 30).tsa, HOUR);
      scene.idle(3);
    },
  ],
  'a doubt, and no anchor': [
    'inDoubt',
    /its clock was faulty/,
    async (scene) => doubt(scene.recorded().idle(3).tsa),
  ],
};
