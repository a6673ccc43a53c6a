/**
 * Recovery after a cluster has lost its majority for good: an administrator orders that one surviving member continues
 * alone from the end of its log, and as many members sign this with their log keys as a published checkpoint needs. The
 * recovered cluster is a new incarnation under the same name; new members join it afterwards.
 *
 * Why these signatures suffice: whoever holds the log keys of a quorum could publish any checkpoint anyway, so a
 * recovery gives them no new power; and with fewer keys nobody can start a second history. The signatures cover the
 * stored bytes of the order, with a domain separator, so that none can be taken for a checkpoint or a command.
 */

import { NS_PER_S, taiNs, type TaiNs } from '#base/time/types.js';
import { bytesOf, concat } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { decodeMap, type CborReader } from '#base/cbor-reader.js';
import { nodesOf, type CheckpointPolicy } from '../log/checkpoint-policy.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { bytes, orderFormat, reason, text, uint, type OrderOf } from '../order-fields.js';
import { decodeOrder, encodeOrder, readSignedOrder, type OrderHead, type SignedOrder } from '../orders.js';

const recoverCluster = orderFormat('recoverCluster', {
  /** The member that continues. */
  node: text({ min: 1, max: 64 }),
  /** Identifies that member's data directory. */
  incarnation: bytes({ length: 16 }),
  /** Where its consensus log ends: the record of the recovery is the entry after this one. */
  lastIndex: uint(),
  lastTerm: uint(),
  reason,
});

export type RecoveryOrder = OrderOf<typeof recoverCluster>;

/** A member's consent to the recovery. */
export interface MemberSignature {
  readonly node: string;
  /** Ed25519 by the member's log key over `recoveryToBeSigned`. */
  readonly signature: Uint8Array;
}

/**
 * The file of `taad recover`, which refuses an expired order. Verifiers cannot check the expiry, so a file that was
 * signed and then not used must be destroyed: with it, the log key of the named member alone can publish.
 */
export interface Recovery {
  readonly order: SignedOrder;
  readonly signatures: readonly MemberSignature[];
}

const fileVersion = 1;
const MAX_SIGNATURES = 16;
const ED25519_SIGNATURE_BYTES = 64;
const domain = bytesOf('taa recovery v1\0');
export const MAX_RECOVERY_BYTES = 1 << 16;

/** How long the order is valid: keys have to be fetched from safes at several sites. Unit: ns. */
export const RECOVERY_VALID_FOR = 7n * 86_400n * NS_PER_S;

/** When the order was signed, by the clock of the administrator's machine. */
export const orderedAt = ({ expires }: OrderHead): TaiNs => taiNs(expires - RECOVERY_VALID_FOR);

export const encodeRecoveryOrder = (head: OrderHead, act: RecoveryOrder): Uint8Array =>
  encodeOrder(head, act.command, recoverCluster.write(act));

/** @throws CborError */
export function decodeRecoveryOrder(statement: Uint8Array): OrderHead & { readonly act: RecoveryOrder } {
  const { order, ...head } = decodeOrder(statement, [recoverCluster]);
  return { ...head, act: order };
}

/** What members sign. */
export const recoveryToBeSigned = (statement: Uint8Array): Uint8Array => concat([domain, statement]);

export const signaturesBody = (
  signatures: readonly MemberSignature[],
): readonly Pick<MemberSignature, 'node' | 'signature'>[] =>
  signatures.map(({ node, signature }) => ({ node, signature }));

/** @throws CborError */
export const readSignatures = (reader: CborReader, key: string): readonly MemberSignature[] =>
  reader.maps(
    key,
    (item) => ({
      node: item.text('node', { max: 64 }),
      signature: item.bytes('signature', { length: ED25519_SIGNATURE_BYTES }),
    }),
    MAX_SIGNATURES,
  );

export const encodeRecovery = ({ order, signatures }: Recovery): Uint8Array =>
  encode({ v: fileVersion, ...order, signatures: signaturesBody(signatures) });

/** @throws CborError */
export const decodeRecovery = (bytes: Uint8Array): Recovery =>
  decodeMap(
    bytes,
    'recovery',
    (reader) => {
      reader.version(fileVersion);
      return {
        order: readSignedOrder(reader),
        signatures: readSignatures(reader, 'signatures'),
      };
    },
    { maxBytes: MAX_RECOVERY_BYTES, maxDepth: 4 },
  );

/**
 * Why the members' signatures do not allow this recovery, or null. It needs valid signatures of as many members, from
 * as many sites, as a published checkpoint needs lines. One wrong signature invalidates the file: it was tampered with,
 * or made for something else.
 * @param policy the one under which a checkpoint would be published now. While the last change of the members is not
 *   attested, the previous members must have signed as well. Otherwise somebody with an administrator's key and one
 *   stolen log key could add a node of their own and continue with it
 */
export function recoverySignaturesFault(
  { order, signatures }: Recovery,
  policy: CheckpointPolicy,
  verifier: SignatureVerifier,
): string | null {
  const message = recoveryToBeSigned(order.statement);
  const members = nodesOf(policy);
  for (const { node, signature } of signatures) {
    const member = members.find(({ name }) => name === node);
    if (member === undefined) return `${node}, whose key signed, is not a member that votes`;
    if (!verifier.verify('ed25519', member.spki, message, signature))
      return `the signature with the key of ${node} is wrong`;
  }
  const signers = new Set(signatures.map(({ node }) => node));
  const lacking = quorumShortfall(policy, signers);
  if (lacking !== null) return `members allow it with ${lacking}`;
  const before = policy.previous === null ? null : quorumShortfall(policy.previous, signers);
  return before === null
    ? null
    : `no checkpoint attests the last change of the members, so the previous members must allow it too, with ${before}`;
}

function quorumShortfall(
  { nodes, quorum, distinctSites }: CheckpointPolicy,
  signers: ReadonlySet<string>,
): string | null {
  const own = nodes.filter(({ name }) => signers.has(name));
  const sites = new Set(own.map(({ site }) => site)).size;
  if (own.length >= quorum && sites >= distinctSites) return null;
  return `${quorum} keys from ${distinctSites} sites, it carries ${own.length} from ${sites}`;
}
