/** The worker thread that collects file and host facts for the daily report. That takes seconds, and must not delay heartbeats. */

import { parentPort, workerData } from 'node:worker_threads';
import type { HostFacts, InstalledFiles } from '#state-machine/members/node-report.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { hostFacts } from './host-facts.js';
import { installedFiles } from './installed-files.js';
import { lowerThreadPriority } from '../process/cpu-priority.js';

export interface Installation {
  readonly files: InstalledFiles;
  readonly host: HostFacts;
}

const NICE = 10;

lowerThreadPriority(NICE);
parentPort?.postMessage({
  files: installedFiles(findPackageRoot()),
  host: hostFacts(workerData as readonly number[]),
} satisfies Installation);
