/**
 * Reads from the log an order that waits for signatures. A node could show a different order, so the node is not trusted: the proposer's
 * signature is verified, and an approver signs the hash of the statement that was shown.
 */

import { type CborMap, decode } from '#base/cbor.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import type { Order } from '#state-machine/orders/index.js';
import { saltedHash } from '#base/salted-hash.js';
import type { Connection, ClusterAccess } from '../../cluster-client/connection.js';
import { isSignedBy, readSignedOrder, type SignedOrder } from '#evidence/orders.js';
import { CliError, exitCodes } from '../../cluster-client/errors.js';
import { fingerprintOf } from '../../cluster-client/answers.js';
import { nullIfNotFound } from '../../cluster-client/refusals.js';
import { commonOf } from '#state-machine/records/index.js';
import { CborReader, isMap } from '#base/cbor-reader.js';

export interface Proposal {
  readonly leaf: number;
  readonly signer: string;
  /** SHA-256 of the key that signed it. */
  readonly signerKey: string;
  /** How many signatures the order needed when it was proposed. */
  readonly signatures: number;
  /** Cluster time until which it waits, TAI ns. */
  readonly until: bigint;
  readonly order: Order;
  readonly statement: Uint8Array;
  /** The statement's SHA-256 in hex, which approvers sign. */
  readonly sha256: string;
}

/** @throws CliError NOT_WAITING if the leaf is not a proposal, SIGNATURE_INVALID if the named person did not sign it */
export async function fetchProposal(connection: Connection, leaf: number): Promise<Proposal> {
  const map = await fetchRecord(connection, leaf);
  if (commonOf(map).type !== 'orderProposed')
    throw new CliError(
      exitCodes.failed,
      'NOT_WAITING',
      `leaf ${leaf} is not an order that waits for signatures; taactl approval list shows their numbers`,
    );
  const { openLog } = await import('../../cluster-client/log/open-log.js');
  const { decodeOrderStatement } = await import('#state-machine/orders/index.js');
  const record = new CborReader(map, 'orderProposed');
  const hash = record.optionalBytes('statementHash');
  const statement = hash === undefined ? null : (await openLog(connection).body(hash)).body;
  const signed: SignedOrder =
    statement === null
      ? readSignedOrder(record)
      : {
          statement,
          signature: record.bytes('signature'),
          signer: record.text('signer'),
          algorithm: record.text('algorithm'),
        };
  const { order, cluster } = decodeOrderStatement(signed.statement);
  if (cluster !== connection.cluster)
    throw new CliError(exitCodes.verificationFailed, 'WRONG_CLUSTER', `the order is for ${cluster}`);
  return {
    leaf,
    signer: signed.signer,
    signerKey: await signerKeyOf(connection, signed),
    signatures: record.uint('signatures'),
    until: record.int64('until'),
    order,
    statement: signed.statement,
    sha256: hexOf(sha256(signed.statement)),
  };
}

/** Asks every node for the signer's key, because a single node could return somebody else's. */
async function signerKeyOf(connection: Connection, signed: SignedOrder): Promise<string> {
  const answers = await connection.callAll('ListPeople', {});
  const keys = answers.flatMap((answer) =>
    'value' in answer
      ? [{ node: answer.node, spki: answer.value.people.find(({ name }) => name === signed.signer)?.spki }]
      : [],
  );
  const other = keys.find(({ spki }) => spki === undefined || !isSignedBy(signed, spki, nodeVerifier));
  const [first] = keys;
  if (first?.spki !== undefined && other === undefined) return fingerprintOf(first.spki);
  throw new CliError(
    exitCodes.verificationFailed,
    'SIGNATURE_INVALID',
    `${signed.signer} did not sign this order with the key that ${other?.node ?? 'a node'} knows (taactl person list); ` +
      'if that key is new, have the order given again, and otherwise investigate that node',
  );
}

/**
 * Fetches an order's attached file; null if the nodes do not have it.
 * @throws CliError if the file does not match its hash
 */
export async function fetchAttachment(connection: Connection, order: Order): Promise<Uint8Array | null> {
  const { detailsOf } = await import('#state-machine/orders/index.js');
  const { openLog } = await import('../../cluster-client/log/open-log.js');
  const hash = detailsOf(order);
  if (hash === null) return null;
  const found = await openLog(connection).body(hash).catch(nullIfNotFound);
  if (found === null) return null;
  if (equalBytes(saltedHash(found.salt, found.body), hash)) return found.body;
  throw new CliError(
    exitCodes.verificationFailed,
    'PROOF_INVALID',
    'the attached file is not the one that the order names',
  );
}

export async function fetchRecord(connection: Connection, leaf: number): Promise<CborMap> {
  const { openLog } = await import('../../cluster-client/log/open-log.js');
  const [bytes] = await openLog(connection).page(leaf, 1);
  const record = bytes === undefined ? null : decode(bytes);
  if (record !== null && isMap(record)) return record;
  throw new CliError(exitCodes.failed, 'BEYOND_LOG', `there is no record at leaf ${leaf}`);
}

/** The last moment at which subscribers still get the notice that the policy promises; null if the order needs no notice. */
export async function noticeDeadlineOf(
  { connection }: ClusterAccess,
  { order }: Proposal,
): Promise<bigint | null> {
  if ((order.command !== 'suspendService' && order.command !== 'terminateService') || order.from === null)
    return null;
  const { suspensionNoticeNs, terminationNoticeNs } = (await connection.call('GetPolicy', {})).value;
  return order.from - (order.command === 'suspendService' ? suspensionNoticeNs : terminationNoticeNs);
}
