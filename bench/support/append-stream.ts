/**
 * A client of taa.v1.LabService.Append. The records appended in one callback are sent as one message, up to `maxBatch`.
 * One acknowledgement may answer many records.
 */

import type { ClientDuplexStream } from '@grpc/grpc-js';
import type { Clients } from '#platform/wire/clients.js';
import type { LabAcknowledgement, LabAppend } from '#platform/wire/encoding/lab-messages.js';
import { Batcher } from './batcher.js';

/** The record's leaf index, or why it was not appended. */
export type Appended = (error: Error | null, leaf: number) => void;

export class AppendStream {
  readonly #call: ClientDuplexStream<LabAppend, LabAcknowledgement>;
  readonly #waiting = new Map<number, Appended>();
  readonly #batcher = new Batcher<Uint8Array>((records) => this.#send(records));
  #nextId = 0;
  #failure: Error | null = null;

  constructor(client: Clients['taa.v1.LabService']) {
    this.#call = client.Append();
    this.#call.on('data', (acknowledgement: LabAcknowledgement) => this.#acknowledged(acknowledgement));
    this.#call.on('error', (error: Error) => this.#fail(error));
    this.#call.on('end', () => this.#fail(new Error('the node ended the stream')));
  }

  /** Nothing more can be appended: the node or the connection is gone. */
  get broken(): boolean {
    return this.#failure !== null;
  }

  append(record: Uint8Array, done: Appended, maxBatch = Infinity): void {
    if (this.#failure !== null) {
      done(this.#failure, 0);
      return;
    }
    this.#waiting.set(this.#nextId++, done);
    this.#batcher.add(record, maxBatch);
  }

  close(): void {
    this.#call.cancel();
  }

  #send(records: readonly Uint8Array[]): void {
    if (this.#failure === null) this.#call.write({ firstId: this.#nextId - records.length, records });
  }

  #acknowledged({ firstId, count, firstLeaf, refused }: LabAcknowledgement): void {
    const error = refused === '' ? null : new Error(`refused: ${refused}`);
    for (let at = 0; at < count; at++) {
      const done = this.#waiting.get(firstId + at);
      this.#waiting.delete(firstId + at);
      done?.(error, firstLeaf + at);
    }
  }

  #fail(error: Error): void {
    if (this.#failure !== null) return;
    this.#failure = error;
    const waiting = [...this.#waiting.values()];
    this.#waiting.clear();
    for (const done of waiting) done(error, 0);
  }
}
