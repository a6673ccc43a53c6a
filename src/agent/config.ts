/**
 * Reads the agent's YAML configuration (docs/reference/agent.md). No other file is read here, because `taa-agent close` must stop the TSA
 * even if the key files are unreadable.
 */

import { existsSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { isLoopback } from '#base/loopback.js';
import type { TokenHash } from '#base/crypto.js';
import { fileKinds, readNamedText } from '#platform/files/named-file.js';
import { rootSection, type Section } from '#platform/program/config-section.js';
import type { Endpoint } from '#sdk/index.js';
import { DAY_S, NS_PER_S } from '#base/time/types.js';
import { addressText, type HostPort } from '#platform/wire/host-port.js';
import { hostOf, keepsClientPath, portOf } from './address.js';
import { LEAST_DAILY_BUDGET, defaultDailyBudget } from './core/probe-schedule.js';
import { parseNetwork } from './proxies.js';

export const DEFAULT_CONFIG = '/etc/taa-agent/agent.yaml';
export const DEFAULT_DIRECTORY = '/var/lib/taa-agent';

/** Paths of PEM files. */
export interface KeyPairFiles {
  readonly certificate: string;
  readonly key: string;
}

/** How the agent reaches the TSA. */
export interface TsaConfig {
  /** With a path or query, every request goes to exactly this URL; otherwise the client's path is kept. */
  readonly tsa: string;
  /** The roots for an HTTPS URL in `tsa`; null for those of Node. */
  readonly ca: string | null;
  readonly timeoutMs: number;
  readonly maxResponseBytes: number;
}

/** How the agent asks the TSA for tokens of its own. */
export interface ProbeConfig extends TsaConfig {
  readonly everyMs: number;
  readonly maxPerDay: number;
  readonly path: string;
  readonly hash: TokenHash;
  /** An OID; null lets the TSA choose. */
  readonly policy: string | null;
  readonly headersFile: string | null;
}

export interface GateConfig extends TsaConfig {
  readonly listen: HostPort;
  /** Null: plain HTTP. */
  readonly tls: KeyPairFiles | null;
  readonly maxRequestBytes: number;
  readonly maxConnections: number;
  /** The paths of the TSA's server that anybody may GET. */
  readonly publicPaths: readonly string[];
  /** The addresses and networks whose `X-Forwarded-For` is believed. */
  readonly trustedProxies: readonly string[];
  readonly requireRegisteredUnit: boolean;
}

export interface SignServerConfig {
  readonly url: string;
  readonly worker: string;
  readonly tls: KeyPairFiles | null;
  readonly ca: string | null;
}

export type Command = readonly [program: string, ...args: string[]];

export interface CommandsConfig {
  readonly close: Command;
  readonly open: Command | null;
  readonly timeoutMs: number;
}

/** The host's chronyd. */
export interface ChronyConfig {
  /** False states that no chronyd runs, whatever files the host has. */
  readonly runs: boolean;
  /** Null: the file is looked for in the usual places. */
  readonly configuration: string | null;
  readonly commandPort: number;
}

export interface AgentConfig {
  readonly directory: string;
  /** Null: those that `taa-agent enrol` stored in the directory. */
  readonly credentials: (KeyPairFiles & { readonly genesis: string }) | null;
  readonly passphraseFile: string | null;
  readonly endpoints: readonly Endpoint[];
  readonly discover: boolean;
  readonly clock: 'host' | 'distributed';
  /** The host runs no TSA. The agent is open while the clock is certified, and needs neither a lease nor a unit. */
  readonly plainClock: boolean;
  readonly gate: GateConfig | null;
  /** Never null with a gate. */
  readonly probe: ProbeConfig | null;
  readonly signServer: SignServerConfig | null;
  readonly ntp: HostPort | null;
  readonly status: HostPort | null;
  readonly statusFile: string | null;
  readonly commands: CommandsConfig | null;
  readonly inbox: string;
  /** Null: for ever. */
  readonly keepReceiptsS: number | null;
  readonly chrony: ChronyConfig;
  /** What the file probably says by mistake, each with its line. */
  readonly warnings: readonly string[];
}

/** The outputs that must be told when the agent closes. */
export type OutputsConfig = Pick<AgentConfig, 'commands' | 'signServer' | 'statusFile'>;

/** Whether anything is configured that stops the TSA when the agent closes. A TSA goes on issuing when its NTP server is unsynchronised. */
export const canStopTsa = ({ gate, signServer, status, statusFile, commands }: AgentConfig): boolean =>
  [gate, signServer, status, statusFile, commands].some((output) => output !== null);

/** The keys of each section. A test compares them with the reference page. */
export const configKeys = {
  '': [
    ...['directory', 'genesis', 'certificate', 'key', 'passphraseFile', 'endpoints', 'discover', 'clock'],
    ...['gate', 'signServer', 'ntp', 'status', 'statusFile', 'onClose', 'onOpen', 'commandTimeout'],
    ...['probe', 'plainClock', 'inbox', 'keepReceipts', 'chrony'],
  ],
  gate: [
    ...['listen', 'tsa', 'certificate', 'key', 'ca'],
    ...['timeout', 'maxRequestBytes', 'maxResponseBytes', 'maxConnections'],
    ...['publicPaths', 'trustedProxies', 'requireRegisteredUnit', 'probe'],
  ],
  'gate.probe': ['every', 'maxPerDay', 'path', 'hash', 'policy', 'headersFile'],
  probe: ['tsa', 'ca', 'timeout', 'every', 'maxPerDay', 'hash', 'policy', 'headersFile'],
  signServer: ['url', 'worker', 'certificate', 'key', 'ca'],
  chrony: ['runs', 'configuration', 'commandPort'],
} as const;

/**
 * @param file null for the default file, which may be missing
 * @param directory overrides the key of that name
 * @throws ConfigError, NamedFileError
 */
export function readAgentConfig(file: string | null, directory?: string): AgentConfig {
  const path = file ?? DEFAULT_CONFIG;
  const text = file === null && !existsSync(path) ? '' : readNamedText(path, fileKinds.configuration);
  return parseAgentConfig(path, text, directory);
}

/** @throws ConfigError */
export function parseAgentConfig(file: string, text: string, givenDirectory?: string): AgentConfig {
  // Every key is optional, so a file may have nothing but comments.
  const root = rootSection(file, /^\s*(?!---\s*$)[^#\s]/m.test(text) ? text : '{}').allow(configKeys['']);
  const directory = givenDirectory ?? optionalPath(root, 'directory') ?? DEFAULT_DIRECTORY;
  const gate = root.has('gate') ? gateOf(root.section('gate')) : null;
  const signServer = root.has('signServer') ? signServerOf(root.section('signServer')) : null;
  if (gate !== null && signServer !== null && keepsClientPath(new URL(gate.tsa)))
    throw root
      .section('gate')
      .error(
        'tsa',
        "has no path, so anybody could set SignServer's time status through the gate",
        'give the whole URL of the time-stamp worker, such as http://127.0.0.1:8080/signserver/process?workerName=TimeStampSigner',
      );
  const ntp = ntpOf(root);
  const clock = root.oneOf('clock', ['host', 'distributed'], 'host');
  if (clock === 'distributed' && ntp === null)
    throw root.error('clock', 'the TSA can read distributed time only by NTP', 'add "ntp: 127.0.0.1:123"');
  return {
    directory,
    ...credentialsOf(root),
    discover: root.boolean('discover', true),
    clock,
    plainClock: plainClockOf(root),
    gate,
    probe: probeIn(root),
    signServer,
    ntp,
    status: root.has('status') ? root.hostPort('status') : null,
    statusFile: optionalPath(root, 'statusFile'),
    commands: commandsOf(root),
    inbox: optionalPath(root, 'inbox') ?? join(directory, 'inbox'),
    keepReceiptsS: root.has('keepReceipts')
      ? root.seconds('keepReceipts', 31 * DAY_S, 36_525 * DAY_S, 0)
      : null,
    chrony: chronyOf(root.has('chrony') ? root.section('chrony') : rootSection('', '{}')),
    warnings: root.warnings,
  };
}

function plainClockOf(root: Section): boolean {
  if (!root.boolean('plainClock', false)) return false;
  const ofTsa = ['gate', 'probe', 'signServer'].find((key) => root.has(key));
  if (ofTsa === undefined) return true;
  throw root.error(
    'plainClock',
    `says that this host runs no TSA, but ${ofTsa} names one`,
    'remove one of the two',
  );
}

function chronyOf(chrony: Section): ChronyConfig {
  const runs = chrony.allow(configKeys.chrony).boolean('runs', true);
  const configuration = optionalPath(chrony, 'configuration');
  if (!runs && configuration !== null)
    throw chrony.error(
      'runs',
      'says that no chronyd runs, but configuration names its file',
      'remove one of the two',
    );
  return { runs, configuration, commandPort: chrony.integer('commandPort', 0, 65_535, 323) };
}

const optionalPath = (section: Section, key: string): string | null =>
  section.has(key) ? section.path(key) : null;

const keyPairOf = (section: Section): KeyPairFiles | null =>
  section.has('certificate') || section.has('key')
    ? { certificate: section.path('certificate'), key: section.path('key') }
    : null;

function credentialsOf(root: Section): Pick<AgentConfig, 'credentials' | 'passphraseFile' | 'endpoints'> {
  const credentials = ['genesis', 'certificate', 'key'].some((key) => root.has(key))
    ? { genesis: root.path('genesis'), certificate: root.path('certificate'), key: root.path('key') }
    : null;
  const listed = root.has('endpoints') || credentials !== null ? root.list('endpoints') : [];
  const endpoints = listed.map((item) => ({
    node: item.allow(['node', 'address']).text('node'),
    address: addressText(item.hostPort('address')),
  }));
  return { credentials, passphraseFile: optionalPath(root, 'passphraseFile'), endpoints };
}

function urlOf(section: Section, key: string): string {
  const text = section.text(key);
  const url = URL.canParse(text) ? new URL(text) : null;
  if (url === null || !['http:', 'https:'].includes(url.protocol))
    throw section.error(key, `"${text}" is not an HTTP URL`, 'write it like http://127.0.0.1:8080');
  if (url.username !== '' || url.password !== '')
    throw section.error(key, 'has a user name or password, which the agent does not send', 'remove it');
  return url.href;
}

const tsaOf = (section: Section): TsaConfig => ({
  tsa: urlOf(section, 'tsa'),
  ca: optionalPath(section, 'ca'),
  timeoutMs: 1000 * section.seconds('timeout', 1, 300, 10),
  maxResponseBytes: section.integer('maxResponseBytes', 1_024, 10_000_000, 1_000_000),
});

function gateOf(gate: Section): GateConfig {
  gate.allow(configKeys.gate);
  const listen = gate.hostPort('listen');
  const tsa = urlOf(gate, 'tsa');
  const host = hostOf(new URL(tsa));
  const isSameHost = host === listen.host || (isLoopback(host) && ['0.0.0.0', '::'].includes(listen.host));
  if (isSameHost && portOf(new URL(tsa)) === listen.port)
    throw gate.error('tsa', 'is the address of the gate itself', 'move the TSA to another port, on loopback');
  return {
    ...tsaOf(gate),
    listen,
    tls: keyPairOf(gate),
    maxRequestBytes: gate.integer('maxRequestBytes', 256, 10_000_000, 65_536),
    maxConnections: gate.integer('maxConnections', 1, 100_000, 1_024),
    publicPaths: (gate.has('publicPaths') ? gate.texts('publicPaths') : []).map((path) =>
      checkedPath(gate, 'publicPaths', path),
    ),
    trustedProxies: (gate.has('trustedProxies') ? gate.texts('trustedProxies') : []).map((text) =>
      checkedProxy(gate, text),
    ),
    requireRegisteredUnit: gate.boolean('requireRegisteredUnit', true),
  };
}

function checkedProxy(gate: Section, text: string): string {
  const network = parseNetwork(text);
  if (network !== null && network.prefix > 0) return text;
  throw gate.error(
    'trustedProxies',
    network === null
      ? `"${text}" is neither an IP address nor a network`
      : `"${text}" would let every client choose its own address`,
    'list the load balancers like [192.0.2.10, 10.0.5.0/24]',
  );
}

function checkedPath(section: Section, key: string, path: string): string {
  if (/^\/[!-~]*$/.test(path) && !path.includes('*')) return path;
  throw section.error(
    key,
    `"${path}" is not the path of a URL`,
    'write it in full, with a slash at its start',
  );
}

function probeIn(root: Section): ProbeConfig | null {
  const own = root.has('probe') ? root.section('probe').allow(configKeys.probe) : null;
  if (!root.has('gate')) return own && probeOf(own, tsaOf(own));
  if (own !== null)
    throw root.error(
      'probe',
      'is for an agent without a gate',
      'a gate probes its own TSA; move the settings to gate.probe',
    );
  const gate = root.section('gate');
  const probe = gate.has('probe') ? gate.section('probe') : rootSection('', '{}');
  return probeOf(probe.allow(configKeys['gate.probe']), tsaOf(gate));
}

function probeOf(probe: Section, target: TsaConfig): ProbeConfig {
  const tsa = new URL(target.tsa);
  const everyS = probe.seconds('every', 1, 3_600, 60);
  const path = probe.optionalText('path');
  const policy = probe.optionalText('policy');
  if (path !== null && !keepsClientPath(tsa))
    throw probe.error('path', 'would probe another URL than the one that clients reach', 'remove it');
  if (policy !== null && !/^([01]\.[1-3]?\d|2\.(0|[1-9]\d*))(\.(0|[1-9]\d*))+$/.test(policy))
    throw probe.error('policy', `"${policy}" is not an OID`, 'write it like 1.2.3.4.1');
  return {
    ...target,
    everyMs: 1000 * everyS,
    maxPerDay: probe.integer(
      'maxPerDay',
      LEAST_DAILY_BUDGET,
      1_000_000,
      defaultDailyBudget(BigInt(everyS) * NS_PER_S),
    ),
    path: path === null ? tsa.pathname + tsa.search : checkedPath(probe, 'path', path),
    hash: probe.oneOf('hash', ['sha256', 'sha384', 'sha512'], 'sha256'),
    policy,
    headersFile: optionalPath(probe, 'headersFile'),
  };
}

function signServerOf(section: Section): SignServerConfig {
  section.allow(configKeys.signServer);
  return {
    url: urlOf(section, 'url'),
    worker: section.text('worker'),
    tls: keyPairOf(section),
    ca: optionalPath(section, 'ca'),
  };
}

function ntpOf(root: Section): HostPort | null {
  if (!root.has('ntp')) return null;
  const address = root.hostPort('ntp');
  if (isIP(address.host) !== 0 && isLoopback(address.host)) return address;
  throw root.error(
    'ntp',
    `${address.host} is not a loopback address, and this NTP is not authenticated`,
    'use 127.0.0.1 or [::1]; other hosts take their time from the nodes',
  );
}

function commandOf(root: Section, key: string): Command {
  const [program = '', ...args] = root.texts(key);
  if (program === '' || (args.length === 0 && /^[^/]*\s/.test(program)))
    throw root.error(
      key,
      'names no program',
      `it is not run by a shell, so write e.g. ${key}: [systemctl, stop, tsa]`,
    );
  return [program, ...args];
}

function commandsOf(root: Section): CommandsConfig | null {
  if (!root.has('onClose')) {
    if (!root.has('onOpen')) return null;
    throw root.error('onOpen', 'would start the TSA, but nothing would stop it', 'add onClose');
  }
  return {
    close: commandOf(root, 'onClose'),
    open: root.has('onOpen') ? commandOf(root, 'onOpen') : null,
    timeoutMs: 1000 * root.seconds('commandTimeout', 1, 3_600, 120),
  };
}
