/** Runs the programs of examples/ and of the guide to `taa/verify` as their instructions say, in an empty project with the packed libraries. */

import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';
import { bytesOf } from '#base/bytes.js';
import { HOUR } from '#base/time/types.js';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { formatEnrolment } from '#platform/files/enrolment-file.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { encodePem } from '#platform/pki/pem.js';
import { enrol } from '#sdk/index.js';
import { blocksOf, guideText } from '../../sites/support/guides.js';
import { npmEnvironment } from '../../support/cluster/builds/npm-environment.js';
import { anchor, first as outsideService } from '../../support/evidence/anchoring.js';
import { publishedEvidence } from '../../support/evidence/coverage.js';
import { genesisFixture, signGenesis } from '../../support/evidence/genesis-fixture.js';
import { startCluster } from '../../support/sdk/real-cluster.js';
import { MemoryFolder } from '../../support/verifier/entry/memory-folder.js';
import { StampingTsa } from '../../support/verifier/entry/stamping-tsa.js';

const run = promisify(execFile);
const root = findPackageRoot();
const folder = mkdtempSync(join(tmpdir(), 'taa examples 例 '));
test.after.always(() => rmSync(folder, { recursive: true, force: true }));

const compiler = join(root, 'node_modules', 'typescript-7', 'bin', 'tsc');
const strictForNode = ['--strict', '--module', 'nodenext', '--target', 'es2022'];
const nodeTypes = ['--types', 'node', '--typeRoots', join(root, 'node_modules', '@types')];

/** A project that has installed one package, and has copied the examples as their README says. */
class Project {
  readonly path: string;
  readonly #package: string;

  constructor(name: 'taa' | 'taa-sdk') {
    this.#package = name;
    this.path = join(folder, name);
  }

  async install(tarball: string): Promise<void> {
    mkdirSync(this.path);
    this.write('package.json', '{ "name": "mine", "private": true }');
    await this.type(`npm install --no-audit --no-fund "${tarball}"`);
    await this.type(this.command('cp -r'));
  }

  get readme(): string {
    return readFileSync(join(this.path, 'node_modules', this.#package, 'examples', 'README.md'), 'utf8');
  }

  command(words: string): string {
    const found = blocksOf(this.readme).find((block) => block.includes(words));
    if (found === undefined) throw new Error(`the README has no command with "${words}"`);
    return found;
  }

  async type(line: string): Promise<string> {
    const env = { ...npmEnvironment, npm_config_offline: 'true' };
    return (await run('sh', ['-c', line], { cwd: this.path, env })).stdout;
  }

  write(name: string, contents: Uint8Array | string): void {
    writeFileSync(join(this.path, name), contents, { mode: 0o600 });
  }

  /** @returns what the compiler objects to */
  async compile(...words: readonly string[]): Promise<string> {
    const compiling = run(process.execPath, [compiler, ...strictForNode, ...nodeTypes, ...words], {
      cwd: this.path,
    });
    return (await compiling.catch((error: unknown) => error as { stdout: string })).stdout;
  }
}

const withSdk = new Project('taa-sdk');
const withTaa = new Project('taa');
const tarballOf = (pattern: RegExp): string =>
  join(folder, readdirSync(folder).find((name) => pattern.test(name)) ?? '');
const RELEASE = /^taa-\d.*\.tgz$/;

test.before(async (t) => {
  t.timeout(900_000);
  for (const script of ['pack-sdk.js', 'pack-release.js'])
    await run(process.execPath, [join(root, 'scripts', script), folder]);
  await withSdk.install(tarballOf(/^taa-sdk-.*\.tgz$/));
  await withTaa.install(tarballOf(RELEASE));
});

for (const [name, project] of Object.entries({ 'taa-sdk': withSdk, taa: withTaa })) {
  test.serial(`the intake of ${name} prints what its README shows, and its test passes`, async (t) => {
    t.is(await project.type(project.command('intake/main.mjs')), blocksOf(project.readme, 'text')[0] ?? '');
    const stdout = blocksOf(project.readme, 'text')[1];
    t.like(await t.throwsAsync(project.type(project.command('--nightly'))), { code: 4, stdout });
    const reported = { code: 6, stdout: blocksOf(project.readme, 'text')[2] };
    t.like(await t.throwsAsync(project.type(project.command('--quarter'))), reported);
    t.regex(readFileSync(join(project.path, '2026-10.html'), 'utf8'), /疑義あり：.doubted\.txt/);
    t.regex(await project.type(project.command('intake.test.mjs')), / pass 11$/m);
  });

  test.serial(
    `the TSA of ${name} rejects a request before its first audit, and grants the next`,
    async (t) => {
      const { cluster, options } = await startCluster(t, ['n1', 'n2']);
      const directory = join(project.path, 'my-tsa');
      mkdirSync(directory, { mode: 0o700 });
      project.write('my-tsa/tsa.key', options.tls.key);
      const { endpoints, tls } = options;
      project.write(
        'answer',
        formatEnrolment({ certificate: tls.cert, genesis: cluster.genesis, endpoints }),
      );
      enrol({ directory, file: join(project.path, 'answer') });
      const lines = (await project.type(project.command('tsa/main.mjs'))).trim().split('\n');
      t.like(
        lines.map((line): unknown => JSON.parse(line)),
        [{ status: 'timeNotAvailable', code: 'NOT_CONFIRMED' }, { status: 'granted' }],
      );
    },
  );
}

test.serial('the examples agree with the types of the packed SDK', async (t) => {
  const programs = readdirSync(join(withSdk.path, 'examples'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.mjs'))
    .map((name) => join('examples', name));
  t.is(programs.length, 9);
  t.is(await withSdk.compile('--noEmit', '--allowJs', '--checkJs', ...programs), '');
});

const isAboutFolder = (code: string): boolean => code.includes('checkFiles');

/** The log of the test has a fixed date, which the program gets as its present. */
function runGuideProgram(code: string, tsa: StampingTsa, address: string): Promise<string> {
  const clock = `import { mock } from 'node:test'; mock.timers.enable({ apis: ['Date'], now: ${tsa.now.getTime()} });`;
  withSdk.write('clock.mjs', clock);
  withSdk.write('check.mts', code.replace('ADDRESS', address).replace('FINGERPRINT', tsa.fingerprint));
  return withSdk.type('node --import ./clock.mjs check.mts');
}

test.serial(
  'fifteen lines check a folder for a quarter with both demands, and write the report in Japanese',
  async (t) => {
    const tsa = new StampingTsa({ isRecording: true });
    mkdirSync(join(withSdk.path, 'invoices', 'december'), { recursive: true });
    withSdk.write('invoices/december/請求書.pdf', await tsa.stampPdf());
    withSdk.write('outside-root.pem', encodePem('CERTIFICATE', outsideService.root));
    await anchor(tsa.tsa, 2n * HOUR);
    const evidence = await publishedEvidence(tsa.tsa);
    const site = new MemoryFolder(tsa.genesis).publish({ tsa: evidence }, await tsa.hourlyList());
    const code = blocksOf(guideText('audit/other-verifiers.md'), 'ts').find(isAboutFolder) ?? '';
    t.true(code.trim().split('\n').length <= 15);
    t.is(await runGuideProgram(code, tsa, await site.serve(t)), 'invoices/december/請求書.pdf yes none\n');
    t.is(await withSdk.compile('--noEmit', 'check.mts'), '');
    t.regex(
      readFileSync(join(withSdk.path, 'report.html'), 'utf8'),
      /時刻を確認できました.*2026-10-01 00:00:00（日本時間）から.*確認済みのタイムスタンプを要求.*外部による日付の証明を要求.*請求書\.pdf/s,
    );
  },
);

test.serial(
  'with an address and a fingerprint, ten lines get a recorded token its Yes without a proof file',
  async (t) => {
    const tsa = new StampingTsa({ isRecording: true });
    withSdk.write('invoice.pdf', await tsa.stampPdf());
    const evidence = await publishedEvidence(tsa.tsa);
    const site = new MemoryFolder(tsa.genesis).publish({ tsa: evidence }, await tsa.hourlyList());
    const address = await site.serve(t);
    const [english = [], japanese = []] = ['audit/other-verifiers.md', '../ja/audit/other-verifiers.md'].map(
      (guide) =>
        blocksOf(guideText(guide), 'ts').map((code) =>
          code.replaceAll(/ \/\/ .*/g, '').replace('reason.ja', 'reason.en'),
        ),
    );
    t.deepEqual(japanese, english);
    const [first = ''] = english;
    t.true(first.trim().split('\n').length <= 10);
    const check = (code: string) => runGuideProgram(code, tsa, address);
    t.regex(await check(first), /^yes none .*on record/);

    tsa.tsa.audit();
    withSdk.write('genesis', tsa.genesis);
    withSdk.write('roots.pem', encodePem('CERTIFICATE', outsideService.root));
    withSdk.write('invoice.pdf.proof', await tsa.proof());
    withSdk.write('audit.receipt', await receiptFromLog(tsa.tsa.log(), tsa.device, 1));
    withSdk.write('audit.doubts', await tsa.tsa.doubtsFile());
    t.regex(
      await check(english.filter((code) => !isAboutFolder(code)).join('')),
      /^yes none .*\nyes\nyes none 2026-12-23T\S+Z\n$/,
    );
    t.is(await withSdk.compile('--noEmit', 'check.mts'), '');
    withSdk.write('invoice.pdf', bytesOf('another invoice'));
    t.regex(await check(first), /^\w+ askSender /);
    const other = genesisFixture();
    site.files.set('genesis', signGenesis(other.genesis, other.admin));
    await t.throwsAsync(check(first), { message: /TrustError.*OTHER_GENESIS/s });
  },
);

test.serial('the test of the TSA passes against a laboratory, and leaves no files', async (t) => {
  t.timeout(900_000);
  cpSync(tarballOf(RELEASE), join(withSdk.path, 'taa-VERSION.tgz'));
  await withSdk.type(withSdk.command('npm install'));
  const before = readdirSync(withSdk.path);
  t.regex(await withSdk.type(withSdk.command('tsa.test.mjs')), / pass 1$/m);
  t.deepEqual(readdirSync(withSdk.path), before);
});
