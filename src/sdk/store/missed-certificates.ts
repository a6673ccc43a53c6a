/**
 * Fetches certificates that this TSA never received, because their audits ended while it was down or had no session. Nodes keep the
 * receipts of each device's last audits, so whenever a certificate arrives, the missing ones before it are fetched.
 */

import type { CertificateStore } from './certificate-store.js';
import type { VerifiedCertificate } from '../core/events.js';
import type { OutcomeMessage } from '#platform/wire/messages.js';

/** Number of audits of a device whose receipts every node has at hand (proto/taa/v1/audit.proto, GetReceipt). */
const RECEIPTS_KEPT_BY_NODES = 8;

export interface MissedDeps {
  readonly store: Pick<CertificateStore, 'has'>;
  /**
   * Null if that audit has no certificate: it had another outcome, or has none yet, because a node that was cut off may still complete
   * it later. Rejects if no node answered.
   */
  readonly fetch: (device: string, sequence: number) => Promise<Uint8Array | null>;
  /** Verifies the receipt and stores it. Rejects if it could not be written. */
  readonly keep: (receipt: Uint8Array, device: string, sequence: number) => Promise<void>;
}

export class MissedCertificates {
  readonly #deps: MissedDeps;
  #device = '';
  /** The store has been checked up to this sequence number. */
  #checkedUpTo = 0;
  /**
   * Maps each audit whose certificate may be missing to the sequence number at which to ask for it next. Some never get a certificate,
   * because a failure is reported without its sequence number, so retries back off.
   */
  readonly #missing = new Map<number, number>();
  /** Recent audits that are known to have no certificate. */
  readonly #withoutCertificate = new Set<number>();
  #fetching = false;

  constructor(deps: MissedDeps) {
    this.#deps = deps;
  }

  /** Notes an outcome without a certificate, so that none is fetched for it. */
  onOutcome({ sequence, receipt }: Pick<OutcomeMessage, 'sequence' | 'receipt'>): void {
    // Sequence 0 means that the audit has no number, or none yet.
    if (sequence === 0 || receipt.length > 0) return;
    this.#missing.delete(sequence);
    this.#withoutCertificate.add(sequence);
  }

  /**
   * Fetches the certificates missing before this newly stored one. Failed fetches are retried with the next certificate.
   * @throws SdkError STORE_UNUSABLE when the store cannot be read
   */
  async fetchBefore({ device, sequence }: Pick<VerifiedCertificate, 'device' | 'sequence'>): Promise<void> {
    if (device !== this.#device) {
      this.#device = device;
      this.#checkedUpTo = 0;
      this.#missing.clear();
      this.#withoutCertificate.clear();
    }
    this.#findMissing(sequence);
    if (this.#fetching) return;
    this.#fetching = true;
    for (const [missing, from] of this.#missing) {
      if (sequence < from) continue;
      try {
        await this.#fetch(device, missing, sequence);
      } catch {
        // The session reports network and disk faults. If only this receipt is at fault, the others are still fetched.
      }
    }
    this.#fetching = false;
  }

  #findMissing(sequence: number): void {
    const oldest = sequence - RECEIPTS_KEPT_BY_NODES + 1;
    for (const known of [this.#missing, this.#withoutCertificate])
      for (const number of known.keys()) if (number < oldest) known.delete(number);
    this.#missing.delete(sequence);
    for (let before = Math.max(this.#checkedUpTo + 1, oldest, 1); before < sequence; before += 1)
      if (!this.#withoutCertificate.has(before) && !this.#deps.store.has(this.#device, before))
        this.#missing.set(before, sequence);
    this.#checkedUpTo = Math.max(this.#checkedUpTo, sequence);
  }

  async #fetch(device: string, sequence: number, newest: number): Promise<void> {
    const receipt = await this.#deps.fetch(device, sequence);
    if (device !== this.#device) return;
    if (receipt === null) {
      if (this.#missing.has(sequence)) this.#missing.set(sequence, newest + (newest - sequence));
      return;
    }
    await this.#deps.keep(receipt, device, sequence);
    this.#missing.delete(sequence);
  }
}
