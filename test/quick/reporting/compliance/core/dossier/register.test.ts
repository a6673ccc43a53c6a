/** Tests that the dossier for the accreditation examiner calls an incident a drill only on the same proof that monthly reports require. */

import test from 'ava';
import type { Language } from '#base/language.js';
import { registerHtml } from '#reporting/compliance/core/dossier/register.js';
import { DRILL_REASON } from '#state-machine/register/stop-drill.js';
import { Story } from '../../../../../support/reporting/compliance/story.js';
import { drillOrders } from '../../../../../support/reporting/reports/concern-stories.js';
import { factsOf } from '../../../../../support/state-machine/cluster.js';

class Stops extends Story {
  readonly device = this.cluster.device('tsa');
  readonly orders = drillOrders(this.device);

  /** A stop order opens an incident only after a pass. */
  passAudit(): void {
    const { cluster, device } = this;
    cluster.measure('n1', factsOf(device, 'tsa', 0, 0n));
    cluster.confirm(cluster.audit(device, 1));
    cluster.issue(cluster.audit(device, 1));
  }

  /** @returns the number of the drill's entry */
  beginDrill(device = this.device): number {
    this.order(drillOrders(device).open);
    return this.cluster.stateMachine.register().last;
  }

  /** An emergency stop with the drill's reason, and its end. @returns the number of its incident */
  interrupt(by = 'ada'): number {
    const { leaf } = this.order(this.orders.emergency, by);
    this.order(this.orders.resume(leaf ?? 0));
    return this.cluster.stateMachine.register().last;
  }

  /** What the dossier's register says of each incident. */
  async incidents(language: Language = 'en'): Promise<readonly string[]> {
    const table = await this.table();
    const entries = table.scene.facts.entries
      .filter(({ kind }) => kind === 'incident')
      .map((entry) => ({ entry, title: '', documents: [] }));
    const cells = registerHtml(table, entries, language).matchAll(/<\/b> ([^<]*) <bdi>/g);
    return [...cells].map(([, text = '']) => text);
  }
}

const DRILL = 'A TSA was stopped for the drill of entry 1';
const REAL = 'The service was stopped without notice';

test('both incidents of a stop drill name the drill, and the next stop with its reason is real', async (t) => {
  const story = new Stops();
  story.passAudit();
  story.beginDrill();
  story.order(story.orders.stop);
  story.order(story.orders.release);
  story.interrupt();
  story.interrupt();
  t.deepEqual(await story.incidents(), [DRILL, DRILL, REAL]);
  t.deepEqual(await story.incidents('ja'), [
    '停止訓練（台帳 1）による停止',
    '停止訓練（台帳 1）による停止',
    '予告なしの緊急停止',
  ]);
});

const unproved: Readonly<Record<string, (story: Stops) => void>> = {
  'no drill is in the register': (story) => void story.interrupt(),
  'the drill is with another TSA': (story) => {
    story.beginDrill(story.cluster.device('other'));
    story.interrupt();
  },
  'another person has ordered it': (story) => {
    story.beginDrill();
    story.interrupt('sven');
  },
  'the drill was later closed as a mistake': (story) => {
    const drill = story.beginDrill();
    story.interrupt();
    story.close(drill, 'mistaken');
  },
};

for (const [circumstance, tell] of Object.entries(unproved))
  test(`the dossier lists a stop with the drill's reason as an emergency if ${circumstance}`, async (t) => {
    const story = new Stops();
    tell(story);
    t.deepEqual(await story.incidents(), [REAL]);
  });

test("a drill's incident keeps its rows amber while it is open, and is counted as a drill's afterwards", async (t) => {
  const story = new Stops();
  story.beginDrill();
  const ofDrill = story.interrupt();
  t.regex(await story.faults('O5.3'), /^amber: a TSA was stopped for a drill on .* is open$/m);
  story.close(ofDrill, 'done', DRILL_REASON);
  story.close(story.interrupt(), 'done', DRILL_REASON);
  const { findings } = await story.row('O7.3');
  const counted = findings.map(({ says }) => says.en).filter((text) => text.startsWith('Incident'));
  t.deepEqual(counted, ['Incident: none is open, 2 closed, 1 of them after stop drills']);
});
