/**
 * A TSA that costs next to nothing while a proxy is measured, because it signs the tokens of those seconds beforehand. Arguments: its port,
 * and the file to write the certificate of its unit to.
 *
 *   /prepare/RATE/SECONDS   signs so many tokens, and answers with the POSIX second at which they begin
 *   /distinct               a token of this second that nobody else gets; signed now if none is left
 *   /repeated               always the same token, for proxies that do not look at it
 *   any other path          a real answer, for the probes of a gate
 */

import { writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { NS_PER_S } from '#base/time/types.js';
import { onMessages, QUERY } from './load.js';

const [port, unitFile = ''] = process.argv.slice(2);
const unit = createUnit('Benchmark');
const prepared = new Map<number, Buffer[]>();

const thisSecond = (): number => Math.floor(Date.now() / 1000);

function httpResponse(body: Uint8Array): Buffer {
  const head = `HTTP/1.1 200 OK\r\nContent-Type: application/timestamp-reply\r\nContent-Length: ${body.length}\r\n\r\n`;
  return Buffer.concat([Buffer.from(head), body]);
}

const sign = (second: number, query = QUERY): Buffer =>
  httpResponse(answerTimeStampRequest(query, unit, BigInt(second) * NS_PER_S, { wholeSeconds: true }));

let msPerToken = 0.3;

function prepare(rate: number, seconds: number): number {
  const beganMs = Date.now();
  const first = Math.ceil((beganMs + 1.5 * msPerToken * rate * seconds + 100) / 1000);
  prepared.clear();
  for (let second = first; second < first + seconds; second++)
    prepared.set(
      second,
      Array.from({ length: rate }, () => sign(second)),
    );
  msPerToken = (Date.now() - beganMs) / (rate * seconds);
  return thisSecond() < first ? first : prepare(rate, seconds);
}

const repeated = sign(thisSecond());

function answer(head: string, body: Buffer): Buffer {
  if (head.startsWith('POST /repeated')) return repeated;
  if (head.startsWith('POST /distinct')) return prepared.get(thisSecond())?.pop() ?? sign(thisSecond());
  const [, rate, seconds] = /^GET \/prepare\/(\d+)\/(\d+)/.exec(head) ?? [];
  if (rate === undefined) return sign(thisSecond(), body);
  return httpResponse(Buffer.from(String(prepare(Number(rate), Number(seconds)))));
}

writeFileSync(unitFile, unit.certificate);
createServer({ noDelay: true }, (socket) => {
  onMessages(socket, (head, body) => socket.write(answer(head, body)));
  socket.on('error', () => undefined);
}).listen(Number(port), '127.0.0.1', () => console.log('ready'));
