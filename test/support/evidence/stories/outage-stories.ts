/**
 * Holds scenarios in which a token is recorded late, with the outages and other events between its issue and its record. Times are seconds from
 * the token's `genTime`.
 */

import { SUPPORTED_VERSION } from '#state-machine/state.js';
import type { Answer } from '#verifier/index.js';
import { AuditedDevice, LEASE } from '../audited-device.js';
import { RecordingScene } from './recording-stories.js';

const HOUR = 3_600;

/** Returns the scene at the time of the record. */
type Tell = () => RecordingScene;

const lastAudited = (version: number): RecordingScene =>
  new RecordingScene(version).recording().pass(-30, 30);

/** The device of another subscriber is audited twice an hour in these periods, which are in hours. The record comes at the end of the last. */
function whileCertifying(
  scene: RecordingScene,
  ...periods: readonly (readonly [number, number])[]
): RecordingScene {
  const other = new AuditedDevice(SUPPORTED_VERSION, LEASE, scene.tsa.keyed, 'other', 's-2');
  for (const [from, until] of periods)
    for (let hour = from; hour <= until; hour += 0.5) scene.at(hour * HOUR, other).audit();
  return scene;
}

function raisedAfter(hours: number): RecordingScene {
  const scene = lastAudited(9);
  scene.at(hours * HOUR).raiseVersion(10);
  return scene;
}

export const outageStories = {
  'after an outage of three days': ['yes', () => lastAudited(10).idle(3)],
  'after an outage of three days at version 9': ['notShown', () => lastAudited(9).idle(3)],
  'after two days in which another device was certified': [
    'notShown',
    () => whileCertifying(lastAudited(10), [0.5, 50]),
  ],
  'after two outages with 46 hours of service around them': [
    'yes',
    () => whileCertifying(lastAudited(10), [72, 92], [150, 174]),
  ],
  'after two outages with 50 hours of service around them': [
    'notShown',
    () => whileCertifying(lastAudited(10), [72, 92], [150, 178]),
  ],
  'after an outage and a new certificate of its device': ['notShown', () => lastAudited(10).pass(72 * HOUR)],
  'after an outage that followed the raise to version 10': [
    'yes',
    () => whileCertifying(raisedAfter(1), [2, 3], [72, 73]),
  ],
  'after an outage that preceded the raise to version 10': [
    'notShown',
    () => whileCertifying(raisedAfter(72), [73, 74]),
  ],
} as const satisfies Record<string, readonly [Answer, Tell]>;

export function recordedAfter(tell: Tell): RecordingScene {
  const scene = tell();
  scene.tsa.recordTokens([scene.token]);
  return scene;
}
