/** `taactl client register --url` and `set-url`: set up audits by token, for TSAs that run neither the agent nor the SDK. */

import type { AuditPolicy } from '#state-machine/model.js';
import type { Order } from '#state-machine/orders/index.js';
import { isTsaUrl, MAX_TOKENS, MAX_URL_LENGTH } from '#state-machine/token-audits/policy.js';
import { bytesOf } from '#base/bytes.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { usageError } from '#operations/cluster-client/errors.js';
import { formatIdentity, isIdentityName } from '#evidence/identity.js';
import { encodeUnits, MAX_UNITS } from '#evidence/moment/units.js';
import { JUDGED_KEYS, unjudgedKey } from '#evidence/token/algorithms.js';
import { requiredString } from '../../../shared/options.js';
import { command, withDryRun } from '../../cli/options.js';
import { deviceId, type GlobalFlags, type Session } from '../../cli/settings.js';
import { submitOrder } from '../../order/submit.js';
import { readUnitFile } from '#operations/operator/units.js';

/** The URL in the form that the cluster keeps. It is not repeated in errors, because it may contain a password. @throws CliError */
function tsaUrl(written: string): string {
  const url = URL.canParse(written.trim()) ? new URL(written.trim()) : null;
  if (url !== null && url.username + url.password !== '')
    throw usageError(
      'the URL must not contain a name or password, because the cluster keeps it for ever; put them into a file on each node (tsaAccess in taad.yaml)',
    );
  if (url !== null && isTsaUrl(url.href)) return url.href;
  throw usageError(
    `the URL must begin with http:// or https://, have no #fragment, and at most ${MAX_URL_LENGTH} characters, e.g. https://tsa.example.jp/tsa`,
  );
}

/** @throws CliError */
export function maxTokensIn(what: string, value: unknown): number {
  const count = Number(String(value).normalize('NFKC'));
  if (Number.isInteger(count) && count >= 1 && count <= MAX_TOKENS) return count;
  throw usageError(
    `${what} is the most tokens that one audit may take, a whole number from 1 to ${MAX_TOKENS}`,
  );
}

interface RegisterFlags extends GlobalFlags {
  readonly subscriber: string;
  readonly name?: string | undefined;
  readonly unit?: readonly string[] | undefined;
}

/** Gives two orders: the registration, and then the units. */
export async function registerByUrl(
  flags: RegisterFlags,
  session: Session,
  written: string,
  terms: { readonly policy: Partial<AuditPolicy>; readonly maxTokens?: number | undefined },
): Promise<void> {
  const { subscriber, name = '', unit = [] } = flags;
  const url = tsaUrl(written);
  if (!isIdentityName(name))
    throw usageError(
      'give --name NAME: up to 64 of a–z, 0–9, ".", "_" and "-", with a letter or digit at each end',
    );
  const certificates = unit.flatMap(auditableCertificates);
  if (certificates.length === 0 || certificates.length > MAX_UNITS)
    throw usageError(
      `give --unit FILE with the certificate that signs the TSA's tokens, at most ${MAX_UNITS}`,
    );
  const { detailsOf, signAndSubmit } = await import('#operations/operator/submit-order.js');
  const { lookUpDevice } = await import('#operations/cluster-client/device-lookup.js');
  const identityIn = ({ connection }: ClusterAccess): string =>
    formatIdentity({ clusterId: connection.cluster, role: 'client', name });
  const registration = (connected: ClusterAccess): Promise<Order> =>
    Promise.resolve({
      command: 'registerTokenClient',
      subscriber,
      identity: identityIn(connected),
      url,
      ...terms,
    });
  const outcome = { isRegistered: false };
  await submitOrder(flags, session, registration, {
    extraFields: [['url', url]],
    fetchResults: async (connected) => {
      outcome.isRegistered = true;
      const { device } = await lookUpDevice(connected, identityIn(connected));
      const body = detailsOf(encodeUnits(certificates));
      const order = { command: 'registerUnits', device, replaces: null, details: body.hash } as const;
      try {
        const { leaf } = await signAndSubmit(connected.connection, connected.credentials.person, order, body);
        return { units: `${certificates.length}, in leaf ${leaf}` };
      } catch (error) {
        session.stderr.write(`taactl: ${name} is registered as ${device}, but ${needsUnits(name, unit)}\n`);
        throw error;
      }
    },
  });
  if (!outcome.isRegistered && flags.dryRun !== true)
    session.stderr.write(`taactl: once the registration is approved, ${needsUnits(name, unit)}\n`);
}

const needsUnits = (name: string, files: readonly string[]): string =>
  `its audits begin only after: taactl client add-unit ${name} ${files.join(' ')}`;

function auditableCertificates(file: string): readonly Uint8Array[] {
  return readUnitFile(file).units.map(({ der, spki }) => {
    const algorithm = unjudgedKey(spki);
    if (algorithm === null) return der;
    throw usageError(
      `${file} has a key of the type ${algorithm}, whose tokens cannot pass an audit; that needs ${JUDGED_KEYS}`,
    );
  });
}

export const setUrlCommand = command(
  'set-url <device> <url>',
  {
    summary: 'Change the URL of a TSA that is audited by token',
    examples: ['taactl client set-url tsa-2 https://tsa.example.jp/tsr'],
  },
  (sub) =>
    withDryRun(sub)
      .positional('device', deviceId)
      .positional('url', requiredString("URL of the TSA's RFC 3161 service")),
  async (flags, session) => {
    const url = tsaUrl(flags.url);
    const { detailsOf } = await import('#operations/operator/submit-order.js');
    const body = detailsOf(bytesOf(url));
    const order = { command: 'setTokenUrl', device: flags.device, details: body.hash } as const;
    await submitOrder(flags, session, order, { details: body, extraFields: [['url', url]] });
  },
);
