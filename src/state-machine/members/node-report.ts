/**
 * A node's daily report of what is installed and configured there, which nothing else in the log shows. It only states facts;
 * src/reporting/compliance decides whether they meet the criteria. The node command and the record have the same fields.
 */

import type { PosixSeconds } from '#base/calendar.js';
import { asText, asUint, type CborReader } from '#base/cbor-reader.js';
import type { DurNs } from '#base/time/types.js';
import { firstVersionWith, hasFeature } from '#evidence/features.js';
import type { RecordFields } from '../records.js';
import { readLength } from '../commands/values.js';

export interface NodeReport {
  readonly program: { readonly version: string; readonly node: string; readonly openssl: string };
  readonly files: InstalledFiles & Tracked;
  readonly host: HostFacts;
  readonly listeners: readonly { readonly function: string; readonly address: string }[];
  readonly sources: readonly ReportedSource[];
  readonly keys: readonly ReportedKey[];
  readonly algorithms: {
    /** Edition of the allow-list. */
    readonly list: string;
    readonly tls: readonly string[];
    /** The algorithms that this node uses although they are not on the allow-list. */
    readonly exceptions: readonly string[];
  };
  readonly hostClock: ComparedClock;
  /** The codes of problems with the host's clock. */
  readonly hostFindings: readonly string[];
  readonly otherClocks: readonly ComparedClock[];
  /** Absent while the register has no TAA policy. */
  readonly practice?: ExaminedPractice | undefined;
  /** Absent before version 7 of the state machine. */
  readonly safeguards?: Safeguards | undefined;
  /** Absent before version 8 of the state machine, and if the node has never tried a backup. */
  readonly backups?: readonly ReportedBackup[] | undefined;
  /** For how long the clock would serve without a further sample of the reference, ns. Absent before version 10, and while it serves none. */
  readonly holdover?: bigint | undefined;
}

/** `local` is the directory that `taad backup` writes, and `offsite` its copy in a restic repository. */
export const backupKinds = ['local', 'offsite'] as const;
export type BackupKind = (typeof backupKinds)[number];

export interface ReportedBackup {
  readonly kind: BackupKind;
  /** The time of the last record in the last good backup; absent if there was none. */
  readonly until?: PosixSeconds | undefined;
  /** Whether the last run failed. */
  readonly failed: boolean;
}

export const mailProtections = ['unconfigured', 'tls', 'local', 'clear', 'credentialsInClear'] as const;

/** `notEncrypted`: no dm-crypt is seen; a disk or a hypervisor may still encrypt. */
export const volumeEncryptions = ['encrypted', 'notEncrypted', 'unknown'] as const;
export type VolumeEncryption = (typeof volumeEncryptions)[number];

export const keyNames = ['root', 'tls', 'issuing', 'log'] as const;

export interface KeyInUse {
  readonly name: (typeof keyNames)[number];
  /** SHA-256 of the DER SubjectPublicKeyInfo. */
  readonly digest: Uint8Array;
  /** Absent for a root, whose private key no node has. */
  readonly place?: 'file' | 'token' | undefined;
  /** The token's own statements: it did not generate the key, and it would hand the key out. Absent if it did not answer. */
  readonly imported?: boolean | undefined;
  readonly extractable?: boolean | undefined;
}

/** How well the configuration of a node protects its secrets, which only that node can see. */
export interface Safeguards {
  /** Absent if the keys are not encrypted. */
  readonly passphrase?:
    | {
        /** Whether the passphrase file is on the same volume as the keys, so that a copy of that volume holds both. */
        readonly besideKeys: boolean;
        /** Whether the passphrase is obviously easy to guess. */
        readonly weak: boolean;
      }
    | undefined;
  /** `digest` is the SHA-256 of the public key. */
  readonly tlsKey: Tracked;
  /** The connection to the mail server. `local`: without TLS or credentials, to a relay on this host. */
  readonly mail: (typeof mailProtections)[number];
  /** Where the TAA policy of `practice` is published. */
  readonly policyUrl?: string | undefined;
  /** The node's own keys, and the roots of its genesis. */
  readonly keys?: readonly KeyInUse[] | undefined;
  /** Of the volume with the data directory. */
  readonly dataVolume?: VolumeEncryption | undefined;
}

/** A digest whose changes are tracked from one report to the next. */
export interface Tracked {
  readonly digest: Uint8Array;
  /** When the digest last changed, and the leaf of the last report with the previous digest. Absent if it never changed. */
  readonly changed?: { readonly after: number; readonly at: PosixSeconds } | undefined;
}

export const pageStates = ['registered', 'other', 'unreachable'] as const;

/** What the node found out about the TAA policy. Apply can see neither the policy's file nor its page on the web server. */
export interface ExaminedPractice {
  /** The leaf of the last change to the policy's register entry. */
  readonly step: number;
  /** 0 if the entry holds no complete policy. */
  readonly version: number;
  /** The names of the values that the policy states and that are no longer in force. */
  readonly outdated: readonly string[];
  /** What the policy's URL served. */
  readonly page: (typeof pageStates)[number];
}

export interface InstalledFiles {
  readonly count: number;
  /** The SHA-256 of a list of the files with the SHA-256 of each. */
  readonly digest: Uint8Array;
}

export interface HostFacts {
  readonly system: string;
  readonly kernel: string;
  readonly packages: readonly { readonly name: string; readonly version: string }[];
  /** When a package was last installed or removed; absent if unknown. */
  readonly updated?: PosixSeconds | undefined;
  /** The process runs as root. */
  readonly privileged: boolean;
  /** Whether the process cannot gain privileges and has its system calls filtered. */
  readonly confined: boolean;
  /** The TCP ports of other programs that can be reached from outside the host. */
  readonly otherPorts: readonly number[];
}

export const recordedRoles = ['reference', 'monitor', 'standard'] as const;
export type RecordedRole = (typeof recordedRoles)[number];

/** The roles of time sources that this state machine version accepts. */
export const rolesAt = (version: number): readonly RecordedRole[] =>
  recordedRoles.filter((role) => role !== 'standard' || hasFeature(version, 'frequencyStandards'));

export interface ReportedSource {
  readonly name: string;
  readonly role: RecordedRole;
  readonly address: string;
  readonly authentication: 'none' | 'aes-cmac' | 'nts';
  readonly operator?: string | undefined;
}

export interface ReportedKey {
  readonly name: string;
  readonly algorithm: string;
  readonly encrypted: boolean;
  /** The validity period of the key's certificate; absent for a key without one. */
  readonly from?: PosixSeconds | undefined;
  readonly until?: PosixSeconds | undefined;
}

export interface ComparedClock {
  readonly name: string;
  /** This clock − TAA clock lies within offset ± uncertainty. Absent if there was nothing to compare. */
  readonly difference?: { readonly offset: DurNs; readonly uncertainty: DurNs } | undefined;
}

/** The limits for items of a list and UTF-16 code units of a text. The excess is cut off, so that a report is never refused as too long. */
export const MAX_LISTED = 32;
const MAX_TEXT = 100;
/** A truncated URL is useless, so URLs have the same limit as in `taactl practice publish`. */
const MAX_URL = 2_000;

const clipped = (text: string): string => text.slice(0, MAX_TEXT).replace(/\p{Surrogate}/gu, '\ufffd');

type Plain = string | number | bigint | boolean | undefined | Uint8Array | readonly Plain[] | PlainMap;
interface PlainMap {
  readonly [key: string]: Plain;
}

function withinLimits(value: unknown): Plain {
  if (typeof value === 'string') return clipped(value);
  if (Array.isArray(value)) return value.slice(0, MAX_LISTED).map(withinLimits);
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value as Plain;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, withinLimits(item)]));
}

/** Clipping changes lengths only, so the type stays the same. */
const limited = <T>(value: T): T => withinLimits(value) as T;

export function nodeReportBody({ safeguards, ...report }: NodeReport): RecordFields<'nodeReport'> {
  const body = limited(report);
  if (safeguards === undefined) return body;
  const policyUrl = safeguards.policyUrl?.slice(0, MAX_URL);
  return { ...body, safeguards: { ...limited(safeguards), policyUrl } };
}

const text = (reader: CborReader, key: string): string => reader.text(key, { max: MAX_TEXT });

const texts = (reader: CborReader, key: string): readonly string[] =>
  reader.array(key, (value, path) => asText(value, { max: MAX_TEXT }, path), MAX_LISTED);

/**
 * Reads the report from a node command or a record.
 * @param version the state machine version; an earlier version must refuse the fields that a later one added
 * @throws CborError
 */
export const readNodeReport = (
  reader: CborReader,
  version: number = firstVersionWith.frequencyStandards,
): NodeReport => ({
  program: reader.map('program', (program) => ({
    version: text(program, 'version'),
    node: text(program, 'node'),
    openssl: text(program, 'openssl'),
  })),
  files: reader.map('files', (files) => ({ count: files.uint('count'), ...readTracked(files) })),
  host: reader.map('host', readHost),
  listeners: reader.maps(
    'listeners',
    (listener) => ({ function: text(listener, 'function'), address: text(listener, 'address') }),
    MAX_LISTED,
  ),
  sources: reader.maps('sources', (source) => readSource(source, version), MAX_LISTED),
  keys: reader.maps('keys', readKey, MAX_LISTED),
  algorithms: reader.map('algorithms', (algorithms) => ({
    list: text(algorithms, 'list'),
    tls: texts(algorithms, 'tls'),
    exceptions: texts(algorithms, 'exceptions'),
  })),
  hostClock: reader.map('hostClock', readClock),
  hostFindings: texts(reader, 'hostFindings'),
  otherClocks: reader.maps('otherClocks', readClock, MAX_LISTED),
  practice: reader.optionalMap('practice', (practice) => ({
    step: practice.uint('step'),
    version: practice.uint('version'),
    outdated: texts(practice, 'outdated'),
    page: practice.oneOf('page', pageStates),
  })),
  ...(hasFeature(version, 'safeguards') && reader.has('safeguards')
    ? { safeguards: reader.map('safeguards', readSafeguards) }
    : {}),
  ...(hasFeature(version, 'holdoverDoubts') && reader.has('holdover')
    ? { holdover: readLength(reader, 'holdover') }
    : {}),
  ...(hasFeature(version, 'backupReports') && reader.has('backups')
    ? { backups: reader.maps('backups', readBackup, backupKinds.length) }
    : {}),
});

const readBackup = (backup: CborReader): ReportedBackup => ({
  kind: backup.oneOf('kind', backupKinds),
  until: backup.optionalUint('until'),
  failed: backup.bool('failed'),
});

const readTracked = (tracked: CborReader): Tracked => ({
  digest: tracked.bytes('digest', { length: 32 }),
  changed: tracked.optionalMap('changed', (changed) => ({
    after: changed.uint('after'),
    at: changed.uint('at'),
  })),
});

const readSafeguards = (safeguards: CborReader): Safeguards => ({
  passphrase: safeguards.optionalMap('passphrase', (passphrase) => ({
    besideKeys: passphrase.bool('besideKeys'),
    weak: passphrase.bool('weak'),
  })),
  tlsKey: safeguards.map('tlsKey', readTracked),
  mail: safeguards.oneOf('mail', mailProtections),
  policyUrl: safeguards.optionalText('policyUrl', { max: MAX_URL }),
  ...(safeguards.has('keys') && { keys: safeguards.maps('keys', readKeyInUse, MAX_LISTED) }),
  ...(safeguards.has('dataVolume') && { dataVolume: safeguards.oneOf('dataVolume', volumeEncryptions) }),
});

const readKeyInUse = (key: CborReader): KeyInUse => ({
  name: key.oneOf('name', keyNames),
  digest: key.bytes('digest', { length: 32 }),
  place: key.has('place') ? key.oneOf('place', ['file', 'token']) : undefined,
  imported: key.optionalBool('imported'),
  extractable: key.optionalBool('extractable'),
});

const readHost = (host: CborReader): HostFacts => ({
  system: text(host, 'system'),
  kernel: text(host, 'kernel'),
  packages: host.maps(
    'packages',
    (one) => ({ name: text(one, 'name'), version: text(one, 'version') }),
    MAX_LISTED,
  ),
  updated: host.optionalUint('updated'),
  privileged: host.bool('privileged'),
  confined: host.bool('confined'),
  otherPorts: host.array('otherPorts', (value, path) => asUint(value, 65_535, path), MAX_LISTED),
});

const readSource = (source: CborReader, version: number): ReportedSource => ({
  name: text(source, 'name'),
  role: source.oneOf('role', rolesAt(version)),
  address: text(source, 'address'),
  authentication: source.oneOf('authentication', ['none', 'aes-cmac', 'nts']),
  ...(hasFeature(version, 'sourceOperators') &&
    source.has('operator') && { operator: text(source, 'operator') }),
});

const readKey = (key: CborReader): ReportedKey => ({
  name: text(key, 'name'),
  algorithm: text(key, 'algorithm'),
  encrypted: key.bool('encrypted'),
  from: key.optionalUint('from'),
  until: key.optionalUint('until'),
});

const readClock = (clock: CborReader): ComparedClock => ({
  name: text(clock, 'name'),
  difference: clock.optionalMap('difference', (difference) => ({
    offset: readLength(difference, 'offset'),
    uncertainty: readLength(difference, 'uncertainty'),
  })),
});
