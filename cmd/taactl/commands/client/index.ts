/** `taactl client …`: manages the audited devices. A command that changes something gives an order, which the user's key signs. */

import type { CommandHelp } from '../../../shared/help/description.js';
import type { Argv } from 'yargs';
import type { Order } from '#state-machine/orders/index.js';
import type { AuditPolicy } from '#state-machine/model.js';
import type { DurNs } from '#base/time/types.js';
import { readNamedFile } from '#platform/files/named-file.js';
import type { Details } from '#operations/operator/submit-order.js';
import { enrolCommand } from './enrol.js';
import { keyCommands } from './keys.js';
import { releaseOpening, stopOpening, type OrderedClient } from './openings.js';
import { historyCommand } from './history.js';
import { ntpKeysCommand } from './ntp-keys.js';
import { listCommand, showCommand } from './list.js';
import { parseDuration } from '../../cli/durations.js';
import { submitOrder } from '../../order/submit.js';
import { unitCommands } from './units.js';
import { requireHarmlessFor } from '#operations/operator/orders/policy-gaps.js';
import { deviceId } from '../../cli/settings.js';
import { command, group, publicReason, type Command, withDryRun } from '../../cli/options.js';
import { usageError } from '#operations/cluster-client/errors.js';
import { flag, requiredString, optionalString, optionalStrings } from '../../../shared/options.js';
import { maxTokensIn, registerByUrl, setUrlCommand } from './token-audits.js';
import { formatIdentity, parseIdentity } from '#evidence/identity.js';
import { tokenLogCommands } from './token-log.js';
import { retireCommand } from './retire.js';

const durationFlags = {
  limit: 'limit',
  interval: 'interval',
  maxDelay: 'max-delay',
  certificateLife: 'certificate-life',
  lease: 'lease',
  voidAfter: 'void-after',
} as const satisfies Record<keyof AuditPolicy, string>;

const register = command(
  'register',
  {
    summary: 'Register a TSA by its key, or by its URL for audits by token',
    examples: [
      'taactl client register --client-cert tsa-1.crt --subscriber acme --limit 500ms',
      'taactl client register --url https://tsa.example.jp/tsr --name tsa-2 --unit unit.crt --subscriber acme',
    ],
  },
  (sub) =>
    withPolicy(withDryRun(sub))
      .option('client-cert', optionalString("PEM file with the TSA's TLS certificate"))
      .option('identity', optionalString('taa://<cluster>/client/<name>, with --public-key'))
      .option('public-key', optionalString("PEM file with the TSA's public key"))
      .option(
        'url',
        optionalString('audit by token: the RFC 3161 service of a TSA that runs no SDK or agent'),
      )
      .option('name', optionalString('with --url: name of the TSA'))
      .option('unit', optionalStrings('with --url: certificate files of its time-stamping units'))
      .conflicts('url', ['client-cert', 'identity', 'public-key', 'details', 'lease'])
      .option('subscriber', requiredString('id of the subscriber that runs the TSA, e.g. acme'))
      .option(
        'details',
        optionalString(
          'file to keep beside the log, at most 512 KiB; it can never be erased, so it must not name people',
        ),
      )
      .conflicts('client-cert', ['identity', 'public-key']),
  async (flags, session) => {
    const policy = policyFlags(flags);
    const maxTokens = maxTokensFlag(flags);
    if (flags.url !== undefined) return registerByUrl(flags, session, flags.url, { policy, maxTokens });
    if ((flags.name ?? flags.unit ?? maxTokens) !== undefined)
      throw usageError('--name, --unit and --max-tokens are for audits by token; give --url too');
    const { identity, spki } = await deviceKey(flags);
    const details = flags.details === undefined ? null : await readDetails(flags.details);
    const act: Order = {
      command: 'registerClient',
      subscriber: flags.subscriber,
      identity,
      spki,
      policy,
      details: details?.hash ?? null,
    };
    await submitOrder(flags, session, act, {
      details,
      extraFields: async (connected) => {
        await requireHarmlessFor(connected, null, policy);
        const { requireTrustedIssuer } = await import('#operations/operator/orders/root-checks.js');
        if (flags.clientCert !== undefined)
          await requireTrustedIssuer(connected.connection, flags.clientCert);
        return [];
      },
    });
  },
);

/** Values that are not given follow the policy of the cluster. */
const withPolicy = <T>(cli: Argv<T>) =>
  cli
    .option('limit', optionalString('largest offset from UTC(NICT) that passes an audit, e.g. 500ms'))
    .option('interval', optionalString('time between two audits'))
    .option('max-delay', optionalString('longest acceptable round trip'))
    .option('certificate-life', optionalString('how long a certificate is valid as evidence'))
    .option('lease', optionalString('how long the TSA may issue after a passed audit'))
    .option('max-tokens', optionalString('the most tokens that one audit by token requests'))
    .option('void-after', optionalString('time after which a measurement without a certificate is voided'));

const setPolicy = command(
  'set-policy <device>',
  {
    summary: "Set a TSA's exceptions from the cluster's policy",
    details: 'They replace all its earlier exceptions.',
    examples: [
      'taactl client set-policy tsa-1 --limit 200ms --interval 30s',
      'taactl client set-policy tsa-1 --none',
    ],
  },
  (sub) =>
    withPolicy(withDryRun(sub).positional('device', deviceId)).option(
      'none',
      flag("remove all exceptions, so that the cluster's policy applies"),
    ),
  async (flags, session) => {
    const { device, none } = flags;
    const policy = policyFlags(flags);
    const maxTokens = maxTokensFlag(flags);
    if ((Object.keys(policy).length === 0 && maxTokens === undefined) !== none)
      throw usageError('give at least one exception, e.g. --limit 250ms, or --none');
    await submitOrder(
      flags,
      session,
      { command: 'setDevicePolicy', device, policy, maxTokens },
      {
        extraFields: async (connected) => {
          await requireHarmlessFor(connected, device, policy);
          return [];
        },
      },
    );
  },
);

const maxTokensFlag = ({ maxTokens }: { readonly maxTokens?: string | undefined }): number | undefined =>
  maxTokens === undefined ? undefined : maxTokensIn('--max-tokens', maxTokens);

function policyFlags(flags: Readonly<Record<string, unknown>>): Partial<AuditPolicy> {
  const given = Object.entries(durationFlags).flatMap(([key, flag]): [string, DurNs][] => {
    const value = flags[flag];
    return typeof value === 'string' ? [[key, parseDuration(`--${flag}`, value)]] : [];
  });
  return Object.fromEntries(given);
}

async function deviceKey(flags: {
  readonly clientCert?: string | undefined;
  readonly identity?: string | undefined;
  readonly publicKey?: string | undefined;
}): Promise<{ readonly identity: string; readonly spki: Uint8Array }> {
  if (flags.clientCert !== undefined) {
    const { readCertificateFile } = await import('#operations/cluster-client/credentials.js');
    const { certificate, identity } = readCertificateFile(flags.clientCert);
    return { identity: formatIdentity(identity), spki: certificate.spki };
  }
  if (flags.identity === undefined || flags.publicKey === undefined) {
    throw usageError('give --client-cert FILE, or --identity URI with --public-key FILE');
  }
  parseIdentity(flags.identity);
  const { publicKeyIn } = await import('#operations/operator/issuing.js');
  return { identity: flags.identity, spki: publicKeyIn(flags.publicKey) };
}

async function readDetails(file: string): Promise<Details> {
  const { detailsOf } = await import('#operations/operator/submit-order.js');
  const { MAX_DETAILS } = await import('#state-machine/file-rules.js');
  return detailsOf(
    new Uint8Array(readNamedFile(file, { name: 'a file kept beside the log', most: MAX_DETAILS })),
  );
}

const order = (
  name: 'stop' | 'release' | 'deregister',
  orderName: 'stopClient' | 'releaseClient' | 'deregisterClient',
  help: CommandHelp,
  sentence?: (client: OrderedClient) => string,
): Command =>
  command(
    `${name} <device>`,
    help,
    (sub) => withDryRun(sub).positional('device', deviceId).option('reason', publicReason),
    (flags, session) =>
      submitOrder(
        flags,
        session,
        { command: orderName, device: flags.device, reason: flags.reason },
        sentence && {
          opening: (target, isWaiting) =>
            sentence({ typed: flags.device, client: target?.client, isWaiting }),
        },
      ),
  );

export const clientCommands = group('client', 'Enrol, inspect, stop and retire TSAs and plain clocks', [
  enrolCommand,
  register,
  listCommand,
  showCommand,
  historyCommand,
  setPolicy,
  setUrlCommand,
  ...keyCommands,
  ...unitCommands,
  ...tokenLogCommands,
  ntpKeysCommand,
  order(
    'stop',
    'stopClient',
    {
      summary: 'Stop a TSA from issuing time-stamps',
      details:
        'The stop lasts until "taactl client release" lifts it. Stopping a TSA that passed its last audit opens an incident. For a TSA that is gone for good, use "taactl client retire".',
      examples: ['taactl client stop tsa-1 --reason "its clock is being checked"'],
    },
    stopOpening,
  ),
  order(
    'release',
    'releaseClient',
    {
      summary: 'Lift the stop order of a TSA',
      details:
        'If the policy asks for two signatures, as the supplied policy does, the TSA stays stopped until a second administrator approves the order with "taactl approval approve".',
      examples: ['taactl client release tsa-1 --reason "its clock was repaired"'],
    },
    releaseOpening,
  ),
  retireCommand,
  order('deregister', 'deregisterClient', {
    summary: 'Undo the registration of a TSA that was never measured',
    details: 'For any other TSA, use "taactl client retire".',
    examples: ['taactl client deregister tsa-9 --reason "registered by mistake"'],
  }),
]);
