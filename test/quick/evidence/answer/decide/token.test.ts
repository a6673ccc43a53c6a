/** Tests, as a table, how the facts of two TAAs, or of files and a log, give one answer. test/medium/verifier/documents/several-taas.test.ts has real evidence. */

import test from 'ava';
import { DAY, taiNs } from '#base/time/types.js';
import type { Answer } from '#evidence/moment/rules/answer.js';
import { answerToken } from '#evidence/answer/explain-token.js';
import type { TaaFacts } from '#evidence/answer/taa-facts.js';
import { asClauses } from '#evidence/messages/render.js';
import type { Doubt } from '#evidence/doubts/doubt.js';
import { noFacts, objection } from '#evidence/answer/token-facts.js';
import { saying } from '../../../../support/evidence/asking.js';

const key = new Uint8Array(32);
const time = taiNs(1_800_000_000n * 10n ** 9n);
const doubt: Doubt = {
  id: 1,
  cause: 'unitKey',
  devices: ['d-1'],
  node: null,
  key,
  since: null,
  until: time,
  reported: time,
  amendment: null,
};

/**
 * @param words the answer, or `silent`. It served the TSA unless `unserved` follows; `recorded`, `confirmed`, `unrecorded`, `doubted` and
 *   `theft` say what else its evidence shows, and `old` and `undated` describe its doubts file. With `searched`, the program has read its log
 */
function answerOf(name: string, words: string): TaaFacts {
  const [answer = '', ...facts] = words.split(' ');
  const outcome = {
    answer: answer as Answer,
    reasons: saying(name === 'A' ? 'so' : 'why'),
    tsa: 'TSA',
    device: 'd-1',
    knownAt: time,
    ...(facts.includes('recorded') && { recordedAt: time }),
    ...(facts.includes('confirmed') && { isConfirmed: true as const }),
    facts: {
      ...noFacts,
      key,
      service: facts.includes('unserved') ? ('notShown' as const) : ('proven' as const),
      isRecorded: facts.includes('recorded'),
      objections: [
        ...(answer === 'no' ? [objection('prohibition', 'ifServed')] : []),
        ...(facts.includes('doubted') ? [objection('doubt', 'ifServed')] : []),
        ...(facts.includes('unrecorded') ? [objection('missingRecord', 'ifServed')] : []),
      ],
      doubtsAsOf: facts.includes('undated') ? null : taiNs(time - (facts.includes('old') ? 8n * DAY : 0n)),
    },
  };
  return {
    taa: { name, hash: name },
    isFromLog: facts.includes('searched'),
    files: { outcomes: answer === 'silent' ? [] : [outcome] },
    thefts: facts.includes('theft') ? [{ doubt, knownAt: time, files: [] }] : [],
  };
}

const UNSERVED = 'but no evidence shows that it served the TSA then';

/** What A and B say; the answer and who gives it; the end of its reason. */
const table: readonly (readonly [a: string, b: string, result: string, reasonEnd: string])[] = [
  ['yes', 'silent', 'yes A', 'no evidence from B'],
  ['yes', 'provisional', 'yes A', 'B answers Provisional (why)'],
  ['yes', 'yesWithoutInterlock', 'yes A', 'B answers Yes'],
  ['yes', 'notShown', 'yes A', 'B answers Not shown (why)'],
  ['yes', 'notShown unserved', 'yes A', 'no evidence shows that B served the TSA then'],
  ['yes', 'notShown unserved old', 'yes A', 'reported to B after 2027-01-07 07:59:23 UTC is not seen'],
  ['yes', 'notShown unserved undated', 'yes A', 'the list of doubts of B is missing'],
  ['yes recorded', 'notShown unserved old', 'yes A', 'served the TSA then'],
  ['yes recorded', 'yes recorded confirmed', 'yes B', 'A answers Yes'],
  ['yes', 'no', 'no B', 'A answers Yes'],
  ['yes recorded', 'no unrecorded', 'no B', 'A answers Yes'],
  ['yes', 'no unserved', 'yes A', `B answers No, ${UNSERVED}`],
  ['provisional', 'no unserved', 'provisional A', UNSERVED],
  ['yes recorded', 'inDoubt doubted', 'inDoubt B', 'A answers Yes'],
  ['yes', 'inDoubt doubted unserved', 'yes A', `B answers In doubt, ${UNSERVED}`],
  ['yes', 'notShown doubted', 'notShown B', 'A answers Yes'],
  ['inDoubt doubted', 'no', 'no B', 'A answers In doubt (so)'],
  ['yes', 'notShown unrecorded', 'notShown B', 'A answers Yes'],
  ['yes', 'notShown unrecorded unserved', 'yes A', 'served the TSA then'],
  ['yes recorded', 'notShown unrecorded', 'yes A', 'the record counts for B too'],
  ['yes recorded', 'inDoubt unrecorded theft', 'yes A', 'the record counts for B too'],
  ['yes recorded', 'silent theft', 'yes A', 'no evidence from B'],
  ['yes', 'silent theft', 'inDoubt B', "no TAA shows the token's record; the TAA A answers Yes"],
  ['yes', 'no unserved theft', 'inDoubt B', 'A answers Yes'],
  ['notShown unrecorded', 'notShown unserved theft', 'inDoubt B', 'A answers Not shown (so)'],
  ['no', 'silent theft', 'no A', 'no evidence from B'],
  ['notShown', 'no unserved', 'notShown A', UNSERVED],
  ['notShown unserved', 'no unserved', 'notShown A', UNSERVED],
  ['no unserved', 'silent', 'notShown B', `A answers No, ${UNSERVED}`],
  ['no unserved searched', 'silent', 'no A', 'no evidence from B'],
  ['yes recorded', 'altered unserved', 'altered B', 'A answers Yes'],
];

for (const [a, b, result, reasonEnd] of table)
  test(`if TAA A says "${a}" and TAA B "${b}", the answer is "${result}" in either order`, (t) => {
    const answers = [answerOf('A', a), answerOf('B', b)];
    for (const verdict of [answers, answers.toReversed()].map(answerToken)) {
      t.is(`${verdict?.answer} ${verdict?.taa?.name}`, result);
      t.is(asClauses(verdict?.reasons ?? [], 'holder').en.slice(-reasonEnd.length), reasonEnd);
    }
  });

test('the answer of a single TAA stays as it is, and two TAAs that do not know the signer give none', (t) => {
  const only = answerOf('A', 'no unserved');
  t.deepEqual(answerToken([only]), { ...only.files?.outcomes[0], taa: only.taa });
  t.is(answerToken([answerOf('A', 'silent'), answerOf('B', 'silent')]), null);
});

/** What the files and the log of one TAA say, whether its node may be out of date, and the answer. */
const withLog = [
  ['silent', 'no', false, 'no'],
  ['yes', 'inDoubt doubted', false, 'yes'],
  ['provisional', 'inDoubt doubted', false, 'inDoubt'],
  ['provisional recorded', 'inDoubt doubted', false, 'provisional'],
  ['provisional', 'yes', false, 'provisional'],
  ['yes', 'inDoubt doubted', true, 'inDoubt'],
  ['yes', 'yes', true, 'provisional'],
  ['no', 'yes', true, 'no'],
] as const;

for (const [ofFiles, ofLog, isOld, answer] of withLog)
  test(`files with "${ofFiles}" and ${isOld ? 'an old' : 'a current'} log with "${ofLog}" give "${answer}"`, (t) => {
    const { files: log = { outcomes: [] } } = answerOf('A', ofLog);
    const facts = { ...answerOf('A', ofFiles), log, possiblyOldNode: isOld ? 'tokyo' : undefined };
    t.like(answerToken([facts]), { answer });
  });
