/** The options that describe a clock's time sources. This file checks that the sources can work together, and prepares their settings for the worker. */

import { isIPv4 } from 'node:net';
import { max } from '#base/time/arithmetic.js';
import { NS_PER_S, NS_PER_US } from '#base/time/types.js';
import type { SourceRole } from './core/events.js';
import {
  fasterProfile,
  hostProfile,
  monitorProfile,
  standardProfile,
  type ClockProfile,
} from './core/profile.js';
import { ClockConfigError } from './errors.js';
import type { NtpKey } from './mac.js';
import type { WorkerSource } from './worker-protocol.js';

interface NamedSource {
  /** Unique name, for records. */
  readonly name: string;
  /**
   * The organisation that runs the source. Monitors of two named operators can stop the clock; without names it takes three.
   */
  readonly operator?: string;
}

/** An NTP server. */
export interface NtpSourceOptions extends NamedSource {
  /** Host name (all of its addresses are used), or one address or several, which share one budget. */
  readonly host: string | readonly string[];
  /** UDP port, 1 … 65535. */
  readonly port: number;
  /** References steer the clock; monitors only check the references; a frequency standard carries the clock while they are silent. */
  readonly role: SourceRole;
  /** For a frequency standard: the largest error of its rate, parts per billion. */
  readonly ratePpb?: number;
  /** For a frequency standard: the stratum that its answers must carry. Default: any. */
  readonly stratum?: number;
  /** AES-CMAC key; without one answers are not authenticated. */
  readonly key?: NtpKey;
  /** Refid that responses must carry, one to four ASCII letters (for UTC(NICT) those that NICT publishes) or an IPv4 address. Default: any. */
  readonly refid?: string;
  /** For a reference: the error that is assumed of it whenever it states a smaller one, microseconds. */
  readonly leastErrorUs?: number;
  /** For a reference with `leastErrorUs`: who reads the clock when a packet leaves and arrives. Default: the program. */
  readonly timeStamps?: 'kernel' | 'program';
  /** For a reference with `leastErrorUs` that is the site's own: its polling interval. Default: the profile's. */
  readonly pollSeconds?: number;
}

/**
 * An NTP server with Network Time Security. Monitors only: NTS needs AES-SIV, which is on no CRYPTREC list. The allow-list has
 * a named exception for monitors, because they never steer the clock.
 */
export interface NtsSourceOptions extends NamedSource {
  readonly role: SourceRole;
  readonly nts: {
    /** Name in the certificate of the key-establishment server. */
    readonly server: string;
    /** TCP port, usually 4460. */
    readonly port: number;
    /** PEM of the accepted root certificates. Default: those that Node ships. */
    readonly ca?: string;
  };
}

/** The chronyd that disciplines this host. Its role depends on the source that it has selected. */
export interface ChronydSourceOptions extends NamedSource {
  readonly chronyd: {
    /** IPv4 address and UDP port of its command interface, usually 127.0.0.1 and 323. */
    readonly address: string;
    readonly port: number;
    /**
     * Addresses and refids of those of chronyd's sources that give UTC(NICT). While one of them is selected, chronyd is a
     * reference, otherwise a monitor.
     */
    readonly references: readonly string[];
  };
}

export type ClockSourceOptions = NtpSourceOptions | NtsSourceOptions | ChronydSourceOptions;

function fail(problem: string, remedy: string): never {
  throw new ClockConfigError(problem, remedy);
}

function checkPort(name: string, what: string, port: number): void {
  if (!Number.isInteger(port) || port < 1 || port > 65_535)
    fail(`clock source ${name}: ${what} ${port} is not possible`, 'use a number from 1 to 65535');
}

function checkStandard({ name, role, host, key, ratePpb, stratum }: NtpSourceOptions): void {
  if (role !== 'standard') {
    if (ratePpb !== undefined || stratum !== undefined)
      fail(
        `clock source ${name}: a ${role} has no ${ratePpb === undefined ? 'stratum' : 'ratePpb'}`,
        'remove it, or give the source the role standard',
      );
    return;
  }
  if (key === undefined)
    fail(
      `clock source ${name}: a frequency standard must be authenticated`,
      'give it an AES-CMAC key, as "key: { id: 1, file: standard.key }"',
    );
  if (ratePpb === undefined)
    fail(
      `clock source ${name}: a frequency standard needs ratePpb`,
      'state the largest error of its rate, with ageing and temperature: 100 suits a rubidium clock',
    );
  if ([host].flat().length > 1)
    fail(`clock source ${name}: a frequency standard is one device`, 'give it one "address"');
}

/** The program's own delays, and the drift between slow polls, hide the small errors that an appliance does not state. */
function checkPrecision({ name, role, leastErrorUs, timeStamps, pollSeconds }: NtpSourceOptions): void {
  const narrowing = timeStamps === 'kernel' ? 'timeStamps: kernel' : pollSeconds && 'pollSeconds';
  if (role !== 'reference' && (narrowing ?? leastErrorUs) !== undefined)
    fail(
      `clock source ${name}: ${narrowing ?? 'leastErrorUs'} is for references only, and this is a ${role}`,
      'remove that key',
    );
  if (narrowing !== undefined && leastErrorUs === undefined)
    fail(
      `clock source ${name}: ${narrowing} needs leastErrorUs, because a narrower bound no longer covers the errors that a server does not state`,
      'state by how many microseconds its answers may differ from UTC(NICT), as "leastErrorUs: 50"',
    );
}

function checkNtp(source: NtpSourceOptions): void {
  const { name, port, refid } = source;
  checkStandard(source);
  checkPrecision(source);
  checkPort(name, 'port', port);
  if (refid !== undefined && !/^[!-~]{1,4}$/.test(refid) && !isIPv4(refid))
    fail(
      `clock source ${name}: refid ${JSON.stringify(refid)} is not possible`,
      'use 1 to 4 ASCII letters, as its server sends them, or an IPv4 address',
    );
}

function checkNts({ name, role }: NtsSourceOptions): void {
  if (role === 'monitor') return;
  fail(
    `clock source ${name}: NTS is for monitors only, because AES-SIV is on no CRYPTREC list`,
    `authenticate a ${role} with an AES-CMAC key, or make this source a monitor`,
  );
}

function checkChronyd({ name, chronyd }: ChronydSourceOptions): void {
  if (!isIPv4(chronyd.address))
    fail(
      `clock source ${name}: chronyd.address ${chronyd.address} is not an IPv4 address`,
      'use the one of its command interface, usually 127.0.0.1',
    );
  checkPort(name, 'chronyd port', chronyd.port);
}

function checkSource(source: ClockSourceOptions): void {
  if ('nts' in source) checkNts(source);
  else if ('chronyd' in source) checkChronyd(source);
  else checkNtp(source);
}

/**
 * Checks the sources for combinations that cannot work. The configuration reader has already checked each single value.
 * @throws ClockConfigError for sources with which `startClock` would refuse to start
 */
export function checkSources(sources: readonly ClockSourceOptions[]): void {
  sources.forEach(checkSource);
  const names = sources.map(({ name }) => name);
  const twice = names.find((name, at) => names.indexOf(name) !== at);
  if (twice !== undefined) fail(`two clock sources share the name ${twice}`, 'give each its own');
  const standards = sources.filter((source) => 'role' in source && source.role === 'standard');
  if (standards.length > 1)
    fail(
      `${standards.map(({ name }) => name).join(' and ')} have the role standard, and a node has only one`,
      "keep the one on this node's site",
    );
  if (!sources.some(canSteer))
    fail('no clock source has the role reference', 'name at least one source of UTC(NICT) with that role');
}

/** Whether the source may give the time. */
export const canSteer = (source: ClockSourceOptions): boolean =>
  'chronyd' in source ? source.chronyd.references.length > 0 : source.role === 'reference';

const leastErrorOf = (source: ClockSourceOptions): bigint =>
  'host' in source ? BigInt(source.leastErrorUs ?? 0) * NS_PER_US : 0n;

/** The largest of the least errors that the sources declare; 0 if none does. */
export const largestLeastError = (sources: readonly ClockSourceOptions[]): bigint =>
  sources.map(leastErrorOf).reduce(max, 0n);

export function workerSource(source: ClockSourceOptions, profile: ClockProfile): WorkerSource {
  const { name, operator } = source;
  const common = { name, refid: null, ...(operator === undefined ? {} : { operator }) };
  if ('nts' in source) {
    const { server, port, ca } = source.nts;
    const transport = { kind: 'nts', server, port, ca: ca ?? null } as const;
    return { ...common, role: 'monitor', profile: monitorProfile(profile), transport };
  }
  if ('chronyd' in source) {
    const { address, port, references } = source.chronyd;
    const transport = { kind: 'chronyd', address, port } as const;
    // chronyd counts as a monitor until it has reported which source it has selected.
    return { ...common, references, role: 'monitor', profile: hostProfile(profile), transport };
  }
  const { host, port, role, key, refid, ratePpb, stratum, timeStamps, pollSeconds } = source;
  const reference =
    pollSeconds === undefined ? profile : fasterProfile(profile, BigInt(pollSeconds) * NS_PER_S);
  const byRole = { reference, monitor: monitorProfile(profile), standard: standardProfile(profile) };
  return {
    ...common,
    refid: refid ?? null,
    role,
    ...(ratePpb === undefined ? {} : { ratePpb: BigInt(ratePpb) }),
    ...(stratum === undefined ? {} : { stratum }),
    leastErrorNs: leastErrorOf(source),
    profile: byRole[role],
    transport: {
      kind: 'ntp',
      hosts: [host].flat(),
      port,
      key: key ?? null,
      hasKernelStamps: timeStamps === 'kernel',
    },
  };
}
