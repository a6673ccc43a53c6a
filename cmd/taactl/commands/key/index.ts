/**
 * `taactl key compromise`: reports a private key that somebody else may have. The command bans the key permanently, and lists the audit
 * certificates that are now in doubt. If an outside CA certified the key, the command writes a revocation request for that CA.
 */

import { approvedLeapTable } from '#operations/cluster-client/log/approved-leap-table.js';
import type { LeapTable } from '#base/time/leap-table.js';
import { formatUtc } from '#base/time/utc-label.js';
import {
  certificatesJson,
  scopeFields,
  certificatesTables,
  doubtJson,
  parsePeriodBound,
} from '../doubt/text.js';
import { distrustRootCommand } from './distrust-root.js';
import { lostCommand } from './lost.js';
import { confirmFinalDoubt } from '../../order/final-doubt.js';
import { findLaggingNodes } from '../../order/late-nodes.js';
import { command, group, publicReason, withDryRun } from '../../cli/options.js';
import { printDryRun } from '../../order/submit.js';
import { print, withConnection, type GlobalFlags, type Session } from '../../cli/settings.js';
import { renderFields } from '../../../shared/output/table.js';
import { fingerprintOf } from '#operations/cluster-client/answers.js';
import { doubtSentence } from '#operations/operator/orders/doubt-changes.js';
import { isStolenUnitRecording } from '#operations/operator/recording-units.js';
import {
  type GivenKey,
  type StepResult,
  planReport,
  prepareTheftStart,
  removalFields,
  submitSteps,
  prepareRevocationRequest,
  type KeyFindings,
  findingsOf,
  remainingAccess,
} from '#operations/procedures/key-compromise.js';
import { fetchFrozenTimes, type FrozenTimes } from '#operations/operator/frozen-times.js';
import { exitCodes } from '#operations/cluster-client/errors.js';
import { listStepsAfterTheft, type RemainingStep } from '#operations/procedures/steps-after-theft.js';
import { startFields, type TheftStart } from '#operations/procedures/theft-start.js';
import { requiredString, optionalString } from '../../../shared/options.js';
import { importCommand, showCommand, tryCommand } from './token.js';
import { consequenceFields, orderConsequences } from '#operations/operator/orders/consequences.js';
import { fetchTarget, targetFields } from '#operations/operator/orders/target.js';
import type { Fields } from '#operations/operator/orders/text.js';

const compromise = command(
  'compromise <lost-key>',
  {
    summary: 'Report a key as stolen, so that it is refused everywhere and for ever',
    details:
      'The signing key of a registered person works until that person is suspended. The command orders the suspension, and says if it is outstanding.',
    examples: [
      'taactl key compromise tsa-1.crt --since 2026-11-24T09:00:00+09:00 --reason "the server was broken into"',
    ],
  },
  (sub) =>
    withDryRun(sub)
      .positional(
        'lost-key',
        requiredString(
          'file with its certificate or public key; or the first 8 digits or more of its SHA-256, as printed by taactl client show and taactl person list',
        ),
      )
      .option(
        'since',
        optionalString('time from which somebody else may have had the key; leave it out if that is unknown'),
      )
      .option('reason', publicReason)
      .option(
        'private-key',
        optionalString('the private key, for a proof to the authority that issued the certificate'),
      )
      .option('private-key-passphrase-file', optionalString('file with the passphrase of that key'))
      .option('out', { type: 'string', default: '.', describe: 'directory for the request to revoke it' }),
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const leap = await approvedLeapTable(connected.connection);
      const given = flags.since === undefined ? null : parsePeriodBound('--since', flags.since, leap);
      // The certificate's authority is told the true time of the theft.
      const sinceText = given === null ? null : formatUtc(given, leap);
      const start = await prepareTheftStart(connected, given);
      const plan = await planReport(connected, flags.lostKey, start.since, flags.reason);
      const { key, steps, untold } = plan;
      const orders = steps.map(({ order }) => order);
      await confirmFinalDoubt(flags, session, connected.connection, orders);
      if (flags.dryRun === true)
        return printDryRun(
          flags,
          session,
          connected,
          steps.map((each) => ({
            ...each,
            isRepeatable: true,
            says: each.order.command === 'compromiseKey' ? startFields(start, leap, undefined) : [],
          })),
        );
      const request = await prepareRevocationRequest(connected, key, flags, sinceText);
      const { done, unitsToRemove } = await submitSteps(connected, steps);
      if (unitsToRemove.length > 0 || !start.isChecked) session.exitCode = exitCodes.notFullyChecked;
      request?.write();
      const last = Math.max(...done.map(({ committed }) => committed?.raftIndex ?? 0));
      const stillAccepted = await remainingAccess(connected, plan);
      const late = await findLaggingNodes(connected.connection, last, stillAccepted === null);
      const found = await findingsOf(connected, key.spki);
      const targets = await Promise.all(orders.map((order) => fetchTarget(connected.connection, order)));
      const files = request?.files ?? [];
      const theft = { spki: key.spki, doubts: found?.doubts ?? null, requestFiles: files };
      const remainingSteps = await listStepsAfterTheft(connected.connection, theft);
      printResult(session, flags, {
        about: [
          ...targets.flatMap(targetFields),
          ...consequenceFields(
            orders.flatMap((order) => (order.command === 'compromiseKey' ? orderConsequences(order) : [])),
          ),
        ],
        key,
        start,
        leap,
        done,
        unitsToRemove,
        late,
        stillAccepted,
        found,
        frozenTimes: await fetchFrozenTimes(connected.connection),
        isRecording: await isStolenUnitRecording(connected.connection, found?.doubts ?? []),
        untold,
        files,
        remainingSteps,
      });
    }),
);

export const keyCommands = group('key', 'Move keys to hardware tokens, and report lost or stolen keys', [
  tryCommand,
  showCommand,
  importCommand,
  lostCommand,
  compromise,
  distrustRootCommand,
]);

interface CompromiseResult {
  /** The holders of the key by name, and what may follow. */
  readonly about: Fields;
  readonly key: GivenKey;
  readonly start: TheftStart;
  readonly leap: LeapTable;
  readonly done: readonly StepResult[];
  readonly unitsToRemove: readonly string[];
  readonly late: readonly string[];
  /** Null if the caller has reported their own key, and can ask nothing more. */
  readonly stillAccepted: readonly string[] | null;
  readonly found: KeyFindings | null;
  readonly frozenTimes: FrozenTimes;
  readonly isRecording: boolean | null;
  /** Devices whose unit had the key, and whose subscribers are not notified by a cluster before version 7. */
  readonly untold: readonly string[];
  readonly files: readonly string[];
  readonly remainingSteps: readonly RemainingStep[];
}

/** Each command has a line of its own, so that it can be copied. */
const stepFields = (steps: readonly RemainingStep[]): Fields =>
  steps.flatMap(({ text, commands }, i): Fields => [
    [`next ${i + 1}`, text],
    ...commands.map((line) => ['', line] as const),
  ]);

function printResult(
  session: Session,
  flags: GlobalFlags,
  {
    about,
    key,
    start,
    leap,
    done,
    unitsToRemove,
    late,
    stillAccepted,
    found,
    frozenTimes,
    isRecording,
    untold,
    files,
    remainingSteps,
  }: CompromiseResult,
): void {
  const { since, given } = start;
  const listed = found?.certificates ?? null;
  const doubtful = listed?.devices ?? null;
  // Reporting a key again, with one signature, does not change the period of the existing doubt.
  const other = found?.doubts.find(
    (doubt) => doubt.since !== since && done.some(({ committed }) => committed === null),
  );
  const document = {
    keySha256: fingerprintOf(key.spki),
    since: since === null ? null : formatUtc(since, leap),
    sinceAsGiven: given === null ? null : formatUtc(given, leap),
    sinceChecked: start.isChecked,
    orders: done.map(({ command: name, whom, committed }) => ({
      command: name,
      whom,
      leaf: committed === null ? null : String(committed.leaf),
      waits: committed !== null && committed.waiting !== null,
    })),
    unitsToRemove,
    notAppliedYet: late,
    stillAccepted: stillAccepted ?? [],
    ...certificatesJson(listed, leap),
    doubts: found?.doubts.map((doubt) => doubtJson(doubt, leap)) ?? null,
    subscribersNotToldOf: untold,
    revocationRequest: files,
    remainingSteps: remainingSteps.map(({ step, text, commands }) => ({ step, text, commands })),
  };
  const allApplied =
    stillAccepted === null
      ? 'all your endpoints: they refuse you from now on'
      : stillAccepted.length === 0
        ? 'every node: the key is no longer accepted'
        : 'every node';
  const whyUnknown =
    stillAccepted === null
      ? 'not known; a colleague can run taactl doubt list'
      : 'not known, because no node has indexed its log yet; run taactl doubt list later';
  const stateOf = ({ committed }: StepResult): string =>
    committed === null
      ? 'reported before'
      : committed.waiting === null
        ? `in force, leaf ${committed.leaf}`
        : `WAITS for more signatures: taactl approval show ${committed.waiting.leafIndex}`;
  print(session, flags, document, () =>
    [
      renderFields([
        ['key', document.keySha256],
        ...about,
        ...done.map((each) => [each.command, `${each.whom}: ${stateOf(each)}`] as const),
        ...removalFields(unitsToRemove),
        late.length === 0 ? ['applied by', allApplied] : ['not applied yet', late.join(', ')],
        ...document.stillAccepted.map((text) => ['STILL ACCEPTED', text] as const),
        ...files.map((file) => ['for the authority', file] as const),
        ...(found?.doubts ?? []).map(
          (doubt) => [`doubt ${doubt.id}`, doubtSentence(doubt, leap, frozenTimes)] as const,
        ),
        ...(other === undefined
          ? startFields(start, leap, found?.doubts[0]?.id)
          : [
              [
                'period',
                `The earlier report stands. To change its period, run taactl doubt correct ${other.id} --since TIME --reason TEXT.`,
              ] as const,
            ]),
        ...untold.map(
          (device) =>
            [
              'NOT TOLD',
              `Below state machine version 7, the subscriber of ${device} gets no notice of this. Tell it with taactl notice send.`,
            ] as const,
        ),
        ...(found?.unpublished == null ? [] : [['verifiers', found.unpublished] as const]),
        [
          'in doubt',
          doubtful === null
            ? whyUnknown
            : doubtful.length === 0
              ? 'no certificate'
              : 'the certificates below',
        ],
        ...scopeFields(found?.doubts ?? [], listed, leap, isRecording),
      ]),
      ...certificatesTables(listed),
      renderFields(stepFields(remainingSteps)),
    ].join('\n'),
  );
}
