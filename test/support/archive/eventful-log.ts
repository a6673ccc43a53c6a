/** Builds a log with real signatures that has a record for nearly every rule of docs/reference/whole-log.md. */

import { anchorRequest } from '#state-machine/anchors.js';
import { statementOf, type Order } from '#state-machine/orders/index.js';
import { concat } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { generateKey, softwareSigner, type SynchronousSigner } from '#platform/pki/signer.js';
import { durNs, taiNs } from '#base/time/types.js';
import { encodeDeviceReport } from '#evidence/device-reports.js';
import { encodeUnits } from '#evidence/moment/units.js';
import { orderToBeSigned } from '#evidence/orders.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { clusterId, MS, S } from '../state-machine/cluster.js';
import { TokenAuditedDevice } from '../state-machine/token-device.js';
import { DAY } from '../evidence/audited-device.js';
import { born } from '../evidence/genesis-fixture.js';
import { ArchivedLog } from './archived-log.js';

export const outsideUnit = createUnit('Outside', { notBefore: 1_700_000_000, notAfter: 2_100_000_000 });
const service = 'https://outside.example/';

/** Records an outside time-stamp on the log as it is now. @param respond answers a TimeStampReq */
export async function anchor(
  { tsa }: Pick<ArchivedLog, 'tsa'>,
  respond = (request: Uint8Array): Promise<Uint8Array> | Uint8Array =>
    answerTimeStampRequest(request, outsideUnit, tsa.cluster.now - 37n * S),
): Promise<void> {
  const { version, anchors } = tsa.cluster.stateMachine.policy();
  if (anchors === undefined)
    tsa.order({ command: 'setClusterPolicy', basedOn: version, change: { audit: {}, anchors: [service] } });
  const { note: checkpoint } = await tsa.log().checkpoint();
  const response = await respond(encodeTimeStampRequest(anchorRequest(checkpoint)));
  const step = tsa.cluster.propose('n1', { kind: 'anchor', service, checkpoint, response });
  if (step.records.at(-1)?.get('type') !== 'anchor') throw new Error('no anchor was recorded');
}

function orderAs(
  { tsa: { cluster } }: ArchivedLog,
  signer: string,
  key: SynchronousSigner,
  order: Order,
): void {
  const nonce = cluster.random.bytes(16);
  const expires = taiNs(cluster.now + 60n * S);
  const none = new Uint8Array(0);
  const statement = statementOf({ cluster: clusterId, nonce, expires, order });
  const signature = key.signNow(orderToBeSigned(statement));
  const signed = { statement, signature, signer, algorithm: key.algorithm, body: none, bodySalt: none };
  const step = cluster.propose('n1', { kind: 'signed', ...signed });
  if (!step.accepted) throw new Error(`${order.command}: ${step.reason}`);
}

/** It has 5 certificates and 2 anchors, of which the second is late. */
export async function eventfulLog(): Promise<ArchivedLog> {
  const log = new ArchivedLog().audit(1);
  const { tsa } = log;
  const { device } = tsa;
  await anchor(log);
  tsa.audit(900n * MS);
  tsa.voidedAudit();

  const byToken = new TokenAuditedDevice(tsa.keyed);
  byToken.audit();
  const overtaken = byToken.facts({ node: 'n3', offset: 700n * MS });
  byToken.fail('TSA_WRONG_SIGNER');
  tsa.cluster.measure('n3', overtaken);
  byToken.fail('TSA_TIMEOUT');

  for (const name of ['former', 'present']) log.nameSubscriber(name);
  tsa.order({ command: 'eraseSubscriber', subscriber: 's-1', reason: 'on request' });
  tsa.keyed.newToken();
  tsa.order({ command: 'setDevicePolicy', device, policy: { limit: durNs(250n * MS) } });
  log.audit(1);
  tsa.wait(3n * DAY);
  await anchor(log);

  const officer = softwareSigner(generateKey('ecdsa-p384'));
  tsa.order({ command: 'registerPerson', name: 'officer', role: 'security-officer', spki: officer.spki });
  const permits = { signatures: 2, roles: ['admin', 'security-officer'] } as const;
  tsa.order({ command: 'setClusterPolicy', basedOn: 2, change: { audit: {}, approvals: { permits } } });
  orderAs(log, 'officer', officer, { command: 'stopClient', device, reason: 'drill' });
  log.audit(1);
  tsa.order({ command: 'releaseClient', device, reason: 'over' });
  const waiting = tsa.cluster.steps.at(-1)?.records[0]?.get('waiting') as Uint8Array;
  orderAs(log, 'officer', officer, { command: 'approveOrder', waiting });
  return log.audit(2);
}

/** It is raised from version 7, and then gets a record of every type that version 8 brings. */
export function logOfVersion8(): ArchivedLog {
  const log = new ArchivedLog(7).audit(1);
  const { tsa } = log;
  const { cluster, device, key } = tsa;
  tsa.raiseVersion(8);
  const byToken = new TokenAuditedDevice(tsa.keyed);
  tsa.units([byToken.unit.certificate]);
  for (const offset of [0n, -60n * S, 0n]) {
    log.audit(1);
    byToken.audit({ offset });
  }
  const at = cluster.now;
  const salt = cluster.random.bytes(16);
  const body = encodeUnits([outsideUnit.certificate]);
  for (const report of [
    { report: 'tokenFault', at, from: at - 60n * S, until: at, offset: -S },
    { report: 'unitReport', at, details: sha256(concat([salt, body])), signerProblem: 'unregistered' },
  ] as const) {
    const statement = encodeDeviceReport(clusterId, device, report);
    cluster.propose('n1', {
      kind: 'deviceReport',
      device,
      statement,
      signature: key.signNow(statement),
      salt,
      body,
    });
  }
  for (const clock of [{ device }, { node: 'n2' }])
    tsa.order({
      command: 'addDoubt',
      ...clock,
      since: taiNs(at - 9n * S),
      until: taiNs(at - S),
      reason: 'found later',
    });
  const lost = softwareSigner(generateKey('ecdsa-p256')).spki;
  const uses = { units: [], node: null, retired: null };
  tsa.order({ command: 'compromiseKey', spki: lost, since: null, uses, reason: 'its token is missing' });
  tsa.order({ command: 'recordKeyLoss', key: sha256(lost), reason: 'it was not found' });
  cluster.propose('n2', { kind: 'storageDamage', phase: 'found', detail: 'a tile' });
  const certificate = tsa.base.authority.issue({
    identity: { clusterId, role: 'client', name: tsa.name },
    purpose: 'tls',
    spki: key.spki,
    notBefore: born,
    notAfter: born + 365 * 86_400,
  });
  cluster.propose('n1', { kind: 'tlsCertificate', certificate, presented: false });
  tsa.wait(3n * DAY);
  return log.audit(2);
}
