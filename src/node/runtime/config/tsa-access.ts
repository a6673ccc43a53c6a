/** The section `tsaAccess` of the configuration: the credentials that this node presents to a TSA, and the CA that it trusts. They never enter the log. */

import { isTsaUrl } from '#state-machine/token-audits/policy.js';
import { isOid } from '#base/der.js';
import { ANCHOR_PACES_H } from '../../core/anchor-schedule.js';
import { MAX_SPACING_S } from '../../core/token-audits/measurement.js';
import type { RequestProfile } from '../../core/token-audits/transport.js';
import { NS_PER_S } from '#base/time/types.js';
import type { Section } from '#platform/program/config-section.js';

/** All values but the URL and the profile are paths of files. */
export interface TsaAccess {
  /** Normalised. The files are used for exactly this URL, so an order that names another one cannot obtain them. */
  readonly url: string;
  /** Two lines, name and password, for HTTP Basic authentication. */
  readonly accountFile: string | null;
  /** Roots that are trusted beside the public ones. */
  readonly ca: string | null;
  /** The TLS client certificate with its chain; a PKCS#12 file if there is no `clientKey`. */
  readonly clientCertificate: string | null;
  readonly clientKey: string | null;
  /** The passphrase of the key or of the PKCS#12 file. */
  readonly passphraseFile: string | null;
  /** Lines of the form `Name: value`, such as an API key. */
  readonly headerFile?: string | null;
  readonly profile?: RequestProfile;
}

export function readTsaAccess(root: Section): readonly TsaAccess[] {
  const entries: TsaAccess[] = [];
  for (const section of root.has('tsaAccess') ? root.list('tsaAccess') : []) {
    const entry = readEntry(section);
    if (entries.some(({ url }) => url === entry.url))
      throw section.error('url', 'is named twice', 'merge the two entries');
    entries.push(entry);
  }
  return entries;
}

function readEntry(section: Section): TsaAccess {
  section.allow([
    'url',
    'accountFile',
    'ca',
    'clientCertificate',
    'clientKey',
    'passphraseFile',
    'headerFile',
    'hash',
    'policy',
    'spacingSeconds',
    'anchorHours',
  ]);
  const written = section.text('url');
  const url = URL.canParse(written) ? new URL(written).href : '';
  // The value is not repeated in the message, because it may contain a password.
  if (!isTsaUrl(url))
    throw section.error(
      'url',
      'is not an http or https URL without a password',
      'write it as "taactl client show" does, and put the password into accountFile',
    );
  for (const key of ['clientKey', 'passphraseFile'])
    if (section.has(key) && !section.has('clientCertificate'))
      throw section.error(key, 'needs a certificate', 'add "clientCertificate: FILE"');
  for (const key of ['ca', 'clientCertificate'])
    if (section.has(key) && !url.startsWith('https:'))
      throw section.error(key, 'has no effect without TLS', 'use the https URL of the TSA');
  const path = (key: string): string | null => (section.has(key) ? section.path(key) : null);
  return {
    url,
    accountFile: path('accountFile'),
    ca: path('ca'),
    clientCertificate: path('clientCertificate'),
    clientKey: path('clientKey'),
    passphraseFile: path('passphraseFile'),
    headerFile: path('headerFile'),
    profile: readProfile(section),
  };
}

function readProfile(section: Section): RequestProfile {
  const written = (section.optionalText('hash') ?? 'sha256').toLowerCase().replace('-', '');
  const hash = (['sha256', 'sha384', 'sha512'] as const).find((name) => name === written);
  if (hash === undefined) throw section.error('hash', 'is not supported', 'write sha256, sha384 or sha512');
  const policy = section.optionalText('policy') ?? undefined;
  if (policy !== undefined && !isOid(policy))
    throw section.error('policy', 'is not an object identifier', 'write numbers and dots, such as 2.999.1.2');
  const spacing = BigInt(section.seconds('spacingSeconds', 0, MAX_SPACING_S, 0)) * NS_PER_S;
  return { hash, policy, spacing, ...(section.has('anchorHours') && { anchorHours: readPace(section) }) };
}

function readPace(section: Section): number {
  const hours = section.integer('anchorHours', ANCHOR_PACES_H[0], Math.max(...ANCHOR_PACES_H));
  if (ANCHOR_PACES_H.some((pace) => pace === hours)) return hours;
  throw section.error(
    'anchorHours',
    'would take this service out of step with the others',
    'write 6, 12 or 24',
  );
}
