// Builds the Debian package: program, systemd units, manual pages and shell completion. Maintainer scripts are in deploy/debian, and
// those of the agent in deploy/agent/debian.
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { gzipSync } from 'node:zlib';
import { writeSbom } from './sbom.js';
import { librariesOf, link, packagesOf, run, write } from './tools.js';

export const debTools = { '/usr/bin/dpkg-deb': 'dpkg' };

const completions = {
  bash: (name) => `usr/share/bash-completion/completions/${name}`,
  zsh: (name) => `usr/share/zsh/vendor-completions/_${name}`,
};

const writeCompressed = (path, text) => write(`${path}.gz`, gzipSync(text, { level: 9 }));
const deployed = ({ home }, name) => readFileSync(join(home, 'deploy', name), 'utf8');
/** Runs a packaged program with the packaged Node, and returns its output. */
const ask = ({ root, home }, name, ...args) =>
  run(join(home, 'bin/node'), [join(root, 'usr/bin', name), ...args]);

function addPages(program, pages) {
  for (const { name, section, text } of pages)
    writeCompressed(join(program.root, `usr/share/man/man${section}/${name}.${section}`), text);
}

// The pages are made of compiled code, which exists only after the build.
async function addTaadHelp(program) {
  const { describeProgram } = await import('../../dist/cmd/taactl/description.js');
  const { taad } = await import('../../dist/cmd/taad/help.js');
  const { taactlPages, taadPage } = await import('./manual.js');
  addPages(program, [taadPage(taad, program), ...taactlPages(await describeProgram(), program)]);
  for (const name of ['taad', 'taactl'])
    for (const [shell, path] of Object.entries(completions))
      write(join(program.root, path(name)), ask(program, name, 'completion', shell));
}

async function addAgentHelp(program) {
  const { agent } = await import('../../dist/cmd/taa-agent/help.js');
  const { agentPage } = await import('./manual.js');
  addPages(program, [agentPage(agent, program)]);
}

function addDocuments(program, { Version, Maintainer }) {
  const folder = join(program.root, 'usr/share/doc', program.name);
  link(join(folder, 'docs'), `../../../lib/${program.name}/docs`);
  write(join(folder, 'copyright'), deployed(program, 'debian/copyright'));
  const date = program.date.toUTCString().replace('GMT', '+0000');
  const entry = `  * Release ${program.version} with Node ${program.nodeVersion}.`;
  writeCompressed(
    join(folder, 'changelog'),
    `${program.name} (${Version}) stable; urgency=medium\n\n${entry}\n\n -- ${Maintainer}  ${date}\n`,
  );
}

/** The Debian packages that the binaries need, with the oldest libc6 version that provides all their symbols. */
function dependencies({ binaries }) {
  const minors = binaries.flatMap((binary) => {
    const [, own] = run('ldd', ['-v', binary]).split(/^\t\/.*:$/m);
    return [...own.matchAll(/\(GLIBC_2\.(\d+)/g)].map(([, minor]) => Number(minor));
  });
  const libraries = packagesOf(librariesOf(binaries));
  return [
    'adduser',
    ...libraries.map((name) => (name === 'libc6' ? `libc6 (>= 2.${Math.max(...minors)})` : name)),
  ];
}

function addControl(program, fields) {
  const { root } = program;
  // Node's own listing would follow links.
  const files = run('find', [root, '-type', 'f', '-print0']).split('\0').filter(Boolean).sort();
  const kibibytes = files.reduce((sum, file) => sum + Math.ceil(statSync(file).size / 1024), 0);
  const md5 = (file) => createHash('md5').update(readFileSync(file)).digest('hex');
  const lines = Object.entries({ ...fields, 'Installed-Size': kibibytes }).map(
    (field) => `${field.join(': ')}\n`,
  );
  write(join(root, 'DEBIAN/control'), lines.join('') + deployed(program, 'debian/control'));
  write(
    join(root, 'DEBIAN/md5sums'),
    files.map((file) => `${md5(file)}  ${relative(root, file)}\n`).join(''),
  );
  for (const script of ['preinst', 'postinst', 'prerm', 'postrm'])
    if (existsSync(join(program.home, 'deploy/debian', script)))
      write(join(root, 'DEBIAN', script), deployed(program, `debian/${script}`), 0o755);
}

/** A pre-release keeps npm's - here. GitHub would rename a file with dpkg's ~, and SHA256SUMS would then name a file that is missing. */
export const debFileName = ({ name, version, nodeVersion, architecture }) =>
  `${name}_${version}+node${nodeVersion}_${architecture}.deb`;

/** @returns the name of the package in `destination` */
export async function packDeb(program, destination) {
  const { DEBFULLNAME = 'TAA maintainers', DEBEMAIL = 'taa@example.jp' } = process.env;
  const fields = {
    Package: program.name,
    // The same release with a newer Node is an upgrade. dpkg marks a pre-release with ~ where npm uses -.
    Version: `${program.version.replaceAll('-', '~')}+node${program.nodeVersion}`,
    Architecture: program.architecture,
    Maintainer: `${DEBFULLNAME} <${DEBEMAIL}>`,
    Depends: dependencies(program).join(', '),
  };
  // Debian Policy 10.1: /lib is a link into /usr, and no package may install files through it.
  for (const unit of program.units)
    write(join(program.root, 'usr/lib/systemd/system', unit), deployed(program, unit));
  // postinst fills these folders. A file of the package in /etc would be a conffile, and dpkg stops an upgrade with a question about
  // an edited conffile as soon as the packaged copy changes, if only in a comment.
  for (const folder of ['etc/needrestart/conf.d', ...program.folders])
    mkdirSync(join(program.root, folder), { recursive: true });
  for (const [path, source] of Object.entries(program.files))
    write(join(program.root, path), deployed(program, source));
  if (program.name === 'taad') await addTaadHelp(program);
  else await addAgentHelp(program);
  addDocuments(program, fields);
  write(
    join(program.root, 'usr/share/lintian/overrides', program.name),
    deployed(program, 'debian/lintian-overrides'),
  );
  addControl(program, fields);
  const name = debFileName(program);
  // Ubuntu would choose zstd, which older Debian cannot read. The usual level takes minutes.
  const env = {
    DPKG_DEB_COMPRESSOR_TYPE: 'xz',
    DPKG_DEB_COMPRESSOR_LEVEL: '1',
    ...process.env,
    SOURCE_DATE_EPOCH: String(program.date / 1000),
  };
  run('dpkg-deb', ['--root-owner-group', '--build', program.root, join(destination, name)], { env });
  writeSbom(join(destination, name), program);
  return name;
}
