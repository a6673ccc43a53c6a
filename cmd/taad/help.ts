/** The commands of `taad`, for its help, its manual page and its completion. */

import { levers } from '#console/view/lab/api.js';
import { shells } from '../shared/completion.js';
import { helpAndVersion, simpleCommand, type ProgramDescription } from '../shared/help/description.js';
import { siteCommands } from './site-help.js';

const config = { name: 'config', value: 'FILE', isRequired: true, describe: "the node's configuration file" };

const running = [
  simpleCommand('ready', {
    summary: 'Ask the running node whether it is ready',
    details: 'The exit code is 0 if it is.',
    options: [config],
    examples: ['taad ready --config /etc/taad/taad.yaml'],
  }),
  simpleCommand('lab', {
    summary: 'Start a laboratory on this machine: three nodes, a reference clock and two TSAs',
    details: 'Once it serves, it writes the connection settings into lab-settings.json in its directory.',
    options: [
      { name: 'once', value: null, describe: 'end after the first verified certificate' },
      { name: 'dir', value: 'DIR', describe: 'keep the state in this directory' },
      { name: 'wait', value: null, describe: 'start nothing; wait until the laboratory of --dir serves' },
      {
        name: 'pull',
        value: 'LEVER',
        choices: levers,
        describe: 'start nothing; pull this lever in the laboratory of --dir, and wait for its effect',
      },
    ],
    examples: ['taad lab', 'taad lab --once --dir lab', 'taad lab --dir lab --wait --pull stop-cluster'],
  }),
];

const backups = [
  simpleCommand('backup', {
    summary: 'Create a backup, or bring it up to date, while the node runs',
    options: [
      config,
      { name: 'to', value: 'DIR', isRequired: true, describe: 'directory of the backup' },
      {
        name: 'full',
        value: null,
        describe: 'check all old files, not only those that are due for their monthly check',
      },
      {
        name: 'keys-passphrase-file',
        value: 'FILE',
        describe: "also copy the node's keys, encrypted with the passphrase in this file",
      },
      {
        name: 'spare-log-key',
        value: 'URI',
        describe: 'in the copy of the keys, refer to the log key on this spare PKCS#11 token',
      },
    ],
    examples: [
      'taad backup --config /etc/taad/taad.yaml --to /var/backups/taad --full',
      'taad backup --config /etc/taad/taad.yaml --to /mnt/safe/osaka --keys-passphrase-file safe.pass --spare-log-key "$SPARE_URI"',
    ],
  }),
  simpleCommand('offsite', {
    summary: 'Copy a backup into a restic repository at another place',
    details: 'The variable RESTIC_REPOSITORY names the repository.',
    options: [
      {
        name: 'data-dir',
        value: 'DIR',
        isRequired: true,
        describe: "the node's data directory, where the outcome is noted",
      },
      { name: 'from', value: 'DIR', isRequired: true, describe: 'directory of the backup' },
      {
        name: 'keep-days',
        value: 'DAYS',
        isRequired: true,
        describe: 'remove older snapshots with their data, so that erasures reach the repository',
      },
      {
        name: 'append-only',
        value: null,
        describe: 'remove nothing, and fail if no other machine has removed the older snapshots',
      },
    ],
    examples: [
      'taad offsite --data-dir /var/lib/taad --from /var/backups/taad --keep-days 28',
      'taad offsite --data-dir /var/lib/taad --from /var/backups/taad --keep-days 28 --append-only',
    ],
  }),
  simpleCommand('restore', {
    summary: 'Restore a data directory from a backup, for a new member or a recovery',
    options: [
      config,
      { name: 'from', value: 'DIR', isRequired: true, describe: 'directory of the backup' },
      {
        name: 'also-from',
        value: 'DIR',
        describe: 'replace damaged files from this further backup or archive; may be repeated',
      },
      {
        name: 'checkpoint',
        value: 'FILE...',
        describe:
          'compare the backup with these checkpoints, receipts or other backups, and name what is lost',
      },
      {
        name: 'head-only',
        value: null,
        describe: 'after the loss of every site, restore only the state and the newest records',
      },
      {
        name: 'second-copy',
        value: 'RECORDS|DATE',
        describe: 'with --head-only: where a second, independent backup ends; all newer records are proved',
      },
      {
        name: 'list-files',
        value: null,
        describe:
          'with --head-only: only print the files that must still be fetched; repeat until none is printed',
      },
      {
        name: 'history-later',
        value: null,
        describe:
          'with --head-only: accept that one old bundle that exists nowhere would deny every new token its Yes',
      },
    ],
    examples: [
      'taad restore --config /etc/taad/taad.yaml --from /var/backups/taad --checkpoint latest.receipt',
      'taad restore --config /etc/taad/taad.yaml --from /mnt/copy --also-from /mnt/archive',
      'taad restore --config /etc/taad/taad.yaml --from /mnt/copy --head-only --second-copy 2036-03-01 --list-files',
      'taad restore --config /etc/taad/taad.yaml --from /mnt/copy --head-only --second-copy 2036-03-01 --history-later',
    ],
  }),
  simpleCommand('recover', {
    summary: 'Continue with this node alone, after the majority was lost for good',
    details:
      'Without --recovery it only prints the outline, from which "taactl recovery order" makes the recovery file.',
    options: [
      config,
      { name: 'recovery', value: 'FILE', describe: 'carry out this signed recovery file' },
      {
        name: 'history-later',
        value: null,
        describe:
          'go on although the outline shows lacksHistory, because a new member will restore the old records from a backup',
      },
      {
        name: 'abandon-history',
        value: null,
        describe:
          'go on although no copy of the old records exists; no token can ever be checked, and no report or backup be made',
      },
    ],
    examples: [
      'taad recover --config /etc/taad/taad.yaml > outline.json',
      'taad recover --config /etc/taad/taad.yaml --recovery recovery.cbor',
      'taad recover --config /etc/taad/taad.yaml --recovery recovery.cbor --history-later',
      'taad recover --config /etc/taad/taad.yaml --recovery recovery.cbor --abandon-history',
    ],
  }),
];

const installation = [
  simpleCommand('move-ledger', {
    summary: 'Move the ledger of a stopped node to another storage engine',
    details: 'The new engine is the one that the configuration names, or else LevelDB.',
    options: [config],
    examples: ['taad move-ledger --config /etc/taad/taad.yaml'],
  }),
  simpleCommand('build-rocksdb', {
    summary: 'Compile RocksDB on this machine',
    details:
      'The Debian package and the image contain a compiled RocksDB already. Other installations have a prebuilt RocksDB on x86-64, and none on ARM64 Linux. ' +
      'Compiling takes 10 to 30 minutes, and needs npm, g++, make and python3. The result is kept in ~/.cache/taa for later releases. ' +
      'Run it as the user who installed taad.',
    options: [
      {
        name: 'force',
        value: null,
        describe: 'compile again, even if a compiled RocksDB already loads or is in the cache',
      },
    ],
    examples: ['taad build-rocksdb', 'taad build-rocksdb --force'],
  }),
  simpleCommand('completion', {
    summary: 'Print a shell script that completes commands and flags',
    synopsis: '<shell>',
    positionals: [{ name: 'shell', value: 'SHELL', choices: shells, describe: 'your shell' }],
    examples: ['taad completion bash > ~/.local/share/bash-completion/completions/taad'],
  }),
];

export const taad: ProgramDescription = {
  name: 'taad',
  words: [],
  synopsis: '[command]',
  summary: 'Run a node of a Time Assessment Authority (TAA)',
  details:
    'Without a command, taad runs the node until it is stopped. The cluster is administered with taactl.',
  positionals: [],
  options: [
    { name: 'config', value: 'FILE', describe: 'run a node with this configuration file' },
    {
      name: 'check-config',
      value: 'FILE',
      describe: 'check a configuration file, and say which failures the cluster survives',
    },
    ...helpAndVersion,
  ],
  examples: ['taad --config /etc/taad/taad.yaml', 'taad --check-config /etc/taad/taad.yaml'],
  commands: Object.entries({
    'Make a site, with sudo': siteCommands,
    'Run nodes': running,
    'Back up and recover': backups,
    'Maintain the installation': installation,
  }).flatMap(([heading, commands]) => commands.map((command) => ({ ...command, heading }))),
  exitCodes: {
    0: 'ok',
    1: 'failed',
    2: 'wrong usage',
    7: 'taad up still waits for the node',
    70: 'the running node met a fatal error',
  },
};
