/**
 * Holds scenarios of the events around a token at state machine version 8, each with the answer that the token must get. The tests of three
 * verifiers share these scenarios.
 */

import type { KeyObject } from 'node:crypto';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import {
  directorySource,
  evidenceOfMoment,
  type MomentEvidence,
} from '#operations/auditor/evidence/source.js';
import { createUnit, type TimeStampingUnit } from '#lab/rfc3161/unit.js';
import { generateKey } from '#platform/pki/signer.js';
import type { Answer } from '#verifier/index.js';
import { readMomentQuery } from '#evidence/moment/index.js';
import { MS, S } from '../../state-machine/cluster.js';
import { TokenAuditedDevice } from '../../state-machine/token-device.js';
import { made, reportClockFault, unitKey } from './answer-stories.js';
import { AuditedDevice, DAY, LEASE } from '../audited-device.js';
import { makeToken, unitCertificate, type TokenOptions } from '../token-maker.js';

export const UNIT = unitCertificate(unitKey);
const ISSUED_BY_UNIT = unitCertificate(generateKey('ecdsa-p256'), { subject: Uint8Array.of(0x30, 0) });
const OTHER_UNIT = unitCertificate(generateKey('ecdsa-p256'));
const WRONG = 700n * MS;

/** Times are seconds from the token's `genTime`. Its accuracy is 2 s. */
export class Scene {
  readonly tsa: AuditedDevice;
  /** The device that is asked about. */
  device: string;
  token = makeToken(unitKey, { accuracySeconds: 2 });
  auditAgain: () => unknown = () => this.tsa.audit();

  constructor(tsa = new AuditedDevice()) {
    this.tsa = tsa;
    this.device = tsa.device;
    this.at(-30 * 86_400).units([UNIT]);
  }

  at<T = AuditedDevice>(seconds: number, device = this.tsa as T): T {
    this.tsa.cluster.now = made.earliest + BigInt(Math.round(seconds * 1000)) * MS;
    return device;
  }

  pass(...times: readonly number[]): this {
    for (const time of times) this.at(time).audit();
    return this;
  }

  signWith(key: KeyObject, options: TokenOptions = {}): this {
    this.token = makeToken(key, { accuracySeconds: 2, ...options });
    return this;
  }

  /** A second host with the same unit. */
  partner(): AuditedDevice {
    const partner = new AuditedDevice(SUPPORTED_VERSION, LEASE, this.tsa.keyed, 'standby');
    partner.interlock = this.tsa.interlock;
    partner.units([UNIT]);
    return partner;
  }

  /** Days pass without any audit. */
  idle(days: number): this {
    for (let day = 0; day < days; day++) {
      this.tsa.wait(DAY);
      this.tsa.cluster.propose('n1', { kind: 'checkpoint' });
    }
    return this;
  }

  fetch(device = this.device): Promise<MomentEvidence> {
    const { tsa, token } = this;
    const { cluster, genesisFile } = tsa;
    const query = readMomentQuery({ token });
    if ('ok' in query) throw new Error(query.message);
    cluster.propose('n1', { kind: 'doubtRoot' });
    const log = {
      ...tsa.log(),
      stateMachine: cluster.stateMachine,
      published: cluster.leaves.length,
      genesisFile,
    };
    return evidenceOfMoment(directorySource(log, { device, identity: device }), { token }, query.when);
  }
}

export const stop = (tsa: AuditedDevice, reason = 'drill'): void =>
  tsa.order({ command: 'stopClient', device: tsa.device, reason });
export const release = (tsa: AuditedDevice): void =>
  tsa.order({ command: 'releaseClient', device: tsa.device, reason: 'over' });

/** `reason` is matched against the first line of the answer. */
type Story = readonly [answer: Answer, reason: RegExp, tell: (scene: Scene) => void];

const stopped =
  (from: number, until: number, ...passes: readonly number[]) =>
  (scene: Scene): void => {
    stop(scene.pass(-60).at(from));
    release(scene.at(until));
    scene.pass(...passes);
  };

const failed =
  (at: number, ...passes: readonly number[]) =>
  (scene: Scene): void => {
    scene.pass(-60).at(at).audit(WRONG);
    scene.pass(...passes);
  };

const replaced =
  (before: readonly Uint8Array[], at: number, after: readonly Uint8Array[]) =>
  (scene: Scene): void => {
    scene.tsa.units(before);
    scene.pass(-60).at(at).units(after);
    scene.pass(60);
  };

const expiring =
  (notAfter: string, named: TokenOptions = {}) =>
  (scene: Scene): void => {
    scene.tsa.units([unitCertificate(unitKey, { notAfter })]);
    scene.signWith(unitKey, named).pass(-60, 60);
  };

const YES = /vouched for/;

const ofOneHost: Readonly<Record<string, Story>> = {
  'it was stopped throughout': ['no', /a stop order stood/, stopped(-10, 10, 20)],
  'it was stopped within the accuracy': ['notShown', /the TSA was stopped at/, stopped(1, 10, 20)],
  'it was stopped within the limit after the moment': [
    'notShown',
    /the TSA was stopped at/,
    stopped(2.4, 10, 20),
  ],
  'it was stopped later': ['yes', YES, stopped(2.6, 10, 20)],
  'it was released and not yet audited': ['no', /no audit was passed/, stopped(-20, -10, 20)],
  'it was released and audited within the accuracy': [
    'notShown',
    /a stop was lifted/,
    stopped(-20, -10, -1, 20),
  ],
  'a node that did not know the time stopped it': [
    'notShown',
    /was stopped between/,
    (scene) => {
      scene.pass(-60).at(30).stopUnrecorded('drill', false)();
    },
  ],
  'an audit had failed': ['no', /audit 2 failed/, failed(-10, 20)],
  'an audit failed after it': ['notShown', /after the moment/, failed(3, 20)],
  'an audit had failed, and the next passed within the accuracy': [
    'notShown',
    /whole moment/,
    failed(-10, 1, 20),
  ],
  'an audit failed after the lease': ['yes', YES, failed(130, 140)],
  'an audit failed in a lease that had just been renewed': [
    'notShown',
    /audit 3 failed/,
    (scene) => {
      scene
        .pass(-170)
        .at(-5)
        .audit(0n, 10n * S);
      scene.at(30).audit(WRONG);
      scene.pass(60);
    },
  ],
  'the lease had ended, and an audit was voided': [
    'no',
    /lease of audit 1 had ended/,
    (scene) => {
      scene.pass(-200).at(-100).voidedAudit();
      scene.pass(60);
    },
  ],
  'the lease ended within the accuracy': [
    'notShown',
    /lease of audit 1/,
    (scene) => void scene.pass(-180, 60),
  ],
  'a lease began within the accuracy': [
    'notShown',
    /lease of audit 1/,
    (scene) => void scene.pass(-300, 0, 60),
  ],
  'several leases cover the accuracy': [
    'yes',
    YES,
    (scene) =>
      void scene.signWith(unitKey, { accuracySeconds: 300 }).pass(-360, -240, -120, 0, 120, 240, 360),
  ],
  'it was switched off for good after the token': ['yes', YES, (scene) => void scene.pass(-60)],
  'it was switched off for good, and its unit was replaced': [
    'yes',
    YES,
    (scene) => scene.pass(-60).at(7200).units([OTHER_UNIT]),
  ],
  'it had been switched off for good': ['no', /had ended/, (scene) => void scene.pass(-600)],
  'it was stopped more often than a bracket has room for': [
    'yes',
    YES,
    (scene) => {
      scene.pass(-60, 60);
      for (let i = 0; i < 33; i++) [stop, release].forEach((order) => order(scene.tsa));
    },
  ],
  'only the last audit is in doubt': [
    'inDoubt',
    /clock was faulty/,
    (scene) => reportClockFault(scene.pass(-60, 60).at(620), 'n1'),
  ],
  'the unit had just been added': ['yes', YES, replaced([OTHER_UNIT], -10, [OTHER_UNIT, UNIT])],
  'the unit was added within the accuracy': ['notShown', /whole moment/, replaced([OTHER_UNIT], 0, [UNIT])],
  'the unit was added later': ['notShown', /no registered/, replaced([OTHER_UNIT], 10, [UNIT])],
  'the unit had just been removed': ['notShown', /no registered/, replaced([UNIT], -10, [OTHER_UNIT])],
  'its key is listed only as the authority of a chain': [
    'notShown',
    /no registered/,
    replaced([UNIT], -10, [UNIT, ISSUED_BY_UNIT]),
  ],
  'the unit was removed later': ['yes', YES, replaced([UNIT], 10, [OTHER_UNIT])],
  'the certificate was renewed for the same key': [
    'yes',
    YES,
    expiring('20300101000000Z', { certificate: { serial: 8 } }),
  ],
  'only the expired certificate of a renewed key is registered': [
    'notShown',
    /a registered key/,
    expiring('20261201000000Z', { certificate: { serial: 8 } }),
  ],
  'the certificate had expired': ['no', /was not valid/, expiring('20261223000623Z')],
  'the certificate expired within the accuracy': [
    'notShown',
    /a registered key/,
    expiring('20261223000625Z'),
  ],
  'the certificate expired in the same second': ['yes', YES, expiring('20261223000626Z')],
};

/** The first host passes at −30 s and +30 s. `earlier` and `later` are what its partner does before and between these. */
const paired =
  (earlier: (partner: AuditedDevice, scene: Scene) => unknown, later?: typeof earlier) =>
  (scene: Scene): void => {
    const partner = scene.partner();
    earlier(partner, scene);
    scene.pass(-30);
    later?.(partner, scene);
    scene.pass(30);
  };

const passAt =
  (seconds: number, offset = 0n) =>
  (partner: AuditedDevice, scene: Scene) =>
    scene.at(seconds, partner).audit(offset);

const ofPairs: Readonly<Record<string, Story>> = {
  'both hosts were vouched for': ['yes', YES, paired(passAt(-40), passAt(20))],
  'the partner was never started': ['yes', YES, paired(() => undefined)],
  'the partner had been off for a week': [
    'yes',
    YES,
    paired((partner, scene) => {
      scene.at(-7.5 * 86_400, partner).audit();
      scene.idle(7);
    }),
  ],
  'the lease of the partner ended within the accuracy': ['yes', YES, paired(passAt(-180))],
  'the partner started within the accuracy': ['yes', YES, paired(() => undefined, passAt(0))],
  'the partner had failed, and still had a lease': [
    'notShown',
    /which of 2 devices.*failed/,
    paired(passAt(-40), passAt(-10, WRONG)),
  ],
  'the partner had failed, and had no lease': ['yes', YES, paired(passAt(-400), passAt(-10, WRONG))],
  'the partner may not have heard of its stop': [
    'notShown',
    /which of 2 devices.*stop order/,
    paired(passAt(-40), (partner) => stop(partner)),
  ],
  'the partner had acknowledged its stop': [
    'yes',
    YES,
    paired(passAt(-40), (partner) => {
      stop(partner);
      partner.acknowledgeStop();
    }),
  ],
  'both hosts were stopped': [
    'no',
    /none of the 2 devices/,
    paired(passAt(-40), (partner, { tsa }) => [partner, tsa].map((host) => stop(host))),
  ],
  'the key of the partner was stolen': [
    'inDoubt',
    /key of the device/,
    paired(passAt(-40), (partner, scene) => {
      scene.at(20).order({
        command: 'revokeCredential',
        device: partner.device,
        spki: partner.key.spki,
        reason: 'stolen',
      });
    }),
  ],
  'a failing partner joined and left between two audits': [
    'notShown',
    /which of 2 devices/,
    (scene) => {
      const partner = scene.pass(-30).partner();
      scene.at(-20, partner).audit();
      scene.at(-10, partner).audit(WRONG);
      scene.at(10, partner).units([OTHER_UNIT]);
      scene.pass(30);
    },
  ],
};

const validity = { notBefore: 1_700_000_000, notAfter: 2_100_000_000 };
const own = createUnit('Unit 1', validity);
const other = createUnit('Unit 2', validity);

/** A TSA with two units behind its URL. `own` signed the token. */
const byToken =
  (...audits: readonly (readonly [seconds: number, unit: TimeStampingUnit, offset?: bigint])[]) =>
  (scene: Scene): void => {
    const tsa = new TokenAuditedDevice(scene.tsa.keyed);
    tsa.units([unitCertificate(own.key), other.certificate]);
    scene.signWith(own.key).device = tsa.device;
    scene.auditAgain = () => tsa.audit({ unit: other });
    for (const [seconds, unit, offset = 0n] of audits) scene.at(seconds, tsa).audit({ unit, offset });
  };

const ofUnitsBehindOneUrl: Readonly<Record<string, Story>> = {
  'two units behind one URL were both audited': [
    'yesWithoutInterlock',
    YES,
    byToken([-40, own], [-35, other], [20, other], [25, own]),
  ],
  'its unit behind the URL failed next': [
    'inDoubt',
    /./,
    byToken([-40, own], [-35, other], [20, other], [25, own, WRONG], [80, own]),
  ],
  'its unit behind the URL was not reached again': [
    'notShown',
    /did not both measure/,
    byToken([-90, other], [-40, own], [20, other]),
  ],
  'its unit had just taken over': ['yesWithoutInterlock', YES, byToken([-40, other], [20, own])],
  'its unit was about to be replaced': ['yesWithoutInterlock', YES, byToken([-40, own], [20, other])],
  'its unit came back after a long time': [
    'notShown',
    /did not both measure/,
    byToken([-900, own], [-500, other], [-40, other], [20, own]),
  ],
};

export const tokenStories = { ...ofOneHost, ...ofPairs, ...ofUnitsBehindOneUrl };

/** These stories have their answers at version 8. Later, their failed audit also causes a doubt. */
export const storiesOfFailedAudits: readonly string[] = [
  'an audit failed after it',
  'an audit had failed, and the next passed within the accuracy',
  'an audit failed after the lease',
  'an audit failed in a lease that had just been renewed',
  'the partner had failed, and still had a lease',
  'the partner had failed, and had no lease',
  'a failing partner joined and left between two audits',
];

/** Later versions refuse the order of the last story. */
const ofVersion8 = new Set([...storiesOfFailedAudits, 'its key is listed only as the authority of a chain']);

/** The story three days later. */
export function sceneOf(
  title: string,
  tsa = new AuditedDevice(ofVersion8.has(title) ? 8 : undefined),
): Scene {
  const scene = new Scene(tsa);
  const story = tokenStories[title];
  if (story === undefined) throw new Error(`there is no story "${title}"`);
  story[2](scene);
  return scene.idle(3);
}
