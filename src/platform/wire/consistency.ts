/**
 * Decides whether a node must catch up with the cluster before it answers a call, by the method's rule in
 * ./methods.ts. A node can lag behind the leader. Without that wait, an operator could register a TSA at one
 * node and then miss it in the list of another node.
 *
 * This file also defines the gRPC metadata in which a caller asks for a consistency, and in which a node says
 * how current its response is. Nodes and clients share both (docs/reference/access.md, "Current reads").
 */

import { Metadata } from '@grpc/grpc-js';
import { methodsByName, type ConsistencyRule, type MethodDeclaration } from './methods.js';

export type Consistency =
  /** The node first applies everything that the cluster had committed when the call arrived. */
  | 'current'
  /** The node answers at once, from its own state. */
  | 'local';

/**
 * How current the answer to this request must be. With `published`, the node also waits for a checkpoint of the current state.
 * @param method its name without the service
 * @param logSize the number of records that the answering node has
 * @param asked what the caller has asked for in place of the method's rule
 */
export function consistencyOf(
  method: string,
  request: object,
  logSize: number,
  asked: Consistency | null,
): Consistency | 'published' {
  const { consistency } = methodsByName.get(method) as MethodDeclaration;
  const needed = applyRule(consistency, request, logSize);
  if (needed === 'published' && asked !== 'local') return needed;
  return asked ?? needed;
}

function applyRule(rule: ConsistencyRule, request: object, logSize: number): Consistency | 'published' {
  if (typeof rule === 'string') return rule;
  // A client leaves out a field that is 0, and a node gets 64-bit numbers as text.
  const field = (name: string): number => Number((request as Readonly<Record<string, unknown>>)[name] ?? 0);
  const forSize = (size: number): Consistency => (size <= logSize ? 'local' : 'current');
  if ('position' in rule) return field(rule.position) === 0 ? 'current' : 'local';
  if ('size' in rule) return field(rule.size) === 0 ? rule.otherwise : forSize(field(rule.size));
  if (rule.unless !== undefined && field(rule.unless) !== 0) return 'local';
  const count = rule.count === undefined ? 1 : field(rule.count);
  return forSize(field(rule.index) + count);
}

/** Describes the state behind an answer if the node could not prove that this state is current. */
export interface OldState {
  /** The number of records behind the answer. */
  readonly logSize: number;
  /** The age of the newest of these records; null if the node cannot tell. */
  readonly ageSeconds: number | null;
  /**
   * True if the node has been unable to prove it for only a few seconds, as in an election, so that asking
   * again is worth while.
   */
  readonly isWorthRetrying: boolean;
}

export type Freshness = Consistency | OldState;

export const isOld = (freshness: Freshness | null): freshness is OldState =>
  typeof freshness === 'object' && freshness !== null;

const keys = {
  read: 'taa-read',
  size: 'taa-log-size',
  age: 'taa-state-age',
  retry: 'taa-read-retry',
} as const;

/**
 * Writes gRPC metadata: for a request the consistency that the caller wants, and for an answer how current it
 * is.
 */
export function metadataOf(freshness: Freshness | null): Metadata {
  const metadata = new Metadata();
  if (isOld(freshness)) {
    metadata.set(keys.read, 'possibly-old');
    metadata.set(keys.size, String(freshness.logSize));
    if (freshness.ageSeconds !== null) metadata.set(keys.age, String(freshness.ageSeconds));
    if (freshness.isWorthRetrying) metadata.set(keys.retry, '1');
  } else if (freshness !== null) metadata.set(keys.read, freshness);
  return metadata;
}

/** Reads what `metadataOf` writes. Null if `taa-read` is absent, as in a request that leaves the choice to the method. */
export function freshnessIn(metadata: Metadata): Freshness | null {
  const [read] = metadata.get(keys.read);
  if (read === undefined) return null;
  if (read === 'current' || read === 'local') return read;
  const count = (key: string): number | null => {
    const text = String(metadata.get(key)[0]);
    return /^\d{1,15}$/.test(text) ? Number(text) : null;
  };
  return {
    logSize: count(keys.size) ?? 0,
    ageSeconds: count(keys.age),
    isWorthRetrying: count(keys.retry) === 1,
  };
}
