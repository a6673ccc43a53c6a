/** Starts a real nginx with its own configuration and temporary files, for tests and benchmarks. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { until } from '../cluster/until.js';

/** Undefined where nginx is not installed. */
export const nginxPath = [...(process.env['PATH'] ?? '').split(delimiter), '/usr/sbin']
  .map((folder) => join(folder, 'nginx'))
  .find((path) => existsSync(path));

export interface Nginx {
  readonly pid: number;
  kill(): void;
}

/** Runs it as one process. @param http the contents of the http block */
export async function startNginx(directory: string, http: string): Promise<Nginx> {
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${name};`,
  );
  const main = 'daemon off; master_process off; pid nginx.pid; events {}';
  writeFileSync(
    join(directory, 'nginx.conf'),
    `${main}\nhttp { access_log off; ${temporary.join(' ')}\n${http}\n}\n`,
  );
  const child = spawn(nginxPath ?? 'nginx', ['-p', directory, '-c', 'nginx.conf', '-e', 'error.log'], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  await once(child, 'spawn');
  // It writes this file after it has bound its ports.
  await until('nginx', () => child.exitCode !== null || existsSync(join(directory, 'nginx.pid')));
  if (child.pid === undefined || child.exitCode !== null) throw new Error('nginx did not start');
  return { pid: child.pid, kill: () => void child.kill('SIGKILL') };
}
