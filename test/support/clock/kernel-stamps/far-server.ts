/**
 * Runs the server of ./two-namespaces.ts, in a network namespace of its own. Each response ends with the monotonic instant at which the server
 * had the request, which is the same clock in both namespaces. A request with a 1 in its second byte is lost.
 */

import { execFileSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { writeFileSync } from 'node:fs';
import { echoOf } from './echo.js';

export type FarOrder = 'connect' | 'ignoreArp' | 'answerArp';

const socket = createSocket('udp6');
socket.on('error', () => undefined);
socket.on('message', (request, from) => {
  if (request[1] === 1) return;
  const answer = echoOf(request);
  answer.writeBigInt64BE(process.hrtime.bigint(), 40);
  socket.send(answer, from.port, from.address);
});

process.on('message', (order: FarOrder) => {
  if (order === 'connect') {
    const input =
      'address add 192.0.2.2/24 dev far\naddress add 2001:db8::2/64 dev far nodad\nlink set far up';
    execFileSync('ip', ['-batch', '-'], { input });
    // Otherwise only a few of the requests to a closed port get their ICMP error.
    writeFileSync('/proc/sys/net/ipv4/icmp_ratemask', '0');
  } else writeFileSync('/proc/sys/net/ipv4/conf/far/arp_ignore', order === 'ignoreArp' ? '8' : '0');
  process.send?.('done');
});
process.on('disconnect', () => process.exit());
socket.bind(123, () => process.send?.('listening'));
