/**
 * The trust policy for checkpoints: which log, which signers, and how many of them. The verifier provides it; nothing in a note or a
 * receipt can widen it.
 */

import { concat, equalBytes, hexOf } from '#base/bytes.js';
import {
  ED25519_KEY_BYTES,
  SIGNATURE_TYPE_COSIGNATURE_V1,
  SIGNATURE_TYPE_ED25519,
  formatVerifierKey,
  keyIdOf,
} from './note.js';

export interface CheckpointNode {
  /** Node name, as in its identity. */
  readonly name: string;
  readonly site: string;
  /** Ed25519 log key: 32 bytes, or its DER SubjectPublicKeyInfo. */
  readonly key: Uint8Array;
}

/** The input of `checkpointPolicy`: the log's nodes, and how many nodes and sites must sign a checkpoint. */
export interface CheckpointPolicyFacts {
  /** First line of every checkpoint of the log; see `logOrigin`. */
  readonly origin: string;
  readonly nodes: readonly CheckpointNode[];
  /** The number of plain signature lines needed, 1 … number of nodes. */
  readonly quorum: number;
  /** Number of sites that these must come from, at least 1. */
  readonly distinctSites: number;
  /** The membership that the nodes form. Absent for the first one, which checkpoints do not name. */
  readonly membership?: MembershipLabel | null;
  /** See `CheckpointPolicy`. */
  readonly previous?: CheckpointPolicy | null;
}

/** Names a membership by its number and its hash. See ../members/membership.ts. */
export interface MembershipLabel {
  readonly version: number;
  readonly hash: Uint8Array;
}

/** A node with the names, key ids and keys by which its lines are recognised and verified. */
export interface PolicyNode {
  readonly name: string;
  readonly site: string;
  /** 32 bytes. */
  readonly key: Uint8Array;
  readonly spki: Uint8Array;
  /** Plain lines carry the log's name, time-stamped ones the node's own. */
  readonly plainKeyId: string;
  readonly cosignatureName: string;
  readonly cosignatureKeyId: string;
}

/** A checked policy with everything derived that verification needs. Made by `checkpointPolicy`. */
export interface CheckpointPolicy {
  readonly origin: string;
  readonly nodes: readonly PolicyNode[];
  readonly quorum: number;
  readonly distinctSites: number;
  /** The label that checkpoints carry; null for the first membership, which has none. */
  readonly membership: MembershipLabel | null;
  /**
   * Policy of the previous membership, while no checkpoint attests the change to this one. A checkpoint is then
   * published only if it satisfies both policies, so that new cosigners cannot appoint themselves.
   */
  readonly previous: CheckpointPolicy | null;
}

/** All nodes whose lines can count: those of the policy, and of the previous one if there is one. */
export function nodesOf({ nodes, previous }: CheckpointPolicy): readonly PolicyNode[] {
  const before = previous?.nodes.filter(({ name }) => !nodes.some((node) => node.name === name)) ?? [];
  return before.length === 0 ? nodes : [...nodes, ...before];
}

export function sameMembership(a: MembershipLabel | null, b: MembershipLabel | null): boolean {
  if (a === null || b === null) return a === b;
  return a.version === b.version && equalBytes(a.hash, b.hash);
}

/** An unusable trust policy: wrong or repeated names and keys, or a number out of range. */
export class CheckpointPolicyError extends Error {
  override readonly name = 'CheckpointPolicyError';
  readonly code = 'CHECKPOINT_POLICY_INVALID';
}

/** The origin of a cluster's log: the first line of its checkpoints. */
export function logOrigin(clusterId: string): string {
  return `${clusterId}/log`;
}

/**
 * Validates the nodes and the quorum, and makes the policy by which `verifyCheckpoint` judges.
 * @throws CheckpointPolicyError
 */
export function checkpointPolicy(facts: CheckpointPolicyFacts): CheckpointPolicy {
  const { origin, quorum, distinctSites } = facts;
  if (!/^[^\s+]+$/u.test(origin)) throw invalid('the origin is empty or holds spaces or a plus sign');
  const nodes = facts.nodes.map((node) => policyNode(origin, node));
  requireDistinct(
    'node names',
    nodes.map((node) => node.name),
  );
  // Ed25519 cosignatures do not name the cosigner: two nodes with one key would count twice.
  requireDistinct(
    'log keys',
    nodes.map((node) => hexOf(node.key)),
  );
  requireDistinct(
    'key ids',
    nodes.flatMap((node) => [node.plainKeyId, node.cosignatureKeyId]),
  );
  if (!isWithin(quorum, 1, nodes.length)) throw invalid(`quorum ${quorum} is not within 1 … ${nodes.length}`);
  const sites = Math.min(quorum, new Set(nodes.map((node) => node.site)).size);
  if (!isWithin(distinctSites, 1, sites))
    throw invalid(`distinctSites ${distinctSites} is not within 1 … ${sites}`);
  const { membership = null, previous = null } = facts;
  return { origin, nodes, quorum, distinctSites, membership, previous };
}

/** The keys of a policy as C2SP verifier keys, for other tools: one for each kind of line of each node. */
export function verifierKeys(policy: CheckpointPolicy): string[] {
  return policy.nodes.flatMap(({ key, cosignatureName }) => [
    formatVerifierKey({ name: policy.origin, signatureType: SIGNATURE_TYPE_ED25519, key }),
    formatVerifierKey({ name: cosignatureName, signatureType: SIGNATURE_TYPE_COSIGNATURE_V1, key }),
  ]);
}

function policyNode(origin: string, { name, site, key }: CheckpointNode): PolicyNode {
  if (!/^[^\s+/]+$/u.test(name)) throw invalid(`node name ${JSON.stringify(name)} is not allowed`);
  const raw = rawKey(key);
  if (raw === null) throw invalid(`the log key of ${name} is not an Ed25519 public key`);
  if (isWeakKey(raw))
    throw invalid(`the log key of ${name} is of low order or not canonical; make a new key`);
  const cosignatureName = `${origin}/${name}`;
  return {
    name,
    site,
    key: raw,
    spki: ed25519Spki(raw),
    plainKeyId: keyIdOf(origin, SIGNATURE_TYPE_ED25519, raw),
    cosignatureName,
    cosignatureKeyId: keyIdOf(cosignatureName, SIGNATURE_TYPE_COSIGNATURE_V1, raw),
  };
}

/** DER SubjectPublicKeyInfo of a raw Ed25519 key. */
export const ed25519Spki = (raw: Uint8Array): Uint8Array => concat([SPKI_PREFIX, raw]);

/** SEQUENCE { SEQUENCE { id-Ed25519 }, BIT STRING (32 bytes) }, RFC 8410. */
const SPKI_PREFIX = Uint8Array.of(0x30, 0x2a, 0x30, 0x05, 0x06, 0x03, 0x2b, 0x65, 0x70, 0x03, 0x21, 0x00);

function rawKey(key: Uint8Array): Uint8Array | null {
  if (key.length === ED25519_KEY_BYTES) return key;
  const isSpki =
    key.length === SPKI_PREFIX.length + ED25519_KEY_BYTES &&
    equalBytes(key.subarray(0, SPKI_PREFIX.length), SPKI_PREFIX);
  return isSpki ? key.subarray(SPKI_PREFIX.length) : null;
}

/** y coordinates of the points of small order, without the sign bit. For such a public key anybody can forge signatures. */
const LOW_ORDER = new Set([
  '0000000000000000000000000000000000000000000000000000000000000000',
  '0100000000000000000000000000000000000000000000000000000000000000',
  'ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f',
  '26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05',
  'c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a',
]);

/** OpenSSL accepts such keys, so they are refused here, where log keys enter. */
function isWeakKey(raw: Uint8Array): boolean {
  const y = Uint8Array.from(raw);
  y[31] = (y[31] as number) & 0x7f;
  const beyondField =
    (y[0] as number) >= 0xed && y.subarray(1, 31).every((byte) => byte === 0xff) && y[31] === 0x7f;
  return beyondField || LOW_ORDER.has(hexOf(y));
}

function requireDistinct(what: string, values: readonly string[]): void {
  if (new Set(values).size !== values.length) throw invalid(`${what} repeat`);
}

function isWithin(value: number, low: number, high: number): boolean {
  return Number.isSafeInteger(value) && value >= low && value <= high;
}

function invalid(detail: string): CheckpointPolicyError {
  return new CheckpointPolicyError(`checkpoint policy: ${detail}`);
}
