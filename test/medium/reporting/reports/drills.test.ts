/** Tests that a monthly report calls a stop a drill only if the register proves that it was one. */

import test from 'ava';
import { MINUTE } from '#base/time/types.js';
import { sha256 } from '#base/crypto.js';
import { csvOf } from '#reporting/reports/rendering/csv.js';
import type { Order } from '#state-machine/orders/index.js';
import { closing, drillMark, drillOrders } from '../../../support/reporting/reports/concern-stories.js';
import { LastHours, minute } from '../../../support/reporting/reports/last-hours.js';
import { namesIn, novemberPages } from '../../../support/reporting/reports/pages.js';

/** The TSA passes an audit each minute from minute 100 on. */
class Drilled extends LastHours {
  readonly orders = drillOrders(this.device);

  constructor(version?: number) {
    super(version);
    this.idle(4, 96);
    this.audits(100, 110);
  }

  /** A step of the drill's entry, which is the first of the register. */
  step(at: number, change: Extract<Order, { command: 'changeEntry' }>['change'], entry = 1): void {
    const {
      kind = 'drill-stop',
      stage = null,
      changed = 0,
    } = this.cluster.stateMachine.register().entries.get(entry) ?? {};
    this.order(minute(at), { command: 'changeEntry', entry, kind, after: changed, stage, change });
  }

  /** Stops the TSA just after its audit of this minute, and releases it before its audit of minute `back`. */
  stop(at: number, back = at + 1, order: Order = this.orders.stop): void {
    this.order(minute(at + 0.5), order);
    this.order(minute(back - 0.4), this.orders.release);
    this.order(minute(back - 0.3), closing(this));
  }

  emergency(at: number): void {
    const service = this.order(minute(at + 0.5), this.orders.emergency);
    this.order(minute(at + 0.6), this.orders.resume(service));
    this.order(minute(at + 0.7), closing(this));
  }

  /** Both stops of the drill, and the rest of the month. */
  holdDrill(): void {
    this.stop(110);
    this.audits(111, 111);
    this.emergency(111);
    this.audits(112, 240);
  }
}

test('a drill gets a remark and a table of its own, and the CSV file does not change', async (t) => {
  const log = new Drilled();
  log.order(minute(110.2), log.orders.open);
  log.holdDrill();
  const { tone, advice, others, text } = await novemberPages(log);
  t.is(tone, 'good');
  t.deepEqual(advice, ['Nothing, except to keep this report.']);
  t.deepEqual(others, [
    'The TAA held a stop drill with tsa-1 on 30 November (UTC).',
    'tsa-1 was without service for 1 min 2 s: stop drill.',
  ]);
  t.regex(text, /Restrictions, stolen keys and incidents\n(?!Event)/);
  t.is(text.match(/^Drill: /gm)?.length, 4);
  t.regex(text, /^stop drill: 1 min 2 s in 2 periods$/m);
  t.notRegex(text, /^(ordered to stop|service suspended or ended):/m);

  const { report, hash } = await log.report('2026-11');
  const names = await namesIn(log, report);
  t.is(csvOf(report, hash, names, 'en'), csvOf(report, hash, { ...names, background: undefined }, 'en'));
});

test('a planned entry announces the drill by its mark, in Japanese too', async (t) => {
  const log = new Drilled();
  log.order(minute(110.1), { command: 'openEntry', entries: [{ kind: 'drill-stop', fields: {} }] });
  log.step(110.2, drillMark(log.device));
  log.holdDrill();
  const { tone, others, text } = await novemberPages(log, 'ja');
  t.is(tone, 'good');
  t.is(others[0], '11月30日（UTC）に、tsa-1 を対象とする停止訓練を実施しました。');
  t.is(text.match(/^【訓練】/gm)?.length, 4);
});

test('a drill that costs five minutes is red, and is still called a drill', async (t) => {
  const log = new Drilled();
  log.order(minute(110.2), log.orders.open);
  log.stop(110, 115);
  log.audits(115, 115);
  log.emergency(115);
  log.audits(116, 240);
  t.like(await novemberPages(log), {
    tone: 'bad',
    sentence: 'tsa-1 was without service for 5 min 2 s: stop drill.',
  });
});

test('a cluster that records no availability judges a drill by its time without a certificate', async (t) => {
  const toneIfBackAt = async (back: number): Promise<string> => {
    const log = new Drilled(9);
    log.order(minute(110.2), log.orders.open);
    log.stop(110, back);
    log.audits(back, 240);
    return (await novemberPages(log)).tone;
  };
  t.is(await toneIfBackAt(115), 'good');
  t.is(await toneIfBackAt(116), 'bad');
});

test('a real stop that follows a drill at once is not called a drill', async (t) => {
  const log = new Drilled();
  log.order(minute(110.2), log.orders.open);
  log.stop(110);
  log.order(minute(110.8), { command: 'stopClient', device: log.device, reason: 'a wrong clock' });
  log.order(minute(113.5), { command: 'releaseClient', device: log.device, reason: 'over' });
  log.audits(114, 240);
  const { tone, sentence, others } = await novemberPages(log);
  t.is(tone, 'bad');
  t.is(sentence, 'An order to stop applied to tsa-1 on 30 November (UTC).');
  t.true(others.includes('tsa-1 was without service for 3 min 31 s: ordered to stop.'));
});

/** Each story ends with a stop that must count as real, in minute 180. */
const unproved: Readonly<Record<string, (log: Drilled) => void>> = {
  'without an entry': (log) => {
    log.audits(111, 180);
    log.stop(180);
  },
  'under an entry that only plans a drill': (log) => {
    log.audits(111, 180);
    const fields = { ...drillMark(log.device), since: null };
    log.order(minute(180.2), { command: 'openEntry', entries: [{ kind: 'drill-stop', fields }] });
    log.stop(180);
  },
  'under the entry of a drill with another device': (log) => {
    log.audits(111, 180);
    log.order(minute(180.2), drillOrders('d-0123456789abcdef').open);
    log.stop(180);
  },
  'by another person than the one who holds the drill': (log) => {
    log.audits(111, 180);
    log.cluster.now += MINUTE / 10n;
    log.cluster.order('olga', log.orders.open);
    log.stop(180);
  },
  'with another reason': (log) => {
    log.audits(111, 180);
    log.order(minute(180.2), log.orders.open);
    log.stop(180, 181, { ...log.orders.stop, reason: 'a wrong clock' });
  },
  'more than an hour after a drill began': (log) => {
    log.order(minute(110.2), log.orders.open);
    log.audits(111, 180);
    log.stop(180);
  },
  'after the drill has failed': (log) => {
    log.audits(111, 180);
    log.order(minute(180.1), log.orders.open);
    log.step(180.2, { ...drillMark(log.device), documents: [sha256(Uint8Array.of(1))] });
    log.stop(180);
  },
  'after the drill has had its stop': (log) => {
    log.audits(111, 170);
    log.order(minute(170.2), log.orders.open);
    log.stop(170);
    log.audits(171, 180);
    log.stop(180);
  },
  'whose drill is withdrawn as a mistake': (log) => {
    log.audits(111, 180);
    const after = log.order(minute(180.2), log.orders.open);
    log.stop(180);
    const withdrawal = {
      entry: 1,
      kind: 'drill-stop',
      after,
      outcome: 'mistaken',
      reason: 'no drill',
    } as const;
    log.order(minute(180.9), { command: 'closeEntry', ...withdrawal });
  },
};

for (const [title, happen] of Object.entries(unproved))
  test(`a stop ${title} is a real stop`, async (t) => {
    const log = new Drilled();
    happen(log);
    log.audits(181, 240);
    t.like(await novemberPages(log), {
      tone: 'bad',
      sentence: 'An order to stop applied to tsa-1 on 30 November (UTC).',
    });
  });

test('the incident of a drill is real once people use it for other subscribers too', async (t) => {
  const log = new Drilled();
  log.order(minute(110.2), log.orders.open);
  log.order(minute(110.5), log.orders.stop);
  log.order(minute(110.6), log.orders.release);
  log.step(110.7, { subscribers: ['all'] }, 2);
  log.audits(111, 240);
  const { tone, sentence } = await novemberPages(log);
  t.is(tone, 'bad');
  t.regex(sentence, /^The TAA recorded an incident/);
});
