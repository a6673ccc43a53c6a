/**
 * Signs and verifies the public status file (docs/reference/formats.md, "Status for everybody"). A staff member signs what the nodes reported. The
 * type has no field for a TSA, a subscriber or free text, so none of these can leak.
 */

import { fromBase64, toBase64 } from '#base/base64.js';
import { bytesOf, concat, hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { DerError } from '#base/der.js';
import { CertificateError, checkChain, keyAlgorithm, parseCertificate } from '#base/x509.js';
import type { VerifiedGenesis } from '#evidence/genesis.js';
import { IdentityError, parseIdentity, type Identity, type Role } from '#evidence/identity.js';

export const serviceStates = [
  'operating',
  'reduced',
  'impaired',
  'interrupted',
  'ended',
  'unreachable',
] as const;
export const siteStates = ['measuring', 'supporting', 'interrupted', 'impaired', 'silent'] as const;

export type ServiceState = (typeof serviceStates)[number];
export type SiteState = (typeof siteStates)[number];

/** Times are POSIX seconds. */
export interface PublicStatus {
  /** Hash of the genesis, in hex. */
  readonly genesis: string;
  readonly made: number;
  /** The time from which the status is out of date. */
  readonly stale: number;
  readonly service: ServiceState;
  readonly sites: readonly { readonly site: string; readonly state: SiteState }[];
  /** `site` is null for an interruption of the whole service. */
  readonly interruptions: readonly {
    readonly site: string | null;
    readonly from: number;
    readonly until: number | null;
    readonly final: boolean;
  }[];
}

export interface VerifiedStatus extends PublicStatus {
  readonly ok: true;
  readonly signer: Identity;
}

/** Limits freshness, so that a key stolen after its certificate expired cannot sign a current status. */
export const MAX_FRESH_SECONDS = 86_400;

const FORMAT = 'taa status v1';
/** The last second of the year 9999: later ones have no label. */
const LAST_SECOND = 253_402_300_799 - 86_400;
const staff: readonly Role[] = ['admin', 'operator', 'security-officer', 'auditor'];

/** The prefix is a domain separator, because the same key also signs orders. */
const toBeSigned = (status: string): Uint8Array => concat([bytesOf(`${FORMAT}\0`), bytesOf(status)]);

/** @param chain DER certificates, the signer's first */
export function signStatus(
  status: PublicStatus,
  chain: readonly Uint8Array[],
  sign: (message: Uint8Array) => Uint8Array,
): string {
  const text = JSON.stringify(status);
  const signature = toBase64(sign(toBeSigned(text)));
  return `${JSON.stringify({ format: FORMAT, status: text, signature, chain: chain.map(toBase64) }, null, 2)}\n`;
}

class StatusError extends Error {}

const malformed = (): never => {
  throw new StatusError('it is not a status of a version that this page reads');
};

const fieldsOf = (value: unknown): Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : malformed();
const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : malformed());
const textOf = (value: unknown): string => (typeof value === 'string' ? value : malformed());
const binaryOf = (value: unknown): Uint8Array => fromBase64(textOf(value)) ?? malformed();
const oneOf = <T>(known: readonly T[], value: unknown): T =>
  known.find((one) => one === value) ?? malformed();
const secondsOf = (value: unknown): number =>
  typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= LAST_SECOND
    ? value
    : malformed();

function tryParseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

const envelopeOf = (file: Uint8Array) => fieldsOf(tryParseJson(new TextDecoder().decode(file)) ?? {});

export function isStatusFile(file: Uint8Array): boolean {
  const value = tryParseJson(new TextDecoder().decode(file));
  return typeof value === 'object' && value !== null && 'format' in value && value.format === FORMAT;
}

function readStatus(text: string): PublicStatus {
  const { genesis, made, stale, service, sites, interruptions } = fieldsOf(tryParseJson(text));
  return {
    genesis: textOf(genesis),
    made: secondsOf(made),
    stale: secondsOf(stale),
    service: oneOf(serviceStates, service),
    sites: listOf(sites)
      .map(fieldsOf)
      .map(({ site, state }) => ({ site: textOf(site), state: oneOf(siteStates, state) })),
    interruptions: listOf(interruptions)
      .map(fieldsOf)
      .map(({ site, from, until, final }) => ({
        site: site === null ? null : textOf(site),
        from: secondsOf(from),
        until: until === null ? null : secondsOf(until),
        final: oneOf([true, false], final),
      })),
  };
}

/** Whether the status is signed under this genesis; its age is for the reader to judge. Never throws, whatever the bytes. */
export function verifyStatus(
  file: Uint8Array,
  trusted: VerifiedGenesis,
): VerifiedStatus | { readonly ok: false; readonly message: string } {
  try {
    return verifyOrThrow(file, trusted);
  } catch (error) {
    if ([StatusError, CertificateError, DerError, IdentityError].some((kind) => error instanceof kind))
      return { ok: false, message: (error as Error).message };
    throw error;
  }
}

function verifyOrThrow(file: Uint8Array, { genesis, hash }: VerifiedGenesis): VerifiedStatus {
  const { format, status: text, signature, chain } = envelopeOf(file);
  oneOf([FORMAT], format);
  const status = readStatus(textOf(text));
  const [leaf = malformed(), ...intermediates] = listOf(chain)
    .slice(0, 8)
    .map(binaryOf)
    .map(parseCertificate);
  if (!nodeVerifier.verify(keyAlgorithm(leaf.spki), leaf.spki, toBeSigned(textOf(text)), binaryOf(signature)))
    throw new StatusError('the signature is wrong');
  if (status.genesis !== hexOf(hash)) throw new StatusError('it is the status of a TAA with another genesis');
  if (status.stale - status.made > MAX_FRESH_SECONDS)
    throw new StatusError('it claims to hold for more than a day');
  const trustAnchors = genesis.trustAnchors.map(parseCertificate);
  checkChain(
    { leaf, intermediates, trustAnchors, at: status.made, keyUsage: 'digitalSignature' },
    nodeVerifier,
  );
  const signer = parseIdentity(leaf.uris.join(' '));
  // The role must be checked, because the same authority also certifies TSAs and subscribers' users.
  if (signer.clusterId !== genesis.clusterId || !staff.includes(signer.role))
    throw new StatusError(`${leaf.uris.join(' ')} is not of the staff of ${genesis.clusterId}`);
  return { ...status, ok: true, signer };
}
