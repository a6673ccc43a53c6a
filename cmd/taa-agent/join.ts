/** `taa-agent request`, `enrol` and `announce`: the commands with which a TSA joins a TAA or adds a unit (docs/guides/tsa/joining.md). */

import { existsSync, lchownSync, readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import type { AgentConfig } from '#agent/config.js';
import { IF_NO_TSA } from '#agent/core/findings.js';
import { passphraseOf } from '#agent/identity.js';
import { AgentError } from '#agent/log.js';
import { announcedFolder, fingerprintOf, readUnitFile, storeAnnouncedUnit } from '#agent/tokens/files.js';
import { safeLines } from '#base/safe-text.js';
import { subjectOf } from '#platform/files/certificate-chain.js';
import { replaceFile } from '#sdk/enrolment/files.js';
import { enrol, requestEnrolment } from '#sdk/index.js';

const REQUEST_HEADER = '-----BEGIN CERTIFICATE REQUEST-----';

/** `-` stands for standard input or output, because a container's image has no program that could copy a file. */
const STANDARD = '-';
const inputFile = (name: string): string => (name === STANDARD ? '/dev/stdin' : name);

const printTo = (stream: NodeJS.WriteStream, ...lines: readonly string[]): void =>
  void stream.write(safeLines(`${lines.join('\n')}\n`));
const print = (...lines: readonly string[]): void => printTo(process.stdout, ...lines);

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

function storeUnits({ directory }: AgentConfig, units: readonly Uint8Array[]): void {
  for (const der of units)
    handOver(directory, announcedFolder(directory), storeAnnouncedUnit(directory, der));
}

export function announceCommand(config: AgentConfig, files: readonly string[]): void {
  const units = files.map(inputFile).flatMap(readUnitFile);
  if (!existsSync(config.directory))
    throw new AgentError(
      'NOT_ENROLLED',
      `${config.directory} does not exist; name the agent's directory with --directory or --config`,
    );
  storeUnits(config, units);
  print(
    'The running agent announces this to the TAA. Tell its operator the SHA-256 by another channel:',
    ...units.map((der) => `${fingerprintOf(der)}  ${subjectOf(der)}`),
    'Sign with the unit only once taa-agent check no longer says UNIT_AWAITS_APPROVAL.',
  );
}

/** The agent's directory is closed to the person who ran sudo, and who has to send the request. */
function copyRequest(request: string, out: string): void {
  if (existsSync(out) && !(statSync(out).isFile() && readFileSync(out, 'latin1').startsWith(REQUEST_HEADER)))
    throw new AgentError('CONFIG_INVALID', `${out} exists and is not a request; give --out another file`);
  const umask = process.umask(0o022);
  replaceFile(out, readFileSync(request, 'utf8'));
  process.umask(umask);
}

function unitsSentence({ plainClock }: AgentConfig, units: readonly Uint8Array[]): string {
  if (units.length > 0) return `It names these time-stamping units: ${units.map(subjectOf).join('; ')}`;
  return plainClock
    ? 'This host is a plain clock, so ask the operator to enrol it with --plain-clock.'
    : `The request names no time-stamping unit, so no token would get a Yes. Repeat it with --unit FILE, the certificate with which the TSA signs. ${IF_NO_TSA}.`;
}

export function requestCommand(
  config: AgentConfig,
  name: string,
  unitFiles: readonly string[],
  out?: string,
): void {
  const units = unitFiles.map(inputFile).flatMap(readUnitFile);
  const { key, request, fingerprint, created } = requestEnrolment({ ...optionsOf(config), name, units });
  handOver(config.directory, request, ...(created ? [key] : []));
  // The agent announces them too, in case that the operator has registered the TSA without them.
  storeUnits(config, units);
  if (out === STANDARD) process.stdout.write(readFileSync(request));
  else if (out !== undefined && resolve(out) !== resolve(request)) copyRequest(request, out);
  printTo(
    out === STANDARD ? process.stderr : process.stdout,
    created ? `The new private key is ${key}. It never leaves this host.` : `The private key ${key} is kept.`,
    `Send ${out === STANDARD ? 'the request' : (out ?? request)} to the operator of the TAA, and compare this fingerprint by another channel:`,
    fingerprint,
    unitsSentence(config, units),
    'With the answer, run: taa-agent enrol FILE --genesis-hash HASH',
  );
}

export function enrolCommand(config: AgentConfig, file: string, genesisHash: string | undefined): void {
  const enrolment = enrol({
    ...optionsOf(config),
    file: inputFile(file),
    ...(genesisHash === undefined ? {} : { genesisHash }),
  });
  handOver(config.directory, enrolment.file);
  print(
    `This ${config.plainClock ? 'clock' : 'TSA'} is ${enrolment.identity} until ${enrolment.validUntil}.`,
    `Nodes: ${enrolment.endpoints.map(({ node, address }) => `${node} (${address})`).join(', ')}`,
    `TAA's fingerprint${genesisHash === undefined ? ', to compare with the operator' : ', as expected'}: ${enrolment.genesisHash}`,
    ...(enrolment.laboratory ? ['This cluster is a laboratory: its certificates are no evidence.'] : []),
    'Next, run taa-agent check, and start or restart the agent.',
  );
}
