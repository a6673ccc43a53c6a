/**
 * Decides when outside services are asked for an anchor, and when people are warned of a missing anchor. A verifier accepts an anchor as
 * outside proof of a token's date only if the anchor was made within two days of that date (src/evidence/answer/outside-date.ts), so a longer
 * gap between anchors cannot be made up for:
 *
 *   last anchor ── 6 h: asked again, then hourly ── 30 h: ANCHOR_OVERDUE ── 48 h: the next tokens lose their outside date
 *
 * Services are asked in *rounds*, for the same checkpoint, because an hourly list file can carry the anchors of one checkpoint only.
 * Everything follows from the replicated state, so a round survives a restart and a change of the requesting node.
 */

import type { AnchorService } from '#state-machine/anchors.js';
import { DAY, HOUR } from '#base/time/types.js';

/** Each divides the next, so that a slower service stays in the rounds of a faster one. The first is the default. */
export const ANCHOR_PACES_H = [6, 12, 24] as const;

const RETRY_AFTER = HOUR;
/** A service joins a round this much early. None joins twice in this time, because apply drops a token that follows another closely. */
const ROUND_MARGIN = HOUR;
const OVERDUE_AFTER = 30n * HOUR;
/** By then two nodes have had their turn. */
const RECORDED_WITHIN = 2n * HOUR;

/** A service of the policy. */
export interface NamedService {
  readonly url: string;
  /** The time between its anchors, in ns. */
  readonly pace: bigint;
  /** Undefined until an attempt is on record. */
  readonly last: AnchorService | undefined;
}

const dueAt = ({ pace, last }: NamedService): bigint =>
  last === undefined ? 0n : last.attempted + (last.isFailing ? RETRY_AFTER : pace);

export const isDue = (service: NamedService, now: bigint): boolean => dueAt(service) <= now;

/** Those that are due, and those that join their round. A retry begins no round, so a service that is down costs no tokens of the others. */
export function servicesToAsk(services: readonly NamedService[], now: bigint): readonly NamedService[] {
  const beginning = services.filter((service) => service.last?.isFailing === false && isDue(service, now));
  const joins = (service: NamedService): boolean => {
    const attempted = service.last?.attempted ?? 0n;
    const isNearlyDue = isDue(service, now + ROUND_MARGIN);
    // The comparison with `dueAt` lets it join once, also if the other service stays due because its answer never reaches the log.
    return (
      attempted + ROUND_MARGIN <= now &&
      beginning.some((other) => attempted < dueAt(other) && (service.pace <= other.pace || isNearlyDue))
    );
  };
  return services.filter((service) => isDue(service, now) || joins(service));
}

/**
 * Why people must act; null if they need not. After an outage of the whole cluster the next attempt decides, which takes only seconds.
 * @param dueSince since when this process has seen that the service is due; null if it is not
 */
export function overdueWarning(
  { url, last }: NamedService,
  now: bigint,
  dueSince: bigint | null,
): string | null {
  if (last !== undefined && last.attempted > now + DAY)
    return `${url} is not asked for time-stamps, because a false reference has moved cluster time ahead, and no anchor can be recorded until that date`;
  if (now - (last?.since ?? dueSince ?? now) < OVERDUE_AFTER) return null;
  const lack = `${url} has given no valid time-stamp for 30 hours, and after 48 hours recorded tokens lose its outside date for good`;
  if (last?.isFailing === true)
    return `${lack}; the records of type anchorFailed say why. Have it repaired, or name another service under anchors in the policy`;
  return dueSince !== null && now - dueSince >= RECORDED_WITHIN
    ? `${lack}; no attempt has reached the log. Look for ANCHOR_FAILED in the journals, and remove the other findings of taactl doctor`
    : null;
}
