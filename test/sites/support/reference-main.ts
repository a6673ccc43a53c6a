/** The time source of all machines: an NTP server on the router that serves the clock which they share anyway. */

import { refidFromText } from '../../../src/clock/core/packets/ntp-packet.js';
import { measureWallOffset, readMono } from '../../../src/clock/monotonic.js';
import { startNtpServer } from '../../../src/ntp/server.js';

const wallOffset = measureWallOffset();
await startNtpServer({
  host: process.argv[2] ?? '127.0.0.1',
  port: 123,
  stratum: 1,
  refid: refidFromText('TEST'),
  now: () => ({ posixNs: readMono() + wallOffset, boundNs: 50_000n, leap: 0 }),
});
