/**
 * Starts a real mail server on loopback: Exim, with its own configuration, which keeps e-mails in the folder `mail`. It listens on one port and
 * delivers nothing to any other machine.
 */

import { execFileSync, spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { chownSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';

/** As root, Exim delivers as the account that Debian gives it. */
const ACCOUNT = 'Debian-exim';
const isRoot = process.getuid?.() === 0;
const hasAccount = !isRoot || spawnSync('id', [ACCOUNT]).status === 0;

/** Undefined where Exim is not installed, or lacks its account. */
export const eximPath = [...(process.env['PATH'] ?? '').split(delimiter), '/usr/sbin']
  .map((folder) => join(folder, 'exim4'))
  .find((path) => hasAccount && existsSync(path));

/** grey@… is greylisted until there is a file `known`. */
const configuration = (directory: string, port: number): string => `
exim_path = ${eximPath}
primary_hostname = mail.yamada.example
spool_directory = ${directory}/spool
log_file_path = ${directory}/log/%slog
pid_file_path = ${directory}/exim.pid
daemon_smtp_ports = ${port}
local_interfaces = 127.0.0.1
keep_environment =
deliver_drop_privilege
tls_advertise_hosts =
message_size_limit = 1M
acl_smtp_rcpt = recipient
begin acl
recipient:
  deny message = 550 5.1.1 no such mailbox
       local_parts = gone
  defer message = 451 4.7.1 greylisted, come back later
       local_parts = grey
       condition = \${if !exists{${directory}/known}}
  accept domains = yamada.example : taa.example
  deny message = 550 5.7.1 relay not permitted
begin authenticators
plain:
  driver = plaintext
  public_name = PLAIN
  server_condition = \${if and{{eq{$auth2}{taa}}{eq{$auth3}{right}}}}
begin routers
full:
  driver = redirect
  local_parts = full
  allow_fail
  data = :fail: the mailbox is full
local:
  driver = accept
  local_parts = ops : desk : grey : notices
  transport = file
begin transports
file:
  driver = appendfile
  file = ${directory}/mail/$local_part_data
  mode = 0644
  create_file = anywhere
begin retry
* * F,1h,1m
`;

const LISTENS = 'listening for SMTP';

export class MailServer {
  readonly port: number;
  readonly #directory: string;
  #process: ChildProcess | null = null;

  constructor(directory: string, port: number) {
    this.port = port;
    this.#directory = directory;
    const folders = ['', 'spool', 'log', 'mail'].map((name) => join(directory, name));
    for (const folder of folders) {
      mkdirSync(folder, { recursive: true });
      if (isRoot) chownSync(folder, idOf('-u'), idOf('-g'));
    }
    writeFileSync(join(directory, 'exim.conf'), configuration(directory, port));
  }

  async start(): Promise<void> {
    const before = this.#said(LISTENS);
    const child = spawn(eximPath ?? '', ['-C', join(this.#directory, 'exim.conf'), '-bdf'], {
      stdio: ['ignore', 'ignore', 'inherit'],
      // It has a process for each connection, which would outlive it.
      detached: true,
    });
    this.#process = child;
    while (this.#said(LISTENS) <= before) {
      if (child.exitCode !== null) throw new Error(`exim ended with ${child.exitCode}`);
      await delay(20);
    }
  }

  /** How often its log says something. */
  #said(what: string): number {
    const log = join(this.#directory, 'log', 'mainlog');
    return existsSync(log) ? readFileSync(log, 'utf8').split(what).length - 1 : 0;
  }

  async stop(): Promise<void> {
    const child = this.#process;
    this.#process = null;
    if (child?.pid === undefined || child.exitCode !== null) return;
    // Otherwise the mailbox stays locked.
    while (this.#said(' <= ') > this.#said(' Completed')) await delay(20);
    const ended = new Promise((resolve) => child.once('exit', resolve));
    process.kill(-child.pid, 'SIGKILL');
    await ended;
  }

  /** The letters to a mailbox, once there are so many. */
  async letters(mailbox: string, count = 1): Promise<readonly string[]> {
    for (let look = 0; look < 500; look++) {
      const file = join(this.#directory, 'mail', mailbox);
      const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
      // Exim ends each letter with an empty line; one that it is still writing does not count.
      const found = text.split(/^From .*\n/m).slice(1);
      if (found.length >= count && text.endsWith('\n\n')) return found;
      await delay(20);
    }
    const log = readFileSync(join(this.#directory, 'log', 'mainlog'), 'utf8');
    throw new Error(`${mailbox} has too few letters:\n${log}`);
  }
}

const idOf = (option: '-u' | '-g'): number =>
  Number(execFileSync('id', [option, ACCOUNT], { encoding: 'utf8' }));
