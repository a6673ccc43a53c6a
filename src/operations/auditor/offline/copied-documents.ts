/** Reads the register's documents in a copied data directory (src/node/store/documents.ts). Unlike a node, this code never removes a damaged document. */

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { equalBytes, hexOf } from '#base/bytes.js';
import { saltedHash } from '#base/salted-hash.js';
import { RpcError } from '#platform/wire/rpc-error.js';

/** @returns a function that gives a document's size in bytes, or 0 if it is missing */
export function keptSizes(directory: string): (hash: Uint8Array) => number {
  const folder = join(directory, 'documents');
  const files = new Map(namesIn(folder).map((name) => [name.slice(0, 64), join(folder, name)]));
  return (hash) => {
    const file = files.get(hexOf(hash));
    return file === undefined ? 0 : statSync(file).size;
  };
}

const namesIn = (folder: string): readonly string[] =>
  existsSync(folder) ? readdirSync(folder).filter((name) => !name.endsWith('.part')) : [];

/** @returns a function that reads a document, and throws RpcError NOT_FOUND if it is missing or damaged */
export function keptDocuments(directory: string) {
  const folder = join(directory, 'documents');
  const salts = new Map(namesIn(folder).map((name) => [name.slice(0, 64), name.slice(65)]));
  return (hash: Uint8Array): { readonly salt: Uint8Array; readonly bytes: Uint8Array } => {
    const name = hexOf(hash);
    const salt = Buffer.from(salts.get(name) ?? '', 'hex');
    const bytes = salts.has(name) ? readFileSync(join(folder, `${name}.${hexOf(salt)}`)) : null;
    if (bytes !== null && equalBytes(saltedHash(salt, bytes), hash)) return { salt, bytes };
    throw new RpcError(
      'NOT_FOUND',
      `the document ${name} is missing or damaged in ${folder}; copy that of another node`,
    );
  };
}
