import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { cacheFile } from '../../../cmd/taactl/code-cache.js';

function folder(t: ExecutionContext): string {
  const path = mkdtempSync(join(tmpdir(), 'taa-code-cache-'));
  t.teardown(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

const node = (env: NodeJS.ProcessEnv, ...args: string[]) =>
  spawnSync(process.execPath, args, { env, encoding: 'utf8' });

/** Each run in a process of its own: V8 would remember the script. */
function stage(t: ExecutionContext) {
  const place = folder(t);
  const program = join(place, 'program.cjs');
  const cache = join(place, 'caches', 'code');
  const loader = new URL('../../../cmd/taactl/code-cache.js', import.meta.url).href;
  const script = `import { loadWithCache } from '${loader}';
    const { exports, saveCache } = loadWithCache(...process.argv.slice(1));
    process.stdout.write(exports.answer());
    saveCache();`;
  const file = () => statSync(cache, { throwIfNoEntry: false })?.ino;
  return {
    cache,
    install: (answer: string) =>
      writeFileSync(program, `module.exports = { answer() { return '${answer}'; } };`),
    run: () => {
      const before = file();
      const { stdout, stderr } = node({}, '--input-type=module', '-e', script, program, cache);
      return { said: stdout + stderr, wrote: file() !== before };
    },
  };
}

test('compiled code is written once, and used from then on', (t) => {
  const { install, run, cache } = stage(t);
  install('one');
  t.deepEqual(run(), { said: 'one', wrote: true });
  t.deepEqual(run(), { said: 'one', wrote: false });
  t.is(statSync(cache).mode & 0o777, 0o600);
});

test('another program of the same length does not run the code of the old one', (t) => {
  const { install, run } = stage(t);
  install('one');
  run();
  install('two');
  t.deepEqual(run(), { said: 'two', wrote: true });
});

test('a cache that is damaged, cut short, or open to others is not run, but replaced', (t) => {
  const { install, run, cache } = stage(t);
  install('right');
  run();
  const whole = readFileSync(cache);
  t.true(whole.includes('right'));
  const spoil = [
    () => writeFileSync(cache, whole.toString('latin1').replace('right', 'wrong'), 'latin1'),
    () => writeFileSync(cache, whole.subarray(0, 100)),
    () => writeFileSync(cache, ''),
    () => chmodSync(cache, 0o666),
  ];
  for (const act of spoil) {
    act();
    t.deepEqual(run(), { said: 'right', wrote: true });
  }
});

test('the place of the cache follows the environment, and no argument leads out of it', (t) => {
  const HOME = '/home/a';
  t.is(cacheFile({ HOME }, 'status'), '/home/a/.cache/taactl/status');
  t.is(cacheFile({ HOME, XDG_CACHE_HOME: '/c' }, '../x'), '/c/taactl/any');
  t.is(cacheFile({ HOME, XDG_CACHE_HOME: 'relative' }, '--ca'), '/home/a/.cache/taactl/any');
  t.is(cacheFile({}, 'status'), null);
  t.is(cacheFile({ HOME, NODE_DISABLE_COMPILE_CACHE: '1' }, 'status'), null);
});

test('taactl says the same with a cache, without one, and where none can be written', (t) => {
  const HOME = folder(t);
  const taactl = (env: NodeJS.ProcessEnv, ...args: string[]) => {
    const { status, stdout, stderr } = node(env, join('dist', 'cmd', 'taactl.js'), ...args);
    return { status, stdout, stderr };
  };
  t.is(taactl({ HOME }, 'completoin').status, 2);
  t.false(existsSync(join(HOME, '.cache')), 'a typing error leaves nothing');
  const first = taactl({ HOME }, 'completion', 'bash');
  t.like(first, { status: 0, stderr: '' });
  t.deepEqual(readdirSync(join(HOME, '.cache', 'taactl')), ['completion']);
  t.deepEqual(taactl({ HOME }, 'completion', 'bash'), first);
  t.deepEqual(taactl({ HOME: join(HOME, 'missing') }, 'completion', 'bash'), first);
  t.false(existsSync(join(HOME, 'missing')), 'no home is made');
  t.deepEqual(taactl({ HOME: join(HOME, '.cache', 'taactl', 'completion') }, 'completion', 'bash'), first);
});

test('a service account keeps no compiled code in its home, which the service can write', (t) => {
  const HOME = '/var/lib/taad';
  for (const shell of ['/usr/sbin/nologin', '/bin/false']) t.is(cacheFile({ HOME }, 'node', shell), null);
  t.not(cacheFile({ HOME }, 'node', '/bin/bash'), null);
});
