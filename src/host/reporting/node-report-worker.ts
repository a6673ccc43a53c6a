/** Reads what the daily report says of files and host, in a thread of its own: it takes seconds, and no heartbeat may wait for that. */

import { setPriority } from 'node:os';
import { parentPort, workerData } from 'node:worker_threads';
import type { HostFacts, InstalledFiles } from '../../authority/members/node-report.js';
import { findPackageRoot } from '../../files/package-root.js';
import { hostFacts } from './host-facts.js';
import { installedFiles } from './installed-files.js';

export interface Installation {
  readonly files: InstalledFiles;
  readonly host: HostFacts;
}

const NICE = 10;

try {
  setPriority(0, NICE);
} catch {
  // Not permitted: it only takes its share then.
}
parentPort?.postMessage({
  files: installedFiles(findPackageRoot()),
  host: hostFacts(workerData as readonly number[]),
} satisfies Installation);
