/** The `clock` section of the configuration: the time sources, and the host's clock. */

import type { Stats } from 'node:fs';
import { isIP } from 'node:net';
import { MAX_LISTED } from '#state-machine/members/node-report.js';
import type { ClusterPolicy } from '#state-machine/model.js';
import { CHRONY_FILES, findChronyFile } from '#platform/files/chrony/configuration.js';
import { isDeclared } from '#clock/core/standard/identity.js';
import {
  canSteer,
  checkSources,
  ClockConfigError,
  profiles,
  type ClockSourceOptions,
  type NtpKey,
  type NtpSourceOptions,
  type ProfileName,
  type SourceRole,
} from '#clock/index.js';
import { textOf } from '#base/unicode.js';
import { fileKinds, NamedFileError, readNamedFile } from '#platform/files/named-file.js';
import { certificatesOf, explainWrongFile } from '#platform/pki/foreign-files.js';
import { isPrivate } from '#platform/pki/key-store.js';
import { encodePem } from '#platform/pki/pem.js';
import { NS_PER_S, NS_PER_US } from '#base/time/types.js';
import { endsInNumber, parseHostPort, type HostPort } from '#platform/wire/host-port.js';
import type { Section } from '#platform/program/config-section.js';

export interface HostClockConfig {
  /** Command interface of the host's chronyd. */
  readonly chronyd: HostPort;
  /** Path of chronyd's configuration file. */
  readonly configuration: string;
}

export interface ClockConfig {
  readonly profile: ProfileName;
  readonly sources: readonly ClockSourceOptions[];
  /** Floor of the assumed oscillator rate error, parts per billion. */
  readonly rhoFloorPpb: number;
  /** The node's leap-seconds.list; null for the table that the program was built with. */
  readonly leapSeconds: string | null;
  /** Null in a laboratory that does not configure it; the host's clock is not checked then. */
  readonly hostClock: HostClockConfig | null;
  /** Other servers that keep logs: the daily report compares their clocks with the TAA clock. */
  readonly otherServers: readonly { readonly name: string; readonly address: HostPort }[];
}

const NTS_PORT = 4460;
const DEFAULT_CHRONYD: HostPort = { host: '127.0.0.1', port: 323 };
const roles = ['reference', 'monitor', 'standard'] as const;
/** A standard that is worse than this is no better than the host's own crystal. */
const MAX_STANDARD_PPB = 10_000;
/** A server that states a larger error is refused. */
const MAX_LEAST_ERROR_US = Number(profiles.leased.maxRootDistanceNs / NS_PER_US);
/** From the pace of a start to the usual pace. */
const MIN_POLL_SECONDS = Number(profiles.leased.startPollNs / NS_PER_S);
const MAX_POLL_SECONDS = Number(profiles.leased.pollNs / NS_PER_S);
const NICT_HOST = /(^|\.)nict(\.go)?\.jp\.?$/i;

export function readClock(clock: Section, lab: boolean): ClockConfig {
  clock.allow(['profile', 'sources', 'rhoFloorPpb', 'leapSeconds', 'hostClock', 'otherServers']);
  const profile = clock.oneOf('profile', ['public-nict', 'leased', 'lab']);
  if (profile === 'lab' && !lab) {
    throw clock.error(
      'profile',
      'lab is not possible here',
      'the lab profile polls too often for real servers; it needs lab: true',
    );
  }
  const sources = clock.list('sources').map((source) => readSource(source, profile));
  requireUsable(clock, sources);
  requireOneBudget(clock, profile, sources);
  requireAddresses(clock, profile, sources);
  return {
    profile,
    sources,
    rhoFloorPpb: clock.integer('rhoFloorPpb', 2_000, 1_000_000, 15_000),
    leapSeconds: clock.has('leapSeconds') ? clock.path('leapSeconds') : null,
    hostClock: readHostClock(clock, lab),
    otherServers: clock.has('otherServers') ? readOtherServers(clock) : [],
  };
}

/** What `taad --check-config` says about a frequency standard; nothing if there is none. */
export function standardAdvice(
  { sources }: ClockConfig,
  { confirmBy }: Pick<ClusterPolicy, 'confirmBy'>,
): readonly string[] {
  const standard = sources.filter((source) => 'host' in source).find(({ role }) => role === 'standard');
  if (standard === undefined) return [];
  const { name, stratum, refid = null } = standard;
  const advice = [
    `frequency standard ${name}: nothing may steer or smear it, no other site may use it, and a majority of the voters needs one`,
  ];
  if (!isDeclared({ stratum, refid }))
    advice.push(
      `warning: the node would not notice if ${name} fell back to a crystal; declare its "stratum" and "refid", which taactl clock status shows`,
    );
  if (confirmBy === 'reference')
    advice.push(
      'warning: the policy has confirmBy: reference, so no certificate is issued while the reference is silent, although the standard carries the clock; set confirmBy: peers with taactl policy change',
    );
  return advice;
}

/** Runs the clock's own validation of sources, which would otherwise fail at its start. */
function requireUsable(clock: Section, sources: readonly ClockSourceOptions[]): void {
  try {
    checkSources(sources);
  } catch (error) {
    throw error instanceof ClockConfigError ? clock.error('sources', error.problem, error.remedy) : error;
  }
}

/** Each source gets the whole polling budget of its profile, and NICT allows only that much in total. */
function requireOneBudget(
  clock: Section,
  profile: ProfileName,
  sources: readonly ClockSourceOptions[],
): void {
  const references = sources.filter((source) => 'host' in source && source.role === 'reference');
  if (profile !== 'public-nict' || references.length <= 1) return;
  throw clock.error(
    'sources',
    `has ${references.length} references that are asked by NTP, and together they would ask NICT more often than it allows`,
    'make one source of them: its name as "address", or all of their addresses as "addresses"',
  );
}

/** With too few addresses the clock would be acquiring for ever. Host names are not checked, because they resolve only at run time. */
function requireAddresses(
  clock: Section,
  profile: ProfileName,
  sources: readonly ClockSourceOptions[],
): void {
  const needed = profiles[profile].addressesNeeded;
  const addresses = new Set<string>();
  for (const source of sources.filter(canSteer)) {
    if ('nts' in source) continue;
    // Among chronyd's references, what is no address is the refid of a receiver, which is enough by itself.
    const names = 'host' in source ? [source.host].flat() : source.chronyd.references;
    if (names.some((name) => isIP(name) === 0)) return;
    for (const host of 'host' in source ? names : [source.chronyd.address]) addresses.add(host);
  }
  if (addresses.size >= needed) return;
  throw clock.error(
    'sources',
    `has references at ${addresses.size} address${addresses.size === 1 ? '' : 'es'}, and profile ${profile} serves time only with ${needed}`,
    'list several servers of UTC(NICT) as its "addresses", or use profile: leased if you have a leased line to that server',
  );
}

/** If no file exists, the check of the host's clock reports the first one as missing. */
const usualChronyFile = (): string => findChronyFile() ?? CHRONY_FILES[0];

function readHostClock(clock: Section, lab: boolean): HostClockConfig | null {
  if (!clock.has('hostClock'))
    return lab ? null : { chronyd: DEFAULT_CHRONYD, configuration: usualChronyFile() };
  const host = clock.section('hostClock').allow(['chronyd', 'configuration']);
  return {
    chronyd: host.has('chronyd') ? host.hostPort('chronyd') : DEFAULT_CHRONYD,
    configuration: host.has('configuration') ? host.path('configuration') : usualChronyFile(),
  };
}

function readOtherServers(clock: Section): ClockConfig['otherServers'] {
  const servers = clock.list('otherServers').map((server) => {
    server.allow(['name', 'address']);
    return { name: server.text('name'), address: server.hostPort('address') };
  });
  if (servers.length <= MAX_LISTED) return servers;
  throw clock.error(
    'otherServers',
    `has ${servers.length} servers, and a report holds ${MAX_LISTED}`,
    'let another node check the rest',
  );
}

function readSource(source: Section, profile: ProfileName): ClockSourceOptions {
  if (source.has('nts')) return readNts(source);
  if (source.has('chronyd')) return readChronyd(source);
  source.allow([
    'name',
    'operator',
    source.has('addresses') ? 'addresses' : 'address',
    'role',
    'refid',
    'key',
    'ratePpb',
    'stratum',
    'leastErrorUs',
    'timeStamps',
    'pollSeconds',
  ]);
  const { host, port } = source.has('addresses') ? readAddresses(source) : source.hostPort('address');
  const options: NtpSourceOptions = { ...readName(source), host, port, role: readRole(source) };
  const refid = source.optionalText('refid');
  const key = source.has('key') ? readKey(source.section('key')) : null;
  const rate = source.has('ratePpb') ? { ratePpb: source.integer('ratePpb', 1, MAX_STANDARD_PPB) } : {};
  const stratum = source.has('stratum') ? { stratum: source.integer('stratum', 0, 255) } : {};
  return {
    ...options,
    ...rate,
    ...stratum,
    ...readPrecision(source, profile, [host].flat()),
    ...(refid === null ? {} : { refid }),
    ...(key === null ? {} : { key }),
  };
}

function readPrecision(
  source: Section,
  profile: ProfileName,
  hosts: readonly string[],
): Pick<NtpSourceOptions, 'leastErrorUs' | 'timeStamps' | 'pollSeconds'> {
  if (source.has('pollSeconds') && (profile !== 'leased' || hosts.some((host) => NICT_HOST.test(host))))
    throw source.error(
      'pollSeconds',
      "is only for a site's own server with profile: leased, because NICT limits the requests to its servers",
      'remove the key',
    );
  return {
    ...(source.has('leastErrorUs') && {
      leastErrorUs: source.integer('leastErrorUs', 1, MAX_LEAST_ERROR_US),
    }),
    ...(source.has('timeStamps') && { timeStamps: source.oneOf('timeStamps', ['kernel', 'program']) }),
    ...(source.has('pollSeconds') && {
      pollSeconds: source.integer('pollSeconds', MIN_POLL_SECONDS, MAX_POLL_SECONDS),
    }),
  };
}

/** Several servers that form one source: they are polled in turn and share its budget. */
function readAddresses(source: Section): { readonly host: readonly string[]; readonly port: number } {
  const servers = source.texts('addresses').map(parseHostPort);
  const port = servers[0]?.port ?? 0;
  const host = servers.flatMap((server) =>
    server !== null && server.port === port && isIP(server.host) !== 0 ? [server.host] : [],
  );
  if (host.length > 0 && host.length === servers.length) return { host, port };
  throw source.error(
    'addresses',
    'must be IP addresses with the same port',
    'write them as ["192.0.2.1:123", "192.0.2.2:123"]; for a host name, use "address" instead',
  );
}

function readName(source: Section): { name: string; operator?: string } {
  const operator = source.optionalText('operator');
  return { name: source.text('name'), ...(operator === null ? {} : { operator }) };
}

const readRole = (source: Section): SourceRole => source.oneOf('role', roles);

function readNts(source: Section): ClockSourceOptions {
  source.allow(['name', 'operator', 'role', 'nts']);
  const nts = source.section('nts').allow(['server', 'port', 'ca']);
  return {
    ...readName(source),
    role: readRole(source),
    nts: {
      server: readServerName(nts),
      port: nts.integer('port', 1, 65_535, NTS_PORT),
      ...(nts.has('ca') ? { ca: readRoots(nts, 'ca') } : {}),
    },
  };
}

function readChronyd(source: Section): ClockSourceOptions {
  source.allow(['name', 'chronyd']);
  const chronyd = source.section('chronyd').allow(['address', 'references']);
  const { host, port } = chronyd.has('address') ? chronyd.hostPort('address') : DEFAULT_CHRONYD;
  return {
    name: source.text('name'),
    chronyd: {
      address: host,
      port,
      references: chronyd.has('references') ? chronyd.texts('references') : [],
    },
  };
}

/**
 * Rejects a partial IP address: the server's certificate is checked against this name, and the system would expand it to another address.
 */
function readServerName(nts: Section): string {
  const name = nts.text('server');
  if (isIP(name) !== 0 || !endsInNumber(name)) return name;
  throw nts.error('server', `"${name}" is not a complete IP address`, 'write the name of the server');
}

/** The certificates as PEM. TLS would take an empty text for no setting, and trust the system's roots. */
function readRoots(section: Section, key: string): string {
  return readOf(section, key, (path) => {
    const bytes = readNamedFile(path, fileKinds.pem);
    const roots = certificatesOf(bytes);
    if (roots.length > 0) return roots.map((der) => encodePem('CERTIFICATE', der)).join('');
    throw section.error(
      key,
      `${path} ${explainWrongFile('certificate', path, bytes)}`,
      "to trust the system's roots, remove this key",
    );
  });
}

function readOf(section: Section, key: string, read: (path: string) => string): string {
  try {
    return read(section.path(key));
  } catch (cause) {
    if (!(cause instanceof NamedFileError)) throw cause;
    throw section.error(key, `cannot be read: ${cause.message}`, 'check the path and its permissions');
  }
}

/** A shared key is never in the configuration itself, which gives only its `id` and a file with 32 or 64 hexadecimal digits. */
function readKey(section: Section): NtpKey {
  section.allow(['id', 'file']);
  const id = section.integer('id', 1, 65_535);
  const requirePrivate = (found: Stats): void => {
    if (!isPrivate(found)) throw section.error('file', 'can be read by others', 'run chmod 600 on it');
  };
  const digits = readOf(section, 'file', (path) =>
    textOf(readNamedFile(path, fileKinds.passphrase, requirePrivate)),
  ).trim();
  if (!/^([0-9a-fA-F]{32}|[0-9a-fA-F]{64})$/.test(digits)) {
    throw section.error(
      'file',
      'does not hold an AES-CMAC key',
      'write 32 (AES-128) or 64 (AES-256) hexadecimal digits into it and nothing else; keys for MD5 or SHA are not accepted',
    );
  }
  return { id, secret: new Uint8Array(Buffer.from(digits, 'hex')) };
}
