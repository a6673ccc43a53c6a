/** Implements a minimal NTS server (RFC 8915) for tests. A cookie is a random identifier of the session's keys, so no other server can use the cookie. */

import { randomBytes } from 'node:crypto';
import { createServer, type Server } from 'node:tls';
import { concat } from '#base/bytes.js';
import { appendAuthenticator, encodeField, fieldTypes, readFields } from '#clock/core/packets/nts-fields.js';
import { seal } from '#clock/nts/aead.js';
import type { ServerIdentity } from '../node/runtime/delivery/private-ca.js';

const word = (value: number): Uint8Array => Uint8Array.of(value >> 8, value & 0xff);
const record = (type: number, body: Uint8Array): Uint8Array => concat([word(type), word(body.length), body]);

export class NtsServer {
  /** Establishes keys; the caller lets it listen. */
  readonly keyServer: Server;
  /** The keys for responses, by cookie. */
  readonly #keys = new Map<string, Uint8Array>();

  constructor(identity: ServerIdentity, ntpPort: number) {
    this.keyServer = createServer({ ...identity, ALPNProtocols: ['ntske/1'] }, (socket) => {
      const cookie = randomBytes(32);
      const context = Buffer.from([0, 0, 0, 15, 1]);
      this.#keys.set(
        cookie.toString('hex'),
        socket.exportKeyingMaterial(32, 'EXPORTER-network-time-security', context),
      );
      const agreed = [record(0x8001, word(0)), record(4, word(15)), record(7, word(ntpPort))];
      const cookies = Array.from({ length: 8 }, () => record(5, cookie));
      socket.on('error', () => undefined);
      socket.once('data', () =>
        socket.end(concat([...agreed, ...cookies, record(0x8000, new Uint8Array(0))])),
      );
    });
  }

  /** @param header the plain NTP response @returns null for a cookie of another server */
  protect(request: Uint8Array, header: Uint8Array): Uint8Array | null {
    const field = (wanted: number): Uint8Array =>
      readFields(request, 48, 16)?.find(({ type }) => type === wanted)?.body ?? new Uint8Array(0);
    const cookie = field(fieldTypes.cookie);
    const key = this.#keys.get(Buffer.from(cookie).toString('hex'));
    if (key === undefined) return null;
    const message = concat([
      header,
      encodeField(fieldTypes.uniqueIdentifier, field(fieldTypes.uniqueIdentifier)),
    ]);
    const nonce = randomBytes(16);
    return appendAuthenticator(
      message,
      nonce,
      seal(key, nonce, message, encodeField(fieldTypes.cookie, cookie)),
    );
  }
}
