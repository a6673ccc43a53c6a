/** Reads the genesis that a configuration names, and checks that the two agree before anything is started. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileKinds, NamedFileError, readNamedFile } from '#platform/files/named-file.js';
import { nodeVerifier } from '#base/crypto.js';
import { NS_PER_S } from '#base/time/types.js';
import { GenesisError, verifyGenesis, type Genesis, type VerifiedGenesis } from '#evidence/genesis.js';
import type { NodeConfig } from './index.js';
import { ConfigError } from '#platform/program/config-section.js';
import { operatorMessage } from '#platform/program/failure.js';

/** The longest time allowed between the genesis and the first start of its members. */
const BOOTSTRAP_WITHIN_DAYS = 30;

/** @throws ConfigError when it is missing, damaged or not signed by those it names */
export function readGenesis(config: NodeConfig): {
  readonly genesisBytes: Uint8Array;
  readonly genesis: VerifiedGenesis;
} {
  try {
    const genesisBytes = new Uint8Array(readNamedFile(config.genesis, fileKinds.genesis));
    return { genesisBytes, genesis: verifyGenesis(genesisBytes, nodeVerifier) };
  } catch (cause) {
    if (cause instanceof GenesisError) throw unusableGenesis(config, `: ${operatorMessage(cause)}`, cause);
    if (!(cause instanceof NamedFileError)) throw cause;
    throw unusableGenesis(config, ` ${cause.problem}`, cause);
  }
}

const unusableGenesis = (config: NodeConfig, problem: string, cause: unknown): ConfigError =>
  new ConfigError(
    `the genesis ${config.genesis}${problem}; put the cluster's signed genesis there, as any other node has it (key "genesis")`,
    { cause },
  );

/** @throws ConfigError when configuration and genesis do not fit each other */
export function requireConfigFitsGenesis(config: NodeConfig, { genesis }: VerifiedGenesis): void {
  const names = genesis.members.map(({ id }) => id);
  if (config.lab && !genesis.lab) {
    throw new ConfigError(
      'lab: true is not allowed: the genesis says that this cluster is not a laboratory; remove "lab"',
    );
  }
  if (names.includes(config.node)) {
    if (config.join) {
      throw new ConfigError(
        `node ${config.node} is named in the genesis and is a founding member; remove "join"`,
      );
    }
    // Members change after the bootstrap, so the genesis is authoritative only at the first start.
    if (!existsSync(join(config.dataDirectory, 'VERSION'))) {
      requireInitialPeers(config, names);
      requireRecent(config, genesis);
    }
    return;
  }
  if (!config.join) {
    throw new ConfigError(
      `node ${config.node} is not a member; the genesis names ${names.join(', ')} (key "node"). For a member that an administrator adds later (taactl node add), set "join: true"`,
    );
  }
}

/**
 * Refuses to bootstrap from an old genesis. If *all* data directories were emptied, the members would otherwise begin a second log under
 * the same name, and sign it with the same keys.
 */
function requireRecent(config: NodeConfig, { createdAt, taiMinusUtc }: Genesis): void {
  const created = Number(createdAt / NS_PER_S) - taiMinusUtc;
  if (Date.now() / 1000 - created <= BOOTSTRAP_WITHIN_DAYS * 86_400) return;
  const day = new Date(created * 1000).toISOString().slice(0, 10);
  throw new ConfigError(
    `the data directory ${config.dataDirectory} is empty, and the genesis is of ${day}: a cluster begins within ${BOOTSTRAP_WITHIN_DAYS} days of it. If this one has run, replace this node (taactl node replace), or put back what was kept if every site lost its data; if it never has, make a new genesis (taactl ca genesis)`,
  );
}

function requireInitialPeers(config: NodeConfig, names: readonly string[]): void {
  for (const name of names) {
    if (name !== config.node && !config.peers.some((peer) => peer.node === name)) {
      throw new ConfigError(`member ${name} has no address; add it to "peers"`);
    }
  }
  for (const { node } of config.peers) {
    if (!names.includes(node)) throw new ConfigError(`peer ${node} is not a member; remove it from "peers"`);
  }
}
