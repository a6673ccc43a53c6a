/**
 * Resolves where a command connects and as whom: flags override the environment, which overrides the context file. The expected cluster id
 * comes from the user's TLS certificate, so a wrong address cannot lead to another cluster.
 */

import { homedir } from 'node:os';
import { dirname, isAbsolute, join } from 'node:path';
import type { Argv } from 'yargs';
import { fileKinds, NamedFileError, readNamedText } from '#platform/files/named-file.js';
import { readYaml, YamlError } from '#platform/files/yaml-text.js';
import type { Connection, Endpoint, ClusterAccess } from '#operations/cluster-client/connection.js';
import type { VainWaits } from '#operations/cluster-client/node-pool.js';
import type { Credentials } from '#operations/cluster-client/credentials.js';
import { hostPortFault, parseHostPort } from '#platform/wire/host-port.js';
import { HOUR_MS } from '#base/time/types.js';
import { ANY_NODE, discoverEndpoints, followMembers, RememberedEndpoints } from './endpoints.js';
import {
  outputFormats,
  printDocument,
  printStreamed,
  type Json,
  type OutputFormat,
  type Sink,
} from '../../shared/output/output.js';
import { rememberNames } from './known-names.js';
import { requireForSubscribers } from './subscriber-role.js';
import { isScreen, renderFitted } from '../../shared/output/layout.js';
import { printable, renderFields } from '../../shared/output/table.js';
import { CliError, exitCodes, usageError } from '#operations/cluster-client/errors.js';
import { requiredString, optionalString } from '../../shared/options.js';
import { expandHome } from '../../shared/typed-arguments.js';
import { readsLocally } from './local-reads.js';

/** Positional argument of every command about one device. */
export const deviceId = requiredString('name or id of the TSA, or the beginning of one, e.g. tsa-1');

export interface GlobalFlags {
  /** The words of the command. */
  readonly _?: readonly (string | number)[];
  readonly endpoints?: string | undefined;
  readonly ca?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  readonly passphraseFile?: string | undefined;
  readonly signingKey?: string | undefined;
  readonly genesis?: string | undefined;
  readonly context?: string | undefined;
  readonly config?: string | undefined;
  readonly output: OutputFormat;
  readonly dryRun?: boolean | undefined;
}

/** The streams, environment and interrupt signal of the process; tests supply their own. */
export interface ProcessContext {
  /** Defaults to `process.stdin`. */
  readonly stdin?: NodeJS.ReadableStream;
  readonly stdout: Sink;
  readonly stderr: Sink;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Turns Ctrl-C into a signal, for commands that run until interrupted. Any other command is ended by Ctrl-C at once. */
  readonly interrupted: () => AbortSignal;
}

/** The context that every command receives. */
export interface Session extends ProcessContext {
  /** 0 unless the command sets it to report a finding. */
  exitCode: number;
  readonly watching?: WatchState;
}

/** State shared by the repeated runs of a command under --watch. */
export interface WatchState {
  readonly signal: AbortSignal;
  /** Cached, because decrypting a key is slow by design. */
  credentials?: Credentials;
  /** Discovered endpoints, cached because the node that reported them may go down. */
  learnt?: readonly Endpoint[];
}

const defaultOutput: OutputFormat = 'table';

export function globalOptions(cli: Argv): Argv<GlobalFlags> {
  return cli
    .option(
      'endpoints',
      optionalString(
        'host:port of one node, which names the others, or a fixed list as name=host:port,… Staff use the port listen.administration, and subscribers the port listen.clients',
      ),
    )
    .option('ca', optionalString("PEM file with the cluster's root certificate"))
    .option('cert', optionalString('PEM file with your certificate; it names cluster and role'))
    .option('key', optionalString('PEM file with your private key, mode 0600'))
    .option('passphrase-file', optionalString('file with the passphrase of the private key'))
    .option('signing-key', optionalString('PKCS#11 URI of the key on your card, if that signs your orders'))
    .option(
      'genesis',
      optionalString("the cluster's signed genesis file, against which evidence is verified"),
    )
    .option(
      'context',
      optionalString('name of the entry in the configuration file that supplies these settings'),
    )
    .option('config', optionalString('configuration file (~/.config/taactl/config.yaml)'))
    .option('output', {
      alias: 'o',
      choices: outputFormats,
      default: defaultOutput,
      describe: 'output format: table fits the terminal, wide cuts nothing, json and yaml have stable keys',
    });
}

export function print(session: Session, flags: GlobalFlags, value: Json, table: () => string): void {
  const { stdout, watching } = session;
  const fitted = (): string => renderFitted(session, flags.output, table);
  if (watching === undefined) printDocument(stdout, flags.output, value, fitted);
  else if (flags.output === 'json' || flags.output === 'yaml')
    printStreamed(stdout, flags.output, value, fitted);
  else printDocument(stdout, flags.output, value, () => `${fitted()}\n`);
}

interface AnswerText {
  /** One sentence that answers the question of the command. It must never sound better than the rest, or than the exit code. */
  readonly opening: () => string;
  readonly rest: () => string;
}

/** Like `print`, but a screen opens with the answer. */
export const printAnswer = (
  session: Session,
  flags: GlobalFlags,
  value: Json,
  { opening, rest }: AnswerText,
): void =>
  print(session, flags, value, () =>
    isScreen(session.stdout, flags.output) ? `${printable(opening())}\n\n${rest()}` : rest(),
  );

/** Tells the person of something that does not end the command. */
export const warnerOf =
  ({ stderr }: Session) =>
  (text: string): void =>
    void stderr.write(`taactl: ${text}\n`);

/** Prints a flat document; the table format shows its keys and values unchanged. */
export const printFields = (
  session: Session,
  flags: GlobalFlags,
  document: Readonly<Record<string, string | number | boolean | null>>,
): void =>
  print(session, flags, document, () =>
    renderFields(Object.entries(document).map(([key, value]) => [key, String(value ?? '-')])),
  );

const contextKeys = ['endpoints', 'ca', 'cert', 'key', 'passphraseFile', 'signingKey', 'genesis'] as const;
type ContextKey = (typeof contextKeys)[number];
type ContextValues = Partial<Record<ContextKey, string>>;

/**
 * Completes the flags from the environment and the context file.
 * @throws CliError usage
 */
export function resolveFlags(flags: GlobalFlags, { environment }: ProcessContext): GlobalFlags {
  const fromEnvironment = (key: string): string | undefined => {
    const value = environment[`TAACTL_${key.replace(/[A-Z]/g, (letter) => `_${letter}`).toUpperCase()}`];
    return value === undefined || value === '' ? undefined : expandHome(value, environment['HOME']);
  };
  const context = readContext(
    flags.config ?? fromEnvironment('config'),
    flags.context ?? fromEnvironment('context'),
    environment['HOME'] ?? homedir(),
  );
  // A context named on the command line replaces the environment, which may still be set for another cluster.
  const beforeContext = flags.context === undefined ? fromEnvironment : () => undefined;
  const values: Partial<Record<ContextKey, string | undefined>> = Object.fromEntries(
    contextKeys.map((key) => [key, flags[key] ?? beforeContext(key) ?? context[key]]),
  );
  // The context's passphrase and card belong to the context's key. Another key has its own, or none.
  if (values.key !== context.key)
    for (const key of ['passphraseFile', 'signingKey'] as const)
      values[key] = flags[key] ?? beforeContext(key);
  return { ...flags, ...values };
}

function readContext(file: string | undefined, name: string | undefined, home: string): ContextValues {
  const path = file ?? join(home, '.config', 'taactl', 'config.yaml');
  let text: string;
  try {
    text = readNamedText(path, fileKinds.configuration);
  } catch (cause) {
    if (!(cause instanceof NamedFileError)) throw cause;
    if (file === undefined && name === undefined) return {};
    throw usageError(`${cause.message} (--context and --config read it)`, { cause });
  }
  let document: unknown;
  try {
    document = readYaml(text).value;
  } catch (cause) {
    if (!(cause instanceof YamlError)) throw cause;
    throw usageError(`${path} is not YAML: line ${cause.line}: ${cause.message}`, { cause });
  }
  const root = asMap(document, path);
  const chosen = name ?? root['current-context'];
  if (chosen === undefined) return {};
  const contexts = root['contexts'];
  const found = (Array.isArray(contexts) ? contexts : [])
    .map((item: unknown) => asMap(item, `${path}: contexts`))
    .find((item) => item['name'] === chosen);
  if (found === undefined) throw usageError(`${path} has no context ${JSON.stringify(chosen)}`);
  return contextValues(found, path, home);
}

function contextValues(found: Readonly<Record<string, unknown>>, path: string, home: string): ContextValues {
  const values: ContextValues = {};
  for (const [key, value] of Object.entries(found)) {
    if (key === 'name') continue;
    const known = contextKeys.find((candidate) => candidate === key);
    if (known === undefined || typeof value !== 'string') {
      throw usageError(
        `${path}: ${key} in a context is unknown or not a string; the keys are name, ${contextKeys.join(', ')}`,
      );
    }
    values[known] =
      known === 'endpoints' || /^pkcs11:/i.test(value) || isAbsolute(value)
        ? value
        : pathInContext(value, path, home);
  }
  return values;
}

/** No shell reads the file, so `~/` is expanded here. Other paths start at the file's directory. */
function pathInContext(value: string, file: string, home: string): string {
  const expanded = expandHome(value, home);
  return expanded === value ? join(dirname(file), value) : expanded;
}

function asMap(value: unknown, where: string): Readonly<Record<string, unknown>> {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) {
    return value as Readonly<Record<string, unknown>>;
  }
  throw usageError(`${where}: write it as "key: value" lines`);
}

/** Whether the text is `host:port` with a port above zero. */
export const isAddress = (text: string): boolean => (parseHostPort(text)?.port ?? 0) > 0;

/**
 * Parses `name=host:port,name=host:port`; an address without a name accepts any node.
 * @throws CliError usage
 */
export function parseEndpoints(text: string, flag = '--endpoints'): readonly Endpoint[] {
  const endpoints = text.split(',').map((part) => {
    const [, node = ANY_NODE, address] = /^(?:([a-z0-9][a-z0-9._-]*)=)?([^=]+)$/.exec(part.trim()) ?? [];
    if (address === undefined || !isAddress(address)) {
      const fault = address === undefined || node === ANY_NODE ? null : hostPortFault(address);
      throw usageError(
        `${flag}: ${JSON.stringify(part)} ${fault ?? 'is not name=host:port or host:port'}, e.g. tokyo=192.0.2.1:7403`,
      );
    }
    return { node, address };
  });
  const names = endpoints.map(({ node }) => node);
  const twice = names.find((name, i) => name !== ANY_NODE && names.indexOf(name) !== i);
  if (twice !== undefined) throw usageError(`${flag} names ${twice} twice`);
  return endpoints;
}

/** @throws CliError usage naming the flag that is missing */
export function requireSetting(flags: GlobalFlags, key: ContextKey, why: string): string {
  const value = flags[key];
  if (value !== undefined) return value;
  const flag = key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  throw usageError(
    `--${flag} is missing: ${why}; give the flag, set TAACTL_${flag.replace('-', '_').toUpperCase()}, or use a context`,
  );
}

interface ConnectedToEach extends ClusterAccess {
  /** Connects to a single node. That connection is closed together with `connection`. */
  readonly only: (endpoint: Endpoint) => Connection;
  /** From now on, `connection` follows changes of the members, unless all configured endpoints have names. */
  readonly follow: () => void;
  /** Where taactl keeps what it learns about this cluster. It may not exist yet. */
  readonly stateDirectory: string;
}

/** The refusal of a key in the clear outside a laboratory. */
export async function unencryptedKeyError(flags: GlobalFlags): Promise<CliError> {
  const { notEncrypted } = await import('#operations/cluster-client/credentials.js');
  return new CliError(exitCodes.usage, 'KEY_NOT_ENCRYPTED', notEncrypted(flags.key ?? 'the key'));
}

interface ConnectionOptions {
  /** For a command that works while no node answers. It must refuse an unencrypted key outside a laboratory itself. */
  readonly checksKeyItself?: boolean;
}

/** Reads credentials, connects, runs `work`, closes. gRPC is loaded here, so that help and offline commands stay quick. */
export async function withConnection<T>(
  given: GlobalFlags,
  session: Session,
  work: (connected: ConnectedToEach) => Promise<T>,
  { checksKeyItself = false }: ConnectionOptions = {},
): Promise<T> {
  const flags = resolveFlags(given, session);
  const endpoints = parseEndpoints(requireSetting(flags, 'endpoints', 'it gives the addresses of the nodes'));
  const files = {
    ca: requireSetting(flags, 'ca', 'it names the root certificate to trust'),
    cert: requireSetting(flags, 'cert', 'it names your certificate'),
    key: requireSetting(flags, 'key', 'it names your private key'),
    passphraseFile: flags.passphraseFile ?? null,
    signingKey: flags.signingKey,
  };
  const { readCredentials } = await import('#operations/cluster-client/credentials.js');
  const { Connection: Connecting } = await import('#operations/cluster-client/connection.js');
  const { OwnCertificate } = await import('#operations/operator/renewal/own-certificate.js');
  const { possiblyOldWarning } = await import('#operations/cluster-client/possibly-old.js');
  const { watching } = session;
  const configured = watching?.credentials ?? readCredentials(files);
  if (watching !== undefined) watching.credentials = configured;
  const own = new OwnCertificate(configured, session.environment, warnerOf(session));
  own.requireUnexpired(files.cert);
  const { credentials } = own;
  const isOfSubscriber = credentials.identity.role === 'subscriber';
  if (isOfSubscriber) requireForSubscribers(flags._ ?? []);
  const opened: Connection[] = [];
  const vainWaits: VainWaits = new Map();
  let hasToldOfHistory = false;
  const open = (to: readonly Endpoint[], signal = watching?.signal): Connection =>
    new Connecting({
      cluster: credentials.identity.clusterId,
      endpoints: to,
      tls: own.credentials.tls,
      isOfSubscriber,
      isReadOnly: flags.dryRun === true,
      isLocal: readsLocally(flags._ ?? []),
      onPossiblyOld: (old) => warnerOf(session)(possiblyOldWarning(old, isOfSubscriber)),
      signal,
      vainWaits,
      onMissingHistory: (detail) => {
        if (!hasToldOfHistory) warnerOf(session)(detail);
        hasToldOfHistory = true;
      },
    });
  const connect = (to: readonly Endpoint[]): Connection => {
    const connection = open(to);
    opened.push(connection);
    return connection;
  };
  const ended = new AbortController();
  let renewalTimer: NodeJS.Timeout | undefined;
  try {
    // Addresses on the command line or in the environment are meant for this once.
    const isFromContext =
      given.endpoints === undefined && (session.environment['TAACTL_ENDPOINTS'] ?? '') === '';
    const memory =
      isFromContext && !isOfSubscriber ? new RememberedEndpoints(own.directory, flags.endpoints ?? '') : null;
    const learnt = endpoints.some(({ node }) => node === ANY_NODE)
      ? await discoverEndpoints(connect, endpoints, watching?.learnt ?? memory?.endpoints, memory !== null)
      : null;
    if (learnt !== null) await memory?.keep(learnt);
    if (watching !== undefined && learnt !== null) watching.learnt = learnt;
    const connection = connect(learnt ?? endpoints);
    rememberNames(session.environment, {
      cluster: connection.cluster,
      kind: 'node',
      names: (learnt ?? endpoints).map(({ node }) => node),
      isComplete: learnt !== null,
    });
    const needsLaboratory = !credentials.isKeyEncrypted && !checksKeyItself;
    if (needsLaboratory && !(await connection.call('GetStatus', {})).value.laboratory)
      throw await unencryptedKeyError(flags);
    // The console runs for months.
    renewalTimer = setInterval(() => void own.refresh(connection), HOUR_MS);
    const follow = (): void => {
      if (learnt !== null)
        void followMembers(connection, (to) => open(to, ended.signal), endpoints, memory, ended.signal);
    };
    const result = await work({
      connection,
      credentials,
      stateDirectory: own.directory,
      follow,
      only: (endpoint) => connect([endpoint]).forTask({ isLocal: true }),
    });
    if (flags.dryRun !== true) await own.refresh(connection);
    return result;
  } finally {
    ended.abort();
    clearInterval(renewalTimer);
    for (const each of opened) each.close();
  }
}
