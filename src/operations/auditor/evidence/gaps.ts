/** Distinguishes the errors that mean "the log has no evidence for this token" from those that end a run of `taactl check`. */

import { EvidenceNotReady } from '#evidence/answer/evidence-not-ready.js';
import type { Reason } from '#evidence/reasons/reason.js';
import { indexProgressIn, isWorthRepeating } from '#platform/wire/missing-history.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { CliError } from '../../cluster-client/errors.js';
import { isCatchingUp } from '../../cluster-client/refusals.js';
import { SearchCutShort } from './device-search.js';

/** Null unless the error concerns only this token, so that the run can go on. */
export function reasonsOfGap(error: unknown): readonly Reason[] | null {
  if (error instanceof RpcError && error.reason === 'NOT_FOUND') return [{ code: 'NO_AUDITS_IN_LOG' }];
  if (error instanceof RpcError && error.reason === 'NOT_YET_PUBLISHED')
    return [{ code: 'AUDITS_NOT_PUBLISHED' }, { code: 'CHECK_AGAIN_LATER' }];
  if (error instanceof SearchCutShort)
    return [{ code: 'SEARCH_CUT_SHORT' }, { code: 'CHECK_AGAINST_ARCHIVE' }];
  if (error instanceof CliError && error.code === 'USAGE')
    return [{ code: 'SEVERAL_DEVICES' }, { code: 'NAME_THE_DEVICE' }];
  return null;
}

/** Whether the nodes refused a search that they will answer later. They never will if none of them has the old records. */
export const isIndexAwaited = (error: unknown): error is RpcError =>
  isCatchingUp(error) && isWorthRepeating(error);

/** @param refusal of nodes that are still building their index */
export function needsIndex(refusal: RpcError): EvidenceNotReady {
  const progress = indexProgressIn(refusal) ?? refusal.detail;
  return new EvidenceNotReady([{ code: 'INDEX_NOT_READY', progress }, { code: 'CHECK_AGAIN_LATER' }], {
    cause: refusal,
  });
}
