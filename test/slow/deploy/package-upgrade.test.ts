/**
 * Tests that dpkg upgrades both Debian packages without asking a question, so that an upgrade needs no terminal. The old packages are stubs
 * without programs. They contain only their release's conffiles and maintainer scripts, which determine what dpkg asks.
 */

import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { folderOfNode } from '../../support/cluster/builds/node-binary.js';
import { OwnRoot } from '../../support/cluster/own-root.js';
import { RELEASES, type Release } from '../../support/cluster/builds/released-program.js';
import { directoryFor } from '../../support/directory-for.js';
import { needs } from '../../support/needs.js';
import { rocksdbPackOptions } from '../../support/node/store/harness.js';

interface Product {
  readonly name: string;
  readonly flags: readonly string[];
  readonly deploy: string;
  /** The source of each file, below `deploy`. */
  readonly configuration: Readonly<Record<string, string>>;
}

const products: readonly Product[] = [
  {
    name: 'taad',
    flags: rocksdbPackOptions,
    deploy: 'deploy',
    configuration: { '/etc/needrestart/conf.d/taad.conf': 'debian/needrestart.conf' },
  },
  {
    name: 'taa-agent',
    flags: ['--agent'],
    deploy: 'deploy/agent',
    configuration: {
      '/etc/needrestart/conf.d/taa-agent.conf': 'debian/needrestart.conf',
      '/etc/taa-agent/agent.yaml': 'agent.yaml',
    },
  },
];

const run = (program: string, ...args: readonly string[]): string =>
  execFileSync(program, args, {
    cwd: findPackageRoot(),
    encoding: 'utf8',
    stdio: 'pipe',
    env: { ...process.env, DPKG_DEB_COMPRESSOR_TYPE: 'none' },
  });

function earlierPackage({ name, deploy, configuration }: Product, release: Release, folder: string): string {
  const root = join(folder, release);
  const released = (path: string): string => run('git', 'show', `${release}:${deploy}/${path}`);
  const write = (path: string, text: string, mode = 0o644): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode });
  };
  write(
    'DEBIAN/control',
    `Package: ${name}\nVersion: 0\nArchitecture: all\nMaintainer: TAA\n${released('debian/control')}`,
  );
  write('DEBIAN/conffiles', `${Object.keys(configuration).join('\n')}\n`);
  for (const script of ['postinst', 'prerm', 'postrm'])
    write(`DEBIAN/${script}`, released(`debian/${script}`), 0o755);
  for (const [path, source] of Object.entries(configuration)) write(path, released(source));
  run('dpkg-deb', '--build', root);
  return `${root}.deb`;
}

const canInstall = process.getuid?.() === 0 && ['/usr/bin/dpkg', '/usr/sbin/adduser'].every(existsSync);

for (const product of products)
  (canInstall ? test.serial : needs('root, dpkg and adduser', test.serial.skip))(
    `${product.name} is upgraded from 0.6.0 and 0.7.0 without a question, and keeps an edited configuration`,
    async (t) => {
      t.timeout(900_000);
      const { name, flags, configuration } = product;
      const folder = directoryFor(t);
      const files = Object.keys(configuration);
      const node = folderOfNode(folder, process.execPath);
      const current = join(
        folder,
        run(process.execPath, 'scripts/pack-release.js', '--deb', '--node', node, ...flags, folder).trim(),
      );
      const machine = await OwnRoot.make(join(directoryFor(t), 'machine'), folder);
      t.teardown(() => machine.end());
      machine.run('rm -rf /etc/dpkg/dpkg.cfg.d/* /var/lib/man-db/auto-update /run/systemd/system');
      const install = (file: string): string => machine.run('dpkg --install "$1"', file);
      const purge = (): string =>
        machine.run('dpkg --purge "$1"; for file in "${@:2}"; do test ! -e "$file"; done', name, ...files);
      const compareWithSupplied = (paths: readonly string[]): void => {
        for (const path of paths)
          machine.run('cmp "$@"', path, `/usr/lib/${name}/deploy/${configuration[path]}`);
      };

      install(current);
      compareWithSupplied(files);
      purge();
      for (const release of [RELEASES[10], RELEASES[11]]) {
        const earlier = earlierPackage(product, release, folder);
        install(earlier);
        const edited = machine.run('sed -i "1i # edited" "$@"; cat "$@"', ...files);
        t.notRegex(install(current), /warning/);
        t.is(machine.run('cat "$@"', ...files), edited);
        install(earlier);
        t.is(machine.run('cat "$@"', ...files), edited, 'going back keeps it too');
        purge();

        // An untouched list of the services that needrestart must spare is brought up to date.
        install(earlier);
        install(current);
        compareWithSupplied(files.filter((path) => path.includes('needrestart')));
        purge();
      }
      if (name !== 'taa-agent') return;

      const warning = /^problem CHRONY_SLEW: the agent will stay closed after its next start/m;
      machine.run('mkdir -p /etc/chrony; echo "makestep 1 3" >/etc/chrony/chrony.conf');
      t.notRegex(install(current), warning, 'a first installation is followed by the guide');
      t.regex(install(current), warning);
      machine.run('echo "maxslewrate 500" >>/etc/chrony/chrony.conf');
      t.notRegex(install(current), /problem|taa-agent: /);
    },
  );
