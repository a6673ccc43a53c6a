/** What the state keeps of an interruption of the service. ./interruptions.ts changes it. */

import type { LeafIndex } from '#audit/types.js';
import type { TaiNs } from '#base/time/types.js';
import type { State } from '../state.js';

export const serviceScopes = ['all', 'site', 'subscriber', 'device'] as const;

/** What is interrupted. `name` is empty for everything. */
export interface ServiceScope {
  readonly of: (typeof serviceScopes)[number];
  readonly name: string;
}

export interface Interruption {
  /** The leaf of the order, which is also the number by which people name the interruption. */
  readonly leaf: LeafIndex;
  readonly scope: ServiceScope;
  readonly from: TaiNs;
  /** When the interruption ends automatically; null if only an order ends it. */
  readonly until: TaiNs | null;
  /** Whether the service ends permanently. */
  readonly isFinal: boolean;
  readonly reason: string;
  readonly hasBegun: boolean;
}

/** The interruption in force at a site, during which its nodes do not measure; undefined if there is none. */
export const interruptionAt = ({ interruptions }: State, site: string): Interruption | undefined =>
  interruptions.find(({ scope, hasBegun }) => hasBegun && scope.of === 'site' && scope.name === site);
