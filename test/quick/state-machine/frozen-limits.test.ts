/**
 * Tests that the size limits for files that orders import are the same as in earlier releases. Every node parses the file when it applies
 * the order, so any change of a limit would make nodes of different releases diverge. The tests state the limits as literal numbers instead
 * of importing them.
 */

import test from 'ava';
import { CommonViewFiles } from '#state-machine/common-view-files.js';
import { releasedVersions } from '../../support/cluster/builds/released-program.js';
import { orderWith } from '../../support/state-machine/clock-evidence-story.js';
import { bornAt, detailOf, type Step } from '../../support/state-machine/cluster.js';
import { circularT, circularTRows, commonViewPair } from '../../support/base/time/transfer-files.js';
import { text } from '../../support/evidence/random.js';

const { own, nict } = commonViewPair();
const circular = circularT('present', 456, 61_037, circularTRows);

const importCommonView = (version: number, file: string): Step =>
  orderWith(
    bornAt(version),
    'olga',
    (details) => ({ command: 'importCommonView', of: 'n1', details }),
    CommonViewFiles.encode({ own: text(file), nict: text(nict) }),
  );

const importCircular = (version: number, file: string): Step =>
  orderWith(bornAt(version), 'olga', (details) => ({ command: 'importCircularT', details }), text(file));

interface Limit {
  readonly what: string;
  readonly most: (version: number) => number | null;
  readonly apply: (version: number, amount: number) => Step;
  readonly refusal: RegExp;
}

const limits: readonly Limit[] = [
  {
    what: 'lines above the title of a CGGTTS file',
    most: (version) => (version === 5 ? 0 : 19),
    apply: (version, lines) => importCommonView(version, 'Received: by mail\n'.repeat(lines) + own),
    refusal: /does not begin with a CGGTTS title/,
  },
  {
    what: 'characters in a line',
    most: () => 1000,
    apply: (version, length) => importCircular(version, `${circular}\n${'x'.repeat(length)}\n`),
    refusal: /longer than 1000 characters/,
  },
  {
    what: 'dates of TAI − UTC in a Circular T',
    most: (version) => (version === 5 ? null : 16),
    apply: (version, dates) => {
      const more = Array.from(
        { length: dates - 1 },
        (_, year) => `From ${1990 + year} January 1, 0h UTC, TAI-UTC = 30 s.`,
      );
      return importCircular(version, [circular, ...more].join('\n'));
    },
    refusal: /more than 16 dates/,
  },
];

for (const { what, most, apply, refusal } of limits)
  test(`each released version accepts as many ${what} as its release, and no more`, (t) => {
    for (const version of releasedVersions) {
      const limit = most(version);
      if (limit === null) continue;
      t.is(detailOf(apply(version, limit)), '', `version ${version}`);
      const beyond = apply(version, limit + 1);
      t.is(beyond.reason, 'IMPORT_INVALID', `version ${version}`);
      t.regex(detailOf(beyond), refusal);
    }
  });

test('an imported file has at most 2 MB', (t) => {
  const ofLength = (length: number): string => circular.padEnd(length, `\n${' '.repeat(999)}`);
  t.true(importCircular(11, ofLength(2_000_000)).accepted);
  t.regex(detailOf(importCircular(11, ofLength(2_000_001))), /longer than 2 MB/);
});
