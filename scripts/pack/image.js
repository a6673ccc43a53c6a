// Builds the container image without a daemon or a base image, from the program and the few Debian files that it loads. The archive is an
// OCI image layout, plus the manifest.json that older Docker versions read.
import { createHash } from 'node:crypto';
import {
  chmodSync,
  createReadStream,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
} from 'node:fs';
import { join } from 'node:path';
import { systemComponents, writeSbom } from './sbom.js';
import { CannotPack, librariesOf, packagesOf, run, write } from './tools.js';

export const imageTools = { '/usr/bin/tini': 'tini', '/usr/bin/prlimit': 'util-linux' };

/** A numeric user id, so that Kubernetes can verify that it is not root. */
const ACCOUNT = 65532;
const PACKAGE_LIST = 'var/lib/dpkg/status.d';
const COMMON_LICENCES = '/usr/share/common-licenses';
const dataOf = ({ name }) => `var/lib/${name}`;

const entrypointOf = ({ name }) => [
  // The first process of a container cannot be killed from inside, and a node whose disk has failed ends by killing itself.
  ...['/usr/bin/tini', '--'],
  // A core file would hold the decrypted private keys, and a pod cannot set this limit.
  ...['/usr/bin/prlimit', '--core=0', '--'],
  `/usr/bin/${name}`,
];

/** Copies the copyright file of a Debian package, and the licence texts to which that file only points, such as the GPL. */
function copyLicences(root, name) {
  const copyright = `/usr/share/doc/${name}/copyright`;
  const text = readFileSync(copyright, 'utf8');
  const common = readdirSync(COMMON_LICENCES).map((licence) => join(COMMON_LICENCES, licence));
  for (const file of [copyright, ...common.filter((path) => text.includes(path))])
    write(join(root, file), readFileSync(file));
}

/** Writes the system files of the image, without the program, to `root`. */
function layOutSystem(root, program) {
  // Before glibc 2.34, name resolution loads libraries that ldd does not list.
  const [, minor] = /^glibc 2\.(\d+)/.exec(run('getconf', ['GNU_LIBC_VERSION'])) ?? [];
  if (!(Number(minor) >= 34))
    throw new CannotPack('an image needs Debian 12, Ubuntu 22.04 or later to be made');
  const tools = Object.keys(imageTools);
  const files = [...tools, ...librariesOf([...tools, ...program.binaries])];
  for (const file of files) write(join(root, file), readFileSync(file), 0o755);
  // Vulnerability scanners read this directory in an image without dpkg.
  for (const name of packagesOf(files)) {
    const status = run('dpkg-query', ['--status', `${name}:${program.architecture}`]);
    write(join(root, PACKAGE_LIST, name), status);
    copyLicences(root, name);
  }
  write(join(root, 'etc/os-release'), readFileSync('/etc/os-release'));
  write(
    join(root, 'etc/passwd'),
    `${program.name}:x:${ACCOUNT}:${ACCOUNT}::/${dataOf(program)}:/nonexistent\n`,
  );
  write(join(root, 'etc/group'), `${program.name}:x:${ACCOUNT}:\n`);
  write(join(root, 'etc/nsswitch.conf'), 'hosts: files dns\n');
  // taad treats an empty machine id as an unknown host. The host's own file is mounted here.
  write(join(root, 'etc/machine-id'), '');
  for (const folder of [`etc/${program.name}`, 'tmp']) mkdirSync(join(root, folder));
  chmodSync(join(root, 'tmp'), 0o1777);
  mkdirSync(join(root, dataOf(program)), { mode: 0o700 });
}

/** Declares no `Volumes`: a node without a mounted disk must fail, rather than vote from a volume that vanishes with its container. */
function configuration(program, layers) {
  const unit = readFileSync(join(program.home, `deploy/${program.name}.service`), 'utf8');
  const environment = [...unit.matchAll(/^Environment=(.*)$/gm)].map(([, setting]) => setting);
  return {
    created: program.date.toISOString(),
    architecture: program.architecture,
    os: 'linux',
    config: {
      User: `${ACCOUNT}:${ACCOUNT}`,
      Env: ['PATH=/usr/bin', ...environment],
      Entrypoint: entrypointOf(program),
      Cmd: program.command,
      WorkingDir: '/',
      Labels: {
        'org.opencontainers.image.title': program.name,
        'org.opencontainers.image.description': program.description,
        'org.opencontainers.image.version': `${program.version}+node${program.nodeVersion}`,
      },
    },
    rootfs: { type: 'layers', diff_ids: layers.map(({ digest }) => digest) },
  };
}

const tar = ({ date }, owner, args) =>
  run('tar', [
    ...['--format=gnu', '--sort=name', `--mtime=${date.toISOString()}`],
    ...['--numeric-owner', `--owner=${owner}`, `--group=${owner}`],
    ...args,
  ]);

const pathOf = ({ digest }) => `blobs/${digest.replace(':', '/')}`;

/** Has `make` write a file, and moves it into the layout under its hash. @returns its descriptor */
async function addBlob(layout, type, make) {
  const file = join(layout, 'new');
  make(file);
  const hash = createHash('sha256');
  for await (const chunk of createReadStream(file, { highWaterMark: 2 ** 20 })) hash.update(chunk);
  const digest = `sha256:${hash.digest('hex')}`;
  const blob = { mediaType: `application/vnd.oci.image.${type}`, digest, size: statSync(file).size };
  renameSync(file, join(layout, pathOf(blob)));
  return blob;
}

/** Layers are uncompressed, as with `docker save`; a push compresses them. */
async function addLayers(layout, system, program) {
  layOutSystem(system, program);
  return [
    await addBlob(layout, 'layer.v1.tar', (file) => {
      tar(program, 0, ['-cf', file, '-C', system, `--exclude=./${dataOf(program)}`, '.']);
      // A new volume of Docker or Podman takes its owner from here.
      tar(program, ACCOUNT, ['-rf', file, '-C', system, `./${dataOf(program)}`]);
    }),
    await addBlob(layout, 'layer.v1.tar', (file) => tar(program, 0, ['-cf', file, '-C', program.root, '.'])),
  ];
}

/** @returns the name of the archive in `destination` */
export async function packImage(program, work, destination) {
  const layout = join(work, 'layout');
  mkdirSync(join(layout, 'blobs/sha256'), { recursive: true });
  const json = (value) => (file) => write(file, JSON.stringify(value));
  const layers = await addLayers(layout, join(work, 'system'), program);
  const config = await addBlob(layout, 'config.v1+json', json(configuration(program, layers)));
  const mediaType = 'application/vnd.oci.image.manifest.v1+json';
  const manifest = await addBlob(
    layout,
    'manifest.v1+json',
    json({ schemaVersion: 2, mediaType, config, layers }),
  );
  // A name without a registry would be looked for at a public one, where anybody may own it.
  const image = `localhost/${program.name}:${program.version}`;
  const annotations = { 'org.opencontainers.image.ref.name': image, 'io.containerd.image.name': image };
  const files = {
    'oci-layout': { imageLayoutVersion: '1.0.0' },
    'index.json': { schemaVersion: 2, manifests: [{ ...manifest, annotations }] },
    'manifest.json': [{ Config: pathOf(config), RepoTags: [image], Layers: layers.map(pathOf) }],
  };
  for (const [name, value] of Object.entries(files)) json(value)(join(layout, name));
  const name = `${program.name}_${program.version}+node${program.nodeVersion}_${program.architecture}.oci.tar`;
  tar(program, 0, [
    '--force-local',
    '-cf',
    join(destination, name),
    '-C',
    layout,
    ...Object.keys(files),
    'blobs',
  ]);
  const system = systemComponents(readdirSync(join(work, 'system', PACKAGE_LIST)), program.architecture);
  writeSbom(join(destination, name), { ...program, components: [...program.components, ...system] });
  return name;
}
