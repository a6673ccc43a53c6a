/** `taactl recovery review`, `reenter` and `release`: bring a cluster back into service after a recovery has put every device on hold. */

import { selectDevice } from '#operations/cluster-client/device-lookup.js';
import { command, publicReason, withDryRun } from '../../cli/options.js';
import { progressOf } from '../../cli/progress.js';
import { printDryRun } from '../../order/submit.js';
import {
  print,
  requireSetting,
  resolveFlags,
  withConnection,
  type GlobalFlags,
  type Session,
} from '../../cli/settings.js';
import { encodingOption, readWrittenFile } from '../../cli/written-file.js';
import { fileKinds } from '#platform/files/named-file.js';
import { readGenesisFile } from '#operations/operator/trust.js';
import type { RecoveryFindings } from '#operations/procedures/recovery/findings.js';
import type { KeptFiles } from '#operations/procedures/recovery/kept-files.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { exitCodes, usageError } from '#operations/cluster-client/errors.js';
import type { ReleasePlan } from '#operations/procedures/recovery/release.js';
import { flag, optionalString, optionalStrings } from '../../../shared/options.js';
import { canAsk, confirmPrefix } from '../../order/confirm.js';

const receipts = optionalStrings(
  'files that survive from the lost period: receipts, doubts files, archives, backups, or directories with them',
);

function keptReceipts(
  flags: GlobalFlags & { readonly receipts?: readonly string[] | undefined },
  session: Session,
): KeptFiles | null {
  if (flags.receipts === undefined) return null;
  const { genesis } = readGenesisFile(
    requireSetting(resolveFlags(flags, session), 'genesis', 'receipts are verified by it'),
  );
  return { paths: flags.receipts, genesis, progressOf: (what) => progressOf(session, what) };
}

async function release(
  flags: GlobalFlags,
  session: Session,
  connected: ClusterAccess,
  findings: RecoveryFindings,
  plan: ReleasePlan,
): Promise<void> {
  const { releasedText } = await import('./text.js');
  const { executeRelease, leavesDeviceHeld, openMissingIncident } =
    await import('#operations/procedures/recovery/release.js');
  const { documentMaker } = await import('../register/entry-options.js');
  await openMissingIncident(connected, findings, await documentMaker(flags, session));
  const result = await executeRelease(connected, plan);
  if (result.waiting.length > 0) session.exitCode = exitCodes.waiting;
  else if (leavesDeviceHeld(plan, findings)) session.exitCode = exitCodes.notFullyChecked;
  print(session, flags, { ...result, skipped: result.skipped.map((one) => ({ ...one })) }, () =>
    releasedText(result),
  );
}

export const reviewCommand = command(
  'review',
  {
    summary: 'Review what is known about the records that a recovery lost',
    details: 'In a terminal, it goes on to confirm people and keys, and to release TSAs.',
    examples: ['taactl recovery review --receipts kept'],
    readsGenesis: true,
  },
  (sub) =>
    sub
      .option('receipts', receipts)
      .option('ask', {
        type: 'boolean',
        describe:
          'ask the questions also without a terminal; --no-ask only shows the findings and the commands',
      })
      .option('encoding', encodingOption),
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const { collectFindings } = await import('#operations/procedures/recovery/findings.js');
      const kept = keptReceipts(flags, session);
      const refreshFindings = (): Promise<RecoveryFindings> => collectFindings(connected.connection, kept);
      const findings = await refreshFindings();
      const isAdmin = connected.credentials.identity.role === 'admin';
      const isOpen =
        findings.awaitsReview || findings.devices.some(({ isHeld, lostStop }) => isHeld || lostStop !== null);
      if (flags.ask ?? (canAsk(flags, session) && isAdmin && isOpen)) {
        const { RecoveryGuide } = await import('./guide.js');
        await release(
          flags,
          session,
          connected,
          findings,
          await new RecoveryGuide(connected, flags, session, refreshFindings).run(findings),
        );
        return;
      }
      const { findingsJson, reviewText } = await import('./text.js');
      print(session, flags, findingsJson(findings), () => reviewText(findings, flags.receipts));
    }),
);

export const reenterCommand = command(
  'reenter',
  {
    summary: 'Enter the lost reports of stolen keys and wrong clocks again',
    details: 'These are the reports that "taactl recovery review" lists.',
    examples: ['taactl recovery reenter --receipts kept'],
    readsGenesis: true,
  },
  (sub) => sub.option('receipts', { ...receipts, demandOption: true }),
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const { collectFindings } = await import('#operations/procedures/recovery/findings.js');
      const { isEnterable, reenter } = await import('#operations/procedures/recovery/reentry.js');
      const { lostReportsJson, reenteredText } = await import('./text.js');
      const findings = await collectFindings(connected.connection, keptReceipts(flags, session));
      const { lostReports, unusedFiles, uncomparedFiles } = findings;
      const done = await reenter(connected, lostReports);
      if (done.waiting.length > 0) session.exitCode = exitCodes.waiting;
      else if (!lostReports.every(isEnterable) || uncomparedFiles.length + done.unitsToRemove.length > 0)
        session.exitCode = exitCodes.notFullyChecked;
      print(
        session,
        flags,
        { lostReports: lostReportsJson(lostReports), unusedFiles, uncomparedFiles, ...done },
        () => reenteredText(findings, done),
      );
    }),
);

export const releaseCommand = command(
  'release [devices..]',
  {
    summary: 'Confirm the review, and release the TSAs that a recovery holds',
    details: 'A TSA that is stopped stays stopped.',
    examples: [
      'taactl recovery release tsa-1 tsa-2 --confirm "$REVIEW_CODE" --reason "reviewed with the subscriber"',
    ],
    readsGenesis: true,
  },
  (sub) =>
    withDryRun(sub)
      .positional('devices', optionalStrings('names or ids of the TSAs'))
      .option(
        'list',
        optionalString('file with whole names or ids: one on each line, or CSV with a column "device"'),
      )
      .option('encoding', encodingOption)
      .option('all', flag('all held TSAs, except those that are known to have been restricted'))
      .option(
        'confirm',
        optionalString('the code that taactl recovery review prints under the people and keys'),
      )
      .option('receipts', receipts)
      .option(
        'waive-uncompared',
        flag(
          'release although the review could not compare some files for lack of old records; this adds about 30 bytes to the reason',
        ),
      )
      .option('reason', publicReason),
  (flags, session) => {
    const { devices = [], list, all, confirm } = flags;
    if (all === (devices.length > 0 || list !== undefined))
      throw usageError('name the devices, give --list FILE, or give --all');
    if (confirm === undefined)
      throw usageError(
        'people and keys must be confirmed first: run taactl recovery review, and give its code as --confirm',
      );
    return withConnection(flags, session, async (connected) => {
      const { collectFindings } = await import('#operations/procedures/recovery/findings.js');
      const { parseListedDevices, planRelease, requireConfirmed } =
        await import('#operations/procedures/recovery/release.js');
      const findings = await collectFindings(connected.connection, keptReceipts(flags, session));
      requireConfirmed(findings, confirm);
      for (const name of devices)
        await confirmPrefix(flags, session, name, selectDevice(findings.devices, name));
      const named = devices.map((name) => selectDevice(findings.devices, name));
      if (list !== undefined) {
        const text = await readWrittenFile(flags, session, list, fileKinds.configuration);
        named.push(...parseListedDevices(list, text, findings));
      }
      const plan = planRelease(findings, all ? null : named, flags.reason, flags.waiveUncompared);
      const says = plan.skipped.map(({ name, why }) => ['not released', `${name}: ${why}`] as const);
      if (flags.dryRun === true)
        await printDryRun(
          flags,
          session,
          connected,
          plan.orders.map((order, i) => ({ order, says: i === 0 ? says : [] })),
        );
      else await release(flags, session, connected, findings, plan);
    });
  },
);
