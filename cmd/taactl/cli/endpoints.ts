/** Discovers all nodes from one address: the node that answers reports its name and the addresses of the others. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { makeDirectory, writeFileAtomically } from '#platform/files/atomic-file.js';
import type { Connection, Endpoint } from '#operations/cluster-client/connection.js';
import type { Status } from '#operations/cluster-client/messages.js';
import { isIdentityName } from '#evidence/identity.js';
import { parseHostPort } from '#platform/wire/host-port.js';
import { RpcError } from '#platform/wire/rpc-error.js';

/**
 * The reported addresses are only hints: each node must still prove its name with its certificate.
 * @param given the configured endpoints, at least one of them without a name
 * @param known endpoints discovered earlier; they are asked too, and kept unless the answer has a newer address
 * @param isKnownFirst asks those first, because configured addresses may be years old, and each dead one costs seconds
 * @returns the endpoints that were given with a name, and the discovered ones
 * @throws RpcError if no node answers
 */
export async function discoverEndpoints(
  connect: (endpoints: readonly Endpoint[]) => Connection,
  given: readonly Endpoint[],
  known: readonly Endpoint[] = [],
  isKnownFirst = false,
): Promise<readonly Endpoint[]> {
  const connection = connect(isKnownFirst ? [...known, ...given] : [...given, ...known]);
  const { value } = await connection.call('GetStatus', {});
  const answered = { node: value.node, address: connection.inCallOrder()[0]?.endpoint.address ?? '' };
  const reported = reportedBy(value);
  const named = namedAmong(given);
  // A subscriber's people do not get the list of members.
  return withAddresses([answered, ...reported, ...named], [...named, answered, ...reported, ...known]);
}

const reportedBy = ({ nodes }: Status): readonly Endpoint[] =>
  nodes.map(({ node, administration }) => ({ node, address: administration }));

const namedAmong = (given: readonly Endpoint[]): readonly Endpoint[] =>
  given.filter(({ node }) => node !== ANY_NODE);

/** Each of `nodes` once, with its first usable address among `candidates`. */
const withAddresses = (nodes: readonly Endpoint[], candidates: readonly Endpoint[]): readonly Endpoint[] =>
  [...new Set(nodes.map(({ node }) => node))].flatMap(
    (name) => candidates.find(({ node, address }) => node === name && parseHostPort(address) !== null) ?? [],
  );

/**
 * The endpoints of the present members. All known nodes are asked, because one that is cut off or removed reports former members.
 * @returns null if none of them answers
 */
export async function presentEndpoints(
  connection: Connection,
  given: readonly Endpoint[],
): Promise<readonly Endpoint[] | null> {
  const known = connection.nodes.map(({ endpoint }) => endpoint);
  const views = (await connection.callAll('GetStatus', {}))
    .flatMap((answer) => ('value' in answer ? [answer.value] : []))
    .sort((a, b) => Number(b.logSize) - Number(a.logSize));
  const [newest] = views;
  if (newest === undefined) return null;
  const named = namedAmong(given);
  const answering = known.filter(({ node }) => views.some((view) => view.node === node));
  // A node without a leader may have missed a new member, so its word removes nobody.
  const members = [...reportedBy(newest), ...(newest.leader === '' ? known : []), ...named];
  return withAddresses(members, [...named, ...answering, ...views.flatMap(reportedBy), ...known]);
}

const FOLLOW_INTERVAL_MS = 5_000;

/**
 * Keeps `connection` on the present members until `ended`.
 * @param open makes a connection that this function closes
 */
export async function followMembers(
  connection: Connection,
  open: (endpoints: readonly Endpoint[]) => Connection,
  given: readonly Endpoint[],
  memory: RememberedEndpoints | null,
  ended: AbortSignal,
): Promise<void> {
  // When all known nodes are gone, one with a new name may answer at a configured address.
  const startOver = (): Promise<readonly Endpoint[]> => {
    const configured = open(given);
    const known = connection.nodes.map(({ endpoint }) => endpoint);
    return discoverEndpoints(() => configured, given, known).finally(() => configured.close());
  };
  while (await delay(FOLLOW_INTERVAL_MS, true, { signal: ended }).catch(() => false)) {
    try {
      const present = (await presentEndpoints(connection, given)) ?? (await startOver());
      if (ended.aborted) return;
      connection.setEndpoints(present);
      await memory?.keep(present);
    } catch (error) {
      // The user's own calls report an outage.
      if (!(error instanceof RpcError)) throw error;
    }
  }
}

/** The node name of an endpoint that was given as an address only. */
export const ANY_NODE = '';

/**
 * The members as they were last discovered, so that a context still works when all its addresses have changed. They are forgotten when the
 * context's addresses are edited. The file only saves time and typing, so one that cannot be read or written is passed over.
 */
export class RememberedEndpoints {
  readonly #directory: string;
  readonly #configured: string;
  #text: string;

  /** @param configured the `endpoints` of the context */
  constructor(directory: string, configured: string) {
    this.#directory = directory;
    this.#configured = configured;
    try {
      this.#text = readFileSync(join(directory, 'endpoints'), 'utf8');
    } catch {
      this.#text = '';
    }
  }

  get endpoints(): readonly Endpoint[] {
    const [configured, ...lines] = this.#text.split('\n');
    if (configured !== this.#configured) return [];
    return lines.flatMap((line) => {
      const [node = '', address = ''] = line.split('=');
      return isIdentityName(node) && parseHostPort(address) !== null ? [{ node, address }] : [];
    });
  }

  async keep(endpoints: readonly Endpoint[]): Promise<void> {
    const text = [this.#configured, ...endpoints.map(({ node, address }) => `${node}=${address}`), ''].join(
      '\n',
    );
    if (text === this.#text) return;
    this.#text = text;
    await makeDirectory(this.#directory)
      .then(() => writeFileAtomically(join(this.#directory, 'endpoints'), Buffer.from(text)))
      .catch(() => undefined);
  }
}
