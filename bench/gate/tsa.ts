/** A TSA that costs next to nothing, so that the proxy before it is what is measured. It signs one token a second, and sends it to everybody. */

import { generateKeyPairSync } from 'node:crypto';
import { createServer } from 'node:net';
import { integer, sequence } from '../../src/base/der.js';
import { makeToken } from '../../test/support/verify/token-maker.js';
import { onMessages } from './load.js';

/** With its certificate, a token of this key has about the size of a real one. */
const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 3072 });
let response = Buffer.alloc(0);

function sign(): void {
  const genTime = new Date().toISOString().replace(/[-:T]|\.\d+/g, '');
  const body = sequence(sequence(integer(0)), makeToken(privateKey, { genTime }));
  const head = `HTTP/1.1 200 OK\r\nContent-Type: application/timestamp-reply\r\nContent-Length: ${body.length}\r\n\r\n`;
  response = Buffer.concat([Buffer.from(head), body]);
  setTimeout(sign, 1001 - (Date.now() % 1000));
}

sign();
createServer({ noDelay: true }, (socket) => {
  onMessages(socket, () => socket.write(response));
  socket.on('error', () => undefined);
}).listen(Number(process.argv[2]), '127.0.0.1', () => console.log('ready'));
