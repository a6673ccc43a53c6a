/**
 * Runs the pod of deploy/kubernetes.yaml without Kubernetes: umoci unpacks the image, and runc runs it with the account, the rights and the
 * volumes that the manifest names. Scheduling, resources and the filter of system calls are left out.
 */

import { execFileSync, spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { chmodSync, chownSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { findPackageRoot } from '#platform/files/package-root.js';

interface Volume {
  readonly name: string;
  readonly hostPath?: { readonly path: string };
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

const manifest = readFileSync(join(findPackageRoot(), 'deploy/kubernetes.yaml'), 'utf8');

function readPodSpec(): PodSpec {
  const objects = parseAllDocuments(manifest).map(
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
  const layout = join(directory, 'layout');
  const bundle = join(directory, 'bundle');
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

export class Pod {
  readonly #directory: string;
  readonly #machine: string;
  readonly #id: string;

  /** @param machine the root directory of its machine */
  constructor(image: Image, directory: string, machine: string) {
    this.#machine = machine;
    this.#directory = directory;
    this.#id = `taa-${process.pid}-${basename(directory)}`;
    mkdirSync(directory);
    // The kubelet gives volumes to the group, but leaves what is the machine's.
    for (const { name } of podSpec.volumes.filter(({ hostPath }) => hostPath === undefined)) {
      mkdirSync(this.volume(name));
      chownSync(this.volume(name), 0, podSpec.securityContext.fsGroup);
      chmodSync(this.volume(name), 0o2775);
    }
    writeFileSync(join(directory, 'config.json'), JSON.stringify(this.#runtimeConfig(image)));
  }

  volume(name: string): string {
    const path = podSpec.volumes.find((volume) => volume.name === name)?.hostPath?.path;
    return path === undefined ? join(this.#directory, name) : join(this.#machine, path);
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

  /** Runs a block of a guide, in which `kubectl … -- COMMAND` runs the command in this pod. */
  runBlock(block: string, cwd: string): void {
    const exec = this.#runc('exec', this.#id)
      .map((word) => `'${word}'`)
      .join(' ');
    const kubectl = `kubectl() { while [ "$1" != -- ]; do shift; done; runc ${exec} "\${@:2}"; }`;
    execFileSync('bash', ['-ec', `${kubectl}\n${block}`], { cwd, stdio: 'pipe' });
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
