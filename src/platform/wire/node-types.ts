/** The types of the values that the gRPC services and a node pass to each other. */

import type { SessionRequest, StopOrderMessage } from './messages.js';

export interface ReportedStop {
  /** A stop that the device obeys, that is not in the log, and that nobody has entered again. */
  readonly lost: StopOrderMessage | null;
}

/** The progress of a replication: the voters that have all of the documents, and how many are needed. */
export interface ReplicationProgress {
  readonly holders: readonly string[];
  readonly needed: number;
}

/** A part of a document, beginning at byte `at`. */
export interface DocumentPiece {
  readonly salt: Uint8Array;
  /** The size of the whole document, in bytes. */
  readonly size: number;
  readonly at: number;
  readonly bytes: Uint8Array;
}

/** The node's end of one session. `receive` is called as soon as a message has been read from the stream. */
export interface SessionPeer {
  receive(message: SessionRequest): void;
  /** Called once when the stream has ended, for whatever reason, including `end`. Nothing may be sent afterwards. */
  closed(): void;
}

export interface SignedCommandSubmission {
  readonly statement: Uint8Array;
  readonly signer: string;
  readonly algorithm: string;
  readonly signature: Uint8Array;
  readonly body: Uint8Array;
  readonly bodySalt: Uint8Array;
}
