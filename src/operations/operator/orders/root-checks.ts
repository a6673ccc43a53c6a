/** Checks that an order leaves nobody with a TLS certificate under a distrusted root. The state machine cannot check that: it knows only the keys. */

import { equalBytes } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { formatIdentity } from '#evidence/identity.js';
import { isIssuedUnder, rootKeyHash, trustedRoots } from '#evidence/roots.js';
import type { ClusterAccess, Connection } from '../../cluster-client/connection.js';
import { readCertificateFile } from '../../cluster-client/credentials.js';
import { CliError, exitCodes, usageError } from '../../cluster-client/errors.js';
import type { Fields } from './text.js';
import { fetchCurrentStatus, fetchClients } from '../../cluster-client/answers.js';
import type { Answer } from '../../cluster-client/messages.js';

/** So many names are printed in one list. */
const MAX_NAMED = 200;

const isUnder = (chain: readonly Uint8Array[], roots: readonly Uint8Array[]): boolean =>
  isIssuedUnder(chain, roots, Date.now() / 1000, nodeVerifier);

const trustedRootsIn = ({ genesis, distrustedRoots }: Answer<'GetGenesis'>): readonly Uint8Array[] =>
  trustedRoots(verifyGenesis(genesis, nodeVerifier).genesis.trustAnchors, distrustedRoots);

/**
 * An order registers only the key of a certificate, so the root that vouches for that key is checked here.
 * @throws CliError usage if a root is distrusted, and the certificate in the file is not issued under another
 */
export async function requireTrustedIssuer(connection: Connection, file: string): Promise<void> {
  const { value } = await connection.call('GetGenesis', {});
  if (value.distrustedRoots.length === 0) return;
  const trusted = trustedRootsIn(value);
  const { certificate, authorities } = readCertificateFile(file);
  if (isUnder([certificate.der, ...authorities.map(({ der }) => der)], trusted)) return;
  throw usageError(
    `${file} is not issued under a root that the cluster still trusts; issue it again with another root`,
  );
}

/**
 * Finds the TLS certificates that would be refused once the root with this key is distrusted.
 * @returns those that could not be checked, or that `isForced` passes over
 * @throws CliError if some have to be renewed first, or if a member cannot be asked
 */
export async function checkRootDistrust(
  connected: ClusterAccess,
  key: Uint8Array,
  isForced: boolean,
): Promise<Fields> {
  const { connection } = connected;
  const trusted = trustedRootsIn((await connection.call('GetGenesis', {})).value);
  const remaining = trustedRoots(trusted, [key]);
  const distrusted = trusted.filter((root) => equalBytes(rootKeyHash(root), key));
  // The cluster refuses these orders itself, and says why.
  if (remaining.length === 0 || distrusted.length === 0) return [];
  const chains = await fetchChains(connected);
  const { members, others } = await fetchIdentities(connection);
  const toRenew: string[] = [];
  const unknown: string[] = [];
  for (const identity of new Set([...members, ...others, formatIdentity(connected.credentials.identity)])) {
    const chain = chains.get(identity) ?? [];
    if (isUnder(chain, remaining)) continue;
    // Without its members the cluster stops, so an unchecked one counts as not renewed.
    (members.includes(identity) || isUnder(chain, distrusted) ? toRenew : unknown).push(identity);
  }
  const unchecked = `not checked, because no node has seen them since its start, or they have an intermediate CA: ${namesOf(unknown)}`;
  if (toRenew.length > 0 && !isForced)
    throw new CliError(
      exitCodes.failed,
      'ROOT_NEEDED',
      `first renew these TLS certificates under another root, and let each holder connect: ${namesOf(toRenew)}${unknown.length > 0 ? `; ${unchecked}` : ''}. With --force they are refused until then, and without a majority of the nodes the service stops`,
    );
  return [
    ...(toRenew.length === 0 ? [] : [['REFUSED until renewed', namesOf(toRenew)] as const]),
    ...(unknown.length === 0 ? [] : [['TLS certificates', unchecked] as const]),
  ];
}

/** For each identity, the certificate that any node saw last. A node's and the caller's own are known with their chains. */
export async function fetchChains({
  connection,
  credentials,
}: ClusterAccess): Promise<Map<string, readonly Uint8Array[]>> {
  const answers = await connection.callAll('ListCertificates', {});
  const lists = answers.flatMap((answer) =>
    'value' in answer ? [{ node: answer.node, ...answer.value }] : [],
  );
  const seen = lists
    .flatMap((list) => list.seen)
    .sort((a, b) => Number(a.seenPosixMs) - Number(b.seenPosixMs));
  const chains = new Map<string, readonly Uint8Array[]>(
    seen.map(({ identity, certificate }) => [identity, [certificate]]),
  );
  for (const { node, own } of lists) chains.set(`taa://${connection.cluster}/node/${node}`, own);
  return chains.set(formatIdentity(credentials.identity), credentials.tls.chain);
}

async function fetchIdentities(connection: Connection) {
  const uri = (role: string, name: string): string => `taa://${connection.cluster}/${role}/${name}`;
  const { nodes } = await fetchCurrentStatus(connection);
  const { people } = (await connection.call('ListPeople', {})).value;
  const clients = await fetchClients(connection);
  return {
    members: nodes.map(({ node }) => uri('node', node)),
    others: [
      ...people.filter(({ suspended }) => !suspended).map(({ role, name }) => uri(role, name)),
      ...clients
        .filter(({ keys }) => keys.some(({ suspended }) => !suspended))
        .map(({ identity }) => identity),
    ],
  };
}

/** As `node/tokyo, client/tsa-1`. */
function namesOf(identities: readonly string[]): string {
  const names = identities.slice(0, MAX_NAMED).map((identity) => identity.split('/').slice(-2).join('/'));
  const more = identities.length - names.length;
  return names.join(', ') + (more > 0 ? ` and ${more} more` : '');
}
