/** Tests the commands that people run without a cluster, such as `taactl check`. These tests also run on Windows and macOS. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { stampedPdf } from '#lab/rfc3161/sample-pdf.js';
import { taactl } from '../support/taactl/run.js';
import { coveredTsa } from '../support/evidence/covered-tsa.js';
import { replaced, requestFor } from '../support/verifier/documents/documents.js';
import { asPowerShellWrites, Desktop, isWindows, TAACTL, typed } from './support/desktop.js';

test.serial('the programs run on the system that the tests mean', async (t) => {
  const { output } = await new Desktop(t).run('--print', 'process.platform');
  t.is(output.trim(), isWindows ? 'win32' : process.platform);
});

test.serial('check takes wildcards and Japanese names, and writes its CSV, report and proofs', async (t) => {
  const desktop = new Desktop(t);
  const { ask } = await coveredTsa(desktop.folder);
  const pdf = (await stampedPdf(ask)) ?? new Uint8Array();
  const text = Buffer.from('10000 yen');
  desktop.write('請求書/四月.pdf', pdf);
  desktop.write('請求書/五月.PDF', pdf);
  desktop.write('請求書/明細.txt', text);
  desktop.write('請求書/明細.txt.tsr', ask(requestFor(text)));
  desktop.write('請求書/昨年/改ざん.pdf', replaced(pdf, '10000', '90000'));
  const evidence = '--evidence tsa.evidence --genesis genesis';
  const check = (line: string) => desktop.run(TAACTL, 'check', ...line.split(' '));
  // The evidence has a fixed date. Once it is a week old, its Yes is a Provisional that is overdue.
  const assertAllGood = ({ code, output }: Awaited<ReturnType<typeof check>>, count: number): void => {
    t.regex(output, new RegExp(`^${count} documents?: ${count} (Yes|Provisional)\\.`, 'm'));
    t.is(code, output.includes(`${count} Yes.`) ? 0 : 6, output);
  };

  const files = '--csv-file 結果.csv --report 報告.html --save-proof';
  assertAllGood(await check(`${typed('請求書', '*.pdf')} ${evidence} ${files}`), 2);
  const written = (name: string): string => readFileSync(join(desktop.folder, name), 'utf8');
  t.regex(written('結果.csv'), /^\ufeff.*請求書.四月\.pdf,/s);
  t.regex(written('報告.html'), /五月\.PDF/);
  assertAllGood(await check(`${typed('請求書', '四月.pdf')} --genesis genesis`), 1);

  const { code, output } = await check(`請求書 ${evidence}`);
  t.regex(output, /^4 documents: 3 (Yes|Provisional); 1 Altered\./m);
  t.is(code, 4);
});

test.serial('a root CA and an administrator make their keys, and use them to found a cluster', async (t) => {
  t.timeout(600_000);
  const desktop = new Desktop(t);
  desktop.write('ca.pass', asPowerShellWrites('正しい 馬 の 電池 と ホチキス の 針'));
  await desktop.taactl('ca init --out ca --name root --passphrase-file ca.pass');
  await desktop.taactl('person request --name yamada --directory yamada --out requests');
  // Nodes make their requests on their own machines.
  for (const [i, site] of ['tokyo', 'osaka', 'fukuoka'].entries()) {
    const directory = join(desktop.folder, site);
    await taactl([
      'node',
      'request',
      '--name',
      site,
      '--address',
      `127.0.0.${i + 1}`,
      '--directory',
      directory,
    ]);
    desktop.write(`requests/${site}.csr`, readFileSync(join(directory, `${site}.csr`)));
  }
  const authority = '--authority ca --authority-passphrase-file ca.pass';
  desktop.write('policy.yaml', asPowerShellWrites('approvals: { permits: 1 }'));
  const made = await desktop.taactl(
    `ca enrol requests --cluster taa.example.jp ${authority} --one-root --policy policy.yaml --out answers`,
  );
  const hash = /^genesisHash +(\w+)/m.exec(made)?.[1] ?? '';
  await desktop.taactl(`person enrol answers --genesis-hash ${hash} --directory yamada`);
  await desktop.taactl(
    `ca renew ${typed('yamada', 'y*.crt')} ${authority} --genesis ${typed('yamada', 'genesis')} --out renewed`,
  );
  t.regex(readdirSync(join(desktop.folder, 'renewed')).join(), /yamada/);

  // The nodes do not run, so the command gets as far as opening the key and calling them.
  const { code, output } = await desktop.run(TAACTL, 'status', '--config', typed('yamada', 'config.yaml'));
  t.is(code, 3, output);
});
