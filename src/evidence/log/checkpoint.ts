/**
 * Writes and verifies checkpoints, for the nodes that sign them and for everybody who verifies a receipt. A
 * checkpoint states the size and the root hash of the audit log. It is stored as a C2SP *note*: a short text,
 * followed by one line for each signature.
 *
 * A node adds up to two signature lines, both made with its log key:
 * - The *plain* line (type 0x01) attests the order of the records, and counts for the quorum.
 * - The *time-stamped* line (`cosignature/v1`, type 0x04) adds that, at the stated POSIX time, this was the
 *   largest tree that the node had seen.
 *
 * The two signed messages begin differently, so that neither signature can be taken for the other.
 *
 * @see https://c2sp.org/tlog-checkpoint
 * @see https://c2sp.org/tlog-cosignature
 */

import { fromBase64, toBase64 } from '#base/base64.js';
import { bytesOf } from '#base/bytes.js';
import {
  nodesOf,
  sameMembership,
  type CheckpointPolicy,
  type MembershipLabel,
  type PolicyNode,
} from './checkpoint-policy.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { HASH_BYTES } from './merkle.js';
import { NoteError, parseNote, type Note, type NoteSignature } from './note.js';

/** A state of the log: its number of records, and the Merkle root over them. */
export interface Checkpoint {
  readonly origin: string;
  readonly size: number;
  readonly root: Uint8Array;
  /** The set of members that signed the checkpoint. Absent or null for the members of the genesis. */
  readonly membership?: MembershipLabel | null;
}

export const ED25519_SIGNATURE_BYTES = 64;
const TIMESTAMP_BYTES = 8;

/**
 * The text of the note: origin, size and root; once the members of the cluster have changed, also an extension line with the
 * number and hash of the membership that signs. A plain line signs exactly these bytes.
 */
export function checkpointText({ origin, size, root, membership = null }: Checkpoint): string {
  const extension = membership === null ? '' : `members ${membership.version} ${toBase64(membership.hash)}\n`;
  return `${origin}\n${size}\n${toBase64(root)}\n${extension}`;
}

/** Inverse of `checkpointText`; no other extension lines are accepted. @throws NoteError */
export function parseCheckpointText(text: string): Checkpoint {
  const [, origin, digits, encoded, version, encodedHash] =
    /^([^\n]+)\n(0|[1-9][0-9]{0,15})\n([A-Za-z0-9+/]{43}=)\n(?:members ([1-9][0-9]{0,8}) ([A-Za-z0-9+/]{43}=)\n)?$/.exec(
      text,
    ) ?? [];
  const root = encoded === undefined ? null : fromBase64(encoded);
  const size = Number(digits);
  if (origin === undefined || root?.length !== HASH_BYTES || !Number.isSafeInteger(size)) {
    throw new NoteError('the note is not a checkpoint of origin, size and root');
  }
  if (version === undefined || encodedHash === undefined) return { origin, size, root };
  const hash = fromBase64(encodedHash);
  if (hash?.length !== HASH_BYTES) throw new NoteError('the note does not name a membership by its hash');
  return { origin, size, root, membership: { version: Number(version), hash } };
}

/** What a plain line signs. */
export function plainMessage(checkpoint: Checkpoint): Uint8Array {
  return bytesOf(checkpointText(checkpoint));
}

/** What a time-stamped line signs. @param seconds POSIX time, whole seconds */
export function cosignatureMessage(checkpoint: Checkpoint, seconds: number): Uint8Array {
  return bytesOf(`cosignature/v1\ntime ${seconds}\n${checkpointText(checkpoint)}`);
}

export function plainLine(policy: CheckpointPolicy, node: PolicyNode, signature: Uint8Array): NoteSignature {
  return { name: policy.origin, keyId: node.plainKeyId, signature };
}

export function cosignatureLine(node: PolicyNode, seconds: number, signature: Uint8Array): NoteSignature {
  const stamped = new Uint8Array(TIMESTAMP_BYTES + signature.length);
  new DataView(stamped.buffer).setBigUint64(0, BigInt(seconds));
  stamped.set(signature, TIMESTAMP_BYTES);
  return { name: node.cosignatureName, keyId: node.cosignatureKeyId, signature: stamped };
}

export function verifyPlain(
  verifier: SignatureVerifier,
  node: PolicyNode,
  checkpoint: Checkpoint,
  signature: Uint8Array,
): boolean {
  return (
    signature.length === ED25519_SIGNATURE_BYTES &&
    verifier.verify('ed25519', node.spki, plainMessage(checkpoint), signature)
  );
}

export function verifyCosignature(
  verifier: SignatureVerifier,
  node: PolicyNode,
  checkpoint: Checkpoint,
  seconds: number,
  signature: Uint8Array,
): boolean {
  return (
    signature.length === ED25519_SIGNATURE_BYTES &&
    verifier.verify('ed25519', node.spki, cosignatureMessage(checkpoint, seconds), signature)
  );
}

/** The time that a node states in its cosignature of a checkpoint. */
export interface TimestampedLine {
  readonly node: string;
  /** POSIX seconds. */
  readonly seconds: number;
}

/** The nodes whose lines on a checkpoint were verified, by name. */
export interface CheckpointLines {
  readonly plain: readonly string[];
  readonly timestamped: readonly TimestampedLine[];
}

/** Why a checkpoint was refused. */
export type CheckpointReason =
  /** Not a note, or not a checkpoint. */
  | 'malformed'
  /** A checkpoint of another log. */
  | 'otherLog'
  /** Signed under another membership than the one that is trusted. */
  | 'otherMembership'
  /** A line that claims to be by a node of the policy does not verify: the note was tampered with. */
  | 'badSignature'
  /** Plain lines of too few nodes. */
  | 'belowQuorum'
  /** Plain lines from too few sites. */
  | 'belowSites'
  /** No node has time-stamped the checkpoint, or only the node that measured. */
  | 'noIndependentTime';

/** The result of `verifyCheckpoint`: the checkpoint with its signers, or the reasons for refusing it. */
export type CheckpointVerdict =
  | { readonly ok: true; readonly checkpoint: Checkpoint; readonly lines: CheckpointLines }
  | {
      readonly ok: false;
      readonly reasons: readonly CheckpointReason[];
      readonly checkpoint?: Checkpoint;
      readonly lines?: CheckpointLines;
    };

/**
 * Verifies that the note is a published checkpoint of the policy's log. Never throws, whatever the bytes.
 * @param note the signed note
 * @param measurers the nodes that measured an audit which this checkpoint is to prove. A node cannot vouch
 *   for the date of its own measurement, so for each of these nodes, another node must have time-stamped the
 *   checkpoint. If the list is empty, any one time-stamped line is enough
 */
export function verifyCheckpoint(
  note: Uint8Array,
  policy: CheckpointPolicy,
  verifier: SignatureVerifier,
  measurers: readonly string[] = [],
): CheckpointVerdict {
  const parsed = readCheckpoint(note);
  if (parsed === null) return { ok: false, reasons: ['malformed'] };
  const { checkpoint } = parsed;
  if (checkpoint.origin !== policy.origin) return { ok: false, reasons: ['otherLog'], checkpoint };
  if (!sameMembership(checkpoint.membership ?? null, policy.membership)) {
    return { ok: false, reasons: ['otherMembership'], checkpoint };
  }
  const { lines, forged } = verifySignatureLines(parsed.note, checkpoint, policy, verifier);
  const reasons = [
    ...(forged ? (['badSignature'] as const) : []),
    ...publicationFaults(policy, lines, measurers),
  ];
  return reasons.length === 0 ? { ok: true, checkpoint, lines } : { ok: false, reasons, checkpoint, lines };
}

/**
 * The reasons why these signature lines are not enough to *publish* the checkpoint; empty if they are enough.
 * After a change of the members, and until a checkpoint attests that change, the lines must also be enough
 * under the previous membership. Otherwise new members could appoint themselves.
 */
export function publicationFaults(
  policy: CheckpointPolicy,
  lines: CheckpointLines,
  measurers: readonly string[],
): CheckpointReason[] {
  const own = faultsUnder(policy, lines, measurers);
  if (policy.previous === null) return own;
  const before = faultsUnder(policy.previous, lines, measurers);
  return [...own, ...before.filter((fault) => !own.includes(fault))];
}

function faultsUnder(
  { nodes, quorum, distinctSites }: CheckpointPolicy,
  lines: CheckpointLines,
  measurers: readonly string[],
): CheckpointReason[] {
  const faults: CheckpointReason[] = [];
  const signers = nodes.filter(({ name }) => lines.plain.includes(name));
  const stamps = lines.timestamped.filter(({ node }) => nodes.some(({ name }) => name === node));
  if (signers.length < quorum) faults.push('belowQuorum');
  if (new Set(signers.map(({ site }) => site)).size < distinctSites) faults.push('belowSites');
  const independent = (measurer: string): boolean => stamps.some(({ node }) => node !== measurer);
  if (stamps.length === 0 || !measurers.every(independent)) faults.push('noIndependentTime');
  return faults;
}

/**
 * The `measurers` that a node assumes when it publishes a checkpoint. These are all nodes, because any node
 * may have measured an audit that the checkpoint covers. The checkpoint then needs time-stamps of two nodes,
 * and serves every receipt up to its size. The list is empty in a cluster of one node, where no other node
 * could time-stamp.
 */
export function possibleMeasurers(policy: CheckpointPolicy): readonly string[] {
  const alone = policy.nodes.length === 1 || policy.previous?.nodes.length === 1;
  return alone ? [] : nodesOf(policy).map(({ name }) => name);
}

/** Parses a checkpoint without verifying any signature; null if it is malformed. */
export function readCheckpoint(bytes: Uint8Array): { note: Note; checkpoint: Checkpoint } | null {
  try {
    const note = parseNote(bytes);
    return { note, checkpoint: parseCheckpointText(note.text) };
  } catch (error) {
    if (error instanceof NoteError) return null;
    throw error;
  }
}

/**
 * Whether a note has no signature lines besides the verified ones. Verifiers ignore lines of unknown keys,
 * but a node must not store a note with such lines: anybody could add them, and they would be copied into
 * every later receipt.
 */
export const hasOnlySignatures = (note: Uint8Array, { plain, timestamped }: CheckpointLines): boolean =>
  readCheckpoint(note)?.note.signatures.length === plain.length + timestamped.length;

/** Lines of unknown keys are ignored, as the note format demands. Each node counts once for each kind of line. */
function verifySignatureLines(
  note: Note,
  checkpoint: Checkpoint,
  policy: CheckpointPolicy,
  verifier: SignatureVerifier,
): { lines: CheckpointLines; forged: boolean } {
  const plain = new Set<string>();
  const timestamped = new Map<string, TimestampedLine>();
  let forged = false;
  const nodes = nodesOf(policy);
  for (const { name, keyId, signature } of note.signatures) {
    for (const node of nodes) {
      if (name === policy.origin && keyId === node.plainKeyId) {
        if (verifyPlain(verifier, node, checkpoint, signature)) plain.add(node.name);
        else forged = true;
      } else if (name === node.cosignatureName && keyId === node.cosignatureKeyId) {
        const stamp = readTimestamp(signature);
        if (stamp !== null && verifyCosignature(verifier, node, checkpoint, stamp.seconds, stamp.signature)) {
          timestamped.set(node.name, { node: node.name, seconds: stamp.seconds });
        } else forged = true;
      }
    }
  }
  return { lines: { plain: [...plain], timestamped: [...timestamped.values()] }, forged };
}

function readTimestamp(stamped: Uint8Array): { seconds: number; signature: Uint8Array } | null {
  if (stamped.length !== TIMESTAMP_BYTES + ED25519_SIGNATURE_BYTES) return null;
  const seconds = Number(new DataView(stamped.buffer, stamped.byteOffset).getBigUint64(0));
  return Number.isSafeInteger(seconds) ? { seconds, signature: stamped.subarray(TIMESTAMP_BYTES) } : null;
}
