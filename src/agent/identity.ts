/** Loads the credentials with which the agent connects to the TAA: the files of its enrolment, or the files that the configuration names. */

import { join } from 'node:path';
import { nodeVerifier } from '#base/crypto.js';
import { fileKinds, readNamedFile, readNamedText } from '#platform/files/named-file.js';
import { decodePassphrase } from '#platform/pki/passphrase.js';
import { SdkError, enrolledOptions, type ConnectOptions } from '#sdk/index.js';
import { checkOptions, openGenesis } from '#sdk/options.js';
import { verifyGenesis } from '#evidence/genesis.js';
import type { AgentConfig } from './config.js';
import { errorText } from './log.js';
import { readCertificates } from './network.js';

/** Undefined if the key is not encrypted. @throws NamedFileError */
export const passphraseOf = ({ passphraseFile }: AgentConfig): string | undefined =>
  passphraseFile === null ? undefined : decodePassphrase(readNamedFile(passphraseFile, fileKinds.passphrase));

/** The SDK's option of that name. A plain clock signs no tokens, so no slew closes its agent. */
export const chronyConfigurationOf = ({ chrony, plainClock }: AgentConfig): string | false | undefined =>
  plainClock || !chrony.runs ? false : (chrony.configuration ?? undefined);

/** Needs no passphrase, which systemd may give to the service alone. @throws NamedFileError, SdkError */
export const readGenesis = ({ credentials, directory }: AgentConfig): Uint8Array =>
  credentials === null
    ? enrolledOptions(directory).trust
    : readNamedFile(credentials.genesis, fileKinds.genesis);

/** @throws NamedFileError, AgentError, SdkError */
export function connectOptionsOf(config: AgentConfig): ConnectOptions {
  const { directory, credentials, endpoints, discover } = config;
  const store = join(directory, 'store');
  const passphrase = passphraseOf(config);
  if (credentials === null) {
    const enrolled = enrolledOptions(directory, passphrase);
    const others = enrolled.endpoints.filter(({ node }) => !endpoints.some((own) => own.node === node));
    return { ...enrolled, endpoints: [...endpoints, ...others], discover, store };
  }
  const trust = readGenesis(config);
  const tls = {
    cert: readCertificates(credentials.certificate),
    key: readNamedText(credentials.key, fileKinds.pem),
    ...(passphrase === undefined ? {} : { passphrase }),
  };
  return { cluster: clusterOf(trust), trust, endpoints, discover, tls, store };
}

/** The name in the agent's certificate, such as `taa://taa.example.jp/client/tsa-1`. @throws SdkError */
export const readIdentity = (options: ConnectOptions): string => checkOptions(options).credential.identity;

function clusterOf(genesis: Uint8Array): string {
  try {
    return verifyGenesis(genesis, nodeVerifier).genesis.clusterId;
  } catch (cause) {
    throw new SdkError('GENESIS_INVALID', errorText(cause), { cause });
  }
}

export function isLaboratory(config: AgentConfig): boolean {
  try {
    return openGenesis(readGenesis(config)).genesis.lab;
  } catch {
    // An agent that has not enrolled yet will most likely join a real TAA. `checkOwnFiles` reports a genesis that cannot be used.
    return false;
  }
}
