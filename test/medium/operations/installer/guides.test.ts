/** Counts the commands that the installation guides make people type on all machines. test/sites/rehearsal.test.ts shows that the commands suffice. */

import test from 'ava';
import { blocksOf, commandsOf, guideText, section } from '../../../sites/support/guides.js';

const commandsIn = (text: string): readonly string[] =>
  blocksOf(text)
    .flatMap(commandsOf)
    .flatMap((line) => line.split(/ && |; /));

/** The commands from one heading up to another. */
function commandsBetween(guide: string, from: string, to: string): readonly string[] {
  const [start = -1, end = -1] = [from, to].map((heading) => guideText(guide).indexOf(`# ${heading}\n`));
  if (start < 0 || end < start) throw new Error(`${guide} lacks "${from}" or "${to}"`);
  return commandsIn(guideText(guide).slice(start, end));
}

const SITES = 3;
const ADMINISTRATORS = 3;
const KEEPERS = 1;
const ROOTS = 2;
const PACKAGE = 1;
/** `approval show` and `approval approve` */
const APPROVAL = 2;

function machinesFor(command: string): number {
  if (command.endsWith('.deb')) return ADMINISTRATORS + KEEPERS + ROOTS;
  if (!command.startsWith('taactl')) return SITES;
  return command.startsWith('taactl person') && !command.includes(' spare') ? ADMINISTRATORS : 1;
}

/** Without the one command for each TSA that takes its time by NTP. */
const newMember = (): number =>
  PACKAGE + commandsBetween('members.md', 'Add a site', '5. Send out the NTP keys').length + APPROVAL;

test('three sites are installed and checked with 31 commands', (t) => {
  const commands = commandsBetween('operator.md', 'Install', 'Without the package');
  t.is(
    commands.reduce((sum, command) => sum + machinesFor(command), 0),
    31,
  );
});

test('a site is replaced with 8 commands', (t) => {
  t.is(
    commandsBetween('members.md', 'Replace a node', 'Reusing the old machine').length,
    2,
    'in place of the request and the order',
  );
  t.is(newMember(), 8);
});

test('three sites and a TSA are back at new addresses after at most 49 commands', (t) => {
  const commands = [
    ...['Every site is lost', 'The majority is lost'].flatMap((heading) =>
      commandsIn(section('recovery.md', heading)),
    ),
    ...commandsBetween('backup.md', 'Restoring', 'Restoring a damaged backup'),
    ...commandsBetween('recovery.md', 'New addresses', 'Finishing the recovery'),
    'taactl audit verify',
  ];
  const count = PACKAGE + commands.length + 2 * newMember() + APPROVAL;
  t.log(count);
  t.true(count <= 49, String(count));
});
