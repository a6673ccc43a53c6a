/** Tracks a TSA's newest audit certificate. Until a certificate arrives after a start, the newest one on disk is used. */

import type { BundleTrust } from '#evidence/certificate/bundle.js';
import { nodeVerifier } from '#base/crypto.js';
import type { CertificateStore } from './certificate-store.js';
import type { VerifiedCertificate } from '../core/events.js';
import { readReceipt } from '../core/receipts.js';
import { SdkError } from '../errors.js';

/** After this many receipts of one device that do not verify, the genesis or the disk is at fault: the search ends. */
const MAX_UNREADABLE = 3;

export class NewestCertificate {
  readonly #store: CertificateStore;
  readonly #trust: BundleTrust;
  readonly #onError: (error: SdkError) => void;
  /** Undefined until the store was searched. */
  #newest: VerifiedCertificate | null | undefined;

  constructor(store: CertificateStore, trust: BundleTrust, onError: (error: SdkError) => void) {
    this.#store = store;
    this.#trust = trust;
    this.#onError = onError;
  }

  /** Null if there is none. The first call may read the store. */
  get(): VerifiedCertificate | null {
    if (this.#newest === undefined) this.#newest = this.#search();
    return this.#newest;
  }

  stored(certificate: VerifiedCertificate): void {
    if (isLater(certificate, this.#newest ?? null)) this.#newest = certificate;
  }

  #search(): VerifiedCertificate | null {
    const devices = this.#readOrReport(() => this.#store.newestFirst(), []);
    const newest = devices.map((files) => this.#readOrReport(() => this.#firstVerified(files), null));
    return newest.reduce((a, b) => (isLater(b, a) ? b : a), null);
  }

  /** Reports an unreadable directory and returns the fallback, so that the other directories are still searched. */
  #readOrReport<T>(read: () => T, otherwise: T): T {
    try {
      return read();
    } catch (error) {
      this.#onError(error as SdkError);
      return otherwise;
    }
  }

  #firstVerified(files: Iterable<string>): VerifiedCertificate | null {
    let unreadable = 0;
    for (const file of files) {
      try {
        return readReceipt(this.#store.read(file), this.#trust, nodeVerifier);
      } catch (cause) {
        this.#onError(new SdkError('VERIFICATION_FAILED', `${file} does not verify`, { cause }));
        unreadable += 1;
        if (unreadable === MAX_UNREADABLE) return null;
      }
    }
    return null;
  }
}

/** Compares by time, not by sequence number: a TSA that was registered again is a new device, whose audits start at 1. */
const isLater = (one: VerifiedCertificate | null, other: VerifiedCertificate | null): boolean =>
  one !== null && (other === null || one.measuredAt > other.measuredAt);
