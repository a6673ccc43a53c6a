/** Parses and prints doubts for `taactl doubt`, `key compromise` and `register incident`. */

import type {
  CertificatesInDoubt,
  CertificatesOfDevice,
} from '#operations/auditor/evidence/certificates-in-doubt.js';
import { hexOf } from '#base/bytes.js';
import { readInstant } from '#platform/files/written-instant.js';
import type { LeapTable } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';
import { isOpenEnded, isWithdrawn, OPEN_END, type Doubt, type DoubtPeriod } from '#evidence/doubts/doubt.js';
import { parseArgument } from '../../cli/durations.js';
import { renderTable } from '../../../shared/output/table.js';

/**
 * Parses either end of a period, with the leap-second table that verifiers will use.
 * @throws CliError usage
 */
export const parsePeriodBound = (flag: string, text: string, leap: LeapTable): TaiNs =>
  parseArgument(flag, () => readInstant(text, leap));

/** The end of a period, as `--until` takes it. */
export const parseEnd = (text: string, leap: LeapTable): TaiNs =>
  text.trim().toLowerCase() === 'open' ? OPEN_END : parsePeriodBound('--until', text, leap);

export const formatEnd = (until: TaiNs, leap: LeapTable): string =>
  isOpenEnded({ until }) ? 'open' : formatUtc(until, leap);

const periodJson = ({ since, until }: DoubtPeriod, leap: LeapTable) => ({
  since: since === null ? null : formatUtc(since, leap),
  until: formatUtc(until, leap),
  ...(isOpenEnded({ until }) && { openEnded: true }),
});

export const doubtJson = ({ amendment, ...doubt }: Doubt, leap: LeapTable) => ({
  doubt: String(doubt.id),
  cause: doubt.cause,
  devices: doubt.devices,
  node: doubt.node,
  keySha256: doubt.key === null ? null : hexOf(doubt.key),
  ...periodJson(doubt, leap),
  reported: formatUtc(doubt.reported, leap),
  amendment: amendment && {
    kind: amendment.kind,
    time: formatUtc(amendment.time, leap),
    leaf: String(amendment.leaf),
    original: periodJson(amendment.original, leap),
  },
});

export const certificatesJson = (found: CertificatesInDoubt | null, leap: LeapTable) => ({
  certificatesInDoubt: found?.devices.map((each) => ({ ...each })) ?? null,
  certificatesListedSince: found?.listedSince == null ? null : formatUtc(found.listedSince, leap),
});

function stolenTokensText(isRecording: boolean | null): string {
  if (isRecording === true)
    return 'The stolen key records its tokens, so those that are on record keep their answer. Any other token of this key gets no Yes.';
  return `Every token of the stolen key is in doubt${isRecording === null ? ' unless it is on record' : ''}, whatever its date, because a thief can write any date.`;
}

/**
 * What the table of certificates leaves out: tokens, and audits that were not read.
 * @param isRecording see `isStolenUnitRecording`
 */
export function scopeFields(
  doubts: readonly Doubt[],
  found: CertificatesInDoubt | null,
  leap: LeapTable,
  isRecording: boolean | null,
): readonly (readonly [string, string])[] {
  const causes = new Set(doubts.filter((doubt) => !isWithdrawn(doubt)).map(({ cause }) => cause));
  const fields: [string, string][] = [];
  if (causes.has('unitKey')) fields.push(['tokens', stolenTokensText(isRecording)]);
  if (causes.has('wrongTime')) {
    const spared = doubts.some(({ measured }) => measured !== undefined) ? ', unless it is confirmed' : '';
    fields.push([
      'tokens',
      `Every token of the device that claims a time in the period is in doubt${spared}.`,
    ]);
  }
  if (found?.listedSince != null)
    fields.push([
      'NOT LISTED',
      `Audits before ${formatUtc(found.listedSince, leap)} were not read. taactl doubt show NUMBER --all lists them too.`,
    ]);
  return fields;
}

/** Empty if no certificate is in doubt, or none could be listed. */
export const certificatesTables = (found: CertificatesInDoubt | null): readonly string[] =>
  found === null || found.devices.length === 0 ? [] : [certificatesTable(found)];

const certificatesTable = ({ devices, names }: CertificatesInDoubt): string =>
  renderTable<CertificatesOfDevice>(
    [
      { title: 'TSA', value: ({ device }) => names.get(device) ?? '-' },
      { title: 'id', value: ({ device }) => device },
      { title: 'certificates', value: ({ audits }) => String(audits.length), right: true },
      { title: 'audits', value: ({ audits }) => `${audits[0] ?? ''} to ${audits.at(-1) ?? ''}` },
    ],
    devices,
  );
