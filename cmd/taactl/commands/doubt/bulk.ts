/** `taactl doubt confirm --device` and `withdraw --device`: shows a device's proposed doubts, asks once, and gives one order for each doubt. */

import { createInterface } from 'node:readline';
import { approvedLeapTable } from '#operations/cluster-client/log/approved-leap-table.js';
import { lookUpDevice, nameOf } from '#operations/cluster-client/device-lookup.js';
import { CliError, exitCodes } from '#operations/cluster-client/errors.js';
import { namesIn } from '#platform/files/device-list.js';
import { errorText, periodText } from '#operations/operator/orders/doubt-changes.js';
import type { Fields } from '#operations/operator/orders/text.js';
import {
  planDecisions,
  submitDecisions,
  type BulkPlan,
  type BulkRequest,
  type BulkResult,
  type Skipped,
  type SkipReason,
} from '#operations/procedures/bulk-decisions.js';
import { formatRoughly } from '#base/time/duration-text.js';
import type { LeapTable } from '#base/time/leap-table.js';
import { spanning, type Doubt, type DoubtPeriod } from '#evidence/doubts/doubt.js';
import { renderFields } from '../../../shared/output/table.js';
import { print, warnerOf, withConnection, type GlobalFlags, type Session } from '../../cli/settings.js';
import { doubtJson } from './text.js';

const PROGRESS_EVERY = 50;

export const decideInBulk = (
  flags: GlobalFlags & { readonly yes: boolean },
  session: Session,
  request: BulkRequest,
): Promise<void> =>
  withConnection(flags, session, async (connected) => {
    const client = await lookUpDevice(connected, request.device);
    const leap = await approvedLeapTable(connected.connection);
    const plan = await planDecisions(connected, { ...request, device: client.device });
    const summary = (): string =>
      renderFields([
        ['device', `${nameOf(client)} (${client.device})`],
        ['subscriber', client.subscriber],
        ...planFields(plan, leap),
      ]);
    if (flags.dryRun === true) {
      const doubts = plan.steps.map(({ doubt, order }) => ({
        ...doubtJson(doubt, leap),
        command: order.command,
      }));
      const document = { dryRun: true, ...resultJson(plan, { ...plan, decided: [] }), doubts };
      print(session, flags, document, () => `${summary()}\ndry run: nothing was signed or changed\n`);
      return;
    }
    if (plan.steps.length > 0) {
      // Standard output holds only the result, which a script may read.
      print(
        { ...session, stdout: session.stderr },
        { ...flags, output: 'table' },
        null,
        () => `${summary()}\n`,
      );
      if (!flags.yes) await requireConsent(session);
    }
    let signed = 0;
    const progress = (): string => `${signed} of ${plan.steps.length} orders are signed`;
    const result = await submitDecisions(connected, plan, (count) => {
      signed = count;
      if (count % PROGRESS_EVERY === 0) warnerOf(session)(progress());
    }).catch((error: unknown) => {
      warnerOf(session)(`${progress()}; the same command continues with the rest`);
      throw error;
    });
    if (result.waiting.length + result.deferred.length > 0) session.exitCode = exitCodes.waiting;
    else if (result.skipped.length > 0) session.exitCode = exitCodes.notFullyChecked;
    print(session, flags, resultJson(plan, result), () => renderFields(resultFields(plan, result)));
  });

async function requireConsent({ stdin, stderr }: Session): Promise<void> {
  // A script whose input stays open would wait for ever.
  const input = stdin ?? (process.stdin.isTTY ? process.stdin : null);
  if (input !== null) {
    stderr.write('Sign these orders? (yes/no) ');
    const lines = createInterface({ input, terminal: false });
    const answer = await lines[Symbol.asyncIterator]().next();
    lines.close();
    if (answer.done !== true && ['yes', 'y', 'はい'].includes(namesIn(answer.value).join())) return;
  }
  throw new CliError(
    exitCodes.usage,
    'NOT_CONFIRMED',
    'nothing was signed; answer yes in a terminal, or add --yes',
  );
}

function planFields({ decision, steps, waiting, deferred, skipped }: BulkPlan, leap: LeapTable): Fields {
  const approvals = steps.flatMap(({ approves }) =>
    approves === undefined ? [] : [`ordered by ${approves.signer}: ${approves.reason}`],
  );
  return [
    [`to ${decision}`, String(steps.length - approvals.length)],
    ...Array.from(
      new Set(approvals),
      (text) => ['to approve', `${approvals.filter((other) => other === text).length}, ${text}`] as const,
    ),
    ...extentFields(
      steps.map(({ doubt }) => doubt),
      leap,
    ),
    ...restFields({ waiting, deferred, skipped }),
  ];
}

/** The longest period and the range of errors show a proposal that does not belong with the others. */
function extentFields(doubts: readonly Doubt[], leap: LeapTable): Fields {
  const lengthOf = ({ since, until }: Doubt): bigint => until - (since ?? 0n);
  const [longest] = doubts.toSorted((a, b) => Number(lengthOf(b) - lengthOf(a)));
  if (longest === undefined) return [];
  const fields: [string, string][] = [
    ['periods', periodText(doubts.reduce<DoubtPeriod>(spanning, longest), leap)],
    ['longest', `${formatRoughly(lengthOf(longest))} (doubt ${longest.id})`],
  ];
  const errors = doubts.flatMap(({ measured }) => measured ?? []);
  if (errors.length > 0) {
    const range = errors.reduce((a, b) => ({
      ...a,
      low: a.low < b.low ? a.low : b.low,
      high: a.high > b.high ? a.high : b.high,
    }));
    fields.push(['measured errors', errorText(range)]);
  }
  const devices = new Set(doubts.flatMap((doubt) => doubt.devices));
  if (devices.size > 1) fields.push(['concerns', `${[...devices].join(', ')}, which share a key`]);
  return fields;
}

const skipTexts: Readonly<Record<SkipReason, string>> = {
  noEnd:
    'without an end. State when the clock was right again: taactl doubt correct NUMBER --until TIME --reason TEXT',
  partlyInForce:
    'partly in force, and a withdrawal would lift that part too. Read taactl doubt show NUMBER, and decide by number',
  otherClock: 'about the clock of another device with the same key. Give that device to --device',
  changed: 'changed or decided since the summary. Run this command again',
};

const skippedFields = (skipped: readonly Skipped[]): Fields =>
  Object.entries(skipTexts).flatMap(([reason, text]) => {
    const numbers = skipped.filter(({ why }) => why === reason).map(({ doubt }) => doubt);
    return numbers.length === 0 ? [] : [['SKIPPED', `doubt ${numbers.join(', ')}: ${text}`] as const];
  });

const restFields = ({ waiting, deferred, skipped }: Omit<BulkResult, 'decided'>): Fields => [
  ...(waiting.length === 0 ? [] : [['wait for approval', String(waiting.length)] as const]),
  ...(deferred.length === 0 ? [] : [['for later batches', String(deferred.length)] as const]),
  ...skippedFields(skipped),
];

function nextStepOf({ waiting, deferred, skipped }: BulkResult): string {
  if (waiting.length > 0)
    return 'Another approver runs the same command, which approves this batch and orders the next.';
  if (deferred.length > 0)
    return 'Too many other orders wait (taactl approval list). Have them decided, and run this command again.';
  return skipped.length > 0
    ? 'Decide the skipped doubts.'
    : 'If taactl doubt list shows no further proposal, close the incident.';
}

const resultFields = ({ decision }: BulkPlan, result: BulkResult): Fields => [
  [decision === 'confirm' ? 'confirmed' : 'withdrawn', String(result.decided.length)],
  ...restFields(result),
  ['next', nextStepOf(result)],
];

const resultJson = ({ device, decision }: BulkPlan, { decided, waiting, deferred, skipped }: BulkResult) => ({
  device,
  decision,
  decided: decided.map(String),
  waiting: waiting.map(String),
  deferred: deferred.map(String),
  skipped: skipped.map(({ doubt, why }) => ({ doubt: String(doubt), why })),
});
