/** Tests the layout of the dossier for accreditation as Chromium prints it on A4, for a TAA with seven sites and long names. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import test from 'ava';
import { languages } from '#base/language.js';
import { diagramOf } from '#operations/auditor/export/diagram.js';
import { diagramNames } from '#reporting/compliance/core/dossier/configuration.js';
import { dossierHtml } from '#reporting/compliance/core/dossier/index.js';
import { entryKindNames, entryKinds } from '#state-machine/register/kinds.js';
import { startBrowser } from '../../support/browser.js';
import { needs } from '../../support/needs.js';
import { Story } from '../../support/reporting/compliance/story.js';
import { Cluster, genesisOf, memberOf } from '../../support/state-machine/cluster.js';

const sites = ['tokyo', 'osaka', 'fukuoka', 'sendai', 'nagoya', 'kanazawa', 'sapporo-ishikari-data-centre-2'];
const applicant = '一般財団法人全国中小企業電子商取引時刻認証基盤整備推進機構'.repeat(6);

function application(): Story {
  const members = sites.map((site, place) => ({ ...memberOf(`n${place + 1}`, site), kind: 'full' as const }));
  const nodes = members.map(({ id }) => id);
  const cluster = new Cluster({ ...genesisOf(), members, trust: { quorum: 4, distinctSites: 2 } });
  const story = Object.assign(new Story(), { cluster });
  story.passDays(0);
  for (let n = 0; n < 12; n++) cluster.device(`tsa-${n}`);
  for (const kind of entryKindNames.filter((name) => entryKinds[name].each === 'site'))
    for (const site of sites.slice(1)) story.open(kind, { sites: [site] });
  story.drill('drill-stop', 'passed');
  story.drill('drill-restore', 'failed');
  story.report(undefined, nodes);
  story.backUp({}, nodes);
  return story;
}

const hasPdftotext = spawnSync('pdftotext', ['-v']).error === undefined;

/** A4 without the margins, in CSS pixels. */
const PRINTED_WIDTH = Math.floor((175 / 25.4) * 96);

const headings = {
  en: { verdicts: '1. Verdicts', evidence: '2. Evidence for each criterion' },
  ja: { verdicts: '1. 確認結果一覧', evidence: '2. 項目別の証拠' },
} as const;

for (const language of languages)
  (hasPdftotext ? test.serial : needs('pdftotext', test.serial.skip))(
    `the printed dossier has one page of cover, three of verdicts, and evidence at the full width (${language})`,
    async (t) => {
      const table = await application().table();
      const entries = table.scene.facts.entries.map((entry) => ({ entry, title: '', documents: [] }));
      const cover = { applicant, fingerprint: 'ab'.repeat(32), samples: {} };
      const directory = mkdtempSync(join(tmpdir(), 'dossier-'));
      t.teardown(() => rmSync(directory, { recursive: true }));
      writeFileSync(join(directory, 'index.html'), dossierHtml({ table, cover, entries }, language));
      writeFileSync(join(directory, diagramNames[language]), diagramOf(table, language));

      const browser = await startBrowser();
      t.teardown(() => browser.close());
      const page = await browser.newPage({ viewport: { width: PRINTED_WIDTH, height: 1000 } });
      await page.emulateMedia({ media: 'print' });
      await page.goto(pathToFileURL(join(directory, 'index.html')).href);
      t.is(await page.evaluate('document.documentElement.scrollWidth'), PRINTED_WIDTH);
      t.true(
        (await page.evaluate<number>('document.querySelector(".findings").offsetWidth')) >
          0.95 * PRINTED_WIDTH,
      );
      t.true((await page.evaluate<number>('document.querySelector("img").naturalWidth')) > 0);

      const input = await page.pdf({ preferCSSPageSize: true });
      const text = spawnSync('pdftotext', ['-layout', '-', '-'], { input, encoding: 'utf8' }).stdout;
      const pages = text.split('\f').map((one) => one.replaceAll(/\s/g, ''));
      const pageOf = (heading: string): number =>
        pages.findIndex((one) => one.startsWith(heading.replaceAll(' ', ''))) + 1;
      t.is(pageOf(headings[language].verdicts), 2);
      t.is(pageOf(headings[language].evidence), 5);
      t.true(pages.length <= 30, `${pages.length} pages`);
    },
  );
