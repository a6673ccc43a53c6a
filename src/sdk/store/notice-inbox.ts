/**
 * Receives the TAA's notices for the subscriber. Each notice reaches the TSA's program at least once, and usually exactly once: the file
 * `NOTICES` in the store holds the number of the last one, and a repeated notice is only acknowledged again. The acknowledgement is sent
 * once the file is durable.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { decodeMap, parse } from '#base/cbor-reader.js';
import { encode } from '#base/cbor.js';
import type { NoticeMessage, SessionRequest } from '#platform/wire/messages.js';
import { writeDurably } from './durable-file.js';

/** A message from the time authority to its subscriber. */
export interface Notice {
  /** Increases, with gaps. A repeated notice has the same number. */
  readonly number: number;
  /** The kind of notice, e.g. `interruptionPlanned`. Later releases may add more. */
  readonly topic: string;
  /** One line, in the language of the subscriber or in English. */
  readonly subject: string;
  readonly text: string;
  /** The notice's data: times in UTC, devices by their opaque id. */
  readonly values: Readonly<Record<string, string>>;
}

export interface NoticeInboxOptions {
  readonly store: string;
  readonly cluster: string;
  /** Signs with the key of the TLS certificate. */
  readonly sign: (statement: Uint8Array) => Uint8Array;
  readonly deliver: (notice: Notice) => void;
}

export class NoticeInbox {
  readonly file: string;
  readonly #options: NoticeInboxOptions;
  #last: number;
  /** Writes are serialised, so that the stored number never decreases. */
  #writing: Promise<void> = Promise.resolve();

  constructor(options: NoticeInboxOptions) {
    this.#options = options;
    this.file = join(options.store, 'NOTICES');
    this.#last = this.#read();
  }

  /**
   * Delivers a notice and acknowledges it. Rejects if the store cannot be written; the node then repeats the notice.
   * @param send sends to the node that the notice came from
   */
  received(
    { notice: number, topic, subject, text, values }: NoticeMessage,
    send: (message: SessionRequest) => void,
  ): Promise<void> {
    if (number > this.#last) {
      this.#last = number;
      this.#options.deliver({ number, topic, subject, text, values });
    }
    const last = this.#last;
    const next = this.#writing.then(() => writeDurably(this.file, this.#encode(last)));
    this.#writing = next.catch(() => undefined);
    return next.then(() => send(this.#acknowledgement(number)));
  }

  #acknowledgement(notice: number): SessionRequest {
    const { cluster, sign } = this.#options;
    const statement = encode({ v: 1, cluster, notice });
    return { kind: 'noticeAcknowledgement', notice, statement, signature: sign(statement) };
  }

  #encode = (notice: number): Uint8Array => encode({ v: 1, cluster: this.#options.cluster, notice });

  /** Reads the last notice number; −1 if the file is unreadable, so that unacknowledged notices are delivered again. */
  #read(): number {
    try {
      const bytes = readFileSync(this.file);
      const read = parse(() =>
        decodeMap(bytes, 'NOTICES', (reader) => {
          reader.version(1);
          return { cluster: reader.text('cluster'), notice: reader.uint('notice') };
        }),
      );
      return read.ok && read.value.cluster === this.#options.cluster ? read.value.notice : -1;
    } catch {
      return -1;
    }
  }
}
