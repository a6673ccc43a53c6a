/** Tests that a laboratory publishes the evidence of its TSA, and that the laboratory's sample document can be checked with that evidence. */

import { appendFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { LabControls } from '#lab/controls.js';
import { LAB_POLICY, Laboratory } from '#lab/laboratory.js';
import { SAMPLE_PDF } from '#lab/rfc3161/sample-pdf.js';
import { startBrowser } from '../../../support/browser.js';
import { commandLine, connection } from '../../../support/cluster/command-line.js';
import { until } from '../../../support/cluster/until.js';
import { taactl } from '../../../support/taactl/run.js';
import { fixture } from '../../../support/evidence/fixtures.js';
import {
  appendRevision,
  withAmountChanged,
  withValidationData,
} from '../../../support/verifier/documents/pdf-updates.js';

const TIMEOUT_MS = 300_000;
const directory = mkdtempSync(join(tmpdir(), 'taa-coverage-'));
const site = join(directory, 'site');
const sample = join(directory, SAMPLE_PDF);
let lab: Laboratory;

const run = (...words: readonly string[]) => commandLine(lab.cluster)(...words);

test.before(async (t) => {
  t.timeout(TIMEOUT_MS);
  lab = await Laboratory.prepare(join(directory, 'lab'), () => undefined, LAB_POLICY);
  await lab.startNodes();
  await lab.startTsas();
  await lab.site.start();
  await lab.stampSample(AbortSignal.timeout(TIMEOUT_MS));
  writeFileSync(sample, await (await fetch(`${lab.site.url}${SAMPLE_PDF}`)).text());
});

test.after.always(async () => {
  await (lab as Laboratory | undefined)?.close();
  rmSync(directory, { recursive: true, force: true });
});

test.serial(
  'the lever skips the days until the nodes have recorded statements, which an auditor derives again',
  async (t) => {
    t.timeout(2 * TIMEOUT_MS);
    t.like((await run('coverage', 'publish', '--out', site, '-o', 'json')).json(), {
      published: [{ name: 'tsa-honest', days: 0 }],
    });
    const controls = new LabControls(lab, () => undefined);
    t.teardown(() => controls.close());
    await until('the lever', async () => (await controls.use('skip-days')) === null);
    await until('the statements', () => controls.stories[0]?.ending !== 'watching');
    t.is(controls.stories[0]?.ending, 'goesOn', JSON.stringify(controls.stories));
    t.regex(await (await fetch(lab.site.url)).text(), /data-evidence=/);
    for (const words of [
      ['coverage', 'publish', '--out', site],
      ['coverage', 'verify'],
      ['audit', 'verify'],
    ]) {
      const { code, out, err } = await run(...words);
      t.is(code, 0, out + err);
    }
    const checked = await taactl([
      'check',
      sample,
      '--evidence',
      join(site, 'tsa-honest.evidence'),
      '--genesis',
      lab.cluster.files.genesisFile,
    ]);
    t.regex(checked.out, /on record since[^]*1 Yes/, checked.err);
    t.regex(readFileSync(join(site, 'metrics.txt'), 'utf8'), /_seconds \d{10}\n.*\n\w+_overdue_devices 0\n$/);
    rmSync(join(site, 'metrics.txt'));
    const foreign = await taactl([
      'coverage',
      'publish',
      '--out',
      site,
      '--genesis',
      fixture('formats/coverage/genesis.cbor'),
      ...connection(lab.cluster.files.administrator, lab.cluster.ports),
    ]);
    t.regex(foreign.err, /does not verify with this genesis/);
    t.false(readdirSync(site).includes('metrics.txt'));
  },
);

test.serial('a publisher that is not registered is told that its certificate is not renewed', async (t) => {
  const { files, ports } = lab.cluster;
  const publish = ['coverage', 'publish', '--out', site];
  const { code, err } = await taactl([
    ...publish,
    '--genesis',
    files.genesisFile,
    ...connection(files.enrol('auditor', 'publisher'), ports),
  ]);
  t.is(code, 0);
  t.regex(err, /publisher is not registered/);
  t.notRegex((await run(...publish)).err, /is not registered/);
});

test.serial(
  'the page of the laboratory compares revisions, and finds the record of its sample',
  async (t) => {
    t.timeout(TIMEOUT_MS);
    const browser = await startBrowser();
    t.teardown(() => browser.close());
    const page = await browser.newPage({ locale: 'en-GB' });
    page.setDefaultTimeout(TIMEOUT_MS);
    await page.goto(lab.site.url);
    const extended = appendRevision(
      withValidationData(readFileSync(sample)),
      { 20: '(unused)' },
      { format: 'objectStream' },
    );
    const files = Object.entries({ 'extended.pdf': extended, 'edited.pdf': withAmountChanged(extended) });
    await page
      .getByLabel('Choose files')
      .setInputFiles(files.map(([name, buffer]) => ({ name, mimeType: 'application/pdf', buffer })));
    await page.getByRole('button', { name: /lists/ }).click();
    await page
      .getByText(/on record since.*later additions: validation data/)
      .first()
      .waitFor();
    t.regex(await page.locator('tr', { hasText: 'extended.pdf' }).first().innerText(), /Unchanged/);
    t.regex(
      await page.locator('tr', { hasText: 'edited.pdf' }).first().innerText(),
      /Changed after the stamp/,
    );
  },
);

test.serial('the laboratory serves its published page as a file, until that is outdated', async (t) => {
  t.timeout(TIMEOUT_MS);
  const served = async (): Promise<string> => (await fetch(lab.site.url)).text();
  const mark = '<!-- as published -->';
  appendFileSync((await lab.site.publish())?.page ?? '', mark);
  t.true((await served()).endsWith(mark));
  lab.site.outdate();
  await until('a new page', async () => (await served()).trimEnd().endsWith('</html>'));
});

test.serial('opting out removes the files, and opting in says what becomes public', async (t) => {
  t.timeout(TIMEOUT_MS);
  t.is((await run('coverage', 'disable', 'tsa-honest', '--reason', 'test')).code, 0);
  t.regex((await run('coverage', 'publish', '--out', site)).out, /No TSA has opted in/);
  t.deepEqual(readdirSync(site), ['check.html', 'evidence.index', 'genesis']);
  t.regex(
    (await run('coverage', 'enable', 'tsa-honest', '--reason', 'test', '--dry-run')).out,
    /every gap.*all its doubts/s,
  );
});
