/** Makes a laboratory's cluster work as one in production does. */

import { readFileSync, writeFileSync } from 'node:fs';
import { parse, stringify } from 'yaml';
import type { LabCluster } from '#lab/lab-cluster.js';
import { freePorts } from '#lab/ports.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import type * as Enrolment from '#operations/operator/enrolment/node-configuration.js';
import { unitKeysOf } from '#operations/operator/recording-units.js';
import { detailsOf, signAndSubmit } from '#operations/operator/submit-order.js';
import { encodeUnits } from '#evidence/moment/units.js';
import type { Build } from './builds.js';

interface Configuration {
  readonly clock: object;
}

/**
 * Keeps the laboratory's addresses and keys, and takes the rest from the generated file. The one reference on loopback needs the profile
 * `leased`, which polls every 16 s instead of every four minutes.
 */
export async function configureAsInProduction(cluster: LabCluster, build: Build): Promise<void> {
  const { firstNodeConfiguration } = await build.import<typeof Enrolment>(
    'src/operations/operator/enrolment/node-configuration.js',
  );
  const [unusedPort] = await freePorts(1);
  for (const [name, file] of cluster.files.configurations) {
    const address = '127.0.0.1:1';
    const generated = firstNodeConfiguration(
      { role: 'node', name, site: name, kind: 'full', address, administration: address },
      { join: false, peers: [], passphraseFile: '' },
    );
    const laboratory = parse(readFileSync(file, 'utf8')) as Configuration;
    const hostClock = { chronyd: `127.0.0.1:${unusedPort}`, configuration: 'chrony.conf' };
    const clock = { ...laboratory.clock, profile: 'leased', hostClock };
    writeFileSync(file, stringify({ ...(parse(generated) as Configuration), ...laboratory, clock }));
  }
}

export async function registerUnit(
  { operator, files }: LabCluster,
  device: string,
  { isRecording }: { readonly isRecording: boolean },
): Promise<ReturnType<typeof createUnit>> {
  const unit = createUnit('Benchmark');
  const units = [unit.certificate];
  const details = detailsOf(encodeUnits(units));
  const change = {
    device,
    replaces: null,
    details: details.hash,
    recording: unitKeysOf(isRecording ? units : []),
  };
  await signAndSubmit(operator, files.administrator, { command: 'registerUnits', ...change }, details);
  return unit;
}
