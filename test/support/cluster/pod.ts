/**
 * The pod of deploy/kubernetes.yaml without Kubernetes: umoci unpacks the image, and runc runs it with the account, the rights and the
 * volumes that the manifest names. Scheduling, resources and the filter of system calls are left out.
 */

import { execFileSync, spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { chmodSync, chownSync, copyFileSync, existsSync, mkdirSync } from 'node:fs';
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { findPackageRoot } from '../../../src/files/package-root.js';

interface Volume {
  readonly name: string;
  readonly hostPath?: { readonly path: string; readonly type: 'File' | 'Directory' };
  readonly secret?: {
    readonly defaultMode: number;
    readonly items: readonly { readonly key: string; readonly path: string }[];
  };
}

interface Container {
  readonly image: string;
  readonly args: readonly string[];
  readonly securityContext: {
    readonly readOnlyRootFilesystem: boolean;
    readonly allowPrivilegeEscalation: boolean;
  };
  readonly readinessProbe: { readonly exec: { readonly command: readonly string[] } };
  readonly volumeMounts: readonly {
    readonly name: string;
    readonly mountPath: string;
    readonly readOnly?: true;
  }[];
}

interface PodSpec {
  readonly hostNetwork: boolean;
  readonly securityContext: {
    readonly runAsUser: number;
    readonly runAsGroup: number;
    readonly fsGroup: number;
  };
  readonly containers: readonly [Container];
  readonly volumes: readonly Volume[];
}

export const manifest = readFileSync(join(findPackageRoot(), 'deploy/kubernetes.yaml'), 'utf8');

function readPodSpec(): PodSpec {
  // As Kubernetes reads it: 0400 is octal.
  const objects = parseAllDocuments(manifest, { version: '1.1' }).map(
    (document) => document.toJS() as { kind: string; spec: { template: { spec: PodSpec } } },
  );
  const found = objects.find(({ kind }) => kind === 'StatefulSet');
  if (found === undefined) throw new Error('the manifest has no StatefulSet');
  return found.spec.template.spec;
}

export const podSpec = readPodSpec();
export const [container] = podSpec.containers;

export interface ImageConfig {
  readonly User: string;
  readonly Entrypoint: readonly string[];
  readonly Volumes?: unknown;
}

/** Of what umoci makes of an image for runc, that which is changed here. */
interface RuntimeConfig {
  readonly process: object;
  readonly mounts: readonly object[];
  readonly linux: { readonly namespaces: readonly { readonly type: string }[] };
}

export interface Image {
  readonly root: string;
  readonly config: ImageConfig;
  readonly runtime: RuntimeConfig;
}

/** By the name that the manifest has for it. umoci checks every hash. */
export function unpackImage(archive: string, directory: string): Image {
  const [layout, bundle] = [join(directory, 'layout'), join(directory, 'bundle')];
  const json = (...path: readonly string[]): unknown => JSON.parse(readFileSync(join(...path), 'utf8'));
  mkdirSync(layout, { recursive: true });
  execFileSync('tar', ['-xf', archive, '-C', layout]);
  const image = `${layout}:${container.image}`;
  mkdirSync(bundle);
  execFileSync('umoci', ['--log=error', 'raw', 'unpack', '--image', image, join(bundle, 'rootfs')]);
  execFileSync(
    'umoci',
    ['--log=error', 'raw', 'runtime-config', '--image', image, '--rootfs', 'rootfs', 'config.json'],
    { cwd: bundle },
  );
  const [{ Config }] = json(layout, 'manifest.json') as [{ Config: string }];
  const { config } = json(layout, Config) as { config: ImageConfig };
  return { root: join(bundle, 'rootfs'), config, runtime: json(bundle, 'config.json') as RuntimeConfig };
}

/** As the kubelet lays it out: files of root that the group may read, behind links, in a directory that is open to all. */
function projectSecret(secret: NonNullable<Volume['secret']>, archive: string, directory: string): void {
  const site = `${directory}.site`;
  mkdirSync(site);
  execFileSync('tar', ['-xf', archive, '-C', site]);
  for (const { key, path } of secret.items) {
    const file = join(directory, '..data', path);
    mkdirSync(dirname(file), { recursive: true, mode: 0o755 });
    copyFileSync(join(site, existsSync(join(site, key)) ? '' : 'keys', key), file);
    chownSync(file, 0, podSpec.securityContext.fsGroup);
    chmodSync(file, secret.defaultMode | 0o440);
  }
  for (const name of new Set(secret.items.map(({ path }) => path.replace(/\/.*/, ''))))
    symlinkSync(join('..data', name), join(directory, name));
  chmodSync(directory, 0o3777);
}

export class Pod {
  readonly #directory: string;
  readonly #id: string;

  /**
   * @param archive that of the site
   * @param hostFiles the contents of the files of its machine, by their paths
   */
  constructor(image: Image, directory: string, archive: string, hostFiles: Readonly<Record<string, string>>) {
    this.#directory = directory;
    this.#id = `taa-${process.pid}-${basename(directory)}`;
    mkdirSync(directory);
    for (const { name, hostPath, secret } of podSpec.volumes) {
      const volume = this.volume(name);
      const { runAsUser, fsGroup } = podSpec.securityContext;
      if (hostPath?.type === 'File') writeFileSync(volume, hostFiles[hostPath.path] ?? '');
      else mkdirSync(volume);
      // The kubelet gives volumes to the group, but leaves what is the host's: there the manifest says whose a directory must be.
      chownSync(volume, hostPath?.type === 'Directory' ? runAsUser : 0, hostPath === undefined ? fsGroup : 0);
      chmodSync(volume, hostPath === undefined ? 0o2775 : { File: 0o444, Directory: 0o700 }[hostPath.type]);
      if (secret !== undefined) projectSecret(secret, archive, volume);
    }
    writeFileSync(join(directory, 'config.json'), JSON.stringify(this.#runtimeConfig(image)));
  }

  volume(name: string): string {
    return join(this.#directory, name);
  }

  start(): ChildProcess {
    return spawn('runc', this.#runc('run', '--bundle', this.#directory, this.#id), {
      stdio: ['ignore', 'pipe', 'pipe'],
    });
  }

  /** Its processes, as this machine numbers them. */
  processes(): readonly number[] {
    const listed = execFileSync('runc', this.#runc('ps', '--format=json', this.#id), { encoding: 'utf8' });
    return JSON.parse(listed) as number[];
  }

  exec(command: readonly string[]): void {
    execFileSync('runc', this.#runc('exec', this.#id, ...command), { stdio: 'pipe' });
  }

  terminate(): void {
    execFileSync('runc', this.#runc('kill', this.#id, 'TERM'));
  }

  delete(): void {
    spawnSync('runc', this.#runc('delete', '--force', this.#id));
  }

  #runc(...args: readonly string[]): string[] {
    return ['--root', join(this.#directory, 'runc'), ...args];
  }

  #runtimeConfig({ root, config, runtime }: Image): object {
    const { runAsUser: uid, runAsGroup: gid } = podSpec.securityContext;
    const volumes = container.volumeMounts.map(({ name, mountPath, readOnly }) => ({
      type: 'bind',
      source: this.volume(name),
      destination: mountPath,
      options: ['bind', readOnly ? 'ro' : 'rw'],
    }));
    return {
      ...runtime,
      root: { path: root, readonly: container.securityContext.readOnlyRootFilesystem },
      process: {
        ...runtime.process,
        terminal: false,
        args: [...config.Entrypoint, ...container.args],
        user: { uid, gid },
        capabilities: {},
        rlimits: [],
        noNewPrivileges: !container.securityContext.allowPrivilegeEscalation,
      },
      mounts: [...runtime.mounts, ...volumes],
      linux: {
        ...runtime.linux,
        namespaces: runtime.linux.namespaces.filter(({ type }) => type !== 'network' || !podSpec.hostNetwork),
      },
    };
  }
}
