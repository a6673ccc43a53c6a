/**
 * Tests that the advice in a node's own messages, which appear in `taactl status` and the systemd journal, is safe to paste. As in the
 * remedies of findings, the first command that a message offers must change nothing. A command that changes something must come after the
 * condition under which to run it.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { newExpiry } from '#state-machine/expiry/expiry.js';
import { warningLine, warningsOf } from '#state-machine/expiry/texts.js';
import { faultsIn } from '../../../support/reporting/remedy-rule.js';
import { textsOfSource } from '../../../support/taactl/named-commands.js';

const source = join(findPackageRoot(), 'src');

/** Where a text names a command that changes something, and is no advice about a finding. */
const excused: Readonly<Record<string, RegExp>> = {
  'the next step of a command that a person has just run':
    /^node\/(runtime\/backup\/(index|keys|recover|restore)\.|store\/(archive\/|backup|engines\/engine\.|restored-directory))/,
  'a check of the configuration, before the node runs':
    /^node\/runtime\/(config\/(clock|genesis-file)|keys\/credentials)\./,
  'the refusal of a call': /^platform\/wire\/(reasons|rpc-error)\./,
  'the help of a metric': /^node\/runtime\/metrics\//,
  'the dismissal, which ends the advice of a finding and follows a condition there':
    /^node\/runtime\/findings\/board\./,
};

const faults = ['audit', 'clock', 'node', 'platform/wire', 'raft', 'rpc']
  .flatMap((entry) =>
    readdirSync(join(source, entry), { recursive: true }).map((file) => `${entry}/${String(file)}`),
  )
  .filter((file) => file.endsWith('.ts'))
  .flatMap((file) => {
    const code = readFileSync(join(source, file), 'utf8');
    const texts = /taactl|taad|systemctl|chronyc/.test(code) ? textsOfSource(code) : [];
    return texts.flatMap((text) => faultsIn(text, 'en')).map((fault) => `${file}: ${fault}`);
  });

test('the first command of each sentence of a node only reads, and any other kind follows its condition', (t) => {
  t.deepEqual(
    faults.filter((fault) => !Object.values(excused).some((files) => files.test(fault))),
    [],
  );
});

test('every excuse is still needed', (t) => {
  for (const [why, files] of Object.entries(excused))
    t.true(
      faults.some((fault) => files.test(fault)),
      why,
    );
});

test('a warning of what ends or fills up keeps the rule too', (t) => {
  const ending = { until: 1_000 };
  const entries = [
    ...(['tsa', 'unit', 'root', 'tlsKey', 'ntpKey', 'leapList'] as const).map((kind) =>
      newExpiry(kind, 'client/tsa-1', ending),
    ),
    newExpiry('person', 'admin/ada', { ...ending, source: 'none' }),
    newExpiry('approvers', 'admin', { used: 2, limit: 2 }),
    ...['personalData', 'openEntries', 'documents', 'clockDoubts', 'publicDevices'].map((name) =>
      newExpiry('cap', name, { used: 9, limit: 9 }),
    ),
  ];
  const lines = warningsOf(entries, 0).map(warningLine);
  t.is(lines.length, entries.length);
  t.deepEqual(
    lines.flatMap((line) => faultsIn(line, 'en')),
    [],
  );
});
