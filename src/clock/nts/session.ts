/**
 * The state of an NTS client for one server (RFC 8915 §5.7): two keys and a stock of cookies. Each cookie is sent only once, so
 * that requests cannot be linked by them. Each authenticated response brings new ones.
 *
 * When the cookies are used up, or the server does not recognise them (NTSN), new keys must be established. An NTSN message is not
 * authenticated. It is believed only if the request times out without an authentic response. Key establishment then backs off exponentially
 * until an attempt leads to an authenticated response.
 */

import { randomBytes } from 'node:crypto';
import { decodeNtp, refidText } from '../core/packets/ntp-packet.js';
import {
  NONCE_BYTES,
  UNIQUE_IDENTIFIER_BYTES,
  appendAuthenticator,
  carriesIdentifier,
  parseCookies,
  placeholdersFor,
  encodeRequestBody,
  parseEncryptedResponse,
} from '../core/packets/nts-fields.js';
import { MAX_COOKIES } from '../core/packets/nts-records.js';
import type { Protect, ProtectedRequest } from '../protection.js';
import { open, seal } from './aead.js';

export interface NtsKeys {
  readonly clientToServer: Uint8Array;
  readonly serverToClient: Uint8Array;
  readonly cookies: readonly Uint8Array[];
}

/** Pause between two key establishments that led to no authenticated response. It doubles from the first value to the last. */
const FIRST_BACK_OFF_MS = 10_000;
const LAST_BACK_OFF_MS = 86_400_000;

export class NtsSession {
  #keys: NtsKeys | null = null;
  #cookies: Uint8Array[] = [];
  /** Key establishments since the last authenticated answer. */
  #attempts = 0;
  #refused = false;

  get cookiesLeft(): number {
    return this.#cookies.length;
  }

  /** True if there are keys and a cookie for a request. */
  get ready(): boolean {
    return this.#keys !== null && this.#cookies.length > 0;
  }

  /** Replaces keys and cookies by newly established ones. */
  establish(keys: NtsKeys): void {
    this.#keys = keys;
    this.#cookies = keys.cookies.slice(0, MAX_COOKIES);
    this.#refused = false;
  }

  /** Milliseconds to wait before the next key establishment. Each call counts as one attempt. */
  nextAttemptInMs(): number {
    const wait =
      this.#attempts === 0 ? 0 : Math.min(FIRST_BACK_OFF_MS * 2 ** (this.#attempts - 1), LAST_BACK_OFF_MS);
    this.#attempts++;
    return wait;
  }

  /** A request got no authentic response within its window. @returns whether new keys are needed */
  unanswered(): boolean {
    if (this.#refused) {
      this.#keys = null;
      this.#cookies = [];
    }
    return !this.ready;
  }

  /** Protects a request, using up one cookie. Call only while `ready`. */
  readonly protect: Protect = (request): ProtectedRequest => {
    const keys = this.#keys;
    const cookie = this.#cookies.shift();
    if (keys === null || cookie === undefined) throw new Error('an NTS question without a cookie');
    const identifier = new Uint8Array(randomBytes(UNIQUE_IDENTIFIER_BYTES));
    const nonce = new Uint8Array(randomBytes(NONCE_BYTES));
    const placeholders = placeholdersFor(this.#cookies.length, cookie.length);
    const message = encodeRequestBody(request, identifier, cookie, placeholders);
    const sealed = seal(keys.clientToServer, nonce, message, new Uint8Array(0));
    return {
      packet: appendAuthenticator(message, nonce, sealed),
      authenticate: (datagram) => (this.#accept(keys, identifier, datagram) ? 'good' : 'bad'),
    };
  };

  #accept(keys: NtsKeys, identifier: Uint8Array, datagram: Uint8Array): boolean {
    const decoded = decodeNtp(datagram);
    // A response with NTS has no MAC, so `covered` is the whole datagram.
    if (!decoded.ok || decoded.mac !== null) return false;
    const answer = parseEncryptedResponse(decoded.covered, identifier);
    if (answer === null) {
      this.#noteRefusal(decoded.covered, identifier, decoded.packet.stratum, decoded.packet.refid);
      return false;
    }
    const plaintext = open(keys.serverToClient, answer.nonce, answer.associated, answer.ciphertext);
    const cookies = plaintext === null ? null : parseCookies(plaintext);
    if (cookies === null) return false;
    this.#attempts = 0;
    this.#refused = false;
    // If the keys were replaced in the meantime, these cookies belong to the old ones.
    if (keys === this.#keys) this.#cookies = [...this.#cookies, ...cookies].slice(0, MAX_COOKIES);
    return true;
  }

  #noteRefusal(covered: Uint8Array, identifier: Uint8Array, stratum: number, refid: number): void {
    if (stratum !== 0 || refidText(refid) !== 'NTSN') return;
    if (carriesIdentifier(covered, identifier)) this.#refused = true;
  }
}
