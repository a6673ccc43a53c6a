/**
 * Runs the time sources of the test machines: NTP servers on the router, which serve the host clock that all machines share anyway. One
 * server stands for a leased line without rate limits. The others imitate ntp.nict.jp: they log each request, and drop requests beyond
 * NICT's limits.
 */

import { createSocket } from 'node:dgram';
import { appendFileSync } from 'node:fs';
import { refidFromText } from '#clock/core/packets/ntp-packet.js';
import { measureWallOffset, readMono } from '#clock/monotonic.js';
import { answerNtp, startNtpServer, type NtpResponder } from '#clock/ntp-server/server.js';
import { NICT_ADDRESSES, judgeRequest, type JudgedRequest } from './nict.js';
import { REFERENCE_KEY } from './reference-key.js';

const [leasedLine = '127.0.0.1', requestFile = '/dev/stdout'] = process.argv.slice(2);
const key = { id: REFERENCE_KEY.id, secret: Buffer.from(REFERENCE_KEY.digits, 'hex') };
const wallOffset = measureWallOffset();
const now: NtpResponder['now'] = () => ({ posixNs: readMono() + wallOffset, boundNs: 50_000n, leap: 0 });

await startNtpServer({
  host: leasedLine,
  port: 123,
  stratum: 1,
  refid: refidFromText('TEST'),
  authentication: { required: false, keyOf: (id) => (id === key.id ? key : undefined) },
  now,
});

const requests: JudgedRequest[] = [];
for (const server of NICT_ADDRESSES.ipv4) {
  const socket = createSocket('udp4').bind(123, server);
  socket.on('message', (datagram, { address: client, port }) => {
    const exchange = answerNtp(datagram, { stratum: 1, refid: refidFromText('NICT'), now });
    // Only chronyd states its polling interval.
    const program = datagram[2] === 0 ? 'taad' : 'chronyd';
    const request = judgeRequest({ client, server, program, atMs: performance.now() }, requests);
    const writeDown = (): void => appendFileSync(requestFile, `${JSON.stringify(request)}\n`);
    requests.push(request);
    // Written only after the response has left, which would otherwise be late.
    if (request.refusal === null && exchange.outcome === 'answered')
      socket.send(exchange.response, port, client, writeDown);
    else writeDown();
  });
}
