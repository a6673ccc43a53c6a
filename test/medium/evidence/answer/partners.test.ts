/**
 * Tests when another device of a group (a partner) is ruled out as the issuer of a token. Times are seconds from the token's `genTime`. The
 * token may have been issued at any time from −2 s to +3 s, and a lease lasts 180 s.
 */

import test from 'ava';
import { sha256 } from '#base/crypto.js';
import { taiNs } from '#base/time/types.js';
import { openMomentFile } from '#evidence/moment/files.js';
import { momentFilesFromLog } from '#operations/auditor/evidence/bracket.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { nodeVerifier, type Answer } from '#verifier/index.js';
import type { JudgedMoment } from '#evidence/moment/index.js';
import type { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { made } from '../../../support/evidence/stories/answer-stories.js';
import { RecordingScene } from '../../../support/evidence/stories/recording-stories.js';
import { release, Scene, stop, UNIT } from '../../../support/evidence/stories/token-stories.js';
import { unitCertificate } from '../../../support/evidence/token-maker.js';
import { S } from '../../../support/state-machine/cluster.js';
import { askAudits } from '../../../support/evidence/asking.js';

type Files = readonly Uint8Array[];

function judge({ token, tsa }: Scene, files: Files): JudgedMoment {
  const judged = askAudits(files, { token }, tsa.trust, nodeVerifier);
  if (!judged.ok) throw new Error(judged.message);
  return judged;
}

const acts = {
  pass: (host: AuditedDevice) => host.audit(),
  stop,
  acknowledge: (host: AuditedDevice) => host.acknowledgeStop(),
  release,
};
type Event = readonly [second: number, act: keyof typeof acts];

/** @returns the partner, after the events of both hosts in the order of their times */
function play(scene: Scene, ofHost: readonly Event[], ofPartner: readonly Event[]): AuditedDevice {
  const partner = scene.partner();
  const events = [
    ...ofHost.map(([second, act]) => ({ second, act, host: scene.tsa })),
    ...ofPartner.map(([second, act]) => ({ second, act, host: partner })),
  ];
  for (const { second, act, host } of events.toSorted((a, b) => a.second - b.second))
    acts[act](scene.at(second, host));
  return partner;
}

const stateOf = ({ group }: JudgedMoment, partner: AuditedDevice) =>
  group.find(({ device }) => device === partner.device)?.state;

const filesWithout = async (scene: Scene, { device }: AuditedDevice): Promise<Files> =>
  (await scene.fetch()).files.filter((file) => openMomentFile(file).device !== device);

/** With its supplement, which holds the acknowledgements. */
async function bracketAt(second: number, host: AuditedDevice): Promise<Files> {
  const time = taiNs(made.earliest + BigInt(second) * S);
  const moment = { earliest: time, latest: time };
  const { bracket, supplement } = await momentFilesFromLog(host.log(), host.device, moment);
  return [bracket, supplement ?? []].flat();
}

const SOUND: readonly Event[] = [
  [-30, 'pass'],
  [30, 'pass'],
];
const STOPPED: readonly Event[] = [
  [-60, 'pass'],
  [-50, 'stop'],
];
const OBEYING: readonly Event[] = [...STOPPED, [-45, 'acknowledge']];
const BACK_LATER: readonly Event[] = [
  [10, 'release'],
  [20, 'pass'],
];
/** The partner gets a new lease, and may not hear of the stop that ends it. */
const OPEN_AGAIN: readonly Event[] = [
  [-20, 'pass'],
  [-10, 'stop'],
];

const stories: readonly (readonly [
  story: string,
  ofHost: readonly Event[],
  ofPartner: readonly Event[],
  Answer,
])[] = [
  [
    'a sound host has a partner that acknowledged its stop only afterwards',
    SOUND,
    [...STOPPED, [5, 'acknowledge']],
    'notShown',
  ],
  [
    'a sound host has a partner that acknowledged its stop within the moment',
    SOUND,
    [...STOPPED, [0, 'acknowledge']],
    'notShown',
  ],
  [
    'a sound host has a partner that obeyed its stop until a later pass',
    SOUND,
    [...OBEYING, ...BACK_LATER],
    'yes',
  ],
  ['a stopped host has a sound partner', STOPPED, SOUND, 'notShown'],
  ['a stopped host has a partner that starts within the moment', STOPPED, [[0, 'pass']], 'notShown'],
  ['a stopped host has a partner whose lease ends within the moment', STOPPED, [[-180, 'pass']], 'notShown'],
  ['a stopped host has a partner that starts after the moment', STOPPED, [[10, 'pass']], 'no'],
];

for (const [story, ofHost, ofPartner, answer] of stories)
  test(`the token of a pair gets ${answer} if ${story}`, async (t) => {
    const scene = new Scene();
    play(scene, ofHost, ofPartner);
    t.is(judge(scene, (await scene.idle(3).fetch()).files).answer, answer);
  });

test('a stopped host gives no No without the files of its partner', async (t) => {
  const scene = new Scene();
  const partner = play(scene, STOPPED, SOUND);
  t.like(judge(scene, await filesWithout(scene.idle(3), partner)), { answer: 'notShown' });
});

test('the acknowledgement of an earlier stop does not clear a partner that has passed since', async (t) => {
  const scene = new Scene();
  const partner = play(scene, [[-30, 'pass']], [...OBEYING, [-25, 'release']]);
  const old = await bracketAt(0, partner);
  for (const [second, act] of OPEN_AGAIN) acts[act](scene.at(second, partner));
  const { files } = await scene.pass(30).idle(3).fetch();
  t.like(judge(scene, [...files, ...old]), { answer: 'notShown' });
});

for (const [what, before] of [
  ['an acknowledged stop', [...OBEYING, [-25, 'release']]],
  ['an ended lease', [[-240, 'pass']]],
] as const)
  test(`${what} does not clear a partner if the evidence leaves out its next certificate`, async (t) => {
    const scene = new Scene();
    const partner = play(scene, [[-30, 'pass']], before);
    const old = await bracketAt(0, partner);
    for (const [second, act] of [...OPEN_AGAIN, ...BACK_LATER, [80, 'pass']] as const)
      acts[act](scene.at(second, partner));
    scene.pass(90).idle(3);
    const later = await bracketAt(50, partner);
    const judged = judge(scene, [...(await filesWithout(scene, partner)), ...old, ...later]);
    t.is(stateOf(judged, partner), 'notCleared');
    t.is(judged.answer, 'notShown');
  });

test('the group answers for a recorded token only once the host that listed it is proven to lack the unit', async (t) => {
  const scene = new RecordingScene();
  const partner = scene.partner();
  const older = generateKey('ecdsa-p256');
  scene
    .recording()
    .at(-100, partner)
    .units([UNIT, unitCertificate(older)], [sha256(spkiOf(older))]);
  scene.at(-40, partner).audit();
  scene.pass(-30).at(10, partner).recordTokens([scene.token], 'confirmed');
  scene.pass(30).at(35);
  // No record of the partner's units follows the moment yet.
  t.like(judge(scene, await scene.files()), { answer: 'notShown', device: partner.device });
  scene.at(40, partner).audit();
  t.like(judge(scene, await scene.files()), { answer: 'provisional', device: scene.device });
});
