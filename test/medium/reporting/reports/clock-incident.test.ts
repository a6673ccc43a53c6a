/** Tests that a monthly report does not blame the subscriber alone for a loss of service that the TAA's own clocks may have caused. */

import test from 'ava';
import { closing, incident } from '../../../support/reporting/reports/concern-stories.js';
import { LastHours, minute } from '../../../support/reporting/reports/last-hours.js';
import { namesIn, novemberPages, pagesOf } from '../../../support/reporting/reports/pages.js';

const CLOCK_INCIDENT =
  'The TAA recorded an incident of its own clocks on 30 November (UTC), which may be why tsa-1 passed no audit for a time. Ask the TAA if in doubt.';
const CHECK_HOST = 'Unless you switched tsa-1 off on purpose, check the host and its connection to the TAA.';
const CHECK_CLOCK = 'Check the clock of tsa-1, and the delay of the network between that host and the TAA.';

type Step = (log: LastHours) => void;

const nothing: Step = () => undefined;
const clockFails =
  (at: number): Step =>
  (log) =>
    log.quarantined('n2', minute(at));
const closed =
  (at: number, outcome?: 'mistaken'): Step =>
  (log) =>
    log.order(minute(at), closing(log, outcome));

interface Story {
  /** From minute 221 to minute 223. */
  readonly before?: Step;
  /** Up to minute 233. */
  readonly loss?: Step;
  /** After the last audit, in minute 238. */
  readonly after?: Step;
}

/** The TSA passes each audit, except from minute 226 to minute 233. */
function month({ before = nothing, loss = (log) => log.idle(228, 232), after = nothing }: Story): LastHours {
  const log = new LastHours();
  log.idle(4, 216);
  log.audits(218, 221);
  before(log);
  log.audits(223, 225);
  loss(log);
  log.audits(234, 238);
  after(log);
  log.audits(240, 240);
  return log;
}

/** A faulty clock also causes a doubt, which has advice of its own. */
const isNotAboutDoubt = (advice: string): boolean => !advice.startsWith('Check all documents');

const adviceOf = async (story: Story) => (await novemberPages(month(story))).advice.filter(isNotAboutDoubt);

test('a loss without audits during an incident of the TAA’s clocks names that incident first', async (t) => {
  const story = { before: clockFails(222), after: closed(239) };
  t.deepEqual(await adviceOf(story), [CLOCK_INCIDENT, CHECK_HOST]);
  t.regex(
    (await novemberPages(month(story), 'ja')).advice.join(),
    /11月30日（UTC）に記録されたTAA側の時計の障害/,
  );
});

test('the incident also comes before the advice about a doubt, and about a longer loss that it cannot have caused', async (t) => {
  const log = new LastHours();
  log.audits(120, 122);
  log.idle(124, 216);
  log.audits(218, 221);
  clockFails(222)(log);
  log.audits(223, 225);
  log.audits(226, 233, 500n);
  log.audits(234, 240);
  const { advice } = await novemberPages(log);
  t.is(advice[0], CLOCK_INCIDENT);
  t.deepEqual(advice.slice(1).filter(isNotAboutDoubt), [CHECK_HOST, CHECK_CLOCK]);
  t.false(advice.every(isNotAboutDoubt));
});

test('a loss by inconclusive audits names an incident of the TAA’s clocks that is still open', async (t) => {
  const advice = await adviceOf({ before: clockFails(222), loss: (log) => log.audits(226, 233, 500n) });
  t.deepEqual(advice, [CLOCK_INCIDENT, CHECK_CLOCK]);
});

test('a failed audit is not put down to the TAA’s clocks', async (t) => {
  const advice = await adviceOf({ before: clockFails(222), loss: (log) => log.audits(226, 233, 2_000n) });
  t.regex(advice.join('\n'), /^Find out why the clock of tsa-1 was wrong[^\n]*$/);
});

const unrelated: Readonly<Record<string, Story>> = {
  'was closed before the loss': {
    before: (log) => {
      clockFails(222)(log);
      closed(223)(log);
    },
  },
  'began after the loss': { after: clockFails(239) },
  'was withdrawn': { before: clockFails(222), after: closed(239, 'mistaken') },
  'is not about clocks': { before: (log) => log.order(minute(222), incident({ subscribers: ['s-1'] })) },
};

for (const [title, story] of Object.entries(unrelated))
  test(`the advice about a loss names no incident that ${title}`, async (t) => {
    t.deepEqual(await adviceOf(story), [CHECK_HOST]);
  });

/** A clock fails in this minute, and nobody closes the incident. The TSA is without service from minute 103 to minute 200. */
function lossAroundIncident(failsAt: number): LastHours {
  const log = new LastHours();
  for (let number = 1; number <= 240; number++) {
    if (number === failsAt) clockFails(number)(log);
    if (number <= 100 || number >= 200) log.audits(number, number);
    else log.idle(number, number);
  }
  return log;
}

test('an open incident is offered as the cause only of a loss that began within an hour of it', async (t) => {
  for (const [failsAt, expected] of [
    [40, [CHECK_HOST]],
    [46, [CLOCK_INCIDENT, CHECK_HOST]],
    [160, [CLOCK_INCIDENT, CHECK_HOST]],
    [166, [CHECK_HOST]],
  ] as const) {
    const { advice } = await novemberPages(lossAroundIncident(failsAt));
    t.deepEqual(advice.filter(isNotAboutDoubt), [...expected], `minute ${failsAt}`);
  }
});

/** A clock fails on 30 November at 20:10, and nobody closes the incident. The TSA passes its last audit in this minute. */
async function decemberAdvice(lastAudit: number): Promise<readonly string[]> {
  const log = new LastHours();
  log.audits(1, 9);
  clockFails(10)(log);
  log.audits(11, lastAudit);
  log.idle(lastAudit + 1, 300);
  log.synchronised('n1', '2027-01-20');
  const { report } = await log.report('2026-12');
  return pagesOf(report, await namesIn(log, report)).advice;
}

test('a loss that is under way when the month begins names an incident of the month before, and a later loss does not', async (t) => {
  t.true((await decemberAdvice(11)).includes(CLOCK_INCIDENT));
  const later = await decemberAdvice(250);
  t.deepEqual([later.includes(CLOCK_INCIDENT), later.includes(CHECK_HOST)], [false, true]);
});

test('the advice speaks of incidents if several clocks have failed', async (t) => {
  const before: Step = (log) => {
    for (const node of ['n1', 'n2']) log.quarantined(node, minute(222));
    // One clock is back before the loss, so the records do not prove its cause.
    log.synchronised('n1', minute(222.5));
  };
  t.deepEqual(await adviceOf({ before }), [CLOCK_INCIDENT.replace('an incident', 'incidents'), CHECK_HOST]);
});
