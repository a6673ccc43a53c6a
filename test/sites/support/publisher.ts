/** Installs the systemd timer that publishes evidence, and renews the publisher's certificate, by the commands of coverage.md and certificates.md. */

import { publishedHash } from './cluster.js';
import { block, partsOf } from './guides.js';
import { order } from './installation.js';
import type { Machine } from './machine.js';
import { authority, office } from './testbed.js';

export async function installPublisher(server: Machine): Promise<void> {
  const [request = '', certify = '', register = '', enrol = ''] = partsOf(
    block('audit/coverage.md', 'taa-coverage.timer'),
  );
  await server.run(request);
  await server.carry('.', 'publisher.csr', authority, '.');
  await authority.run(certify);
  for (const machine of [office, server]) await authority.carry('.', 'certified', machine, '.');
  await order(register);
  await server.run(`HASH=${await publishedHash()}\n${enrol}`);
}

export async function renewCertificates(): Promise<void> {
  await office.run(block('certificates.md', 'expiry export --out'));
  await office.carry('.', 'renewal.pem', authority, '.');
  await authority.run(block('certificates.md', 'ca renew renewal.pem'));
  await authority.carry('.', 'renewed', office, '.');
  await order(block('certificates.md', 'expiry upload'));
}
