/**
 * Builds a test TSA in the log of one TAA, with the evidence files that this TAA gives out. Two instances with the same unit model a TSA
 * that two TAAs audit.
 */

import { hexOf } from '#base/bytes.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { DAY_S, MINUTE, NS_PER_S, type TaiNs } from '#base/time/types.js';
import { parseCertificate } from '#base/x509.js';
import { verifyGenesis, type VerifiedGenesis } from '#evidence/genesis.js';
import { queryOfToken } from '#evidence/moment/index.js';
import { encodeProofFile } from '#evidence/proof/file.js';
import { readTimeStampToken, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { directorySource, evidenceOfMoment } from '#operations/auditor/evidence/source.js';
import { AuditedDevice } from '../../evidence/audited-device.js';
import { optIn } from '../../evidence/coverage.js';
import { requestFor } from '../../verifier/documents/documents.js';

export type Unit = ReturnType<typeof createUnit>;

export const newUnit = (name = 'Example TSA'): Unit =>
  createUnit(name, { notBefore: 0, notAfter: 40_000 * DAY_S });

/** The document that every token of these tests is for. */
export const INVOICE = Buffer.from('invoice');

export const stampAt = (unit: Unit, time: bigint, document: Uint8Array = INVOICE): Uint8Array =>
  answerTimeStampRequest(requestFor(document), unit, time - 37n * NS_PER_S);

export const readToken = (token: Uint8Array): TimeStampToken => readTimeStampToken(token) as TimeStampToken;

export const proofOf = (token: Uint8Array, files: readonly Uint8Array[]): Uint8Array =>
  encodeProofFile([{ token: readToken(token), files }]);

export class ServedTsa extends AuditedDevice {
  readonly unit: Unit;

  /** @param beside another host in the same log */
  constructor(unit = newUnit(), beside?: ServedTsa) {
    super(undefined, undefined, beside?.keyed, beside && 'second-host');
    this.unit = unit;
  }

  /** Registers the unit, and consents to public evidence. */
  join(records = false): this {
    const { certificate } = this.unit;
    this.interlock = { checks: 'token', probed: true, records };
    this.units([certificate], records ? [sha256(parseCertificate(certificate).spki)] : undefined);
    optIn(this);
    return this;
  }

  get now(): TaiNs {
    return this.cluster.now as TaiNs;
  }

  get verifiedGenesis(): VerifiedGenesis {
    return verifyGenesis(this.genesisFile, nodeVerifier);
  }

  get fingerprint(): string {
    return hexOf(this.verifiedGenesis.hash);
  }

  get date(): Date {
    return new Date(Number(this.now / 1_000_000n) - 37_000);
  }

  /** One audit a minute, and then five seconds more. */
  audits(count: number, offset = 0n): void {
    for (let i = 0; i < count; i++) {
      this.wait(MINUTE);
      this.audit(offset);
    }
    this.wait(5n * NS_PER_S);
  }

  stamp(time: bigint = this.now): Uint8Array {
    return stampAt(this.unit, time);
  }

  stop(): void {
    this.order({ command: 'stopClient', device: this.device, reason: 'drill' });
  }

  release(): void {
    this.order({ command: 'releaseClient', device: this.device, reason: 'over' });
  }

  doubtAround(time: bigint): void {
    const period = { since: (time - 10n * NS_PER_S) as TaiNs, until: (time + 10n * NS_PER_S) as TaiNs };
    this.order({ command: 'addDoubt', device: this.device, ...period, reason: 'wrong clock' });
  }

  reportTheft(): void {
    const { spki } = parseCertificate(this.unit.certificate);
    const uses = { units: [this.device], node: null, retired: null };
    this.order({ command: 'compromiseKey', spki, since: null, uses, reason: 'stolen' });
  }

  /** The files that `taactl cert get --token` would write now. */
  async filesFor(token: Uint8Array): Promise<readonly Uint8Array[]> {
    const { cluster, genesisFile, device } = this;
    cluster.propose('n1', { kind: 'doubtRoot' });
    const log = {
      ...this.log(),
      stateMachine: cluster.stateMachine,
      published: cluster.leaves.length,
      genesisFile,
    };
    const source = directorySource(log, { device, identity: device });
    return (await evidenceOfMoment(source, { token }, queryOfToken(readToken(token)).when)).files;
  }
}

/** The same certificate with its P-256 key as a compressed point. Nobody has signed it, and the tokens of the unit verify under it. */
export function withCompressedKey(certificate: Uint8Array): Uint8Array {
  const key = Buffer.from(parseCertificate(certificate).spki);
  const algorithm = key.subarray(2, 23);
  const point = Buffer.concat([Buffer.of(0, 2 + ((key.at(-1) ?? 0) & 1)), key.subarray(27, 59)]);
  const compressed = sequence(algorithm, Buffer.concat([Buffer.of(3, point.length), point]));
  const [signed, ...signature] = elementsOf(certificate);
  const fields = elementsOf(signed as Uint8Array).map((field) => (key.equals(field) ? compressed : field));
  return sequence(sequence(...fields), ...signature);
}

function sequence(...elements: readonly Uint8Array[]): Uint8Array {
  const { length } = Buffer.concat(elements);
  const header = length < 128 ? [length] : length < 256 ? [0x81, length] : [0x82, length >> 8, length & 255];
  return Buffer.concat([Buffer.of(0x30, ...header), ...elements]);
}

function elementsOf(der: Uint8Array): readonly Uint8Array[] {
  const bytes = Buffer.from(der);
  const headerAt = (at: number) => {
    const first = bytes.readUInt8(at + 1);
    const extra = first < 128 ? 0 : first - 128;
    return { start: at + 2 + extra, length: extra === 0 ? first : bytes.readUIntBE(at + 2, extra) };
  };
  const elements: Uint8Array[] = [];
  for (let at = headerAt(0).start; at < bytes.length;) {
    const { start, length } = headerAt(at);
    elements.push(bytes.subarray(at, start + length));
    at = start + length;
  }
  return elements;
}
