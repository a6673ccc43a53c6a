/** Asks a running node for `/readyz` at the address in its configuration, so that a probe need not repeat `listen.metrics`. */

import { addressText } from '#platform/wire/host-port.js';
import { ConfigError } from '#platform/program/config-section.js';
import { readConfig } from '../config/index.js';
import { httpExchange } from '#platform/wire/http/http-client.js';
import { errorText } from '#platform/wire/http/network-errors.js';

const TIMEOUT_MS = 5_000;
const MAX_RESPONSE_BYTES = 2 ** 24;

/** A listener on all addresses is reached on loopback. */
const loopbackOf: Readonly<Record<string, string>> = { '0.0.0.0': '127.0.0.1', '::': '::1' };

/** `text` is `ok`, or why the node is not ready. @throws ConfigError */
export async function probeReadiness(
  configFile: string,
): Promise<{ readonly isReady: boolean; readonly text: string }> {
  const { isOk, text } = await askNode(configFile, '/readyz');
  return { isReady: isOk, text };
}

export interface NodeView {
  readonly isLeader: boolean;
  /** The configured peers from which the node receives nothing. */
  readonly silent: readonly string[];
}

/** Null if the node does not answer. @throws ConfigError */
export async function viewOfNode(configFile: string): Promise<NodeView | null> {
  const { isOk, text } = await askNode(configFile, '/metrics');
  if (!isOk) return null;
  const isSet = (metric: string, label: string): boolean =>
    new RegExp(`^${metric}{.*${label}.*} 1$`, 'm').test(text);
  const peers = readConfig(configFile).peers.map(({ node }) => node);
  return {
    isLeader: isSet('taa_raft_role', 'role="leader"'),
    silent: peers.filter((node) => !isSet('taa_rpc_peer_receiving', `peer="${node}"`)),
  };
}

async function askNode(
  configFile: string,
  path: string,
): Promise<{ readonly isOk: boolean; readonly text: string }> {
  const { metrics } = readConfig(configFile).listen;
  if (metrics === null)
    throw new ConfigError(`${configFile}: listen.metrics serves /readyz, and is missing; add it`);
  const address = addressText({ ...metrics, host: loopbackOf[metrics.host] ?? metrics.host });
  try {
    const { status, body } = await httpExchange(new URL(`http://${address}${path}`), {
      method: 'GET',
      maxResponseBytes: MAX_RESPONSE_BYTES,
      signal: AbortSignal.timeout(TIMEOUT_MS),
      variables: {},
    });
    return { isOk: status === 200, text: body.toString().trim() };
  } catch (error) {
    return { isOk: false, text: `the node does not answer at ${address} (${errorText(error)})` };
  }
}
