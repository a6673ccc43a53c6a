/** A TSA with the SDK. It connects, does one kind of work, and prints how much of that work succeeded. */

import { createPrivateKey, randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { deserialize } from 'node:v8';
import { NS_PER_MS } from '#base/time/types.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import type * as Sdk from '#sdk/index.js';
import { TIMEOUT_MS } from '../../test/support/cluster/until.js';

export interface Tsa {
  readonly work: 'permissions' | 'tokens' | 'audits';
  readonly count: number;
  readonly sdk: string;
  readonly options: Sdk.ConnectOptions;
  /** The key is in PEM. */
  readonly unit: { readonly certificate: Uint8Array; readonly root: Uint8Array; readonly key: string };
}

/** As many requests as a busy TSA has in hand. */
const AT_ONCE = 50;

const task = deserialize(readFileSync(process.argv[2] as string)) as Tsa;
const { connect, CertificateStore } = (await import(pathToFileURL(task.sdk).href)) as typeof Sdk;
const tsa = connect({ ...task.options, recordsTokens: true });
// On a busy machine some audits come to nothing, and the next one follows.
tsa.on('error', () => undefined);
await tsa.permitted(TIMEOUT_MS);
console.log(await { permissions, tokens, audits }[task.work](task.count));
await tsa.close();

function permissions(count: number): number {
  let granted = 0;
  for (let n = 0; n < count; n++) {
    tsa.assertMayIssue();
    if (tsa.now().state !== 'unsynchronised') granted++;
  }
  return granted;
}

async function tokens(count: number): Promise<number> {
  const unit = { ...task.unit, key: createPrivateKey(task.unit.key) };
  const issue = (): Promise<void> => {
    const request = encodeTimeStampRequest({ digest: randomBytes(32), nonce: 1n });
    return tsa.recordToken(answerTimeStampRequest(request, unit, BigInt(Date.now()) * NS_PER_MS));
  };
  for (let first = 0; first < count; first += AT_ONCE)
    await Promise.all(Array.from({ length: Math.min(AT_ONCE, count - first) }, issue));
  await tsa.close();
  return tsa.tokenLog().recorded;
}

/** The first audit has given the permission. */
async function audits(count: number): Promise<number> {
  for (let n = 1; n < count; n++) {
    tsa.auditNow();
    await new Promise((resolve) => tsa.once('certificate', resolve));
  }
  await tsa.close();
  return [...new CertificateStore(task.options.store).list()].length;
}
