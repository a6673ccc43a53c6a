// What the agent consists of, however it is packed: its program joined into a few files, without dependencies or native code.
import { chmodSync, copyFileSync, cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundle, bundledComponents, copyGuides, notices } from './bundle.js';
import { checkout } from './release.js';
import { write } from './tools.js';

const guides = {
  'guides/tsa/agent.md': 'agent.md',
  'ja/tsa/agent.md': 'agent.ja.md',
  'guides/tsa/joining.md': 'joining.md',
  'ja/tsa/joining.md': 'joining.ja.md',
  'guides/tsa/agent-pairs.md': 'agent-pairs.md',
  'ja/tsa/agent-pairs.md': 'agent-pairs.ja.md',
  'guides/tsa/agent-without-gate.md': 'agent-without-gate.md',
  'ja/tsa/agent-without-gate.md': 'agent-without-gate.ja.md',
  'guides/tsa/plain-clock.md': 'plain-clock.md',
  'ja/tsa/plain-clock.md': 'plain-clock.ja.md',
  'guides/recording.md': 'recording.md',
  'ja/recording.md': 'recording.ja.md',
  'reference/agent.md': 'agent-reference.md',
  'ja/tsa/agent-reference.md': 'agent-reference.ja.md',
  'reference/agent-checks.md': 'agent-checks.md',
  'reference/agent-metrics.md': 'agent-metrics.md',
  'reference/token-log.md': 'token-log.md',
  'reference/error-reasons.md': 'error-reasons.md',
};

/** Writes the package into `folder`. @returns its package.json, with the `components` of its SBOM */
export async function writeAgent(folder) {
  const { version, license, engines } = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8'));
  const manifest = {
    name: 'taa-agent',
    version,
    description:
      'Has the clock of any TSA audited by a Time Assessment Authority, and stops the TSA when it must not issue',
    license,
    private: true,
    type: 'module',
    engines,
    bin: { 'taa-agent': 'taa-agent.js' },
  };
  write(join(folder, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
  // All in one folder, so that the threads are found beside the file that starts them, as in src/agent.
  const sources = await bundle({
    entryPoints: [
      'dist/cmd/taa-agent.js',
      'dist/src/agent/gate-worker.js',
      'dist/src/agent/outputs-worker.js',
    ],
    outdir: folder,
    entryNames: '[name]',
    format: 'esm',
    splitting: true,
    banner: {
      js: `import { createRequire as requireFrom } from 'node:module';\nconst require = requireFrom(import.meta.url);`,
    },
  });
  chmodSync(join(folder, 'taa-agent.js'), 0o755);
  write(join(folder, 'THIRD-PARTY-NOTICES.txt'), notices(sources));
  copyFileSync(join(checkout, 'LICENSE'), join(folder, 'LICENSE'));
  copyFileSync(join(import.meta.dirname, 'agent.md'), join(folder, 'README.md'));
  cpSync(join(checkout, 'deploy', 'agent'), join(folder, 'deploy'), { recursive: true });
  copyGuides(folder, guides);
  return { ...manifest, components: bundledComponents(sources) };
}
