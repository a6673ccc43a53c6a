/** Tests `taactl check --details` with evidence from a cluster, from an archive and from files. */

import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mock } from 'node:test';
import test, { type ExecutionContext } from 'ava';
import { sha256 } from '#base/crypto.js';
import { DAY, HOUR, MINUTE, NS_PER_MS, taiNs } from '#base/time/types.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { stampedPdf } from '#lab/rfc3161/sample-pdf.js';
import { encodePem } from '#platform/pki/pem.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { ArchivedLog, genesisBeside } from '../../../support/archive/archived-log.js';
import { directoryFor } from '../../../support/directory-for.js';
import { first, proofOf, second } from '../../../support/evidence/anchoring.js';
import { optIn, publishedEvidence } from '../../../support/evidence/coverage.js';
import { LongLog } from '../../../support/evidence/long-log.js';
import { recordedInvoice } from '../../../support/evidence/recorded-invoice.js';
import { taactl } from '../../../support/taactl/run.js';
import { replaced } from '../../../support/verifier/documents/documents.js';
import { bothSides, MovedTsa } from '../../../support/verifier/documents/moved-tsa.js';
import { withAmountChanged, withStamp } from '../../../support/verifier/documents/pdf-updates.js';
import { zipOf } from '../../../support/verifier/documents/zip.js';

/** Evidence grows old by the date of the machine, so each test sets that date. */
function setToday(t: ExecutionContext, now: bigint): void {
  const today = mock.method(Date, 'now', () => Number(now / NS_PER_MS));
  t.teardown(() => today.mock.restore());
}

/** Runs a check with and without the flag. @returns what the flag adds, which must be all that it changes */
async function detailsOf(t: ExecutionContext, ...args: string[]): Promise<string> {
  const plain = await taactl(['check', ...args]);
  const detailed = await taactl(['check', ...args, '--details']);
  t.deepEqual([detailed.code, detailed.err], [plain.code, plain.err]);
  t.is(detailed.out.slice(0, plain.out.length), plain.out);
  return detailed.out.slice(plain.out.length);
}

/** Of each stamp, the answer in its title, and the numbers of the audits before and after it. */
const outlineOf = (details: string): readonly string[] =>
  details
    .split(/^Details of /m)
    .slice(1)
    .map((stamp) => {
      const [, answer] = /UTC: (.*)/.exec(stamp) ?? [];
      const audits = [...stamp.matchAll(/^audit (?:before|after) +Audit (\d+)/gm)].map(
        ([, number]) => number,
      );
      return [answer, ...audits].join(' ');
    });

/** A TSA that publishes its coverage. The contract is stamped between audits 2 and 3. */
async function contractScene(t: ExecutionContext) {
  const log = new LongLog();
  const folder = directoryFor(t);
  const at = (...names: string[]): string => join(folder, ...names);
  mkdirSync(at('in'));
  log.registerUnit();
  optIn(log);
  log.audits(2);
  const stampedAt = log.cluster.now;
  const pdf = (await stampedPdf(log.ask)) ?? new Uint8Array(0);
  const contract = at('in', 'contract.pdf');
  writeFileSync(contract, pdf);
  log.audits(2);
  /** Publishes the coverage, lets a week pass, and serves the log. */
  const weekLater = async () => {
    writeFileSync(at('tsa.evidence'), await publishedEvidence(log));
    log.wait(4n * DAY);
    log.cluster.propose('n1', { kind: 'checkpoint' });
    const node = await log.listen(t, folder);
    setToday(t, log.cluster.now);
    return node;
  };
  return { log, at, pdf, contract, stampedAt, weekLater };
}

test.serial(
  'a week-old stamp shows its audits from a cluster, and the same from its proof file offline',
  async (t) => {
    const { contract, weekLater } = await contractScene(t);
    const { auditor, subscriber, genesis, used } = await weekLater();
    const details = await detailsOf(t, contract, ...auditor);
    t.deepEqual(outlineOf(details), ['Yes, by audits 2 3']);
    t.regex(details, /^doubts +None: /m);
    t.regex(details, /^issuing +Yes: audit 2 permitted/m);
    t.regex(details, /^signer +Yes: .*CN=Example TSA/m);
    t.regex(details, /^genesis +[0-9a-f]{64}$/m);
    t.notRegex(details, /^(why it differs|missing|not checked) /m);
    t.is(await detailsOf(t, contract, ...subscriber), details);

    t.true(
      (await taactl(['check', contract, '--save-proof', '--details', ...auditor])).out.endsWith(details),
    );
    used.calls = 0;
    t.is(await detailsOf(t, contract, ...genesis, '--final'), details);
    t.is(used.calls, 0);
    const japanese = await detailsOf(t, contract, ...genesis, '--language', 'ja');
    t.regex(japanese, /contract\.pdf の詳細、.*（日本時間）のタイムスタンプ：はい（監査による）\n/);
    t.regex(japanese, /^直前の時刻監査 .*時刻監査 2：合格。/m);
    t.notRegex(japanese.replace(/^.*\.pdf/m, ''), /[a-z]+ [a-z]+/);
  },
);

test.serial('a document that does not match gets no details, although its token gets Yes', async (t) => {
  const { at, pdf, weekLater } = await contractScene(t);
  const { auditor } = await weekLater();
  writeFileSync(at('in', 'altered.pdf'), replaced(pdf, '10000 yen', '90000 yen'));
  writeFileSync(at('in', 'changed.pdf'), withAmountChanged(pdf));
  writeFileSync(at('in', 'unstamped.txt'), 'no stamp');
  const details = await detailsOf(t, at('in'), ...auditor);
  t.deepEqual(details.match(/\w+\.(pdf|txt)/g), ['contract.pdf']);
  t.regex(details, /^No details for 3 documents\./m);
  t.is(await detailsOf(t, at('in', 'contract.pdf'), ...auditor, '--since', '2030'), '');
});

test.serial('evidence without single audits says so, and names the proof file', async (t) => {
  const { at, contract, weekLater } = await contractScene(t);
  const { genesis } = await weekLater();
  const byStatement = await detailsOf(t, contract, ...genesis, '--evidence', at('tsa.evidence'));
  t.deepEqual(outlineOf(byStatement), ['Yes, by audits']);
  t.regex(
    byStatement,
    /^audits +.*names no single audits\. Ask .* a new proof file \S+contract\.pdf\.proof/m,
  );
  const without = await detailsOf(t, contract, ...genesis);
  t.deepEqual(outlineOf(without), ['No evidence']);
  t.regex(without, /^audits +.*has no audits for this stamp\. Ask .* proof file \S+contract\.pdf\.proof/m);
});

test.serial('a holder who has the proof file but gives no genesis is told to add the genesis', async (t) => {
  const { contract, weekLater } = await contractScene(t);
  const { auditor, genesis } = await weekLater();
  await taactl(['check', contract, ...auditor, '--save-proof']);
  const forgotten = await detailsOf(t, contract);
  t.deepEqual(outlineOf(forgotten), ['No evidence']);
  t.regex(forgotten, /^audits +Evidence counts only with the TAA's genesis\..* add --genesis\./m);
  t.deepEqual(outlineOf(await detailsOf(t, contract, ...genesis)), ['Yes, by audits 2 3']);
});

test.serial(
  'audits that cannot be fetched change neither the Yes of a statement nor the exit code',
  async (t) => {
    const { contract, weekLater } = await contractScene(t);
    const { auditor, backend } = await weekLater();
    const { records } = backend.history;
    backend.history.records = (query, options) =>
      query.filter.types === undefined
        ? records(query, options)
        : Promise.reject(new RpcError('ROLE_NOT_ALLOWED'));
    const details = await detailsOf(t, contract, ...auditor);
    t.deepEqual(outlineOf(details), ['Yes, by audits']);
    t.regex(details, /^audits +The audits could not be fetched: /m);
  },
);

test.serial(
  'each stamp of a document has its own answer and its own audits, the earliest first',
  async (t) => {
    const { log, pdf, contract, weekLater } = await contractScene(t);
    const twice = await withStamp(pdf, log.ask);
    log.audits(2);
    log.order({ command: 'stopClient', device: log.device, reason: 'clock under repair' });
    log.wait(HOUR);
    writeFileSync(contract, await withStamp(twice, log.ask));
    // This token is found last, and made first.
    const request = encodeTimeStampRequest({ digest: sha256(readFileSync(contract)), nonce: 1n });
    writeFileSync(`${contract}.tsr`, new LongLog().ask(request));
    const details = await detailsOf(t, contract, ...(await weekLater()).auditor);
    t.deepEqual(outlineOf(details), ['No evidence', 'Yes, by audits 2 3', 'Yes, by audits 4 5', 'No 6']);
    t.regex(details, /stamp 4 of 4,[^]*^issuing +No: a stop order stood .*clock under repair/m);
    t.notRegex(details, /taactl cert|bracket/);
  },
);

test.serial('the stamp on a ZIP file has details, also where it answers for a document inside', async (t) => {
  const { log, at, weekLater } = await contractScene(t);
  const zip = zipOf([['invoice.pdf', (await stampedPdf(new LongLog().ask)) ?? new Uint8Array(0)]]);
  writeFileSync(at('all.zip'), zip);
  writeFileSync(at('all.zip.tsr'), log.ask(encodeTimeStampRequest({ digest: sha256(zip), nonce: 1n })));
  log.audits(2);
  const details = await detailsOf(t, at('all.zip'), ...(await weekLater()).auditor);
  t.deepEqual(outlineOf(details), ['Yes, by audits 4 5', 'No evidence', 'Yes, by audits 4 5']);
  t.regex(details, /invoice\.pdf, stamp 1 of 2,[^]*proof file \S+all\.zip\.proof/);
  t.regex(details, /invoice\.pdf, stamp 2 of 2, .*\n\nstamp covers +The ZIP file/);
  t.is(details.match(/^stamp covers/gm)?.length, 1);
});

test.serial('a doubt is shown with the audits that it calls into question', async (t) => {
  const { log, contract, stampedAt, weekLater } = await contractScene(t);
  const period = { since: taiNs(stampedAt - MINUTE), until: taiNs(stampedAt + MINUTE) };
  log.order({ command: 'addDoubt', device: log.device, ...period, reason: 'wrong' });
  const details = await detailsOf(t, contract, ...(await weekLater()).auditor);
  t.deepEqual(outlineOf(details), ['In doubt 2 3']);
  t.regex(details, /^doubt +Record \d+: the TSA's clock was found to be wrong/m);
  t.notRegex(details, /^(clock|issuing|signer) +Yes/m);
});

test.serial('with --confirmed, the details first say why the audits give no Yes', async (t) => {
  const { contract, weekLater } = await contractScene(t);
  const details = await detailsOf(t, contract, ...(await weekLater()).auditor, '--confirmed');
  t.deepEqual(outlineOf(details), ['Not shown 2 3']);
  t.regex(
    details,
    /Not shown\n\nwhy it differs +The check answers "Not shown", although this evidence alone gives "Yes, by audits"\. The stamp is not confirmed, which --confirmed demands\.\n/,
  );
});

test.serial('the details say why a node with an old state gives less than its evidence', async (t) => {
  const { contract, weekLater } = await contractScene(t);
  const { auditor, backend } = await weekLater();
  await taactl(['check', contract, '--save-proof', ...auditor]);
  backend.log.freshness = () => Promise.resolve({ logSize: 1, ageSeconds: 600, isWorthRetrying: false });
  t.regex(
    await detailsOf(t, contract, ...auditor),
    /Provisional\n\nwhy it differs .*alone gives "Yes, by audits"\. The check knows more.*cannot prove that it is current/,
  );
});

test.serial('the details of an old archive say that its doubts are not current', async (t) => {
  const { log, contract } = await contractScene(t);
  await publishedEvidence(log);
  await log.doubtsFile();
  const archive = await new ArchivedLog(log).exported(t);
  setToday(t, log.cluster.now + 30n * DAY);
  const details = await detailsOf(t, contract, '--data-dir', archive, '--genesis', genesisBeside(archive));
  t.regex(details, /UTC: Provisional\n/);
  t.regex(details, /^doubts +This evidence has no current list of doubts/m);
  t.regex(details, /^genesis +[0-9a-f]{64}$/m);
  t.notRegex(details, /^missing /m);
});

test.serial(
  'with --tsa-roots, the details show the outside date, or first say that it is lacking',
  async (t) => {
    const folder = directoryFor(t);
    const { scene, genuine, genesis } = await recordedInvoice(folder, undefined, 11, true, 'confirmed');
    writeFileSync(`${genuine}.proof`, await proofOf(scene));
    setToday(t, scene.tsa.cluster.now);
    const under = (root: Uint8Array): Promise<string> => {
      const roots = join(folder, 'roots.pem');
      writeFileSync(roots, encodePem('CERTIFICATE', root));
      return detailsOf(t, genuine, '--genesis', genesis, '--confirmed', '--tsa-roots', roots);
    };
    const dated = await under(first.root);
    t.regex(
      dated,
      /UTC: Yes\n\nTSA [^]*^audit before[^]*^outside date +The token was on record by .*"First"/m,
    );
    t.regex(
      await under(second.root),
      /Not shown\n\nwhy it differs .*alone gives "Yes"\. No service under the given roots .*--tsa-roots demands\.\n[^]*^audit before/m,
    );
  },
);

test.serial('each TAA in the proof has its details, first the TAA that decided', async (t) => {
  const tsa = new MovedTsa().join('old', 'ordinary').join('new', 'ordinary').audits('old', 'new');
  tsa.order('new', 'stopClient').audits('old').stamp('stopped').audits('old');
  await tsa.order('new', 'releaseClient').audits('old', 'new').settle();
  const folder = directoryFor(t);
  mkdirSync(join(folder, 'in'));
  for (const [name, bytes] of Object.entries({ ...tsa.documents(), ...(await tsa.proofs()) }))
    writeFileSync(join(folder, 'in', name), bytes);
  for (const side of bothSides) writeFileSync(join(folder, side), tsa.geneses[side]);
  setToday(t, tsa.now);
  const geneses = bothSides.flatMap((side) => ['--genesis', join(folder, side)]);
  const details = tsa.withSides(await detailsOf(t, join(folder, 'in'), ...geneses));
  const [, title = '', deciding = '', other = ''] = `\n${details}`.split('\n\n');
  t.regex(title, /: No$/);
  t.regex(deciding, new RegExp(`^TAA +NEW\nTSA [^]*\nissuing +No: [^]*${tsa.fingerprint('new')}$`));
  t.regex(
    other,
    /^TAA +OLD\nwhy it differs .*"Yes, by audits"\. The evidence of the TAA NEW decides.*stop order/,
  );
  t.regex(other, new RegExp(`\nissuing +Yes: [^]*${tsa.fingerprint('old')}\n$`));
});

test.serial(
  '--details goes with no output for programs, reaches the report, and leaves the CSV file as it is',
  async (t) => {
    const { at, contract, weekLater } = await contractScene(t);
    const { auditor } = await weekLater();
    for (const format of [['-o', 'json'], ['-o', 'yaml'], ['--csv']]) {
      const refused = await taactl(['check', contract, '--details', ...format, ...auditor]);
      t.like(refused, { code: 2, out: '' });
      t.true(refused.err.includes(`give --details or ${format.join(' ')}, not both`));
    }
    const filesOf = async (...flags: string[]) => {
      await taactl([
        'check',
        contract,
        '--report',
        at('a.html'),
        '--csv-file',
        at('a.csv'),
        ...auditor,
        ...flags,
      ]);
      return [readFileSync(at('a.html'), 'utf8'), readFileSync(at('a.csv'), 'utf8')];
    };
    const [plainReport = '', plainCsv] = await filesOf();
    const [report = '', csv] = await filesOf('--details');
    t.is(csv, plainCsv);
    t.regex(report, /Details of .*contract\.pdf.*Audit 2.*Audit 3/);
    t.notRegex(plainReport, /Details of/);
  },
);

test.serial('the name of a file cannot steer the terminal through the details', async (t) => {
  const { at, contract } = await contractScene(t);
  renameSync(contract, at('in', 'a\u001b[2J\nsigner.pdf'));
  const details = await detailsOf(t, at('in'));
  t.false(details.includes('\u001b'));
  t.notRegex(details, /^signer/m);
});

test.serial(
  'the commands for tokens and certificates send a stamped PDF and its proof to check --details',
  async (t) => {
    const { contract, weekLater } = await contractScene(t);
    const { auditor, genesis } = await weekLater();
    await taactl(['check', contract, '--save-proof', ...auditor]);
    const proof = `${contract}.proof`;
    for (const args of [
      ['get', '--token', contract, ...auditor],
      ['verify', contract, ...genesis],
      ['verify', proof, ...genesis],
      ['verify', proof, '--token', contract, ...genesis],
      ['show', contract],
    ]) {
      const { code, out, err } = await taactl(['cert', ...args]);
      t.not(code, 0);
      t.regex(out + err, /taactl check (DOCUMENT )?--details/, args.join(' '));
    }
  },
);
