/**
 * `taactl approval …`: orders that need further signatures. Such an order is identified by the leaf index of its proposal. `show` prints the
 * SHA-256 of the order's signed content (the *statement*), and `approve` signs only a statement with that hash.
 */

import type { CommandHelp } from '../../../shared/help/description.js';
import { taiNs } from '#base/time/types.js';
import { command, group, reason, withDryRun } from '../../cli/options.js';
import type { Fields } from '#operations/operator/orders/text.js';
import { submitOrder } from '../../order/submit.js';
import { type Proposal, noticeDeadlineOf } from '#operations/operator/orders/proposal.js';
import { print, withConnection, warnerOf } from '../../cli/settings.js';
import { renderFields, renderTable } from '../../../shared/output/table.js';
import {
  prepareApproval,
  prepareCancellation,
  inspectOrder,
  inspectedOrderFields,
} from '#operations/operator/orders/votes.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { notFoundError } from '#operations/cluster-client/errors.js';
import type { WaitingOrder } from '#operations/cluster-client/messages.js';
import { utc } from '#operations/operator/time-text.js';
import { flag, requiredString, optionalString, requiredNumber } from '../../../shared/options.js';
import { missingSignatures, waitsUntilText } from '#operations/operator/orders/waiting.js';

const order = requiredNumber('number of the order (taactl approval list)');

const waitingOrders = async ({ connection }: ClusterAccess): Promise<readonly WaitingOrder[]> => {
  return (await connection.call('ListWaitingOrders', {})).value.orders;
};

const list = command(
  'list',
  {
    summary: 'List the waiting orders with their numbers',
    examples: ['taactl approval list'],
  },
  (sub) => sub,
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const orders = (await waitingOrders(connected)).map(({ leafIndex, untilTaiNs, ...rest }) => ({
        order: leafIndex,
        ...rest,
        until: untilTaiNs,
      }));
      print(session, flags, { orders }, () =>
        renderTable(
          [
            { title: 'order', value: (row) => row.order, right: true },
            { title: 'command', value: (row) => row.command },
            { title: 'by', value: (row) => row.signer },
            { title: 'approved by', detail: true, value: (row) => row.approvedBy.join(', ') || '-' },
            { title: 'needs', value: (row) => String(row.signatures), right: true },
            { title: 'waits until (UTC)', value: (row) => waitsUntilText(row.until) },
          ],
          orders,
        ),
      );
    }),
);

// ---- what is to be signed ------------------------------------------------------------------------------------------

const show = command(
  'show <order>',
  {
    summary: 'Show a waiting order, what it would change, and how to approve it',
    examples: ['taactl approval show 42'],
  },
  (sub) =>
    sub
      .positional('order', order)
      .option('save', optionalString('new file for what is attached to the order')),
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const waiting = (await waitingOrders(connected)).find((each) => Number(each.leafIndex) === flags.order);
      const found = await inspectOrder(connected, flags.order);
      const { leaf, signer, signerKey, signatures, until, sha256 } = found.proposal;
      if (flags.save !== undefined) await save(flags.save, found.file);
      const document = {
        order: String(leaf),
        command: found.proposal.order.command,
        signer,
        signerKey,
        sha256,
        isWaiting: waiting !== undefined,
        approvedBy: waiting?.approvedBy ?? [],
        signatures: waiting?.signatures ?? signatures,
        until: String(until),
        statement: Object.fromEntries(found.statement),
        attached: Object.fromEntries(found.attached),
        refusal: waiting === undefined ? null : found.refusal,
        changes: found.changes.map((change) => ({ ...change })),
      };
      const deadline = await noticeDeadlineOf(connected, found.proposal);
      print(session, flags, document, () =>
        renderFields([
          ...inspectedOrderFields(found),
          ...nextOf(waiting, found.proposal, found.refusal, deadline),
        ]),
      );
    }),
);

const deadlineField = (waitsUntil: bigint, noticeDeadline: bigint | null): Fields[number] =>
  noticeDeadline !== null && noticeDeadline < waitsUntil
    ? ['approve by', `${utc(taiNs(noticeDeadline))}; after that, subscribers would get too short a notice`]
    : ['waits until', waitsUntilText(waitsUntil)];

const nextOf = (
  waiting: WaitingOrder | undefined,
  { leaf, sha256 }: Proposal,
  refusal: string | null,
  noticeDeadline: bigint | null,
): Fields =>
  waiting === undefined
    ? [['waits', 'no longer: it took effect, was ended, or its time has passed']]
    : [
        ['waits for', `${missingSignatures(waiting)} more of ${waiting.signatures} signatures`],
        ['approved by', waiting.approvedBy.join(', ') || '-'],
        ['who can approve', waiting.approvers.join(', ') || 'nobody now'],
        deadlineField(waiting.untilTaiNs, noticeDeadline),
        ...(refusal === null ? [] : [['WOULD BE REFUSED', refusal] as const]),
        ['to approve', `taactl approval approve ${leaf} --sha256 ${sha256}`],
      ];

async function save(path: string, file: Uint8Array | null): Promise<void> {
  if (file === null) throw notFoundError('no file is attached to this order, or no node shows it');
  const { writeTogether } = await import('#operations/operator/new-files.js');
  writeTogether([{ file: path, contents: file }]);
}

// ---- votes ---------------------------------------------------------------------------------------------------------

const approve = command(
  'approve <order>',
  {
    summary: 'Sign an order that somebody else gave',
    details: 'The order is carried out with the last signature that it needs.',
    examples: ['taactl approval approve 42 --sha256 "$ORDER_SHA256"'],
  },
  (sub) =>
    withDryRun(sub)
      .positional('order', order)
      .option(
        'sha256',
        requiredString(
          'SHA-256 of the order, from taactl approval show; it ensures that you sign what you have read',
        ),
      )
      .option(
        'force',
        flag(
          'approve it even if no certificate can be issued until missing members or leap second lists arrive',
        ),
      )
      .option(
        'abandon-history',
        flag('approve it even if it takes out the last member that has all old records'),
      ),
  (flags, session) => {
    let says: Fields = [];
    return submitOrder(
      flags,
      session,
      async (connected) => {
        const approval = await prepareApproval(connected, warnerOf(session), flags);
        says = approval.notes;
        return approval.order;
      },
      { extraFields: () => Promise.resolve(says) },
    );
  },
);

const end = (verb: string, name: 'rejectOrder' | 'withdrawOrder', help: CommandHelp) =>
  command(
    `${verb} <order>`,
    help,
    (sub) => withDryRun(sub).positional('order', order).option('reason', reason),
    (flags, session) => {
      let ended: Fields = [];
      return submitOrder(
        flags,
        session,
        async (connected) => {
          const ending = await prepareCancellation(connected, name, flags);
          ended = ending.notes;
          return ending.order;
        },
        { extraFields: () => Promise.resolve(ended) },
      );
    },
  );

export const approvalCommands = group('approval', 'Approve or reject orders that wait for more signatures', [
  list,
  show,
  approve,
  end('reject', 'rejectOrder', {
    summary: 'Reject an order that somebody else gave',
    examples: ['taactl approval reject 42 --reason "wrong TSA"'],
  }),
  end('withdraw', 'withdrawOrder', {
    summary: 'Withdraw a waiting order of your own',
    examples: ['taactl approval withdraw 42 --reason "given by mistake"'],
  }),
]);
