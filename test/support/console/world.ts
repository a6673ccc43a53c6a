/** A test fixture: one node with a real state machine and two subscribers, and web consoles through which different people use that node. */

import { createPrivateKey } from 'node:crypto';
import { request, type IncomingHttpHeaders } from 'node:http';
import { PassThrough } from 'node:stream';
import { EventEmitter, once } from 'node:events';
import type { ExecutionContext } from 'ava';
import { logPage } from '#console/routes/log.js';
import { registerPage } from '#console/routes/register.js';
import { reportsPage } from '#console/routes/reports.js';
import { createConsoleTerminal } from '../../../cmd/shared/console-terminal.js';
import { startConsole } from '#console/server.js';
import { RequestFailed, TOKEN_HEADER, type Failure, type FlatJson, type Route } from '#console/view/api.js';
import { lastResultsOf } from '#state-machine/audits/device-condition.js';
import { NodeRegisterBackend } from '#node/runtime/backends/register.js';
import type { NodeCore } from '#node/core/node.js';
import { Connection } from '#operations/cluster-client/connection.js';
import { softwareSigner } from '#platform/pki/signer.js';
import type { Role } from '#evidence/identity.js';
import { cluster as pki, clusterId, startFake, type TestServers } from '../rpc/fake-node.js';
import type { TwoSubscribers } from '../rpc/two-subscribers.js';
import { overviewPage } from '#console/routes/overview.js';
import { overview, overviewRecords, type Overview } from '#console/view/overview/api.js';
import { withRecords } from '#console/view/overview/records.js';
import { clocksPage } from '#console/routes/clocks.js';
import { tsasPage } from '#console/routes/tsas.js';

/** As a clock records a jump of its reference by 200 ms. */
export const contradiction =
  'nict (192.0.2.1) is at least 199812345 ns ahead of what this clock knows: by it, TAI − mono is in ' +
  '[1798761637200000000, 1798761637200100000] ns, but it must be in [1798761637000000000, 1798761637000187655] ns';

export async function nodeOf(t: ExecutionContext, world: TwoSubscribers, name = 'n1'): Promise<TestServers> {
  const started = await startFake(t, { name, limits: { callsPerSecond: 1e9 } });
  const { node } = started;
  const { stateMachine } = world.cluster;
  world.stand(node);
  const { admin } = node.backend;
  const refuse = node.refuse;
  const clients = admin.clients.bind(admin);
  // The state machine knows the subscriber's person; the others have only their certificates.
  node.refuse = (caller, acts) => (caller.role === 'subscriber' ? refuse(caller, acts) : null);
  node.reading = world.cluster.now;
  // As a node below state machine version 7 answers.
  node.backend.doubts.file = () => Promise.resolve(new Uint8Array(0));
  admin.genesis = () => world.genesisFile;
  admin.clients = (id) =>
    clients(id).map((view) => ({
      ...view,
      lastAudit: stateMachine.audit(view.device.id, view.device.lastSequence) ?? null,
      lastResults: lastResultsOf(stateMachine, view.device),
    }));
  // Entries without texts or documents need nothing of a node but its state.
  const register = new NodeRegisterBackend({
    stateMachine,
    options: { environment: {} },
  } as unknown as NodeCore);
  node.backend.register.entries = (wish) => register.entries(wish);
  node.backend.doubts.known = () => (stateMachine.stateMachineVersion() < 7 ? null : stateMachine.doubts());
  // As a node below version 7 answers.
  node.backend.doubts.file = () => Promise.resolve(new Uint8Array(0));
  return started;
}

export interface Reply {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

export interface Sent {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly signal?: AbortSignal;
}

export function send(port: string, path: string, { body, ...options }: Sent = {}): Promise<Reply> {
  return new Promise((resolve, reject) => {
    request({ host: '127.0.0.1', port, path, agent: false, ...options }, (response) => {
      const { statusCode: status = 0, headers } = response;
      response
        .toArray()
        .then((parts) => resolve({ status, headers, text: Buffer.concat(parts).toString() }), reject);
    })
      .on('error', reject)
      .end(body);
  });
}

export async function consoleOf(
  t: ExecutionContext,
  world: TwoSubscribers,
  { servers }: TestServers,
  role: Role,
  genesis: Uint8Array | null = null,
  tsaRoots: readonly Uint8Array[] | null = null,
) {
  const isOfSubscriber = role === 'subscriber';
  const name = isOfSubscriber ? 's-1-a' : role;
  const tls = isOfSubscriber ? world.person : pki.material(role, name);
  const listener = isOfSubscriber ? servers.ports.clients : servers.ports.administration;
  const endpoints = [{ node: 'n1', address: `127.0.0.1:${listener}` }];
  const connection = new Connection({ cluster: clusterId, endpoints, tls, isOfSubscriber });
  const person = { name, signer: softwareSigner(createPrivateKey(tls.key)) };
  const credentials = { identity: { clusterId, role, name }, person, tls, isKeyEncrypted: false };

  const keyboard = new PassThrough();
  const written = new EventEmitter();
  const screen: string[] = [];
  const terminal = createConsoleTerminal(keyboard, {
    write: (text) => written.emit('text', screen.push(text)),
  });
  const pages = [
    overviewPage,
    clocksPage,
    tsasPage(genesis, tsaRoots),
    registerPage,
    reportsPage(genesis),
    logPage(genesis),
  ];
  const running = await startConsole({ connected: { connection, credentials }, terminal, pages, port: 0 });
  t.teardown(async () => {
    await running.close();
    terminal.close();
    connection.close();
  });

  const { port, origin, hash } = new URL(running.address);
  const headers = { origin, [TOKEN_HEADER]: hash.slice('#token='.length) };
  return {
    running,
    connection,
    tls,
    port,
    headers,
    keyboard,
    screen,
    /** What the terminal shows next. */
    shown: async (): Promise<string> => {
      await once(written, 'text');
      return screen.at(-1) ?? '';
    },
    /** As a page does. */
    ask: async <Asked extends FlatJson, Answer>(
      route: Route<Asked, Answer>,
      asked: Asked,
      signal?: AbortSignal,
    ) => {
      const sent = { method: 'POST', headers, body: JSON.stringify(asked), ...(signal && { signal }) };
      const said = JSON.parse((await send(port, `/api/${route.name}`, sent)).text) as
        | { answer: Answer }
        | { failure: Failure };
      if ('failure' in said) throw new RequestFailed(said.failure);
      return said.answer;
    },
  };
}

/** The Overview of the staff, once both of its answers have come. */
export async function wholeOverview({
  ask,
}: Pick<Awaited<ReturnType<typeof consoleOf>>, 'ask'>): Promise<Overview> {
  return withRecords(await ask(overview, {}), await ask(overviewRecords, {}));
}

/** Kind and code of the failure of a question. */
export const refusalOf = (asked: Promise<unknown>): Promise<string> =>
  asked.then(
    () => 'answered',
    (error: unknown) =>
      error instanceof RequestFailed ? `${error.failure.kind} ${error.failure.code}` : String(error),
  );
