/** Holds a node's log in memory, with the interface through which `taactl` reads a copied data directory. */

import type { DetachedBody } from '#audit/types.js';
import type { StoredLog } from '#operations/auditor/offline/log.js';
import type { StateMachine } from '#state-machine/api.js';
import { equalBytes } from '#base/bytes.js';
import { encodeMembershipSteps } from '#evidence/members/membership-chain.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { NaiveTree } from '../audit/naive-tree.js';
import { memoryLog } from '../operations/memory-log.js';

export type LogCopy = StoredLog;

interface Contents extends Pick<StoredLog, 'genesis' | 'genesisFile'> {
  readonly leaves: readonly Uint8Array[];
  /** The checkpoint over all leaves. */
  readonly note: Uint8Array;
  readonly bodies: readonly DetachedBody[];
  readonly stateMachine: StateMachine;
}

export function treeOf(leaves: readonly Uint8Array[]): NaiveTree {
  const tree = new NaiveTree();
  for (const leaf of leaves) tree.push(leaf);
  return tree;
}

export function copyOfLog({ leaves, note, bodies, stateMachine, genesis, genesisFile }: Contents): LogCopy {
  const tree = treeOf(leaves);
  return {
    stateMachine,
    genesis,
    genesisFile,
    ...memoryLog(leaves),
    ...upTo(leaves, note, stateMachine),
    devices: stateMachine.devices().map(({ id, identity, tokenAudit, standing: history }) => ({
      device: id,
      identity,
      byToken: tokenAudit !== undefined,
      units: history?.units ?? null,
    })),
    inclusionProof: (index, of) =>
      Promise.resolve({ leaf: leaves[index] as Uint8Array, path: tree.path(index, 0, of) }),
    consistencyProof: (first, second) => Promise.resolve(tree.proof(first, second)),
    body: (hash) => {
      const found = bodies.find((body) => equalBytes(body.hash, hash));
      return found === undefined
        ? Promise.reject(new RpcError('NOT_FOUND'))
        : Promise.resolve({ salt: found.salt, body: found.bytes });
    },
  };
}

/** What differs between a log and its prefix. */
export function upTo(
  leaves: readonly Uint8Array[],
  note: Uint8Array,
  stateMachine: StateMachine,
): Pick<LogCopy, 'published' | 'size' | 'page' | 'leaves' | 'checkpoint'> {
  const size = leaves.length;
  const steps = stateMachine.membershipSteps(size);
  const members = steps.length === 0 ? new Uint8Array(0) : encodeMembershipSteps(steps);
  return {
    published: size,
    size: () => Promise.resolve(size),
    page: (start, count) => Promise.resolve(leaves.slice(start, start + count)),
    leaves: async function* (start, end) {
      for (let index = start; index < end; index++) yield { index, leaf: leaves[index] as Uint8Array };
    },
    checkpoint: (least) =>
      (least ?? 0) <= size
        ? Promise.resolve({ note, size, members })
        : Promise.reject(new RpcError('NOT_YET_PUBLISHED')),
  };
}
