/**
 * Holds scenarios in which a verifier gets genuine brackets of other moments beside the token's own bracket, each with the answer that the token
 * must get. They test the TypeScript and Python verifiers.
 */

import { momentFilesFromLog } from '#operations/auditor/evidence/bracket.js';
import { taiNs } from '#base/time/types.js';
import { generateKey } from '#platform/pki/signer.js';
import type { Answer } from '#verifier/index.js';
import { MS, S } from '../../state-machine/cluster.js';
import type { AuditedDevice } from '../audited-device.js';
import { unitCertificate } from '../token-maker.js';
import { made } from './answer-stories.js';
import { release, stop, UNIT, type Scene } from './token-stories.js';

type Files = readonly Uint8Array[];
/** An answer that is `unproven` would be a No from the log. One that is `ofAnotherMoment` would be a No by the dates alone. */
type Kind = 'proven' | 'unproven' | 'ofAnotherMoment' | 'ofOtherDevice';
type Story = readonly [answer: Answer, kind: Kind, reason: RegExp, tell: (scene: Scene) => Promise<Files>];

const SPARE_UNIT = unitCertificate(generateKey('ecdsa-p256'));
const HOUR = 3_600;
const DAY = 24 * HOUR;

/** The bracket and the supplement for this second, from the log as it is now. The token is of second 0. */
async function bracketAt(second: number, { tsa }: Scene, device = tsa.device): Promise<Files> {
  const time = taiNs(made.earliest + BigInt(second) * S);
  const { bracket, supplement } = await momentFilesFromLog(tsa.log(), device, {
    earliest: time,
    latest: time,
  });
  return [bracket, supplement ?? []].flat();
}

const own = async (scene: Scene): Promise<Files> => (await scene.fetch()).files;

/** Audits five days and one hour before the token, and the last one a minute before it. */
const audited = (scene: Scene): Scene =>
  scene.pass(-5 * DAY - 30, -5 * DAY + 30, -2 * DAY, -HOUR - 30, -HOUR + 30, -60);

function stopped(scene: Scene): Scene {
  stop(audited(scene).at(-40));
  return scene;
}

function released(scene: Scene): Scene {
  release(stopped(scene).at(-15));
  return scene;
}

function failed(scene: Scene): Scene {
  audited(scene)
    .at(-40)
    .audit(700n * MS);
  return scene;
}

/** The TSA is released, passes, and issues the token. @returns the token's files from the time of the stop */
async function recovered(scene: Scene): Promise<Files> {
  stopped(scene).at(-20);
  const old = await own(scene);
  release(scene.at(-15));
  scene.pass(-10, 30).at(600);
  return old;
}

/** The standby passed nine days before the token, or never. The cluster records its state once a day, last two hours before the token. */
function stoppedBesideIdleStandby(scene: Scene, hasPassed: boolean): AuditedDevice {
  const standby = scene.at(-9 * DAY, scene).partner();
  if (hasPassed) standby.audit();
  scene.at(-8 * DAY - 2 * HOUR);
  stop(scene.idle(8).pass(-60).at(-40));
  scene.at(600);
  return standby;
}

/** The host is stopped. Its successor takes over the unit and issues the token, and the old host then keeps only another unit. */
function replaced(scene: Scene): void {
  stop(scene.pass(-2 * HOUR).at(-2 * HOUR + 60));
  scene.at(-2 * HOUR + 600).units([UNIT, SPARE_UNIT]);
  const successor = scene.at(-HOUR, scene).partner();
  for (const second of [-30, 30]) scene.at(second, successor).audit();
  scene.at(HOUR).units([SPARE_UNIT]);
  scene.idle(3);
}

/** Each story of a true No is told with the token's own bracket alone, and again beside two brackets of other moments. */
function withAndWithoutOthers(
  title: string,
  kind: Kind,
  reason: RegExp,
  happen: (scene: Scene) => unknown,
  answer: Answer = kind === 'proven' ? 'no' : 'notShown',
): Record<string, Story> {
  const tell = (seconds: readonly number[]) => async (scene: Scene) => {
    happen(scene);
    const files = [...(await own(scene))];
    for (const second of seconds) files.push(...(await bracketAt(second, scene)));
    return files;
  };
  return {
    [title]: [answer, kind, reason, tell([])],
    [`${title}, and brackets of earlier moments are given too`]: [
      answer,
      kind,
      reason,
      tell([-5 * DAY, -HOUR]),
    ],
  };
}

export const otherMomentStories: Readonly<Record<string, Story>> = {
  'an old bracket shows a stop, and a new one is of five days earlier': [
    'notShown',
    'ofAnotherMoment',
    /a stop order stood/,
    async (scene) => [...(await recovered(scene)), ...(await bracketAt(-5 * DAY, scene))],
  ],
  'a new bracket of an hour earlier shows the release, but not the pass after it': [
    'notShown',
    'ofAnotherMoment',
    /a stop had been lifted/,
    async (scene) => {
      await recovered(scene);
      return bracketAt(-HOUR, scene);
    },
  ],
  'an old bracket shows a stop, and a new one is of the time before the only earlier audit': [
    'notShown',
    'ofAnotherMoment',
    /a stop order stood/,
    async (scene) => {
      stop(scene.pass(-60).at(-40));
      const old = await own(scene);
      release(scene.at(-15));
      scene.pass(-10, 30).at(600);
      return [...old, ...(await bracketAt(-100, scene))];
    },
  ],
  'a new bracket is of a moment in a stop of a week, which ended before the token': [
    'notShown',
    'ofAnotherMoment',
    /which of 2 devices/,
    async (scene) => {
      // The cluster records the state of a host with a partner on every day of the stop, and the search for a bracket ends at such a record.
      const partner = scene.partner();
      stop(scene.pass(-8 * DAY).at(-8 * DAY + 10));
      scene.idle(7);
      release(scene.at(-15));
      scene.pass(-10, 30).at(600);
      return [...(await bracketAt(-8 * DAY + HOUR, scene)), ...(await bracketAt(0, scene, partner.device))];
    },
  ],
  ...withAndWithoutOthers('the TSA is still stopped', 'unproven', /a stop order stood/, (scene) =>
    stopped(scene).at(600),
  ),
  ...withAndWithoutOthers(
    'the TSA is still stopped after three days',
    'proven',
    /a stop order stood/,
    (scene) => stopped(scene).idle(3),
  ),
  ...withAndWithoutOthers(
    'the TSA was released, and never passed',
    'unproven',
    /a stop had been lifted/,
    (scene) => released(scene).at(600),
  ),
  ...withAndWithoutOthers(
    'the TSA was released, and has not passed for three days',
    'proven',
    /a stop had been lifted/,
    (scene) => released(scene).idle(3),
  ),
  ...withAndWithoutOthers(
    'an audit failed, and none has followed',
    'unproven',
    /audit 7 failed/i,
    (scene) => failed(scene).at(600),
    'inDoubt',
  ),
  'a stopped host was replaced, and its own evidence names the successor': [
    'yes',
    'proven',
    /vouched for/,
    (scene) => {
      replaced(scene);
      return own(scene);
    },
  ],
  'a stopped host was replaced, and its bracket is of a moment before the successor came': [
    'notShown',
    'ofOtherDevice',
    /do not hold the certificates/,
    (scene) => {
      replaced(scene);
      return bracketAt(-2 * HOUR + 30, scene);
    },
  ],
  'a host was off beside its running partner, and its bracket is of a moment after its return': [
    'notShown',
    'ofOtherDevice',
    /nothing shows that this device had the key/,
    (scene) => {
      const partner = scene.pass(-2 * HOUR).partner();
      for (const second of [-30, 30]) scene.at(second, partner).audit();
      scene.pass(HOUR, HOUR + 60);
      return bracketAt(HOUR + 30, scene);
    },
  ],
  'the TSA is stopped, and a newer bracket of a later moment skips two changes of its units': [
    'notShown',
    'unproven',
    /a stop order stood/,
    async (scene) => {
      const old = await own(stopped(scene).at(600, scene));
      scene.at(HOUR).units([UNIT, SPARE_UNIT]);
      scene.at(2 * HOUR).units([SPARE_UNIT]);
      return [...old, ...(await bracketAt(3 * HOUR, scene.idle(2)))];
    },
  ],
  'both hosts have acknowledged their stops': [
    'notShown',
    'unproven',
    /which of 2 devices/,
    (scene) => {
      const hosts = [scene.tsa, scene.partner()];
      for (const host of hosts) scene.at(-60, host).audit();
      for (const host of hosts) {
        stop(scene.at(-40, host));
        host.acknowledgeStop();
      }
      return own(scene.at(600, scene));
    },
  ],
  'one host is stopped, and its standby has never been started': [
    'notShown',
    'unproven',
    /which of 2 devices.*a stop order stood/,
    (scene) => {
      stoppedBesideIdleStandby(scene, false);
      return own(scene);
    },
  ],
  'one host is stopped, and its standby has been off for nine days': [
    'notShown',
    'unproven',
    /which of 2 devices.*a stop order stood/,
    (scene) => {
      stoppedBesideIdleStandby(scene, true);
      return own(scene);
    },
  ],
  'one host is stopped, and a bracket of the last audit of its idle standby is given too': [
    'notShown',
    'unproven',
    /which of 2 devices.*a stop order stood/,
    async (scene) => {
      const { device } = stoppedBesideIdleStandby(scene, true);
      return [...(await own(scene)), ...(await bracketAt(-9 * DAY + 60, scene, device))];
    },
  ],
  'one host is stopped, and the empty bracket of its standby is of a day before the standby started': [
    'notShown',
    'ofAnotherMoment',
    /which of 2 devices/,
    async (scene) => {
      const standby = scene.at(-12 * DAY, scene).partner();
      standby.audit();
      stop(scene.idle(11).pass(-60).at(-40));
      scene.at(-10, standby).audit();
      scene.at(600);
      return [...(await bracketAt(2, scene)), ...(await bracketAt(-3 * DAY + HOUR, scene, standby.device))];
    },
  ],
  'one host is stopped, and a new bracket of the other is of an earlier moment': [
    'notShown',
    'ofAnotherMoment',
    /which of 2 devices/,
    async (scene) => {
      const partner = scene.partner();
      for (const second of [-HOUR - 30, -HOUR + 30]) scene.at(second, partner).audit();
      stop(scene.pass(-60).at(-40));
      scene.at(-10, partner).audit();
      scene.at(20);
      return [...(await bracketAt(2, scene)), ...(await bracketAt(-HOUR, scene, partner.device))];
    },
  ],
};
