/** Tests that, under a real older Node.js, each program and library says which version it needs, instead of failing on newer syntax or halfway. */

import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { OLDEST_NODE } from '#base/node-version/oldest.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { nodeBinary } from '../../support/cluster/builds/node-binary.js';
import { directoryFor } from '../../support/directory-for.js';

const root = findPackageRoot();
const packed = directoryFor({ teardown: (remove) => test.after.always(() => remove()) });
const modules = join(packed, 'node_modules');

test.before(() => {
  execFileSync(process.execPath, [join(root, 'scripts', 'pack-sdk.js'), packed]);
  execFileSync(process.execPath, [join(root, 'scripts', 'pack-release.js'), '--agent', packed]);
  for (const name of ['taa-sdk', 'taa-agent']) {
    const tarball = readdirSync(packed).find((file) => file.startsWith(name) && file.endsWith('.tgz'));
    mkdirSync(join(modules, name), { recursive: true });
    execFileSync('tar', [
      '-xf',
      join(packed, tarball ?? ''),
      '--strip-components=1',
      '-C',
      join(modules, name),
    ]);
  }
});

const programs = [
  { subject: 'This project', command: ['scripts/start.js'] },
  { subject: 'This project', command: ['scripts/test.js'] },
  { subject: 'taad', command: ['dist/cmd/taad.js', 'lab', '--once'] },
  { subject: 'taactl', command: ['dist/cmd/taactl.js', 'status'] },
  { subject: 'taa-agent', command: ['dist/cmd/taa-agent.js', '--config', 'agent.yaml'] },
  { subject: 'taa-agent', command: [join(modules, 'taa-agent', 'taa-agent.js'), '--version'] },
];
const libraries = [
  { name: 'taa/sdk', cwd: root },
  { name: 'taa/verify', cwd: root },
  { name: 'taa-sdk', cwd: packed },
  { name: 'taa-sdk/verify', cwd: packed },
];

function run(major: number, cwd: string, args: readonly string[]) {
  return spawnSync(nodeBinary(major), args, { cwd, encoding: 'utf8', timeout: 120_000 });
}

function sentence(subject: string, major: number): string {
  const running = run(major, root, ['--print', 'process.versions.node']).stdout.trim();
  return `${subject} needs Node.js ${OLDEST_NODE} or newer, and this is Node.js ${running}.\n`;
}

// Debian 12 has Node 18.
for (const major of [18, 20, 24])
  test(`under Node ${major}, each program prints one sentence`, (t) => {
    for (const { subject, command } of programs)
      t.like(
        run(major, root, command),
        { status: 1, stdout: '', stderr: sentence(subject, major) },
        command[0],
      );
  });

for (const major of [20, 24])
  test(`under Node ${major}, each library throws one sentence, for import and for require`, (t) => {
    for (const { name, cwd } of libraries)
      for (const load of [`await import('${name}')`, `require('${name}')`]) {
        const program = `(async () => ${load})().catch((error) => console.log(error.message))`;
        t.is(run(major, cwd, ['--eval', program]).stdout, sentence('The TAA library', major), load);
      }
  });
