/** `taactl expiry`: lists everything that will expire or reach a cap, exports X.509 certificates for renewal, and uploads the renewed ones. */

import { shellQuote } from '#base/safe-text.js';
import { urgencies, urgencyOf, type Expiry } from '#state-machine/expiry/expiry.js';
import {
  capNamed,
  dateOf,
  lineBelowList,
  warningsOf,
  type ExpiryWarning,
} from '#state-machine/expiry/texts.js';
import { hexOf } from '#base/bytes.js';
import { posixLabel } from '#base/calendar.js';
import { subjectOf } from '#platform/files/certificate-chain.js';
import { exitCodes } from '#operations/cluster-client/errors.js';
import { someNames } from '#operations/operator/doctor/tsa-names.js';
import { refuseExisting, writeTogether } from '#operations/operator/new-files.js';
import type { HolderCertificate } from '#operations/operator/renewal/certificates.js';
import { fetchFreshExpiries } from '#operations/operator/renewal/list.js';
import { encodePem } from '#platform/pki/pem.js';
import { daysLeft } from '#evidence/certificate-expiry.js';
import { expandWildcards } from '#platform/files/wildcards.js';
import { flag, optionalString, requiredString } from '../../../shared/options.js';
import { renderFields, renderTable } from '../../../shared/output/table.js';
import { command, named } from '../../cli/options.js';
import {
  print,
  printAnswer,
  printFields,
  withConnection,
  type GlobalFlags,
  type Session,
} from '../../cli/settings.js';

function entryJson(entry: Expiry, now: number) {
  const { kind, name, device, source, key, used, limit } = entry;
  const until = source === 'none' ? 0 : entry.until;
  const label = (time: number): string | null => (time === 0 ? null : posixLabel(time));
  const isCount = kind === 'cap' || kind === 'approvers';
  const isSuperseded = entry.hasSuccessor && until < now;
  return {
    kind,
    name,
    device: device || null,
    state: source === 'none' ? 'unknown' : isSuperseded ? 'superseded' : urgencyOf(entry, now),
    until: label(until),
    daysLeft: until === 0 ? null : daysLeft(until, now),
    renewedUntil: label(entry.renewedUntil),
    key: hexOf(key) || null,
    keySince: label(entry.keySince),
    used: isCount ? used : null,
    limit: isCount ? limit : null,
  };
}

const day = (label: string | null): string => label?.slice(0, 10) ?? '-';

const NOTHING_DUE = 'Nothing with a known end is due for renewal';

/** The most urgent warning, or else the next end. */
function openingOf(due: readonly ExpiryWarning[], entries: readonly ReturnType<typeof entryJson>[]): string {
  const [worst] = due.toSorted((a, b) => urgencies.indexOf(b.urgency) - urgencies.indexOf(a.urgency));
  if (worst !== undefined) {
    const count = due.length === 1 ? '' : `; ${due.length} warnings follow the table`;
    return `${worst.problem.en.replace(/^./, (first) => first.toUpperCase())}${count}.`;
  }
  const unknown = entries.filter(({ state }) => state === 'unknown').map(({ name }) => name);
  if (unknown.length > 0) return `${NOTHING_DUE}, but no end is known for ${someNames(unknown)}.`;
  const [next] = entries
    .flatMap(({ state, until }) => (state === 'ok' && until !== null ? [until] : []))
    .sort();
  return next === undefined ? `${NOTHING_DUE}.` : `${NOTHING_DUE}; the next end is on ${day(next)}.`;
}

async function list(flags: GlobalFlags, session: Session): Promise<void> {
  const expiries = await withConnection(flags, session, ({ connection }) => fetchFreshExpiries(connection));
  const now = Date.now() / 1000;
  const entries = expiries.map((entry) => entryJson(entry, now));
  const due = warningsOf(expiries, now);
  const warnings = due.map(lineBelowList);
  const rest = (): string => {
    const shown = entries.filter(
      ({ kind, state }) => flags.output === 'wide' || kind !== 'cap' || state !== 'ok',
    );
    const table = renderTable<(typeof entries)[number]>(
      [
        { title: 'kind', value: ({ kind }) => kind },
        { title: 'name', value: ({ kind, name }) => (kind === 'cap' ? capNamed(name).title.en : name) },
        {
          title: 'ends or used',
          value: ({ until, used, limit }) => (used === null ? day(until) : `${used} of ${limit}`),
        },
        { title: 'days', detail: true, value: (entry) => String(entry.daysLeft ?? '-'), right: true },
        { title: 'key since', detail: true, value: ({ keySince }) => day(keySince) },
        {
          title: 'state',
          value: ({ state, renewedUntil }) =>
            renewedUntil === null ? state : `${state}, renewal not fetched`,
        },
      ],
      shown,
    );
    const roomy = entries.length - shown.length;
    const lines = [
      ...(roomy === 0 ? [] : [`${roomy} limits, such as the number of TSAs, have room; -o wide lists them.`]),
      ...(warnings.length === 0 ? [`${NOTHING_DUE}.`] : warnings),
    ];
    return `${table}\n${lines.join('\n')}\n`;
  };
  printAnswer(session, flags, { entries, warnings }, { opening: () => openingOf(due, entries), rest });
}

function writeCertificates(file: string, holders: readonly HolderCertificate[]): void {
  const blocks = holders.map(
    ({ label, certificate }) =>
      `${label}, until ${dateOf(certificate.notAfter)}\n${encodePem('CERTIFICATE', certificate.der)}`,
  );
  writeTogether([{ file, contents: blocks.join('') }]);
}

async function exportHolder(
  holder: string,
  file: string,
  flags: GlobalFlags,
  session: Session,
): Promise<void> {
  const { fetchCertificatesOf } = await import('#operations/operator/renewal/transfer.js');
  const found = await withConnection(flags, session, ({ connection }) =>
    fetchCertificatesOf(connection, holder),
  );
  writeCertificates(file, found);
  const until = posixLabel(Math.min(...found.map(({ certificate }) => certificate.notAfter)));
  printFields(session, flags, { holder, until, file });
}

const exportCommand = command(
  'export',
  {
    summary: 'Export the certificates that are due for renewal into one file',
    details:
      'These are the certificates that end before next year\'s renewal. Take the file to "taactl ca renew".',
    examples: [
      'taactl expiry export --out expiring.pem',
      'taactl expiry export --holder client/tsa-1 --out tls-renewed.crt',
    ],
  },
  (sub) =>
    sub
      .option('out', requiredString('new file for the certificates, which are not secret'))
      .option('all', flag('also export certificates that last longer, to move to another root'))
      .option(
        'holder',
        optionalString('export only the newest certificate of this holder, who has missed a renewal'),
      ),
  async (flags, session) => {
    refuseExisting([flags.out]);
    if (flags.holder !== undefined) return exportHolder(flags.holder, flags.out, flags, session);
    const { exportCertificates } = await import('#operations/operator/renewal/transfer.js');
    const { holders, root, missing } = await withConnection(flags, session, ({ connection }) =>
      exportCertificates(connection, flags.all),
    );
    const file = holders.length === 0 ? null : flags.out;
    if (file !== null) writeCertificates(file, holders);
    const subject = root === undefined ? null : subjectOf(root.der);
    const authority = `--authority CA_DIR --authority-passphrase-file CA_PASSPHRASE_FILE${subject === null ? ' --until-root-ends' : ''}`;
    const next = `taactl ca renew ${shellQuote(flags.out)} --genesis GENESIS_FILE ${authority} --out renewed-${dateOf(Date.now() / 1000)}`;
    print(
      session,
      flags,
      { file, certificates: holders.map(({ label }) => label), root: subject, missing },
      () => {
        const fields = renderFields([
          [
            'certificates',
            file === null
              ? 'none ends before next year’s visit, so no file was written'
              : `${holders.length} in ${file}`,
          ],
          ...(missing.length === 0
            ? []
            : [
                [
                  'not on record',
                  `${missing.join(', ')}; upload their present certificates, and export again`,
                ] as const,
              ]),
          ...(file === null || flags.all
            ? []
            : [['root', subject ?? 'none lasts long enough; plan a new cluster'] as const]),
        ]);
        return file === null ? fields : `${fields}\nOn the machine of the root: ${next}\n`;
      },
    );
  },
);

const upload = command(
  'upload <files..>',
  {
    summary: 'Upload renewed certificates, so that their holders can fetch them',
    details: 'It also gives the orders that put renewed issuing certificates in force.',
    examples: ['taactl expiry upload renewed'],
  },
  (sub) =>
    sub.positional('files', {
      ...requiredString('the directory of taactl ca renew, or certificates'),
      array: true,
    }),
  async (flags, session) => {
    const { readHolderCertificates } = await import('#operations/operator/renewal/certificates.js');
    const { uploadCertificates } = await import('#operations/operator/renewal/transfer.js');
    const holders = readHolderCertificates(expandWildcards(flags.files));
    const results = await withConnection(flags, session, (connected) =>
      uploadCertificates(connected, holders),
    );
    const open = results.filter(({ outcome }) => outcome !== 'accepted');
    const unextended = results.filter(({ extendsNothing }) => extendsNothing).length;
    if (open.length > 0)
      session.exitCode = open.some(({ outcome }) => outcome === 'refused')
        ? exitCodes.failed
        : exitCodes.waiting;
    print(session, flags, { results: results.map((result) => ({ ...result })) }, () =>
      [
        `${results.length - open.length} of ${results.length} certificates are on record\n`,
        unextended === 0
          ? ''
          : `${unextended} of ${results.length} extend nothing: those in use last as long. If this was the file of taactl expiry export, upload the directory of taactl ca renew instead\n`,
        ...open.map(
          ({ holder, outcome, detail }) =>
            `${holder} ${outcome === 'waiting' ? 'waits for approval' : 'was refused'}: ${detail}\n`,
        ),
      ].join(''),
    );
  },
);

export const expiryCommands = named('expiry', (cli, session) =>
  command<GlobalFlags>(
    'expiry',
    {
      summary: 'List what expires or fills up, and renew certificates',
      details:
        'Certificates are renewed in three steps: export those that end soon, renew them on the machine that holds the root key, and upload the new ones.',
      examples: [
        'taactl expiry',
        'taactl expiry export --out expiring.pem',
        'taactl ca renew expiring.pem --authority ca --authority-passphrase-file root.pass --genesis genesis --out renewed',
        'taactl expiry upload renewed',
      ],
    },
    (sub) => {
      for (const subcommand of [exportCommand, upload]) subcommand(sub, session);
      return sub;
    },
    list,
  )(cli, session),
);
