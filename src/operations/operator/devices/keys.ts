/** Builds the order that adds a key to a device, and looks up a device's key by the key's fingerprint. */

import type { Order } from '#state-machine/orders/index.js';
import { lookUpDevice } from '../../cluster-client/device-lookup.js';
import type { ClusterAccess } from '../../cluster-client/connection.js';
import { usageError } from '../../cluster-client/errors.js';
import { fetchClients, fingerprintOf } from '../../cluster-client/answers.js';

export async function addKeyOrder(connected: ClusterAccess, file: string): Promise<Order> {
  const { readCertificateFile } = await import('../../cluster-client/credentials.js');
  const { formatIdentity } = await import('#evidence/identity.js');
  const { certificate, identity } = readCertificateFile(file);
  const { requireTrustedIssuer } = await import('../orders/root-checks.js');
  await requireTrustedIssuer(connected.connection, file);
  const uri = formatIdentity(identity);
  const client = (await fetchClients(connected.connection)).find((each) => each.identity === uri);
  if (client === undefined) {
    throw usageError(
      `${file}: no device is registered as ${uri}; its first key comes with taactl client register`,
    );
  }
  return { command: 'addCredential', device: client.device, spki: certificate.spki };
}

export async function lookUpDeviceKey(
  connected: ClusterAccess,
  device: string,
  digits: string,
): Promise<Uint8Array> {
  const { keys } = await lookUpDevice(connected, device);
  const [found, another] = keys.filter(({ spki }) => fingerprintOf(spki).startsWith(digits));
  if (found !== undefined && another === undefined) return found.spki;
  const many = found === undefined ? 'no key' : 'more than one key';
  throw usageError(
    `${device} has ${many} whose SHA-256 begins with ${digits}; taactl client show lists them`,
  );
}
