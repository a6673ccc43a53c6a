/**
 * The compliance check of anchors, the outside time-stamps on checkpoints. The check has no root certificates with which to verify an
 * anchor, so it shows only which anchors the cluster has accepted.
 */

import { isAnchorDatedAhead } from '#state-machine/anchors.js';
import { DAY_S, NS_PER_S } from '#base/time/types.js';
import { readStamp } from '#evidence/token/response.js';
import { amber, dateOf, green, policyChange, policyRecord, type Check } from '../finding.js';

/** Enough for more than two days of the most services that a policy can name. */
const RECENT_ANCHORS = 128;

/** No scheme demands anchors, so a policy without any gives no finding. */
export const anchoredOutside: Check = (context) =>
  (context.facts.policy.anchors ?? []).map((url) => {
    const last = context.past.newestWhere(
      { type: 'anchor' },
      RECENT_ANCHORS,
      ({ fields }) => fields('anchor').service === url,
    );
    if (last === undefined || context.now - last.time > 2 * DAY_S)
      return amber(
        `${url} has time-stamped no checkpoint within two days`,
        `${url} は 2 日以内にチェックポイントへタイムスタンプを付与していません`,
        { records: [last ?? policyRecord(context)], remedy: [policyChange(context)] },
      );
    // Before version 8, the state machine accepts a token of any date.
    const { token, time } = last.fields('anchor');
    const genTimeNs = readStamp(token)?.posixNs ?? 0n;
    if (isAnchorDatedAhead(genTimeNs, time)) {
      const claimed = dateOf(Number(genTimeNs / NS_PER_S));
      return amber(
        `${url} dated its last time-stamp in the future, on ${claimed}`,
        `${url} の最新のタイムスタンプは、未来の日時（${claimed}）になっています`,
        { records: [last], remedy: [policyChange(context)] },
      );
    }
    const date = dateOf(last.time);
    return green(
      `${url} time-stamped the checkpoint on ${date}`,
      `${url} が ${date} にチェックポイントへタイムスタンプを付与しました`,
      { records: [last] },
    );
  });
