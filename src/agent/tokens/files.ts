/**
 * Reads and writes the files about tokens in the agent's directory. `announced/` holds the certificates of units that wait to be registered.
 * `tokens.json` holds the running agent's findings and unsent reports, for its next start and for `taa-agent check`.
 */

import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { hexOf } from '#base/bytes.js';
import { posixLabel } from '#base/calendar.js';
import { sha256 } from '#base/crypto.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import { fileKinds, readNamedFile, readNamedText } from '#platform/files/named-file.js';
import { unitCertificatesIn } from '#platform/files/unit-certificates.js';
import { certificatesOf, explainWrongFile } from '#platform/pki/foreign-files.js';
import { replaceFile } from '#sdk/enrolment/files.js';
import { listDirectory } from '#sdk/store/certificate-store.js';
import { pemOf } from '#sdk/tls.js';
import { checkFault } from '#sdk/units.js';
import { includesUnit, withoutIssuers, type Units } from '#evidence/moment/units.js';
import type { UnitCertificate } from '#evidence/time-stamp-token.js';
import { JUDGED_KEYS, unjudgedKey } from '#evidence/token/algorithms.js';
import { AgentError, errorText, throttled, type Log } from '../log.js';
import type { TokenState, TokenStore } from './ports.js';

export const announcedFolder = (directory: string): string => join(directory, 'announced');
const stateFile = (directory: string): string => join(directory, 'tokens.json');

export const fingerprintOf = (der: Uint8Array): string => hexOf(sha256(der));

function readCertificates(file: string): readonly UnitCertificate[] {
  const bytes = readNamedFile(file, fileKinds.pem);
  const chain = unitCertificatesIn(bytes);
  if (chain !== null) return withoutIssuers(chain);
  const problem =
    certificatesOf(bytes).length === 0
      ? explainWrongFile('certificate', file, bytes)
      : 'holds a certificate that is damaged or larger than 16 kB; export it again';
  throw new AgentError('UNIT_INVALID', `${file} ${problem}`);
}

/** The units in a file, if their tokens can get a Yes. @throws NamedFileError, AgentError */
export const readUnitFile = (file: string): Units =>
  readCertificates(file).map(({ der, spki, notAfter }) => {
    const algorithm = unjudgedKey(spki);
    if (algorithm !== null)
      throw new AgentError(
        'UNIT_INVALID',
        `${file} has a key of the type ${algorithm}, whose tokens are not judged; use ${JUDGED_KEYS}`,
      );
    if (1000 * notAfter < Date.now())
      throw new AgentError('UNIT_INVALID', `${file} expired at ${posixLabel(notAfter)}; name its successor`);
    return der;
  });

/** @returns the new file @throws SdkError */
export function storeAnnouncedUnit(directory: string, der: Uint8Array): string {
  const file = join(announcedFolder(directory), `${fingerprintOf(der)}.crt`);
  replaceFile(file, pemOf(der));
  return file;
}

/** @throws SdkError */
export const listAnnouncedFiles = (directory: string): readonly string[] =>
  listDirectory(announcedFolder(directory))
    .filter((name) => name.endsWith('.crt'))
    .map((name) => join(announcedFolder(directory), name));

export function tokenFiles(directory: string, log: Log): TokenStore {
  const logThrottled = throttled(log);
  const orNone = <T>(read: () => readonly T[]): readonly T[] => {
    try {
      return read();
    } catch (error) {
      logThrottled({ severity: 'alarm', code: 'UNIT_INVALID', message: errorText(error) });
      return [];
    }
  };
  // The file is deleted, so that a unit is not announced again after people have removed it.
  const readUnlessRegistered = (file: string, registered: Units): Units => {
    const units = readUnitFile(file);
    if (!units.every((der) => includesUnit(registered, der))) return units;
    rmSync(file);
    const message = `the TSA may sign with the unit ${units.map(fingerprintOf).join(', ')}`;
    log({ severity: 'info', code: 'UNIT_REGISTERED', message });
    return [];
  };
  return {
    read: () => readTokenState(directory),
    write: (state, done) => void writeTokenState(directory, state).then(() => done(null), done),
    announcedUnits: (registered) =>
      orNone(() => listAnnouncedFiles(directory)).flatMap((file) =>
        orNone(() => readUnlessRegistered(file, registered)),
      ),
  };
}

/** JSON has no integers of 64 bits, so these are written as decimal text. */
const NANOSECOND_KEY = /^(at|from|until|offset|low|high|trustedAt|trialSince|budgetFullAt)$/;

function writeTokenState(directory: string, state: TokenState): Promise<void> {
  const text = JSON.stringify(state, (_key, value: unknown) =>
    typeof value === 'bigint' ? `${value}` : value,
  );
  return writeFileAtomically(stateFile(directory), Buffer.from(`${text}\n`));
}

/** Null if no agent has written it. @throws AgentError */
export function readTokenState(directory: string): TokenState | null {
  const file = stateFile(directory);
  if (!existsSync(file)) return null;
  try {
    const state = JSON.parse(readNamedText(file, fileKinds.configuration), (key, value: unknown) =>
      NANOSECOND_KEY.test(key) && value !== null ? BigInt(value as string) : value,
    ) as TokenState;
    if (typeof state.probing.isClosed !== 'boolean' || !('trustedAt' in state.probing))
      throw new Error('it is incomplete');
    return { ...state, faults: state.faults.map(checkFault) };
  } catch (cause) {
    throw new AgentError('STORE_UNUSABLE', `${file} cannot be used: ${errorText(cause)}`, { cause });
  }
}
