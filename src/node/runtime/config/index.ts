/**
 * Reads the YAML configuration file of `taad`; unknown keys are errors. Settings that could change a verdict or a record are replicated
 * policy, and have no key in this file.
 */

import { isWildcard } from '#platform/wire/peers/announced-address.js';
import { isIPv4 } from 'node:net';
import { join } from 'node:path';
import { fileKinds, NamedFileError, readNamedText } from '#platform/files/named-file.js';
import { TokenError } from '#platform/pki/signers/pkcs11/errors.js';
import { parseTokenUri, type TokenUri } from '#platform/pki/signers/pkcs11/uri.js';
import { readClock, type ClockConfig } from './clock.js';
import { ConfigError, rootSection, type Section } from '#platform/program/config-section.js';
import { readNotices, type NoticeConfig } from './notices.js';
import type { HostPort } from '#platform/wire/host-port.js';
import { readRevocationConfig, type RevocationConfig } from './revocation.js';
import { readTsaAccess, type TsaAccess } from './tsa-access.js';

/** How much of the consensus log is kept, and how fast a node may catch up. None of it can change a record. */
export interface StoreMaintenance {
  /** Entries at the log's end that are not trimmed, unless they take more than 256 MiB. */
  readonly keepEntries: number;
  /** The log is trimmed when this many MiB can be removed. */
  readonly trimMiB: number;
  /** The log is also trimmed after this many seconds, if anything can be removed. */
  readonly trimSeconds: number;
  /** The ledger is made durable this often. Unit: s. */
  readonly syncSeconds: number;
  /** The ledger and all documents are read once in this time. */
  readonly scrubSeconds: number;
  /** MiB a second that a node pulls to catch up. */
  readonly pullMiBPerSecond: number;
}

export interface NodeConfig {
  /** Name of this node as in the genesis document. */
  readonly node: string;
  readonly dataDirectory: string;
  /** The signed genesis document; read when the data directory is empty, compared with it otherwise. */
  readonly genesis: string;
  readonly storeEngine: 'rocksdb' | 'leveldb' | null;
  readonly maintenance: StoreMaintenance;
  readonly keys: {
    /** Holds tls.key, issuing.key and log.key, mode 0600. */
    readonly directory: string;
    /** File that holds the passphrase of the keys; null for unencrypted keys, which only a laboratory may have. */
    readonly passphraseFile: string | null;
    /** PEM certificate of the TLS key, followed by authorities below the root, if any. */
    readonly tlsCertificate: string;
    /** Where the node keeps the NTP keys that it shares with devices. */
    readonly ntpFile: string;
    /** Keys on a token, in the place of issuing.key and log.key. */
    readonly issuing?: TokenUri;
    readonly log?: TokenUri;
    /** File that holds the PIN of the token; it overrides the pin-source of every URI. */
    readonly pinFile?: string;
  };
  readonly lab: boolean;
  /** The genesis does not name this node: an administrator orders it in, and it joins with an empty data directory. */
  readonly join: boolean;
  readonly listen: {
    readonly peers: HostPort;
    readonly clients: HostPort;
    readonly administration: HostPort;
    readonly metrics: HostPort | null;
    /** UDP, for comparing clocks with the peers. Default: host and port of `peers`. */
    readonly peerClock: HostPort;
    /** UDP, for serving time to devices. */
    readonly ntp: HostPort | null;
  };
  /** The addresses that this node announces. Default: those of `listen`. */
  readonly advertise: {
    readonly clients: HostPort;
    /** Null if this node cannot tell where its peers reach it. */
    readonly peers: HostPort | null;
  };
  readonly peers: readonly {
    readonly node: string;
    readonly address: HostPort;
    /** UDP. Default: host and port of `address`. */
    readonly clock: HostPort;
  }[];
  readonly timing: 'lan' | 'wan';
  readonly clock: ClockConfig;
  readonly notices: NoticeConfig;
  readonly tsaAccess: readonly TsaAccess[];
  readonly revocation: RevocationConfig;
  /** What the file probably says by mistake, each with its line. */
  readonly warnings: readonly string[];
}

/**
 * Reads and checks a configuration file.
 * @throws ConfigError for a file that cannot be read, an unknown key or an impossible value
 */
export function readConfig(file: string): NodeConfig {
  try {
    return parseConfig(file, readNamedText(file, fileKinds.configuration));
  } catch (cause) {
    if (cause instanceof NamedFileError) throw new ConfigError(cause.message, { cause });
    throw cause;
  }
}

export const parseConfig = (file: string, text: string): NodeConfig => configOf(rootSection(file, text));

/** @param furtherKeys are read by the caller */
export function configOf(root: Section, furtherKeys: readonly string[] = []): NodeConfig {
  root.allow([
    'node',
    'dataDirectory',
    'genesis',
    'store',
    'keys',
    'lab',
    'join',
    'listen',
    'advertise',
    'peers',
    'timing',
    'clock',
    'notices',
    'tsaAccess',
    'revocation',
    ...furtherKeys,
  ]);
  const lab = root.boolean('lab', false);
  const node = nodeName(root);
  const config: Omit<NodeConfig, 'advertise'> = {
    node,
    dataDirectory: root.path('dataDirectory'),
    genesis: root.path('genesis'),
    ...readStore(root.has('store') ? root.section('store') : null),
    keys: readKeys(root, lab),
    lab,
    join: root.boolean('join', false),
    listen: readListen(root.section('listen')),
    // The node's own entry is dropped, so that all sites can use the same list.
    peers: root
      .list('peers')
      .map(readPeer)
      .filter((peer) => peer.node !== node),
    timing: root.oneOf('timing', ['lan', 'wan'], 'lan'),
    clock: readClock(root.section('clock'), lab),
    notices: readNotices(root.has('notices') ? root.section('notices') : null),
    tsaAccess: readTsaAccess(root),
    revocation: readRevocationConfig(root.has('revocation') ? root.section('revocation') : null),
    warnings: root.warnings,
  };
  return { ...config, advertise: readAdvertise(root, config) };
}

function readAdvertise(
  root: Section,
  { listen, lab }: Pick<NodeConfig, 'listen' | 'lab'>,
): NodeConfig['advertise'] {
  const advertise = root.has('advertise') ? root.section('advertise') : null;
  advertise?.allow(['clients', 'peers']);
  const given = (key: string): HostPort | null =>
    advertise?.has(key) === true ? advertise.hostPort(key) : null;
  // A laboratory cuts links at relays, which its nodes must not go around.
  const own = lab || isWildcard(listen.peers.host) ? null : listen.peers;
  return { clients: given('clients') ?? listen.clients, peers: given('peers') ?? own };
}

function readPeer(peer: Section): NodeConfig['peers'][number] {
  peer.allow(['node', 'address', 'clock']);
  const address = peer.hostPort('address');
  return { node: nodeName(peer), address, clock: peer.has('clock') ? peer.hostPort('clock') : address };
}

function nodeName(section: Section): string {
  const name = section.text('node');
  if (!/^[a-z0-9-]{1,63}$/.test(name)) {
    throw section.error('node', `"${name}" is not a node name`, 'use 1–63 characters of a–z, 0–9 and -');
  }
  return name;
}

function readStore(store: Section | null): Pick<NodeConfig, 'storeEngine' | 'maintenance'> {
  store?.allow([
    'engine',
    'keepEntries',
    'trimMiB',
    'trimSeconds',
    'syncSeconds',
    'scrubSeconds',
    'pullMiBPerSecond',
  ]);
  const integer = (key: string, min: number, max: number, fallback: number): number =>
    store?.integer(key, min, max, fallback) ?? fallback;
  return {
    storeEngine: store?.has('engine') === true ? store.oneOf('engine', ['rocksdb', 'leveldb']) : null,
    maintenance: {
      keepEntries: integer('keepEntries', 16, 100_000_000, 10_240),
      trimMiB: integer('trimMiB', 1, 1_048_576, 64),
      trimSeconds: store?.seconds('trimSeconds', 1, 31_536_000, 3600) ?? 3600,
      syncSeconds: store?.seconds('syncSeconds', 1, 3600, 10) ?? 10,
      scrubSeconds: store?.seconds('scrubSeconds', 1, 2_592_000, 2_592_000) ?? 2_592_000,
      pullMiBPerSecond: integer('pullMiBPerSecond', 1, 4096, 32),
    },
  };
}

function readKeys(root: Section, lab: boolean): NodeConfig['keys'] {
  const keys = root.section('keys');
  keys.allow(['directory', 'passphraseFile', 'tlsCertificate', 'ntpFile', 'issuing', 'log', 'pinFile']);
  if (!keys.has('passphraseFile') && !lab) {
    throw keys.error(
      'passphraseFile',
      'is missing',
      'private keys are encrypted unless the cluster is a laboratory (lab: true)',
    );
  }
  return {
    directory: keys.path('directory'),
    passphraseFile: keys.has('passphraseFile') ? secretPath(keys, 'passphraseFile') : null,
    tlsCertificate: keys.path('tlsCertificate'),
    ntpFile: keys.has('ntpFile') ? keys.path('ntpFile') : join(keys.path('directory'), 'ntp-keys'),
    ...(keys.has('issuing') && { issuing: readTokenUri(keys, 'issuing') }),
    ...(keys.has('log') && { log: readTokenUri(keys, 'log') }),
    ...(keys.has('pinFile') && { pinFile: secretPath(keys, 'pinFile') }),
  };
}

/**
 * A path, or `credential:NAME` for a systemd credential. The credential's directory depends on the unit, so that `systemd-run` can give it to
 * a command too. Outside systemd it is that of the running service.
 */
function secretPath(keys: Section, key: string): string {
  const [, name] = /^credential:([\w.-]+)$/.exec(keys.text(key)) ?? [];
  if (name === undefined) return keys.path(key);
  return join(process.env['CREDENTIALS_DIRECTORY'] ?? '/run/credentials/taad.service', name);
}

function readTokenUri(keys: Section, key: string): TokenUri {
  try {
    return parseTokenUri(keys.text(key), keys.directory);
  } catch (error) {
    if (!(error instanceof TokenError)) throw error;
    throw keys.error(key, error.message, `without "${key}:", the key is ${key}.key in keys.directory`);
  }
}

function readListen(listen: Section): NodeConfig['listen'] {
  listen.allow(['peers', 'clients', 'administration', 'metrics', 'peerClock', 'ntp']);
  refuseSharedPorts(listen);
  const peers = listen.hostPort('peers');
  const peerClock = listen.has('peerClock') ? listen.hostPort('peerClock') : peers;
  const ntp = listen.has('ntp') ? listen.hostPort('ntp') : null;
  if (ntp?.port === peerClock.port && ntp.port !== 0 && overlap(ntp.host, peerClock.host))
    throw listen.error(
      'ntp',
      'the same host and UDP port as listen.peerClock',
      'give each a port of its own',
    );
  return {
    peers,
    clients: listen.hostPort('clients'),
    administration: listen.hostPort('administration'),
    metrics: listen.has('metrics') ? listen.hostPort('metrics') : null,
    peerClock,
    ntp,
  };
}

/** Rejects two listeners on one TCP port, which would otherwise fail only when the node starts. */
function refuseSharedPorts(listen: Section): void {
  const taken: (HostPort & { readonly key: string })[] = [];
  for (const key of ['peers', 'clients', 'administration', 'metrics']) {
    if (!listen.has(key)) continue;
    const { host, port } = listen.hostPort(key);
    if (port === 0) continue; // the system chooses one for each
    const other = taken.find((before) => before.port === port && overlap(before.host, host));
    if (other !== undefined) {
      throw listen.error(key, `the same host and port as listen.${other.key}`, 'give each a port of its own');
    }
    taken.push({ key, host, port });
  }
}

/** `::` also binds all IPv4 addresses. */
const overlap = (a: string, b: string): boolean =>
  a === b || [a, b].includes('::') || (isIPv4(a) && isIPv4(b) && [a, b].includes('0.0.0.0'));
