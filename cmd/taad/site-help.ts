/** The help texts of `taad request`, `up`, `fill-safe` and `unpack-safe`, the commands that install a node at a site (./site.ts). */

import { simpleCommand, type CommandDescription } from '../shared/help/description.js';

export const DEFAULT_WAIT_SECONDS = '600';

const genesisHash = {
  name: 'genesis-hash',
  value: 'HASH',
  isRequired: true,
  describe: "the TAA's fingerprint; any other genesis is refused",
};
const passphrase = {
  name: 'safe-passphrase-file',
  value: 'FILE',
  describe: 'passphrase of the safe; a file that does not exist gets a random one',
};
const filling = [
  {
    name: 'spare-log-key',
    value: 'URI',
    describe: 'in the safe, refer to the log key on this spare PKCS#11 token',
  },
  {
    name: 'unmounted-safe',
    value: null,
    describe: "accept a folder on this machine's own disk, which you take away yourself",
  },
];

export const siteCommands: readonly CommandDescription[] = [
  simpleCommand('request', {
    summary: "Create a new node's keys, and its request in the current folder",
    details:
      'The request is a public file for taactl ca enrol. The keys stay in /etc/taad, and are kept if they exist.',
    options: [
      { name: 'name', value: 'NODE', isRequired: true, describe: 'name of the node, which is never reused' },
      {
        name: 'address',
        value: 'HOST',
        isRequired: true,
        describe: 'host or host:port at which the other nodes reach it',
      },
      { name: 'administration', value: 'HOST', describe: 'host or host:port at which people reach it' },
      { name: 'site', value: 'SITE', describe: 'its site; by default its name' },
      {
        name: 'kind',
        value: 'KIND',
        choices: ['full', 'witness', 'standby'],
        describe: 'a witness audits no TSA, and a standby does not vote',
      },
      { name: 'issuing-key', value: 'URI', describe: 'make the issuing key on this PKCS#11 token' },
      { name: 'log-key', value: 'URI', describe: 'make the log key on this PKCS#11 token' },
      { name: 'existing-keys', value: null, describe: 'use keys that are on the token already' },
    ],
    examples: [
      'taad request --name tokyo --address 192.0.2.1',
      'taad request --name osaka-2 --site osaka --address 198.51.100.1',
      'taad request --name sendai --kind standby --address 203.0.113.9 --administration sendai.taa.example.jp',
      'taad request --name tokyo --address 192.0.2.1 --issuing-key "$ISSUING_KEY" --log-key "$LOG_KEY" --existing-keys',
    ],
  }),
  simpleCommand('up', {
    summary: 'Enrol a node, prepare its host, fill its safe, start it, and back it up',
    details:
      'It can be repeated after any interruption, keeps files that you have edited, and never restarts a node. ' +
      'The settings are keys of taad.yaml, and "monitors: public", "monitors: none" or a list of your own monitors. ' +
      '"chronySources" lists the lines that replace the server in chrony.conf. ' +
      'Leave out the answers and the settings for a node that has its data, such as the survivor of a recovery.',
    synopsis: '[answers]',
    positionals: [
      { name: 'answers', value: 'DIR', describe: 'the folder of taactl ca enrol, or the enrolment file' },
    ],
    options: [
      genesisHash,
      {
        name: 'settings',
        value: 'FILE',
        describe: "the file of settings, or the folder of the site's former node in the safe",
      },
      {
        name: 'safe',
        value: 'DIR',
        describe: 'where the medium for the safe is mounted; needed until the safe is filled',
      },
      passphrase,
      ...filling,
      {
        name: 'offsite',
        value: 'FILE',
        describe: "restic's environment variables for a new off-site repository",
      },
      {
        name: 'wait-seconds',
        value: 'SECONDS',
        default: DEFAULT_WAIT_SECONDS,
        describe: 'how long to wait until the node is ready',
      },
      {
        name: 'no-start',
        value: null,
        describe: 'stop before the start, so that taad restore can come between',
      },
      { name: 'dry-run', value: null, describe: 'check the input, print the steps, and change nothing' },
    ],
    examples: [
      'taad up answers --genesis-hash "$HASH" --settings site.yaml --offsite offsite.env --safe /mnt/safe --safe-passphrase-file safe.pass',
      'taad up answers --genesis-hash "$HASH" --settings site.yaml --safe /mnt/safe --safe-passphrase-file safe.pass --no-start --dry-run',
      'taad up answers --genesis-hash "$HASH" --settings site.yaml --safe safe --unmounted-safe --safe-passphrase-file safe.pass --spare-log-key "$SPARE_KEY"',
      'taad up --genesis-hash "$HASH" --wait-seconds 3600',
    ],
  }),
  simpleCommand('fill-safe', {
    summary: 'Copy what a restore needs, except the log, onto the medium for the safe',
    details: 'Run it after each change of keys or settings. The node need not run.',
    synopsis: '<medium>',
    positionals: [{ name: 'medium', value: 'DIR', describe: 'where the medium is mounted' }],
    options: [{ ...passphrase, isRequired: true }, ...filling],
    examples: [
      'taad fill-safe /mnt/safe --safe-passphrase-file safe.pass',
      'taad fill-safe safe --unmounted-safe --safe-passphrase-file safe.pass --spare-log-key "$SPARE_KEY"',
    ],
  }),
  simpleCommand('unpack-safe', {
    summary: 'Install a lost node from its safe, ready for a restore',
    details:
      'It fills /etc/taad, sets up chronyd, and writes the access to the off-site backup to /etc/taad-restore.env.',
    synopsis: '<folder>',
    positionals: [{ name: 'folder', value: 'DIR', describe: "the node's folder on the medium" }],
    options: [
      genesisHash,
      { ...passphrase, isRequired: true, describe: 'passphrase of the safe' },
      {
        name: 'address',
        value: 'HOST',
        describe: "this machine's address, if it is not that of the lost node",
      },
      { name: 'offsite-only', value: null, describe: 'unpack only the access to the off-site backup' },
    ],
    examples: [
      'taad unpack-safe /mnt/safe/osaka --genesis-hash "$HASH" --safe-passphrase-file safe.pass --address 198.51.100.7',
      'taad unpack-safe /mnt/safe/osaka --genesis-hash "$HASH" --safe-passphrase-file safe.pass --offsite-only',
    ],
  }),
];
