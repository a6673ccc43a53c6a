/** The failures and warnings about web servers that `taactl check` reports at the end of a run. */

import { isListName } from '#evidence/published/names.js';
import type { FailureCause, ServerWarning } from '#verifier/fetching/faults.js';
import { reasonOfFault, reasonOfWarning } from '#verifier/fetching/messages.js';
import type { CachedServer } from './cached-server.js';

export interface FetchFailure {
  readonly url: string;
  readonly cause: FailureCause;
  readonly status: number | null;
  readonly reason: string;
}

export interface FetchWarning {
  readonly url: string;
  readonly cause: ServerWarning['cause'];
  readonly reason: string;
}

/** Hourly lists fail in the order in which their answers arrive, so they are sorted. */
export function failuresOf({ address, failures }: CachedServer): readonly FetchFailure[] {
  const others = [...failures].filter(([name]) => !isListName(name));
  const lists = [...failures].filter(([name]) => isListName(name)).sort(([a], [b]) => (a < b ? -1 : 1));
  return [...others, ...lists].map(([name, fault]) => ({
    url: address + name,
    cause: fault.cause,
    status: fault.status ?? null,
    reason: reasonOfFault(fault),
  }));
}

export const warningsOf = ({ address, warnings }: CachedServer): readonly FetchWarning[] =>
  [...warnings].map(([name, warning]) => ({
    url: address + name,
    cause: warning.cause,
    reason: reasonOfWarning(warning),
  }));
