/** `taactl coverage`: evidence with which anybody can check the tokens of a TSA, without an account. */

import type { CommandHelp } from '../../../shared/help/description.js';
import type { VerifiedDay } from '#operations/auditor/coverage/verify.js';
import { fetchClients } from '#operations/cluster-client/answers.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { lookUpDevice, nameOf } from '#operations/cluster-client/device-lookup.js';
import { exitCodes, notFoundError } from '#operations/cluster-client/errors.js';
import type { Log } from '#operations/cluster-client/log/log.js';
import { genesisHashOption, requireNamedGenesis } from '../../cli/named-taa.js';
import { MINUTE } from '#base/time/types.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import { dayOf, formatDay } from '#evidence/coverage/statement.js';
import { optionalString } from '../../../shared/options.js';
import { renderTable } from '../../../shared/output/table.js';
import { progressOf } from '../../cli/progress.js';
import { command, group, reason, withDryRun } from '../../cli/options.js';
import { periodOf, periodOptions } from '../../cli/period.js';
import {
  deviceId,
  print,
  warnerOf,
  withConnection,
  type GlobalFlags,
  type Session,
} from '../../cli/settings.js';
import { confirm } from '../../order/confirm.js';
import { submitOrder } from '../../order/submit.js';
import { publishCommand } from './publish.js';

const consequences = {
  public: [
    ['becomes public', 'the name, id and unit certificates of the device, and which devices share a unit'],
    ['', 'that it is audited by this TAA: an index lists every published TSA'],
    ['', 'every gap in which its tokens get no Yes, from today on, without the reason'],
    ['', 'all its doubts, past and future: stolen keys and wrong times, with their periods'],
    ['', 'for each day, whether its clock was found more than 1, 10, 100, 500 or 1,000 ms off'],
    ['stays private', 'exact offsets, audits, reasons for stops, and names of people'],
    ['next', 'enable every device that shares a unit with it, and run taactl coverage publish by a timer'],
  ],
  private: [['next', 'taactl coverage publish removes its files; copies that people hold stay readable']],
} as const;

/** A statement covers a shared unit only if every TSA with that unit has opted in, also one that is retired. */
async function confirmLossOfPartners(
  flags: GlobalFlags & { readonly device: string },
  session: Session,
  connected: ClusterAccess,
): Promise<void> {
  const client = await lookUpDevice(connected, flags.device);
  if (client.group.length === 0) return;
  const { coverageChoices } = await import('#operations/auditor/coverage/records.js');
  const { openLog } = await import('#operations/cluster-client/log/open-log.js');
  const choices = await coverageChoices(openLog(connected.connection));
  const partners = (await fetchClients(connected.connection)).filter(
    ({ device, retired }) => client.group.includes(device) && !retired && choices.get(device)?.isPublic,
  );
  if (partners.length === 0 || choices.get(client.device)?.isPublic !== true) return;
  const name = nameOf(client);
  warnerOf(session)(
    `${name} shares a unit with ${partners.map(nameOf).join(', ')}, whose new tokens and those of the last three days will get no Yes from the public evidence. If ${name} is switched off for good, avoid that: run taactl client remove-unit ${name} SHA256, and give this order four days later`,
  );
  await confirm(flags, session, 'End the publication all the same?');
}

const choiceCommand = (name: string, help: CommandHelp, choice: keyof typeof consequences) =>
  command(
    `${name} <device>`,
    help,
    (sub) => withDryRun(sub).positional('device', deviceId).option('reason', reason),
    (flags, session) =>
      submitOrder(
        flags,
        session,
        { command: 'setCoverage', device: flags.device, choice, reason: flags.reason },
        {
          extraFields: async (connected) => {
            if (choice === 'private') await confirmLossOfPartners(flags, session, connected);
            return consequences[choice];
          },
        },
      ),
  );

const verify = command(
  'verify',
  {
    summary: 'Verify the recorded coverage statements against the log',
    examples: ['taactl coverage verify --genesis genesis --since 2026-11'],
    readsGenesis: true,
  },
  (sub) =>
    periodOptions(sub)
      .option(
        'data-dir',
        optionalString('read an archive, a backup or a copied data directory instead of a node'),
      )
      .option('genesis-hash', genesisHashOption),
  async (flags, session) => {
    const { verifyCoverage } = await import('#operations/auditor/coverage/verify.js');
    const { openLog } = await import('#operations/cluster-client/log/open-log.js');
    const { withDirectoryLog } = await import('#operations/auditor/offline/log.js');
    const { from, to } = periodOf(flags);
    // A day of UTC ends some seconds into the next day of TAI.
    const range = { first: dayOf(from ?? 0n), last: to === null ? Infinity : dayOf(to - MINUTE) };
    const { genesis } = requireNamedGenesis(flags, session);
    const days: VerifiedDay[] = [];
    const read = async (log: Log): Promise<void> => {
      for await (const day of verifyCoverage(
        log,
        trustOfGenesis(genesis),
        range,
        progressOf(session, 'leaves verified'),
      ))
        days.push(day);
    };
    if (flags.dataDir !== undefined) await withDirectoryLog(flags.dataDir, read);
    else await withConnection(flags, session, ({ connection }) => read(openLog(connection)));
    if (days.length === 0)
      throw notFoundError(
        'the log holds no coverage statements for that period; a day is recorded on the third day after it',
      );
    const rows = days.map((one) => ({
      ...one,
      day: formatDay(one.day),
      leaf: String(one.leaf),
      faults: [...one.faults],
    }));
    print(session, flags, { days: rows }, () =>
      renderTable(
        [
          { title: 'day', value: ({ day }) => day },
          { title: 'leaf', value: ({ leaf }) => leaf, right: true },
          { title: 'statements', value: ({ statements }) => String(statements), right: true },
          { title: 'result', value: ({ faults }) => faults.join('; ') || 'ok' },
        ],
        rows,
      ),
    );
    if (days.some(({ faults }) => faults.length > 0)) session.exitCode = exitCodes.verificationFailed;
  },
);

export const coverageCommands = group(
  'coverage',
  'Publish evidence with which anybody can check the tokens of a TSA',
  [
    choiceCommand(
      'enable',
      {
        summary: 'Make the evidence of a TSA public, including its gaps and doubts',
        examples: ['taactl coverage enable tsa-1 --reason "the subscriber agreed"'],
      },
      'public',
    ),
    choiceCommand(
      'disable',
      {
        summary: 'Stop publishing the evidence of a TSA',
        examples: ['taactl coverage disable tsa-1 --reason "the subscriber asked for it"'],
      },
      'private',
    ),
    publishCommand,
    verify,
  ],
);
