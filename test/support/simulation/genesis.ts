/** Builds the genesis of a simulated cluster, and the signed orders of its administrator. */
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { statementOf, type Order } from '#state-machine/orders/index.js';
import { deviceIdOf } from '#state-machine/orders/register-client.js';
import { orderToBeSigned, type SignedOrder } from '#evidence/orders.js';
import type { AuditPolicy, ConfirmBy } from '#state-machine/model.js';
import { NS_PER_S, taiNs } from '#base/time/types.js';
import { bytesOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import type { CborValue } from '#base/cbor.js';
import type { Member, MemberRole } from '#evidence/members/membership.js';
import type { Genesis } from '#evidence/genesis.js';
import { simulatedSign } from './environment/signatures.js';
import { WORLD_START_TAI } from './units.js';
import type { SignedCommandSubmission } from '#platform/wire/node-types.js';

export const CLUSTER = 'simulated.taa.example';
/** The second one is asked only where two must sign. */
const administrators = {
  administrator: bytesOf('spki of the administrator'),
  deputy: bytesOf('spki of the deputy'),
} as const;
export type Administrator = keyof typeof administrators;

/** A key that no weak-key check refuses: the name's hash with a harmless last byte. */
function keyOf(name: string): Uint8Array {
  const key = sha256(bytesOf(name));
  key[31] = 0x2a;
  return key;
}

export const clientKey = (name: string): Uint8Array => bytesOf(`spki of ${name}`);

const identityOf = (id: string) => ({
  id,
  site: `site${id.slice(1)}`,
  issuingKey: keyOf(`issuing ${id}`),
  issuingCertificate: keyOf(`issuing ${id}`),
  logKey: keyOf(`log ${id}`),
  tlsIdentity: `taa://${CLUSTER}/node/${id}`,
});

/** A node as it is ordered in. */
export const memberNamed = (id: string, kind: MemberRole = 'full'): Member => ({
  ...identityOf(id),
  kind,
  tlsKey: keyOf(`tls ${id}`),
  address: `${id}.simulated:7401`,
});

export function makeGenesis(
  nodes: number,
  confirmBy: ConfirmBy = 'reference',
  stateMachineVersion = SUPPORTED_VERSION,
  approvals = false,
): Genesis {
  const quorum = Math.floor(nodes / 2) + 1;
  const audit = new Map<string, CborValue>([
    ['interval', 500_000_000],
    ['lease', 1_500_000_000],
    ['voidAfter', 3_000_000_000],
  ]);
  const permits = new Map<string, CborValue>([
    ['signatures', 2],
    ['roles', ['admin']],
  ]);
  return {
    clusterId: CLUSTER,
    lab: true,
    createdAt: taiNs(WORLD_START_TAI),
    taiMinusUtc: 37,
    members: Array.from({ length: nodes }, (_, i) => ({
      ...identityOf(`n${i + 1}`),
      kind: 'full' as const,
    })),
    administrators: Object.entries(administrators)
      .slice(0, approvals ? 2 : 1)
      .map(([name, spki]) => ({ name, role: 'admin', spki })),
    trustAnchors: [],
    policy: new Map<string, CborValue>([
      ['audit', audit],
      ['confirmBy', confirmBy],
      ...(approvals ? [['approvals', new Map([['permits', permits]])] as const] : []),
    ]),
    trust: { quorum, distinctSites: quorum },
    stateMachineVersion,
  };
}

/** A command that an administrator signed; `nonce` names it. */
export function orderCommand(
  act: Order,
  nonce: Uint8Array,
  signer: Administrator = 'administrator',
): SignedCommandSubmission {
  const statement = statementOf({
    cluster: CLUSTER,
    nonce,
    expires: taiNs(WORLD_START_TAI + 3600n * NS_PER_S),
    order: act,
  });
  return { ...signedBy(signer, statement), body: new Uint8Array(0), bodySalt: new Uint8Array(0) };
}

export const signedBy = (signer: Administrator, statement: Uint8Array): SignedOrder => ({
  statement,
  signer,
  algorithm: 'ecdsa-p256-sha256',
  signature: simulatedSign(administrators[signer], orderToBeSigned(statement)),
});

export function registrationOf(
  name: string,
  subscriber = 'subscriber',
  policy: Partial<AuditPolicy> = {},
): { command: SignedCommandSubmission; device: string } {
  const nonce = sha256(bytesOf(`registration of ${name}`)).slice(0, 16);
  const act: Order = {
    command: 'registerClient',
    subscriber,
    identity: `taa://${CLUSTER}/client/${name}`,
    spki: clientKey(name),
    policy,
    details: null,
  };
  return { command: orderCommand(act, nonce), device: deviceIdOf(nonce) };
}
