/** The compliance check of the outside time-stamps on checkpoints. It has no roots, so it shows only what the cluster has accepted. */

import { DAY_S } from '../../../time/types.js';
import { amber, dateOf, green, policyChange, policyRecord, type Check } from '../finding.js';

/** Enough for more than two days of the most services that a policy can name. */
const RECENT_ANCHORS = 64;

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
    const date = dateOf(last.time);
    return green(
      `${url} time-stamped the checkpoint on ${date}`,
      `${url} が ${date} にチェックポイントへタイムスタンプを付与しました`,
      { records: [last] },
    );
  });
