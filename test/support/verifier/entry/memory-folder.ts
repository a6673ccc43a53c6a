/** An in-memory stub of a TAA's published folder, for verifiers that request its files by name. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { ExecutionContext } from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import { verifyEvidenceFile, decodeEvidenceFile } from '#evidence/coverage/file.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { encodeIndex } from '#evidence/published/index-file.js';
import { readUnitCertificate } from '#evidence/time-stamp-token.js';

export class MemoryFolder {
  /** A number is the HTTP status with which the request for that file fails. */
  readonly files = new Map<string, Uint8Array | string | number>();
  isDown = false;
  /** Of each response with a file. */
  headers: Record<string, string> = {};
  requestsByDate = 0;
  #requests: string[] = [];
  readonly #genesis: Uint8Array;

  constructor(genesis: Uint8Array) {
    this.#genesis = genesis;
    this.files.set('genesis', genesis);
  }

  /** Writes these evidence files, by the names of their TSAs, and an index of only these TSAs. */
  publish(evidence: Readonly<Record<string, Uint8Array>>, ...lists: { name: string; bytes: Uint8Array }[]) {
    const { genesis, hash } = verifyGenesis(this.#genesis, nodeVerifier);
    const tsas = Object.entries(evidence).map(([name, file]) => {
      const verified = verifyEvidenceFile(file, trustOfGenesis(genesis), nodeVerifier);
      if (!verified.ok) throw new Error(verified.reason.code);
      this.files.set(`${name}.evidence`, file);
      const certificates = decodeEvidenceFile(file).certificates.flatMap(
        (der) => readUnitCertificate(der) ?? [],
      );
      return { name, device: verified.device, certificates };
    });
    this.files.set('evidence.index', encodeIndex({ fingerprint: hash, tsas }));
    for (const { name, bytes } of lists) this.files.set(name, bytes);
    return this;
  }

  /** The names that were asked for since the last call. */
  takeRequests(): readonly string[] {
    return this.#requests.splice(0);
  }

  readonly read = (name: string): Response => {
    this.#requests.push(name);
    const file = this.isDown ? 500 : (this.files.get(name) ?? 404);
    if (typeof file === 'number') return new Response(null, { status: file });
    return new Response(typeof file === 'string' ? file : new Uint8Array(file), { headers: this.headers });
  };

  /** Serves the folder on loopback. Like many servers, it lets a browser keep each file for a day. @returns its address */
  async serve(t: ExecutionContext): Promise<string> {
    const server = createServer(({ url = '', headers }, response) => {
      if (headers['if-modified-since'] !== undefined && !url.endsWith('.html')) this.requestsByDate++;
      const answer = url.startsWith('/taa/') ? this.read(url.slice(5)) : new Response(null, { status: 404 });
      response.writeHead(answer.status, { 'cache-control': 'max-age=86400', ...this.headers });
      void answer.bytes().then((bytes) => response.end(bytes));
    }).listen(0, '127.0.0.1');
    t.teardown(() => server.close().closeAllConnections());
    await once(server, 'listening');
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}/taa/`;
  }
}
