/** Runs the commands that install a node (`taad request`, `up`), and that write and use its offline recovery copy (`fill-safe`, `unpack-safe`). */

import { safeText } from '#base/safe-text.js';
import type { Machine } from '#operations/installer/machine.js';
import { requestSite } from '#operations/installer/request.js';
import { checkMedium, fillSafe, type SafeOptions } from '#operations/installer/safe/fill.js';
import { unpackSafe } from '#operations/installer/safe/unpack.js';
import { onThisMachine } from '#operations/installer/this-machine.js';
import { bringUp, type UpOutcome } from '#operations/installer/up.js';
import { addressText, parseHostPort } from '#platform/wire/host-port.js';
import { requireGenesisHash } from '../shared/genesis-hash.js';
import { parseOptions, missingArgument, usageError, type Action } from './options.js';
import { DEFAULT_WAIT_SECONDS } from './site-help.js';

const text = { type: 'string' } as const;
const flag = { type: 'boolean' } as const;
const safeFlags = { 'safe-passphrase-file': text, 'spare-log-key': text, 'unmounted-safe': flag } as const;

const print = (line: string): void => void process.stdout.write(`${safeText(line)}\n`);

/** Each line begins with the name of its step. */
function asRoot(work: (machine: Machine) => Promise<number>, isDryRun = false): Action {
  let step = '';
  return () =>
    onThisMachine(
      {
        isDryRun,
        step: (name) => void (step = name),
        say: (line) => print(`${step.padEnd(10)}${line}`),
        warn: (line) => void process.stderr.write(`${step.padEnd(10)}warning: ${safeText(line)}\n`),
      },
      work,
    );
}

function safeOptionsOf(
  medium: string,
  values: {
    readonly 'safe-passphrase-file'?: string;
    readonly 'spare-log-key'?: string;
    readonly 'unmounted-safe'?: boolean;
  },
): SafeOptions {
  const passphraseFile = values['safe-passphrase-file'];
  if (!passphraseFile)
    throw missingArgument(
      'give --safe-passphrase-file FILE; a file that does not exist gets a random passphrase',
    );
  return {
    medium,
    passphraseFile,
    spareLogKey: values['spare-log-key'] ?? null,
    allowsUnmounted: values['unmounted-safe'] === true,
  };
}

const putAway = ({ passphraseFile }: SafeOptions): string =>
  `Put the medium into the safe, and move ${passphraseFile} from this machine to another place.`;

export function requestCommand(args: readonly string[]): Action {
  const options = {
    name: text,
    address: text,
    administration: text,
    site: text,
    kind: text,
    'issuing-key': text,
    'log-key': text,
    'existing-keys': flag,
  };
  const { name, address } = parseOptions({ args: [...args], options }).values;
  if (!name || !address) throw missingArgument('give taad request --name NODE --address HOST');
  return asRoot(async (machine) => {
    const made = await requestSite(machine, name, args);
    if (typeof made === 'number') return made === 2 ? made : 1;
    print(`request      ${made.request}`);
    print(`fingerprint  ${made.fingerprint}`);
    return 0;
  });
}

const lastLines: Readonly<Record<UpOutcome, string>> = {
  dryRun: 'Nothing was changed.',
  notStarted: 'The site is prepared. To start its node, repeat this command without --no-start.',
  waiting:
    'The node runs, but is not ready for its backup, for the reason in the line above. For a quorum, a founder needs all other founders, and a new member its approved order. ' +
    'To go on waiting, run sudo taad up --genesis-hash HASH; otherwise the daily timer makes the first backup.',
  unreachable:
    'The node runs with an earlier taad.yaml, and does not answer at the present listen.metrics. ' +
    'When taactl node list calls this site safe to restart, run sudo systemctl restart taad, and repeat this command.',
  alone: 'The node runs alone. Add a second member, as docs/guides/recovery.md says.',
  awaitsHistory: 'The site is up. The daily timer makes the first backup when the history has arrived.',
  up: 'The site is up.',
};

export function upCommand(args: readonly string[]): Action {
  const options = {
    ...safeFlags,
    'genesis-hash': text,
    settings: text,
    safe: text,
    offsite: text,
    'wait-seconds': text,
    'no-start': flag,
    'dry-run': flag,
  };
  const { values, positionals } = parseOptions({ args: [...args], options, allowPositionals: true });
  const { settings, offsite = null, 'wait-seconds': wait = DEFAULT_WAIT_SECONDS } = values;
  const [answers, ...more] = positionals;
  const genesisHash = requireGenesisHash(values['genesis-hash'], missingArgument);
  if (more.length > 0 || (answers === undefined && settings !== undefined))
    throw missingArgument('name one folder of answers: see taad up --help');
  if (!/^\d{1,7}$/.test(wait)) throw usageError('--wait-seconds must be a whole number');
  const stray = Object.keys(safeFlags).find((name) => name in values);
  if (values.safe === undefined && stray !== undefined) throw usageError(`--${stray} needs --safe DIRECTORY`);
  const safe = values.safe === undefined ? null : safeOptionsOf(values.safe, values);
  const enrolment = answers === undefined ? null : { answers, settings };
  return asRoot(async (machine) => {
    const outcome = await bringUp(machine, {
      enrolment,
      genesisHash,
      safe,
      offsite,
      starts: values['no-start'] !== true,
      waitMs: Number(wait) * 1000,
    });
    print(lastLines[outcome]);
    if (safe !== null && outcome !== 'dryRun' && outcome !== 'notStarted') print(putAway(safe));
    return outcome === 'waiting' || outcome === 'unreachable' ? 7 : 0;
  }, values['dry-run']);
}

export function fillSafeCommand(args: readonly string[]): Action {
  const { values, positionals } = parseOptions({
    args: [...args],
    options: safeFlags,
    allowPositionals: true,
  });
  const [medium, ...more] = positionals;
  if (!medium || more.length > 0)
    throw missingArgument('give taad fill-safe DIRECTORY --safe-passphrase-file FILE');
  const safe = safeOptionsOf(medium, values);
  return asRoot(async (machine) => {
    machine.step('safe');
    const { node } = await machine.asNode('identity');
    checkMedium(machine, node, safe);
    await fillSafe(machine, node, safe);
    print(`${putAway(safe)} The cluster learns of the copy from the next backup.`);
    return 0;
  });
}

export function unpackSafeCommand(args: readonly string[]): Action {
  const options = { 'genesis-hash': text, 'safe-passphrase-file': text, address: text, 'offsite-only': flag };
  const { values, positionals } = parseOptions({ args: [...args], options, allowPositionals: true });
  const { 'safe-passphrase-file': passphraseFile, 'offsite-only': isOffsiteOnly = false } = values;
  const [folder, ...more] = positionals;
  if (!folder || more.length > 0 || !passphraseFile)
    throw missingArgument('give taad unpack-safe DIRECTORY --genesis-hash HASH --safe-passphrase-file FILE');
  const genesisHash = requireGenesisHash(values['genesis-hash'], missingArgument);
  const host = values.address?.replace(/^\[(.*)\]$/, '$1') ?? null;
  if (host !== null && parseHostPort(addressText({ host, port: 1 })) === null)
    throw usageError('--address takes a host without a port, such as 198.51.100.50');
  return asRoot(async (machine) => {
    await unpackSafe(machine, { folder, passphraseFile, genesisHash, host, isOffsiteOnly });
    return 0;
  });
}
