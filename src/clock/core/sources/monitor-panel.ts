/**
 * The monitors' joint verdict on the reference, reported when it changes. A silent monitor has no vote, because its last interval widens
 * until it agrees with anything. Nor has a monitor that smears a leap second.
 */

import type { MonoNs, ReferenceAnomaly } from '#base/time/types.js';
import { keepsContradicting, verdictOf, type MonitorView } from './monitors.js';

/** A change of the verdict, for a record. */
export interface PanelFinding {
  readonly verdict: ReferenceAnomaly;
  readonly code: 'referenceCleared' | 'referenceSuspected' | 'referenceConfirmed';
  readonly detail: string;
}

export class MonitorPanel {
  #verdict: ReferenceAnomaly = 'none';
  #contradicting: readonly string[] = [];

  /** The monitors that had a vote against the reference when one last answered. */
  get contradicting(): readonly string[] {
    return this.#contradicting;
  }

  /** The last verdict. It stands until the monitors say otherwise or an operator releases the clock. */
  get verdict(): ReferenceAnomaly {
    return this.#verdict;
  }

  /** After an operator's release the next verdict is reported as new. */
  forget(): void {
    this.#verdict = 'none';
    this.#contradicting = [];
  }

  /** @param views of the monitors that may vote @returns null if the verdict has not changed */
  judge(views: readonly MonitorView[], now: MonoNs): PanelFinding | null {
    const latest = views.reduce((mono, view) => (view.says.mono > mono ? view.says.mono : mono), now);
    this.#contradicting = views.filter(keepsContradicting).map(({ name }) => name);
    const verdict = verdictOf(views, latest);
    if (verdict === this.#verdict) return null;
    this.#verdict = verdict;
    const against = views
      .filter((view) => view.disagreements > 0)
      .map((view) => view.name)
      .join(', ');
    switch (verdict) {
      case 'none':
        return { verdict, code: 'referenceCleared', detail: 'the monitors agree with the reference again' };
      case 'suspected':
        return { verdict, code: 'referenceSuspected', detail: `the reference looks abnormal to: ${against}` };
      case 'confirmed':
        return {
          verdict,
          code: 'referenceConfirmed',
          detail: `authenticated monitors agree against the reference: ${against}`,
        };
    }
  }
}
