/**
 * Tests the accreditation criteria T2 and T5, on time sources and their lines. Monitors count only while they respond, and a leased line
 * counts only while its contract is in the register.
 */

import test from 'ava';
import type { NodeReport } from '#state-machine/members/node-report.js';
import { firstVersionWith } from '#evidence/features.js';
import { Story } from '../../../support/reporting/compliance/story.js';

type Source = NodeReport['sources'][number];

const monitor = (name: string, authentication: Source['authentication'], operator?: string): Source => ({
  name,
  role: 'monitor',
  address: `${name}.example`,
  authentication,
  operator,
});

function storyWith(
  reference: string,
  monitors: readonly Source[],
  version: number = firstVersionWith.lineContracts,
) {
  const story = new Story(version);
  const nict: Source = { name: 'nict', role: 'reference', address: reference, authentication: 'aes-cmac' };
  const report = (): void => story.report(() => ({ sources: [nict, ...monitors] }));
  report();
  return { story, report };
}

const offered = ['Cloudflare', 'PTB', 'Netnod'].map((operator) =>
  monitor(operator.toLowerCase(), 'nts', operator),
);
const withKeys = [monitor('gnss', 'aes-cmac', 'GPS'), monitor('carrier', 'aes-cmac', 'Carrier')];

test('T2 is green only while enough monitors are heard, and states the errors that they would notice', async (t) => {
  const { story, report } = storyWith('ntp.nict.jp', offered);
  t.regex(await story.faults('T2'), /amber: .*it hears 0 of the 3 that it has/);
  story.hear({ cloudflare: 7, ptb: 125 }, false);
  t.regex(await story.faults('T2'), /it hears 0 of the 3/, 'without authentication');
  story.hear({ cloudflare: 7 });
  t.regex(
    await story.faults('T2'),
    /it hears 1 of the 3 that it has; an error from about 12 ms would be reported/,
  );
  story.hear({ ptb: 125, netnod: 140 });
  t.is(await story.colour('T2'), 'green');
  t.regex(JSON.stringify(await story.row('T2')), /from about 12 ms, and stop the clock from about 130 ms/);
  story.passDays(1);
  report();
  t.regex(await story.faults('T2'), /it hears 0 of the 3/, 'a day later');
});

test('monitors of two operators with AES-CMAC keys make both T2 and T5 green', async (t) => {
  const { story } = storyWith('ntp.nict.jp', withKeys);
  story.hear({ gnss: 1, carrier: 3 });
  t.deepEqual([await story.colour('T2'), await story.colour('T5')], ['green', 'green']);
});

test('a leased line is green at the sites whose contract is in force in the register', async (t) => {
  const { story } = storyWith('192.0.2.1', withKeys);
  story.hear({ gnss: 1, carrier: 3 });
  const lacking = async (): Promise<number> =>
    (await story.row('T2')).findings.filter(({ colour }) => colour !== 'green').length;
  t.regex(await story.faults('T2'), /put the contract for that line into the register/);
  const tokyo = story.open('line-contract', { sites: ['tokyo'] });
  t.is(await lacking(), 2);
  story.open('line-contract', { sites: ['osaka', 'fukuoka'] });
  t.like(await story.row('T2'), { colour: 'green', basis: 'declared' });
  story.close(tokyo);
  t.is(await lacking(), 1);
});

test('an earlier state machine refuses the contract for a line, and T2 names the version that it takes', async (t) => {
  const { story } = storyWith('192.0.2.1', withKeys, 9);
  t.throws(() => story.open('line-contract', { sites: ['tokyo'] }), { message: /was refused/ });
  t.regex(await story.faults('T2'), /takes version 10 of the state machine/);
});
