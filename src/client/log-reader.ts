/** The audit log of a running node, read in pages. Nothing is verified here; that is done in ../auditor/node-audit.ts. */

import { setTimeout as delay } from 'node:timers/promises';
import type { Connection } from './connection.js';
import { pastAuditsOf, type PastAuditMessage } from '../wire/past-audits.js';
import { RpcError } from '../wire/rpc-error.js';

/** Leaves requested per call; the server may send fewer. */
const LEAVES_PER_CALL = 256;

/** Audits requested per call. */
const AUDITS_PER_CALL = 10_000;

/** Pause after a node limited the rate, or did not answer in the middle of a log; it grows with each attempt. */
const PAUSE_MS = 500;
/** Consecutive attempts, spread over about two minutes: enough for a node to restart. */
const ATTEMPTS = 20;

const plain = (bytes: Uint8Array): Uint8Array => new Uint8Array(bytes);

export class LogReader {
  readonly #connection: Connection;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  /** The newest published checkpoint that covers `minSize` leaves. */
  async checkpoint(
    minSize = 0,
  ): Promise<{ readonly note: Uint8Array; readonly size: number; readonly members: Uint8Array }> {
    const { value } = await this.#connection.call('GetCheckpoint', { minSize });
    return { note: plain(value.note), size: Number(value.size), members: plain(value.members) };
  }

  /** The current number of leaves in the log. */
  async size(): Promise<number> {
    const { value } = await this.#connection.call('GetStatus', {});
    return Number(value.logSize);
  }

  /** Leaves from `start` on, at least one. */
  async page(start: number, count: number): Promise<readonly Uint8Array[]> {
    const { value } = await this.#connection.call('GetEntries', {
      start,
      count: Math.min(count, LEAVES_PER_CALL),
    });
    return value.leaves.map(plain);
  }

  /** Yields the leaves `start` … `end − 1` in order. Ten years of log take hours to read, so failed calls are retried. */
  async *leaves(start: number, end: number): AsyncGenerator<{ index: number; leaf: Uint8Array }> {
    for (let next = start; next < end;) {
      const leaves = await this.#pageWithRetries(next, end - next, next === start ? 1 : ATTEMPTS);
      if (leaves.length === 0) return;
      for (const leaf of leaves.slice(0, end - next)) yield { index: next++, leaf };
    }
  }

  async #pageWithRetries(start: number, count: number, attempts: number): ReturnType<LogReader['page']> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await this.page(start, count);
      } catch (error) {
        if (attempt === attempts || !RpcError.from(error).retryable) throw error;
        await delay(PAUSE_MS * attempt);
      }
    }
  }

  /** All audits of a device in a period, both ends included: in pages, so that no answer is too long. */
  async audits({
    device,
    period,
    failed,
  }: {
    readonly device: string;
    readonly period: { readonly from: bigint; readonly to: bigint };
    readonly failed: boolean;
  }): Promise<readonly (PastAuditMessage & { readonly device: string })[]> {
    const found: (PastAuditMessage & { readonly device: string })[] = [];
    const span = { fromTaiNs: period.from.toString(), toTaiNs: (period.to + 1n).toString() };
    for (let start: number | null = 0; start !== null;) {
      const query = { device, ...span, failed, start, count: AUDITS_PER_CALL };
      const { value } = await this.#connection.call('ListAudits', query);
      const { audits, next } = pastAuditsOf(value);
      for (const audit of audits) found.push({ device, ...audit });
      start = next;
    }
    return found;
  }

  /** Finds the oldest or the newest records that match a filter, and returns them in ascending order. */
  async find(query: {
    readonly filter: { readonly [K in 'type' | 'node' | 'device' | 'person']?: string | undefined };
    readonly start: number;
    readonly end: number;
    readonly limit: number;
    readonly newest: boolean;
  }): Promise<readonly { readonly index: number; readonly leaf: Uint8Array }[]> {
    const { newest, limit } = query;
    const { type = '', node = '', device = '', person = '' } = query.filter;
    const filter = { type, node, device, person };
    let { start, end } = query;
    let found: { readonly index: number; readonly leaf: Uint8Array }[] = [];
    while (found.length < limit && start < end) {
      const count = Math.min(LEAVES_PER_CALL, limit - found.length);
      const { value } = await this.#connection.call('FindEntries', { ...filter, start, end, newest, count });
      const entries = value.entries.map(({ index, leaf }) => ({ index: Number(index), leaf: plain(leaf) }));
      found = newest ? [...entries, ...found] : [...found, ...entries];
      const next = Number(value.next);
      if (next === 0) break;
      if (newest) end = next;
      else start = next;
    }
    return found;
  }

  async inclusionProof(
    leafIndex: number,
    size: number,
  ): Promise<{ readonly leaf: Uint8Array; readonly path: readonly Uint8Array[] }> {
    const { value } = await this.#connection.call('GetInclusionProof', { leafIndex, size });
    return { leaf: plain(value.leaf), path: value.path.map(plain) };
  }

  async consistencyProof(firstSize: number, secondSize: number): Promise<readonly Uint8Array[]> {
    const { value } = await this.#connection.call('GetConsistencyProof', { firstSize, secondSize });
    return value.path.map(plain);
  }

  /** Fetches a detached body. Waits when rate-limited, because a verification fetches many thousands in a row. */
  async body(hash: Uint8Array): Promise<{ readonly salt: Uint8Array; readonly body: Uint8Array }> {
    for (;;) {
      try {
        const { value } = await this.#connection.call('GetBody', { hash });
        return { salt: plain(value.salt), body: plain(value.body) };
      } catch (error) {
        if (RpcError.from(error).reason !== 'RATE_LIMITED') throw error;
        await delay(PAUSE_MS);
      }
    }
  }

  async receipt(device: string, sequence: number): Promise<Uint8Array> {
    const { value } = await this.#connection.call('GetReceipt', { device, sequence });
    return plain(value.receipt);
  }
}
