/**
 * Holds scenarios for the two things that state machine version 9 adds to the answer about a token: the basis, and the record that a recording
 * unit's token needs.
 */

import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { sha256 } from '#base/crypto.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { taiNs } from '#base/time/types.js';
import { kindOfEvidence } from '#evidence/file-kinds.js';
import { readTimeStampToken, type Answer, type Basis, type TimeStampToken } from '#verifier/index.js';
import type { InterlockReport } from '#evidence/interlock-report.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { encodeTokenListsFile, hourOf } from '#evidence/moment/list-file.js';
import { decodeMembershipSteps } from '#evidence/members/membership-chain.js';
import { S } from '../../state-machine/cluster.js';
import { made, reportClockFault, thefts } from './answer-stories.js';
import { AuditedDevice, LEASE } from '../audited-device.js';
import { optIn } from '../coverage.js';
import { makeToken, unitCertificate } from '../token-maker.js';
import { Scene, UNIT, release, stop } from './token-stories.js';

export const GATE: InterlockReport = { checks: 'token', probed: true, records: true };
const SDK: InterlockReport = { checks: 'clock', probed: false, records: false };
export const NO_GATE: InterlockReport = { checks: 'hostClock', probed: false, records: false };

const recordingKey = generateKey('ecdsa-p256');
const RECORDING_UNIT = unitCertificate(recordingKey, { serial: 9 });
const SIGNING = { certificate: { serial: 9 } };
const OTHER_TOKEN = makeToken(recordingKey, { ...SIGNING, genTime: '20261223000627Z' });

/** A TSA behind a gate, which publishes its coverage. An ordinary unit signed the token, until `recording` is called. */
export class RecordingScene extends Scene {
  readonly hosts: AuditedDevice[] = [];
  #isRecording = false;

  constructor(version = SUPPORTED_VERSION) {
    super(new AuditedDevice(version));
    this.#join(this.at(-300));
  }

  override partner(): AuditedDevice {
    const partner = this.#join(new AuditedDevice(SUPPORTED_VERSION, LEASE, this.tsa.keyed, 'standby'));
    partner.units([UNIT]);
    return partner;
  }

  /** Gives all hosts the recording unit, which then signs the token. */
  recording(): this {
    if (this.#isRecording) return this;
    this.#isRecording = true;
    for (const host of this.hosts) host.units([UNIT, RECORDING_UNIT], [sha256(spkiOf(recordingKey))]);
    return this.signWith(recordingKey, SIGNING);
  }

  /** Lets the recording unit sign the token for another time. */
  claiming(genTime: string): this {
    return this.recording().signWith(recordingKey, { ...SIGNING, genTime });
  }

  /** The token is in the log 10 s after its time, between two audits. */
  recorded(): this {
    this.recording().pass(-30).at(10).recordTokens([OTHER_TOKEN, this.token]);
    return this.pass(30);
  }

  unrecorded(): this {
    this.recording().pass(-30).at(10).recordTokens([OTHER_TOKEN]);
    return this.pass(30);
  }

  reportStolenUnit(): this {
    const uses = { units: this.hosts.map(({ device }) => device).sort(), node: null, retired: null };
    this.tsa.order({
      command: 'compromiseKey',
      spki: spkiOf(recordingKey),
      since: null,
      uses,
      reason: 'stolen',
    });
    return this;
  }

  get read(): TimeStampToken {
    return readTimeStampToken(this.token) as TimeStampToken;
  }

  /** Brackets, supplements and doubts files. */
  async withoutLists(): Promise<readonly Uint8Array[]> {
    return (await this.fetch()).files.filter((file) => kindOfEvidence(file) !== 'lists');
  }

  /** For each host, every list that it has sent, as the file of the token's hour. */
  async lists(hosts: readonly AuditedDevice[] = this.hosts): Promise<readonly Uint8Array[]> {
    const log = this.tsa.log();
    const { note: checkpoint, size, members: steps } = await log.checkpoint(0);
    const members = steps.length === 0 ? undefined : decodeMembershipSteps(steps);
    const files: Uint8Array[] = [];
    for (const { device, cluster } of hosts) {
      const records = [];
      for (const [index, leaf] of cluster.leaves.entries())
        if (recordOf(leaf, 'tokenList')?.get('device') === device)
          records.push({ index, ...(await log.inclusionProof(index, size)) });
      files.push(encodeTokenListsFile({ device, hour: hourOf(this.read), checkpoint, members, records }));
    }
    return files;
  }

  async files(): Promise<readonly Uint8Array[]> {
    return [...(await this.withoutLists()), ...(await this.lists())];
  }

  #join(host: AuditedDevice): AuditedDevice {
    host.interlock = GATE;
    optIn(host);
    this.hosts.push(host);
    return host;
  }
}

type Tell = (scene: RecordingScene) => unknown;
/** `reason` is matched against the first line of the answer, and against a row. */
type Story = readonly [answer: Answer, basis: Basis | null, reason: RegExp, tell: Tell];

/** What the device states in its audits at −90, −30, +30 and +90 s. */
const stating =
  (...reports: readonly (InterlockReport | undefined)[]): Tell =>
  (scene) => {
    for (const [i, report] of reports.entries()) {
      scene.tsa.interlock = report;
      scene.pass(60 * i - 90);
    }
  };

const always = (report?: InterlockReport): Tell => stating(report, report, report);

const withPartner =
  (report: InterlockReport, auditedAt: number): Tell =>
  (scene) => {
    const partner = scene.partner();
    partner.interlock = report;
    scene.at(auditedAt, partner).audit();
    scene.pass(-30, 30);
  };

export const basisStories: Readonly<Record<string, Story>> = {
  'a gate checked it': ['yes', 'gate', /each token was checked/i, always(GATE)],
  'the SDK checked the clock': ['yes', 'sdk', /the clock was checked before each token/i, always(SDK)],
  'an agent without the gate probed the TSA': [
    'yes',
    'sampled',
    /sampled by token/,
    always({ ...NO_GATE, probed: true }),
  ],
  'nobody saw a token of the TSA': ['yes', 'hostClock', /only its host's clock/i, always(NO_GATE)],
  'the device states nothing': ['yes', 'unknown', /^[^;]*$/, always()],
  'the gate was removed around it': ['yes', 'hostClock', /host's clock/, stating(GATE, GATE, NO_GATE)],
  'the gate was added around it': ['yes', 'hostClock', /host's clock/, stating(NO_GATE, NO_GATE, GATE)],
  'the gate was there only around it': ['yes', 'gate', /each token/i, stating(NO_GATE, GATE, GATE, NO_GATE)],
  'the device went back to an older release': ['yes', 'unknown', /^[^;]*$/, stating(GATE, GATE, undefined)],
  'its partner had no gate': ['yes', 'hostClock', /host's clock/, withPartner(NO_GATE, -40)],
  'its partner without a gate closed within the accuracy': [
    'yes',
    'hostClock',
    /host's clock/,
    withPartner(NO_GATE, -180),
  ],
  'its partner without a gate was closed': ['yes', 'gate', /each token/i, withPartner(NO_GATE, -250)],
};

const ON_RECORD = /on record since 2026-12-23 00:06:36 UTC/;
const secondsAfter = (seconds: bigint) => taiNs(made.earliest + seconds * S);

/** The list comes after the audits on which the answer rests, so that a theft can concern the list alone. */
const recordedAt = (seconds: number, scene: RecordingScene): AuditedDevice => {
  scene.recording().pass(-30, 30).at(seconds).recordTokens([scene.token]);
  return scene.at(seconds + 600);
};

const pair = (scene: RecordingScene): AuditedDevice => {
  const partner = scene.partner();
  scene.recording().at(-40, partner).audit();
  return scene.pass(-30).at(10, partner);
};

export const recordStories: Readonly<Record<string, Story>> = {
  'it is on record': ['yes', 'recorded', ON_RECORD, (scene) => scene.recorded()],
  'it was recorded twice': [
    'yes',
    'recorded',
    ON_RECORD,
    (scene) => scene.recorded().tsa.recordTokens([scene.token]),
  ],
  'it is not on record': ['notShown', null, /not on record, although/, (scene) => scene.unrecorded()],
  'it is dated back into the life of a removed unit': [
    'notShown',
    null,
    /not on record/,
    (scene) => scene.unrecorded().at(600).units([UNIT]),
  ],
  'an ordinary unit beside the recording one signed it': [
    'yes',
    'gate',
    /each token was checked/i,
    (scene) => {
      const { token } = scene;
      scene.unrecorded().token = token;
    },
  ],
  'it is on record, and its unit was stolen': [
    'yes',
    'recorded',
    ON_RECORD,
    (scene) => scene.recorded().reportStolenUnit(),
  ],
  'it is not on record, and its unit was stolen': [
    'inDoubt',
    null,
    /reported stolen.*not on record/,
    (scene) => scene.unrecorded().reportStolenUnit(),
  ],
  'it is on record, and the auditing clock was faulty': [
    'inDoubt',
    null,
    /clock was faulty/,
    (scene) => reportClockFault(scene.recorded().reportStolenUnit().tsa, 'n1'),
  ],
  'it was recorded after an outage of a day': [
    'yes',
    'recorded',
    /since 2026-12-24/,
    (scene) => recordedAt(86_400, scene),
  ],
  'it was recorded more than two days late, while the TAA certified another device': [
    'notShown',
    null,
    // `cert get` fetches no list from so much later.
    /too long|not on record/,
    (scene) => {
      const other = new AuditedDevice(SUPPORTED_VERSION, LEASE, scene.tsa.keyed, 'other', 's-2');
      scene.recording().pass(-30, 30);
      for (let seconds = 1800; seconds <= 2 * 86_400; seconds += 1800) scene.at(seconds, other).audit();
      scene.at(2 * 86_400 + 60).recordTokens([scene.token]);
      scene.at(2 * 86_400 + 660);
    },
  ],
  'it was recorded after a certificate that is 15 minutes newer': [
    'notShown',
    null,
    /too long/,
    (scene) => scene.unrecorded().pass(901).tsa.recordTokens([scene.token]),
  ],
  'it was recorded more than a minute before its time': [
    'notShown',
    null,
    /too long/,
    (scene) => {
      scene.recording().pass(-90).at(-61).recordTokens([scene.token]);
      scene.pass(-30, 30);
    },
  ],
  'the key of the device was stolen before its list': [
    'notShown',
    null,
    /may have been stolen/,
    (scene) => thefts.deviceKey(recordedAt(600, scene), secondsAfter(500n)),
  ],
  'both keys were stolen after its list': [
    'yes',
    'recorded',
    /on record since/,
    (scene) => {
      thefts.deviceKey(recordedAt(600, scene), secondsAfter(601n));
      scene.reportStolenUnit();
    },
  ],
  'the partner recorded it, and their unit was stolen': [
    'yes',
    'recorded',
    ON_RECORD,
    (scene) => {
      pair(scene).recordTokens([scene.token]);
      scene.pass(30).reportStolenUnit();
    },
  ],
  'neither host of a pair recorded it': ['notShown', null, /^(Not shown: )?the token is not on record/, pair],
  'only a device outside its group recorded it': [
    'notShown',
    null,
    /not on record/,
    (scene) => {
      const stranger = new AuditedDevice(SUPPORTED_VERSION, LEASE, scene.unrecorded().tsa.keyed, 'stranger');
      const key = generateKey('ecdsa-p256');
      stranger.interlock = GATE;
      stranger.units([unitCertificate(key)], [sha256(spkiOf(key))]);
      stranger.audit();
      stranger.recordTokens([scene.token]);
      scene.hosts.push(stranger);
    },
  ],
};

export const CONFIRMED = /time was checked and confirmed.*on record since/;

/** The audit in force is 30 s before the token, and its list 10 s after it. */
const listed = (scene: RecordingScene, kind: 'plain' | 'confirmed' = 'confirmed'): RecordingScene => {
  scene.recording().pass(-30).at(10).recordTokens([OTHER_TOKEN, scene.token], kind);
  return scene;
};

/** The device reports a wrong clock that may have written the token's time. */
const reportWrongClock = (tsa: AuditedDevice): void =>
  tsa.sendReport({
    report: 'tokenFault',
    at: tsa.cluster.now,
    from: secondsAfter(-20n),
    until: secondsAfter(20n),
    offset: -2n * S,
  });

const addDoubt = (tsa: AuditedDevice, untilSecond = 20n): void =>
  tsa.order({
    command: 'addDoubt',
    device: tsa.device,
    since: secondsAfter(-20n),
    until: secondsAfter(untilSecond),
    reason: 'a call',
  });

const failsWithin =
  (kind: 'plain' | 'confirmed'): Tell =>
  (scene) => {
    scene
      .recording()
      .pass(-30)
      .at(1)
      .audit(3n * S);
    scene.at(10).recordTokens([scene.token], kind);
  };

/** The device loses its permission 20 s before the token, and is certified again 1 s before it. */
const passesWithin =
  (interrupt: (tsa: AuditedDevice) => unknown): Tell =>
  (scene) => {
    interrupt(scene.recording().pass(-30).at(-20));
    scene.pass(-1).at(10).recordTokens([scene.token], 'confirmed');
    scene.pass(30);
  };

const withWrongStandby: Tell = (scene) => {
  const standby = scene.partner();
  listed(scene).pass(30);
  reportWrongClock(scene.at(600, standby));
};

/** With an ordinary unit, the failure causes a doubt that follows the key, and that only a confirmed token escapes. */
const withFailingPartner =
  (kind: 'plain' | 'confirmed'): Tell =>
  (scene) => {
    const partner = scene.partner();
    scene.recording().at(-40, partner).audit();
    if (kind === 'plain') for (const host of scene.hosts) host.units([RECORDING_UNIT]);
    listed(scene, kind)
      .pass(30)
      .at(40, partner)
      .audit(3n * S);
  };

/** `isPublished` is false if the token lies outside the periods of its coverage statement, so that only a proof file answers. */
type ConfirmedStory = readonly [...story: Story, isPublished?: false];

/** At state machine version 11. */
export const confirmedStories: Readonly<Record<string, ConfirmedStory>> = {
  'it is confirmed': ['yes', 'recorded', CONFIRMED, (scene) => listed(scene).pass(30)],
  'it is confirmed, and was listed again as plain after a crash': [
    'yes',
    'recorded',
    CONFIRMED,
    (scene) => {
      listed(scene).at(20).recordTokens([scene.token]);
      reportWrongClock(scene.pass(30).tsa);
    },
  ],
  'it was listed as plain, and then as confirmed': [
    'yes',
    'recorded',
    CONFIRMED,
    (scene) => {
      scene.recording().pass(-30).at(5).recordTokens([scene.token]);
      scene.at(20).recordTokens([scene.token], 'confirmed');
      scene.pass(30);
    },
  ],
  'it is confirmed, and the next audit failed': [
    'yes',
    'recorded',
    CONFIRMED,
    (scene) =>
      listed(scene)
        .at(30)
        .audit(3n * S),
    false,
  ],
  'it is plain, and the next audit failed': [
    'inDoubt',
    null,
    /clock/,
    (scene) =>
      listed(scene, 'plain')
        .at(30)
        .audit(3n * S),
    false,
  ],
  'it is confirmed, and an audit had failed before it': [
    'no',
    null,
    /audit 2 failed/,
    (scene) => {
      scene
        .recording()
        .pass(-30)
        .at(-20)
        .audit(3n * S);
      scene.at(10).recordTokens([scene.token], 'confirmed');
      scene.pass(30);
    },
    false,
  ],
  'it is confirmed, and an audit failed within its accuracy': [
    'yes',
    'recorded',
    CONFIRMED,
    failsWithin('confirmed'),
    false,
  ],
  'it is plain, and an audit failed within its accuracy': [
    'inDoubt',
    null,
    /clock/,
    failsWithin('plain'),
    false,
  ],
  'it is confirmed, and its device passed again within its accuracy': [
    'yes',
    'recorded',
    CONFIRMED,
    passesWithin((tsa) => tsa.audit(3n * S)),
    false,
  ],
  'it is confirmed, and a stop was lifted and its device passed within its accuracy': [
    'notShown',
    null,
    /a stop was lifted/,
    passesWithin((tsa) => {
      tsa.audit(3n * S);
      stop(tsa);
      release(tsa);
    }),
    false,
  ],
  'it is confirmed, and its first lease began within its accuracy': [
    'yes',
    'recorded',
    CONFIRMED,
    (scene) => {
      scene.recording().pass(-1).at(10).recordTokens([scene.token], 'confirmed');
      scene.pass(30);
    },
    false,
  ],
  'it is confirmed, and its lease began within its accuracy, after a certificate that came too late': [
    'yes',
    'recorded',
    CONFIRMED,
    (scene) => {
      const measuredLongAgo = scene.recording().at(-190);
      measuredLongAgo.audit(0n, 189n * S);
      scene.pass(-0.5).at(10).recordTokens([scene.token], 'confirmed');
      scene.pass(30);
    },
    false,
  ],
  'it is confirmed, and its first lease began within a doubt that people added': [
    'inDoubt',
    null,
    /clock/,
    (scene) => {
      scene.recording().pass(1).at(10).recordTokens([scene.token], 'confirmed');
      addDoubt(scene.pass(30).tsa, -1n);
    },
    false,
  ],
  'it is confirmed, and its last lease ended within its accuracy': [
    'yes',
    'recorded',
    CONFIRMED,
    (scene) => scene.recording().pass(-179).at(10).recordTokens([scene.token], 'confirmed'),
    false,
  ],
  'it is confirmed, and a stop came within its accuracy': [
    'notShown',
    null,
    /was stopped at/,
    (scene) => {
      stop(scene.recording().pass(-30).at(1));
      scene.at(10).recordTokens([scene.token], 'confirmed');
    },
    false,
  ],
  'it is confirmed, and a stop before it was recorded a day late': [
    'no',
    null,
    /a stop order stood/,
    (scene) => {
      const record = scene.recording().pass(-30).at(-20).stopUnrecorded('drill');
      scene.at(10).recordTokens([scene.token], 'confirmed');
      scene.at(86_400);
      record();
    },
    false,
  ],
  'it is confirmed, and its device reported a wrong clock': [
    'yes',
    'recorded',
    CONFIRMED,
    (scene) => reportWrongClock(listed(scene).pass(30).tsa),
  ],
  'it is plain, and its device reported a wrong clock': [
    'inDoubt',
    null,
    /clock/,
    (scene) => reportWrongClock(listed(scene, 'plain').pass(30).tsa),
  ],
  'it is confirmed, and people added a doubt': [
    'inDoubt',
    null,
    /clock/,
    (scene) => addDoubt(listed(scene).pass(30).tsa),
  ],
  'it is confirmed, and the clock of the node was faulty': [
    'inDoubt',
    null,
    /clock was faulty/,
    (scene) => reportClockFault(listed(scene).pass(30).tsa, 'n1'),
  ],
  'it is confirmed, and the key of the node was stolen between the audit in force and the token': [
    'inDoubt',
    null,
    /stolen/,
    (scene) => thefts.nodeKey(listed(scene).at(20), secondsAfter(-10n)),
  ],
  'it is confirmed, and the key of the node was stolen between the token and the next audit': [
    'yes',
    'recorded',
    CONFIRMED,
    (scene) => thefts.nodeKey(listed(scene).pass(30).tsa, secondsAfter(20n)),
  ],
  'it is confirmed, and the key of the device was stolen between its list and the next audit': [
    'yes',
    'recorded',
    CONFIRMED,
    (scene) => thefts.deviceKey(listed(scene).pass(30).at(60), secondsAfter(20n)),
  ],
  'it is confirmed, and a standby came back with a wrong clock': [
    'yes',
    'recorded',
    CONFIRMED,
    withWrongStandby,
  ],
  'it is confirmed, and its partner failed within a lease': [
    'yes',
    'recorded',
    CONFIRMED,
    withFailingPartner('confirmed'),
    false,
  ],
  'it is plain, and its partner failed within a lease': [
    'yes',
    'recorded',
    /clock was vouched for.*on record since/,
    withFailingPartner('plain'),
    false,
  ],
  "it is plain, and the key of its partner's device was stolen": [
    'yes',
    'recorded',
    ON_RECORD,
    (scene) => {
      const partner = scene.partner();
      scene.recording().at(-40, partner).audit();
      listed(scene, 'plain').pass(30).at(40, partner).audit();
      thefts.deviceKey(scene.at(60, partner), secondsAfter(-100n));
    },
  ],
  'a partner recorded it during a stop of its own': [
    'no',
    null,
    /a stop order stood/,
    (scene) => {
      const partner = scene.partner();
      scene.recording().at(-40, partner).audit();
      stop(scene.pass(-30).at(-20, partner));
      scene.at(10, partner).recordTokens([scene.token], 'confirmed');
      scene.pass(30);
    },
    false,
  ],
  'a stopped partner listed it too': [
    'yes',
    'recorded',
    CONFIRMED,
    (scene) => {
      const partner = scene.partner();
      scene.recording().at(-40, partner).audit();
      stop(scene.pass(-30).at(-20, partner));
      scene.at(5, partner).recordTokens([scene.token], 'confirmed');
      scene.at(10).recordTokens([scene.token], 'confirmed');
      scene.pass(30);
    },
    false,
  ],
  'a partner listed it as confirmed, and its own host as plain': [
    'yes',
    'recorded',
    CONFIRMED,
    (scene) => {
      const partner = scene.partner();
      scene.recording().at(-40, partner).audit();
      listed(scene, 'plain').at(15, partner).recordTokens([scene.token], 'confirmed');
      scene.pass(30).at(40, partner).audit();
    },
  ],
  'a partner recorded it, for which only an older unit is registered': [
    'yes',
    'recorded',
    CONFIRMED,
    (scene) => {
      const partner = scene.partner();
      const older = generateKey('ecdsa-p256');
      scene
        .recording()
        .at(-100, partner)
        .units([UNIT, unitCertificate(older)], [sha256(spkiOf(older))]);
      scene.at(-40, partner).audit();
      scene.pass(-30).at(10, partner).recordTokens([scene.token], 'confirmed');
      scene.pass(30).at(40, partner).audit();
    },
  ],
};

/** The files of the token's device, and those of a partner that had left the group shortly before. */
export async function filesWithFormerPartner(scene: RecordingScene): Promise<readonly Uint8Array[]> {
  const partner = scene.partner();
  scene.at(-150, partner).audit();
  scene.at(-100, partner).units([unitCertificate(generateKey('ecdsa-p256'))]);
  scene.pass(-30, 30).idle(3);
  return [...(await scene.fetch(partner.device)).files, ...(await scene.fetch()).files];
}

/** The brackets of a pair from after the settlement, and the doubts files of both from just before and just after it. */
export async function filesAroundSettlement(scene: RecordingScene) {
  scene.partner();
  const doubtsAt = (seconds: number): Promise<Uint8Array[]> =>
    Promise.all(scene.hosts.map((host) => scene.at(seconds, host).doubtsFile()));
  scene.pass(-30, 30);
  const early = await doubtsAt(2 * 86_400 - 10);
  const inTime = await doubtsAt(2 * 86_400 + 10);
  const brackets = (await scene.idle(1).fetch()).files.filter((file) => kindOfEvidence(file) !== 'doubts');
  return { brackets, early, inTime };
}

/** The story three days later. */
export function settledScene(tell: Tell, version = SUPPORTED_VERSION): RecordingScene {
  const scene = new RecordingScene(version);
  tell(scene);
  return scene.idle(3);
}
