/** Reads the certificate requests in a folder, for the certificate authority. The files arrive by e-mail and on USB sticks. */

import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { hexOf } from '#base/bytes.js';
import { textOf } from '#base/unicode.js';
import { fileKinds, readNamedFile } from '#platform/files/named-file.js';
import { usageError } from '../../cluster-client/errors.js';
import { joinRequestIn, type JoinRequest } from './join-request.js';
import { REQUEST_SUFFIX } from './make-request.js';

export interface RequestFolder {
  /** In the order of their file names. */
  readonly requests: readonly JoinRequest[];
  /** Paths of what is no request. */
  readonly ignored: readonly string[];
}

/** The paths in a folder in order, without hidden ones such as the "._NAME" of macOS. A file stands for itself. @throws CliError usage */
export function pathsAt(path: string): readonly string[] {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found === undefined) throw usageError(`${path} does not exist`);
  if (!found.isDirectory()) return [path];
  return readdirSync(path)
    .filter((name) => !name.startsWith('.'))
    .sort()
    .map((name) => join(path, name));
}

/** @throws CliError usage */
export function readRequestFolder(folder: string): RequestFolder {
  const requests: JoinRequest[] = [];
  const ignored: string[] = [];
  const claims = new Map<string, string>();
  for (const file of pathsAt(folder)) {
    const request = requestIn(file);
    if (request === null) ignored.push(file);
    else {
      claim(claims, file, request);
      requests.push(request);
    }
  }
  if (requests.length > 0) return { requests, ignored };
  throw usageError(`${folder} holds no request; put the files NAME.csr of the nodes and people into it`);
}

function requestIn(file: string): JoinRequest | null {
  const found = statSync(file, { throwIfNoEntry: false });
  if (found?.isFile() !== true || found.size > fileKinds.pem.most) return null;
  const bytes = readNamedFile(file, fileKinds.pem);
  if (/-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----/.test(textOf(bytes)))
    throw usageError(
      `${file} holds a private key, which must never leave its machine; delete it, and have its owner make a new key and request`,
    );
  const request = joinRequestIn(file, bytes);
  // To pass over it would leave somebody out of a genesis that can never be changed.
  if (request === null && file.toLowerCase().endsWith(REQUEST_SUFFIX))
    throw usageError(`${file} is empty, cut short or damaged; have the request sent again`);
  return request;
}

/** @param claims the file that holds each name, key and address seen so far */
function claim(claims: Map<string, string>, file: string, request: JoinRequest): void {
  const take = (what: string, value = ''): void => {
    const other = claims.get(what + value);
    if (other !== undefined)
      throw usageError(
        `${other} and ${file} have the same ${what}; remove one of them, or have it made again`,
      );
    claims.set(what + value, file);
  };
  take(`name ${request.name}`);
  take('key', hexOf(request.spki));
  if (request.role !== 'node') return;
  take('key', hexOf(request.issuingKey));
  take('key', hexOf(request.logKey));
  take(`address ${request.address}`);
}
