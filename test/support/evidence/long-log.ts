/**
 * Simulates a TSA in a log of years, behind the real listeners of a node. The billions of records of other TSAs are not stored, but count
 * towards the size of the Merkle tree. One shared file stands for all files of the history index that would cover those records.
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { ExecutionContext } from 'ava';
import { encode } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { parseCertificate } from '#base/x509.js';
import { SEGMENT_LEAVES, SegmentBuilder, type Segment } from '#reporting/history/segment.js';
import { readSegmentOutline, StoredSegment } from '#reporting/history/stored-segment.js';
import { searchRecords } from '#node/runtime/backends/history-searches.js';
import { answerTurn } from '#node/runtime/backends/history-turn.js';
import { answerTimeStampRequest, type TokenProfile } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { encodePem } from '#platform/pki/pem.js';
import { FILES_PER_TURN } from '#node/store/history-files/history.js';
import { DAY, DAY_S, MINUTE, NS_PER_S } from '#base/time/types.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { NaiveTree } from '../audit/naive-tree.js';
import { cluster as pki, startFake } from '../rpc/fake-node.js';
import { TwoSubscribers } from '../rpc/two-subscribers.js';
import type { HasTeardown } from '../teardown.js';
import type { Log } from '#operations/cluster-client/log/log.js';
import { withoutIndex } from '#operations/auditor/scanning.js';

/** 100 TSAs, each audited once a minute. */
const SEGMENTS_A_DAY = 7;

interface Gap {
  readonly first: number;
  readonly end: number;
  readonly since: bigint;
  readonly until: bigint;
}

class SparseTree extends NaiveTree {
  gaps: readonly Gap[] = [];

  /** No proof leads into a gap, so any hash can stand for a subtree in it. */
  override mth(from: number, to: number): Uint8Array {
    return this.gaps.some(({ first, end }) => first <= from && to <= end)
      ? new Uint8Array(32)
      : super.mth(from, to);
  }
}

export class LongLog extends TwoSubscribers {
  readonly unit = createUnit('Example TSA', { notBefore: 0, notAfter: 40_000 * DAY_S });
  readonly #gaps: Gap[] = [];
  readonly #tree = Object.assign(new SparseTree(), { leaves: this.cluster.leaves, gaps: this.#gaps });

  registerUnit(records = false): void {
    const { certificate } = this.unit;
    this.interlock = { checks: 'token', probed: true, records };
    this.units([certificate], records ? [sha256(parseCertificate(certificate).spki)] : undefined);
  }

  /** Lets days pass in which only other TSAs are audited. They can hold the records of years, which the keys of this cluster would not outlast. */
  skip(days: number, years = days / 365): void {
    const { leaves, now } = this.cluster;
    const first = leaves.length;
    leaves.length += Math.round(years * 365) * SEGMENTS_A_DAY * SEGMENT_LEAVES;
    this.wait(BigInt(days) * DAY);
    this.#gaps.push({ first, end: leaves.length, since: now, until: this.cluster.now });
  }

  audits(count: number, offset = 0n): void {
    for (let i = 0; i < count; i++) {
      this.wait(MINUTE);
      this.audit(offset);
    }
    this.wait(5n * NS_PER_S);
  }

  profile: TokenProfile = {};

  readonly ask = (request: Uint8Array, time = this.cluster.now): Uint8Array =>
    answerTimeStampRequest(request, this.unit, time - BigInt(this.taiMinusUtc) * NS_PER_S, this.profile);

  /** Writes NAME.txt and its token. @returns the token */
  stamp(folder: string, name: string, time?: bigint): Uint8Array {
    const token = this.ask(encodeTimeStampRequest({ digest: sha256(Buffer.from(name)), nonce: 1n }), time);
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, `${name}.txt`), name);
    writeFileSync(join(folder, `${name}.tsr`), token);
    return token;
  }

  protected override tree(): NaiveTree {
    return this.#tree;
  }

  override log(): Log {
    const leafAt = (index: number) => this.#leafAt(index);
    return withoutIndex({
      ...super.log(),
      leaves: async function* (start, end) {
        for (let index = start; index < end; index++)
          yield await Promise.resolve({ index, leaf: leafAt(index) });
      },
    });
  }

  /**
   * Serves the log as it is now, with a node's usual rate limit.
   * @param otherType the type of the records in the gaps. The index must read a file with `standing` records to see whose they are.
   */
  async listen(t: HasTeardown, folder: string, otherType = 'other') {
    const doubts = new Map<string, Uint8Array>();
    for (const { id } of this.cluster.stateMachine.devices()) doubts.set(id, await this.doubtsFile(id));
    const { node, servers, metrics } = await startFake(t as ExecutionContext);
    const { backend } = node;
    const size = this.cluster.leaves.length;
    const { genesisFile } = this;
    const used = { calls: 0, files: 0 };
    const segments = this.#segments(otherType, () => (used.files += 1));
    this.stand(node);
    const { refuse } = node;
    node.refuse = (caller, acts) => (caller.role === 'subscriber' ? refuse(caller, acts) : null);
    Object.assign(metrics, { onCall: () => (used.calls += 1) });
    const status = { ...backend.admin.status(), laboratory: true };
    backend.admin.status = () => status;
    backend.admin.genesis = () => genesisFile;
    backend.doubts.file = (device) => Promise.resolve(doubts.get(device) as Uint8Array);
    backend.log.entries = (start, length) =>
      Promise.resolve(Array.from({ length }, (_, i) => this.#leafAt(start + i)));
    backend.history.records = (query, options) =>
      searchRecords(
        async (turn) => {
          // A node's index has a thread of its own, so the node answers other calls between two searches.
          await setImmediate();
          const spentAt = used.files + FILES_PER_TURN;
          return answerTurn(segments, turn(size), () => used.files >= spentAt);
        },
        query,
        options,
      );
    const file = (name: string, contents: string | Uint8Array) => {
      writeFileSync(join(folder, name), contents, { mode: 0o600 });
      return join(folder, name);
    };
    const pems = (all: readonly Uint8Array[]) => all.map((der) => encodePem('CERTIFICATE', der)).join('');
    const genesis = ['--genesis', file('genesis', genesisFile)];
    const flagsOf = (name: string, { chain, key, trustAnchors }: typeof this.person, port: number) => [
      ...['--endpoints', `n1=127.0.0.1:${port}`, '--ca', file('ca.crt', pems(trustAnchors)), ...genesis],
      ...['--cert', file(`${name}.crt`, pems(chain)), '--key', file(`${name}.key`, key)],
    ];
    return {
      backend,
      used,
      genesis,
      auditor: flagsOf('auditor', pki.material('auditor', 'auditor'), servers.ports.administration),
      subscriber: flagsOf('subscriber', this.person, servers.ports.clients),
    };
  }

  #leafAt(index: number): Uint8Array {
    const gap = this.#gaps.find(({ first, end }) => first <= index && index < end);
    if (gap === undefined) return this.cluster.leaves[index] as Uint8Array;
    const time =
      gap.since + ((gap.until - gap.since) * BigInt(index - gap.first)) / BigInt(gap.end - gap.first);
    return encode({ v: 1, type: 'other', time });
  }

  #segments(type: string, onRead: () => void): Segment[] {
    const other = new SegmentBuilder(0);
    other.add(encode({ v: 1, type, node: 'n1', device: 'other' }));
    const parts = other.encode();
    const read = (part: number) => (onRead(), parts[part] as Uint8Array);
    const outline = readSegmentOutline(read);
    const segments: Segment[] = [];
    for (let first = 0; first < this.cluster.leaves.length; first = (segments.at(-1) as Segment).end) {
      const own = first in this.cluster.leaves ? new SegmentBuilder(first) : null;
      while (own !== null && own.end in this.cluster.leaves) own.add(this.#leafAt(own.end));
      segments.push(own ?? new StoredSegment({ ...outline, first, end: first + SEGMENT_LEAVES }, read));
    }
    return segments;
  }
}
