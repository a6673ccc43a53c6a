/**
 * Tests each rule for the answer about a token with the example from that rule's comment. Times are seconds from the token's `genTime`, which
 * the examples call 10:00:00. The token's accuracy is 2 s, and a lease lasts 180 s.
 */

import test from 'ava';
import { taiNs } from '#base/time/types.js';
import { devicesLinkedTo, type DeviceCase } from '#evidence/moment/cases/device-case.js';
import { gatherDeviceFacts, judgeDevice } from '#evidence/moment/device.js';
import { openMomentFile } from '#evidence/moment/files.js';
import { gatherGroupFacts, gatherMemberFacts, type GroupMember } from '#evidence/moment/group.js';
import {
  deviceRules,
  groupRules,
  interlockRules,
  makerRules,
  memberRules,
} from '#evidence/moment/rules/index.js';
import type { Interlock } from '#evidence/moment/rules/interlock.js';
import { applyRules } from '#evidence/moment/rules/rule.js';
import { momentFilesFromLog } from '#operations/auditor/evidence/bracket.js';
import { generateKey } from '#platform/pki/signer.js';
import { nodeVerifier } from '#verifier/index.js';
import type { JudgedMoment } from '#evidence/moment/index.js';
import type { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { judgeFetched } from '../../../support/evidence/judge-fetched.js';
import { decidingRule, makerFactsOf, namesOf } from '../../../support/evidence/rules.js';
import { made, reportClockFault, thefts } from '../../../support/evidence/stories/answer-stories.js';
import { RecordingScene } from '../../../support/evidence/stories/recording-stories.js';
import { release, stop, UNIT } from '../../../support/evidence/stories/token-stories.js';
import { unitCertificate } from '../../../support/evidence/token-maker.js';
import { MS, S } from '../../../support/state-machine/cluster.js';
import { TokenAuditedDevice } from '../../../support/state-machine/token-device.js';
import { askAudits } from '../../../support/evidence/asking.js';

type Files = readonly Uint8Array[];
/** @returns the evidence */
type Tell = (scene: RecordingScene) => Promise<Files>;
type Example<Result> = readonly [rule: string, story: string, result: Result, tell: Tell];
type Expected = Partial<Record<keyof JudgedMoment, unknown>>;

const OTHER_UNIT = unitCertificate(generateKey('ecdsa-p256'));

const filesNow = async (scene: RecordingScene, device?: string): Promise<Files> =>
  (await scene.fetch(device)).files;

function filesAt(second: number, scene: RecordingScene): Promise<Files> {
  scene.at(second);
  return filesNow(scene);
}

const isOf = (file: Uint8Array, { device }: AuditedDevice): boolean => openMomentFile(file).device === device;

/** These examples are judged as by a program that has just searched the log. */
const RULES_FROM_LOG = ['noFromLog', 'noForAll'];

const fromLogFor = (rule: string, files: Files) => (RULES_FROM_LOG.includes(rule) ? { files } : undefined);

const judge = ({ token, tsa }: RecordingScene, files: Files, rule: string) =>
  RULES_FROM_LOG.includes(rule)
    ? judgeFetched(files, { token }, tsa.trust)
    : askAudits(files, { token }, tsa.trust, nodeVerifier);

function partnerAuditedAt(second: number, scene: RecordingScene): AuditedDevice {
  const partner = scene.partner();
  scene.at(second, partner).audit();
  return partner;
}

function forgeSignature(scene: RecordingScene): void {
  scene.token = scene.token.with(-1, (scene.token.at(-1) ?? 0) ^ 1);
}

const unheardStop: Tell = (scene) => {
  const partner = partnerAuditedAt(-40, scene);
  stop(scene.pass(-30).at(-20, partner));
  return filesNow(scene.pass(30).idle(3));
};

const unstartedStandby: Tell = (scene) => {
  scene.partner();
  return filesNow(scene.pass(-30, 30).idle(3));
};

const stoppedBesideIdleStandby: Tell = (scene) => {
  partnerAuditedAt(-240, scene);
  stop(scene.pass(-60).at(-40));
  return filesAt(600, scene);
};

const makerExamples: readonly Example<Expected>[] = [
  [
    'recordedToken',
    'the host that recorded the token answers, although its partner had failed',
    { answer: 'yes', group: [] },
    (scene) => {
      const partner = scene.partner();
      scene.recording().at(-40, partner).audit();
      scene
        .pass(-30)
        .at(-10, partner)
        .audit(700n * MS);
      scene.at(10).recordTokens([scene.token], 'confirmed');
      return scene.pass(30).idle(3).files();
    },
  ],
  [
    'oneGroup',
    'both hosts of a pair answer, although the files of one are left out',
    { answer: 'notShown' },
    async (scene) => (await unstartedStandby(scene)).filter((file) => isOf(file, scene.tsa)),
  ],
  [
    'oneDevice',
    'a host answers alone, although the files of a host that had just left the pair are given too',
    { answer: 'yes', group: [] },
    async (scene) => {
      const partner = partnerAuditedAt(-40, scene);
      scene.pass(-30).at(-15, partner).units([OTHER_UNIT]);
      scene.pass(30).idle(3);
      return [...(await filesNow(scene, partner.device)), ...(await filesNow(scene))];
    },
  ],
];

const deviceExamples: readonly Example<Expected>[] = [
  [
    'alteredToken',
    'a forged token is altered, although the TSA was stopped',
    { answer: 'altered' },
    (scene) => {
      stop(scene.pass(-60).at(-40));
      forgeSignature(scene);
      return filesNow(scene.idle(3));
    },
  ],
  [
    'otherDevice',
    'the lapse of a TSA with another unit gives no No',
    { answer: 'notShown', isOfOtherDevice: true, mayBeForbidden: undefined },
    (scene) => {
      scene.tsa.units([OTHER_UNIT]);
      return filesNow(scene.pass(-3_600).idle(3));
    },
  ],
  [
    'lostRecords',
    'a stop gives no No if the records after the stop are lost',
    { answer: 'inDoubt', askAgainAt: undefined },
    (scene) => {
      stop(scene.pass(-60).at(-40));
      scene.at(-30).recover(600n * S);
      return filesNow(scene.idle(3));
    },
  ],
  [
    'provenNo',
    'a stop between two audits gives No, although the unit was stolen too',
    { answer: 'no' },
    (scene) => {
      stop(scene.pass(-60).at(-40));
      release(scene.at(10));
      thefts.unitKey(scene.pass(20).tsa);
      return filesAt(600, scene);
    },
  ],
  [
    'noFromLog',
    'a stop without a release in the whole log gives No',
    { answer: 'no' },
    (scene) => {
      stop(scene.pass(-60).at(-40));
      return filesAt(600, scene);
    },
  ],
  [
    'doubtInForce',
    'the faulty clock of a node puts the token in doubt',
    { answer: 'inDoubt' },
    (scene) => {
      reportClockFault(scene.pass(-30, 30).at(60), 'n1');
      return filesNow(scene.idle(3));
    },
  ],
  [
    'prematureNo',
    'a bracket from before the token gives no No, and names the evidence that can',
    { answer: 'notShown', askAgainAt: made.earliest + 3n * S, isOfAnotherMoment: undefined },
    (scene) => {
      stop(scene.pass(-60).at(-40));
      return filesAt(-20, scene);
    },
  ],
  [
    'openQuestion',
    'a stop within the accuracy gives neither Yes nor No',
    { answer: 'notShown', askAgainAt: undefined },
    (scene) => {
      stop(scene.pass(-60).at(1));
      return filesNow(scene.idle(3));
    },
  ],
  [
    'unexplainedCause',
    'a stolen key of the device gives no Yes without the doubts file',
    { answer: 'notShown', unexplained: 'deviceKey' },
    async (scene) => {
      thefts.deviceKey(scene.pass(-30).at(20), taiNs(made.earliest + 15n * S));
      const { bracket } = await momentFilesFromLog(scene.tsa.log(), scene.device, made);
      return [bracket];
    },
  ],
  [
    'nothingAgainst',
    'a token between two passes is provisional at first',
    { answer: 'provisional', missing: ['settlement'] },
    (scene) => filesAt(600, scene.pass(-30, 30)),
  ],
];

/** The results are about the partner. */
const interlockExamples: readonly Example<Interlock>[] = [
  [
    'recordedLapse',
    'a standby was closed if a later record states its lapse',
    'closed',
    (scene) => {
      partnerAuditedAt(-240, scene);
      return filesNow(scene.pass(-30, 30).idle(2));
    },
  ],
  [
    'noKnownInterlock',
    'a partner that is audited by token is never closed',
    'open',
    (scene) => {
      const partner = new TokenAuditedDevice(scene.tsa.keyed);
      partner.units([UNIT, partner.unit.certificate]);
      scene.at(-240, partner).audit();
      return filesAt(600, scene.pass(-30, 30));
    },
  ],
  [
    'acknowledgedStop',
    'a partner was closed from its acknowledgement of a stop until its next certificate',
    'closed',
    (scene) => {
      const partner = partnerAuditedAt(-40, scene);
      stop(scene.pass(-30).at(-20, partner));
      partner.acknowledgeStop();
      release(scene.at(10, partner));
      scene.at(20, partner).audit();
      return filesAt(600, scene.pass(30));
    },
  ],
  [
    'endedLeases',
    'a standby was closed so far before its daily record',
    'closedSoFar',
    stoppedBesideIdleStandby,
  ],
  ['possibleLease', 'a partner that may not have heard of its stop was open', 'open', unheardStop],
];

/** The results are about the partner. */
const memberExamples: readonly Example<GroupMember['state']>[] = [
  [
    'ownYes',
    'a partner between two passes is vouched for',
    'vouched',
    (scene) => {
      const partner = partnerAuditedAt(-40, scene);
      scene.pass(-30).at(20, partner).audit();
      return filesAt(600, scene);
    },
  ],
  [
    'doubtedMember',
    'a standby whose clock wrote the time of the token is not cleared, although it was off',
    'notCleared',
    (scene) => {
      const { device } = partnerAuditedAt(-240, scene);
      const since = taiNs(made.earliest - 10n * S);
      const until = taiNs(made.latest + 10n * S);
      scene.pass(-30, 30).idle(3).tsa.order({ command: 'addDoubt', device, since, until, reason: 'its log' });
      return filesNow(scene);
    },
  ],
  [
    'unvouchedPeriod',
    'a partner that may not have heard of its stop is not cleared',
    'notCleared',
    unheardStop,
  ],
  ['closedThroughout', 'a standby that was never started is closed', 'closed', unstartedStandby],
  [
    'vouchedWhileOpen',
    'a partner that starts within the accuracy is vouched for',
    'vouched',
    (scene) => {
      const partner = scene.partner();
      scene.pass(-30).at(0, partner).audit();
      return filesAt(600, scene.pass(30));
    },
  ],
];

const groupExamples: readonly Example<Expected>[] = [
  ['allCleared', 'a sound host beside a closed standby gives Yes', { answer: 'yes' }, unstartedStandby],
  [
    'alteredForOne',
    'a forged token of a pair is altered',
    { answer: 'altered' },
    (scene) => {
      forgeSignature(scene);
      return unstartedStandby(scene);
    },
  ],
  ['noForAll', 'a stopped host beside an idle standby gives No', { answer: 'no' }, stoppedBesideIdleStandby],
  [
    'doubtAboutOne',
    'the stolen key of a running partner puts the token in doubt',
    { answer: 'inDoubt' },
    (scene) => {
      const partner = partnerAuditedAt(-40, scene);
      thefts.deviceKey(scene.pass(-30).at(20, partner));
      return filesNow(scene.pass(30).idle(3));
    },
  ],
  [
    'prematureNoForAll',
    'an old bracket of the standby gives no No, and names the evidence that can',
    { answer: 'notShown', askAgainAt: made.earliest + 3n * S },
    async (scene) => {
      const partner = partnerAuditedAt(-240, scene);
      stop(scene.pass(-60).at(-40));
      const old = await filesAt(-20, scene);
      const fresh = await filesAt(600, scene);
      return [...fresh.filter((file) => isOf(file, scene.tsa)), ...old.filter((file) => isOf(file, partner))];
    },
  ],
  [
    'unclearMaker',
    'a sound host beside a partner that is not cleared gives neither Yes nor No',
    { answer: 'notShown', askAgainAt: undefined },
    unheardStop,
  ],
];

async function partnerIn(tell: Tell): Promise<DeviceCase> {
  const scene = new RecordingScene();
  const { cases } = makerFactsOf(scene, await tell(scene));
  return cases.find(({ evidence }) => evidence.device !== scene.device) as DeviceCase;
}

for (const [rule, story, expected, tell] of makerExamples)
  test(`${rule}: ${story}`, async (t) => {
    const scene = new RecordingScene();
    const files = await tell(scene);
    t.is(decidingRule(makerRules, makerFactsOf(scene, files)), rule);
    t.like(judge(scene, files, rule), expected);
  });

for (const [rule, story, expected, tell] of deviceExamples)
  test(`${rule}: ${story}`, async (t) => {
    const scene = new RecordingScene();
    const files = await tell(scene);
    const [asked] = makerFactsOf(scene, files, fromLogFor(rule, files)).cases;
    t.is(decidingRule(deviceRules, gatherDeviceFacts(asked as DeviceCase).facts), rule);
    t.like(judge(scene, files, rule), expected);
  });

for (const [rule, story, expected, tell] of interlockExamples)
  test(`${rule}: ${story}`, async (t) => {
    const { evidence, moment: period } = await partnerIn(tell);
    t.is(decidingRule(interlockRules, { evidence, period }), rule);
    t.is(applyRules(interlockRules, { evidence, period }), expected);
  });

for (const [rule, story, expected, tell] of memberExamples)
  test(`${rule}: ${story}`, async (t) => {
    const partner = await partnerIn(tell);
    const facts = gatherMemberFacts(partner, judgeDevice(partner), false);
    t.is(decidingRule(memberRules, facts), rule);
    t.is(applyRules(memberRules, facts).state, expected);
  });

for (const [rule, story, expected, tell] of groupExamples)
  test(`${rule}: ${story}`, async (t) => {
    const scene = new RecordingScene();
    const files = await tell(scene);
    const { cases } = makerFactsOf(scene, files, fromLogFor(rule, files));
    t.is(decidingRule(groupRules, gatherGroupFacts(devicesLinkedTo(scene.device, cases), cases)), rule);
    t.like(judge(scene, files, rule), expected);
  });

test('every rule about a token has its example, in the order of the rules', (t) => {
  const examples = [makerExamples, deviceExamples, interlockExamples, memberExamples, groupExamples];
  t.deepEqual<unknown, unknown>(
    examples.map((list) => list.map(([rule]) => rule)),
    [makerRules, deviceRules, interlockRules, memberRules, groupRules].map(namesOf),
  );
});
