/** `taactl archive renew`: makes or renews the evidence records of an archive or of a single file, and notes the next renewal in the register. */

import { basename, resolve } from 'node:path';
import {
  dayLabel,
  nextRenewalOf,
  type ProtectedData,
  type RenewalOptions,
  type RenewedRecord,
} from '#operations/auditor/archive/evidence.js';
import { renewArchive, type ArchiveRenewal } from '#operations/auditor/archive/renew.js';
import { readSingleFile, renewSingleFile } from '#operations/auditor/archive/single-file.js';
import { isTsaUrl } from '#state-machine/token-audits/policy.js';
import { TsaClient } from '#node/runtime/tsa/client.js';
import { readingOnce } from '#node/runtime/tsa/credentials.js';
import { usageError } from '#operations/cluster-client/errors.js';
import { fetchRenewalEntry, orderNextRenewal } from '#operations/operator/register/renewal.js';
import { NS_PER_S } from '#base/time/types.js';
import { encodeEvidenceRecord, recordHashes } from '#evidence/renewal/evidence-record.js';
import { optionalString, requiredString } from '../../../shared/options.js';
import { replaceFile, requireWritable } from '../../../shared/output/output.js';
import { renderFields } from '../../../shared/output/table.js';
import { parseDuration } from '../../cli/durations.js';
import { progressOf } from '../../cli/progress.js';
import { command } from '../../cli/options.js';
import { print, warnerOf, withConnection, type Session } from '../../cli/settings.js';
import { noteWaiting } from '../../order/waiting.js';
import { documentMaker } from '../register/entry-options.js';
import {
  fileOptions,
  posixNow,
  readRoots,
  recordJson,
  recordText,
  target,
  trustedGenesisOf,
  type TargetFlags,
} from './shared.js';

const TIMEOUT_MS = 60_000;

const kinds = {
  initial: 'first time-stamp',
  timeStamp: 'time-stamp renewal',
  hashTree: 'hash-tree renewal',
} as const;

export const renewCommand = command(
  'renew <target>',
  {
    summary: 'Time-stamp an archive or a file, or renew its evidence records (RFC 4998)',
    details: 'Renew them before certificates expire or algorithms become weak.',
    examples: [
      'taactl archive renew /mnt/archive --tsa https://tsa.example.jp/tsr --tsa-roots roots.pem',
      'taactl archive renew /mnt/archive --tsa https://tsa.example.jp/tsr --tsa-roots roots.pem --every 30d',
    ],
    readsGenesis: true,
  },
  (sub) =>
    sub
      .positional('target', target)
      .option('tsa', requiredString('URL of an RFC 3161 service that this cluster does not audit'))
      .option('tsa-roots', requiredString('root certificates of this service and of all earlier ones (PEM)'))
      .option('hash', {
        choices: recordHashes,
        describe:
          "hash algorithm; default: sha512 for a new record, otherwise the record's own. A stronger one causes a hash-tree renewal",
      })
      .option('entry', {
        type: 'number',
        describe: 'entry of the register (record-keeping) whose due date becomes that of the next renewal',
      })
      .option(
        'every',
        optionalString(
          'for a daily timer: time-stamp a new export only this often, e.g. 30d, and renew only the records that are due',
        ),
      )
      .options(fileOptions)
      .option('tsa-account-file', optionalString('file with name and password at the service, on two lines'))
      .option('tsa-ca', optionalString('private CA of its https server (PEM)'))
      .option('tsa-cert', optionalString('TLS client certificate for the service (PEM, or PKCS#12)'))
      .option('tsa-key', optionalString('private key of --tsa-cert, if that is PEM'))
      .option('tsa-passphrase-file', optionalString('file with the passphrase of that key')),
  async (flags, session) => {
    const url = URL.canParse(flags.tsa) ? new URL(flags.tsa).href : '';
    if (!isTsaUrl(url))
      throw usageError(
        '--tsa is an http or https URL without a password; put the password into --tsa-account-file',
      );
    const access = {
      url,
      accountFile: flags.tsaAccountFile ?? null,
      ca: flags.tsaCa ?? null,
      clientCertificate: flags.tsaCert ?? null,
      clientKey: flags.tsaKey ?? null,
      passphraseFile: flags.tsaPassphraseFile ?? null,
    };
    const client = new TsaClient([readingOnce(access)], session.environment);
    const options = {
      roots: readRoots(flags.tsaRoots),
      hash: flags.hash,
      request: (der: Uint8Array) => client.request(url, der, TIMEOUT_MS),
    };
    const single = readSingleFile(flags);
    const everyS =
      flags.every === undefined ? undefined : Number(parseDuration('--every', flags.every) / NS_PER_S);
    if (single !== null && everyS !== undefined)
      throw usageError('--every is for an archive, not for a single file');
    const { entry } = flags;
    // A wrong entry is found before a time-stamp is paid for.
    if (entry !== undefined)
      await withConnection(flags, session, (connected) => fetchRenewalEntry(connected, entry));
    const renewal =
      single === null
        ? await renewArchive(
            flags.target,
            {
              ...options,
              everyS,
              trusted: trustedGenesisOf(flags, session),
              progress: progressOf(session, 'leaves read'),
            },
            posixNow,
          )
        : { renewed: [await renewFile(single, { ...options, now: posixNow() })], kept: [] };
    await finish(flags, session, renewal);
  },
);

async function renewFile(data: ProtectedData, options: RenewalOptions): Promise<RenewedRecord> {
  requireWritable('--record', data.file);
  const renewed = await renewSingleFile(data, options);
  await replaceFile(data.file, encodeEvidenceRecord(renewed.record), 0o644);
  return renewed;
}

async function finish(
  flags: TargetFlags & { readonly entry?: number | undefined },
  session: Session,
  { renewed, kept }: ArchiveRenewal,
): Promise<void> {
  const { entry } = flags;
  const warn = warnerOf(session);
  const due = nextRenewalOf([...renewed, ...kept.map((verified) => ({ verified }))]) ?? posixNow();
  if (due <= posixNow())
    warn('the certificate of this service ends within 90 days; renew again with one that lasts longer');
  for (const { file } of renewed.filter(({ verified }) => verified.hasLapsed))
    warn(`${file} was renewed only after a certificate had ended, so it no longer proves its first date`);
  const committed =
    entry === undefined
      ? null
      : await withConnection(flags, session, async (connected) =>
          orderNextRenewal(
            connected,
            entry,
            basename(resolve(flags.target)),
            due,
            await documentMaker(flags, session),
          ),
        ).catch((error: unknown) => {
          warn(
            `the renewal is stored, but not noted; run taactl register change ${entry} --due ${dayLabel(due)}`,
          );
          throw error;
        });
  const waiting = committed && noteWaiting(committed, session);
  const document = {
    evidenceRecords: renewed.map(({ file, kind, verified }) => ({
      renewal: kind,
      ...recordJson(file, verified),
    })),
    nextRenewal: dayLabel(due),
    entry: entry ?? null,
    ...waiting?.json,
  };
  print(session, flags, document, () =>
    renderFields([
      ...renewed.map(({ file, kind, verified }) => [kinds[kind], recordText(file, verified)] as const),
      ...(kept.length === 0 ? [] : [['not due', `${kept.length} of the evidence records`] as const]),
      ['next renewal', `due on ${dayLabel(due)}`],
      ['register', entry === undefined ? 'not noted; give --entry NUMBER to be reminded' : `entry ${entry}`],
      ...(waiting?.fields ?? []),
    ]),
  );
}
