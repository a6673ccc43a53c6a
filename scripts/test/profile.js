// Measures test files for `npm test -- --profile`. A test process imports this module once before each of its files, as
// `profile.js?file=FILE`. Each import declares marker tests, at which the time begins to count for that file.
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import test from 'ava';

/** Processor seconds of this process and, on Linux, of the child processes that have ended. */
function cpuSeconds() {
  const { user, system } = process.cpuUsage();
  const own = (user + system) / 1e6;
  if (!existsSync('/proc/self/stat')) return own;
  const [childUser, childSystem] = readFileSync('/proc/self/stat', 'utf8')
    .split(') ')[1]
    .split(' ')
    .slice(13);
  return own + (Number(childUser) + Number(childSystem)) / 100;
}

/** Charges the time since the last call to the file that was running, and goes on with the next one. */
function switchTo(next) {
  const last = globalThis.testProfile ?? { file: next, cpu: 0, wall: 0 };
  const now = { file: next, cpu: cpuSeconds(), wall: process.uptime() };
  const spent = [last.file, now.wall - last.wall, now.cpu - last.cpu];
  appendFileSync(process.env.TAA_TEST_PROFILE, `${JSON.stringify(spent)}\n`);
  globalThis.testProfile = now;
}

const file = new URL(import.meta.url).searchParams.get('file');
if (globalThis.testProfile === undefined) process.on('exit', () => switchTo(file));
switchTo(file);
// ava runs the serial tests of all files first, and then the others.
for (const [pass, declare] of [test.serial, test].entries())
  declare(`profile marker ${pass} of ${file}`, (t) => t.notThrows(() => switchTo(file)));
