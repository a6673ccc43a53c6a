/** What the agent connects with: the files of its enrolment, or those that the configuration names. */

import { join } from 'node:path';
import { nodeVerifier } from '../base/crypto.js';
import { fileKinds, readNamedFile, readNamedText } from '../files/named-file.js';
import { SdkError, type ConnectOptions } from '../sdk/index.js';
import { verifyGenesis } from '../verify/genesis.js';
import type { AgentConfig } from './config.js';
import { AgentError, errorText } from './log.js';
import { readCertificates } from './network.js';

/** @throws NamedFileError, AgentError, SdkError */
export function connectOptionsOf(config: AgentConfig): ConnectOptions {
  const { directory, credentials, endpoints, passphraseFile } = config;
  if (credentials === null)
    throw new AgentError('NOT_ENROLLED', 'name genesis, certificate, key and endpoints');
  const trust = readNamedFile(credentials.genesis, fileKinds.genesis);
  const tls = {
    cert: readCertificates(credentials.certificate),
    key: readNamedText(credentials.key, fileKinds.pem),
    ...(passphraseFile === null
      ? {}
      : { passphrase: readNamedText(passphraseFile, fileKinds.passphrase).replace(/\r?\n$/, '') }),
  };
  return { cluster: clusterOf(trust), trust, endpoints, tls, store: join(directory, 'store') };
}

function clusterOf(genesis: Uint8Array): string {
  try {
    return verifyGenesis(genesis, nodeVerifier).genesis.clusterId;
  } catch (cause) {
    throw new SdkError('GENESIS_INVALID', errorText(cause), { cause });
  }
}
