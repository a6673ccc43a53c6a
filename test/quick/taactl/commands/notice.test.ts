/** Tests that `taactl notice` and `taactl subscriber` reject mistaken input before an order is signed. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { directoryFor } from '../../../support/directory-for.js';
import { isOneSentence, taactl } from '../../../support/taactl/run.js';

test('a notice text with an unknown placeholder is refused with file and line', async (t) => {
  const file = join(directoryFor(t), 'stopped.txt');
  for (const [text, expected] of [
    ['Halt\n{since}\n', /stopped\.txt, line 2: there is no \{since\}/],
    ['Halt {device}\n', /line 1: there is nothing below the subject/],
  ] as const) {
    writeFileSync(file, text);
    const { code, err } = await taactl(['notice', 'text', 'set', 'deviceStopped', 'ja', file]);
    t.deepEqual([code, isOneSentence(err)], [2, true], err);
    t.regex(err, expected);
  }
});

test('the built-in text of a notice can be printed as a starting point', async (t) => {
  const { out } = await taactl(['notice', 'text', 'show', 'deviceStopped', 'en', '--output', 'json']);
  const { variables, text } = JSON.parse(out) as { variables: string[]; text: string };
  t.true(variables.includes('reason'));
  t.regex(text, /\{device\} was ordered to stop/);
});

test('times that do not fit the kind of notice, and invalid contacts, are refused', async (t) => {
  for (const [args, expected] of [
    [['notice', 'send', 'interruption', '--from', '2027-01-10T03:00Z'], /needs --from and --until/],
    [['notice', 'send', 'recovery', '--from', '2027-01-10T03:00Z'], /needs --until, and no other time/],
    [
      ['subscriber', 'set', 's-1', '--email', 'Ops <ops@a.example>'],
      /--email: .* is not a plain e-mail address/,
    ],
    [['subscriber', 'set', 's-1', '--webhook', 'a.example'], /--webhook: "a\.example" is not a URL/],
  ] as const) {
    const { code, err } = await taactl(args);
    t.is(code, 2, err);
    t.regex(err, expected);
  }
});
