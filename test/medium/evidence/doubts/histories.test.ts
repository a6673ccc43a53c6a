/** Tests which doubts apply when a verifier is given several doubts files of one device. */

import test from 'ava';
import { taiNs } from '#base/time/types.js';
import type { Closing } from '#evidence/doubts/closing.js';
import { OPEN_END, type Doubt } from '#evidence/doubts/doubt.js';
import { addsToDoubts, closingAmong, mergeDoubts } from '#evidence/doubts/histories.js';
import {
  amended,
  doubtOf,
  doubtsFileWith,
  period,
  RECOVERY,
} from '../../../support/evidence/stories/plain-doubts.js';

const fault = doubtOf({ cause: 'clockFault', node: 'n1' });
const wrongTime = doubtOf({ cause: 'wrongTime', devices: ['d-1'] });
const theft = doubtOf({ cause: 'unitKey', devices: ['d-1'], key: new Uint8Array(32).fill(1) });
const loss = doubtOf({ cause: 'recovery', id: 5 });
const proposal: Doubt = { ...fault, proposed: true };

const earlier = (...doubts: Doubt[]) => doubtsFileWith({ doubts });
const later = (...doubts: Doubt[]) => doubtsFileWith({ doubts, leaf: 20, asOf: taiNs(2_000n) });
const recovered = (...doubts: Doubt[]) => ({ ...later(loss, ...doubts), leaf: 8, recoveries: [RECOVERY] });

const ofOneHistory: readonly (readonly [string, Doubt, Doubt[], isContradiction: boolean])[] = [
  ['keeps it', fault, [fault], false],
  ['withdraws it by a later order', fault, [amended(fault, 'withdrawn')], false],
  ['lengthens it', fault, [{ ...fault, ...period(50, 250) }], false],
  ['restates the times of a wrong clock', wrongTime, [{ ...wrongTime, ...period(100, 150) }], false],
  ['drops a mere proposal', proposal, [], false],
  ['omits it', fault, [], true],
  ['ends it earlier without an order', fault, [{ ...fault, ...period(100, 150) }], true],
  ['begins it later without an order', fault, [{ ...fault, ...period(150, 200) }], true],
  ['gives it a beginning without an order', { ...fault, since: null }, [fault], true],
  ['turns it into a proposal', fault, [proposal], true],
  ['gives its id to a doubt of another date', fault, [{ ...fault, reported: taiNs(201n) }], true],
  [
    'withdraws it by an order that the earlier file would show',
    fault,
    [amended(fault, 'withdrawn', 9)],
    true,
  ],
  [
    'calls its correction a withdrawal',
    amended(fault, 'corrected', 9),
    [amended(fault, 'withdrawn', 9)],
    true,
  ],
];

for (const [what, doubt, doubts, isContradiction] of ofOneHistory)
  test(`a doubt ${isContradiction ? 'still counts' : 'is as the later file says'} if that file ${what}`, (t) => {
    const files = [earlier(doubt), later(...doubts)];
    const contradiction = { device: 'd-1', doubt: 7, earlierLeaf: 10, laterLeaf: 20 };
    for (const merged of [mergeDoubts(files), mergeDoubts(files.toReversed())]) {
      t.deepEqual(merged?.doubts, isContradiction ? [...doubts, { ...doubt, keptIn: null }] : doubts);
      t.deepEqual(merged?.contradiction, isContradiction ? contradiction : undefined);
    }
  });

const acrossRecovery: readonly (readonly [string, Doubt, Doubt[], isKept: boolean])[] = [
  ['has lost it', fault, [], true],
  ['has it too', fault, [fault], false],
  ['has lost it after its withdrawal', amended(fault, 'withdrawn', 9), [], false],
  ['has narrowed it by an order', fault, [{ ...amended(fault, 'corrected'), ...period(150, 160) }], false],
  ['has a shorter one with its id', fault, [{ ...fault, ...period(150, 200) }], true],
  ['has one of another node with its id', fault, [{ ...fault, node: 'n2' }], true],
  ['has one of another cause with its id', fault, [{ ...fault, cause: 'nodeKey' }], true],
  ['has one of the same node with another id', fault, [{ ...fault, id: 8 }], true],
  ['only proposes it', fault, [proposal], true],
  ['proposes it again', proposal, [proposal], false],
  ['reports the same key under another id', theft, [{ ...theft, id: 8 }], false],
  ['reports another key under its id', theft, [{ ...theft, key: new Uint8Array(32) }], true],
];

for (const [what, doubt, doubts, isKept] of acrossRecovery)
  test(`a doubt from before a recovery is ${isKept ? '' : 'not '}added if the recovered log ${what}`, (t) => {
    const merged = mergeDoubts([earlier(doubt), recovered(...doubts)]);
    t.deepEqual(merged?.doubts, [loss, ...doubts, ...(isKept ? [{ ...doubt, keptIn: null }] : [])]);
    t.is(merged?.contradiction, undefined);
  });

test('an open doubt of a lost file ends no earlier than that file, and a doubt that has an end keeps it', (t) => {
  const lostFile = (doubt: Doubt) => ({ ...earlier(doubt), asOf: taiNs(1_000n) });
  const endsWith = (held: Doubt, newestEnd: number) =>
    mergeDoubts([lostFile(held), recovered({ ...wrongTime, ...period(100, newestEnd) })])
      ?.doubts.filter(({ cause }) => cause === 'wrongTime')
      .map(({ until }) => Number(until));
  const open = { ...wrongTime, until: OPEN_END };
  t.deepEqual(endsWith(open, 150), [150, 1_000]);
  t.deepEqual(endsWith(open, 5_000), [5_000], 'a clock that was ahead');
  t.deepEqual(endsWith({ ...wrongTime, ...period(100, 9_000) }, 150), [150, 9_000]);
});

test('of two doubts files with one date, the one after the recovery is the newest', (t) => {
  const files = [later(), recovered()];
  t.like(mergeDoubts(files), { recoveries: [RECOVERY] });
  t.like(mergeDoubts([{ ...later(), leaf: 3 }, recovered()]), { recoveries: [RECOVERY] });
});

test('a fetched doubts file is outdone by a held one that is newer, knows more, or contradicts it', (t) => {
  const fetched = later(fault);
  t.false(addsToDoubts([], fetched));
  t.false(addsToDoubts([earlier(), fetched], fetched));
  t.true(addsToDoubts([{ ...fetched, leaf: 21 }], fetched), 'a later record');
  t.true(addsToDoubts([{ ...fetched, asOf: taiNs(2_001n) }], fetched), 'a later date');
  t.true(addsToDoubts([earlier(theft)], recovered()), 'a doubt that a recovery has lost');
  t.true(addsToDoubts([earlier(amended(theft, 'withdrawn', 9))], fetched), 'a contradiction');
});

test('a closing stands unless a file of a later history shows the log open again', (t) => {
  const closed = { at: taiNs(900n) } as Closing;
  const final = { ...later(), asOf: taiNs(3_000n), closed };
  t.is(closingAmong([earlier()]), null);
  t.is(closingAmong([earlier(), final]), closed);
  t.is(closingAmong([earlier(), { ...recovered(), closed }]), closed);
  t.is(closingAmong([final, { ...recovered(), closed }]), closed);
  t.is(closingAmong([final, recovered()]), null);
  t.is(mergeDoubts([earlier(), final])?.closed, closed);
  t.is(mergeDoubts([final, recovered()])?.closed, undefined);
});
