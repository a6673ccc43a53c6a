/** Tests that the commands, options, scripts, files and sections that the documentation names all exist. */

import { copyFileSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import test from 'ava';
import { encodePem } from '#platform/pki/pem.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { widthOf } from '../../../cmd/shared/output/text-width.js';
import { blocksOf } from '../../sites/support/guides.js';
import { needs } from '../../support/needs.js';
import { commandsIn, refusalOf } from '../../support/taactl/documented-commands.js';
import { runInShell, runnableBlocks } from '../../support/taactl/documents.js';
import { mainGuides } from '../../support/taactl/main-guides.js';
import { directoryFor } from '../../support/directory-for.js';
import { hasOpenssl } from '../../support/openssl.js';

const root = findPackageRoot();
const documents = [
  ...readdirSync(root).filter((name) => name.endsWith('.md')),
  ...readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .map((name) => join('docs', name)),
];
const read = (name: string): string => readFileSync(join(root, name), 'utf8');

test('every taactl command in the documents exists, with its options', async (t) => {
  const commands = documents.flatMap((name) => commandsIn(read(name)).map((command) => ({ name, command })));
  t.true(commands.length > 100);
  const refused: string[] = [];
  // Most commands appear at least twice, because the guides are in two languages.
  const distinct = new Map(commands.map((one) => [`${one.command.isWhole} ${one.command.text}`, one]));
  for (const { name, command } of distinct.values()) {
    const why = await refusalOf(command);
    if (why !== null) refused.push(`${name}: ${command.text}: ${why}`);
  }
  t.deepEqual(refused, []);
});

test('a documented command that does not exist is found', async (t) => {
  const found = commandsIn(
    [
      'Compare `taactl audit search`, `taactl audit\nget LEAF` and `taactl node list --colour`; see `taactl clock release`.',
      '```sh',
      'taactl node replace osaka nagoya.member.yaml # without its reason',
      'taactl node remove fukuoka \\',
      "  --reason 'the site; closes' > answer",
      '```',
    ].join('\n'),
  );
  t.deepEqual(
    await Promise.all(
      found.map(async (command) => [command.args.join(' '), (await refusalOf(command)) === null]),
    ),
    [
      ['node replace osaka nagoya.member.yaml', false],
      ['node remove fukuoka --reason the site; closes', true],
      ['audit search', false],
      ['audit get LEAF', true],
      ['node list --colour', false],
      ['clock release', true],
    ],
  );
});

const scriptsIn = (folder: string): object =>
  (JSON.parse(read(join(folder, 'package.json'))) as { readonly scripts: object }).scripts;

test('every npm script in the documents exists', (t) => {
  const named = documents.flatMap((name) => [
    ...read(name).matchAll(/npm run (?:(?:-s|--silent) )?([a-z-]+)(?: --prefix ([\w/]+))?/g),
  ]);
  t.deepEqual(
    named.filter(([, script = '', folder = '.']) => !(script in scriptsIn(folder))).map(([words]) => words),
    [],
  );
});

/** The names under which GitHub links to the headings of a document. */
const sectionsOf = (markdown: string): readonly string[] =>
  [...markdown.replaceAll(/^```[\s\S]*?^```/gm, '').matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}\p{M}_ -]/gu, '')
      .replaceAll(' ', '-'),
  );

test('every link between the documents leads to a file and a section', (t) => {
  const broken = documents.flatMap((name) =>
    [...read(name).matchAll(/\]\((?!https?:)([^)#\s]*)(?:#([^)\s]*))?\)/g)].flatMap(
      ([link, file = '', section]) => {
        const target = file === '' ? name : relative(root, join(root, dirname(name), file));
        const leads =
          existsSync(join(root, target)) &&
          (section === undefined || sectionsOf(read(target)).includes(decodeURIComponent(section)));
        return leads ? [] : [`${name}: ${link}`];
      },
    ),
  );
  t.deepEqual(broken, []);
});

const formatPages = ['docs/reference/formats.md', 'docs/internals/node-formats.md'].map(read).join('\n');

/** The English pages with their Japanese twins, which the index lists side by side. */
const twins = [
  ...read('docs/README.md').matchAll(/\]\(([\w/-]+\.md)\)(?: \| | \()\[[^\]]+\]\((ja\/.+?)\)/g),
].map(([, english = '', japanese = '']) => ({ english: `docs/${english}`, japanese: `docs/${japanese}` }));

test('the index lists every page, and every guide has a translation', (t) => {
  const index = read('docs/README.md');
  const pages = documents.filter((name) => /^docs\/.+\//.test(name)).map((name) => relative('docs', name));
  t.deepEqual(
    pages.filter((page) => !index.includes(`](${page})`)),
    [],
  );
  const paired = twins.flatMap(({ english, japanese }) => [english, japanese]);
  t.deepEqual(
    documents.filter((name) => /^docs\/(guides|ja)\//.test(name) && !paired.includes(name)),
    [],
  );
});

/** What a translation keeps: the order of headings, code blocks and rows of tables. */
const outlineOf = (markdown: string): readonly string[] =>
  markdown.replaceAll(/^ *(```.*)[^]*?^ *```/gm, '$1').match(/^(#+ |```.*|\|)/gm) ?? [];

/** Flags such as --dry-run, and codes such as NO_QUORUM. */
const flagsAndCodesOf = (markdown: string): ReadonlySet<string> =>
  new Set(markdown.match(/(?<![\w#-])--[a-z][a-z-]+|\b[A-Z]+_[A-Z_]+\b/g));

test('a Japanese twin has the headings, blocks, rows, flags and codes of its English page', (t) => {
  // Of these pages, only the parts for operators are translated.
  const excerpts = ['docs/ja/doubts-reference.md', 'docs/ja/earlier-versions.md'];
  for (const { english, japanese } of twins.filter((twin) => !excerpts.includes(twin.japanese))) {
    const remedy = `Bring ${japanese} up to date with ${english}`;
    t.deepEqual(outlineOf(read(japanese)), outlineOf(read(english)), remedy);
    const translated = flagsAndCodesOf(read(japanese));
    t.deepEqual(
      [...flagsAndCodesOf(read(english))].filter((word) => !translated.has(word)),
      [],
      remedy,
    );
  }
});

test('the samples of output in the README and in the main guides fit 100 columns, in both languages', (t) => {
  const pages = mainGuides.flatMap((page) => [join('docs/guides', page), join('docs/ja', page)]);
  const tooWide = ['README.md', ...pages].flatMap((name) =>
    blocksOf(read(name), 'text')
      .flatMap((sample) => sample.split('\n'))
      .filter((line) => widthOf(line) > 100)
      .map((line) => `${name}: ${line}`),
  );
  t.deepEqual(tooWide, []);
});

test('every section about formats that the interfaces refer to exists', (t) => {
  const folder = 'proto/taa/v1';
  const named = readdirSync(join(root, folder)).flatMap((name) =>
    [
      ...read(join(folder, name))
        .replaceAll(/\n\s*\/\/ /g, ' ')
        .matchAll(/\(docs\/(?:reference\/|internals\/node-)formats\.md, ([^)]*)\)/g),
    ].map(([, section = '']) => section),
  );
  t.true(named.length > 10);
  const headings = [...formatPages.matchAll(/^#+ (.*)$/gm)].map(([, heading]) => heading);
  t.deepEqual(
    named.filter((section) => !headings.includes(section)),
    [],
  );
});

test('the pages about formats name the golden files: each one or, of a folder, some; and none that does not exist', (t) => {
  const fixtures = join(root, 'test/fixtures');
  const files = readdirSync(join(fixtures, 'formats'), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(fixtures, join(entry.parentPath, entry.name)));
  const named = [...formatPages.matchAll(/`(formats\/[^`]+)`/g)].map(([, name = '']) => name);
  t.deepEqual(
    named.filter((name) => !existsSync(join(fixtures, name))),
    [],
  );
  const isNamed = (file: string): boolean =>
    dirname(file) === 'formats'
      ? named.includes(file)
      : named.some((name) => name.startsWith(`${dirname(file)}/`) || name === dirname(file));
  t.deepEqual(
    files.filter((file) => !isNamed(file)),
    [],
  );
});

(hasOpenssl ? test : needs('openssl', test.skip))(
  'docs/guides/audit/other-verifiers.md: OpenSSL verifies a certificate at the time of its measurement, and not after its signer’s end',
  (t) => {
    const directory = directoryFor(t, 'taa-auditor-');
    const golden = join(root, 'test/fixtures/v1');
    copyFileSync(join(golden, 'statement.cms'), join(directory, 'audit.p7m'));
    const anchor = encodePem('CERTIFICATE', readFileSync(join(golden, 'root.crt.der')));
    writeFileSync(join(directory, 'roots.crt'), anchor);
    const [block = ''] = runnableBlocks('guides/audit/other-verifiers.md', 'run-with-openssl');
    t.is(runInShell(block, directory).code, 0);
    t.regex(runInShell(block.replace('2026-11-18', '2029-11-18'), directory).err, /certificate has expired/);
  },
);
