/** Tests that `taactl archive renew` accepts each input file as a pipe, such as one from a password manager. A pipe can be read only once. */

import { execFile, execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { ExecutionContext } from 'ava';
import { NS_PER_MS } from '#base/time/types.js';
import { timeStampListener } from '#lab/rfc3161/server.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { encodePem } from '#platform/pki/pem.js';
import { directoryFor } from '../../../support/directory-for.js';
import { privateCa } from '../../../support/node/runtime/delivery/private-ca.js';
import { opensslTest } from '../../../support/openssl.js';

const program = join(import.meta.dirname, '../../../../cmd/taactl.js');

/** Starts a TSA that demands a client certificate and a password, and writes the files for it. @returns its URL */
async function startTsa(t: ExecutionContext, directory: string): Promise<string> {
  const ca = privateCa(directory);
  const { cert, key } = ca.issue();
  const unit = createUnit('Outside TSA');
  const files = {
    'client.crt': cert,
    'client.key': key,
    passphrase: 'secret\n',
    account: 'name\npassword\n',
    'roots.pem': encodePem('CERTIFICATE', unit.root),
    'paper.txt': 'a paper\n',
  };
  for (const [name, contents] of Object.entries(files)) writeFileSync(join(directory, name), contents);
  const exporting = 'pkcs12 -export -inkey client.key -in client.crt -passout pass:secret -out client.p12';
  execFileSync('openssl', exporting.split(' '), { cwd: directory });

  const stamp = timeStampListener(() => ({ unit, now: () => BigInt(Date.now()) * NS_PER_MS, offsetNs: 0n }));
  const tls = { ...ca.issue(), ca: readFileSync(ca.file), requestCert: true };
  const server = createServer(tls, (request, response) => {
    if (request.headers.authorization === `Basic ${btoa('name:password')}`) stamp(request, response);
    else response.writeHead(401).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  return `https://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}

const OTHER_FILES = '--tsa-roots <(cat roots.pem) --tsa-ca <(cat ca.crt) --tsa-account-file <(cat account)';

const forms: readonly (readonly [title: string, flags: string])[] = [
  [
    'PKCS#12 and its passphrase',
    '--tsa-cert <(cat client.p12) --tsa-passphrase-file /dev/stdin < passphrase',
  ],
  ['a certificate and its key', '--tsa-cert <(cat client.crt) --tsa-key <(cat client.key)'],
  ['a certificate and its key in one pipe', '--tsa-cert /dev/stdin < <(cat client.crt client.key)'],
];

for (const [title, flags] of forms)
  opensslTest(`archive renew reads its files from pipes: ${title}`, async (t) => {
    const directory = directoryFor(t);
    const url = await startTsa(t, directory);
    const line = `"$0" "$1" archive renew paper.txt --tsa ${url} ${OTHER_FILES} ${flags}`;
    const env = { PATH: process.env['PATH'], HOME: directory };
    await promisify(execFile)('bash', ['-c', line, process.execPath, program], { cwd: directory, env });
    t.true(existsSync(join(directory, 'paper.txt.ers')));
  });
