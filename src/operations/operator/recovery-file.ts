/**
 * Builds the recovery file, with which a cluster continues after losing its majority for good. It is made from the output of `taad recover`
 * on the survivor, and signed by an administrator and then with members' log keys, one after the other. No running node is needed.
 */

import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import type { Person } from '../cluster-client/credentials.js';
import { verifyChecksums } from '#platform/files/checksums.js';
import { readYaml, YamlError } from '#platform/files/yaml-text.js';
import { KeyProtectionError } from '#platform/pki/key-protection.js';
import { readPassphrase } from '#platform/pki/key-store.js';
import type { Signer, SynchronousSigner } from '#platform/pki/signer.js';
import { isTokenUri, openSigner } from '#platform/pki/signers/index.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { taiNs } from '#base/time/types.js';
import { equalBytes } from '#base/bytes.js';
import type { Genesis } from '#evidence/genesis.js';
import { orderToBeSigned } from '#evidence/orders.js';
import {
  encodeRecovery,
  encodeRecoveryOrder,
  RECOVERY_VALID_FOR,
  recoveryToBeSigned,
  type MemberSignature,
  type Recovery,
  type RecoveryOrder,
} from '#evidence/members/recovery.js';

/** By how much the survivor's clock may be ahead of the administrator's. */
const CLOCK_TOLERANCE_MS = 300_000;

/**
 * @param directory a copy of a member's key directory, or the PKCS#11 URI of its log key
 * @throws KeyFileError, KeyProtectionError, TokenError
 */
export function readLogKey(directory: string, passphraseFile: string | null): SynchronousSigner {
  const file = isTokenUri(directory) ? directory : join(directory, 'log.key');
  try {
    return openSigner(file, passphraseFile === null ? null : readPassphrase(passphraseFile));
  } catch (cause) {
    if (!(cause instanceof KeyProtectionError)) throw cause;
    // A damaged key fails as a wrong passphrase does. Checksums only explain a failure: a damaged list must not prevent a recovery.
    const damage = verifyChecksums(directory).damaged.find(({ name }) => name === 'log.key');
    if (damage === undefined) throw cause;
    throw new KeyProtectionError(
      'KEY_UNREADABLE',
      `${file} is damaged: it ${damage.problem}; take another copy`,
      { cause },
    );
  }
}

export class RecoveryInputError extends Error {
  override readonly name = 'RecoveryInputError';
  readonly code = 'RECOVERY_INPUT';
}

/** What `taad recover --config FILE` prints. */
export interface RecoveryOutline {
  readonly cluster: string;
  readonly act: Omit<RecoveryOrder, 'reason'>;
  /** What the survivor had yet to fetch; absent if its ledger is complete. */
  readonly lacksHistory?: string;
}

/** @throws RecoveryInputError */
export function readOutline(file: string, text: string): RecoveryOutline {
  const map = tryReadYaml(text);
  const values = typeof map === 'object' && map !== null ? (map as Readonly<Record<string, unknown>>) : {};
  const { cluster, node, directory, lastIndex, lastTerm } = values;
  const isNumber = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0;
  if (
    typeof cluster !== 'string' ||
    typeof node !== 'string' ||
    typeof directory !== 'string' ||
    !/^[0-9a-f]{32}$/.test(directory) ||
    !isNumber(lastIndex) ||
    !isNumber(lastTerm)
  ) {
    throw new RecoveryInputError(
      `${file} is not what taad recover --config FILE prints; save its output and name that file`,
    );
  }
  // Audit numbers after a recovery derive from the survivor's clock. If it is ahead, a later recovery could assign lower ones.
  const { printedAt, lacksHistory } = values;
  if (typeof printedAt === 'string' && Date.parse(printedAt) - Date.now() > CLOCK_TOLERANCE_MS) {
    throw new RecoveryInputError(
      `${file} was printed at ${printedAt}, which is in the future; set the clocks of the survivor and of this machine, and print it again`,
    );
  }
  const incarnation = new Uint8Array(Buffer.from(directory, 'hex'));
  const act = { command: 'recoverCluster', node, incarnation, lastIndex, lastTerm } as const;
  return { cluster, act, ...(typeof lacksHistory === 'string' ? { lacksHistory } : {}) };
}

/** Null for a text that is not YAML: the caller reports both cases with the same message. */
function tryReadYaml(text: string): unknown {
  try {
    return readYaml(text).value;
  } catch (cause) {
    if (cause instanceof YamlError) return null;
    throw cause;
  }
}

/** Creates the recovery file with the administrator's signature. Members sign it afterwards. */
export function orderRecovery({ cluster, act }: RecoveryOutline, reason: string, person: Person): Uint8Array {
  const now = taiFromDate(Date.now());
  const statement = encodeRecoveryOrder(
    { cluster, nonce: new Uint8Array(randomBytes(16)), expires: taiNs(now + RECOVERY_VALID_FOR) },
    { ...act, reason },
  );
  const { name, signer } = person;
  const signature = signer.signNow(orderToBeSigned(statement));
  return encodeRecovery({
    order: { statement, signature, signer: name, algorithm: signer.algorithm },
    signatures: [],
  });
}

/**
 * Adds the signature of a member, or replaces an earlier one of the same member.
 * @param genesis names the log keys of the first members, so that a wrong key is noticed here: no key is ever reused
 * @throws RecoveryInputError
 */
export async function signRecovery(
  recovery: Recovery,
  node: string,
  key: Signer,
  genesis: Genesis | null,
): Promise<Uint8Array> {
  if (key.algorithm !== 'ed25519')
    throw new RecoveryInputError(
      `this is a key for ${key.algorithm}; name the log key, which is one for ed25519`,
    );
  // The last 32 octets of the DER of an Ed25519 key are the raw key.
  const owner = genesis?.members.find(({ logKey }) => equalBytes(logKey, key.spki.subarray(-32)));
  if (owner !== undefined && owner.id !== node)
    throw new RecoveryInputError(`by the genesis the key is the log key of ${owner.id}, not of ${node}`);
  if (owner === undefined && genesis?.members.some(({ id }) => id === node) === true)
    throw new RecoveryInputError(`the key is not the log key of ${node} that the genesis names`);
  const signature = await new Promise<Uint8Array>((resolve, reject) => {
    key.sign(recoveryToBeSigned(recovery.order.statement), (error, made) => {
      if (error === null && made !== undefined) resolve(made);
      else reject(error ?? new Error('the key gave no signature'));
    });
  });
  const others = signaturesOfOthers(recovery, node);
  return encodeRecovery({ ...recovery, signatures: [...others, { node, signature }] });
}

/** Removes the signature of a member: a single invalid one invalidates the file. @throws RecoveryInputError */
export function removeRecoverySignature(recovery: Recovery, node: string): Uint8Array {
  const signatures = signaturesOfOthers(recovery, node);
  if (signatures.length === recovery.signatures.length)
    throw new RecoveryInputError(`the file carries no signature with the key of ${node}`);
  return encodeRecovery({ ...recovery, signatures });
}

const signaturesOfOthers = ({ signatures }: Recovery, node: string): readonly MemberSignature[] =>
  signatures.filter((signature) => signature.node !== node);
