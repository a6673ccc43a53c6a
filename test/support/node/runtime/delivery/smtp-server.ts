/**
 * Implements an SMTP server on loopback (RFC 5321) with STARTTLS, implicit TLS, PIPELINING, AUTH PLAIN and AUTH XOAUTH2. It keeps the messages that it
 * accepts. A test can replace the reply to any command, or hold it back.
 */

import { EventEmitter, once } from 'node:events';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { ServerIdentity } from './private-ca.js';

/** `.` is the end of the message's content. */
export type Stage = 'EHLO' | 'AUTH' | 'MAIL' | 'RCPT' | 'DATA' | '.';

/** Undefined for the usual reply. The argument is the rest of the command; for AUTH it is decoded, for `.` it is the message. */
export type Script = (argument: string) => string | undefined | Promise<string | undefined>;

export interface SmtpServerOptions {
  /** Default: any free one. */
  readonly port?: number;
  readonly tls?: ServerIdentity & { readonly isImplicit?: boolean };
}

export interface ReceivedMessage {
  readonly to: string;
  /** With line feeds alone, for `readMail`. */
  readonly raw: string;
  readonly isEncrypted: boolean;
}

interface Session {
  socket: Socket;
  hasSender: boolean;
  to: string | null;
  /** The lines of the message, while it is being received. */
  lines: string[] | null;
  /** The final reply to an XOAUTH2 exchange, which waits for the client's empty line. */
  afterChallenge: string | null;
}

const isPositive = (reply: string): boolean => /^[23]/.test(reply);

export class SmtpServer {
  replies: Partial<Record<Stage, Script>> = {};
  readonly received: ReceivedMessage[] = [];
  /** Every command with its argument, in order. */
  readonly commands: string[] = [];
  readonly #tls: SmtpServerOptions['tls'];
  readonly #server: Server = createServer((socket) => this.#accept(socket));
  readonly #sockets = new Set<Socket>();
  readonly #events = new EventEmitter();
  #port = 0;

  private constructor(tls: SmtpServerOptions['tls']) {
    this.#tls = tls;
  }

  static async start({ port = 0, tls }: SmtpServerOptions = {}): Promise<SmtpServer> {
    const server = new SmtpServer(tls);
    await once(server.#server.listen(port, '127.0.0.1'), 'listening');
    server.#port = (server.#server.address() as AddressInfo).port;
    return server;
  }

  get port(): number {
    return this.#port;
  }

  /** Resolves once there are so many. @param to only those to this address */
  async messages(count: number, to?: string): Promise<readonly ReceivedMessage[]> {
    for (;;) {
      const found = this.received.filter((message) => to === undefined || message.to === to);
      if (found.length >= count) return found;
      await once(this.#events, 'message');
    }
  }

  async close(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  #accept(socket: Socket): void {
    this.#sockets.add(socket);
    socket.on('close', () => this.#sockets.delete(socket));
    const session: Session = { socket, hasSender: false, to: null, lines: null, afterChallenge: null };
    if (this.#tls?.isImplicit === true) this.#startTls(session);
    else this.#listen(session);
    session.socket.write('220 mail.example ESMTP\r\n');
  }

  #startTls(session: Session): void {
    session.socket.removeAllListeners('data');
    session.socket = new TLSSocket(session.socket, { isServer: true, ...this.#tls });
    this.#listen(session);
  }

  #listen(session: Session): void {
    const { socket } = session;
    let rest = '';
    let done = Promise.resolve();
    socket.on('error', () => socket.destroy());
    socket.on('data', (data: Buffer) => {
      const lines = (rest + data.toString('latin1')).split('\r\n');
      rest = lines.pop() ?? '';
      done = done.then(async () => {
        for (const line of lines) {
          const reply = await this.#replyTo(line, session);
          if (reply === null || !socket.writable) continue;
          socket.write(`${reply}\r\n`);
          if (reply.startsWith('220')) this.#startTls(session);
          if (/^[24]21/.test(reply)) socket.end();
        }
      });
    });
  }

  async #replyTo(line: string, session: Session): Promise<string | null> {
    const { afterChallenge, lines } = session;
    session.afterChallenge = null;
    if (afterChallenge !== null) return afterChallenge;
    if (lines === null) return this.#command(line, session);
    if (line !== '.') {
      lines.push(line.replace(/^\./, ''));
      return null;
    }
    const message = {
      to: session.to ?? '',
      raw: `${lines.join('\n')}\n`,
      isEncrypted: session.socket instanceof TLSSocket,
    };
    Object.assign(session, { hasSender: false, to: null, lines: null });
    const reply = await this.#scripted('.', message.raw, '250 2.0.0 Queued');
    if (isPositive(reply)) this.received.push(message);
    this.#events.emit('message');
    return reply;
  }

  async #command(line: string, session: Session): Promise<string> {
    this.commands.push(line);
    const [, verb = '', argument = ''] = /^(\S*) ?(.*)/.exec(line) ?? [];
    const canStartTls = this.#tls !== undefined && !(session.socket instanceof TLSSocket);
    switch (verb) {
      case 'EHLO':
      case 'HELO': {
        const extensions = ['PIPELINING', 'ENHANCEDSTATUSCODES', ...(canStartTls ? ['STARTTLS'] : [])];
        const lines = ['mail.example', ...extensions].map((name) => `250-${name}\r\n`).join('');
        return this.#scripted('EHLO', argument, `${lines}250 AUTH PLAIN XOAUTH2`);
      }
      case 'STARTTLS':
        return canStartTls ? '220 2.0.0 Ready' : '502 5.5.1 Not implemented';
      case 'AUTH':
        return this.#authenticate(argument, session);
      case 'RSET':
        Object.assign(session, { hasSender: false, to: null });
        return '250 2.0.0 OK';
      case 'QUIT':
        return '221 2.0.0 Bye';
      default:
        return this.#transaction(verb, /<(.*)>/.exec(argument)?.[1] ?? '', session);
    }
  }

  async #transaction(verb: string, address: string, session: Session): Promise<string> {
    let reply = '503 5.5.1 Bad sequence of commands';
    if (verb === 'MAIL') {
      reply = await this.#scripted(verb, address, '250 2.1.0 OK');
      session.hasSender = isPositive(reply);
    } else if (verb === 'RCPT' && session.hasSender) {
      reply = await this.#scripted(verb, address, '250 2.1.5 OK');
      if (isPositive(reply)) session.to = address;
    } else if (verb === 'DATA' && session.to !== null) {
      reply = await this.#scripted(verb, '', '354 Go ahead');
      if (isPositive(reply)) session.lines = [];
    }
    return reply;
  }

  /** A script that answers `334 …` gets Google's exchange: the refusal follows the client's empty line. */
  async #authenticate(argument: string, session: Session): Promise<string> {
    const [mechanism = '', response = ''] = argument.split(' ');
    const decoded = `${mechanism} ${Buffer.from(response, 'base64').toString()}`;
    const reply = await this.#scripted('AUTH', decoded, '235 2.7.0 Authentication successful');
    if (reply.startsWith('334')) session.afterChallenge = '535 5.7.8 Username and Password not accepted';
    return reply;
  }

  async #scripted(stage: Stage, argument: string, usual: string): Promise<string> {
    return (await this.replies[stage]?.(argument)) ?? usual;
  }
}
