/**
 * The *signer process*: the only place where a vendor's PKCS#11 library runs, so that a library which hangs or crashes cannot bring down a
 * node or a command. The process serves one PKCS#11 token, one request at a time (./protocol.ts), and ends when its standard input is
 * closed.
 */

import { readSync, writeSync } from 'node:fs';
import type { Cryptoki } from './cryptoki.js';
import { TokenError } from './errors.js';
import {
  ANSWER_DESCRIPTOR,
  fromBase64,
  toBase64,
  type TokenAnswer,
  type TokenRequest,
  type TokenResult,
} from './protocol.js';
import type { TokenObject, TokenSession } from './token-session.js';
import { keyName } from './uri.js';

let library: Cryptoki | null = null;
let session: TokenSession | null = null;

const firstLine = (error: unknown): string => (error as Error).message.split('\n')[0] ?? '';

/** koffi is imported here, so that a platform without its binary gets a message like any other library that is missing. */
async function connect(request: TokenRequest): Promise<TokenSession> {
  const { module } = request.uri;
  try {
    library ??= new (await import('./cryptoki.js')).Cryptoki(module);
    library.initialize();
  } catch (cause) {
    throw new TokenError(
      'PKCS11_LIBRARY_UNUSABLE',
      `the PKCS#11 library ${module} cannot be used (${firstLine(cause)}); install and configure it, or correct module-path`,
    );
  }
  const { TokenSession } = await import('./token-session.js');
  return new TokenSession(library, request, !['describe', 'sign'].includes(request.operation.kind));
}

/** Many libraries see a token that was plugged in or restarted only after they are initialised again. */
function disconnect(): void {
  session = null;
  try {
    library?.finalize();
  } catch {
    // It was not initialised.
  }
}

function requireExpected(key: TokenObject, { uri, spki, algorithm }: TokenRequest): void {
  if (algorithm !== undefined && key.algorithm !== algorithm)
    throw new TokenError(
      'PKCS11_KEY_TYPE',
      `${keyName(uri)} is a key for ${key.algorithm}, but one for ${algorithm} is needed; correct the URI`,
    );
  if (spki !== undefined && spki !== toBase64(key.spki))
    throw new TokenError(
      'PKCS11_KEY_DIFFERS',
      `${keyName(uri)} is another key than the expected one; connect the right token, or correct the URI`,
    );
}

function perform(token: TokenSession, request: TokenRequest): TokenResult {
  const { operation, uri } = request;
  let key: TokenObject;
  if (operation.kind === 'generate') key = token.generate(uri, operation.keyKind);
  else key = operation.kind === 'import' ? token.import(uri, operation.key, request) : token.key(uri);
  requireExpected(key, request);
  if (operation.kind === 'destroy') token.destroy(uri, key);
  const signature =
    operation.kind === 'sign' ? toBase64(token.sign(key, fromBase64(operation.message), request)) : '';
  return { spki: toBase64(key.spki), custody: key.custody, signature };
}

async function answer(request: TokenRequest): Promise<TokenAnswer> {
  const wasConnected = session !== null;
  try {
    session ??= await connect(request);
    return perform(session, request);
  } catch (error) {
    // A missing key is no reason to end the session, in which the node's other key may be working.
    if (!(error instanceof TokenError && ['PKCS11_KEY_MISSING', 'PKCS11_KEY_TYPE'].includes(error.code)))
      disconnect();
    if (error instanceof TokenError) return { error: error.code, message: error.message };
    // A token that was restarted has forgotten the session. A new one succeeds, or finds the real cause.
    if (wasConnected) return answer(request);
    const message = `the token failed for ${keyName(request.uri)}: ${firstLine(error)}; see the manual and the log of the token`;
    return { error: 'PKCS11_FAILED', message };
  }
}

function* inputLines(): Generator<string> {
  const chunk = Buffer.alloc(65_536);
  let rest = Buffer.alloc(0);
  for (let count = readSync(0, chunk); count > 0; count = readSync(0, chunk)) {
    rest = Buffer.concat([rest, chunk.subarray(0, count)]);
    for (let end = rest.indexOf('\n'); end >= 0; end = rest.indexOf('\n')) {
      yield rest.toString('utf8', 0, end);
      rest = rest.subarray(end + 1);
    }
  }
}

// systemd and terminals signal the whole group, and a node that is stopping still needs a signature for its last record.
for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP']) process.on(signal, () => undefined);
for (const line of inputLines())
  writeSync(ANSWER_DESCRIPTOR, `${JSON.stringify(await answer(JSON.parse(line) as TokenRequest))}\n`);
disconnect();
