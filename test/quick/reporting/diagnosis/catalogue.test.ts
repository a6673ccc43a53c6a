/** Tests that the catalogue of findings agrees with the Prometheus alerts, the manual, and the codes of earlier releases. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { catalogue, declarationOf, wordingOf } from '#reporting/diagnosis/catalogue.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { NODE_RULES, readAlerts } from '../../../support/alert-rules.js';

const read = (path: string): string => readFileSync(join(findPackageRoot(), path), 'utf8');

const alerts = readAlerts(NODE_RULES);
const declarations = Object.values(catalogue);

/** The first three watch faults of every kind. The others watch what no finding declares. */
const GENERAL = [
  'TaaFaultRecurs',
  'TaaFindingStands',
  'TaaNodeImpaired',
  'TaaNotWatched',
  'TaaOrderWaits',
  'TaaPublicEvidenceStale',
];

test('every alert belongs to a declared finding, and every declared alert exists', (t) => {
  const declared = new Set([...GENERAL, ...declarations.flatMap((each) => each.alerts ?? [])]);
  const existing = alerts.map(({ alert }) => alert);
  for (const alert of existing)
    t.true(
      declared.has(alert),
      `Add ${alert} to "alerts" of the finding that it watches, in src/reporting/diagnosis/areas. If there is no such finding, add the alert to GENERAL in this test, and give it a row in docs/reference/findings.md and docs/ja/findings.md`,
    );
  for (const alert of declared)
    t.true(
      existing.includes(alert),
      `Add ${alert} to ${NODE_RULES}, or correct the declaration that names it`,
    );
  t.is(new Set(existing).size, existing.length, `Two alerts of ${NODE_RULES} have one name`);
});

test('a code that an alert selects names that alert, and a code that a general alert leaves out has an alert of its own', (t) => {
  let checked = 0;
  for (const { alert, expr } of alerts)
    for (const [, operator = '', choices = ''] of expr.matchAll(/\b(?:code|reason)(=~|!~|=)"([^"]+)"/g))
      for (const choice of choices.split('|')) {
        checked += 1;
        const matching = declarations.filter(({ code }) => new RegExp(`^${choice}$`).test(code));
        const named = matching.map((each) => each.alerts ?? []);
        const isWatched = (names: readonly string[]): boolean =>
          operator === '!~' ? names.length > 0 : names.includes(alert);
        t.true(
          named.some(isWatched),
          operator === '!~'
            ? `${alert} leaves out ${choice}, so that finding needs "alerts" in src/reporting/diagnosis/areas`
            : `Add ${alert} to "alerts" of the finding ${choice} in src/reporting/diagnosis/areas`,
        );
      }
  t.true(checked > 20);
});

test('a problem that only doctor finds has an alert, because no general alert would see it', (t) => {
  const rules = ['findings', 'clocks', 'tsas']
    .map((name) => read(`src/operations/operator/doctor/${name}.ts`))
    .join();
  const own = Object.entries(catalogue).filter(([name]) => new RegExp(`found\\(\\s*'${name}'`).test(rules));
  t.true(own.length > 15);
  t.deepEqual(
    own.flatMap(([name, { severity, alerts: named }]) =>
      severity === 'problem' && named === undefined ? name : [],
    ),
    // The first is the node's MEMBERSHIP_NOT_POSSIBLE once it lasts. A source that matters ends in holdover or CLOCK_MONITOR_SILENT.
    ['membership', 'sourceUnusable'],
    `Give the new finding an alert in ${NODE_RULES}, and name it in "alerts" in src/reporting/diagnosis/areas`,
  );
});

const anchorOf = (title: string): string =>
  title
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N} -]/gu, '')
    .replaceAll(' ', '-');

/** By anchor, the text up to the next heading. */
const sectionsOf = (page: string): ReadonlyMap<string, string> =>
  new Map(
    read(page)
      .replaceAll(/^```[^]*?^```/gm, '')
      .split(/^#+ /m)
      .map((text) => [anchorOf(text.split('\n')[0] ?? ''), text]),
  );

test('the section of the manual to which an alert leads explains that alert', (t) => {
  for (const { alert, annotations } of alerts) {
    const [page = '', anchor = ''] = annotations?.runbook?.split('#') ?? [];
    t.true(
      sectionsOf(page).get(anchor)?.includes(`\`${alert}\``),
      `The runbook of ${alert} must lead to the section that names it, and #${anchor} does not. After declaring the alert with its finding, run npm run generate`,
    );
  }
});

test('an alert about holdover leads to the step that must be taken before the clocks stop', (t) => {
  const aboutHoldover = alerts.filter(({ alert }) => alert.includes('Holdover'));
  t.is(aboutHoldover.length, 2);
  for (const { annotations } of aboutHoldover) {
    const [page = '', anchor = ''] = annotations?.runbook?.split('#') ?? [];
    t.regex(sectionsOf(page).get(anchor) ?? '', /^1\. .*raise `taaStop`/m);
  }
});

const withoutLinkTargets = (text: string): string => text.replaceAll(/\]\([^)]*\)/g, ']');

for (const [language, reference, folder] of [
  ['en', 'docs/reference/findings.md', 'docs/guides'],
  ['ja', 'docs/ja/findings.md', 'docs/ja'],
] as const)
  test(`${reference} has every finding with its remedy, whose links lead somewhere`, (t) => {
    const rows = withoutLinkTargets(read(reference)).split('\n');
    for (const declared of declarations) {
      const { code, severity, [language]: text } = declared;
      t.true(
        rows.some((row) => row.includes(`\`${code}\``) && row.includes(withoutLinkTargets(text))),
        `${code} has no current row in ${reference}. Run npm run generate`,
      );
      const { title, remedy } = wordingOf(declared);
      t.regex(
        title[language],
        language === 'en' ? /^[A-Z][^`[]+$/ : /^[^`[]*\p{Script=Hiragana}[^`[]*$/u,
        `The first sentence of ${code} is its title, so write it without code and links`,
      );
      t.true(
        severity === 'note' || remedy[language] !== '',
        `Add a remedy to ${code}, after its first sentence`,
      );
      for (const [, page = '', anchor = ''] of text.matchAll(/\]\(([^)#]*)#?([^)]*)\)/g))
        t.true(
          page !== '' && sectionsOf(`${folder}/${page}`).has(anchor),
          `The remedy of ${code} links to ${page}#${anchor}, which ${folder} does not have`,
        );
    }
  });

test('a remedy names a page once, however many of its links lead there', (t) => {
  const { remedy } = wordingOf({
    en: 'A fault. Do [this](recovery.md#one), or [that](recovery.md#two).',
    ja: '異常です。[これ](recovery.md#一)か[あれ](recovery.md#二)を行います。',
  });
  t.deepEqual(remedy, {
    en: 'Do this, or that. See docs/guides/recovery.md.',
    ja: 'これかあれを行います。手順は docs/ja/recovery.md にあります。',
  });
});

test('released codes keep their areas', (t) => {
  const released = {
    tsas: 'SERVICE_LOST SERVICE_LOSS_DISMISSED unreachable withoutLease',
    cluster:
      'member membership criticalSites warning NO_QUORUM CATCHING_UP WORK_STALLED START_BLOCKED MEMBER_SUSPECT NAME_SHARED NODE_REPORT SERVICE_SUSPENDED',
    links: 'link LINK_BROKEN',
    clocks:
      'clock clockState peerDisagrees sourceUnusable holdover standard monitors fewMonitors sharedStandard fewStandards CLOCK_MEMORY LEAP_TABLE_NOT_APPROVED',
    signers: 'logKey SIGNER_UNAVAILABLE SIGNING_FAILED NO_ISSUING_KEY ISSUING_CERTIFICATE_EXPIRED',
    disks:
      'disk spaceUnknown DISK_STALLED FINDINGS_LOST LEDGER_DAMAGED LOG_SUSPECT SCRUB_FAILED SPOOL_FAILED STORAGE_WRITE_FAILED',
    backups: 'backup noBackup BACKUP_KEYS_MISSING',
    versions: 'mixedVersions',
    expiry: 'certificate root EXPIRY_DUE CERTIFICATE_NOT_RENEWED',
    service:
      'notice register criteria doubt index ntp ANCHOR_OVERDUE FAILURE_NOT_RECORDED HISTORY_STALLED PRACTICE_PAGE STOP_NOT_ON_RECORD TSA_TIMEOUT',
  };
  for (const [area, codes] of Object.entries(released))
    for (const code of codes.split(' '))
      t.like(
        declarationOf(code),
        { area, code },
        `${code} is released, so its declaration stays in the area ${area}`,
      );
});
