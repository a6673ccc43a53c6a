/** Plants a violation of each rule on imports, purity and packed code in an empty project, and runs the linter with this project's configuration. */

import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, posix } from 'node:path';
import test from 'ava';

const root = process.cwd();
const SEAL = 'test/fixtures/state-machine-code-seal.json';

/** The text of each file. */
const planted = new Map<string, string>();
let found: readonly { readonly filename: string; readonly code: string }[] | undefined;

function lint(): NonNullable<typeof found> {
  const project = mkdtempSync(join(tmpdir(), 'taa-lint-'));
  for (const path of ['.oxlintrc.json', 'package.json', 'scripts/lint', SEAL])
    cpSync(join(root, path), join(project, path), { recursive: true });
  for (const [file, code] of planted) {
    mkdirSync(dirname(join(project, file)), { recursive: true });
    writeFileSync(join(project, file), code);
  }
  const linter = [join(root, 'node_modules/oxlint/bin/oxlint'), '--format=json'];
  const { stdout } = spawnSync(process.execPath, linter, { cwd: project, encoding: 'utf8' });
  rmSync(project, { recursive: true });
  return (JSON.parse(stdout) as { diagnostics: NonNullable<typeof found> }).diagnostics;
}

/** Declares a test that this file, with this text, breaks the rule. With null, it must break none. */
function plant(file: string, code: string, rule: string | null): void {
  planted.set(file, code);
  test(`${file} breaks ${rule ?? 'no rule'} with: ${code.slice(0, 70)}`, (t) => {
    const broken = (found ??= lint()).filter(({ filename }) => filename === file).map((each) => each.code);
    if (rule === null) t.deepEqual(broken, []);
    else t.true(broken.includes(rule), broken.join());
  });
}

/** Another name in the same folder, so that each case has a file to itself. */
const beside = (file: string): string => file.replace(/(?<!^cmd\/\w+)\.ts$/, `-${planted.size}.ts`);

/** Both spellings of an import of `target`, which is a path below `src`. */
const spellings = (file: string, target: string): string[] => [
  `#${target}`,
  posix.relative(posix.dirname(file), `src/${target}`).replace(/^(?!\.)/, './'),
];

const forbiddenImports: readonly (readonly [file: string, target: string])[] = [
  ['src/raft/types.ts', 'clock/core/reading.js'],
  ['src/raft/types.ts', 'state-machine/api.js'],
  ['src/audit/types.ts', 'raft/types.js'],
  ['src/state-machine/model.ts', 'raft/driver-api.js'],
  ['src/state-machine/model.ts', 'verifier/documents/check.js'],
  ['src/state-machine/model.ts', 'verifier/index.js'],
  ['src/evidence/genesis.ts', 'verifier/documents/check.js'],
  ['src/sdk/index.ts', 'platform/pki/ca.js'],
  ['src/base/time/types.ts', 'base/crypto.js'],
  ['src/base/cbor.ts', 'evidence/genesis.js'],
  ['src/clock/nts/link.ts', 'raft/driver-api.js'],
  ['src/node/core/node.ts', 'node/store/index.js'],
  ['src/rpc/backend.ts', 'node/core/node-api.js'],
  ['src/operations/cluster-client/connection.ts', 'operations/operator/issuing.js'],
  ['src/agent/agent.ts', 'node/runtime/serve.js'],
  ['cmd/shared/output/table.ts', 'raft/driver-api.js'],
  ['cmd/shared/outcome.ts', 'node/runtime/serve.js'],
  ['cmd/taa-agent/run.ts', 'node/runtime/serve.js'],
];

for (const [file, target] of forbiddenImports)
  for (const path of spellings(file, target)) plant(beside(file), `import '${path}';`, 'taa(boundaries)');

for (const [file, code] of [
  ['src/sdk/index.ts', "import type { Raft } from '#raft/driver-api.js'; export type R = Raft;"],
  ['src/sdk/index.ts', "export type { Raft } from '#raft/driver-api.js';"],
  ['src/sdk/index.ts', "export type R = import('#raft/driver-api.js').Raft;"],
  ['src/sdk/index.ts', "export const later = () => import('#node/runtime/serve.js');"],
  ['src/sdk/index.ts', "export * from '../../src/platform/pki/ca.js';"],
  ['src/console/server.ts', "export { print } from '../../cmd/taactl/cli/settings.js';"],
  ['cmd/taad.ts', "export { command } from './taactl/cli/options.js';"],
  ['cmd/shared/options.ts', "export { command } from '../taactl/cli/options.js';"],
] as const)
  plant(beside(file), code, 'taa(boundaries)');

for (const [file, right, wrong] of [
  ['src/sdk/index.ts', '#evidence/genesis.js', '../evidence/genesis.js'],
  ['src/node/runtime/serve.ts', '../core/node.js', '#node/core/node.js'],
  ['src/console/view/page.ts', '../../base/safe-text.js', '#base/safe-text.js'],
  ['cmd/taad/run.ts', '#base/cbor.js', '../../src/base/cbor.js'],
  ['test/quick/cbor.ts', '#base/cbor.js', '../../src/base/cbor.js'],
] as const) {
  plant(beside(file), `import '${right}';`, null);
  plant(beside(file), `import '${wrong}';`, 'taa(subpath-imports)');
}

const pureFile = 'src/clock/core/reading.ts';
for (const path of ['node:crypto', 'node-forge', ...spellings(pureFile, 'platform/files/atomic-file.js')])
  plant(beside(pureFile), `export { any } from '${path}';`, 'eslint(no-restricted-imports)');

const pureFolders = [
  ...['base', 'base/time', 'raft', 'evidence', 'audit', 'clock/core', 'state-machine/register'],
  ...['verifier/documents', 'sdk/core', 'agent/core', 'node/core'],
  ...['history', 'notices', 'diagnosis', 'practice', 'reports/core', 'compliance/core'].map(
    (name) => `reporting/${name}`,
  ),
];
for (const folder of pureFolders)
  plant(`src/${folder}/timer.ts`, 'setTimeout(() => undefined, 1);', 'eslint(no-restricted-globals)');

plant('src/base/first.ts', "export { third } from './second.js'; export type First = 1;", 'import(no-cycle)');
plant('src/base/second.ts', "export { third } from './third.js';", 'import(no-cycle)');
plant('src/base/third.ts', "import './first.js'; export const third = 3;", 'import(no-cycle)');
plant('src/base/typed.ts', "export type { Value } from './valued.js'; export const one = 1;", null);
plant('src/base/valued.ts', "export { one } from './typed.js'; export type Value = 1;", null);

for (const rule of ['src/evidence/moment/rule.ts', 'src/verifier/documents/rule.ts'])
  for (const path of spellings(rule, 'evidence/messages/render.js'))
    plant(beside(rule), `export { asClauses } from '${path}';`, 'taa(no-sentences)');
plant('src/evidence/messages/words.ts', "export { asClauses } from './render.js';", null);

for (const [file, path] of [
  ['verifier/documents/matching/judged.ts', '../judging.js'],
  ['verifier/documents/matching/concluded.ts', '../result.js'],
  ['verifier/documents/concluding/judged.ts', '../validity/certificate-gatherer.js'],
  ['evidence/moment/answered.ts', '../answer/outcome.js'],
  ['evidence/answer/decide/worded.ts', '../../reasons/reason.js'],
  ['evidence/answer/decide/fetching.ts', '../../proof/pool.js'],
] as const)
  plant(`src/${file}`, `export { step } from '${path}';`, 'taa(steps-of-check)');

const impurities: readonly (readonly [code: string, rule: string])[] = [
  ['export const at = Date.now();', 'eslint(no-restricted-properties)'],
  ['export const x = Math.random();', 'eslint(no-restricted-properties)'],
  ['export const at = new Date();', 'taa(pure-syntax)'],
  ['export const at = Date();', 'taa(pure-syntax)'],
  ['setTimeout(() => undefined, 1);', 'eslint(no-restricted-globals)'],
  ['setImmediate(() => undefined);', 'eslint(no-restricted-globals)'],
  ['queueMicrotask(() => undefined);', 'eslint(no-restricted-globals)'],
  ['export const pid = process.pid;', 'eslint(no-restricted-globals)'],
  ['export const t0 = performance.now();', 'eslint(no-restricted-globals)'],
  ['export const b = Buffer.alloc(1);', 'eslint(no-restricted-globals)'],
  ["console.log('x');", 'eslint(no-restricted-globals)'],
  ["export const m = import('./other.js');", 'taa(pure-syntax)'],
  ['export const f = async () => { await Promise.resolve(); };', 'taa(pure-syntax)'],
];

for (const [code, rule] of impurities) plant(beside('src/state-machine/model.ts'), code, rule);

plant('src/base/crypto.ts', "export { createHash } from 'node:crypto';", null);
plant(
  'src/node/runtime/clock.ts',
  "export { one } from '#base/typed.js'; export const at = Date.now();",
  null,
);
plant(
  'src/lab/asking.ts',
  "export const asked = fetch('http://127.0.0.1');",
  'eslint(no-restricted-globals)',
);
plant('test/quick/late.test.ts', 'export const x = await Promise.resolve(1);', 'taa(no-top-level-await)');
plant(
  'test/support/late.ts',
  'if (process.argv.length > 2) await Promise.resolve(1);',
  'taa(no-top-level-await)',
);
plant('test/quick/early.test.ts', 'export const f = async () => await Promise.resolve(1);', null);

const packings: readonly (readonly [code: string, rule: string | null])[] = [
  ['export const [a, b] = [1, 2];', 'taa(no-packed-declaration)'],
  ['export const [a, b] = [1, 2] as const;', 'taa(no-packed-declaration)'],
  ['for (let [a, b] = [1, 9]; a < b; a++) b--;', 'taa(no-packed-declaration)'],
  ['export const [a, b] = [1, 2].map(String);', null],
  ['export const [a, b] = [...new Set([1, 2])];', null],
  ['export let a = 1; export let b = 2; [a, b] = [b, a];', null],
  ['export const row = { ...{ a: 1 }, b: 2 };', 'taa(no-spread-literal)'],
  ['export const row = (on: boolean) => ({ ...(on ? { a: 1 } : {}), b: 2 });', null],
];

for (const [code, rule] of packings) plant(beside('bench/packed.ts'), code, rule);

// A sealed file.
plant('src/audit/tiles.ts', 'export const [a, b] = [{ ...{ c: 1 } }, 2];', null);

const generated = "export type { Client } from '#platform/wire/gen/taa/v1/Client.js';";
plant('cmd/taactl/generated.ts', generated, 'taa(no-generated-types)');
plant('src/console/generated.ts', generated, 'taa(no-generated-types)');
plant('src/operations/operator/generated.ts', generated, 'taa(no-generated-types)');
plant('src/operations/cluster-client/generated.ts', generated, null);

const byRole = [
  "export const f = (c) => c.call(c.isOfSubscriber ? 'ListReports' : 'GetPolicy');",
  'export async function f(c, g) { if (!c.isOfSubscriber) await g(); }',
  'export const f = async ({ isOfSubscriber }, g) => isOfSubscriber && (await g());',
];
for (const code of byRole) plant(beside('src/console/role.ts'), code, 'taa(no-call-by-role)');
plant('src/console/advice.ts', "export const f = (c) => (c.isOfSubscriber ? 'ask' : 'run');", null);
