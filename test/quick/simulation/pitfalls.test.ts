/** Tests that each known bug is either planted as a mutant, or is listed in pitfalls.ts with tests against that bug which still exist. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import test from 'ava';
import { mutants } from '../../support/simulation/mutants.js';
import { pitfalls, type Pitfall } from '../../support/simulation/pitfalls.js';

const textOf = (path: string): string => readFileSync(path, 'utf8').replace(/\s+/g, ' ');
/** The simulators, without their list of known bugs. */
const simulators = ['test/support/raft', 'test/support/simulation']
  .flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => `${folder}/${name}`),
  )
  .filter((path) => path.endsWith('.ts') && !path.includes('pitfalls'))
  .map(textOf)
  .join('\n');

const raftScripts = readdirSync('test/support/raft/scripts', { recursive: true, encoding: 'utf8' });

/** What an entry names, and is not there. */
function missingFrom({ scripts = [], tests = [], simulated = [] }: Pitfall): readonly string[] {
  const hasTest = (file: string, title: string): boolean =>
    ['quick', 'medium', 'slow']
      .map((tier) => `test/${tier}/${file}.test.ts`)
      .some((path) => existsSync(path) && textOf(path).includes(title));
  return [
    ...scripts.filter((name) => !raftScripts.some((path) => path.endsWith(`/${name}.txt`))),
    ...tests
      .filter(([file, title = '']) => !hasTest(file, title))
      .map(([file, title = '']) => `${file}: ${title}`),
    ...simulated.filter((name) => !new RegExp(`\\b${name}\\b`).test(simulators)),
  ];
}

test('each known bug is a mutant, or stands in the list once with tests that are there', (t) => {
  /** Without the letter of a variant: E2b is E2. */
  const broughtBack = new Set(mutants.map(({ id }) => id.replace(/[a-z]$/, '')));
  const known = [...broughtBack, ...pitfalls.map(({ id }) => id)];
  t.true(known.length > 60);
  t.is(new Set(known).size, known.length);
  for (const pitfall of pitfalls) t.deepEqual(missingFrom(pitfall), [], pitfall.id);
  const without = pitfalls.filter(({ scripts, tests, simulated }) => !scripts && !tests && !simulated);
  t.deepEqual(
    without.map(({ id }) => id),
    ['R4'],
  );
});

test('a test that is gone is missed', (t) => {
  const gone = [
    'a-story-that-nobody-tells',
    'raft/core: a title that nobody gave',
    'NoSuchInvariant',
  ] as const;
  t.deepEqual(
    missingFrom({
      id: 'E0',
      bug: '',
      scripts: [gone[0]],
      tests: [['raft/core', 'a title that nobody gave']],
      simulated: [gone[2]],
    }),
    gone,
  );
});
