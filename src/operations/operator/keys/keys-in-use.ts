/** Lists the keys on which a running cluster depends, so that none of them is destroyed by mistake. */

import { recordAs } from '#state-machine/records/index.js';
import { tlsKeyInForce } from '#state-machine/members/tls-keys.js';
import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { parseCertificate } from '#base/x509.js';
import type { CeremonyKey } from '#state-machine/register/ceremony.js';
import { verifyGenesis, type Genesis } from '#evidence/genesis.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { ed25519Spki } from '#evidence/log/checkpoint-policy.js';
import { trustedRoots } from '#evidence/roots.js';
import { fetchCurrentStatus, fingerprintOf, fetchClients } from '../../cluster-client/answers.js';
import { membersOf } from '../../cluster-client/checkpoint-members.js';
import type { ClusterAccess } from '../../cluster-client/connection.js';
import { CliError, exitCodes } from '../../cluster-client/errors.js';
import { findRecords } from '../../cluster-client/log/log.js';
import { openLog } from '../../cluster-client/log/open-log.js';
import { fetchChains } from '../orders/root-checks.js';

type Use = readonly [spki: Uint8Array | null | undefined, use: string];

const keyOf = (certificate: Uint8Array | undefined): Uint8Array | undefined =>
  certificate && parseCertificate(certificate).spki;

/** What each key is used for, by its hexadecimal SHA-256. @throws RpcError; Error while the members change */
export async function fetchKeysInUse(access: ClusterAccess): Promise<ReadonlyMap<string, string>> {
  const { connection } = access;
  const { value } = await connection.call('GetGenesis', {});
  const { genesis } = verifyGenesis(value.genesis, nodeVerifier);
  const roots = trustedRoots(genesis.trustAnchors, value.distrustedRoots);
  const { people } = (await connection.call('ListPeople', {})).value;
  const clients = await fetchClients(connection);
  const uses: readonly Use[] = [
    ...roots.map((root): Use => [keyOf(root), 'a root that the cluster trusts']),
    ...(await keysOfMembers(access, genesis)),
    ...people
      .filter(({ suspended }) => !suspended)
      .flatMap((person): Use[] => [
        [person.spki, `the key of ${person.name}`],
        [
          tlsKeyInForce(
            person.tlsKeys.map((key) => ({ ...key, name: person.name })),
            person,
          )?.spki,
          `the TLS key of ${person.name}`,
        ],
      ]),
    ...clients.flatMap(({ identity, keys }) =>
      keys.filter(({ suspended }) => !suspended).map(({ spki }): Use => [spki, `a key of ${identity}`]),
    ),
  ];
  return new Map(uses.flatMap(([spki, use]) => (spki == null ? [] : [[fingerprintOf(spki), use]])));
}

async function keysOfMembers(access: ClusterAccess, genesis: Genesis): Promise<readonly Use[]> {
  const { connection } = access;
  const status = await fetchCurrentStatus(connection);
  // Until a change is attested, the keys of those who come and of those who go are both needed.
  if (status.membershipPending || !status.membershipAttested) throw new Error('its members are changing');
  const log = openLog(connection);
  const end = Number(status.logSize);
  const { members, note } = await log.checkpoint(end);
  const followed = membersOf(genesis, members, note);
  if (!followed.ok) throw new Error(followed.detail);
  const filter = { type: 'issuerRenewed' };
  const renewals = await findRecords(log, { filter, end });
  const renewed = renewals.map(({ leaf }) => recordAs('issuerRenewed', recordOf(leaf)));
  const chains = await fetchChains(access);
  return followed.membership.members.flatMap(({ id, logKey, issuingKey, tlsKey }): Use[] => [
    [ed25519Spki(logKey), `the log key of ${id}`],
    [
      keyOf(renewed.findLast((one) => one?.renewed === id)?.certificate) ?? issuingKey,
      `the issuing key of ${id}`,
    ],
    [tlsKey ?? keyOf(chains.get(`taa://${connection.cluster}/node/${id}`)?.[0]), `the TLS key of ${id}`],
  ]);
}

/**
 * @param fetchUses connects, and calls `fetchKeysInUse`
 * @throws CliError if one of the keys is in use, or if that cannot be found out
 */
export async function requireUnused(
  keys: readonly CeremonyKey[],
  fetchUses: () => Promise<ReadonlyMap<string, string>>,
): Promise<void> {
  const shortened = ({ digest }: CeremonyKey): string => hexOf(digest).slice(0, 16);
  const uses = await fetchUses().catch((cause: unknown) => {
    throw new CliError(
      exitCodes.failed,
      'KEY_USE_UNKNOWN',
      `nothing was destroyed, because the cluster did not say whether the keys are in use (${(cause as Error).message}). On a machine without a network, make sure that taactl compliance status lists none of ${keys.map(shortened).join(', ')} in row O1.3, and add --force`,
      { cause },
    );
  });
  const used = keys.flatMap((key) => {
    const use = uses.get(hexOf(key.digest));
    return use === undefined ? [] : [`${key.location} (${shortened(key)}) is ${use}`];
  });
  if (used.length > 0)
    throw new CliError(
      exitCodes.failed,
      'KEY_IN_USE',
      `nothing was destroyed, because ${used.join(', and ')}; replace the key first, or add --force if this is a spare copy`,
    );
}
