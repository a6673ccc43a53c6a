/** Tests a monthly report's advice to a subscriber whose TSAs could not issue at the end of the month, and its text about a spare TSA. */

import test from 'ava';
import { colours } from '#reporting/reports/rendering/colours.js';
import { resultMessagesIn } from '#reporting/reports/rendering/result/messages.js';
import { Calendar } from '../../../support/reporting/reports/calendar.js';
import { at } from '../../../support/reporting/reports/month-log.js';
import { keyOf } from '../../../support/state-machine/cluster.js';

const { advice } = resultMessagesIn('en');

/** A TSA that has run with the key `old` since the end of October. */
class OneTsa extends Calendar {
  override bypassesStateMachine = true;
  readonly device: string;

  constructor() {
    super('2026-10-30');
    this.device = this.join('old', '2026-10-30T01:00:00Z');
  }

  key(
    label: string,
    command: 'addCredential' | 'suspendCredential' | 'revokeCredential',
    name: string,
  ): void {
    this.order(this.until(label), { command, device: this.device, spki: keyOf(name), reason: 'as agreed' });
    if (command !== 'addCredential' && this.running.get(this.device) === name)
      this.running.delete(this.device);
  }
}

test('the suspension of the key in use claims nothing about its cost, and gets advice until the TSA passes again', async (t) => {
  const log = new OneTsa();
  log.key('2026-11-10T01:00:00Z', 'addCredential', 'new');
  log.key('2026-11-10T02:00:00Z', 'suspendCredential', 'old');
  const november = await log.month('2026-11');
  t.like(november.in('en'), {
    tone: 'bad',
    advice: [advice.noAudit('tsa-1'), advice.suspendedKey('tsa-1')],
    others: ['A key of tsa-1 was suspended from 10 November (UTC) on.'],
  });
  t.deepEqual(november.in('ja').others, ['11月10日（UTC）以降、tsa-1 の鍵を一時停止しました。']);
  t.true(november.withoutLog().advice.includes(advice.suspendedKey('tsa-1')));

  log.start(log.device, 'new', '2026-12-02T02:00:00Z');
  t.deepEqual((await log.month('2026-12')).in('en').advice, [advice.noAudit('tsa-1')]);
});

test('a TSA that passed with its new key and is then off for a month gets no advice about the old key', async (t) => {
  const log = new OneTsa();
  log.key('2026-10-31T01:00:00Z', 'addCredential', 'new');
  log.start(log.device, 'new', '2026-10-31T02:00:00Z');
  log.key('2026-10-31T03:00:00Z', 'suspendCredential', 'old');
  log.until('2026-10-31T07:00:00Z');
  log.running.delete(log.device);
  t.like((await log.month('2026-11')).in('en'), { tone: 'bad', advice: [advice.noAudit('tsa-1')] });
});

test('neither a failed audit nor a pass before the suspension ends the advice about a key of an earlier month', async (t) => {
  const log = new OneTsa();
  log.key('2026-10-30T02:00:00Z', 'addCredential', 'second');
  log.start(log.device, 'second', '2026-10-30T03:00:00Z');
  log.key('2026-10-30T04:00:00Z', 'suspendCredential', 'old');
  log.key('2026-10-31T01:00:00Z', 'addCredential', 'third');
  log.key('2026-10-31T02:00:00Z', 'suspendCredential', 'second');
  log.audit(log.device, 'third', log.until('2026-10-31T03:00:00Z'), 2_000n);
  t.true((await log.month('2026-11')).in('en').advice.includes(advice.suspendedKey('tsa-1')));
});

test('a key that was replaced on the last day of the month needs no advice', async (t) => {
  const log = new OneTsa();
  log.key('2026-11-30T01:00:00Z', 'addCredential', 'new');
  log.start(log.device, 'new', '2026-11-30T02:00:00Z');
  log.key('2026-11-30T03:00:00Z', 'suspendCredential', 'old');
  t.like((await log.month('2026-11')).in('en'), { tone: 'good', advice: [advice.nothing] });
});

test('a successor that never started is named in the advice, and the month stays green', async (t) => {
  const log = new OneTsa();
  const successor = log.register('successor', log.until('2026-11-05T01:00:00Z'));
  const scope = { of: 'device', name: log.device } as const;
  log.order('2026-11-05T01:01:00Z', {
    command: 'terminateService',
    scope,
    from: at('2027-03-15'),
    reason: 'replaced',
  });
  log.key('2026-11-05T01:02:00Z', 'suspendCredential', 'old');
  t.like((await log.month('2026-11')).in('en'), { tone: 'good', advice: [advice.start('tsa-2')] });

  log.start(successor, 'successor', '2026-12-02T02:00:00Z');
  t.deepEqual((await log.month('2026-12')).in('en').advice, [advice.nothing]);
});

test('a TSA whose only key was revoked in an earlier month gets the advice to start it, also without the log', async (t) => {
  const log = new OneTsa();
  log.key('2026-10-31T01:00:00Z', 'revokeCredential', 'old');
  const november = await log.month('2026-11');
  for (const pages of [november.in('en'), november.withoutLog()])
    t.like(pages, { tone: 'bad', advice: [advice.start('tsa-1')] });
});

test('a spare is shown as not started, has no time without service in its plot, and the pages explain the CSV file', async (t) => {
  const log = new OneTsa();
  log.register('spare', log.until('2026-10-30T02:00:00Z'));
  const { page, rows, text, advice: lines } = (await log.month('2026-11')).in('en');
  t.deepEqual(lines, [advice.nothing]);
  t.deepEqual(
    rows.map((row) => row['Without service']),
    ['none', 'not started'],
  );
  t.regex(text, /Time left out\n.* before a TSA’s first audit .* The CSV file counts that time\./);
  const spare = page.blocks.filter((block) => block.kind === 'drawing').at(1);
  const strips = spare?.drawing.shapes.filter(
    (shape) => shape.kind === 'box' && shape.style.fill === colours.unserved,
  );
  t.is(strips?.length, 1, 'only the legend has this colour');
});
