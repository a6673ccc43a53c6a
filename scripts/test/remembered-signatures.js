// Lets a test process verify each signature only once. Many tests start a fresh verifier on the same genesis and the same receipts, and
// those repetitions would take a fifth of their time. The answer is still that of node:crypto, for the same key and the same bytes.
// Programs that a test starts are not affected.
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';

const { verify } = crypto;
/** For each key, the answers by algorithm, hash of the message, and signature. */
const answers = new WeakMap();

crypto.verify = (algorithm, message, key, signature, callback) => {
  if (!(key instanceof crypto.KeyObject) || callback !== undefined)
    return verify(algorithm, message, key, signature, callback);
  const question = [algorithm, crypto.hash('sha256', message), crypto.hash('sha256', signature)].join();
  return answers
    .getOrInsertComputed(key, () => new Map())
    .getOrInsertComputed(question, () => verify(algorithm, message, key, signature));
};
syncBuiltinESMExports();
