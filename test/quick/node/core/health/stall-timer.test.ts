import test from 'ava';
import { StallTimer } from '#node/core/health/stall-timer.js';
import { monoNs, NS_PER_S } from '#base/time/types.js';

/** One character for each second. `w`: work waits; `+`: it also advances; `.`: there is none; ` `: the process is paused. */
const stories: readonly (readonly [title: string, seconds: string, isStalled: boolean])[] = [
  ['has waited for 19 s', 'w'.repeat(20), false],
  ['has waited for 20 s', 'w'.repeat(21), true],
  ['has just arrived after a long rest', `${'.'.repeat(60)}w`, false],
  ['always waits, but advances now and then', `+${'w'.repeat(19)}`.repeat(5), false],
  ['times out and is tried again', 'wwwww.....'.repeat(3), true],
  ['was given up long ago', 'w'.repeat(30) + '.'.repeat(11), false],
  ['advances again', `${'w'.repeat(30)}+`, false],
  ['waited while the process was paused', `w${' '.repeat(60)}w`, false],
];

for (const [title, seconds, expected] of stories)
  test(`work that ${title} is ${expected ? '' : 'not '}stalled`, (t) => {
    const timer = new StallTimer();
    let position = 0;
    let isStalled = false;
    for (const [at, event] of seconds.split('').entries()) {
      if (event === '+') position += 1;
      if (event !== ' ')
        isStalled = timer.sample({ isWaiting: event !== '.', position }, monoNs(BigInt(at) * NS_PER_S));
    }
    t.is(isStalled, expected);
  });
