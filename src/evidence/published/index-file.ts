/**
 * The index of the folder that `taactl coverage publish` writes. The index tells a verifier in which evidence files to look for a token.
 * Nobody signs the index, so it is only a hint: an answer rests on the files that the index names, and each of those files is verified.
 */

import { equalBytes, hexOf } from '#base/bytes.js';
import { CborError, encode } from '#base/cbor.js';
import { decodeFile } from '#base/cbor/budget.js';
import { asBytes, orNull, type CborReader } from '#base/cbor-reader.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { MAX_EVIDENCE_CERTIFICATES } from '../coverage/file.js';
import { isIdentityName } from '../identity.js';
import { HASH_BYTES } from '../log/merkle.js';
import { MAX_CERTIFICATE_BYTES } from '../moment/units.js';
import {
  carriedCertificates,
  isNamed,
  readUnitCertificate,
  type TimeStampToken,
  type UnitCertificate,
} from '../time-stamp-token.js';
import { isStampSignedBy } from '../token/response.js';
import { MAX_INDEX_BYTES } from './names.js';

/** At most 64 TSAs have opted in at one time, and the files of former ones may stay. */
const MAX_TSAS = 1_024;

export interface IndexedTsa {
  /** Its evidence file is `evidenceFileName(name)`. */
  readonly name: string;
  readonly device: string;
  /** Those of its evidence file. Many tokens carry no certificate and only name one, so the keys alone would not do. */
  readonly certificates: readonly UnitCertificate[];
}

export interface EvidenceIndex {
  /** Of the TAA: the hash of its genesis. */
  readonly fingerprint: Uint8Array;
  readonly tsas: readonly IndexedTsa[];
}

/** The index bears no date, so that its bytes change only with its TSAs and their units. */
export const encodeIndex = ({ fingerprint, tsas }: EvidenceIndex): Uint8Array =>
  encode({
    v: 1,
    type: 'index',
    fingerprint,
    tsas: tsas.map(({ name, device, certificates }) => ({
      name,
      device,
      certificates: certificates.map(({ der }) => der),
    })),
  });

/** @returns null for anything but an index in which every name is safe in a URL and in a path; never throws */
export const readIndex = (bytes: Uint8Array): EvidenceIndex | null =>
  orNull(() => decodeFile(bytes, 'index', readFields, { maxBytes: MAX_INDEX_BYTES, maxDepth: 6 }));

function readFields(reader: CborReader): EvidenceIndex {
  reader.version(1);
  reader.oneOf('type', ['index']);
  return {
    fingerprint: reader.bytes('fingerprint', { length: HASH_BYTES }),
    tsas: reader.maps('tsas', readTsa, MAX_TSAS),
  };
}

function readTsa(reader: CborReader): IndexedTsa {
  const certificates = reader.array(
    'certificates',
    (der, path) => asBytes(der, { max: MAX_CERTIFICATE_BYTES }, path),
    MAX_EVIDENCE_CERTIFICATES,
  );
  return {
    name: readName(reader, 'name'),
    device: readName(reader, 'device'),
    certificates: certificates.flatMap((der) => readUnitCertificate(der) ?? []),
  };
}

function readName(reader: CborReader, key: string): string {
  const name = reader.text(key);
  if (!isIdentityName(name)) throw new CborError('outOfRange', reader.pathOf(key), 'this is not a name');
  return name;
}

interface ListedKey {
  readonly spki: Uint8Array;
  readonly tsas: Set<IndexedTsa>;
}

/** A document service meets the same few signers again and again. */
const MAX_REMEMBERED_SIGNERS = 256;

/** Finds the evidence files that a token needs. Keep one for each index that was read. */
export class TsaFinder {
  readonly #certificates: readonly UnitCertificate[];
  /** By the hexadecimal SubjectPublicKeyInfo. */
  readonly #keys = new Map<string, ListedKey>();
  readonly #verifier: SignatureVerifier;
  /** The listed certificates that tokens name, by how they name their signer. */
  readonly #named = new Map<string, readonly UnitCertificate[]>();

  constructor({ tsas }: Pick<EvidenceIndex, 'tsas'>, verifier: SignatureVerifier) {
    this.#certificates = tsas.flatMap(({ certificates }) => certificates);
    this.#verifier = verifier;
    for (const tsa of tsas)
      for (const { spki } of tsa.certificates) {
        const key = this.#keys.get(hexOf(spki)) ?? { spki, tsas: new Set() };
        this.#keys.set(hexOf(spki), key);
        key.tsas.add(tsa);
      }
  }

  /**
   * Every TSA that lists the token's key. Several devices may share a unit, and a doubt about any of them can count.
   *
   * If the token names a certificate of a listed key, its signature is not verified here: the evidence file does that, and finds a forged
   * token Altered. Any other token is tried with each key, because a unit is its key, whatever certificate a sender puts beside it.
   */
  tsasOf(token: TimeStampToken): readonly IndexedTsa[] {
    let named = this.#listedCertificatesNamedBy(token);
    if (named.length === 0) named = carriedCertificates(token).filter((one) => isNamed(token.signer, one));
    let keys = named.flatMap(({ spki }) => this.#keys.get(hexOf(spki)) ?? []);
    if (keys.length === 0)
      keys = [...this.#keys.values()].filter(({ spki }) => isStampSignedBy(token, spki, this.#verifier));
    return [...new Set(keys.flatMap(({ tsas }) => [...tsas]))];
  }

  #listedCertificatesNamedBy({ signer }: TimeStampToken): readonly UnitCertificate[] {
    const { certificateHash, issuer, serial, keyId } = signer;
    const hashes = [certificateHash?.value, issuer, keyId].map((bytes) => bytes && hexOf(bytes));
    const id = [certificateHash?.name, serial, ...hashes].join();
    const named = this.#named.get(id) ?? this.#certificates.filter((one) => isNamed(signer, one));
    if (named.length > 0 && this.#named.size < MAX_REMEMBERED_SIGNERS) this.#named.set(id, named);
    return named;
  }
}

export const isIndexOf = (index: EvidenceIndex, genesisHash: Uint8Array): boolean =>
  equalBytes(index.fingerprint, genesisHash);
