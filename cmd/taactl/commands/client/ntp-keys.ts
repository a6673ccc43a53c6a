/** `taactl client ntp-keys`: fetches a device's NTP key from every node, and prints the lines for chrony. */

import { hexOf } from '../../../../src/base/bytes.js';
import type { NodeAnswer } from '../../../../src/operator/answers.js';
import { lookUpDevice } from '../../../../src/operator/device-lookup.js';
import { CliError, exitCodes } from '../../../../src/operator/errors.js';
import type { IssueNtpKeyResponse__Output } from '../../../../src/wire/gen/taa/v1/IssueNtpKeyResponse.js';
import { parseHostPort } from '../../../../src/wire/host-port.js';
import type { RpcError } from '../../../../src/wire/rpc-error.js';
import { flag } from '../../../shared/options.js';
import { exitCodeOf } from '../../../shared/outcome.js';
import { command } from '../../cli/options.js';
import { deviceId, print, withConnection } from '../../cli/settings.js';

/** A type, not an interface, so that it is assignable to JSON. */
type NtpSource = Readonly<{ node: string; host: string; port: number; keyId: number; key: string }>;

type Answer = NodeAnswer<IssueNtpKeyResponse__Output>;

export const ntpKeysCommand = command(
  'ntp-keys <device>',
  'print the keys and the chrony lines with which a device takes time from the nodes by NTP',
  (sub) =>
    sub
      .positional('device', deviceId)
      .option('renew', flag('replace the keys; the old ones stop working at once')),
  (flags, session) =>
    withConnection(flags, session, async (access) => {
      const { connection } = access;
      const { device } = await lookUpDevice(access, flags.device);
      const { value: status } = await connection.call('GetStatus', {});
      const answers = await connection.callAll('IssueNtpKey', { device, renew: flags.renew });
      const servers = answers.flatMap((answer, at) =>
        sourceOf(answer, connection.nodes[at]?.endpoint.address ?? ''),
      );
      const failed = failuresOf(status.nodes, answers);
      for (const { node, problem } of failed)
        session.stderr.write(
          `taactl: warning: ${node} gave no key${flags.renew ? ', and may still accept the old one' : ''}: ${problem}\n`,
        );
      requireUsable(servers, failed.length);
      print(session, flags, { device, servers, failed }, () => chronyLines(servers));
      if (failed.length > 0) session.exitCode = exitCodes.notFullyChecked;
    }),
);

/** @param reachedAt stands in for the host of a node that listens on all of its addresses */
function sourceOf(answer: Answer, reachedAt: string): readonly NtpSource[] {
  if ('error' in answer || answer.value.port === 0) return [];
  const { host, port, keyId, key } = answer.value;
  const isWildcard = host === '0.0.0.0' || host === '::';
  const reachable = isWildcard ? (parseHostPort(reachedAt)?.host ?? host) : host;
  return [{ node: answer.node, host: reachable, port, keyId, key: hexOf(key).toUpperCase() }];
}

/** The members that may serve NTP but gave no key. @throws RpcError if the caller's role may not fetch keys */
function failuresOf(members: readonly { readonly node: string }[], answers: readonly Answer[]) {
  const names = new Set([...members, ...answers].map(({ node }) => node));
  return [...names].flatMap((node) => {
    const answer = answers.find((each) => each.node === node);
    if (answer === undefined) return [{ node, problem: 'its address is not known; add it to --endpoints' }];
    return 'error' in answer ? problemOf(answer.error).map((problem) => ({ node, problem })) : [];
  });
}

function problemOf(error: RpcError): readonly string[] {
  if (exitCodeOf(error) === exitCodes.denied) throw error;
  // A program that does not know the call has no NTP listener either.
  return error.reason === 'METHOD_UNKNOWN' ? [] : [error.message];
}

function requireUsable(servers: readonly NtpSource[], failures: number): void {
  const refuse = (message: string): CliError => new CliError(exitCodes.failed, 'NO_NTP_KEYS', message);
  if (servers.length === 0)
    throw refuse(
      failures > 0
        ? 'no node gave a key'
        : 'no node serves NTP; set listen.ntp in taad.yaml and restart the nodes one at a time',
    );
  if (new Set(servers.map(({ keyId }) => keyId)).size < servers.length)
    throw refuse('two nodes chose the same key id by chance, which chrony cannot use; repeat with --renew');
}

const chronyLines = (servers: readonly NtpSource[]): string =>
  [
    '# For the key file of chrony (/etc/chrony/chrony.keys). These lines are secret.',
    ...servers.map(({ keyId, key }) => `${keyId} AES128 HEX:${key}`),
    '',
    `# For chrony.conf, in place of all other sources: ${servers.map(({ node }) => node).join(', ')}.`,
    ...servers.map(({ host, port, keyId }) => `server ${host} port ${port} key ${keyId} iburst`),
    '',
  ].join('\n');
