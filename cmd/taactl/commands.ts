/**
 * The commands of taactl by their first word: `taactl WORD` is declared in commands/WORD/index.ts. Loading all of them takes longer than
 * most of them run.
 */

import type { Command } from './cli/options.js';

/** In the order of --help. */
const loaders: Readonly<Record<string, () => Promise<Command>>> = {
  status: async () => (await import('./commands/status/index.js')).statusCommand,
  doctor: async () => (await import('./commands/doctor/index.js')).doctorCommand,
  console: async () => (await import('./commands/console/index.js')).consoleCommand,
  node: async () => (await import('./commands/node/index.js')).nodeCommands,
  clock: async () => (await import('./commands/clock/index.js')).clockCommands,
  client: async () => (await import('./commands/client/index.js')).clientCommands,
  subscriber: async () => (await import('./commands/subscriber/index.js')).subscriberCommands,
  notice: async () => (await import('./commands/notice/index.js')).noticeCommands,
  policy: async () => (await import('./commands/policy/index.js')).policyCommands,
  person: async () => (await import('./commands/person/index.js')).personCommands,
  key: async () => (await import('./commands/key/index.js')).keyCommands,
  expiry: async () => (await import('./commands/expiry/index.js')).expiryCommands,
  ceremony: async () => (await import('./commands/ceremony/index.js')).ceremonyCommands,
  doubt: async () => (await import('./commands/doubt/index.js')).doubtCommands,
  approval: async () => (await import('./commands/approval/index.js')).approvalCommands,
  service: async () => (await import('./commands/service/index.js')).serviceCommands,
  register: async () => (await import('./commands/register/index.js')).registerCommands,
  document: async () => (await import('./commands/document/index.js')).documentCommands,
  practice: async () => (await import('./commands/practice/index.js')).practiceCommands,
  compliance: async () => (await import('./commands/compliance/index.js')).complianceCommands,
  recovery: async () => (await import('./commands/recovery/index.js')).recoveryCommands,
  drill: async () => (await import('./commands/drill/index.js')).drillCommands,
  report: async () => (await import('./commands/report/index.js')).reportCommands,
  audit: async () => (await import('./commands/audit/index.js')).auditCommands,
  archive: async () => (await import('./commands/archive/index.js')).archiveCommands,
  check: async () => (await import('./commands/check/index.js')).checkCommand,
  cert: async () => (await import('./commands/cert/index.js')).certCommands,
  coverage: async () => (await import('./commands/coverage/index.js')).coverageCommands,
  ca: async () => (await import('./commands/ca/index.js')).caCommands,
  completion: async () => (await import('./commands/completion/index.js')).completionCommand,
};

export const isCommandName = (word: string): boolean => Object.hasOwn(loaders, word);

/** Loads the named command. For an unknown name it loads all, so that the parser can list or suggest them. */
export const loadCommands = (name = ''): Promise<readonly Command[]> =>
  Promise.all(
    Object.entries(loaders)
      .filter(([known]) => known === name || !isCommandName(name))
      .map(([, load]) => load()),
  );
