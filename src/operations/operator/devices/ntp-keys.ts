/** Fetches a device's NTP key from every node. */

import { hexOf } from '#base/bytes.js';
import type { NodeAnswer } from '../../cluster-client/answers.js';
import { CliError, exitCodes, isDenied } from '../../cluster-client/errors.js';
import { parseHostPort } from '#platform/wire/host-port.js';
import type { RpcError } from '#platform/wire/rpc-error.js';
import type { Connection } from '../../cluster-client/connection.js';
import { fetchCurrentStatus } from '../../cluster-client/answers.js';
import type { Answer } from '../../cluster-client/messages.js';

/** A type, not an interface, so that it is assignable to JSON. */
export type NtpSource = Readonly<{ node: string; host: string; port: number; keyId: number; key: string }>;

type KeyAnswer = NodeAnswer<Answer<'IssueNtpKey'>>;

/** @param reachedAt stands in for the host of a node that listens on all of its addresses */
function sourceOf(answer: KeyAnswer, reachedAt: string): readonly NtpSource[] {
  if ('error' in answer || answer.value.port === 0) return [];
  const { host, port, keyId, key } = answer.value;
  const isWildcard = host === '0.0.0.0' || host === '::';
  const reachable = isWildcard ? (parseHostPort(reachedAt)?.host ?? host) : host;
  return [{ node: answer.node, host: reachable, port, keyId, key: hexOf(key).toUpperCase() }];
}

/** The members that may serve NTP but gave no key. @throws RpcError if the caller's role may not fetch keys */
function failuresOf(members: readonly { readonly node: string }[], answers: readonly KeyAnswer[]) {
  const names = new Set([...members, ...answers].map(({ node }) => node));
  return [...names].flatMap((node) => {
    const answer = answers.find((each) => each.node === node);
    if (answer === undefined) return [{ node, problem: 'its address is not known; add it to --endpoints' }];
    return 'error' in answer ? [{ node, problem: problemOf(answer.error) }] : [];
  });
}

function problemOf(error: RpcError): string {
  if (isDenied(error)) throw error;
  return error.message;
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

/**
 * @param renew replaces the keys
 * @param warn called for each member that gave no key
 * @throws CliError if the answers cannot be used
 */
export async function fetchNtpKeys(
  connection: Connection,
  device: string,
  renew: boolean,
  warn: (text: string) => void,
) {
  const status = await fetchCurrentStatus(connection);
  const answers = await connection.callAll('IssueNtpKey', { device, renew });
  const servers = answers.flatMap((answer, at) =>
    sourceOf(answer, connection.nodes[at]?.endpoint.address ?? ''),
  );
  const failed = failuresOf(status.nodes, answers);
  for (const { node, problem } of failed)
    warn(`warning: ${node} gave no key${renew ? ', and may still accept the old one' : ''}: ${problem}`);
  requireUsable(servers, failed.length);
  return { servers, failed };
}
