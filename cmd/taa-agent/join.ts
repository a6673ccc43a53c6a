/** `taa-agent request` and `taa-agent enrol`: the TSA's two steps of joining (docs/guides/tsa/joining.md). */

import { lchownSync, statSync } from 'node:fs';
import type { AgentConfig } from '../../src/agent/config.js';
import { passphraseOf } from '../../src/agent/identity.js';
import { AgentError } from '../../src/agent/log.js';
import { safeLines } from '../../src/base/safe-text.js';
import { enrol, requestEnrolment } from '../../src/sdk/index.js';

const print = (...lines: readonly string[]): void =>
  void process.stdout.write(safeLines(`${lines.join('\n')}\n`));

function optionsOf(config: AgentConfig): { readonly directory: string; readonly passphrase?: string } {
  if (config.credentials !== null)
    throw new AgentError(
      'CONFIG_INVALID',
      'the configuration names genesis, certificate and key, so an enrolment would not be used; remove those keys',
    );
  const passphrase = passphraseOf(config);
  return { directory: config.directory, ...(passphrase === undefined ? {} : { passphrase }) };
}

/** What root has made is given to the owner of the directory, which is the account that the agent runs as. */
function handOver(directory: string, ...files: readonly string[]): void {
  if (process.getuid?.() !== 0) return;
  const { uid, gid } = statSync(directory);
  for (const file of files) lchownSync(file, uid, gid);
}

export function requestCommand(config: AgentConfig, name: string): void {
  const { key, request, fingerprint, created } = requestEnrolment({ ...optionsOf(config), name });
  handOver(config.directory, request, ...(created ? [key] : []));
  print(
    created ? `The new private key is ${key}. It never leaves this host.` : `The private key ${key} is kept.`,
    `Send ${request} to the operator of the TAA, and compare this fingerprint by another channel:`,
    fingerprint,
    'With the answer, run: taa-agent enrol FILE',
  );
}

export function enrolCommand(config: AgentConfig, file: string, genesisHash: string | undefined): void {
  const enrolment = enrol({
    ...optionsOf(config),
    file,
    ...(genesisHash === undefined ? {} : { genesisHash }),
  });
  handOver(config.directory, enrolment.file);
  print(
    `This TSA is ${enrolment.identity} until ${enrolment.validUntil}.`,
    `Nodes: ${enrolment.endpoints.map(({ node, address }) => `${node} (${address})`).join(', ')}`,
    `Hash of the genesis${genesisHash === undefined ? ', to compare with the operator' : ', as expected'}: ${enrolment.genesisHash}`,
    ...(enrolment.laboratory ? ['This cluster is a laboratory: its certificates are no evidence.'] : []),
    'Next, run taa-agent check, and start or restart the agent.',
  );
}
