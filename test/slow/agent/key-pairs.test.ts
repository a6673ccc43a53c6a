/** Tests that an agent process, with its real timers, reloads the gate's TLS certificate under load, and reports a file whose read hangs for long. */

import { execFile } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdirSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { keyPairScene, writePair } from '../../support/agent/key-pair-scene.js';
import { agentEnvironment, agentProgram, type AgentProcess } from '../../support/agent/setup.js';
import { until } from '../../support/cluster/until.js';
import type { ServerIdentity } from '../../support/node/runtime/delivery/private-ca.js';
import { hangFile } from '../../support/platform/hung-file.js';

const VALID = { daysLeft: 5 };
const NAMES = ['tls.crt', 'tls.key'];
const CLIENTS = 4;

const serialOf = ({ cert }: ServerIdentity): string => new X509Certificate(cert).serialNumber;

/** Writes a pair into `folder` as its `version`-th. There is no agent yet for the first version. */
type Installer = (folder: string, version: number, pair: ServerIdentity, agent?: AgentProcess) => void;

/** certbot adds files to an archive, replaces their links one after the other, and runs a hook. */
const certbot: Installer = (folder, version, pair, agent) => {
  writePair(join(folder, `archive-${version}`), pair);
  for (const name of NAMES) {
    rmSync(join(folder, name), { force: true });
    symlinkSync(join(`archive-${version}`, name), join(folder, name));
  }
  agent?.child.kill('SIGHUP');
};

/** Kubernetes swaps one link to a new folder, deletes the old folder, and sends no signal. */
const kubernetes: Installer = (folder, version, pair) => {
  writePair(join(folder, `..${version}`), pair);
  symlinkSync(`..${version}`, join(folder, '..data_tmp'));
  renameSync(join(folder, '..data_tmp'), join(folder, '..data'));
  if (version === 1) for (const name of NAMES) symlinkSync(join('..data', name), join(folder, name));
  else rmSync(join(folder, `..${version - 1}`), { recursive: true });
};

async function renewUnderLoad(t: ExecutionContext, install: Installer, renewals: number): Promise<void> {
  const { ca, folders, start, stamp } = await keyPairScene(t);
  writePair(folders.signServer, ca.issue(VALID));
  mkdirSync(folders.gate);
  install(folders.gate, 1, ca.issue(VALID));
  const agent = await start();

  const served = new Set<string>();
  const failures: unknown[] = [];
  const load = new AbortController();
  t.teardown(() => load.abort());
  const clients = Array.from({ length: CLIENTS }, async () => {
    while (!load.signal.aborted) {
      try {
        const { isGranted, serial } = await stamp();
        if (isGranted) served.add(serial);
        else failures.push('a rejection');
      } catch (error) {
        failures.push(error);
      }
      await delay(10);
    }
  });
  for (let version = 2; version <= 1 + renewals; version++) {
    const pair = ca.issue(VALID);
    install(folders.gate, version, pair, agent);
    await until('a token under the new certificate', () => served.has(serialOf(pair)));
  }
  load.abort();
  await Promise.all(clients);
  t.deepEqual(failures, []);
  t.false(agent.events.some(({ code }) => code === 'RELOAD_FAILED'));
}

test.serial("no request fails while certbot renews the gate's certificate", renewUnderLoad, certbot, 10);

test.serial("no request fails while Kubernetes renews the gate's certificate", renewUnderLoad, kubernetes, 1);

/** Resolves when the program has ended. */
const runAgent = (command: string, file: string): Promise<{ isFailure: boolean; output: string }> =>
  new Promise((resolve) => {
    const args = [agentProgram, command, '--config', file];
    execFile(process.execPath, args, { env: agentEnvironment }, (error, stdout, stderr) =>
      resolve({ isFailure: error !== null, output: stdout + stderr }),
    );
  });

test.serial(
  'the findings name the file that hangs, and a renewal behind that file is taken afterwards',
  async (t) => {
    const { ca, folders, start, stamp, certificateFindings } = await keyPairScene(t);
    for (const folder of Object.values(folders)) writePair(folder, ca.issue(VALID));
    await start();
    const hung = join(folders.signServer, 'tls.key');
    const release = hangFile(hung);
    t.teardown(release);
    await until('both findings', async () => (await certificateFindings()).length === 2);
    const findings = await certificateFindings();
    t.deepEqual(
      findings.map(({ code }) => code),
      ['GATE_CERTIFICATE_NOT_RENEWED', 'SIGN_SERVER_CERTIFICATE_NOT_RENEWED'],
    );
    t.true(findings.every(({ message }) => message.includes(hung) && !message.includes(folders.gate)));

    const renewed = ca.issue(VALID);
    writePair(folders.gate, renewed);
    release();
    await until('the new certificate', async () => (await stamp()).serial === serialOf(renewed));
    await until('the end of the findings', async () => (await certificateFindings()).length === 0);
  },
);

test.serial('run, check and close fail and name the file while the key for SignServer hangs', async (t) => {
  const { ca, file, folders } = await keyPairScene(t);
  for (const folder of Object.values(folders)) writePair(folder, ca.issue(VALID));
  const hung = join(folders.signServer, 'tls.key');
  t.teardown(hangFile(hung));
  const ends = await Promise.all(['run', 'check', 'close'].map((command) => runAgent(command, file)));
  for (const { isFailure, output } of ends) t.true(isFailure && output.includes(hung), output);
});
