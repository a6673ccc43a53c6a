/** Tests how the compliance table rates outages of the reference, and frequency standards. */

import test from 'ava';
import { HOUR, MINUTE } from '#base/time/types.js';
import { MS } from '../../../support/state-machine/cluster.js';
import { clockChange } from '../../../support/state-machine/doubt-stories.js';
import {
  holdoverCommand,
  outageCommand,
  sampleCommand,
} from '../../../support/state-machine/outage-story.js';
import { Story } from '../../../support/reporting/compliance/story.js';

const sentencesOf = async (story: Story, row: string): Promise<string> =>
  (await story.row(row)).findings.map(({ says }) => says.en).join('\n');

test('T2 names a frequency standard as an oscillator', async (t) => {
  const story = new Story(10);
  const standard = {
    name: 'rb',
    role: 'standard',
    address: '192.0.2.9',
    authentication: 'aes-cmac',
  } as const;
  story.report(({ sources }) => ({ sources: [...sources, standard] }));
  t.regex(await sentencesOf(story, 'T2'), /the frequency standard rb \(192\.0\.2\.9\) is an oscillator/);
});

test('O3.6 and S4 state the available holdover, and the last outage with its comparison', async (t) => {
  const story = new Story(10);
  story.report(() => ({ holdover: 81n * MINUTE }), ['n1']);
  story.report(() => ({ holdover: 72n * HOUR + MINUTE }), ['n2']);
  story.cluster.propose('n2', outageCommand(story.cluster.now - 48n * HOUR, story.cluster.now, 7n * MS));
  for (const row of ['O3.6', 'S4']) {
    const sentences = await sentencesOf(story, row);
    t.regex(sentences, /n1: .*served for 81 minutes without.*n2: .*served for 72 hours without/s);
    t.regex(
      sentences,
      /n2: its last outage .* from 2026-11-16 to 2026-11-18; carried time − reference = 7 ms ± 2 ms/,
    );
  }
  story.passDays(3);
  t.notRegex(await sentencesOf(story, 'O3.6'), /would have served/);
});

test('traceability is amber while a standard carries the clock, and red without one or after the clock has stopped', async (t) => {
  const story = new Story(10);
  const { cluster } = story;
  const lastSample = cluster.now;
  const findingOfN1 = async (): Promise<string> =>
    /^.*n1: .*/m.exec(await story.faults('O8.1'))?.[0] ?? 'green';
  const holdsOver = (more: { readonly standardPpb?: number }): void =>
    void cluster.propose('n1', holdoverCommand(lastSample, cluster.now, lastSample + 72n * HOUR, more));
  cluster.propose('n1', sampleCommand());
  cluster.now += 5n * HOUR;
  holdsOver({});
  t.regex(await findingOfN1(), /^red/);
  holdsOver({ standardPpb: 100 });
  t.regex(
    await findingOfN1(),
    /^amber: .*silent for 5 hours; a frequency standard .* ±20 ms, for another 67 hours/,
  );
  cluster.propose('n1', clockChange(cluster.now, 'holdover', 'disrupted', 'outvoted'));
  t.regex(await findingOfN1(), /^red/, 'stopped');
  cluster.now += MINUTE;
  holdsOver({ standardPpb: 100 });
  cluster.now += 11n * MINUTE;
  story.passDays(0);
  t.regex(await findingOfN1(), /^red/, 'the node reports no more');
  holdsOver({ standardPpb: 100 });
  cluster.propose('n1', sampleCommand());
  t.is(await findingOfN1(), 'green');
});
