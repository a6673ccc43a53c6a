/** A fixture of a TSA that switches from one TAA to another and keeps its key. The two clusters have the same name, but their own keys and logs. */

import { directorySource, evidenceOfMoment } from '#operations/auditor/evidence/source.js';
import { TokenListFinder } from '#operations/auditor/evidence/lists/token-lists.js';
import { hexOf } from '#base/bytes.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { parseCertificate } from '#base/x509.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { DAY, MINUTE, NS_PER_S } from '#base/time/types.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { queryOfToken } from '#evidence/moment/index.js';
import { encodeProofFile } from '#evidence/proof/file.js';
import { readTimeStampToken, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { evidenceFileOf, optIn, publishedEvidence } from '../../evidence/coverage.js';
import { LongLog } from '../../evidence/long-log.js';
import type { Files } from './documents.js';

export type Side = 'old' | 'new';
export const bothSides: readonly Side[] = ['old', 'new'];

const read = (token: Uint8Array): TimeStampToken => readTimeStampToken(token) as TimeStampToken;

export class MovedTsa {
  readonly taas = { old: new LongLog(), new: new LongLog() } as const;
  readonly geneses = { old: this.taas.old.genesisFile, new: this.taas.new.genesisFile } as const;
  readonly #unit = createUnit('Example TSA', { notBefore: 1e9, notAfter: 4e9 });
  readonly #spki = parseCertificate(this.#unit.certificate).spki;
  /** By the name of the document. */
  readonly #tokens = new Map<string, Uint8Array>();

  get now(): bigint {
    return this.taas.old.cluster.now;
  }

  fingerprint(side: Side): string {
    return hexOf(verifyGenesis(this.geneses[side], nodeVerifier).hash);
  }

  /** Replaces the names under which a check shows the two TAAs by OLD and NEW. */
  withSides(text: string): string {
    return bothSides.reduce(
      (done, side) => done.replaceAll(`taa.test ${this.fingerprint(side).slice(0, 8)}`, side.toUpperCase()),
      text,
    );
  }

  join(side: Side, key: 'recording' | 'ordinary'): this {
    const taa = this.taas[side];
    const records = key === 'recording';
    taa.interlock = { checks: 'token', probed: true, records };
    taa.units([this.#unit.certificate], records ? [sha256(this.#spki)] : undefined);
    optIn(taa);
    return this;
  }

  wait(time: bigint): this {
    for (const taa of Object.values(this.taas)) taa.wait(time);
    return this;
  }

  /** These TAAs audit the TSA twice, a minute apart. */
  audits(...sides: readonly Side[]): this {
    for (let i = 0; i < 2; i++) {
      this.wait(MINUTE);
      for (const side of sides) this.taas[side].audit();
    }
    return this.wait(5n * NS_PER_S);
  }

  /** The token carries no certificate, so only registered units say which key signed it. @param gates those that record it */
  stamp(name: string, ...gates: readonly Side[]): this {
    const request = encodeTimeStampRequest({ digest: sha256(Buffer.from(name)), nonce: 1n });
    const token = answerTimeStampRequest(request, this.#unit, this.now - 37n * NS_PER_S);
    this.#tokens.set(name, token);
    this.wait(5n * NS_PER_S);
    for (const side of gates) this.taas[side].recordTokens([token]);
    return this;
  }

  order(side: Side, command: 'stopClient' | 'releaseClient'): this {
    const taa = this.taas[side];
    taa.order({ command, device: taa.device, reason: 'as agreed' });
    return this.wait(10n * NS_PER_S);
  }

  reportTheft(side: Side): this {
    const taa = this.taas[side];
    const uses = { units: [taa.device], node: null, retired: null };
    taa.order({ command: 'compromiseKey', spki: this.#spki, since: null, uses, reason: 'stolen' });
    return this;
  }

  /** Days pass, until every answer is final and the coverage is published. */
  async settle(): Promise<this> {
    for (const taa of Object.values(this.taas)) await publishedEvidence(taa);
    this.wait(DAY);
    for (const taa of Object.values(this.taas)) taa.cluster.propose('n1', { kind: 'checkpoint' });
    return this;
  }

  /** NAME.txt and NAME.tsr; by default for all documents. */
  documents(names: readonly string[] = [...this.#tokens.keys()]): Files {
    return Object.fromEntries(
      [...this.#tokens]
        .filter(([name]) => names.includes(name))
        .flatMap(([name, token]) => [
          [`${name}.txt`, Buffer.from(name)],
          [`${name}.tsr`, token],
        ]),
    );
  }

  /** A proof file for each document, with the brackets, doubts and lists of these TAAs. */
  async proofs(sides: readonly Side[] = bothSides): Promise<Files> {
    const proofs: Record<string, Uint8Array> = {};
    for (const [name, token] of this.#tokens) {
      const files: Uint8Array[] = [];
      for (const side of sides) files.push(...(await this.#fetch(side, token)));
      proofs[`${name}.txt.proof`] = encodeProofFile([{ token: read(token), files }]);
    }
    return proofs;
  }

  /** The evidence file of each of these TAAs, and its list for each token. */
  async published(sides: readonly Side[] = bothSides): Promise<Files> {
    const files: Record<string, Uint8Array> = {};
    for (const side of sides) {
      const taa = this.taas[side];
      files[`${side}.evidence`] = await evidenceFileOf(taa);
      for (const [name, token] of this.#tokens)
        files[`${side}-${name}.tokens`] = await new TokenListFinder(taa.log(), taa.device).fileOf(
          read(token),
        );
    }
    return files;
  }

  async #fetch(side: Side, token: Uint8Array): Promise<readonly Uint8Array[]> {
    const taa = this.taas[side];
    const { cluster, device } = taa;
    cluster.propose('n1', { kind: 'doubtRoot' });
    const { stateMachine, leaves } = cluster;
    const genesisFile = this.geneses[side];
    const log = { ...taa.log(), stateMachine, published: leaves.length, genesisFile };
    const source = directorySource(log, { device, identity: device });
    try {
      return (await evidenceOfMoment(source, { token }, queryOfToken(read(token)).when)).files;
    } catch (error) {
      if (error instanceof RpcError && error.reason === 'NOT_FOUND') return [];
      throw error;
    }
  }
}

/**
 * A whole move of a recording key. Each agent is audited for longer than its gate is in the path, so `switching` and `switched` pass one
 * gate while both TAAs serve. A thief made the documents whose names begin with `forged`.
 */
export function wholeMove(): Promise<MovedTsa> {
  const tsa = new MovedTsa().join('old', 'recording').audits('old');
  tsa.stamp('before', 'old').stamp('forged-before').audits('old');
  tsa.join('new', 'recording').audits('old', 'new');
  tsa.stamp('switching', 'old').stamp('during', 'old', 'new').stamp('forged-during').stamp('switched', 'new');
  tsa.audits('old', 'new').order('old', 'stopClient');
  return tsa.stamp('after', 'new').stamp('forged-after').audits('new').settle();
}
