/** Runs SeaweedFS as an S3 server on loopback, with TLS, signatures and policies. It has the bucket `taa-osaka`. */

import { execFile, execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { ExecutionContext } from 'ava';
import { freePorts } from '#lab/ports.js';
import { checksumOf } from '#platform/files/checksums.js';
import { until } from '../../cluster/until.js';
import { directoryFor } from '../../directory-for.js';
import { put } from '../../operations/installer/machine.js';

export const hasSeaweed = spawnSync('weed', ['version']).status === 0;
export const S3_SECRET = 'the-secret-of-every-key';

const PORTS = ['s3', 'master', 'volume', 'filer'].flatMap((part) => [`${part}.port`, `${part}.port.grpc`]);

/** SeaweedFS attaches no policy to the users of its configuration file, so the bucket gets their statements. */
function bucketPolicy(policies: Readonly<Record<string, string>>): string {
  const Statement = Object.entries(policies).flatMap(([name, text]) =>
    (JSON.parse(text) as { Statement: object[] }).Statement.map((each) => ({
      ...each,
      Principal: `arn:aws:iam::*:user/${name}`,
    })),
  );
  return JSON.stringify({ Version: '2012-10-17', Statement });
}

/** @param policies by the id of the key that gets each. The key `owner` may do everything */
export async function s3Server(t: ExecutionContext, policies: Readonly<Record<string, string>>) {
  const directory = directoryFor(t, 'taa-s3-');
  const at = (name: string): string => join(directory, name);
  const request =
    'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout key -out ca.crt -subj /CN=storage -addext subjectAltName=IP:127.0.0.1';
  execFileSync('openssl', request.split(' '), { cwd: directory, stdio: 'ignore' });
  const identity = (name: string) => ({ name, credentials: [{ accessKey: name, secretKey: S3_SECRET }] });
  const accounts = {
    identities: [{ ...identity('owner'), actions: ['Admin'] }, ...Object.keys(policies).map(identity)],
  };
  const ports = await freePorts(PORTS.length);
  const flags = {
    ...Object.fromEntries(PORTS.map((name, index) => [name, ports[index]])),
    dir: directory,
    ip: '127.0.0.1',
    'ip.bind': '127.0.0.1',
    'master.telemetry': false,
    'master.volumeSizeLimitMB': 16,
    'volume.max': 50,
    'filer.localSocket': at('filer.sock'),
    s3: true,
    's3.port.iceberg': 0,
    's3.localSocket': at('s3.sock'),
    's3.config': put(at('accounts.json'), JSON.stringify(accounts)),
    's3.key.file': at('key'),
    's3.cert.file': at('ca.crt'),
  };
  const args = Object.entries(flags).map(([name, value]) => `-${name}=${value}`);
  const server = spawn('weed', [`-logdir=${directory}`, 'server', ...args], {
    cwd: directory,
    stdio: 'ignore',
  });
  const ended = once(server, 'exit');
  t.teardown(async () => {
    server.kill('SIGKILL');
    await ended;
  });
  const host = `127.0.0.1:${ports[0]}`;
  const signed = `-fsS --noproxy * --cacert ca.crt --aws-sigv4 aws:amz:us-east-1:s3 --user owner:${S3_SECRET}`;
  const send = async (path: string, body = ''): Promise<boolean> => {
    const upload = [
      '-XPUT',
      '-HContent-Type: application/json',
      `-Hx-amz-content-sha256: ${checksumOf(Buffer.from(body))}`,
      '--data-binary',
      body,
      `https://${host}/taa-osaka${path}`,
    ];
    await promisify(execFile)('curl', [...signed.split(' '), ...upload], { cwd: directory });
    return true;
  };
  await until('the bucket', () => send(''));
  await send('?policy=', bucketPolicy(policies));
  await until('a volume for the bucket', () => send('/ready', 'ready'));
  return { host, certificate: at('ca.crt') };
}
