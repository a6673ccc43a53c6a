/** The rules for the names that the certificate authority puts into certificates and the genesis. */

import { isClusterId, isIdentityName } from '#evidence/identity.js';
import { isNodeName } from '#evidence/members/membership.js';
import { endsInNumber } from '#platform/wire/host-port.js';
import { usageError } from '../../cluster-client/errors.js';

/** @throws CliError usage */
export function requireNodeName(name: string): void {
  if (isNodeName(name)) return;
  throw usageError(
    `--name: ${JSON.stringify(name)} cannot be the name of a node; use lower-case letters, digits and '-', up to 63`,
  );
}

/** Sites follow the rules for node names. A name that is not a DNS name could never be dialled. @throws CliError usage */
export function requireNames(site: string | undefined, dnsNames: readonly string[]): void {
  if (site !== undefined && !isIdentityName(site)) {
    throw usageError(
      `--site: ${JSON.stringify(site)} cannot be a name; it may hold lower-case letters, digits, '.', '_' and '-', up to 64`,
    );
  }
  const address = dnsNames.find(endsInNumber);
  if (address !== undefined)
    throw usageError(`--dns: ${JSON.stringify(address)} is not a DNS name; an address is given with --ip`);
  const wrong = dnsNames.find((name) => !isClusterId(name));
  if (wrong !== undefined)
    throw usageError(`--dns: ${JSON.stringify(wrong)} is not a DNS name in lower case`);
}

/**
 * Rejects a DNS name that belongs to another node: clients without the SDK identify a node by `<name>.<cluster>`.
 * @throws CliError usage
 */
export function requireOwnName(
  { name, cluster }: { readonly name: string; readonly cluster: string },
  dnsNames: readonly string[],
): void {
  const other = dnsNames.find(
    (dns) =>
      dns !== `${name}.${cluster}` &&
      dns.endsWith(`.${cluster}`) &&
      isNodeName(dns.slice(0, -cluster.length - 1)),
  );
  if (other !== undefined)
    throw usageError(
      `--dns: clients would take ${name} for the node whose name is ${other}; use a name outside ${cluster}`,
    );
}

/** @throws CliError usage */
export function checkedClusterId(text: string): string {
  if (isClusterId(text)) return text;
  throw usageError(`--cluster: ${JSON.stringify(text)} is not a DNS-like name in lower case`);
}
