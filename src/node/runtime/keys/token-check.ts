/**
 * The part of `taad --check-config` that tests the keys on PKCS#11 tokens. A node starts even if those keys are unusable, so only this check
 * shows a mistake early.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { equalBytes } from '#base/bytes.js';
import { custodyText } from '#platform/pki/signers/index.js';
import { openTokenKey, proveKey } from '#platform/pki/signers/pkcs11/index.js';
import { longMessageProblem } from '#platform/pki/signers/pkcs11/trial.js';
import { ed25519Spki } from '#evidence/log/checkpoint-policy.js';
import type { Genesis } from '#evidence/genesis.js';
import type { NodeConfig } from '../config/index.js';
import { CredentialError, type NodeKeys } from './credentials.js';
import { algorithmOf, rejectedPinsFile } from './signing-keys.js';

/** @returns a line for each key on a token @throws TokenError, CredentialError */
export function checkTokenKeys(config: NodeConfig, keys: NodeKeys, genesis: Genesis): readonly string[] {
  const hasRun = existsSync(join(config.dataDirectory, 'VERSION'));
  const member = genesis.members.find(({ id }) => id === config.node);
  // An order may have replaced the issuing key of a node that has run.
  const expected = {
    issuing: hasRun ? undefined : member?.issuingKey,
    log: member && ed25519Spki(member.logKey),
  };
  return (['issuing', 'log'] as const).flatMap((name) => {
    const source = keys.source(name);
    if (!('uri' in source)) return [];
    // A file in a data directory that is still empty would keep the node from starting.
    const options = {
      algorithm: algorithmOf(name),
      rejectedPinsFile: hasRun ? rejectedPinsFile(config) : undefined,
    };
    const key = proveKey(openTokenKey(source, options));
    const { spki, custody } = key;
    if (!equalBytes(spki, expected[name] ?? spki))
      throw new CredentialError(
        'KEY_NOT_OF_MEMBER',
        `${custody.uri} is not the ${name} key that the genesis names for ${config.node}; correct the URI`,
      );
    const noPin =
      source.uri.pinSource === null ? '; the service cannot ask for its PIN, so set keys.pinFile' : '';
    const limit = name === 'log' ? longMessageProblem(key) : null;
    return [`${name} key: ${custodyText(custody)}${noPin}${limit === null ? '' : `; WARNING: ${limit}`}`];
  });
}
