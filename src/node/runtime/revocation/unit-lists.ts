/** Collects from the whole log the time-stamping units whose certificates name a CRL. The replicated state has only the present units, and no CRL URLs. */

import { recordOf } from '#evidence/log/audit-records.js';
import { unitCertificatesIn, withoutIssuers } from '#evidence/moment/units.js';
import {
  crlAddresses,
  readForeignCertificate,
  type ForeignCertificate,
} from '#evidence/validity/certificate.js';
import { parseWebAddress } from '#platform/wire/http/public-file.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { FindRecords } from '#reporting/compliance/gather.js';
import { recordAs } from '#state-machine/records/index.js';

/** The HTTP addresses in a certificate. */
export interface Addresses {
  readonly crls: readonly URL[];
  readonly issuers: readonly URL[];
}

export interface WatchedUnit {
  readonly certificate: ForeignCertificate;
  readonly addresses: Addresses;
  /** The DER certificates of the list in which it was last registered. */
  readonly list: readonly Uint8Array[];
  readonly device: string;
}

export interface UnitSource {
  /** Searches the log as it is now. */
  readonly find: FindRecords;
  /** @throws RpcError NOT_FOUND if the body is erased */
  readonly body: (hash: Uint8Array) => Promise<{ readonly bytes: Uint8Array }>;
}

const RECORDS_AT_ONCE = 1_000;
/** Real certificates name one or two addresses of each kind. */
const MAX_ADDRESSES = 4;

const webAddresses = (addresses: readonly string[]): readonly URL[] =>
  addresses.flatMap((address) => parseWebAddress(address) ?? []).slice(0, MAX_ADDRESSES);

export class UnitLists {
  /** By the id of each certificate, in the order of their last registration. */
  readonly units = new Map<string, WatchedUnit>();
  readonly #source: UnitSource;
  /** The records before this leaf have been read. */
  #nextLeaf = 0;

  constructor(source: UnitSource) {
    this.#source = source;
  }

  /** After a rejection, the next call goes on at the same record. */
  async readNewRecords(): Promise<void> {
    for (;;) {
      const query = {
        filter: { type: 'units' },
        start: this.#nextLeaf,
        limit: RECORDS_AT_ONCE,
        oldest: true,
      } as const;
      const found = await this.#source.find(query);
      if (found.length === 0) return;
      for (const { index, leaf } of found) {
        const { device, details } = recordAs('units', recordOf(leaf)) ?? {};
        if (device !== undefined && details !== undefined) this.#add(device, await this.#bodyOf(details));
        this.#nextLeaf = index + 1;
      }
    }
  }

  #add(device: string, body: Uint8Array): void {
    const listed = unitCertificatesIn(body);
    for (const { der } of withoutIssuers(listed)) {
      const certificate = readForeignCertificate(der);
      if (certificate === null) continue;
      const addresses = {
        crls: webAddresses(crlAddresses(certificate)),
        issuers: webAddresses(certificate.issuerAddresses),
      };
      if (addresses.crls.length === 0) continue;
      this.units.delete(certificate.id);
      this.units.set(certificate.id, { certificate, addresses, list: listed.map((one) => one.der), device });
    }
  }

  async #bodyOf(hash: Uint8Array): Promise<Uint8Array> {
    try {
      return (await this.#source.body(hash)).bytes;
    } catch (error) {
      if (error instanceof RpcError && error.reason === 'NOT_FOUND') return new Uint8Array(0);
      throw error;
    }
  }
}
