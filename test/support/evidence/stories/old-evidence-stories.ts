/**
 * Holds scenarios in which evidence was fetched while a TSA was forbidden to issue, each with the answer that a later token must get from that
 * evidence. They test the TypeScript and Python verifiers.
 */

import { isDoubtsFile } from '#evidence/moment/files.js';
import type { Answer } from '#verifier/index.js';
import { MS } from '../../state-machine/cluster.js';
import { thefts, unitKey } from './answer-stories.js';
import { close } from '../closing.js';
import { unitCertificate } from '../token-maker.js';
import { release, stop, type Scene } from './token-stories.js';

type Files = readonly Uint8Array[];
/** Newer evidence may decide a `premature` answer. An `unproven` one would be No from the log. The token's moment ends at second 2. */
type Story = readonly [
  answer: Answer,
  kind: 'premature' | 'unproven',
  tell: (scene: Scene) => Promise<Files>,
];

const NEXT_YEAR = { genTime: '20271223000626Z' };

async function fetchedAt(second: number, scene: Scene): Promise<Files> {
  scene.at(second);
  return (await scene.fetch()).files;
}

function stopped(scene: Scene): Scene {
  stop(scene.pass(-60).at(-40));
  return scene;
}

function failed(scene: Scene): Scene {
  scene
    .pass(-60)
    .at(-40)
    .audit(700n * MS);
  return scene;
}

/** The second host of a pair has had no lease for minutes. @returns its files as of that time */
async function besideIdleHost(scene: Scene): Promise<Files> {
  const partner = scene.partner();
  scene.at(-600, partner).audit();
  stopped(scene).at(-20);
  const { bracket, supplement } = await scene.fetch(partner.device);
  return [bracket, supplement ?? []].flat();
}

export const oldEvidenceStories: Readonly<Record<string, Story>> = {
  'its evidence ends during a stop': ['notShown', 'premature', (scene) => fetchedAt(-20, stopped(scene))],
  'its evidence ends within its accuracy': [
    'notShown',
    'premature',
    (scene) => fetchedAt(2.9, stopped(scene)),
  ],
  'a stop stands in the second after it': ['notShown', 'unproven', (scene) => fetchedAt(3, stopped(scene))],
  'its evidence ends after a failed audit': [
    'inDoubt',
    'premature',
    (scene) => fetchedAt(-20, failed(scene)),
  ],
  'a failure stands in the second after it': ['inDoubt', 'unproven', (scene) => fetchedAt(3, failed(scene))],
  'its evidence ends between a release and the next audit': [
    'notShown',
    'premature',
    (scene) => {
      release(stopped(scene).at(-30));
      return fetchedAt(-20, scene);
    },
  ],
  'only the doubts file is newer than it': [
    'notShown',
    'premature',
    async (scene) => [...(await fetchedAt(-20, stopped(scene))), await scene.at(60).doubtsFile()],
  ],
  'a record is newer than it, although the checkpoint is dated in its last second': [
    'inDoubt',
    'unproven',
    (scene) => {
      failed(scene)
        .at(2.5)
        .audit(700n * MS);
      return fetchedAt(2.6, scene);
    },
  ],
  'its evidence ends during a stop, and reports its key as stolen': [
    'inDoubt',
    'premature',
    (scene) => {
      thefts.unitKey(stopped(scene).at(-30));
      return fetchedAt(-20, scene);
    },
  ],
  'its evidence ends during a stop, and its certificate had expired': [
    'notShown',
    'premature',
    (scene) => {
      scene.tsa.units([unitCertificate(unitKey, { notAfter: '20261201000000Z' })]);
      return fetchedAt(-20, stopped(scene));
    },
  ],
  'one host is stopped, and the other is known to be closed': [
    'notShown',
    'unproven',
    async (scene) => {
      await besideIdleHost(scene);
      return fetchedAt(3, scene);
    },
  ],
  'one host is stopped, and the evidence of the other ends before it': [
    'notShown',
    'premature',
    async (scene) => {
      const ofPartner = await besideIdleHost(scene);
      scene.at(3);
      const { bracket, supplement } = await scene.fetch();
      return [bracket, supplement ?? [], ofPartner].flat();
    },
  ],
  'its TAA had closed long before, and its bracket is from after that': [
    'notShown',
    'unproven',
    async (scene) => {
      await close(stopped(scene).idle(3).tsa);
      return (await scene.signWith(unitKey, NEXT_YEAR).fetch()).files;
    },
  ],
  'its bracket is from before the closing of its TAA': [
    'notShown',
    'premature',
    async (scene) => {
      stop(scene.signWith(unitKey, NEXT_YEAR).pass(-60).tsa);
      const early = (await scene.fetch()).files.filter((file) => !isDoubtsFile(file));
      await close(scene.tsa);
      return [...early, await scene.tsa.doubtsFile()];
    },
  ],
};
