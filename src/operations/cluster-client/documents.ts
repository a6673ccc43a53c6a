/** Uploads and downloads documents in chunks, so that an interrupted transfer can resume. */

import { setTimeout as delay } from 'node:timers/promises';
import { concat, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { saltedHash } from '#base/salted-hash.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { Connection } from './connection.js';

const CHUNK_BYTES = 512 * 1024;
/** How long to wait for replication to a majority. Links between sites may be slow, and each reply waits a few seconds for progress. */
const REPLICATION_TIMEOUT_MS = 300_000;
const CALL_TIMEOUT_MS = 15_000;
/** A node allows a person 200 calls a second. An import uploads thousands of small documents, and must leave calls for its orders. */
const MIN_UPLOAD_CALL_MS = 7;

export interface Document {
  readonly salt: Uint8Array;
  readonly bytes: Uint8Array;
  /** SHA-256(salt ‖ bytes), which identifies the document. */
  readonly hash: Uint8Array;
}

/** Turns bytes into a document, salted with the key of the person who files it. */
export type DocumentMaker = (bytes: Uint8Array) => Document;

/**
 * Derives the salt from the file and a secret, so that one person's file is uploaded and stored only once, and nobody else can guess the
 * salt.
 * @param secret known only to this person
 */
export function documentOf(secret: Uint8Array, bytes: Uint8Array): Document {
  const domain = new TextEncoder().encode('taa document salt v1\0');
  const salt = sha256(concat([domain, sha256(secret), sha256(bytes)])).slice(0, 16);
  return { salt, bytes, hash: saltedHash(salt, bytes) };
}

/** Resolves when a majority of the nodes has it on disk. @throws RpcError DOCUMENT_NOT_TAKEN, DOCUMENT_NOT_SPREAD */
export async function sendDocument(connection: Connection, { salt, bytes, hash }: Document): Promise<void> {
  const put = async (at: number, data: Uint8Array) => {
    const request = { hash, salt, size: bytes.length, at, data };
    const call = connection.call('PutDocument', request, CALL_TIMEOUT_MS);
    const [{ value }] = await Promise.all([call, delay(MIN_UPLOAD_CALL_MS)]);
    return value;
  };
  let until = Date.now() + REPLICATION_TIMEOUT_MS;
  let answer = await put(0, new Uint8Array(0));
  for (;;) {
    // Continue from what the node reports: after a failover, another node may have received less.
    const have = Number(answer.have);
    if (have < bytes.length) {
      answer = await put(have, bytes.subarray(have, have + CHUNK_BYTES));
      // Replication begins after the upload, which on a slow line may take longer than the timeout.
      until = Date.now() + REPLICATION_TIMEOUT_MS;
    } else if (answer.holders.length >= answer.needed) return;
    else if (Date.now() < until) answer = await put(have, new Uint8Array(0));
    else
      throw new RpcError(
        'DOCUMENT_NOT_SPREAD',
        `the document is on ${answer.holders.join(', ') || 'no node'}, and ${answer.needed} nodes must have it`,
      );
  }
}

/** @throws RpcError NOT_FOUND, and if no node gives the contents that the hash names */
export const fetchDocument = async (connection: Connection, hash: Uint8Array): Promise<Uint8Array> =>
  (await fetchSalted(connection, hash)).bytes;

/** Like `fetchDocument`, but also returns the salt, with which others can check the hash. */
export async function fetchSalted(connection: Connection, hash: Uint8Array): Promise<Omit<Document, 'hash'>> {
  const parts: Uint8Array[] = [];
  for (let at = 0; ;) {
    const { salt, size, data } = (await connection.call('GetDocument', { hash, at }, CALL_TIMEOUT_MS)).value;
    parts.push(data);
    at += data.length;
    if (at < Number(size) && data.length > 0) continue;
    const bytes = concat(parts);
    if (hexOf(saltedHash(salt, bytes)) === hexOf(hash)) return { salt, bytes };
    throw new RpcError('NOT_FOUND', 'the copy on this node does not match its hash; ask another node');
  }
}
