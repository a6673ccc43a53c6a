/** Tests the parsing of YAML as people and templates write it. Input that would exhaust the process is refused, and errors name their line. */

import test from 'ava';
import { readYaml, YamlError } from '#platform/files/yaml-text.js';
import { relativeCost } from '../../../support/relative-cost.js';

const fault = (text: string): string => {
  try {
    readYaml(text);
  } catch (error) {
    if (error instanceof YamlError) return `${error.line}: ${error.message}`;
    throw error;
  }
  return 'none';
};

test('YAML values are read with their line numbers', (t) => {
  const { value, lineOf } = readYaml('# title\nnode: tokyo\npeers:\n  - { node: osaka }\n');
  t.deepEqual(value, { node: 'tokyo', peers: [{ node: 'osaka' }] });
  t.is(lineOf(['peers', 0, 'node']), 4);
  t.is(lineOf(['peers', 0, 'absent']), 4);
  t.is(lineOf([]), 2);
  for (const end of ['\r\n', '\r'])
    t.deepEqual(readYaml(`a: 1${end}b: |${end}  x${end}`).value, { a: 1, b: 'x\n' });
});

test('YAML aliases that expand to too many values are refused with a message', (t) => {
  const nine = (word: string): string => `[${Array(9).fill(word).join(', ')}]`;
  const lines = Array.from({ length: 9 }, (_, i) => `a${i}: &a${i} ${nine(i === 0 ? 'x' : `*a${i - 1}`)}`);
  t.regex(fault(lines.join('\n')), /aliases \(\*name\) expand to too many values/);
  t.deepEqual(readYaml('a: &a { x: 1 }\nb: *a\n').value, { a: { x: 1 }, b: { x: 1 } });
  t.regex(fault('a: *nobody\n'), /nobody/);
});

test('YAML with twenty thousand nested brackets is refused with its line', (t) => {
  for (const text of ['['.repeat(20_000), '{a: '.repeat(20_000), '- '.repeat(20_000)])
    t.is(fault(`# title\n\nkey:\n  ${text}`), '4: more than 100 levels are nested; close the brackets');
  t.is(fault(`- x\n`.repeat(1_000)), 'none');
  t.is(fault(`- "${'['.repeat(1_000)}" # ${'['.repeat(1_000)}\n`), 'none');
});

test('a YAML map of many keys is read quickly', (t) => {
  const cost = relativeCost(() => {
    t.is(fault(Array.from({ length: 20_000 }, (_, i) => `key${i}: value`).join('\n')), 'none');
  });
  t.true(cost < 200, String(cost));
});

test('a YAML error is one sentence with its line', (t) => {
  t.is(fault('node: tokyo\nsite: x\nnode: osaka\n'), '3: node appears twice; remove one');
  t.is(
    fault('node: tokyo\n---\nnode: osaka\n'),
    '2: a second document begins here (---); leave one in the file',
  );
  t.is(fault('- a: 1\n\tb: 2\n'), '2: the line is indented with a tab; YAML takes only spaces there');
  t.is(fault('a: 1\nname: \ufffd\ufffd\n'), '2: the text is not in UTF-8; save the file as UTF-8');
  t.is(fault('a: 1\nb:\u00a0c\n'), '2: the line holds a special space (U+00A0); write a plain one');
  t.regex(fault('# x\na:\u00a0b\n# y\u00a0z\n\nc: 1\n'), /^2: the line holds a special space/);
  for (const text of ['a:\n \u00a0b: 1\n', 'a: 1\nb: { c:\u00a0d }\n', 'a:\n\u3000b: 1\n'])
    t.regex(fault(text), /^2: the line holds a special space/);
  t.notThrows(() => readYaml('- \u3000name: a\n', 'normalised'));
  t.regex(fault('a：b\n# y\nc: 1\n'), /^1: the line holds a full-width colon/);
  t.regex(fault('a: 東京\u3000本社\nb: 1\n\tc: 2\n'), /^3: /, 'a name may hold such a space');
  t.is(fault('a: 1\nb：c\n'), '2: the line holds a full-width colon (U+FF1A); write a plain one');
  t.is(fault('```yaml\na: 1\n```\n'), '1: the line with ``` belongs to a web page; remove it');
  t.is(fault('a: 1 # \ufffd\n'), 'none', 'nothing depends on a comment');
  t.regex(fault('a: [1,\nb: 2\n'), /^\d: [^\n]+$/);
});

test('a text that is not YAML is refused with its code', (t) => {
  t.throws(() => readYaml('a: [1'), { instanceOf: YamlError, code: 'YAML_INVALID' });
});

for (const [place, text, value, lines] of [
  ['after a value', 'a: 1\nb: data\u3000# 保存先\n', { a: 1, b: 'data\u3000# 保存先' }, [2]],
  ['after a plain space', 'b: data \u3000# x', { b: 'data \u3000# x' }, [1]],
  ['in place of a value', 'b: \u3000# x', { b: '\u3000# x' }, [1]],
  ['in a list, with CRLF', 'b:\r\n  - x\r\n  - y\u3000#z\r\n', { b: ['x', 'y\u3000#z'] }, [3]],
  ['on a line that continues a value', 'b: data\n  \u3000# x\n', { b: 'data \u3000# x' }, [2]],
  ['and before a plain space', 'b: data\u3000 # x', { b: 'data\u3000' }, [1]],
  ['inside quotes', 'b: "data\u3000# x"', { b: 'data\u3000# x' }, []],
  ['inside a block of text', 'b: |\n  data\u3000# x\n', { b: 'data\u3000# x\n' }, []],
  ['inside a comment', 'b: data # x\u3000# y', { b: 'data' }, []],
] as const)
  test(`a full-width space before # ${place} keeps the value, and ${lines.length > 0 ? 'gets a' : 'needs no'} warning`, (t) => {
    const yaml = readYaml(text);
    t.deepEqual(yaml.value, value);
    t.deepEqual(
      yaml.warnings.map(({ line }) => line),
      [...lines],
    );
  });

for (const [place, text, value, lines] of [
  ['after a full-width space', 'a: 1\nb: data\u3000＃保存先', { a: 1, b: 'data\u3000＃保存先' }, [2]],
  ['after a plain space', 'b: data ＃x', { b: 'data ＃x' }, [1]],
  ['in place of a value', 'b: ＃x', { b: '＃x' }, [1]],
  ['on a line that continues a value', 'b: data\n  ＃x\n', { b: 'data ＃x' }, [2]],
  ['inside a word', 'b: room＃2', { b: 'room＃2' }, []],
  ['inside quotes', 'b: "data ＃x"', { b: 'data ＃x' }, []],
  ['inside a comment', 'b: data # x ＃y', { b: 'data' }, []],
] as const)
  test(`a full-width # ${place} keeps the value, and ${lines.length > 0 ? 'gets a' : 'needs no'} warning`, (t) => {
    const yaml = readYaml(text);
    t.deepEqual(yaml.value, value);
    t.deepEqual(
      yaml.warnings.map(({ line }) => line),
      [...lines],
    );
    for (const { message } of yaml.warnings) t.regex(message, /write a plain space and a plain #/);
  });

test('a line of comment that begins with a full-width # is refused with that cause', (t) => {
  const error = t.throws(() => readYaml('a: 1\n＃ 保存先\nb: data\n'), { instanceOf: YamlError });
  t.like(error, { line: 2 });
  t.regex(error.message, /U\+FF03/);
});

test('asking for the source of a number leaves the parsed value a number', (t) => {
  const yaml = readYaml('a: [{ b: 010 }]');
  t.is(yaml.sourceOf(['a', 0, 'b']), '010');
  t.is(yaml.sourceOf(['a', 1, 'b']), undefined);
  t.deepEqual(yaml.value, { a: [{ b: 10 }] });
});

test('a YAML list that is indented with no-break spaces is refused for those, and not as a duplicate', (t) => {
  const peers = 'peers:\n__- node: tokyo\n____address: a\n__- node: osaka\n____address: b\n'.replaceAll(
    '_',
    '\u00a0',
  );
  t.regex(fault(peers), /^2: .*U\+00A0/);
  t.throws(() => readYaml(peers, 'normalised'), { message: /U\+00A0/ });
});

test('a YAML alias inside the value that it names is refused with its line', (t) => {
  t.regex(fault('- kind: training\n  note: &a\n    - *a\n'), /^3: the alias \*a stands inside/);
  t.regex(fault('&all\nfirst: { second: *all }\n'), /^2: the alias \*all stands inside/);
  t.deepEqual(readYaml('&a [&a x, *a]').value, ['x', 'x']);
});
