/**
 * The envelope of a person's order: the statement that is signed, and its domain separator. What can be ordered is
 * declared in src/state-machine/orders. The signature covers the stored bytes of the statement.
 */

import { taiNs, type TaiNs } from '#base/time/types.js';
import { isAllowed } from '#base/allow-list.js';
import { bytesOf, concat } from '#base/bytes.js';
import { CborError, encode, type CborObject } from '#base/cbor.js';
import { decodeMap, type CborReader } from '#base/cbor-reader.js';
import type { SignatureAlgorithm, SignatureVerifier } from '#base/crypto.js';

/** A statement with its signature, as it was submitted and recorded. */
export interface SignedOrder {
  readonly statement: Uint8Array;
  readonly signature: Uint8Array;
  /** Name of the person as registered. */
  readonly signer: string;
  /** ecdsa-p256-sha256, ecdsa-p384-sha384 or rsa-pkcs1-sha256. */
  readonly algorithm: string;
}

export interface OrderHead {
  readonly cluster: string;
  /** 16 random bytes; a second statement with the same nonce is refused. */
  readonly nonce: Uint8Array;
  /** Cluster time at which it expires. At most a day ahead. */
  readonly expires: TaiNs;
}

const statementVersion = 1;
export const MAX_STATEMENT = 16_384;
/** Domain separator of everything that a person signs, and of device ids, which are derived from a statement's nonce. */
export const orderDomain = bytesOf('taa command v1\0');

/** What the person signs: a domain separator and the statement's bytes. */
export const orderToBeSigned = (statement: Uint8Array): Uint8Array => concat([orderDomain, statement]);

export const encodeOrder = (head: OrderHead, command: string, body: CborObject): Uint8Array =>
  encode({ v: statementVersion, ...head, command, body });

/** @param formats of the orders that the reader knows @throws CborError */
export function decodeOrder<T>(
  statement: Uint8Array,
  formats: readonly { readonly command: string; readonly read: (body: CborReader) => T }[],
): OrderHead & { readonly order: T } {
  return decodeMap(
    statement,
    'statement',
    (reader) => {
      reader.version(statementVersion);
      const command = reader.text('command');
      const format = formats.find((known) => known.command === command);
      if (format === undefined) throw new CborError('outOfRange', 'statement.command', 'it is not known');
      return {
        cluster: reader.text('cluster', { max: 253 }),
        nonce: reader.bytes('nonce', { length: 16 }),
        expires: taiNs(reader.int64('expires')),
        order: reader.map('body', format.read),
      };
    },
    { maxBytes: MAX_STATEMENT, maxDepth: 6 },
  );
}

/** @throws CborError */
export const readSignedOrder = (reader: CborReader): SignedOrder => ({
  statement: reader.bytes('statement', { max: MAX_STATEMENT }),
  signature: reader.bytes('signature', { max: 1024 }),
  signer: reader.text('signer', { max: 64 }),
  algorithm: reader.text('algorithm', { max: 32 }),
});

/** Whether this key signed the order, with an algorithm of the allow-list. Never throws. */
export function isSignedBy(order: SignedOrder, spki: Uint8Array, verifier: SignatureVerifier): boolean {
  if (!isAllowed(order.algorithm, 'command')) return false;
  // isAllowed knows only names of SignatureAlgorithm for this use.
  const algorithm = order.algorithm as SignatureAlgorithm;
  return verifier.verify(algorithm, spki, orderToBeSigned(order.statement), order.signature);
}
