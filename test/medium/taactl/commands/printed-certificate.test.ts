/** Tests `taactl cert verify --pdf`: the contents of the PDF certificate, and that the PDF's attachments prove those contents. */

import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { durNs, taiNs } from '#base/time/types.js';
import { verifyCertificateBundle } from '#evidence/certificate/bundle.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { printCertificate } from '#operations/auditor/printed-certificate.js';
import { certificatePage } from '#reporting/certificates/page.js';
import { pdfOf } from '#reporting/reports/rendering/pdf.js';
import { directoryFor } from '../../../support/directory-for.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { signGenesis } from '../../../support/evidence/genesis-fixture.js';
import { audited, bracketOf, SINCE, thefts } from '../../../support/evidence/stories/answer-stories.js';
import {
  byToken,
  cluster,
  make,
  trust,
  type Story,
} from '../../../support/evidence/stories/certificate-stories.js';
import { testWith } from '../../../support/test-with.js';
import {
  pagesOf,
  saveAttachments,
  testWithPoppler,
} from '../../../support/reporting/printed-certificates.js';
import { S } from '../../../support/state-machine/cluster.js';
import { isOneSentence } from '../../../support/taactl/run.js';
import { taactlOnFirstDay as taactl } from '../../../support/today.js';
import { Reader } from '../../../support/verifier/interfaces.js';
import { askCertificate } from '../../../support/evidence/asking.js';

type Files = Readonly<Record<string, Uint8Array>>;

/** A folder with these files, in which `audit.receipt` is printed under `genesis`. */
function deskWith(t: ExecutionContext, files: Files) {
  const directory = directoryFor(t, 'taa-printed-');
  const path = (name: string): string => join(directory, name);
  for (const [name, bytes] of Object.entries(files)) writeFileSync(path(name), bytes);
  const verify = (file: string, flags: readonly string[], environment = {}) =>
    taactl(['cert', 'verify', path(file), '--genesis', path('genesis'), ...flags], environment);
  let printed = 0;
  const print = async (flags: readonly string[] = [], environment = {}) => {
    const file = path(`sheet-${++printed}.pdf`);
    const ran = await verify('audit.receipt', ['--pdf', file, ...flags], environment);
    const pdf = readFileSync(file);
    const pages = pagesOf(pdf);
    return { ...ran, file, pdf, pages, text: pages.join('\n') };
  };
  return { path, verify, print };
}

/** The certificate of the statement fixture, issued by a TAA that is no laboratory. */
function productionFiles(story: Story = {}) {
  const genesis = { ...cluster.genesis, lab: false };
  const statement = {
    source: { oid: null, name: 'UTC(NICT)' },
    policy: { oid: '2.999.7.1', version: 3 },
    ...story.statement,
  };
  const { receipt } = make({ ...story, statement });
  return { genesis: signGenesis(genesis, cluster.admin), 'audit.receipt': receipt };
}

const filesOf = async (tsa: AuditedDevice) => ({
  genesis: tsa.genesisFile,
  'audit.receipt': await receiptFromLog(tsa.log(), tsa.device, 1),
  'audit.doubts': await tsa.doubtsFile(),
});

function addDoubt(tsa: AuditedDevice, seconds: bigint): void {
  const until = taiNs(SINCE + seconds * S);
  tsa.order({ command: 'addDoubt', node: 'n1', since: SINCE, until, reason: 'found' });
}

/** Verifies the PDF with the command that its sheet states. */
async function followSheet(
  { file, text }: { readonly file: string; readonly text: string },
  genesis: Uint8Array,
) {
  const [, command = ''] = /taactl (cert verify FILE.*)$/m.exec(text) ?? [];
  const blanks: Readonly<Record<string, string>> = {
    'FILE.pdf': file,
    FINGERPRINT: hexOf(verifyGenesis(genesis, nodeVerifier).hash),
  };
  const args = command.split(' ').map((word) => blanks[word] ?? word);
  return (await taactl([...args, '-o', 'json'])).json();
}

const companies = ['--issuer', '例示時刻配信株式会社', '--subscriber-name', '株式会社見本スタンプ'];

testWithPoppler(
  'a printed certificate states the parties, the three signed intervals and the terms',
  async (t) => {
    const files = productionFiles();
    const fingerprint = hexOf(verifyGenesis(files.genesis, nodeVerifier).hash);
    const { print } = deskWith(t, files);
    const intervals = [
      'TSA − TAA -2.100000 +1.100000 +4.300000',
      'TAA − UTC(NICT) -1.100000 0.000000 +1.100000',
      'TSA − UTC(NICT) -3.200000 +1.100000 +5.400000',
    ];
    const expected = {
      en: [
        'Audit Certificate 時刻差証明書（時刻監査証）',
        'Audited by (TAA) 例示時刻配信株式会社* (taa.test, clock tokyo / n1)',
        'Subscriber 株式会社見本スタンプ* (s-01c2)',
        'Audited clock (TSA) d-7f3a',
        'Time-stamping unit CN=TSU01,O=例株式会社,C=JP',
        'Time of the audit 2026-11-18 11:07:30.000000001 UTC (audit 17 of this TSA)',
        '* Unproved: whoever printed this sheet typed this name.',
        'Passed. The whole interval of TSA − UTC(NICT) must lie within ±500 ms.',
        'Validity from 2026-11-18 11:07:30 UTC to at most 2026-11-19 11:07:30 UTC',
        'The certificate can still be verified after this period.',
        'TAA policy OID 2.999.7.1',
        'Log signed by tokyo / n1, osaka / n2 (33 records)',
        `The TAA's fingerprint ${fingerprint}`,
        'The files attached to this PDF are the evidence, and this sheet is not.',
      ],
      ja: [
        '時刻差証明書（時刻監査証）',
        '株式会社見本スタンプ※ 御中',
        '※ 未証明：本書の作成時に入力された名称です。',
        '時刻監査の日時 2026-11-18 20:07:30.000000001（日本時間）',
        '合格（TSA − UTC(NICT) の区間全体が ±500 ms の範囲内にあること）',
        '2026-11-18 20:07:30（日本時間）～最長 2026-11-19 20:07:30（日本時間）',
        '有効期間の満了後も検証できます。',
        '運用規程 OID 2.999.7.1',
        `TAA の識別値 ${fingerprint}`,
        '本書面そのものは証拠ではありません',
      ],
    };
    const unspaced = (text: string): string => text.replaceAll(' ', '');
    for (const [language, lines] of Object.entries(expected)) {
      const { code, pages, text } = await print([...companies, '--language', language]);
      // Without a doubts file the answer is overdue, and the sheet is printed all the same.
      t.deepEqual([code, pages.length], [6, 1]);
      const absent = [...lines, ...intervals].filter((line) => !unspaced(text).includes(unspaced(line)));
      t.deepEqual(absent, [], text);
      t.notRegex(text, /laboratory|実験環境/i);
    }
  },
);

testWithPoppler(
  'the attachments of a printed certificate verify with the command on the sheet',
  async (t) => {
    const files = await filesOf(audited(new AuditedDevice()));
    const { print } = deskWith(t, files);
    const sheet = await print(['-o', 'json']);
    const { pdf, statement } = sheet.json();
    t.is(pdf, sheet.file);
    t.regex(sheet.text, /^The clock passed the audit\.$/m);
    t.regex(sheet.text, /^Doubts None: as known on 2026-12-25 00:08:06 UTC/m);
    t.notRegex(sheet.text, /Unproved/);
    const { folder, names } = saveAttachments(sheet.file);
    t.regex(names.join(' '), /^cert-(\d+)\.doubts cert-\1\.genesis cert-\1\.p7m cert-\1\.receipt$/);
    t.deepEqual(
      names.filter((name) => !name.endsWith('.p7m')).map((name) => hexOf(readFileSync(join(folder, name)))),
      [files['audit.doubts'], files.genesis, files['audit.receipt']].map(hexOf),
    );
    t.like(await followSheet(sheet, files.genesis), { verified: true, answer: 'yes', statement });
    t.deepEqual((await print()).pdf, sheet.pdf, 'the same evidence gives the same file');
  },
);

testWithPoppler(
  'a laboratory, a missing or old doubts file and a doubt each open the printed certificate',
  async (t) => {
    const tsa = new AuditedDevice();
    const old = await tsa.doubtsFile();
    const { genesis, 'audit.receipt': receipt } = await filesOf(audited(tsa));
    thefts.deviceKey(tsa);
    const stolen = await tsa.doubtsFile();
    const cases = [
      [{}, 6, /^Provisional: .* no doubts file was checked\.$/m, /^暫定：.*疑義ファイルがなく/m],
      [{ 'audit.doubts': old }, 0, /^Provisional: .* may lack a doubt\.$/m, /^暫定：.*確定していません/m],
      [{ 'audit.doubts': stolen }, 6, /^In doubt: do not rely[^]*reported stolen/m, /^疑義あり：[^]*盗難/m],
    ] as const;
    for (const [doubts, code, english, japanese] of cases) {
      const { print } = deskWith(t, { genesis, 'audit.receipt': receipt, ...doubts });
      const en = await print();
      const ja = await print(['--language', 'ja']);
      t.deepEqual([en.code, en.pages.length, ja.pages.length], [code, 1, 1]);
      t.regex(en.text, english);
      t.regex(ja.text, japanese);
      t.regex(en.text, /^Laboratory: this certificate proves no traceability/m);
      t.regex(ja.text, /^実験環境：/m);
      t.notRegex(en.text, /The clock passed the audit|− UTC\(NICT\)/);
    }
  },
);

testWithPoppler(
  'the box of the verdict limits the certificate to one measurement, and dates the doubts file',
  async (t) => {
    const files = await filesOf(audited(new AuditedDevice()));
    const { genesis, 'audit.receipt': receipt } = files;
    const limits = {
      en: [
        'The clock passed',
        'proves one measurement',
        'A later failed audit or stop ends the validity',
        'does not show such events',
      ],
      ja: ['合格', '1回の測定の結果', '不合格や停止があると有効期間は終了', 'その有無は記載されません'],
    };
    const cases = [
      [files, 'en', 'The doubts file is of 2026-12-25 00:08:06 UTC'],
      [files, 'ja', '疑義ファイルは 2026-12-25 09:08:06（日本時間）時点'],
      [{ genesis, 'audit.receipt': receipt }, 'en', 'No doubts file is attached'],
      [{ genesis, 'audit.receipt': receipt }, 'ja', '疑義ファイルは添付されていません'],
    ] as const;
    const unspaced = (text: string): string => text.replace(/\s/g, '').toLowerCase();
    for (const [given, language, doubtsFile] of cases) {
      const { text } = await deskWith(t, given).print(['--language', language]);
      const [aboveRows = ''] = text.split(/^Audited by|^時刻配信事業者/m);
      const absent = [...limits[language], doubtsFile].filter(
        (words) => !unspaced(aboveRows).includes(unspaced(words)),
      );
      t.deepEqual(absent, [], text);
      t.notRegex(unspaced(text), /faultyclock|報告されていません/, 'a failed audit may have followed');
    }
  },
);

testWith('qpdf', 'pdfdetach')('each attachment states the MD5 of its bytes as its checksum', async (t) => {
  const { file } = await deskWith(t, productionFiles()).print();
  const { folder, names } = saveAttachments(file);
  const listing = execFileSync('qpdf', ['--list-attachments', '--verbose', file], { encoding: 'utf8' });
  const stated = [...listing.matchAll(/checksum: (\w+)/g)].map(([, checksum]) => checksum);
  const actual = names.map((name) =>
    createHash('md5')
      .update(readFileSync(join(folder, name)))
      .digest('hex'),
  );
  t.is(actual.length, 3);
  t.deepEqual(stated.toSorted(), actual.toSorted());
});

testWithPoppler(
  'many doubts continue on a second page, and the newer doubts file replaces the older as an attachment',
  async (t) => {
    const tsa = audited(new AuditedDevice());
    const files = await filesOf(tsa);
    for (let i = 0n; i < 12n; i++) addDoubt(tsa, 3_600n + i);
    const { print } = deskWith(t, { ...files, 'audit.new.doubts': await tsa.doubtsFile() });
    const sheet = await print();
    t.is(sheet.text.match(/^Doubts Record \d+:/gm)?.length, 12);
    t.deepEqual(
      sheet.pages.map((page) => /LABORATORY Page (\d) of 2/.exec(page)?.[1]),
      ['1', '2'],
    );
    const { names } = saveAttachments(sheet.file);
    t.is(names.filter((name) => name.endsWith('.doubts')).length, 1);
    t.like(await followSheet(sheet, files.genesis), { answer: 'inDoubt' });
  },
);

testWithPoppler(
  'a certificate with doubts of last month is provisional on the sheet, as in the terminal',
  async (t) => {
    const tsa = audited(new AuditedDevice());
    const reader = new Reader(
      tsa.genesisFile,
      new Date(Number(tsa.cluster.now / 1_000_000n) + 30 * 86_400_000),
    );
    const files = {
      'a.receipt': await receiptFromLog(tsa.log(), tsa.device, 1),
      'a.doubts': await tsa.doubtsFile(),
    };
    const pdf = join(directoryFor(t), 'a.pdf');
    const { out } = await reader.taactl(files, [
      'cert',
      'verify',
      'a.receipt',
      '--pdf',
      pdf,
      '--language',
      'en',
    ]);
    t.regex(out, /^Provisional/);
    t.regex(execFileSync('pdftotext', [pdf, '-'], { encoding: 'utf8' }), /Provisional: the clock passed/);
  },
);

testWithPoppler('a printed certificate warns of doubts files that contradict each other', async (t) => {
  const tsa = audited(new AuditedDevice());
  const rewriteLog = tsa.backup();
  addDoubt(tsa, 3_600n);
  const earlier = await tsa.doubtsFile();
  rewriteLog();
  for (let i = 0; i < 5; i++) {
    tsa.wait(60n * S);
    tsa.audit();
  }
  const { text } = await deskWith(t, { ...(await filesOf(tsa)), 'audit.new.doubts': earlier }).print();
  t.regex(text, /^Warning: the doubts files of the TAA contradict each other\.\s+In doubt:/m);
});

testWithPoppler('a printed certificate names an audit by token, an outage and a recovery', async (t) => {
  const ofToken = await deskWith(t, productionFiles(byToken)).print();
  t.regex(ofToken.text, /^Method By 8 RFC 3161 tokens .* without interlock/m);

  const tsa = new AuditedDevice();
  tsa.outage = { age: durNs(3_600n * S) };
  tsa.audit();
  tsa.recover(600n * S);
  const { text } = await deskWith(t, await filesOf(tsa)).print();
  t.regex(text, /^Reference outage silent for 1 h/m);
  t.regex(text, /^Recovery Before this, most nodes were lost/m);
  t.regex(text, /^Log signed by tokyo \/ n1, osaka \/ n4 /m);
});

testWithPoppler('long names, seven sites, a laboratory and an audit by token fit on one page', async (t) => {
  const audit = verifyCertificateBundle(null, make(byToken).receipt, trust, nodeVerifier);
  const judged = audit.ok ? askCertificate(audit, [], trust, nodeVerifier) : audit;
  if (!judged.ok) throw new Error(judged.message);
  const name = '一般財団法人例示高精度標準時刻配信・時刻監査サービス推進機構 タイムビジネス基盤事業本部';
  const sites = ['sapporo', 'sendai', 'tokyo', 'nagoya', 'osaka', 'hiroshima', 'fukuoka'];
  const facts = {
    judged,
    names: { taa: name, subscriber: name, tsa: 'tsa-production-1', origin: 'register' },
    fingerprint: '0'.repeat(64),
    isLaboratory: true,
    signers: sites.map((site) => ({ site, node: `${site}-node-1` })),
  } as const;
  for (const language of ['en', 'ja'] as const) {
    const [first = '', ...further] = pagesOf(await pdfOf(certificatePage(facts, language), 0));
    t.deepEqual(further, []);
    t.true(first.includes(facts.fingerprint) && first.includes('--genesis-hash FINGERPRINT'), first);
  }
});

testWithPoppler(
  'a typed name stays one marked line, and a character that the font lacks is reported',
  async (t) => {
    const { print } = deskWith(t, productionFiles());
    const { text, err } = await print(['--issuer', 'One\nTwo\u202e', '--subscriber-name', '𠮷田']);
    t.regex(text, /^Audited by \(TAA\) One Two\*/m);
    t.regex(text, /\[U\+20BB7\]田\*[^]*font of this PDF lacks/);
    t.regex(err, /U\+20BB7/);
  },
);

testWithPoppler('TAACTL_LANGUAGE changes the terminal, and not the printed certificate', async (t) => {
  const { print } = deskWith(t, productionFiles());
  const { out, pdf } = await print([], { TAACTL_LANGUAGE: 'ja' });
  t.regex(out, /^暫定：/);
  t.deepEqual(pdf, (await print()).pdf);
});

test.serial('evidence that does not verify is never printed', async (t) => {
  const tsa = audited(new AuditedDevice());
  const files = await filesOf(tsa);
  const stranger = await filesOf(audited(new AuditedDevice()));
  const { path, verify } = deskWith(t, {
    ...files,
    'alone.p7m': make().certificate,
    'foreign.receipt': stranger['audit.receipt'],
    'mixed.receipt': files['audit.receipt'],
    'mixed.doubts': stranger['audit.doubts'],
  });
  for (const file of ['alone.p7m', 'foreign.receipt', 'mixed.receipt']) {
    const { code, err } = await verify(file, ['--pdf', path('sheet.pdf')]);
    t.deepEqual([code, existsSync(path('sheet.pdf'))], [4, false], file);
    t.regex(err, /sheet\.pdf is not written/);
  }
  const evidence = { genesis: files.genesis, receipt: stranger['audit.receipt'], doubts: [] };
  const names = { taa: null, subscriber: null, tsa: null, origin: 'typed' } as const;
  await t.throwsAsync(printCertificate({ ...evidence, present: 'justFetched' }, names, 'en'), {
    code: 'PROOF_INVALID',
  });
});

test.serial('a mistake around --pdf is a usage error, and no file is written or replaced', async (t) => {
  const tsa = audited(new AuditedDevice());
  const kept = Buffer.from('%PDF-1.3\n');
  const files = { ...(await filesOf(tsa)), 'case.bracket': await bracketOf(tsa), 'kept.pdf': kept };
  const { path, verify } = deskWith(t, files);
  const pdf = ['--pdf', path('sheet.pdf')];
  const mistakes = [
    ['audit.receipt', ['--pdf', path('kept.pdf')], /kept\.pdf exists/],
    ['audit.receipt', ['--pdf', path('nowhere/sheet.pdf')], /cannot be written/],
    ['audit.receipt', ['--issuer', 'A'], /give --pdf FILE/],
    ['audit.receipt', [...pdf, '--issuer', 'あ'.repeat(201)], /at most 200 characters/],
    ['audit.receipt', [...pdf, '--at', '2026-12-23T00:06:26Z'], /prints one certificate/],
    ['case.bracket', pdf, /prints one certificate/],
    ['audit.doubts', pdf, /prints one certificate/],
  ] as const;
  for (const [file, flags, message] of mistakes) {
    const { code, err } = await verify(file, flags);
    t.is(code, 2, err);
    t.regex(err, message);
    t.true(isOneSentence(err), err);
  }
  t.false(existsSync(path('sheet.pdf')));
  t.deepEqual(readFileSync(path('kept.pdf')), kept);
});
