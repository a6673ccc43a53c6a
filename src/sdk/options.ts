/** The options of `connect`. Whatever can be checked without a network is checked before the first connection. */

import { join, resolve } from 'node:path';
import { messageOf } from '#base/thrown.js';
import { RENEWED_CERTIFICATE } from '#platform/files/renewed-certificate.js';
import { type DurNs, type TaiNs, NS_PER_MS, durNs } from '#base/time/types.js';
import { equalBytes } from '#base/bytes.js';
import { trustOfGenesis, type BundleTrust } from '#evidence/certificate/bundle.js';
import { nodeVerifier } from '#base/crypto.js';
import { verifyGenesis, type Genesis } from '#evidence/genesis.js';
import { isIdentityName } from '#evidence/identity.js';
import { interlockChecks, type InterlockReport } from '#evidence/interlock-report.js';
import { parseHostPort } from '#platform/wire/host-port.js';
import { slewSettingsOf, type SlewSettings } from './chrony-slew.js';
import type { Endpoint } from './core/directory.js';
import { SdkError } from './errors.js';
import { openCredential, type Credential, type TlsOptions } from './tls.js';
import { warnOfUnknown, type Names } from './unknown-names.js';

/** The clock from which a TSA takes the time of its tokens, if it is not the one of the SDK. */
export interface TsaClock {
  /** `utc`: the clock keeps UTC, and `now` converts it to TAI; audits within 5 s of a leap second are then inconclusive. */
  readonly timescale: 'tai' | 'utc';
  /**
   * The time, always in TAI nanoseconds since 1970-01-01T00:00:00 TAI; null while the clock does not know it. Called several times a
   * second: it must return at once, and not throw.
   */
  now(): TaiNs | null;
}

export type { Endpoint };

/** The options of `connect`: which cluster to trust, how to reach it, and where to store the evidence. */
export interface ConnectOptions {
  /** Id of the cluster, for example `taa.example.jp`. */
  readonly cluster: string;
  /** The signed genesis file, byte for byte: the one trust anchor for everything that nodes send. */
  readonly trust: Uint8Array;
  /** One or more, nearest first as far as known: the SDK measures the distances and reorders them. */
  readonly endpoints: readonly Endpoint[];
  /**
   * Also connect to the members that `endpoints` does not name, at the addresses that the nodes announce. Default: true. A node that was
   * removed from the cluster is dropped in either case.
   */
  readonly discover?: boolean;
  /** Certificate and private key of this TSA. The CA certificates come from the genesis. */
  readonly tls: TlsOptions;
  /** Directory for the stop file and the certificates, used by this process alone. Created if it is missing. */
  readonly store: string;
  /** The clock to be audited. Default: the clock of the SDK itself, see `TsaClient.now`. */
  readonly clock?: TsaClock;
  /**
   * Time between the starts of two audits; at least 100 ms, since no node audits a device more often. Default: as the device's
   * policy says. Shortened to the longer one of the policy's interval and a third of the lease, so that the interlock does
   * not close between audits. Unit: ns.
   */
  readonly auditEveryNs?: bigint;
  /** Name and version of the TSA's software, for the audit log; 1 to 64 characters. Default: `taa/sdk`. */
  readonly software?: string;
  /**
   * Largest rate error of this machine's monotonic clock, 1 to 10^8. Default: 600,000 (500 ppm of slewing, and the crystal's own
   * error). chronyd's `maxslewrate` must not exceed this value less 100 ppm. Unit: parts per billion.
   */
  readonly rateErrorPpb?: number;
  /**
   * The file that this host's chronyd reads, or `false` to state that no chronyd runs. While the file allows a faster slew than
   * `rateErrorPpb` covers, or has never been read, the interlock is closed with `CHRONY_SLEW`. On Linux without such a file, a token can be
   * confirmed only within about five times the limit. Default: `/etc/chrony/chrony.conf` and `/etc/chrony.conf`, or `/usr/etc/chrony.conf`
   * in place of the latter, as far as they exist. With the genesis of a laboratory, only a file that is named here is read.
   */
  readonly chronyConfiguration?: string | false;
  /** Write the certificate (`.p7m`) and its chain (`.pem`) beside each receipt, for verification with OpenSSL. Default: false. */
  readonly opensslFiles?: boolean;
  /** States that the program calls `recordToken` for each token. A device with a recording unit gets no lease without it. Default: false. */
  readonly recordsTokens?: boolean;
  /**
   * What the program checks before a token leaves, in place of `recordsTokens`. It is signed with each audit, and every Yes names it, so it
   * must be true. Default: the clock is checked before each token, as `assertMayIssue` does.
   */
  readonly interlockReport?: () => InterlockReport;
  /**
   * Whether the client signs that the TSA has stopped, when it gets a stop order. Set it to false in a program that only has a clock audited
   * and cannot stop the TSA, because the log keeps the signature as proof of the stop. Default: true.
   */
  readonly acknowledgesStops?: boolean;
}

export interface CheckedOptions {
  readonly cluster: string;
  readonly endpoints: readonly Endpoint[];
  readonly discover: boolean;
  readonly genesis: Genesis;
  readonly trust: BundleTrust;
  readonly credential: Credential;
  readonly store: string;
  readonly clock: TsaClock | null;
  readonly auditEvery: DurNs | null;
  readonly software: string;
  readonly rateErrorPpb: number | undefined;
  /** Null if no chrony.conf can close the interlock. */
  readonly slew: SlewSettings | null;
  readonly opensslFiles: boolean;
  readonly acknowledgesStops: boolean;
  readonly interlockReport: () => InterlockReport | undefined;
}

const optionNames: Names<ConnectOptions> = {
  cluster: true,
  trust: true,
  endpoints: true,
  discover: true,
  tls: true,
  store: true,
  clock: true,
  auditEveryNs: true,
  software: true,
  rateErrorPpb: true,
  chronyConfiguration: true,
  opensslFiles: true,
  recordsTokens: true,
  interlockReport: true,
  acknowledgesStops: true,
};
const tlsNames: Names<TlsOptions> = { cert: true, key: true, passphrase: true };

const SHORTEST_AUDIT_INTERVAL = 100n * NS_PER_MS;

/** @throws SdkError OPTIONS_INVALID, GENESIS_INVALID or CREDENTIAL_INVALID */
export function checkOptions(options: ConnectOptions): CheckedOptions {
  requireAll(options);
  const { cluster, endpoints, store, clock, auditEveryNs, software = 'taa/sdk', rateErrorPpb } = options;
  const { opensslFiles = false, discover = true, acknowledgesStops = true } = options;
  requireEndpoints(endpoints);
  if (store === '') throw invalid('`store` names no directory');
  if (auditEveryNs !== undefined) requireInterval(auditEveryNs);
  if (clock !== undefined) requireClock(clock);
  // Nodes reject control characters, so no session would ever open.
  if (software.length > 64 || !/^\P{Cc}+$/u.test(software)) {
    throw invalid('`software` must have 1 to 64 characters, and no control characters');
  }
  if (
    rateErrorPpb !== undefined &&
    !(Number.isInteger(rateErrorPpb) && rateErrorPpb >= 1 && rateErrorPpb <= 1e8)
  ) {
    throw invalid('`rateErrorPpb` must be an integer from 1 to 10^8');
  }
  if (typeof opensslFiles !== 'boolean') throw invalid('`opensslFiles` must be true or false');
  if (typeof discover !== 'boolean') throw invalid('`discover` must be true or false');
  if (typeof acknowledgesStops !== 'boolean') throw invalid('`acknowledgesStops` must be true or false');
  const { genesis, trust } = openGenesis(options.trust);
  if (genesis.clusterId !== cluster) {
    throw new SdkError(
      'GENESIS_INVALID',
      `the genesis is of ${genesis.clusterId}, \`cluster\` says ${cluster}`,
    );
  }
  for (const { node } of endpoints) {
    // Names are not compared with the genesis, which does not list members that joined later.
    if (!isIdentityName(node)) throw invalid(`endpoint ${JSON.stringify(node)} is not a name of a node`);
  }
  return {
    cluster,
    endpoints: endpoints.map(({ node, address, hint }) =>
      hint === true ? { node, address, hint } : { node, address },
    ),
    discover,
    genesis,
    trust,
    credential: openCredential(options.tls, cluster, genesis.trustAnchors, join(store, RENEWED_CERTIFICATE)),
    store,
    clock: clock ?? null,
    auditEvery: auditEveryNs === undefined ? null : durNs(auditEveryNs),
    software,
    rateErrorPpb,
    slew: slewSettingsOf(checkChronyConfiguration(options.chronyConfiguration), genesis.lab, rateErrorPpb),
    opensslFiles,
    acknowledgesStops,
    interlockReport: interlockReportOf(options),
  };
}

/** The path is made absolute, because the file is read again after the program may have changed its directory. */
function checkChronyConfiguration(given: unknown): string | false | undefined {
  if (given === undefined || given === false) return given;
  if (typeof given === 'string' && given !== '') return resolve(given);
  throw invalid('`chronyConfiguration` must be the path of chrony.conf, or false if no chronyd runs');
}

const areBounds = (bounds: InterlockReport['probedOffset']): boolean =>
  bounds === undefined ||
  ([bounds.low, bounds.high].every((bound) => bound === BigInt.asIntN(64, bound)) &&
    bounds.low <= bounds.high);

/** The program's function is called in the middle of an audit. If it fails, nothing is stated, which claims the least. */
function interlockReportOf({
  interlockReport,
  recordsTokens = false,
}: ConnectOptions): CheckedOptions['interlockReport'] {
  if (typeof recordsTokens !== 'boolean') throw invalid('`recordsTokens` must be true or false');
  if (interlockReport === undefined)
    return () => ({ checks: 'clock', probed: false, records: recordsTokens });
  if (typeof interlockReport !== 'function') throw invalid('`interlockReport` must be a function');
  return () => {
    try {
      const report = interlockReport();
      const hasFlags = [report.probed, report.records].every((flag) => typeof flag === 'boolean');
      const hasBounds = [report.probedOffset, report.wrongProbe].every(areBounds);
      return hasFlags && hasBounds && interlockChecks.includes(report.checks) ? report : undefined;
    } catch {
      return undefined;
    }
  };
}

/** Checks what the compiler would, for a JavaScript caller: the names, presence and types of the options. */
function requireAll(given: unknown): void {
  if (typeof given === 'string')
    throw invalid('`connect` takes an object, for example { ...enrolledOptions(directory), store }');
  const options = (given ?? {}) as Readonly<Record<string, unknown>>;
  warnOfUnknown('option', 'connect()', Object.keys(options), optionNames);
  const missing = ['cluster', 'trust', 'endpoints', 'tls', 'store'].find((name) => options[name] == null);
  if (missing !== undefined) throw invalid(`\`${missing}\` is missing`);
  const { trust, endpoints, tls } = options;
  const noText = ['cluster', 'store', 'software'].find(
    (name) => options[name] !== undefined && typeof options[name] !== 'string',
  );
  if (noText !== undefined) throw invalid(`\`${noText}\` must be a string`);
  if (typeof trust === 'string')
    throw new SdkError(
      'GENESIS_INVALID',
      "`trust` must be the bytes of the file, for example readFileSync('genesis')",
    );
  if (!Array.isArray(endpoints) || !endpoints.every(isEndpoint))
    throw invalid(
      "`endpoints` must be an array that names each node, for example [{ node: 'tokyo', address: 'taa.example.jp:7402' }]",
    );
  if (tls instanceof Object) warnOfUnknown('option', '`tls` of connect()', Object.keys(tls), tlsNames);
}

const isEndpoint = (given: Partial<Endpoint> | null): boolean =>
  typeof given?.node === 'string' && typeof given.address === 'string';

function requireEndpoints(endpoints: readonly Endpoint[]): void {
  if (endpoints.length === 0) throw invalid('`endpoints` is empty');
  const names = new Set(endpoints.map(({ node }) => node));
  if (names.size !== endpoints.length) throw invalid('two `endpoints` have the same node');
  const wrong = endpoints.find(({ address }) => parseHostPort(address) === null);
  if (wrong !== undefined)
    throw invalid(
      `the address of ${wrong.node}, ${JSON.stringify(wrong.address)}, is not host:port (write an IPv6 address in brackets)`,
    );
}

/** A JavaScript program may give a number, which compares like a bigint and would fail only in the first audit. */
function requireInterval(given: unknown): void {
  if (typeof given !== 'bigint') throw invalid('`auditEveryNs` must be a bigint, for example 1_000_000_000n');
  if (given < SHORTEST_AUDIT_INTERVAL) {
    throw invalid(`\`auditEveryNs\` is ${given}, the shortest is ${SHORTEST_AUDIT_INTERVAL}`);
  }
}

function requireClock({ timescale, now }: { readonly timescale: unknown; readonly now: unknown }): void {
  if (timescale !== 'tai' && timescale !== 'utc') throw invalid('`clock.timescale` must be `tai` or `utc`');
  if (typeof now !== 'function') throw invalid('`clock.now` must be a function');
}

/** The last genesis that verified. Clients of one program share a cluster, and verifying costs more than connecting. */
let cachedGenesis: OpenedGenesis | null = null;

interface OpenedGenesis {
  readonly file: Uint8Array;
  readonly hash: Uint8Array;
  readonly genesis: Genesis;
  readonly trust: BundleTrust;
}

/** @throws SdkError GENESIS_INVALID */
export function openGenesis(file: Uint8Array): OpenedGenesis {
  if (cachedGenesis !== null && equalBytes(cachedGenesis.file, file)) return cachedGenesis;
  try {
    const { genesis, hash } = verifyGenesis(file, nodeVerifier);
    cachedGenesis = { file: file.slice(), hash, genesis, trust: trustOfGenesis(genesis) };
    return cachedGenesis;
  } catch (cause) {
    throw new SdkError('GENESIS_INVALID', messageOf(cause), { cause });
  }
}

const invalid = (detail: string): SdkError => new SdkError('OPTIONS_INVALID', detail);
