/**
 * An order that was given and needs more signatures, read from the log. A node could show something else than what waits, so nothing here
 * rests on its word: the proposer's signature is checked, and whoever approves signs the hash of the statement that was shown.
 */

import type { CborMap } from '../../base/cbor.js';
import { concat, equalBytes, hexOf } from '../../base/bytes.js';
import { nodeVerifier, sha256 } from '../../base/crypto.js';
import type { Order } from '../../authority/orders/index.js';
import type { Connection } from '../connection.js';
import { isSignedBy, readSignedOrder, type SignedOrder } from '../../verify/orders.js';
import { RpcError } from '../../wire/rpc-error.js';
import { CliError, exitCodes } from '../errors.js';
import { fingerprintOf } from '../answers.js';
import { commonOf } from '../../authority/records/index.js';

export interface Proposal {
  readonly leaf: number;
  readonly signer: string;
  /** SHA-256 of the key that signed it. */
  readonly signerKey: string;
  /** How many had to sign it when it was given. */
  readonly signatures: number;
  /** Cluster time until which it waits, TAI ns. */
  readonly until: bigint;
  readonly order: Order;
  readonly statement: Uint8Array;
  /** Of the statement, as hexadecimal digits: others sign this. */
  readonly sha256: string;
}

/** @throws CliError NOT_WAITING if the leaf is no proposal, SIGNATURE_INVALID if it is not of the person whom it names */
export async function proposalAt(connection: Connection, leaf: number): Promise<Proposal> {
  const map = await recordAt(connection, leaf);
  if (commonOf(map).type !== 'orderProposed')
    throw new CliError(
      exitCodes.failed,
      'NOT_WAITING',
      `leaf ${leaf} is no order that waits for signatures; taactl approval list shows their numbers`,
    );
  const { LogReader } = await import('../log-reader.js');
  const { orderIn } = await import('../../authority/orders/index.js');
  const { CborReader } = await import('../../base/cbor-reader.js');
  const record = new CborReader(map, 'orderProposed');
  const hash = record.optionalBytes('statementHash');
  const statement = hash === undefined ? null : (await new LogReader(connection).body(hash)).body;
  const signed: SignedOrder =
    statement === null
      ? readSignedOrder(record)
      : {
          statement,
          signature: record.bytes('signature'),
          signer: record.text('signer'),
          algorithm: record.text('algorithm'),
        };
  const { order, cluster } = orderIn(signed.statement);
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

/** Every node is asked for the person's key: one alone could name the key of somebody else. */
async function signerKeyOf(connection: Connection, signed: SignedOrder): Promise<string> {
  const answers = await connection.callAll('ListPeople', {});
  const keys = answers.flatMap((answer) =>
    'value' in answer
      ? [{ node: answer.node, spki: answer.value.people.find(({ name }) => name === signed.signer)?.spki }]
      : [],
  );
  const other = keys.find(
    ({ spki }) => spki === undefined || !isSignedBy(signed, new Uint8Array(spki), nodeVerifier),
  );
  const [first] = keys;
  if (first?.spki !== undefined && other === undefined) return fingerprintOf(first.spki);
  throw new CliError(
    exitCodes.verificationFailed,
    'SIGNATURE_INVALID',
    `${signed.signer} did not sign this order with the key that ${other?.node ?? 'a node'} knows (taactl person list); ` +
      'if that key is new, have the order given again, and otherwise look into that node',
  );
}

/** The file that belongs to an order; null if the nodes do not have it. @throws CliError if it is another one */
export async function attachedTo(connection: Connection, order: Order): Promise<Uint8Array | null> {
  const { detailsOf } = await import('../../authority/orders/index.js');
  const { LogReader } = await import('../log-reader.js');
  const hash = detailsOf(order);
  if (hash === null) return null;
  try {
    const { salt, body } = await new LogReader(connection).body(hash);
    if (equalBytes(sha256(concat([salt, body])), hash)) return body;
  } catch (error) {
    if (RpcError.from(error).reason === 'NOT_FOUND') return null;
    throw error;
  }
  throw new CliError(
    exitCodes.verificationFailed,
    'PROOF_INVALID',
    'the attached file is not the one that the order names',
  );
}

export async function recordAt(connection: Connection, leaf: number): Promise<CborMap> {
  const { LogReader } = await import('../log-reader.js');
  const { decode } = await import('../../base/cbor.js');
  const { isMap } = await import('../../base/cbor-reader.js');
  const [bytes] = await new LogReader(connection).page(leaf, 1);
  const record = bytes === undefined ? null : decode(bytes);
  if (record !== null && isMap(record)) return record;
  throw new CliError(exitCodes.failed, 'BEYOND_LOG', `there is no record at leaf ${leaf}`);
}
