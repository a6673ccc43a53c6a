/** Holds scripted scenarios about a token for `npm run compare`. They cover circumstances that the generators produce too rarely. */

import { taiNs } from '#base/time/types.js';
import { generateKey } from '#platform/pki/signer.js';
import type { Answer } from '#verifier/index.js';
import { made, thefts } from '../evidence/stories/answer-stories.js';
import { leapSecondStories } from '../evidence/stories/leap-second-stories.js';
import { Scene, sceneOf, stop } from '../evidence/stories/token-stories.js';
import { unitCertificate } from '../evidence/token-maker.js';
import { TokenAuditedDevice } from '../state-machine/token-device.js';
import type { Question } from './answers.js';
import { logOf } from './histories.js';

interface Told {
  readonly scene: Scene;
  /** The other host that has the token's unit. */
  readonly partner?: string;
  readonly isUneventful?: boolean;
}

/** With the answer that the token's own evidence gives. A story that gave another answer would have missed its circumstance. */
type Story = readonly [answer: Answer, tell: () => Told];

/** The partner of a sound host is stopped 30 s before the token, with a lease that lasts beyond the token. */
function partnerAcknowledgesAt(seconds: number): Told {
  const scene = new Scene();
  const partner = scene.partner();
  scene.at(-50, partner).audit();
  stop(scene.pass(-40).at(-30, partner));
  scene.at(seconds, partner).acknowledgeStop();
  return { scene: scene.pass(30).idle(3), partner: partner.device };
}

/** Both hosts are sound, and only the first has an interlock. */
function partnerIsAuditedByToken(): Told {
  const scene = new Scene();
  const partner = new TokenAuditedDevice(scene.tsa.keyed);
  const units = [unitCertificate(partner.unit.key)];
  partner.units(units);
  scene.signWith(partner.unit.key).tsa.units(units);
  scene.pass(-40).at(-30, partner).audit();
  scene.pass(20).at(30, partner).audit();
  return { scene: scene.idle(3), partner: partner.device };
}

/** Without the theft, the token of a unit that is no longer registered would get a No. */
function stolenBeforeToken(): Told {
  const scene = new Scene();
  const tsa = scene.pass(-60).at(-30);
  thefts.unitKey(tsa, taiNs(tsa.cluster.now));
  scene.at(-20).units([unitCertificate(generateKey('ecdsa-p256'))]);
  return { scene: scene.pass(30).idle(3) };
}

const otherStories: Readonly<Record<string, Story>> = {
  'nothing happens around it': [
    'yes',
    () => ({ scene: new Scene().pass(-30, 30).idle(3), isUneventful: true }),
  ],
  'its TSA is audited by token': [
    'yesWithoutInterlock',
    () => ({ scene: sceneOf('two units behind one URL were both audited') }),
  ],
  'the partner is audited by token': ['yesWithoutInterlock', partnerIsAuditedByToken],
  'the partner acknowledged its stop before the token': ['yes', () => partnerAcknowledgesAt(-10)],
  'the partner acknowledged its stop within the accuracy': ['notShown', () => partnerAcknowledgesAt(0)],
  'the partner acknowledged its stop after the token': ['notShown', () => partnerAcknowledgesAt(10)],
  'its unit had been reported as stolen, and replaced': ['inDoubt', stolenBeforeToken],
};

const ofLeapSeconds = Object.entries(leapSecondStories).map(([title, [answer, tell]]): [string, Story] => [
  title,
  [answer, () => ({ scene: tell() })],
]);

export const fixedStories: ReadonlyMap<string, Story> = new Map([
  ...ofLeapSeconds,
  ...Object.entries(otherStories),
]);

export const tokenStoryTitles: readonly string[] = [...fixedStories.keys()];

export function questionOfStory(title: string): Question {
  const story = fixedStories.get(title);
  if (story === undefined) throw new Error(`there is no story "${title}"`);
  const [, tell] = story;
  const { scene, partner = null, isUneventful = false } = tell();
  const { tsa, token, device } = scene;
  return {
    story: title,
    facts: { followsLeapSecond: tsa.leap === 'announced', isUneventful },
    token,
    device,
    partner,
    trust: tsa.trust,
    log: logOf(tsa),
    earlyFiles: () => Promise.resolve([]),
    otherMoment: isUneventful ? made.earliest : taiNs(tsa.cluster.now),
  };
}
