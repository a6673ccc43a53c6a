/** Tests that every warning and alarm of a node is declared as a finding, so that none appears only in the systemd journal. */

import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { declarationOf } from '#reporting/diagnosis/catalogue.js';

const root = findPackageRoot();
const sources = new Map(
  ['src/node/core', 'src/node/runtime'].flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.ts'))
      .map((name) => [
        `${folder}/${name.replaceAll(sep, '/')}`,
        readFileSync(join(root, folder, name), 'utf8'),
      ]),
  ),
);

/** The `code` of each object in this source whose `severity` may be other than info; null if the code is computed. */
const loggedCodes = (source: string): readonly (string | null)[] =>
  [...source.matchAll(/[{,]\s*severity(?:: ([^,;]+))?,\s*(?:code: '([A-Z_]+)')?/g)]
    .filter(([, severity]) => severity !== "'info'")
    .map(([, , code]) => code ?? null);

/** The files that log a computed code, with the codes that it can be. */
const computedCodes: Readonly<Record<string, readonly string[]>> = {
  // The mechanism itself, and the impairments, which the status reads from where they are kept.
  'src/node/runtime/findings/board.ts': [],
  'src/node/runtime/metrics/alarm-ages.ts': [],
  'src/node/core/health/check-alarm.ts': [],
  'src/node/core/health/condition.ts': [],
  'src/node/runtime/keys/certificate-expiry.ts': ['CERTIFICATE_ENDS'],
  'src/node/runtime/monitors/replication.ts': ['CATCHING_UP', 'LINK_BROKEN'],
  'src/node/runtime/monitors/backups.ts': ['BACKUP_FAILED', 'BACKUP_OVERDUE'],
  'src/node/runtime/monitors/compliance.ts': ['COMPLIANCE', 'ENTRY_DUE'],
  'src/node/runtime/monitors/practice-statement.ts': ['PRACTICE_OUTDATED', 'PRACTICE_PAGE'],
  'src/node/core/cluster-time/leap-table-monitor.ts': ['LEAP_TABLE_NOT_APPROVED'],
};

/** The codes of repeated checks and of impairments. */
const checkedCodes = (source: string): readonly string[] =>
  [...source.matchAll(/(?:new CheckAlarm|condition\.note(?:Cause)?)\(\s*'([A-Z_]+)'/g)].map(
    ([, code = '']) => code,
  );

const bypassing = (file: string, source: string): readonly string[] =>
  [...loggedCodes(source), ...checkedCodes(source)]
    .flatMap((code) => code ?? computedCodes[file] ?? 'a computed code')
    .filter((code) => declarationOf(code) === undefined)
    .map((code) => `${file}: ${code}`);

test('every warning and alarm of a node is declared in src/reporting/diagnosis', (t) => {
  t.true([...sources.values()].flatMap(loggedCodes).length > 30);
  t.deepEqual(
    [...sources].flatMap(([file, source]) => bypassing(file, source)),
    [],
    'Declare each of these codes in src/reporting/diagnosis/areas, and run npm run generate. For a computed code, list its values in computedCodes in this test',
  );
});

test('the search for codes that bypass the findings sees each way to log one', (t) => {
  for (const [event, found] of [
    ["{ severity: 'warning', code: 'NEW', message }", ['new.ts: NEW']],
    ["{\n  severity: 'alarm',\n  code: 'NEW',\n  message,\n}", ['new.ts: NEW']],
    ["{ severity: isLong ? 'alarm' : 'info', code: 'NEW', message }", ['new.ts: NEW']],
    ["{ severity, code: 'NEW', message }", ['new.ts: NEW']],
    ["{ severity: 'alarm', code: reason, message }", ['new.ts: a computed code']],
    ["{ code: 'NEW', severity: 'alarm', message }", ['new.ts: a computed code']],
    ["new CheckAlarm('NEW', logger)", ['new.ts: NEW']],
    ["{ severity: 'info', code: 'NEW', message }", []],
    ["{ severity: 'alarm', code: 'MEMBER_SUSPECT', message }", []],
  ] as const)
    t.deepEqual(bypassing('new.ts', `logger.notify(${event});`), found, event);
});

test('every subject under which a node reports warnings and notes is declared', (t) => {
  const source = sources.get('src/node/runtime/backends/node.ts') ?? '';
  const tables = source.slice(source.indexOf('const warnings = {'), source.indexOf('return joinFindings('));
  const subjects = [...tables.matchAll(/^ {6}(\w+): /gm)].map(([, subject = '']) => subject);
  t.true(subjects.length > 15);
  t.deepEqual(
    subjects.filter((subject) => declarationOf(subject) === undefined),
    [],
    'Declare each of these subjects in src/reporting/diagnosis/areas, and run npm run generate',
  );
});
