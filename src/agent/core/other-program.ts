/**
 * Tracks the finding that another program uses this TSA's TLS certificate. A node warns the agent each time that the other program is
 * audited, and both programs are audited equally often. So the finding ends once this agent has passed a few audits without a new warning.
 */

import { finding } from './findings.js';
import type { AgentFinding, Statistics } from './status.js';

const AUDITS_TO_END = 3;

const SHARED = finding(
  'problem',
  'CERTIFICATE_SHARED',
  "two processes use one name: another program is audited with this TSA's certificate, so a Yes may rest on the wrong clock; stop the copy, or give it a certificate of its own. If no such program is yours, tell the operator of the TAA at once: the key may be stolen",
);

export class OtherProgramWatch {
  /** When the last message came, and how many audits had passed by then. */
  #last: { readonly atMs: number; readonly passes: number } | null = null;
  #passes = 0;

  get findings(): readonly AgentFinding[] {
    return this.#last !== null && this.#passes - this.#last.passes < AUDITS_TO_END ? [SHARED] : [];
  }

  update({ errors, audits }: Pick<Statistics, 'errors' | 'audits'>): void {
    const atMs = errors[SHARED.code];
    this.#passes = audits.pass;
    if (atMs !== undefined && atMs !== this.#last?.atMs) this.#last = { atMs, passes: audits.pass };
  }
}
