/** `taactl client retire`: ends the service for a TSA. */

import { fingerprintOf } from '#operations/cluster-client/answers.js';
import { nameOf } from '#operations/cluster-client/device-lookup.js';
import type { Client } from '#operations/cluster-client/messages.js';
import type { RetirementPlan } from '#operations/operator/devices/retirement.js';
import {
  consequenceFields,
  orderConsequences,
  UNSENT_LISTS,
} from '#operations/operator/orders/consequences.js';
import { deviceLabel } from '#operations/operator/orders/target.js';
import type { Fields } from '#operations/operator/orders/text.js';
import type { CommittedOrder } from '#operations/operator/submit-order.js';
import { utc } from '#operations/operator/time-text.js';
import type { Order } from '#state-machine/orders/index.js';
import { flag } from '../../../shared/options.js';
import { renderFields } from '../../../shared/output/table.js';
import { command, publicReason, withDryRun } from '../../cli/options.js';
import {
  deviceId,
  print,
  warnerOf,
  withConnection,
  type GlobalFlags,
  type Session,
} from '../../cli/settings.js';
import { confirm, lookUpConfirmed } from '../../order/confirm.js';
import { checkBeforeProposing, printDryRun, warnOfLiftingOrders } from '../../order/submit.js';
import { noteWaiting } from '../../order/waiting.js';

interface GivenOrder extends Pick<CommittedOrder, 'leaf' | 'waiting'> {
  readonly order: Order;
  readonly givenBefore: boolean;
}

export const retireCommand = command(
  'retire <device>',
  {
    summary: 'End the service for one TSA for good, without an incident',
    details:
      'The service ends after the notice that the policy promises, plus seven days if the order needs approval. Earlier tokens keep their answers. Repeating the command does only what is missing.',
    examples: [
      'taactl client retire tsa-1 --reason "replaced by tsa-2"',
      '# The TSA is switched off already\ntaactl client retire tsa-1 --now --reason "shut down by its owner"',
    ],
  },
  (sub) =>
    withDryRun(sub)
      .positional('device', deviceId)
      .option('reason', publicReason)
      .option(
        'now',
        flag('also suspend all its keys at once; token lists that it has not sent can no longer arrive'),
      ),
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const { planRetirement } = await import('#operations/operator/devices/retirement.js');
      const { signAndSubmit } = await import('#operations/operator/submit-order.js');
      const { connection, credentials } = connected;
      const client = await lookUpConfirmed(flags, session, connected);
      const plan = await planRetirement(connected, client, flags);
      // The termination goes first: if the cluster refuses it, the TSA keeps its keys.
      const steps = [plan.termination, ...plan.suspensions];
      if (plan.suspensions.some(({ earlier }) => earlier === null)) {
        warnerOf(session)(`--now suspends every key of ${deviceLabel(client)}. ${UNSENT_LISTS}`);
        await confirm(flags, session, 'Suspend its keys now?');
      }
      for (const order of plan.needlessSuspensions) await warnOfLiftingOrders(connection, session, order);
      if (flags.dryRun === true) {
        if (plan.termination.earlier !== null)
          warnerOf(session)(
            `the end of ${deviceLabel(client)} at ${utc(plan.termination.order.from)} was ordered before`,
          );
        return printDryRun(
          flags,
          session,
          connected,
          steps.filter(({ earlier }) => earlier === null),
        );
      }
      const submit = async (order: Order): Promise<CommittedOrder> => {
        await checkBeforeProposing(connection, session, order);
        return signAndSubmit(connection, credentials.person, order);
      };
      const given: GivenOrder[] = [];
      try {
        for (const { order, earlier } of steps)
          given.push({ order, givenBefore: earlier !== null, ...(earlier ?? (await submit(order))) });
      } catch (error) {
        if (given.length > 0)
          warnerOf(session)('the end is ordered; the same command suspends the remaining keys');
        throw error;
      }
      printResult(flags, session, client, plan, given);
    }),
);

function printResult(
  flags: GlobalFlags,
  session: Session,
  client: Client,
  { termination, suspensions }: RetirementPlan,
  given: readonly GivenOrder[],
): void {
  const orders = given.map((one) => ({ ...one, waiting: noteWaiting(one, session) }));
  const consequences = termination.earlier === null ? orderConsequences(termination.order, client) : [];
  const document = {
    device: client.device,
    target: deviceLabel(client),
    serviceEnd: utc(termination.order.from),
    consequences,
    orders: orders.map(({ order, leaf, givenBefore, waiting }) => ({
      command: order.command,
      leaf: String(leaf),
      givenBefore,
      ...waiting?.json,
    })),
  };
  const isServed =
    !client.retired && suspensions.length === 0 && client.keys.some(({ suspended }) => !suspended);
  const next = `The TSA is served until the end. Once it is switched off, run: taactl client retire ${nameOf(client)} --now --reason TEXT`;
  print(session, flags, document, () =>
    renderFields([
      ['target', document.target],
      ['device', client.device],
      ['end of service', document.serviceEnd],
      ...orders.flatMap(({ order, leaf, givenBefore, waiting }): Fields => {
        const isKey = order.command === 'suspendCredential';
        const state = waiting !== null ? 'proposed' : isKey ? 'suspended' : 'ordered';
        const subject = isKey ? `key ${fingerprintOf(order.spki).slice(0, 8)}` : 'termination';
        return [
          [subject, `${state}${givenBefore ? ' before' : ''}, leaf ${leaf}`],
          ...(waiting?.fields ?? []),
        ];
      }),
      ...consequenceFields(consequences, orders[0]?.waiting !== null),
      ...(isServed ? [['next', next] as const] : []),
    ]),
  );
}
