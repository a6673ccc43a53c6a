/** Queues the actions (*effects*) that the client's state machine asks for, in order, until ../client.ts carries them out. */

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
