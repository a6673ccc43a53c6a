/** Tests that each commented-out example in a supplied configuration file works once the `#` is removed, alone and together with any other example. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { parseAgentConfig } from '#agent/config.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { readYaml } from '#platform/files/yaml-text.js';
import { readConfig } from '#node/runtime/config/index.js';
import { directoryFor } from '../../support/directory-for.js';

/** A key or an item of a list, however it is indented. A line with a placeholder explains a key, and is no example. */
const EXAMPLE = /^ *# *(- |\{ |[a-z]\w*:( |$))(?!.*\b(FILE|URI|NAME)\b)/;

/** The file with each example and each pair enabled, by the examples' first words. Adjacent lines are one example. */
function variantsOf(file: string): ReadonlyMap<string, string> {
  const lines = readFileSync(join(findPackageRoot(), 'deploy', file), 'utf8').split('\n');
  const examples: number[][] = [];
  for (const [at, line] of lines.entries()) {
    if (!EXAMPLE.test(line)) continue;
    if (examples.at(-1)?.at(-1) === at - 1) examples.at(-1)?.push(at);
    else examples.push([at]);
  }
  const choices = examples.flatMap((one, i) => [
    [one],
    ...examples.slice(i + 1).map((other) => [one, other]),
  ]);
  return new Map(
    choices.map((chosen) => [
      chosen.map(([first = 0]) => /\w+/.exec(lines[first] ?? '')?.[0]).join(' + '),
      lines.map((line, at) => (chosen.flat().includes(at) ? line.replace('#', '') : line)).join('\n'),
    ]),
  );
}

const refusals = (file: string, read: (text: string) => unknown): readonly string[] =>
  [...variantsOf(file)].flatMap(([name, text]) => {
    try {
      read(text);
      return [];
    } catch (error) {
      return [`${name}: ${(error as Error).message}`];
    }
  });

test('the examples in agent.yaml work, and two that exclude each other are both named', (t) => {
  const expected = [
    /^gate \+ probe: .*probe: is for an agent without a gate/,
    /^gate \+ plainClock: .*plainClock: .*but gate names one/,
    /^signServer \+ plainClock: .*plainClock: .*but signServer names one/,
    /^probe \+ plainClock: .*plainClock: .*but probe names one/,
  ];
  const refused = refusals('agent/agent.yaml', (text) => parseAgentConfig('agent.yaml', text));
  t.is(refused.length, expected.length, refused.join('\n'));
  for (const [i, pattern] of expected.entries()) t.regex(refused[i] ?? '', pattern);
});

test('the examples in taad.yaml work', (t) => {
  const directory = directoryFor(t);
  for (const key of ['nict.key', 'rubidium.key'])
    writeFileSync(join(directory, key), `${'0f'.repeat(16)}\n`, { mode: 0o600 });
  t.true(variantsOf('taad.yaml').has('tsaAccess'));
  const read = (text: string): unknown => {
    writeFileSync(join(directory, 'taad.yaml'), text);
    return readConfig(join(directory, 'taad.yaml'));
  };
  t.deepEqual(refusals('taad.yaml', read), []);
});

test("the examples in the Ansible role's defaults give a package and three monitors", (t) => {
  const text = variantsOf('ansible/roles/taad/defaults/main.yaml').get('taad_package + name') ?? '';
  const { taad_package: file, taad_monitors: monitors } = readYaml(text).value as Record<string, unknown>;
  t.regex(String(file), /\.deb$/);
  t.like(monitors, [{ name: 'ptb' }, { name: 'netnod' }, { name: 'cloudflare' }]);
});

test('a key that keeps the spaces of its comment is blamed itself, and not the key beside it', (t) => {
  const message = /indented/;
  t.like(
    t.throws(() => readYaml('status: 127.0.0.1:7410\n\n# text\n   plainClock: true\n'), { message }),
    { line: 4 },
  );
  t.like(
    t.throws(() => readYaml('gate: { a: 1 }\n# text\n probe: {}\n'), { message }),
    { line: 3 },
  );
  t.like(
    t.throws(() => readYaml('# text\n   plainClock: true\n\nntp: 127.0.0.1:123\n'), { message }),
    { line: 2 },
  );
});
