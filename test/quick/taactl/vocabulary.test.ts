/** Tests that the guides and the help say "TSA". Only commands, flags and records keep the words `client` and `device`. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { everyCommand, type CommandDescription } from '../../../cmd/shared/help/description.js';
import { agent } from '../../../cmd/taa-agent/help.js';
import { describeProgram } from '../../../cmd/taactl/description.js';
import { taad } from '../../../cmd/taad/help.js';
import { mainGuides } from '../../support/taactl/main-guides.js';

/** Phrases in which the words mean something else. Add a phrase here when a new sentence needs it. */
const otherMeanings = [
  'client certificate', // of TLS
  '"function that stops the device"', // a quotation from the criteria
  'a column "device"', // of a CSV file
];

/** For example `taactl client list`, `--role client`, `--device`, `{device}`, `listen.clients` and `client/<name>`. */
const identifiers = /taactl client|--role client|--[a-z-]+|\{\w+\}|\w+(?:[./]<?\w+)+/g;

/** The lines that say "client" or "device" where they should say "TSA". */
function linesWithDiscardedWords(prose: string): readonly string[] {
  return prose.split('\n').filter((line) => {
    const withoutOtherMeanings = otherMeanings.reduce((rest, phrase) => rest.replaceAll(phrase, ''), line);
    return /\b(?:client|device)s?\b/i.test(withoutOtherMeanings.replaceAll(identifiers, ''));
  });
}

/** Leaves out code, samples of output and the targets of links. The labels of diagrams are prose. */
function proseOfPage(markdown: string): string {
  return markdown
    .replaceAll(/^ *```(\w*)[^]*?^ *```/gm, (block, language) =>
      language === 'mermaid' ? block.replaceAll('```', '') : '',
    )
    .replaceAll(/`[^`]+`/g, '')
    .replaceAll(/\]\([^)]+\)/g, ']');
}

function proseOfHelp(command: CommandDescription): string {
  const explanations = [...command.positionals, ...command.options].map(({ describe }) => describe);
  return [command.heading, command.summary, command.details, ...explanations, ...command.examples].join('\n');
}

test('the README and the main guides call a TSA a TSA', (t) => {
  const read = (name: string): string => readFileSync(join(findPackageRoot(), name), 'utf8');
  const pages = mainGuides.map((page) => `docs/guides/${page}`);
  const found = ['README.md', ...pages].flatMap((name) =>
    linesWithDiscardedWords(proseOfPage(read(name))).map((line) => `${name}: ${line}`),
  );
  t.deepEqual(found, []);
});

test('the help of the three programs calls a TSA a TSA', async (t) => {
  const commands = [await describeProgram(), taad, agent].flatMap(everyCommand);
  t.deepEqual(linesWithDiscardedWords(commands.map(proseOfHelp).join('\n')), []);
});

test('a discarded word is found in headings, diagrams and sentences, and not in code', (t) => {
  const page = [
    '## Devices',
    '```mermaid',
    'taa --> client',
    '```',
    '```text',
    'device  d-2e4966203afd7996',
    '```',
    'Read the line `device`, and [the guide](ntp.md#give-a-device-its-keys).',
    'Run taactl client stop, or give --device.',
    "Stop the device's agent with --device.",
  ].join('\n');
  t.deepEqual(linesWithDiscardedWords(proseOfPage(page)), [
    '## Devices',
    'taa --> client',
    "Stop the device's agent with --device.",
  ]);
});
