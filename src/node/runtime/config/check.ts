/**
 * `taad --check-config`: checks a configuration without starting the node, and reports which site's loss would stop the service. The
 * members are read from the data directory if there is one, because they change after the bootstrap.
 */

import { isIPv6, SocketAddress } from 'node:net';
import type { ClusterPolicy } from '#state-machine/model.js';
import { policyOfGenesis } from '#state-machine/policy.js';
import { chooseEngine, openForInspection, recordedEngine, StoreError } from '../../store/index.js';
import type { Genesis } from '#evidence/genesis.js';
import {
  membershipOfGenesis,
  describeSiteLoss,
  votersOf,
  type Membership,
} from '#evidence/members/membership.js';
import { addressText, type HostPort } from '#platform/wire/host-port.js';
import { certificateExpiries, expiryWarnings } from '../keys/certificate-expiry.js';
import { ConfigError } from '#platform/program/config-section.js';
import { readConfig, type NodeConfig } from './index.js';
import { checkTokenKeys } from '../keys/token-check.js';
import { openCredentials } from '../keys/credentials.js';
import { unusableFiles } from '../delivery/secrets.js';
import { operatorMessage } from '#platform/program/failure.js';
import { standardAdvice } from './clock.js';
import { readGenesis, requireConfigFitsGenesis } from './genesis-file.js';
import { readLeapList } from '../timekeeping/leap-list.js';
import { noticeConfigWarnings } from './notices.js';
import { replayStoredLog, RecoveryError } from '../backup/recover.js';
import { tsaAccessWarnings } from '../tsa/credentials.js';

/** @throws ConfigError and the errors of keys and genesis, each with its remedy */
export async function checkConfiguration(file: string): Promise<string> {
  const config = readConfig(file);
  const { genesis } = readGenesis(config);
  requireConfigFitsGenesis(config, genesis);
  requireDistinctPeers(file, config);
  const { keys, tls } = openCredentials(config, genesis.genesis);
  const ends = certificateExpiries(config.node, tls.chain, null, Math.floor(Date.now() / 1000));
  const notice = await engineNotice(config);
  const list = readLeapList(config.clock.leapSeconds);
  const { membership, policy, source } = await membersOf(config, genesis.genesis);
  const voters = votersOf(membership).length;
  const lines = [
    `${file}: node ${config.node} of cluster ${genesis.genesis.clusterId}, ${voters} ${voters === 1 ? 'voter' : 'voters'} ${source}`,
    ...(genesis.genesis.lab
      ? ['laboratory: certificates carry a test policy and prove nothing outside']
      : []),
    ...config.warnings,
    ...(notice === null ? [] : [notice]),
    ...checkTokenKeys(config, keys, genesis.genesis),
    ...expiryWarnings(ends),
    ...noticeConfigWarnings(config.notices),
    ...unusableFiles(config.notices),
    ...tsaAccessWarnings(config.tsaAccess),
    ...standardAdvice(config.clock, policy),
    describeSiteLoss(membership),
    `leap-second table ${list.hash.slice(0, 8)}… (${list.source}), TAI − UTC = ${list.entries.at(-1)?.taiMinusUtc ?? 0} s`,
  ];
  return `${lines.join('\n')}\n`;
}

/**
 * Rejects duplicate peers. A starting node only warns of peers that it cannot reach, because one wrong line must not keep a member down
 * after an upgrade.
 * @throws ConfigError
 */
function requireDistinctPeers(file: string, { node, listen, peers, join }: NodeConfig): void {
  const members = [{ node, address: listen.peers, clock: listen.peerClock }, ...peers];
  const twice = peers.find((peer, i) => peers.findIndex((other) => other.node === peer.node) !== i);
  if (twice !== undefined)
    throw new ConfigError(`${file}: peers: ${twice.node} is named twice; remove one entry`);
  for (const key of ['address', 'clock'] as const) {
    const owners = new Map<string, string>();
    for (const member of members) {
      const address = canonicalAddress(member[key]);
      const other = owners.get(address);
      // A node that joins may take the address of the member that it replaces.
      if (other !== undefined && !(join && other === node))
        throw new ConfigError(
          `${file}: peers: ${other} and ${member.node} have the same ${key === 'clock' ? 'clock address' : key} ${address}; give each member its own host or port`,
        );
      owners.set(address, member.node);
    }
  }
}

/** One spelling for each address: names are not case-sensitive, and IPv6 addresses can be abbreviated. */
function canonicalAddress({ host, port }: HostPort): string {
  const canonical = isIPv6(host)
    ? new SocketAddress({ address: host, family: 'ipv6' }).address
    : host.toLowerCase();
  return addressText({ host: canonical, port });
}

/**
 * The message that a start would log about the storage engine. An unreadable directory is reported by `membersOf`.
 * @throws StoreError if the start would be refused
 */
async function engineNotice({ dataDirectory, storeEngine }: NodeConfig): Promise<string | null> {
  const recorded = await recordedEngine(dataDirectory).catch(() => null);
  return (await chooseEngine({ configured: storeEngine ?? undefined, recorded })).notice;
}

interface KnownMembers {
  readonly membership: Membership;
  readonly policy: ClusterPolicy;
  /** Where the membership was read from, as a phrase for the output. */
  readonly source: string;
}

async function membersOf({ dataDirectory, join }: NodeConfig, genesis: Genesis): Promise<KnownMembers> {
  const initial = {
    membership: membershipOfGenesis(genesis),
    policy: policyOfGenesis(genesis.policy, genesis.lab),
  };
  const elsewhere = 'members that were added or removed since the genesis: taactl node list';
  try {
    if ((await recordedEngine(dataDirectory)) === null)
      return { ...initial, source: `by the genesis${join ? `; ${elsewhere}` : ''}` };
    // Opened without a copy, because the ledger may be larger than everything else on this host.
    const store = await openForInspection(dataDirectory, 'beside');
    try {
      const { stateMachine } = await replayStoredLog(store, genesis);
      return {
        membership: stateMachine.membership().current,
        policy: stateMachine.policy(),
        source: 'by the log in the data directory',
      };
    } finally {
      await store.close();
    }
  } catch (error) {
    // The node is running, or its directory is damaged (a start would give the remedy). Fall back to the genesis.
    if (!(error instanceof StoreError) && !(error instanceof RecoveryError)) throw error;
    return {
      ...initial,
      source: `by the genesis; the data directory cannot be read (${operatorMessage(error)}); ${elsewhere}`,
    };
  }
}
