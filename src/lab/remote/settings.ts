/** The file through which other programs, such as the tests of a TSA, find a laboratory. It is written once the laboratory serves. */

import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { hashGenesisFile } from '#evidence/fingerprint.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import type { Laboratory } from '../laboratory.js';

export const settingsFile = (directory: string): string => join(directory, 'lab-settings.json');

/** The variables that make taactl the laboratory's administrator, the address of its TSA, and what a document's holder needs. */
export function environmentOf({ cluster, gate, site }: Laboratory): Readonly<Record<string, string>> {
  const { administrator, genesis, genesisFile } = cluster.files;
  return {
    TAACTL_ENDPOINTS: [...cluster.ports]
      .map(([name, ports]) => `${name}=127.0.0.1:${ports.administration}`)
      .join(','),
    TAACTL_CA: administrator.files.authority,
    TAACTL_CERT: administrator.files.certificate,
    TAACTL_KEY: administrator.files.key,
    TAACTL_GENESIS: genesisFile,
    TAA_LAB_TSA: gate.url,
    TAA_LAB_EVIDENCE: site.url,
    TAA_LAB_FINGERPRINT: hashGenesisFile(genesis).fingerprint,
  };
}

/** Only the owner may read the file, because the console's address holds its token. */
export function writeSettings(lab: Laboratory, consoleAddress: string): Promise<void> {
  const text = JSON.stringify({ ...environmentOf(lab), TAA_LAB_CONSOLE: consoleAddress }, null, 2);
  return writeFileAtomically(settingsFile(lab.cluster.files.plan.directory), Buffer.from(`${text}\n`), 0o600);
}

/** Null unless the directory has the settings of a laboratory, which may have been killed since. */
export function readConsoleAddress(directory: string): URL | null {
  try {
    const settings = JSON.parse(readFileSync(settingsFile(directory), 'utf8')) as { TAA_LAB_CONSOLE: string };
    const address = new URL(settings.TAA_LAB_CONSOLE);
    return address.hostname === '127.0.0.1' ? address : null;
  } catch (error) {
    // Waiting would cure neither.
    if (['EACCES', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
    return null;
  }
}

export const removeSettings = (directory: string): void => rmSync(settingsFile(directory), { force: true });
