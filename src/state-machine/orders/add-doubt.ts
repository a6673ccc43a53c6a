import type { TaiNs } from '#base/time/types.js';
import { countOf } from '#evidence/doubts/caps.js';
import { MAX_DOUBTS } from '#evidence/doubts/lists.js';
import { optional, orderFormat, orNull, reason, text } from '#evidence/order-fields.js';
import { updateDoubts } from '../doubts.js';
import { currentOrFormerMember } from '../members/members.js';
import { accept, refuse } from '../refusals.js';
import { device, instant } from './fields.js';
import { orderKind } from './kind.js';

export interface AddedDoubt {
  /** The device whose clock wrote wrong times. Exactly one of `device` and `node` is given. */
  readonly device?: string | undefined;
  /** The node whose clock was faulty. */
  readonly node?: string | undefined;
  readonly since: TaiNs | null;
  readonly until: TaiNs;
  readonly reason: string;
}

/** Adds a doubt about a clock that follows from no record, for example because a recovery has lost that record. */
export const addDoubt = orderKind(
  orderFormat<'addDoubt', AddedDoubt>('addDoubt', {
    device: optional(device),
    node: optional(text({ min: 1, max: 64 })),
    since: orNull(instant),
    until: instant,
    reason,
  }),
  {
    since: 8,
    notes: {
      device: 'absent if `node` is given',
      since: 'TAI ns, or `null` for no beginning',
      until: 'TAI ns',
    },
    roles: ['admin', 'security-officer'],
    approval: 'permits',
    outlivesClosing: () => true,
    record: 'doubtAdded',
    recordFields: ({ device, node, since, until, reason }) => ({
      device,
      faulty: node,
      since: since ?? undefined,
      until,
      reason,
    }),
    apply: (context, { device, node, since, until }, { record }) => {
      const { state } = context;
      if ((device === undefined) === (node === undefined))
        return refuse('DOUBT_NOT_ALLOWED', 'name either a device or a node');
      if (device !== undefined && !state.devices.has(device)) return refuse('DEVICE_UNKNOWN');
      if (node !== undefined && currentOrFormerMember(state, node) === undefined)
        return refuse('DOUBT_NOT_ALLOWED', `the cluster has never had a node ${node}`);
      if (since !== null && since > until)
        return refuse('DOUBT_NOT_ALLOWED', 'the period ends before it begins');
      if (countOf(state.doubts.doubts) >= MAX_DOUBTS)
        return refuse('DOUBT_NOT_ALLOWED', `a cluster keeps at most ${MAX_DOUBTS} doubts`);
      const leaf = record();
      updateDoubts(context, leaf);
      return accept(leaf);
    },
  },
);
