/** The time source of all machines: an NTP server on the router that serves the clock which they share anyway. */

import { refidFromText } from '../../../src/clock/core/packets/ntp-packet.js';
import { measureWallOffset, readMono } from '../../../src/clock/monotonic.js';
import { startNtpServer } from '../../../src/ntp/server.js';
import { REFERENCE_KEY } from './reference-key.js';

const key = { id: REFERENCE_KEY.id, secret: Buffer.from(REFERENCE_KEY.digits, 'hex') };
const wallOffset = measureWallOffset();
await startNtpServer({
  host: process.argv[2] ?? '127.0.0.1',
  port: 123,
  stratum: 1,
  refid: refidFromText('TEST'),
  authentication: { required: false, keyOf: (id) => (id === key.id ? key : undefined) },
  now: () => ({ posixNs: readMono() + wallOffset, boundNs: 50_000n, leap: 0 }),
});
