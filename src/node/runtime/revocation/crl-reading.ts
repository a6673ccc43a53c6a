/** Fetches the CRLs of time-stamping units, and looks up whether a unit is revoked. It runs in a worker, because a large CRL would stall consensus. */

import { readFile } from 'node:fs/promises';
import { remembering } from '#base/caches/remember.js';
import { posixLabel, type PosixSeconds } from '#base/calendar.js';
import { messageOf } from '#base/thrown.js';
import {
  crlAddresses,
  readForeignCertificate,
  type ForeignCertificate,
} from '#evidence/validity/certificate.js';
import { readValidationFile } from '#evidence/validity/containers.js';
import { MAX_CRL_BYTES } from '#evidence/validity/crl.js';
import { currentUntil } from '#evidence/validity/revocation.js';
import { StampValidator } from '#evidence/validity/stamp.js';
import { isCompromise, type Revocation } from '#evidence/validity/status.js';
import {
  joinData,
  NO_DATA,
  readValidationData,
  type ValidationData,
} from '#evidence/validity/validation-data.js';
import { oneLine } from '#platform/wire/http/network-errors.js';
import { getPublicFile, parseWebAddress } from '#platform/wire/http/public-file.js';
import type { RevocationConfig } from '../config/revocation.js';

export interface CrlQuestion {
  /** Each unit with the list in which it was registered, because TSAs register their chains. All are DER certificates. */
  readonly units: readonly { readonly certificate: Uint8Array; readonly list: readonly Uint8Array[] }[];
  readonly config: RevocationConfig;
  readonly now: PosixSeconds;
}

export type CrlAnswer =
  | { readonly is: 'revoked'; readonly revocation: Revocation }
  | { readonly is: 'clear' }
  | { readonly is: 'unknown'; readonly why: string };

/** Real certificates name one or two addresses of each kind. */
const MAX_ADDRESSES = 4;
/** The units of one CA follow each other, so few files need be kept. */
const MAX_KEPT_FILES = 8;

export const webAddresses = (addresses: readonly string[]): readonly URL[] =>
  addresses.flatMap((address) => parseWebAddress(address) ?? []).slice(0, MAX_ADDRESSES);

type Download = (url: URL) => Promise<ValidationData | string>;

/** @returns an answer for each unit; never rejects */
export async function readCrls({ units, config, now }: CrlQuestion): Promise<readonly CrlAnswer[]> {
  const trusted = await readIssuers(config.issuers);
  const download = remembering(
    (url: URL) => downloadFile(url, config),
    ({ href }) => href,
    MAX_KEPT_FILES,
  );
  const answers: CrlAnswer[] = [];
  for (const { certificate, list } of units) {
    const unit = readForeignCertificate(certificate) as ForeignCertificate;
    const answer = await askCa(
      unit,
      readValidationData(list),
      typeof trusted === 'string' ? [] : trusted,
      download,
      now,
    );
    const isDueToSetting = answer.is === 'unknown' && typeof trusted === 'string';
    answers.push(isDueToSetting ? { is: 'unknown', why: `${answer.why}; ${trusted}` } : answer);
  }
  return answers;
}

/** @returns the certificates, or why there are none */
async function readIssuers(file: string | null): Promise<readonly ForeignCertificate[] | string> {
  if (file === null) return [];
  try {
    const { certificates } = readValidationFile(await readFile(file));
    return certificates.length > 0 ? certificates : `${file} of revocation.issuers holds no certificate`;
  } catch (error) {
    return `revocation.issuers cannot be read (${messageOf(error)})`;
  }
}

async function downloadFile(
  url: URL,
  { privateAddresses }: RevocationConfig,
): Promise<ValidationData | string> {
  const file = await getPublicFile(url, {
    maxBytes: MAX_CRL_BYTES,
    allowsPrivate: privateAddresses,
    privateSetting: 'revocation.privateAddresses: true',
    variables: process.env,
    userAgent: 'taad',
  });
  return 'failure' in file
    ? `${oneLine(url.href)}: ${file.failure}`
    : readValidationFile(file.bytes ?? new Uint8Array(0));
}

async function askCa(
  unit: ForeignCertificate,
  registered: ValidationData,
  trusted: readonly ForeignCertificate[],
  download: Download,
  now: PosixSeconds,
): Promise<CrlAnswer> {
  const failures: string[] = [];
  let data = registered;
  const add = async (url: URL): Promise<void> => {
    const found = await download(url);
    if (typeof found === 'string') failures.push(found);
    data = joinData(data, typeof found === 'string' ? NO_DATA : found);
  };
  const hasIssuer = (): boolean => new StampValidator(trusted, data).issuersOf(unit).length > 0;
  for (const url of webAddresses(unit.issuerAddresses)) if (!hasIssuer()) await add(url);
  if (!hasIssuer()) {
    const lack = `the certificate of its CA "${oneLine(unit.issuerName.label)}" is missing; add it to the file of revocation.issuers`;
    return { is: 'unknown', why: [lack, ...failures].join('; ') };
  }
  for (const url of webAddresses(crlAddresses(unit))) await add(url);
  const { revocations, reports } = new StampValidator(trusted, data).revocationStateOf(unit);
  const revocation = revocations.find(isCompromise) ?? revocations[0];
  if (revocation !== undefined) return { is: 'revoked', revocation };
  const end = Math.max(...reports.map(currentUntil));
  if (end >= now) return { is: 'clear' };
  if (reports.length > 0) return { is: 'unknown', why: `its CRL ended on ${posixLabel(end)}` };
  const why = failures.length > 0 ? failures.join('; ') : 'the file there is no CRL of its CA that covers it';
  return { is: 'unknown', why };
}
