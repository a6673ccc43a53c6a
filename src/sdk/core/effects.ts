/** Queues the effects of the client's state machine, in order, until the shell takes them. */

import type { ClientEffect, ClientNotification } from './events.js';

export class Effects {
  #waiting: ClientEffect[] = [];

  add(effect: ClientEffect): void {
    this.#waiting.push(effect);
  }

  notify(notice: ClientNotification): void {
    this.add({ kind: 'notify', notice });
  }

  error(code: string, detail: string, retryable: boolean, cause?: unknown): void {
    this.notify({ kind: 'error', code, detail, retryable, cause });
  }

  take(): readonly ClientEffect[] {
    const effects = this.#waiting;
    this.#waiting = [];
    return effects;
  }
}
