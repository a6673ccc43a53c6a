/**
 * taa.v1.LabService: durable appends in a laboratory. It is a hot path: requests carry many records, the acknowledgements of
 * one commit are merged, and the codecs are written by hand (src/platform/wire/encoding/lab-messages.ts).
 */

import type { ServerDuplexStream } from '@grpc/grpc-js';
import type { LabAcknowledgement, LabAppend } from '#platform/wire/encoding/lab-messages.js';
import type { LabBackend } from '../backend.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { AuthInterceptor } from '../authorize.js';
import { failureStatus, requireReadable, type Unreadable } from '../handlers.js';

/** Bytes of one stream that may wait for a commit; beyond that, the stream is not read. */
const MAX_PENDING_BYTES = 16 * 1024 * 1024;

export type LabCall = ServerDuplexStream<LabAppend | Unreadable, LabAcknowledgement>;

/** `lab` is null if the cluster is not a laboratory; then every call is refused. */
export const labHandlers = (lab: LabBackend | null, auth: AuthInterceptor) => ({
  Append: (call: LabCall) => {
    if (lab) new AppendStream(call, lab, auth);
    else call.emit('error', failureStatus(auth, call, new RpcError('NOT_LABORATORY')));
  },
});

class AppendStream {
  readonly #call: LabCall;
  readonly #lab: LabBackend;
  readonly #auth: AuthInterceptor;
  /** The merged acknowledgements of this event-loop iteration, not yet written. */
  #merged: { firstId: number; count: number; firstLeaf: number; refused: string } | null = null;
  #flushing = false;
  #pendingBytes = 0;
  #pendingRequests = 0;
  #isInputEnded = false;
  #ended = false;

  constructor(call: LabCall, lab: LabBackend, auth: AuthInterceptor) {
    this.#call = call;
    this.#lab = lab;
    this.#auth = auth;
    call.on('data', (message: LabAppend | Unreadable) => this.#receive(message));
    call.on('end', () => {
      this.#isInputEnded = true;
      this.#endWhenDone();
    });
    call.on('cancelled', () => {
      this.#ended = true;
    });
    call.on('drain', () => this.#adjustReading());
  }

  #receive(message: LabAppend | Unreadable): void {
    if (this.#ended) return;
    try {
      const { firstId, records } = requireReadable(message);
      const bytes = records.reduce((sum, record) => sum + record.length, 0);
      this.#pendingBytes += bytes;
      this.#pendingRequests += 1;
      this.#adjustReading();
      this.#lab.append(records, (result) => {
        this.#pendingBytes -= bytes;
        this.#pendingRequests -= 1;
        this.#acknowledge({
          firstId,
          count: records.length,
          firstLeaf: 'firstLeaf' in result ? result.firstLeaf : 0,
          refused: 'refused' in result ? result.refused : '',
        });
      });
    } catch (caught) {
      this.#ended = true;
      this.#call.emit('error', failureStatus(this.#auth, this.#call, caught));
    }
  }

  /** The results of one commit arrive in one turn of the event loop; consecutive records are merged into one response. */
  #acknowledge(next: LabAcknowledgement): void {
    const merged = this.#merged;
    const follows =
      merged !== null &&
      merged.refused === next.refused &&
      merged.firstId + merged.count === next.firstId &&
      (next.refused !== '' || merged.firstLeaf + merged.count === next.firstLeaf);
    if (follows) merged.count += next.count;
    else {
      this.#write();
      this.#merged = { ...next };
    }
    if (this.#flushing) return;
    this.#flushing = true;
    queueMicrotask(() => {
      this.#flushing = false;
      this.#write();
      this.#adjustReading();
      this.#endWhenDone();
    });
  }

  #write(): void {
    const merged = this.#merged;
    this.#merged = null;
    if (merged && !this.#ended) this.#call.write(merged);
  }

  /** Stops reading while too much waits for a commit, or the client does not read its acknowledgements. */
  #adjustReading(): void {
    const mayRead = this.#pendingBytes < MAX_PENDING_BYTES && !this.#call.writableNeedDrain;
    if (mayRead === !this.#call.isPaused()) return;
    if (mayRead) this.#call.resume();
    else this.#call.pause();
  }

  #endWhenDone(): void {
    if (!this.#isInputEnded || this.#ended || this.#pendingRequests > 0 || this.#merged) return;
    this.#ended = true;
    this.#call.end();
  }
}
