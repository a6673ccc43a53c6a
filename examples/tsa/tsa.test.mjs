// Tests the TSA against the laboratory, a real cluster on this machine whose leases last 15 s. It needs taad and taactl on the PATH.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import test from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';
import { enrol, requestEnrolment } from 'taa/sdk';
import { connectTsa, stamp } from './tsa.mjs';

// execFileSync would block the audits.
const run = promisify(execFile);

test('the TSA obeys a stop, and closes without the TAA', { timeout: 300_000 }, async (t) => {
  const lab = mkdtempSync('lab-');
  const laboratory = spawn('taad', ['lab', '--dir', lab], { stdio: ['ignore', 'ignore', 'inherit'] });
  const ended = once(laboratory, 'exit');
  /** @type {import('taa/sdk').TsaClient[]} */
  const clients = [];
  t.after(async () => {
    for (const client of clients) await client.close();
    laboratory.kill();
    await ended;
    rmSync(lab, { recursive: true });
  });
  await run('taad', ['lab', '--dir', lab, '--wait']);
  const env = { ...process.env, ...JSON.parse(readFileSync(`${lab}/lab-settings.json`, 'utf8')) };
  /** @param {string} line */
  const taactl = (line) => run('taactl', line.split(' '), { env });

  const directory = `${lab}/tsa`;
  requestEnrolment({ directory, name: 'tsa-1' });
  await taactl(`client enrol ${directory}/tsa.csr --subscriber test --authority ${lab} --out ${lab}/answer`);
  enrol({ directory, file: `${lab}/answer` });
  const client = connectTsa(directory);
  clients.push(client);
  /** @param {string} code */
  const closedWith = async (code) => {
    const isClosed = ({ interlock } = client.state()) => 'code' in interlock && interlock.code === code;
    while (!isClosed()) await setTimeout(50, null, { signal: t.signal });
  };

  await client.permitted();
  assert.equal((await stamp(client, 'audited')).status, 'granted');

  const signDuringStop = async () => {
    await taactl('client stop tsa-1 --reason test');
    await closedWith('STOPPED');
    return 'a token that must not be sent';
  };
  const stopped = { status: 'timeNotAvailable', code: 'STOPPED' };
  assert.deepEqual(await stamp(client, 'stopped while signing', signDuringStop), stopped);
  assert.deepEqual(await stamp(client, 'stopped'), stopped);

  await taactl('client release tsa-1 --reason test');
  await client.permitted();
  assert.equal((await stamp(client, 'released')).status, 'granted');

  await run('taad', ['lab', '--dir', lab, '--pull', 'stop-cluster']);
  await closedWith('LEASE_EXPIRED');
  assert.deepEqual(await stamp(client, 'alone'), { status: 'timeNotAvailable', code: 'LEASE_EXPIRED' });
});
