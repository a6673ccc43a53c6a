/** The part of the admin backend that lists subscribers and the notices addressed to them. */

import type { RenderedNotice } from '#reporting/notices/index.js';
import type { SubscriberDetails } from '#state-machine/subscribers/details.js';
import { subscriberStateOf } from '#state-machine/subscribers/subscribers.js';
import type { NodeCore } from '../../core/node.js';
import type { AdminBackend, SubscriberView } from '#rpc/backend.js';
import { stillFetching } from '../monitors/history-copies.js';
import { RpcError } from '#platform/wire/rpc-error.js';

export const createNoticeBackend = (
  core: NodeCore,
): Pick<AdminBackend, 'subscribers' | 'notices' | 'notice'> => ({
  subscribers: () => subscribersOf(core),
  notices: (subscriber, count) => core.stateMachine.notices(subscriber, count),
  notice: async (leaf, subscriber, language = 'en') => {
    const { stateMachine, noticeRenderer } = core;
    const hash = subscriber === null ? null : (stateMachine.subscribers().get(subscriber)?.details ?? null);
    const details = await new Promise<SubscriberDetails | null>((resolve) =>
      noticeRenderer.details(hash, resolve),
    );
    const to = subscriber === null ? { language } : details;
    const rendered = await new Promise<RenderedNotice | null>((resolve) =>
      noticeRenderer.write(leaf, to, resolve),
    );
    if (rendered !== null) return rendered;
    if (noticeRenderer.isFetching) throw stillFetching(core);
    throw new RpcError(
      'NOT_FOUND',
      `the record at leaf ${leaf} is not a notice; taactl notice list shows them`,
    );
  },
});

function subscribersOf({ stateMachine }: NodeCore): readonly SubscriberView[] {
  const known = stateMachine.subscribers();
  const devices = new Map<string, string[]>();
  for (const { id, subscriber } of stateMachine.devices()) devices.getOrInsert(subscriber, []).push(id);
  return [...new Set([...known.keys(), ...devices.keys()])]
    .sort()
    .map((id) => ({ ...subscriberStateOf(known, id), id, devices: devices.get(id) ?? [] }));
}
