/**
 * Holds scenarios in which restrictions on a device, such as stops, are recorded while cluster time is frozen. Times are seconds from the token's
 * `genTime`, whose accuracy is 2 s.
 */

import { encode } from '#base/cbor.js';
import { taiNs } from '#base/time/types.js';
import { orderToBeSigned } from '#evidence/orders.js';
import { expiryOf } from '#operations/operator/submit-order.js';
import { statementOf, type Order } from '#state-machine/orders/index.js';
import type { Answer } from '#verifier/index.js';
import { clusterId, MS, S } from '../../state-machine/cluster.js';
import type { AuditedDevice } from '../audited-device.js';
import { made } from './answer-stories.js';
import type { Scene } from './token-stories.js';

const timeAt = (seconds: number): bigint => made.earliest + BigInt(Math.round(seconds * 1000)) * MS;

/** In every story the last entry before the outage is an audit at this time. */
const FROZEN_AT = -20;
const reason = 'precaution';

interface Giving {
  /** When the person signs, by their own clock. */
  readonly signedAt: number;
  /** The cluster time that the signer saw. */
  readonly seen: number;
  readonly recordedAt: number;
  /** When a node carried the stop out, because it could not commit it. */
  readonly happenedAt?: number;
}

/** Signs as `taactl` does. */
function give(scene: Scene, order: Order, { signedAt, seen, recordedAt, happenedAt }: Giving): void {
  const { cluster, base } = scene.tsa;
  const expires = expiryOf(timeAt(signedAt), timeAt(seen));
  const statement = statementOf({ cluster: clusterId, nonce: cluster.random.bytes(16), expires, order });
  const signature = base.admin.signNow(orderToBeSigned(statement));
  const happened = happenedAt === undefined ? undefined : taiNs(timeAt(happenedAt));
  scene.at(recordedAt);
  const { accepted, reason: refusal } = cluster.propose(
    'n1',
    { ...scene.tsa.signed(order), statement, signature },
    happened === undefined ? undefined : { earliest: happened, latest: happened },
  );
  if (!accepted) throw new Error(refusal);
}

const inOutage = (signedAt: number): Giving => ({ signedAt, seen: FROZEN_AT, recordedAt: FROZEN_AT });
const inTime = (at: number): Giving => ({ signedAt: at - 0.05, seen: at - 1, recordedAt: at });

const stop = ({ device }: AuditedDevice): Order => ({ command: 'stopClient', device, reason });
const release = ({ device }: AuditedDevice): Order => ({ command: 'releaseClient', device, reason });
const key = ({ device, key: { spki } }: AuditedDevice) => ({ device, spki, reason });
const emergency: Order = {
  command: 'suspendService',
  scope: { of: 'all', name: '' },
  from: null,
  until: null,
  reason,
};

function resume(scene: Scene, giving: Giving): void {
  const service = scene.tsa.cluster.stateMachine.interruptions()[0]?.leaf ?? 0;
  give(scene, { command: 'resumeService', service, reason }, giving);
}

function acknowledge(scene: Scene, host: AuditedDevice, recordedAt: number, stoppedAt: number | null): void {
  const { cluster, device } = scene.at(recordedAt, host);
  const order = cluster.stateMachine.device(device)?.stop?.leaf ?? 0;
  const statement = encode({ v: 1, cluster: clusterId, order, stoppedAt: stoppedAt && timeAt(stoppedAt) });
  const signature = host.key.signNow(statement);
  const step = cluster.propose('n1', { kind: 'stopAcknowledged', device, order, statement, signature });
  if (!step.accepted) throw new Error(step.reason);
}

/** The partner of a sound host is stopped while time runs, and its acknowledgement is recorded in the outage. */
const partnerStopsAt =
  (stoppedAt: number | null) =>
  (scene: Scene): void => {
    const partner = scene.partner();
    scene.at(-50, partner).audit();
    give(scene, stop(partner), inTime(-30));
    acknowledge(scene.pass(FROZEN_AT), partner, FROZEN_AT, stoppedAt);
    scene.pass(60);
  };

const NO_TIME = /when the TAA may have had no time/;

/** `reason` is matched against the first line of the answer. */
type Story = readonly [answer: Answer, reason: RegExp, tell: (scene: Scene) => void];

export const frozenTimeStories: Readonly<Record<string, Story>> = {
  'its TSA is stopped later in the outage': [
    'notShown',
    NO_TIME,
    (scene) => {
      give(scene.pass(FROZEN_AT), stop(scene.tsa), inOutage(17));
      give(scene, release(scene.tsa), inTime(100));
      scene.pass(110);
    },
  ],
  'its TSA is stopped and released later in the outage': [
    'notShown',
    NO_TIME,
    (scene) => {
      give(scene.pass(FROZEN_AT), stop(scene.tsa), inOutage(17));
      give(scene, release(scene.tsa), inOutage(40));
      scene.pass(110);
    },
  ],
  'the signer of that stop has a clock that is behind': [
    'notShown',
    NO_TIME,
    (scene) => give(scene.pass(FROZEN_AT), stop(scene.tsa), inOutage(-3000)),
  ],
  'a node carries out a stop later in the outage, and a release bears the frozen time': [
    'notShown',
    NO_TIME,
    (scene) => {
      give(scene.pass(FROZEN_AT), stop(scene.tsa), { ...inOutage(17), happenedAt: 17 });
      give(scene, release(scene.tsa), inOutage(40));
      scene.pass(110);
    },
  ],
  'the key of its TSA is suspended later in the outage': [
    'notShown',
    NO_TIME,
    (scene) => {
      give(scene.pass(FROZEN_AT), { command: 'suspendCredential', ...key(scene.tsa) }, inOutage(17));
      give(scene, { command: 'restoreCredential', ...key(scene.tsa) }, inTime(100));
      scene.pass(110);
    },
  ],
  'the service is suspended later in the outage': [
    'notShown',
    NO_TIME,
    (scene) => {
      give(scene.pass(FROZEN_AT), emergency, inOutage(17));
      acknowledge(scene, scene.tsa, FROZEN_AT, 17);
      resume(scene, inTime(100));
      scene.pass(110);
    },
  ],
  'its TSA was stopped while time ran': [
    'no',
    /a stop order stood since [^(]*\d[^(]* \(/,
    (scene) => give(scene.pass(FROZEN_AT), stop(scene.tsa), inTime(-10)),
  ],
  'its TSA was stopped before the outage, and is released in it': [
    'no',
    /the TSA had been stopped, and no audit was passed since .* at the latest/,
    (scene) => {
      give(scene.pass(-60), stop(scene.tsa), inTime(FROZEN_AT));
      give(scene, release(scene.tsa), inOutage(17));
      scene.pass(110);
    },
  ],
  'a node carried out a stop earlier in the outage': [
    'no',
    /a stop order stood/,
    (scene) => give(scene.pass(FROZEN_AT), stop(scene.tsa), { ...inOutage(-10), happenedAt: -10 }),
  ],
  'the service was suspended while time ran, and the TSA acknowledged that': [
    'no',
    /a stop order stood since .* at the latest/,
    (scene) => {
      give(scene.pass(FROZEN_AT), emergency, inTime(-10));
      acknowledge(scene, scene.tsa, -9.9, -9.95);
    },
  ],
  'its TSA was stopped in an outage, and a daily record has followed': [
    'no',
    /a stop order stood since .* at the latest/,
    (scene) => {
      const longAgo = -2 * 86_400;
      give(scene.pass(longAgo), stop(scene.tsa), {
        signedAt: longAgo + 9,
        seen: longAgo,
        recordedAt: longAgo,
      });
      scene.tsa.wait(60n * S);
      scene.idle(1);
    },
  ],
  'the partner acknowledged its stop before it': ['yes', /vouched for/, partnerStopsAt(-10)],
  'the partner acknowledged its stop without a time': ['yes', /vouched for/, partnerStopsAt(null)],
  'the partner acknowledged its stop after it, in a record with a frozen time': [
    'notShown',
    /standby|d-[0-9a-f]+/,
    partnerStopsAt(17),
  ],
};
